//! Whether the inputs of an argument differ between two plans.
//!
//! An apply computes an unknown value from what its plan file has stored of data sources and other resources, however old that is. So
//! two unknown values are equal only if those attributes are. Each attribute is compared once, and the result is propagated to its users.

use std::collections::{BTreeMap, HashMap};

use plangate_catalog::{is_reading, plan_needs};

use super::planned::is_same_planned;
use crate::address::{block_of_address, is_data_source};
use crate::document::{Input, InputGraph, InputStep, PlanDocument, Row, is_keyword};
use crate::value::Value;

/// How the inputs of a value differ between the two plans.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct InputDifference {
    /// An attribute that has really changed, as a position in [`Inputs::changed_names`].
    changed: Option<usize>,
    /// Whether an input differs that is known to differ in every plan, such as the clock.
    has_volatile: bool,
    has_unresolved: bool,
}

impl InputDifference {
    /// Whether a difference of the value can only come from inputs that differ in every plan.
    pub(super) const fn is_only_volatile(self) -> bool {
        self.has_volatile && !self.has_unresolved && self.changed.is_none()
    }

    fn union(self, other: Self) -> Self {
        Self {
            changed: self.changed.or(other.changed),
            has_volatile: self.has_volatile || other.has_volatile,
            has_unresolved: self.has_unresolved || other.has_unresolved,
        }
    }
}

/// The [`InputDifference`] of each argument in a plan.
pub(super) struct Inputs {
    arguments: BTreeMap<String, BTreeMap<String, usize>>,
    /// By node. The last one stands for whatever the graph does not explain.
    differences: Vec<InputDifference>,
    /// Such as `data.aws_ami.web.id`. They have no instance keys, which can be secrets.
    changed_names: Vec<String>,
}

impl Inputs {
    pub(super) fn compare(
        plan: &PlanDocument<'_>,
        other: &PlanDocument<'_>,
        earlier: Option<&PlanDocument<'_>>,
    ) -> Self {
        let InputGraph { arguments, mut nodes } = plan.input_graph();
        let first_source = nodes.len();
        let sources = plan.sources().stored.iter().filter(|object| is_data_source(&object.address));
        nodes.extend(sources.map(|object| Input::Attribute {
            address: object.address.to_string(),
            path: Vec::new(),
            arguments: None,
        }));
        let any_source = nodes.len();
        nodes.extend([Input::All((first_source..any_source).collect()), Input::Unresolved]);

        let mut differences = vec![InputDifference::default(); nodes.len()];
        let mut edges = Vec::new();
        let mut readers = BTreeMap::<&str, Vec<_>>::new();
        for ((node, input), difference) in nodes.iter().enumerate().zip(&mut differences) {
            match input {
                Input::All(parts) => edges.extend(parts.iter().map(|part| (*part, node))),
                Input::Attribute { address, path, arguments } => {
                    readers.entry(address.as_str()).or_default().push((node, path, *arguments, difference));
                }
                Input::CallerName => {}
                Input::Clock => difference.has_volatile = true,
                Input::Unresolved => {
                    difference.has_unresolved = true;
                    edges.push((any_source, node));
                }
            }
        }

        let objects = instances(plan);
        let other_objects = instances(other);
        let earlier_objects = earlier.map(instances).unwrap_or_default();
        let mut changed_names = Vec::new();
        for (address, readers) in readers {
            let Some(object) = objects.get(address) else { continue };
            let other_json = other_objects.get(address).map_or("", |other| other.json);
            let is_deferred = object.row.is_some_and(|row| row.actions.only_reads());
            let versions = (!is_deferred && object.json != other_json)
                .then(|| Versions::parse(address, object, other_json, earlier_objects.get(address)));

            for (node, path, arguments, difference) in readers {
                match versions.as_ref().map_or(Outcome::Same, |versions| versions.compare(path)) {
                    // The apply reads such a data source itself, but with arguments that are as old as the plan.
                    Outcome::Same if is_deferred => edges.extend(arguments.map(|arguments| (arguments, node))),
                    Outcome::Same => {}
                    Outcome::Volatile => {
                        difference.has_volatile = true;
                        edges.extend(arguments.map(|arguments| (arguments, node)));
                    }
                    Outcome::Changed(name) => {
                        difference.changed = Some(changed_names.len());
                        let block = block_of_address(address);
                        changed_names.push(if is_keyword(name) { format!("{block}.{name}") } else { block });
                    }
                }
            }
        }

        propagate(&mut differences, &edges);
        Self { arguments, differences, changed_names }
    }

    /// The inputs of one argument. If the graph lacks the address, every data source counts as one.
    pub(super) fn of_argument(&self, address: &str, name: &str) -> InputDifference {
        match self.arguments.get(address) {
            Some(arguments) => arguments.get(name).map(|node| self.of_node(*node)).unwrap_or_default(),
            None => self.of_node(usize::MAX),
        }
    }

    /// The names of the arguments of a change that are no constants.
    pub(super) fn argument_names(&self, address: &str) -> impl Iterator<Item = &str> {
        self.arguments.get(address).into_iter().flat_map(BTreeMap::keys).map(String::as_str)
    }

    /// The name of an input that has really changed.
    pub(super) fn changed_name(&self, difference: InputDifference) -> Option<&str> {
        self.changed_names.get(difference.changed?).map(String::as_str)
    }

    fn of_node(&self, node: usize) -> InputDifference {
        self.differences.get(node).or(self.differences.last()).copied().unwrap_or_default()
    }
}

/// Passes each difference on along `edges`, from an input to its user. A node can change at most three times.
fn propagate(differences: &mut [InputDifference], edges: &[(usize, usize)]) {
    let mut users = HashMap::<usize, Vec<usize>>::new();
    for (input, user) in edges {
        users.entry(*input).or_default().push(*user);
    }

    let differing = differences.iter().enumerate().filter(|(_, one)| **one != InputDifference::default());
    let mut worklist: Vec<(usize, InputDifference)> = differing.map(|(node, one)| (node, *one)).collect();
    while let Some((node, difference)) = worklist.pop() {
        for user in users.get(&node).into_iter().flatten() {
            if let Some(known) = differences.get_mut(*user).filter(|known| known.union(difference) != **known) {
                *known = known.union(difference);
                worklist.push((*user, *known));
            }
        }
    }
}

/// A resource or a data source, as the expressions of a plan see it.
struct Instance<'p, 'd> {
    kind: &'p str,
    /// Its planned values, or else the stored ones. It is empty if there are none.
    json: &'d str,
    row: Option<&'p Row<'d>>,
}

fn instances<'p, 'd>(plan: &'p PlanDocument<'d>) -> HashMap<&'p str, Instance<'p, 'd>> {
    let mut instances = HashMap::new();
    for object in &plan.sources().stored {
        instances.insert(object.address.as_ref(), Instance { kind: &object.kind, json: object.values, row: None });
    }
    for row in plan.planned().rows.iter().filter(|row| !row.is_deposed()) {
        let [_, after] = row.sides();
        let instance = Instance { kind: &row.kind, json: after.unwrap_or_default(), row: Some(row) };
        instances.insert(row.address.as_ref(), instance);
    }
    instances
}

enum Outcome<'v> {
    Same,
    /// It differs in every plan.
    Volatile,
    /// This top-level attribute has changed.
    Changed(&'v str),
}

/// The values that the plans have for one instance.
struct Versions<'v> {
    kind: &'v str,
    is_data_source: bool,
    /// `None` if the JSON cannot be read.
    values: Option<[Value<'v>; 2]>,
    earlier: Option<Value<'v>>,
    /// Its present values, if the plan changes it.
    before: Option<Value<'v>>,
}

impl<'v> Versions<'v> {
    fn parse(address: &str, object: &Instance<'v, 'v>, other: &'v str, earlier: Option<&Instance<'v, 'v>>) -> Self {
        let parse = |json: &'v str| if json.is_empty() { Some(Value::Null) } else { Value::of_document(json) };
        let changed_row = object.row.filter(|row| !row.actions.is_no_op());
        Self {
            kind: object.kind,
            is_data_source: is_data_source(address),
            values: parse(object.json).zip(parse(other)).map(Into::into),
            earlier: earlier.and_then(|earlier| Value::of_document(earlier.json)),
            before: changed_row.map(|row| row.change().before.unwrap_or(Value::Null)),
        }
    }

    fn compare<'r>(&'r self, path: &'r [InputStep]) -> Outcome<'r> {
        let Some([value, other]) = &self.values else { return Outcome::Changed("") };
        let (names, rest) = match path {
            [InputStep::Splat, rest @ ..] => return self.compare(rest),
            [InputStep::Key(name), rest @ ..] => (vec![name.as_str()], rest),
            [InputStep::Keys, ..] if value.is_empty() == other.is_empty() => return Outcome::Same,
            _ => (value.differing(other), &[][..]),
        };

        let mut outcome = Outcome::Same;
        for name in names {
            let is_same = |earlier| is_same_part(value.get(name), other.get(name), earlier, rest);
            if is_same(None) {
                continue;
            }
            // What the plan itself writes is compared with its own change, where a real difference fails.
            let is_written = self.before.as_ref().is_some_and(|before| before.get(name) != value.get(name));
            let is_volatile = if self.is_data_source {
                plan_needs().is_volatile(self.kind, name)
            } else {
                is_written || is_reading(self.kind, name)
            };
            if !is_volatile && !self.earlier.as_ref().is_some_and(|earlier| is_same(Some(earlier.get(name)))) {
                return Outcome::Changed(name);
            }
            outcome = Outcome::Volatile;
        }
        outcome
    }
}

/// Compares the parts at `path`. Where the path does not fit, it compares the whole values.
fn is_same_part(value: &Value<'_>, other: &Value<'_>, earlier: Option<&Value<'_>>, path: &[InputStep]) -> bool {
    let has_same_keys = || value.fields().iter().map(|(key, _)| key).eq(other.fields().iter().map(|(key, _)| key));
    let is_same_field =
        |key: &str, rest| is_same_part(value.get(key), other.get(key), earlier.map(|one| one.get(key)), rest);
    let is_same_element = |position: usize, rest| {
        let (value, other) = (element(value, position), element(other, position));
        is_same_part(value, other, earlier.map(|earlier| element(earlier, position)), rest)
    };

    match (path, value, other) {
        ([InputStep::Key(key), rest @ ..], Value::Object(_), Value::Object(_)) => is_same_field(key, rest),
        ([InputStep::Splat, rest @ ..], Value::Object(_), Value::Object(_)) => {
            is_same_part(value, other, earlier, rest)
        }
        ([InputStep::Any, rest @ ..], Value::Object(fields), Value::Object(_)) if has_same_keys() => {
            fields.iter().all(|(key, _)| is_same_field(key, rest))
        }
        ([InputStep::Keys, ..], Value::Object(_), Value::Object(_)) if has_same_keys() => true,
        ([InputStep::Key(key), rest @ ..], Value::Array(_), Value::Array(_)) => {
            // The key of a set's element is that element, so it has no other input.
            key.parse().ok().is_none_or(|position| is_same_element(position, rest))
        }
        ([step, rest @ ..], Value::Array(items), Value::Array(others)) if items.len() == others.len() => {
            let rest = if *step == InputStep::Keys { path } else { rest };
            (0..items.len()).all(|position| is_same_element(position, rest))
        }
        _ => is_same_planned(value, other, earlier),
    }
}

fn element<'v, 'd>(list: &'v Value<'d>, position: usize) -> &'v Value<'d> {
    list.element(position).unwrap_or(&Value::Null)
}
