//! Lists the names that a rule reads or calls, apart from its own variables.

use regorus::unstable::{AssignOp, Expr, Literal, Query, Rule, RuleHead, Span};

/// Stands for a computed step of a path, which can be any name.
pub(crate) const ANY: &str = "[_]";

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Usage {
    Read,
    Call,
    /// A call that is a whole statement, with this many arguments.
    Statement(usize),
    /// The target of a `with`.
    Replace,
}

pub(crate) struct Reference<'m> {
    pub path: Vec<&'m str>,
    pub usage: Usage,
    /// As it is written.
    pub expr: &'m Expr,
}

/// The steps of `a.b["c"][x]`. Empty if the expression does not start with a name.
pub(crate) fn path(mut expr: &Expr) -> Vec<&str> {
    let mut steps = Vec::new();
    loop {
        match expr {
            Expr::Var { span, .. } => return std::iter::once(span.text()).chain(steps.into_iter().rev()).collect(),
            Expr::RefDot { refr, field: (name, _), .. } => {
                steps.push(name.text());
                expr = refr;
            }
            Expr::RefBrack { refr, index, .. } => {
                steps.push(match &**index {
                    Expr::String { value, .. } | Expr::RawString { value, .. } => {
                        value.as_string().map_or(ANY, |text| &**text)
                    }
                    _ => ANY,
                });
                expr = refr;
            }
            _ => return Vec::new(),
        }
    }
}

/// What a rule defines within its package.
pub(crate) fn head(rule: &Rule) -> &Expr {
    match rule {
        Rule::Spec {
            head: RuleHead::Compr { refr, .. } | RuleHead::Set { refr, .. } | RuleHead::Func { refr, .. },
            ..
        }
        | Rule::Default { refr, .. } => refr,
    }
}

pub(crate) fn in_rule(rule: &Rule) -> Vec<Reference<'_>> {
    // A default value is a constant.
    let Rule::Spec { head: rule_head, bodies, .. } = rule else { return Vec::new() };
    let mut visitor = Visitor::default();
    let mut results = computed_parts(head(rule));
    match rule_head {
        RuleHead::Set { key, .. } => results.extend(key.as_deref()),
        RuleHead::Compr { assign, .. } => results.extend(assign.iter().map(|assign| &*assign.value)),
        RuleHead::Func { args, assign, .. } => {
            args.iter().for_each(|parameter| visitor.declare(parameter));
            results.extend(assign.iter().map(|assign| &*assign.value));
        }
    }

    for body in bodies {
        results.extend(body.assign.iter().map(|assign| &*assign.value));
        visitor.query(&body.query, &std::mem::take(&mut results));
    }
    results.into_iter().for_each(|result| visitor.expr(result));
    visitor.references
}

/// The expressions within a reference: `f(x)` and `y` in `f(x).a[y]`.
fn computed_parts(mut expr: &Expr) -> Vec<&Expr> {
    let mut parts = Vec::new();
    loop {
        match expr {
            Expr::Var { .. } => return parts,
            Expr::RefDot { refr, .. } => expr = refr,
            Expr::RefBrack { refr, index, .. } => {
                parts.push(&**index);
                expr = refr;
            }
            start => {
                parts.push(start);
                return parts;
            }
        }
    }
}

#[derive(Default)]
struct Visitor<'m> {
    variables: Vec<&'m str>,
    references: Vec<Reference<'m>>,
}

impl<'m> Visitor<'m> {
    fn declare(&mut self, pattern: &'m Expr) {
        match pattern {
            Expr::Var { span, .. } => self.variables.push(span.text()),
            Expr::Array { items, .. } => items.iter().for_each(|item| self.declare(item)),
            Expr::Object { fields, .. } => fields.iter().for_each(|(_, _, value)| self.declare(value)),
            other => self.expr(other),
        }
    }

    /// Visits a query, and the `results` that can use its variables.
    fn query(&mut self, query: &'m Query, results: &[&'m Expr]) {
        let outer = self.variables.len();
        for statement in &query.stmts {
            for modifier in &statement.with_mods {
                self.reference(&modifier.refr, Usage::Replace);
                self.expr(&modifier.r#as);
            }
            if let Literal::Expr { expr, .. } = &statement.literal
                && let Expr::Call { fcn, params, .. } = &**expr
                && statement.with_mods.is_empty()
            {
                self.reference(fcn, Usage::Statement(params.len()));
                params.iter().for_each(|param| self.expr(param));
            } else {
                self.literal(&statement.literal);
            }
        }
        results.iter().for_each(|result| self.expr(result));
        self.variables.truncate(outer);
    }

    fn literal(&mut self, literal: &'m Literal) {
        match literal {
            Literal::SomeVars { vars, .. } => self.variables.extend(vars.iter().map(Span::text)),
            Literal::SomeIn { key, value, collection, .. } => {
                self.expr(collection);
                key.iter().chain([value]).for_each(|pattern| self.declare(pattern));
            }
            Literal::Expr { expr, .. } | Literal::NotExpr { expr, .. } => self.expr(expr),
            Literal::Every { key, value, domain, query, .. } => {
                self.expr(domain);
                let outer = self.variables.len();
                self.variables.extend(key.iter().chain([value]).map(Span::text));
                self.query(query, &[]);
                self.variables.truncate(outer);
            }
        }
    }

    fn expr(&mut self, expr: &'m Expr) {
        match expr {
            Expr::Var { .. } | Expr::RefDot { .. } | Expr::RefBrack { .. } => self.reference(expr, Usage::Read),
            Expr::Call { fcn, params, .. } => {
                self.reference(fcn, Usage::Call);
                params.iter().for_each(|param| self.expr(param));
            }
            Expr::Array { items, .. } | Expr::Set { items, .. } => items.iter().for_each(|item| self.expr(item)),
            Expr::Object { fields, .. } => {
                fields.iter().flat_map(|(_, key, value)| [key, value]).for_each(|part| self.expr(part));
            }
            Expr::ArrayCompr { term, query, .. } | Expr::SetCompr { term, query, .. } => self.query(query, &[term]),
            Expr::ObjectCompr { key, value, query, .. } => self.query(query, &[key, value]),
            Expr::UnaryExpr { expr, .. } => self.expr(expr),
            Expr::AssignExpr { op: AssignOp::ColEq, lhs, rhs, .. } => {
                self.expr(rhs);
                self.declare(lhs);
            }
            Expr::AssignExpr { lhs, rhs, .. }
            | Expr::BinExpr { lhs, rhs, .. }
            | Expr::BoolExpr { lhs, rhs, .. }
            | Expr::ArithExpr { lhs, rhs, .. } => {
                self.expr(lhs);
                self.expr(rhs);
            }
            Expr::Membership { key, value, collection, .. } => {
                key.iter().chain([value, collection]).for_each(|part| self.expr(part));
            }
            Expr::String { .. }
            | Expr::RawString { .. }
            | Expr::Number { .. }
            | Expr::Bool { .. }
            | Expr::Null { .. } => {}
        }
    }

    fn reference(&mut self, expr: &'m Expr, usage: Usage) {
        let path = path(expr);
        // The engine never takes a variable for a function.
        if path
            .first()
            .is_some_and(|name| matches!(usage, Usage::Call | Usage::Statement(_)) || !self.variables.contains(name))
        {
            self.references.push(Reference { path, usage, expr });
        }
        computed_parts(expr).into_iter().for_each(|part| self.expr(part));
    }
}
