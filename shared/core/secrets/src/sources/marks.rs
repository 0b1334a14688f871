//! Visits the values that a plan or a state marks as sensitive, and those that the policy withholds.

use std::cell::LazyCell;

use plangate_base::parallel;
use plangate_base::pattern::Pattern;
use plangate_base::types::VariableSource;
use plangate_plan::document::{PlanDocument, RowChange};
use plangate_plan::path;
use plangate_plan::state::State;
use plangate_plan::value::Value;

use crate::change::node::DiffNode;
use crate::change::shift::ShiftedList;
use crate::policy::{RedactionPolicy, is_withheld};
use crate::set::SecretCause;
use crate::set::exceptions::is_plain_parameter;

/// The resource, output or variable that has a value.
#[derive(Clone, Copy, Default)]
pub(crate) struct Owner<'o> {
    pub(crate) address: &'o str,
    withheld: &'o [&'o Pattern],
    is_plain_parameter: bool,
}

/// Calls `visit` with the owner, the path and the cause of each marked or withheld value.
pub(crate) struct MarkVisitor<'p, F> {
    policy: &'p RedactionPolicy,
    /// If this is set, other resources are skipped. Otherwise most paths are left out, so that only marked values are parsed.
    pub(crate) only_address: Option<&'p str>,
    visit: F,
}

impl<'p, 'd, F: FnMut(Owner<'_>, &str, &Value<'d>, SecretCause)> MarkVisitor<'p, F> {
    pub(crate) fn new(policy: &'p RedactionPolicy, visit: F) -> Self {
        Self { policy, only_address: None, visit }
    }

    pub(crate) fn visit_plan(&mut self, plan: &PlanDocument<'d>) {
        self.visit_resources(plan);

        for action in &plan.additions().invocations {
            let owner = Owner { address: action.address.as_deref().unwrap_or_default(), ..Owner::default() };
            self.visit_node(owner, DiffNode::from_change(&action.change()), &mut String::new());
        }

        for output in &plan.planned().outputs {
            if output.is_masked() {
                let values = output.before.iter().chain(&output.after);
                values.for_each(|value| self.visit_named("output", &output.name, value, SecretCause::Marked));
            }
        }
        self.visit_variables(plan);

        // A partial plan has the other resources and outputs only in its prior state.
        if plan.is_partial() {
            for object in plan.sources().stored.iter().filter(|object| !self.policy.paths_for(&object.kind).is_empty())
            {
                self.visit_change(&object.address, &object.kind, &object.change(|_| true), false);
            }
            for (name, value) in plan.sources().sensitive_outputs() {
                self.visit_named("output", &name, &value, SecretCause::Marked);
            }
        }
    }

    pub(crate) fn visit_state(&mut self, state: &State<'d>) {
        for object in &state.objects {
            let withheld =
                if object.output_name().is_some() { Vec::new() } else { self.policy.paths_for(&object.kind) };
            if !object.has_marks() && withheld.is_empty() {
                continue;
            }

            let attributes = object.attributes();
            let is_plain_parameter = is_plain_parameter(&object.kind, [&attributes]);
            let owner = Owner { address: &object.address, withheld: &withheld, is_plain_parameter };
            object.sensitive_values(&attributes).for_each(|(path, value)| self.visit_marked(owner, &path, value));
            self.visit_withheld(owner, &attributes, &mut String::new());
        }
    }

    fn visit_resources(&mut self, plan: &PlanDocument<'d>) {
        let Self { policy, only_address, .. } = *self;
        let is_wanted = |address: &str| only_address.is_none_or(|only| only == address);
        let withholds = |kind: &str| !policy.paths_for(kind).is_empty();
        let needs_paths = |kind: &str| only_address.is_some() || withholds(kind) || is_plain_parameter(kind, []);
        let secret_parameters = LazyCell::new(|| plan.sources().parameters_of_secrets());

        let rows = plan.planned().rows.iter().chain(&plan.additions().drift);
        let rows =
            Vec::from_iter(rows.filter(|row| is_wanted(&row.address) && (row.is_masked() || withholds(&row.kind))));
        let stored = Vec::from_iter(plan.sources().masked_objects().filter(|object| is_wanted(&object.address)));

        for (row, values) in
            rows.iter().zip(parallel::map(&rows, |row| (!needs_paths(&row.kind)).then(|| row.marked_values())?))
        {
            if let Some(values) = values {
                values.iter().for_each(|value| {
                    self.visit_marked(Owner { address: &row.address, ..Owner::default() }, "", value)
                });
                continue;
            }

            let change = if withholds(&row.kind) { row.change() } else { row.masked_change() };
            let mut names = row.address.split("aws_ssm_parameter.").filter_map(|rest| rest.split('[').next());
            let has_secret_input =
                is_plain_parameter(&row.kind, []) && names.any(|name| secret_parameters.contains(name));
            self.visit_change(&row.address, &row.kind, &change, has_secret_input);
        }

        let marked = parallel::map(&stored, |object| (!needs_paths(&object.kind)).then(|| object.marked_values())?);
        for (object, values) in stored.iter().zip(marked) {
            if let Some(values) = values {
                values.iter().for_each(|value| {
                    self.visit_marked(Owner { address: &object.address, ..Owner::default() }, "", value)
                });
            } else {
                let is_whole = withholds(&object.kind);
                self.visit_change(&object.address, &object.kind, &object.change(|_| is_whole), false);
            }
        }
    }

    /// Visits sensitive variables, workspace secrets, and the secrets for which plan JSON has no mask.
    fn visit_variables(&mut self, plan: &PlanDocument<'d>) {
        let added = plan.secret_texts().iter().map(|text| Value::String(text.clone().into()));
        for value in added.chain(plan.origin().and_then(|origin| origin.copies.clone())) {
            (self.visit)(Owner::default(), "", &value, SecretCause::Withheld);
        }

        let sensitive = plan.sources().sensitive_variables();
        let workspace_secrets: Vec<&str> = match plan.origin() {
            Some(origin) => {
                let secrets = origin.variables.iter().filter(|variable| variable.source == VariableSource::Secret);
                secrets.map(|variable| variable.name.as_ref()).collect()
            }
            None => self.policy.secret_variables.iter().map(String::as_str).collect(),
        };

        for (name, value) in &plan.sources().variables() {
            if workspace_secrets.contains(&name.as_ref()) {
                self.visit_named("var", name, value, SecretCause::Withheld);
            } else if sensitive.contains(name) {
                self.visit_named("var", name, value, SecretCause::Marked);
            }
        }
    }

    fn visit_named(&mut self, prefix: &str, name: &str, value: &Value<'d>, cause: SecretCause) {
        (self.visit)(Owner { address: &format!("{prefix}.{name}"), ..Owner::default() }, "", value, cause);
    }

    fn visit_change(&mut self, address: &str, kind: &str, change: &RowChange<'_, 'd>, has_secret_input: bool) {
        let is_plain_parameter =
            !has_secret_input && is_plain_parameter(kind, change.before.iter().chain(&change.after));
        let owner = Owner { address, withheld: &self.policy.paths_for(kind), is_plain_parameter };
        self.visit_node(owner, DiffNode::from_change(change), &mut String::new());
    }

    fn visit_node(&mut self, owner: Owner<'_>, node: DiffNode<'_, 'd>, path: &mut String) {
        if is_withheld(owner.withheld, path) {
            node.values().for_each(|value| (self.visit)(owner, path, value, SecretCause::Withheld));
        } else if owner.withheld.is_empty()
            && !node.is_unmasked()
            && let Some(list) = ShiftedList::new(node, |_| false)
        {
            list.redact_sides(|secret, _| {
                self.visit_marked(owner, path, secret);
                Value::Null
            });
        } else if node.is_sensitive() {
            for value in node.values() {
                self.visit_marked(owner, path, value);
                self.visit_withheld(owner, value, path);
            }
        } else if !owner.withheld.is_empty() || node.has_marks() {
            for (step, child) in node.children() {
                path::descend(path, step, |path| self.visit_node(owner, child, path));
            }
        }
    }

    fn visit_marked(&mut self, owner: Owner<'_>, path: &str, value: &Value<'d>) {
        // Any other mark on the value of a plain parameter still makes it a secret.
        if !(owner.is_plain_parameter && path == "value") {
            (self.visit)(owner, path, value, SecretCause::Marked);
        }
    }

    fn visit_withheld(&mut self, owner: Owner<'_>, value: &Value<'d>, path: &mut String) {
        if is_withheld(owner.withheld, path) {
            (self.visit)(owner, path, value, SecretCause::Withheld);
        } else if !owner.withheld.is_empty() {
            for (step, child) in value.children() {
                path::descend(path, step, |path| self.visit_withheld(owner, child, path));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use fastrand::Rng;
    use serde_json::{Value as Json, json};

    use super::*;

    fn mask(rng: &mut Rng, depth: u8) -> Json {
        match rng.u8(..if depth == 0 { 2 } else { 7 }) {
            0 => json!(true),
            1 => json!(false),
            2..5 => (0..rng.u8(1..4)).map(|_| mask(rng, depth - 1)).collect(),
            _ => json!({"a": mask(rng, depth - 1), "bb": mask(rng, depth - 1)}),
        }
    }

    /// A value that mostly has the shape of the mask. There are few texts, so that they also move in lists.
    fn value(rng: &mut Rng, shape: &Json) -> Json {
        match (rng.u8(..30), shape) {
            (0, _) => Json::Null,
            (1, _) => {
                let other = mask(rng, 1);
                value(rng, &other)
            }
            (_, Json::Array(items)) => items.iter().map(|item| value(rng, item)).collect(),
            (odd, Json::Object(fields)) => {
                fields.iter().skip(usize::from(odd == 2)).map(|(key, field)| (key.clone(), value(rng, field))).collect()
            }
            _ => json!(format!("secret-{}", rng.u8(..12))),
        }
    }

    #[test]
    fn the_marked_values_alone_are_what_the_whole_change_hides() {
        let (rng, mut short_ways) = (&mut Rng::with_seed(1), 0);
        for _ in 0..4000 {
            let shape = mask(rng, 3);
            let [before, after] = [(); 2].map(|()| if rng.u8(..5) == 0 { Json::Null } else { value(rng, &shape) });
            let [old, new] = [(); 2].map(|()| if rng.u8(..5) == 0 { mask(rng, 1) } else { shape.clone() });
            let change = json!({"actions": [], "before": before, "after": after, "before_sensitive": old, "after_sensitive": new});
            let stored = json!({"values": value(rng, &shape), "sensitive_values": shape});
            let text = json!({
                "format_version": "1.2",
                "resource_changes": [{"address": "a.b", "type": "a", "change": change}],
                "prior_state": {"values": {"root_module": {"resources": [stored]}}},
            })
            .to_string();
            let document = PlanDocument::parse_untrusted(text.as_bytes()).unwrap();
            let rows = document.planned().rows.iter().map(|row| (row.marked_values(), row.change()));
            let objects = document.sources().masked_objects().map(|one| (one.marked_values(), one.change(|_| true)));
            for (values, change) in rows.chain(objects) {
                let Some(values) = values else { continue };
                let short = BTreeSet::from_iter(values.iter().flat_map(Value::scalars).map(str::to_owned));
                let mut plain = BTreeSet::new();
                MarkVisitor::new(&RedactionPolicy::default(), |_, _, value, _| {
                    plain.extend(value.scalars().map(str::to_owned))
                })
                .visit_change("", "", &change, false);
                assert_eq!(short, plain, "{text}");
                short_ways += 1;
            }
        }
        assert!(short_ways > 4000, "{short_ways}");
    }
}
