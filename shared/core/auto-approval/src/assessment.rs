//! Compares what rules accept with one resource. The reviewer's verdict and the verdicts on single changes both rest on this.

use std::collections::{BTreeMap, BTreeSet};

use plangate_plan::actions::Actions;
use plangate_plan::value::Value;
use plangate_policy_checks::index::WorkspaceIndex;
use plangate_policy_checks::revisions::{is_release_replacement, is_revision};
use plangate_redacted_plan::{Attribute, RedactedPlanView, ResourceChange, Shown};

use crate::acceptance::Acceptance;

/// The longest name of a rule in the reasoning, in bytes.
const LONGEST_RULE: usize = 64;

type Resource<'a> = ResourceChange<'a, Value<'a>>;

/// What the rules make of a resource. `'a` is the lifetime of their names.
pub(crate) enum Assessment<'r, 'a> {
    Accepted(&'a str),
    WithoutEffect,
    /// With the reason.
    Refused(&'static str),
    /// An update, by the paths that change.
    Attributes(Vec<(&'r str, Part<'a>)>),
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Part<'a> {
    Accepted(&'a str),
    WithoutEffect,
    Left,
}

/// What rules cannot accept, because it concerns the whole plan.
pub(crate) fn plan_wide(view: &RedactedPlanView<'_>) -> [(bool, &'static str); 5] {
    let (plan, drifted) = (&view.plan, drifted(view));
    [
        (plan.errored || plan.incomplete, "The plan is incomplete."),
        (!plan.deferred.is_empty(), "The plan defers some changes to a later apply."),
        (!plan.invocations.is_empty(), "The apply invokes provider actions."),
        (!plan.options.is_default(), "The plan was made with options such as `--destroy`, `--replace` or `--target`."),
        // The apply may undo what was done in an emergency. Whether other drift matters is for the policy to say.
        (
            view.resources.iter().any(|one| drifted.contains(one.address.as_ref())),
            "The plan changes resources that were modified outside the configuration (drift).",
        ),
    ]
}

pub(crate) fn drifted<'v>(view: &'v RedactedPlanView<'_>) -> BTreeSet<&'v str> {
    view.plan.drift.iter().map(|one| one.address.as_ref()).collect()
}

/// The accepted parts, each with the name of its rule.
#[derive(Default)]
pub(crate) struct Accepted<'a> {
    resources: BTreeMap<&'a str, &'a str>,
    attributes: BTreeMap<(&'a str, &'a str), &'a str>,
    pub(crate) outputs: BTreeMap<&'a str, &'a str>,
    revisions: BTreeSet<&'a str>,
}

impl<'a> Accepted<'a> {
    pub(crate) fn of(members: &'a [Acceptance]) -> Self {
        let mut accepted = Self::default();
        for Acceptance { rule, address, path, output, revision } in members {
            accepted.revisions.extend(revision.as_deref());
            let rule = rule.as_deref().filter(|rule| is_name(rule)).unwrap_or("accept");
            match (address.as_deref(), path.as_deref(), output.as_deref()) {
                (Some(address), None, None) => {
                    accepted.resources.insert(address, rule);
                }
                (Some(address), Some(path), None) => {
                    accepted.attributes.insert((address, path), rule);
                }
                (None, None, Some(output)) => {
                    accepted.outputs.insert(output, rule);
                }
                // It names nothing, or two things at once.
                _ => {}
            }
        }
        accepted
    }

    pub(crate) fn assess<'r>(&self, resource: &'r Resource<'_>, index: &WorkspaceIndex<'_, '_>) -> Assessment<'r, 'a> {
        let (address, details) = (&*resource.address, &resource.details);
        if details.deposed.is_some() {
            // It has the address of the object in use, so a rule cannot tell them apart.
            return Assessment::Refused("The plan changes a deposed object, which an earlier replacement left behind.");
        }
        if let Some(rule) = self.resources.get(address) {
            return Assessment::Accepted(rule);
        }
        if index.is_known_read(resource) {
            return Assessment::WithoutEffect;
        }
        let is_like_update = resource.actions == Actions::Update
            || self.revisions.contains(address) && (is_revision(resource) || is_release_replacement(resource));
        if !is_like_update || is_relocated(resource) || resource.attributes.iter().all(Attribute::stays) {
            return Assessment::Refused("No rule accepts the whole change of this resource.");
        }

        let changed = resource.attributes.iter().filter(|attribute| !attribute.stays());
        let parts = changed.map(|attribute| {
            let part = match self.attributes.get(&(address, attribute.path.as_str())) {
                Some(rule) => Part::Accepted(rule),
                None if resource.kind.starts_with("aws_") && only_blanks_differ(attribute) => Part::WithoutEffect,
                None if index.keeps_policy(resource, attribute) => Part::WithoutEffect,
                None => Part::Left,
            };
            (attribute.path.as_str(), part)
        });
        Assessment::Attributes(parts.collect())
    }
}

pub(crate) const fn is_relocated(resource: &Resource<'_>) -> bool {
    resource.details.import.is_some() || resource.details.previous_address.is_some()
}

fn is_name(rule: &str) -> bool {
    let plain = rule.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"._-".contains(&byte));
    plain && (1..=LONGEST_RULE).contains(&rule.len())
}

/// In an update, the AWS provider turns null into `""` and back in blocks that nobody has touched.
fn only_blanks_differ(attribute: &Attribute<Value<'_>>) -> bool {
    fn alike(old: &Value<'_>, new: &Value<'_>) -> bool {
        let is_blank = |value: &Value<'_>| *value == Value::Null || value.text() == Some("");
        let same_block = |(old, new): (&Value<'_>, &Value<'_>)| {
            let mut fields = old.differing(new).into_iter().map(|name| (old.get(name), new.get(name)));
            matches!((old, new), (Value::Object(_), Value::Object(_)))
                && fields.all(|(old, new)| is_blank(old) && is_blank(new) || alike(old, new))
        };
        matches!((old, new), (Value::Array(old), Value::Array(new)) if old.len() == new.len() && old.iter().zip(new).all(same_block))
    }
    matches!((&attribute.before, &attribute.after), (Some(Shown::Known(old)), Some(Shown::Known(new))) if alike(old, new))
}
