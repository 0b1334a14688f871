//! Evaluates expressions across variables, local values, loops and modules.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::rc::Rc;

use crate::analysis::definitions::{Definition, Files};
use crate::analysis::functions;
use crate::analysis::pattern::Pattern;
use crate::analysis::possible::{ANY, KEYS, Possible, SOME, Shape, TOP, gap_for, is_exact};
use crate::configuration::check::relative;
use crate::configuration::manifest::package;
use crate::hcl::syntax::{Call, Expression, For, Operator};

/// The most expressions inside each other, including those that they refer to. A deeper one is unknown.
const DEPTH: usize = 96;

/// Among the values of variables, the name under which the engine workspace can be given. No variable can have it.
pub(crate) const ENGINE_WORKSPACE: &str = "terraform.workspace";

/// The planned folder, or one call of a module.
pub(crate) struct Instance {
    pub(crate) folder: String,
    pub(crate) definition: Rc<Definition>,
    /// The number of the calling module, and the address of the call.
    pub(super) caller: Option<(usize, String)>,
    pub(super) called: BTreeMap<String, usize>,
}

/// A whole configuration.
pub(crate) struct Modules<'a> {
    pub(super) files: Files<'a>,
    /// The values for the variables of the planned folder.
    pub(super) given: &'a BTreeMap<String, Expression>,
    pub(super) instances: Vec<Instance>,
    pub(super) known: RefCell<BTreeMap<(usize, String), Possible>>,
    pub(super) depth: Cell<usize>,
}

/// A place in a module.
#[derive(Clone)]
pub(super) struct Scope<'a> {
    modules: &'a Modules<'a>,
    number: usize,
    instance: &'a Instance,
    /// The address of the block around it.
    block: String,
    /// The names of the loops around it.
    names: BTreeMap<String, Possible>,
}

fn any() -> Possible {
    Possible::text(ANY)
}

impl<'a> Modules<'a> {
    pub(crate) fn new(files: Files<'a>, given: &'a BTreeMap<String, Expression>, instances: Vec<Instance>) -> Self {
        Self { files, given, instances, known: RefCell::default(), depth: Cell::new(0) }
    }

    pub(super) fn scope(&self, number: usize, block: &str) -> Option<Scope<'_>> {
        let instance = self.instances.get(number)?;
        Some(Scope { modules: self, number, instance, block: block.to_owned(), names: BTreeMap::new() })
    }

    fn once(&self, number: usize, name: String, evaluate: impl FnOnce() -> Possible) -> Possible {
        let key = (number, name);
        if let Some(known) = self.known.borrow().get(&key) {
            return known.clone();
        }
        // A circle ends here.
        self.known.borrow_mut().insert(key.clone(), any());
        let value = evaluate();
        self.known.borrow_mut().insert(key, value.clone());
        value
    }

    /// The value of an argument of a block, if the block has it.
    pub(super) fn argument(&self, number: usize, block: &str, name: &str) -> Option<Possible> {
        let scope = self.scope(number, block)?;
        let expression = scope.instance.definition.argument(block, name)?;
        Some(self.once(number, format!("{block} {name}"), || scope.value(expression)))
    }

    pub(super) fn is_switched_off(&self, number: usize, block: &str) -> bool {
        // A local value can have this name too.
        block != "locals" && self.argument(number, block, "count").is_some_and(|count| count.exact() == Some("0"))
    }

    pub(super) fn index(&self, whole: &Possible, keys: &Possible) -> Possible {
        if keys.texts().count() > KEYS || !keys.texts().all(is_exact) {
            return whole.items();
        }
        let part = |shape: &Shape, key: &str| match shape {
            Shape::Map(map) => {
                let unknown = map.iter().take_while(|((is_exact, _), _)| !is_exact).map(|(_, value)| value);
                unknown.chain(map.get(&(true, key.to_owned()))).cloned().collect()
            }
            Shape::Tuple(items) => key.parse().ok().and_then(|at: usize| items.get(at).cloned()).unwrap_or_default(),
            Shape::Module(number) => self.argument(*number, &format!("output.{key}"), "value").unwrap_or_else(any),
            Shape::Resource(number, address) => self.argument(*number, address, key).unwrap_or_else(any),
            other => Possible::from(other.clone()).items(),
        };
        whole.shapes().flat_map(|shape| keys.texts().map(move |key| part(shape, key))).collect()
    }

    /// What can be made of the content of the files at `path`.
    fn content(&self, path: &str) -> Possible {
        let Files { tree, limits, .. } = self.files;
        self.once(0, format!("file {path}"), || {
            let Some(pattern) = Pattern::of(path, &tree.planned, true).filter(|_| !path.contains(ANY)) else {
                return any();
            };
            let gap = |file: &String| {
                tree.read_disk(file, limits).map_or(ANY, |text| gap_for(&String::from_utf8_lossy(&text)))
            };
            pattern.files(tree).iter().map(gap).chain([SOME]).map(Possible::text).collect()
        })
    }
}

impl Scope<'_> {
    pub(super) fn with(&self, names: impl IntoIterator<Item = (String, Possible)>) -> Self {
        let mut inner = self.clone();
        inner.names.extend(names);
        inner
    }

    pub(super) fn in_loop(&self, each: &For) -> Self {
        let collection = self.value(&each.collection);
        let key = each.key_name.clone().map(|name| (name, collection.keys()));
        self.with(key.into_iter().chain([(each.value_name.clone(), collection.items())]))
    }

    pub(super) fn value(&self, expression: &Expression) -> Possible {
        let depth = self.modules.depth.replace(self.modules.depth.get() + 1);
        let value = if depth < DEPTH { self.evaluate(expression) } else { any() };
        self.modules.depth.set(depth);
        value
    }

    fn evaluate(&self, expression: &Expression) -> Possible {
        match expression {
            Expression::Null => Shape::Null.into(),
            Expression::Bool(flag) => Possible::text(flag.to_string()),
            Expression::Number(text) | Expression::String(text) => Possible::text(text),
            Expression::Template(parts) => {
                parts.iter().map(|part| self.value(part)).reduce(|all, part| all.followed_by(&part)).unwrap_or_default()
            }
            Expression::Array(items) => Shape::Tuple(items.iter().map(|item| self.value(item)).collect()).into(),
            Expression::Object(fields) => {
                Possible::map(fields.iter().map(|(key, field)| (self.value(key), self.value(field))))
            }
            Expression::Variable(name) => self.names.get(name).cloned().unwrap_or_else(any),
            Expression::Traversal(start, keys, _) => self.traversal(start, keys),
            Expression::Call(call) => self.call(call),
            Expression::Conditional(parts) => self.branches(parts).map(|branch| self.value(branch)).collect(),
            Expression::Operation(operator, operands) => {
                Possible::text(self.truth(*operator, operands).map_or(SOME.into(), |flag| flag.to_string()))
            }
            Expression::For(each) => {
                let inner = self.in_loop(each);
                let value = inner.value(&each.value);
                match &each.key {
                    Some(key) => Possible::map([(inner.value(key), if each.groups { value.list() } else { value })]),
                    None => value.list(),
                }
            }
        }
    }

    /// The results that a conditional can choose.
    pub(super) fn branches<'e>(
        &self,
        [condition, then, otherwise]: &'e [Expression; 3],
    ) -> impl Iterator<Item = &'e Expression> {
        let flag = self.value(condition).flag();
        (flag != Some(false)).then_some(then).into_iter().chain((flag != Some(true)).then_some(otherwise))
    }

    fn truth(&self, operator: Operator, operands: &[Expression]) -> Option<bool> {
        let mut values = operands.iter().map(|operand| self.value(operand));
        match operator {
            Operator::Not => Some(!values.next()?.flag()?),
            Operator::And | Operator::Or => {
                let (flags, decisive) = (Vec::from_iter(values.map(|value| value.flag())), operator == Operator::Or);
                if flags.contains(&Some(decisive)) {
                    Some(decisive)
                } else {
                    (!flags.contains(&None)).then_some(!decisive)
                }
            }
            Operator::Equal | Operator::NotEqual => {
                // Numbers and booleans are texts here, so only words can be compared.
                let is_word = |text: &&str| text.parse::<f64>().is_err() && text.parse::<bool>().is_err();
                let word = |value: Possible| match value.only()? {
                    Shape::Null => Some(None),
                    _ => Some(Some(value.exact().filter(is_word)?.to_owned())),
                };
                let (one, other) = (word(values.next()?)?, word(values.next()?)?);
                Some((one == other) == (operator == Operator::Equal))
            }
            Operator::Other => None,
        }
    }

    fn call(&self, call: &Call) -> Possible {
        let arguments: Vec<Possible> = call.arguments.iter().map(|argument| self.value(argument)).collect();
        let result =
            |arguments: &[Possible]| functions::result(&call.name, arguments, &self.modules.files.tree.planned);
        match (call.name.as_str(), arguments.as_slice()) {
            ("merge" | "concat", [first @ .., last]) if call.expands => result(&[first, &[last.items()]].concat()),
            _ if call.expands => functions::unknown(&arguments),
            ("lookup", [map, key, default @ ..]) => self.modules.index(map, key).or(default.iter().cloned().collect()),
            ("file" | "templatefile", [paths, rest @ ..]) => {
                paths.texts().map(|path| self.modules.content(path)).chain([functions::unknown(rest)]).collect()
            }
            (name, [_]) if name.starts_with("file") => Possible::text(SOME),
            _ => result(&arguments),
        }
    }

    fn traversal(&self, start: &Expression, keys: &[Option<Expression>]) -> Possible {
        let mut keys = keys.iter();
        let mut value = match start {
            Expression::Variable(name) if !self.names.contains_key(name) => {
                self.named(name, &mut || keys.next()?.as_ref()?.as_str()).unwrap_or_else(any)
            }
            other => self.value(other),
        };
        let mut is_splat = false;
        for key in keys {
            value = match key {
                // The two forms of a splat differ in what an index behind them means.
                _ if is_splat && !matches!(key, Some(Expression::String(_))) => return functions::unknown(&[value]),
                Some(key) => self.modules.index(&value, &self.value(key)),
                None if matches!(value.only(), Some(Shape::List(_) | Shape::Tuple(_))) => value.items(),
                None => value.items().or(value),
            };
            is_splat |= key.is_none();
        }
        if is_splat { value.list() } else { value }
    }

    /// What a reference stands for. `next` gives its further names.
    fn named<'e>(&self, first: &str, next: &mut dyn FnMut() -> Option<&'e str>) -> Option<Possible> {
        let Self { modules, number, instance, .. } = *self;
        let planned = &modules.files.tree.planned;
        let resource = |address: String| self.instances_of(&address, Shape::Resource(number, address.clone()));
        Some(match (first, next()?) {
            ("path", "module") if package(&instance.folder).is_some() => Possible::text(&instance.folder),
            ("path", "module") => Possible::text(relative(planned, &instance.folder)),
            ("path", "root") => Possible::text("."),
            ("path", _) => Possible::text(format!("{TOP}/{planned}").trim_end_matches('/')),
            ("terraform" | "tofu", "workspace") if modules.given.contains_key(ENGINE_WORKSPACE) => {
                self.value(modules.given.get(ENGINE_WORKSPACE)?)
            }
            ("terraform" | "tofu" | "count", _) => Possible::text(SOME),
            ("each", name) => {
                let collection = modules.argument(number, &self.block, "for_each")?;
                let part = |shape: &Shape| match (shape, Possible::from(shape.clone())) {
                    (Shape::Map(_), map) if name == "key" => map.keys(),
                    (_, other) => other.items(),
                };
                collection.shapes().map(part).collect()
            }
            ("local", name) => {
                let (scope, local) = (modules.scope(number, "")?, instance.definition.locals.get(name)?);
                modules.once(number, format!("local.{name}"), || scope.value(local))
            }
            ("var", name) => modules.once(number, format!("var.{name}"), || self.variable(name).unwrap_or_else(any)),
            ("module", name) => {
                self.instances_of(&format!("module.{name}"), Shape::Module(*instance.called.get(name)?))
            }
            ("data" | "ephemeral" | "resource", kind) => resource(format!("{first}.{kind}.{}", next()?)),
            (kind, name) => resource(format!("resource.{kind}.{name}")),
        })
    }

    fn instances_of(&self, address: &str, one: Shape) -> Possible {
        if let Some(collection) = self.modules.argument(self.number, address, "for_each") {
            return Possible::map([(collection.keys(), one.into())]);
        }
        match self.instance.definition.argument(address, "count") {
            None => one.into(),
            Some(_) if self.modules.is_switched_off(self.number, address) => Shape::Tuple(Rc::new([])).into(),
            Some(_) => Possible::from(one).list(),
        }
    }

    pub(super) fn variable(&self, name: &str) -> Option<Possible> {
        let setting = |setting: &str| self.instance.definition.argument(&format!("variable.{name}"), setting);
        let is_set = |name: &str| setting(name).is_some_and(|flag| *flag != Expression::Bool(false));
        let given = match &self.instance.caller {
            Some((caller, call)) => self.modules.argument(*caller, call, name),
            // A secret of the workspace can replace it, and no message may repeat it.
            None if is_set("sensitive") || is_set("ephemeral") => return None,
            None => self.modules.given.get(name).map(|given| self.value(given)),
        };
        let default = || setting("default").map(|default| self.value(default));
        let mut value = given.or_else(default)?;
        if setting("nullable").is_some() && value.shapes().any(|shape| matches!(shape, Shape::Null)) {
            value = value.or(default().unwrap_or_default());
        }
        Some(self.typed(value, setting("type")))
    }

    /// A value with the defaults of the optional attributes in its type.
    fn typed(&self, value: Possible, kind: Option<&Expression>) -> Possible {
        let Some(Expression::Call(kind)) = kind else { return value };
        let inner = kind.arguments.first();
        if kind.name == "optional" {
            return self.typed(value.or(self.value(kind.arguments.get(1).unwrap_or(&Expression::Null))), inner);
        }
        let typed = |shape: &Shape| match (shape, inner, Possible::from(shape.clone())) {
            (Shape::Null, _, one) => one,
            (_, Some(Expression::Object(fields)), one) => Possible::map(fields.iter().map(|(key, kind)| {
                let key = self.value(key);
                let field = self.typed(self.modules.index(&one, &key), Some(kind));
                (key, field)
            })),
            (_, _, one) if kind.name == "map" => {
                Possible::map(one.entries().into_iter().map(|(key, item)| (key, self.typed(item, inner))))
            }
            (Shape::Tuple(items), ..) if kind.name != "set" => {
                Shape::Tuple(items.iter().map(|item| self.typed(item.clone(), inner)).collect()).into()
            }
            (_, _, one) => self.typed(one.items(), inner).list(),
        };
        value.shapes().map(typed).collect()
    }
}
