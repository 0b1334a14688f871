//! Cuts a plan into the changes that get a verdict each, and says which of them the rules accept.

use std::borrow::Cow;

use plangate_plan::actions::Actions;
use plangate_policy_checks::index::WorkspaceIndex;
use plangate_policy_checks::subject_key;
use plangate_redacted_plan::RedactedPlanView;

use crate::acceptance::Acceptance;
use crate::assessment::{Accepted, Assessment, Part, drifted, is_relocated, plan_wide};

/// What a change is a change of.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Subject<'v> {
    /// The path of an attribute that is updated.
    Attribute(&'v str),
    /// The move or import of a resource that is also updated.
    Address,
    /// A whole resource, or a provider's action.
    Whole,
    /// The output with this name.
    Output(&'v str),
}

/// One change.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Change<'v> {
    /// The address of a resource or an action, or `output.NAME`.
    pub address: Cow<'v, str>,
    /// The key of a deposed object, as findings have it.
    pub deposed: Option<&'v str>,
    /// The part that changes.
    pub subject: Subject<'v>,
    /// Whether the rules accept it.
    pub is_accepted: bool,
}

/// Lists the changes of a plan, in its order. Also returns whether the reviewer `rules` approves all of the plan.
pub fn list<'v>(view: &'v RedactedPlanView<'_>, accepted: &[Acceptance]) -> (Vec<Change<'v>>, bool) {
    let (accepted, index, drifted) = (Accepted::of(accepted), WorkspaceIndex::new(view), drifted(view));
    let mut parts: Vec<(Cow<'v, str>, _, Subject<'v>, Part<'_>)> = Vec::new();

    for resource in &view.resources {
        let (address, deposed) = subject_key(resource);
        let mut add = |subject, part| {
            parts.push((address.into(), deposed, subject, if drifted.contains(address) { Part::Left } else { part }));
        };
        let whole = match accepted.assess(resource, &index) {
            Assessment::Attributes(attributes) => {
                attributes.into_iter().for_each(|(path, part)| add(Subject::Attribute(path), part));
                continue;
            }
            Assessment::Accepted(rule) => Part::Accepted(rule),
            Assessment::WithoutEffect => Part::WithoutEffect,
            Assessment::Refused(_) => Part::Left,
        };

        let updated = resource.attributes.iter().filter(|one| resource.actions == Actions::Update && !one.stays());
        let updated = Vec::from_iter(updated.map(|attribute| Subject::Attribute(&attribute.path)));
        let own =
            if updated.is_empty() { Some(Subject::Whole) } else { is_relocated(resource).then_some(Subject::Address) };
        own.into_iter().chain(updated).for_each(|subject| add(subject, whole));
    }

    for output in view.outputs.iter().filter(|output| !output.actions.is_no_op()) {
        let part = accepted.outputs.get(&*output.name).map_or(Part::Left, |rule| Part::Accepted(rule));
        parts.push((format!("output.{}", output.name).into(), None, Subject::Output(&output.name), part));
    }
    let actions = view.plan.invocations.iter().map(|one| &one.address);
    let others = actions.chain(view.plan.deferred.iter().map(|one| &one.address));
    parts.extend(others.map(|address| (address.as_ref().into(), None, Subject::Whole, Part::Left)));

    // As for the reviewer, a change without effect only goes through beside one that a rule accepts.
    let accepts_any = parts.iter().any(|(.., part)| matches!(part, Part::Accepted(_)));
    let changes = parts.into_iter().map(|(address, deposed, subject, part)| Change {
        address,
        deposed,
        subject,
        is_accepted: accepts_any && part != Part::Left,
    });
    let changes = Vec::from_iter(changes);
    let is_approved = accepts_any
        && changes.iter().all(|change| change.is_accepted)
        && plan_wide(view).iter().all(|(holds, _)| !holds);
    (changes, is_approved)
}
