//! The resources, data sources and outputs in which unmarked secrets are looked for.

use std::collections::BTreeSet;

use plangate_base::hashing::HashSet;
use plangate_plan::document::PlanDocument;
use plangate_plan::json::Reader;
use plangate_plan::state::{StateObject, unwrap_types};
use plangate_plan::value::Value;

/// An object of a plan or a state, with unparsed attributes.
pub(crate) struct ScannedObject<'d> {
    pub(crate) address: &'d str,
    pub(crate) kind: &'d str,
    /// The JSON of its attributes, once for each side that differs.
    sources: [Option<&'d str>; 2],
    /// Whether a projection can show its values.
    pub(crate) is_shown: bool,
}

impl<'d> ScannedObject<'d> {
    /// Lists the objects of a plan. Only its prior state has the data sources that it has read.
    pub(crate) fn from_plan(plan: &'d PlanDocument<'d>) -> Vec<Self> {
        let rows = &plan.planned().rows;
        let changes = rows.iter().chain(&plan.additions().drift).map(|row| {
            let first = row.sources().next();
            let sources = [first, row.sources().nth(1).filter(|second| Some(*second) != first)];
            Self { address: &row.address, kind: &row.kind, sources, is_shown: !row.is_unchanged() }
        });

        let planned: HashSet<&str> = rows.iter().map(|row| row.address.as_ref()).collect();
        let others = plan.sources().stored.iter().filter(|object| !planned.contains(object.address.as_ref()));
        let others = others.map(|object| Self {
            address: &object.address,
            kind: &object.kind,
            sources: [Some(object.values), None],
            is_shown: false,
        });
        changes.chain(others).collect()
    }

    pub(crate) fn from_state(object: &'d StateObject<'d>) -> Self {
        Self { address: &object.address, kind: &object.kind, sources: [Some(object.json), None], is_shown: true }
    }

    pub(crate) fn sources(&self) -> impl Iterator<Item = &'d str> {
        self.sources.into_iter().flatten()
    }

    /// Parses the attributes of each side.
    pub(crate) fn sides(&self) -> impl Iterator<Item = Value<'d>> {
        self.sides_with(|_| true)
    }

    fn sides_with(&self, is_wanted: impl Fn(&str) -> bool) -> impl Iterator<Item = Value<'d>> {
        self.sources().filter_map(move |source| {
            let mut attributes = Value::read_fields(&mut Reader::of_checked(source), &is_wanted).ok()?;
            // The recorded places depend on this depth.
            unwrap_types(&mut attributes, 1);
            Some(attributes)
        })
    }
}

/// The names of the resources of AWS, with the ids and URLs that end in them.
pub(crate) fn resource_names(objects: &[ScannedObject<'_>]) -> BTreeSet<String> {
    fn is_name(attribute: &str) -> bool {
        matches!(attribute, "name" | "bucket" | "family" | "identifier" | "cluster_identifier")
            || attribute.ends_with("_name")
    }
    let mut names = BTreeSet::new();
    for object in objects.iter().filter(|object| object.kind.starts_with("aws_")) {
        for side in
            object.sides_with(|attribute| is_name(attribute) || matches!(attribute, "id" | "url" | "repository_url"))
        {
            let texts = side.fields().iter().filter_map(|(attribute, value)| Some((is_name(attribute), value.text()?)));
            let own = |text: &str| side.get("name").text().is_some_and(|name| text.rsplit('/').next() == Some(name));
            names.extend(texts.filter(|(is_name, text)| *is_name || own(text)).map(|(_, text)| text.to_owned()));
        }
    }
    names
}

/// Visits the values of a plan outside its resources, each with its address and name if it has them.
pub(super) fn visit_other_values(plan: &PlanDocument<'_>, mut visit: impl FnMut(&str, &str, &Value<'_>)) {
    for output in &plan.planned().outputs {
        let address = format!("output.{}", output.name);
        output.before.iter().chain(&output.after).for_each(|value| visit(&address, &output.name, value));
    }

    let actions = plan.additions().invocations.iter().flat_map(|action| &action.config);
    let imports = plan.planned().rows.iter().filter_map(|row| row.details.as_ref()?.import.as_ref());
    let import_ids = imports.flat_map(|import| import.id.iter().chain(&import.identity));
    actions.chain(import_ids).for_each(|value| visit("", "", value));

    let recorded = plan.origin().into_iter().flat_map(|origin| &origin.variables);
    let recorded = recorded.filter_map(|variable| Some((variable.name.clone(), variable.value.clone()?)));
    for (name, value) in plan.sources().variables().into_iter().chain(recorded) {
        visit(&format!("var.{name}"), &name, &value);
    }
}
