//! Finds rules that can never match, because they need a field that no input has.
//!
//! The analysis follows the input through variables, rules and functions of a package. A value that it cannot follow may
//! have any field, so it never reports a rule that can match. Examples are a key that is computed, a value under `with`,
//! and rules of other packages.

mod message;

use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use plangate_redacted_plan::rule_shape::Shape;
use regorus::unstable::{AssignOp, Expr, Literal, Module, Query, Ref, Rule, RuleAssign, RuleBody, RuleHead, Span};

use crate::graph::import_name;
use crate::references::{head, path};
use crate::rule_set::RuleSet;
pub use message::MissingField;

/// The most expressions that are visited. Calls are followed at each place, so their number can grow quickly.
const MAX_STEPS: u32 = 200_000;
/// The most calls within each other that are followed.
const MAX_DEPTH: usize = 16;

/// The fields that rules name and no input has.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct MissingFields {
    /// The fields because of which a member of the evaluated set can never exist.
    pub decisive: Vec<MissingField>,
    /// The fields without an effect, for example below `not`: the rule can still match.
    pub others: Vec<MissingField>,
}

impl MissingFields {
    /// Analyses each definition of the set with this package and name.
    pub(crate) fn of_set<'m>(modules: &'m [Ref<Module>], set: RuleSet, name: (&'m str, &'m str)) -> Self {
        let analysis = Analysis::new(modules, set);
        let mut decisive = BTreeSet::new();
        for (module, rule) in analysis.rules.get(&name).into_iter().flatten() {
            if let Rule::Spec { head: RuleHead::Set { key: Some(key), .. }, bodies, .. } = &**rule {
                decisive.extend(analysis.value(module, &Scope::new(), Some(key), bodies).err());
            }
        }
        Self::new(&analysis, decisive)
    }

    /// Analyses a rule whose definitions are alternatives, so that one is enough.
    pub(crate) fn of_value<'m>(modules: &'m [Ref<Module>], set: RuleSet, name: (&'m str, &'m str)) -> Self {
        let analysis = Analysis::new(modules, set);
        match analysis.rule(name, &[]) {
            Err(field) | Ok(Known::Empty(field)) => Self::new(&analysis, [field].into()),
            Ok(_) => Self::new(&analysis, BTreeSet::new()),
        }
    }

    fn new(analysis: &Analysis<'_>, decisive: BTreeSet<MissingField>) -> Self {
        let others = analysis.missing.take().into_iter().filter(|field| !decisive.contains(field)).collect();
        Self { decisive: decisive.into_iter().collect(), others }
    }
}

/// What is known of a value.
#[derive(Debug, Clone, PartialEq)]
enum Known {
    /// Nothing: it may have any field.
    Any,
    /// A part of the input.
    Input(&'static Shape),
    /// A collection with such elements.
    Items(Rc<Known>),
    /// A collection that is always empty, because its elements need this field.
    Empty(MissingField),
}

/// The variables of a query.
type Scope<'m> = BTreeMap<&'m str, Known>;
/// What is known of an expression. The error is a field because of which the expression is never defined.
type Inferred = Result<Known, MissingField>;

struct Analysis<'m> {
    /// What the input can have.
    input: &'static Shape,
    /// The definitions of each rule, by package and name.
    rules: BTreeMap<(&'m str, &'m str), Vec<(&'m Module, &'m Rule)>>,
    /// The rules that are being followed. They can call themselves.
    active: RefCell<Vec<(&'m str, &'m str)>>,
    steps: Cell<u32>,
    missing: RefCell<BTreeSet<MissingField>>,
}

/// The name of a module's package.
pub(crate) fn package(module: &Module) -> &str {
    module.package.refr.span().text()
}

/// The name of a rule without parts, such as `deny`.
pub(crate) fn rule_name(rule: &Rule) -> Option<&str> {
    path(head(rule)).first().copied()
}

/// Adds the variables of a pattern such as `[path, value]`, which may have any value.
fn declare<'m>(pattern: &'m Expr, scope: &mut Scope<'m>) {
    match pattern {
        Expr::Var { span, .. } => {
            scope.insert(span.text(), Known::Any);
        }
        Expr::Array { items, .. } => items.iter().for_each(|item| declare(item, scope)),
        Expr::Object { fields, .. } => fields.iter().for_each(|(_, _, value)| declare(value, scope)),
        _ => {}
    }
}

/// What is known of a value that is one of these.
fn common(mut values: impl Iterator<Item = Known>) -> Known {
    let Some(first) = values.next() else { return Known::Any };
    if values.all(|value| value == first) { first } else { Known::Any }
}

impl<'m> Analysis<'m> {
    fn new(modules: &'m [Ref<Module>], set: RuleSet) -> Self {
        let mut rules = BTreeMap::<_, Vec<(&Module, &Rule)>>::new();
        for module in modules {
            for rule in &module.policy {
                if let Some(name) = rule_name(rule) {
                    rules.entry((package(module), name)).or_default().push((module, rule));
                }
            }
        }
        Self {
            input: set.input(),
            rules,
            active: RefCell::default(),
            steps: Cell::default(),
            missing: RefCell::default(),
        }
    }

    /// The value of `result` in a rule with these bodies, of which one must hold.
    fn value(
        &self,
        module: &'m Module,
        scope: &Scope<'m>,
        result: Option<&'m Expr>,
        bodies: &'m [RuleBody],
    ) -> Inferred {
        let infer = |expr: Option<&'m Expr>, scope: &Scope<'m>| {
            expr.map_or(Ok(Known::Any), |expr| self.infer(module, scope, expr))
        };
        if bodies.is_empty() {
            return infer(result, scope);
        }
        let values: Vec<Inferred> = bodies
            .iter()
            .map(|body| {
                let scope = self.query(module, scope, &body.query)?;
                infer(body.assign.as_ref().map(|assign| &*assign.value).or(result), &scope)
            })
            .collect();
        first_error_or_common(values)
    }

    /// The value of a rule of the same package, or of a function for these arguments.
    fn rule(&self, name: (&'m str, &'m str), arguments: &[Known]) -> Inferred {
        let Some(definitions) = self.rules.get(&name) else { return Ok(Known::Any) };
        if self.active.borrow().contains(&name) || self.active.borrow().len() >= MAX_DEPTH {
            return Ok(Known::Any);
        }
        self.active.borrow_mut().push(name);
        let mut is_set = false;
        let values = definitions.iter().map(|(module, rule)| match rule {
            Rule::Default { .. } => Ok(Known::Any),
            Rule::Spec { head, bodies, .. } => match head {
                RuleHead::Set { key, .. } => {
                    is_set = true;
                    self.value(module, &Scope::new(), key.as_deref(), bodies)
                }
                RuleHead::Compr { refr, assign, .. } if matches!(**refr, Expr::Var { .. }) => {
                    self.value(module, &Scope::new(), value_of(assign), bodies)
                }
                // An object of which the rule defines one part.
                RuleHead::Compr { .. } => Ok(Known::Any),
                RuleHead::Func { args, assign, .. } => {
                    let mut scope = Scope::new();
                    args.iter().for_each(|parameter| declare(parameter, &mut scope));
                    for (parameter, argument) in args.iter().zip(arguments) {
                        if let Expr::Var { span, .. } = &**parameter {
                            scope.insert(span.text(), argument.clone());
                        }
                    }
                    self.value(module, &scope, value_of(assign), bodies)
                }
            },
        });
        let value = first_error_or_common(values.collect());
        self.active.borrow_mut().pop();
        match value {
            Ok(element) if is_set => Ok(Known::Items(Rc::new(element))),
            Err(field) if is_set => Ok(Known::Empty(field)),
            value => value,
        }
    }

    /// The variables of a query. The error is a field because of which the query never holds.
    fn query(&self, module: &'m Module, outer: &Scope<'m>, query: &'m Query) -> Result<Scope<'m>, MissingField> {
        let scope = self.variables(module, outer, query);
        for statement in query.stmts.iter().filter(|statement| statement.with_mods.is_empty()) {
            match &statement.literal {
                Literal::SomeVars { .. } => {}
                Literal::SomeIn { collection, .. } => {
                    self.element(self.infer(module, &scope, collection)?)?;
                }
                Literal::Expr { expr, .. } => match &**expr {
                    Expr::Membership { key: None, value, collection, .. } => {
                        self.infer(module, &scope, value)?;
                        self.element(self.infer(module, &scope, collection)?)?;
                    }
                    expr => {
                        self.infer(module, &scope, expr)?;
                    }
                },
                // Both also hold if nothing is defined. They are visited to find the fields.
                Literal::NotExpr { expr, .. } => drop(self.infer(module, &scope, expr)),
                Literal::Every { key, value, domain, query, .. } => {
                    let mut inner = scope.clone();
                    inner.extend(key.iter().map(|key| (key.text(), Known::Any)));
                    let domain = self.infer(module, &scope, domain).and_then(|domain| self.element(domain));
                    inner.insert(value.text(), domain.unwrap_or(Known::Any));
                    drop(self.query(module, &inner, query));
                }
            }
        }
        Ok(scope)
    }

    /// The variables of a query, without a check of its statements. Their order does not matter in Rego.
    fn variables(&self, module: &'m Module, outer: &Scope<'m>, query: &'m Query) -> Scope<'m> {
        let mut scope = outer.clone();
        for statement in &query.stmts {
            match &statement.literal {
                Literal::SomeVars { vars, .. } => scope.extend(vars.iter().map(|name| (name.text(), Known::Any))),
                Literal::SomeIn { key, value, .. } => {
                    key.iter().chain([value]).for_each(|pattern| declare(pattern, &mut scope));
                }
                Literal::Expr { expr, .. } => {
                    if let Expr::AssignExpr { op: AssignOp::ColEq, lhs, .. } = &**expr {
                        declare(lhs, &mut scope);
                    }
                }
                Literal::NotExpr { .. } | Literal::Every { .. } => {}
            }
        }
        // Each round follows the variables one step further.
        for _ in 0..query.stmts.len().min(MAX_DEPTH) {
            let before = scope.clone();
            for statement in query.stmts.iter().filter(|statement| statement.with_mods.is_empty()) {
                let (name, value) = match &statement.literal {
                    Literal::SomeIn { value, collection, .. } => {
                        (value, self.infer(module, &scope, collection).and_then(|value| self.element(value)))
                    }
                    Literal::Expr { expr, .. } => match &**expr {
                        Expr::AssignExpr { lhs, rhs, .. } => (lhs, self.infer(module, &scope, rhs)),
                        _ => continue,
                    },
                    _ => continue,
                };
                if let (Expr::Var { span, .. }, Ok(value)) = (&**name, value)
                    && scope.get(span.text()).is_none_or(|known| *known == Known::Any)
                {
                    scope.insert(span.text(), value);
                }
            }
            if scope == before {
                break;
            }
        }
        scope
    }

    /// What is known of an expression. An operator, a list or a call with an undefined part is undefined.
    fn infer(&self, module: &'m Module, scope: &Scope<'m>, expr: &'m Expr) -> Inferred {
        self.steps.set(self.steps.get().saturating_add(1));
        if self.steps.get() > MAX_STEPS {
            return Ok(Known::Any);
        }
        let infer = |expr: &'m Expr| self.infer(module, scope, expr);
        match expr {
            Expr::Var { span, .. } => return self.variable(module, scope, span.text()),
            Expr::RefDot { refr, field: (span, _), .. } => return self.field(infer(refr)?, span, span.text()),
            Expr::RefBrack { refr, index, .. } => {
                let value = infer(refr)?;
                return match &**index {
                    Expr::String { span, value: name, .. } | Expr::RawString { span, value: name, .. } => {
                        match name.as_string() {
                            Ok(name) => self.field(value, span, name),
                            Err(_) => Ok(Known::Any),
                        }
                    }
                    index => {
                        infer(index)?;
                        self.element(value)
                    }
                };
            }
            Expr::Call { fcn, params, .. } => {
                // Only `print` accepts undefined arguments.
                let arguments = params.iter().map(|param| infer(param)).collect::<Result<Vec<_>, _>>();
                // With its default, the rule can still match, so the field is only noted.
                if let (Ok([object, ..]), [_, key, _]) = (arguments.as_deref(), params.as_slice())
                    && path(fcn) == ["object", "get"]
                {
                    self.follow_keys(object.clone(), key);
                }
                return match &**fcn {
                    Expr::Var { span, .. } if span.text() == "print" => Ok(Known::Any),
                    Expr::Var { span, .. } => self.rule((package(module), span.text()), &arguments?),
                    _ => arguments.map(|_| Known::Any),
                };
            }
            Expr::Array { items, .. } | Expr::Set { items, .. } => {
                let items = items.iter().map(|item| infer(item)).collect::<Result<Vec<_>, _>>()?;
                return Ok(Known::Items(Rc::new(common(items.into_iter()))));
            }
            Expr::ArrayCompr { term, query, .. } | Expr::SetCompr { term, query, .. } => {
                let element = self.query(module, scope, query).and_then(|scope| self.infer(module, &scope, term));
                return Ok(element.map_or_else(Known::Empty, |element| Known::Items(Rc::new(element))));
            }
            Expr::ObjectCompr { key, value, query, .. } => {
                if let Ok(scope) = self.query(module, scope, query) {
                    drop([key, value].map(|expr| self.infer(module, &scope, expr)));
                }
            }
            Expr::Object { fields, .. } => {
                for (_, key, value) in fields {
                    infer(key)?;
                    infer(value)?;
                }
            }
            Expr::UnaryExpr { expr, .. } => drop(infer(expr)?),
            Expr::BinExpr { lhs, rhs, .. } => {
                let sides = [infer(lhs)?, infer(rhs)?];
                return Ok(common(sides.into_iter()));
            }
            Expr::BoolExpr { lhs, rhs, .. } | Expr::ArithExpr { lhs, rhs, .. } => {
                infer(lhs)?;
                infer(rhs)?;
            }
            Expr::AssignExpr { lhs, rhs, .. } => {
                infer(lhs)?;
                infer(rhs)?;
            }
            // This is `false` if a part is undefined.
            Expr::Membership { value, collection, .. } => drop([value, collection].map(|expr| infer(expr))),
            Expr::String { .. }
            | Expr::RawString { .. }
            | Expr::Number { .. }
            | Expr::Bool { .. }
            | Expr::Null { .. } => {}
        }
        Ok(Known::Any)
    }

    fn variable(&self, module: &'m Module, scope: &Scope<'m>, name: &'m str) -> Inferred {
        if let Some(known) = scope.get(name) {
            return Ok(known.clone());
        }
        if name == "input" {
            return Ok(Known::Input(self.input));
        }
        match module.imports.iter().find(|import| import_name(import) == Some(name)) {
            Some(import) if path(&import.refr).first() == Some(&"input") => {
                self.infer(module, &Scope::new(), &import.refr)
            }
            Some(_) => Ok(Known::Any),
            None => self.rule((package(module), name), &[]),
        }
    }

    /// Follows the key or the path that `object.get` takes, as far as it is written out.
    fn follow_keys(&self, object: Known, key: &Expr) -> Option<Known> {
        match key {
            Expr::String { span, value, .. } | Expr::RawString { span, value, .. } => {
                self.field(object, span, value.as_string().ok()?).ok()
            }
            Expr::Array { items, .. } => items.iter().try_fold(object, |inner, key| self.follow_keys(inner, key)),
            _ => None,
        }
    }

    /// The field `name` of a value.
    fn field(&self, value: Known, span: &Span, name: &str) -> Inferred {
        let Known::Input(shape) = value else { return Ok(Known::Any) };
        let fields = match shape {
            Shape::Any => return Ok(Known::Any),
            Shape::Map(shape) => return Ok(Known::Input(shape)),
            Shape::Object(fields) => *fields,
            Shape::List(_) => &[],
        };
        if let Some((_, shape)) = fields.iter().find(|(field, _)| *field == name) {
            return Ok(Known::Input(shape));
        }
        let field = MissingField::new(span, name, fields.iter().map(|(field, _)| *field));
        self.missing.borrow_mut().insert(field.clone());
        Err(field)
    }

    /// An element of a collection, or a field with a computed name.
    fn element(&self, value: Known) -> Inferred {
        match value {
            Known::Input(Shape::List(shape) | Shape::Map(shape)) => Ok(Known::Input(shape)),
            Known::Items(element) => Ok((*element).clone()),
            Known::Empty(field) => Err(field),
            Known::Any | Known::Input(_) => Ok(Known::Any),
        }
    }
}

fn value_of(assign: &Option<RuleAssign>) -> Option<&Expr> {
    assign.as_ref().map(|assign| &*assign.value)
}

/// Of alternatives, those that are never defined do not matter, unless all are.
fn first_error_or_common(values: Vec<Inferred>) -> Inferred {
    if values.iter().any(Result::is_ok) {
        return Ok(common(values.into_iter().flatten()));
    }
    values.into_iter().next().unwrap_or(Ok(Known::Any))
}

#[cfg(test)]
mod tests;
