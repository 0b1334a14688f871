//! The named things of each module, with all blocks that define them.

use std::collections::BTreeMap;
use std::sync::Arc;

use plangate_hcl::{Attribute, Body, Expression};
use plangate_plan::address::steps_of_address;

/// The modules by their keys: the names of the calls that lead to them, joined by points.
pub type Modules = BTreeMap<String, Arc<Definitions>>;

/// The calls that lead to a module instance, each with its instance key as an address has it, or an empty text.
pub(crate) type Calls = Vec<(String, String)>;

/// The things of one module by their names: `aws_vpc.main`, `data.aws_ami.web`, `local.a`, `var.a`, `module.a`, `output.a`.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Definitions {
    by_name: BTreeMap<String, Definition>,
    /// Whether a file of the module is in JSON.
    pub(crate) has_json: bool,
}

/// The block of a thing, and those that override it. A local is a block with the argument `value`.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Definition(pub(super) Vec<Body>);

impl Definitions {
    /// Adds those of the file `name`.
    pub fn add(&mut self, name: &str, file: &Body) {
        self.has_json |= name.ends_with(".json");
        let mut define = |name: String, body: Body| self.by_name.entry(name).or_default().0.push(body);
        for block in &file.blocks {
            let labels = block.labels.join(".");
            match block.kind.as_str() {
                "resource" => define(labels, block.body.clone()),
                "variable" => define(format!("var.{labels}"), block.body.clone()),
                kind @ ("data" | "module" | "output") => define(format!("{kind}.{labels}"), block.body.clone()),
                "locals" => {
                    for local in &block.body.attributes {
                        let attributes = vec![Attribute { key: "value".to_owned(), ..local.clone() }];
                        define(format!("local.{}", local.key), Body { attributes, blocks: Vec::new() });
                    }
                }
                _ => {}
            }
        }
    }

    pub(crate) fn get(&self, name: &str) -> Option<&Definition> {
        self.by_name.get(name)
    }

    /// The things of one kind, such as `output`, with their own names.
    pub(crate) fn of_kind<'d>(&'d self, kind: &'d str) -> impl Iterator<Item = (&'d str, &'d Definition)> {
        self.by_name.iter().filter_map(move |(name, one)| Some((name.strip_prefix(kind)?.strip_prefix('.')?, one)))
    }
}

impl Definition {
    /// The only block that sets the argument `name` or has blocks of this type. Overrides are not merged, so what they change has no
    /// proof.
    pub(crate) fn body_with(&self, name: &str) -> Option<&Body> {
        if self.is_opaque() {
            return None;
        }
        let mut found = Vec::new();
        for body in &self.0 {
            let mut blocks = body.blocks.iter();
            if blocks.any(|block| block.kind == name || block.kind == "dynamic" && block.label() == Some(name)) {
                found.push(body);
            }
            found.extend(body.attributes.iter().filter(|attribute| attribute.key == name).map(|_| body));
        }
        if let [only] = found.as_slice() { Some(only) } else { None }
    }

    /// The block `_` has further arguments.
    fn is_opaque(&self) -> bool {
        self.0.iter().any(|body| body.blocks_of("_").next().is_some())
    }

    /// Returns the argument `name`, or `Some(None)` if no block sets it. `None` means that this is not certain.
    pub(crate) fn argument<'d>(&'d self, name: &'d str) -> Option<Option<&'d Expression>> {
        let mut values = self.values(name);
        let first = values.next();
        (!self.is_opaque() && values.next().is_none()).then_some(first)
    }

    /// Whether a variable or an output may be sensitive or ephemeral.
    pub(crate) fn is_secret(&self) -> bool {
        self.values("sensitive").chain(self.values("ephemeral")).any(|flag| *flag != Expression::Bool(false))
    }

    /// Whether a module call may have no instance. OpenTofu has `enabled` in `lifecycle`.
    pub(crate) fn is_optional(&self) -> bool {
        self.is_repeated() || self.0.iter().any(|body| body.blocks_of("lifecycle").next().is_some())
    }

    /// The values of the argument `name` in all blocks.
    pub(crate) fn values<'d>(&'d self, name: &'d str) -> impl Iterator<Item = &'d Expression> {
        let attributes = self.0.iter().flat_map(|body| &body.attributes);
        attributes.filter(move |attribute| attribute.key == name).map(|attribute| &attribute.value)
    }

    /// Whether its instances have keys.
    pub(crate) fn is_repeated(&self) -> bool {
        self.values("count").chain(self.values("for_each")).next().is_some()
    }

    /// Whether `ignore_changes` of a resource may cover the argument `name`.
    pub(crate) fn ignores_changes_of(&self, name: &str) -> bool {
        let blocks = self.0.iter().flat_map(|body| body.blocks_of("lifecycle"));
        let mut lists = blocks.filter_map(|block| block.body.value("ignore_changes"));
        let may_cover = |entry: &Expression| {
            let address = entry.address();
            matches!(address.split(['.', '[']).next().map(str::trim), Some(first) if ["", "*", name].contains(&first))
        };
        lists.any(|list| list.as_array().is_none_or(|entries| entries.iter().any(may_cover)))
    }
}

/// Splits the address of an instance into its module instance, the name of its block, and its key.
pub(crate) fn split_address(address: &str) -> Option<(Calls, String, &str)> {
    let steps = steps_of_address(address);
    let mut rest = steps.as_slice();
    let mut calls = Vec::new();
    while let [("module", ""), (call, key), after @ ..] = rest {
        calls.push(((*call).to_owned(), (*key).to_owned()));
        rest = after;
    }
    Some((calls, Vec::from_iter(rest.iter().map(|(name, _)| *name)).join("."), rest.last()?.1))
}

/// The names and literal keys with which a reference begins: `a`, `b` and `0` of `a.b[0][var.c]`.
pub(crate) fn names_of(expression: &Expression) -> Option<Vec<&str>> {
    let (root, keys) = match expression {
        Expression::Variable(root) => (root, &[][..]),
        Expression::Traversal(start, keys, _) => match &**start {
            Expression::Variable(root) => (root, keys.as_slice()),
            _ => return None,
        },
        _ => return None,
    };
    let literals = keys.iter().map_while(|key| match key {
        Some(Expression::String(text) | Expression::Number(text)) => Some(text.as_str()),
        _ => None,
    });
    Some([root.as_str()].into_iter().chain(literals).collect())
}
