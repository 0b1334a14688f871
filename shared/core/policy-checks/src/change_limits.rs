//! Counts a plan's changes against the policy's `max_changes`. The check and its headline use the same count.

use plangate_plan::actions::Actions;
use plangate_plan::document::{PlanDocument, Row};
use plangate_plan::path;
use plangate_plan::value::Value;
use plangate_policy::Limits;
use plangate_redacted_plan::{RedactedPlanView, ResourceChange, Shown, count};

/// The first limit that a plan exceeds.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ExceededLimit {
    /// The field of the policy.
    pub setting: &'static str,
    /// What is counted, in the plural.
    pub subject: &'static str,
    pub count: u64,
    pub max: u64,
    /// Whether `count` has several updates of tags as one.
    pub counts_tags_once: bool,
}

impl ExceededLimit {
    pub(crate) fn in_plan(document: &PlanDocument<'_>, limits: Limits) -> Option<Self> {
        let rows = &document.planned().rows;
        let tag_updates = rows.iter().filter(|row| limits.count_tag_updates_once && only_changes_tags(row));
        Self::find(&Vec::from_iter(rows.iter().map(|row| &row.actions)), tag_updates.count(), limits)
    }

    /// Finds the limit again in the redacted plan. Returns `None` if redacted values leave the count open.
    pub fn in_projection(plan: &RedactedPlanView<'_>, limits: Limits) -> Option<Self> {
        let actions = Vec::from_iter(plan.resources.iter().map(|resource| &resource.actions));
        let [most, fewest] = [true, false].map(|redacted_values_stay| {
            let is_tag_update = |resource: &&_| shows_only_changed_tags(resource, redacted_values_stay);
            let tag_updates =
                if limits.count_tag_updates_once { plan.resources.iter().filter(is_tag_update).count() } else { 0 };
            Self::find(&actions, tag_updates, limits)
        });
        if most == fewest { most } else { None }
    }

    fn find(actions: &[&Actions], tag_updates: usize, limits: Limits) -> Option<Self> {
        // An ephemeral object is opened in each plan, and is no object of the infrastructure.
        let changes = || actions.iter().copied().filter(|actions| !matches!(actions, Actions::NoOp | Actions::Open));
        let counts = count(changes());
        let kept = changes().filter(|actions| is_kept_replacement(actions)).count() as u64;
        let uncounted = tag_updates.saturating_sub(1) as u64;

        let max = limits.max_changes;
        let candidates = [
            ("max_changes.total", "affected resources", changes().count() as u64, uncounted, max.total),
            ("max_changes.create", "new resources", counts.create + kept, 0, max.create),
            ("max_changes.update", "updates", counts.update, uncounted, max.update),
            ("max_changes.delete", "deletions", counts.delete, 0, max.delete),
            ("max_changes.replace", "replacements", counts.replace + kept, 0, max.replace),
        ];
        candidates.into_iter().find_map(|(setting, subject, all, uncounted, max)| {
            let count = all - uncounted;
            Some(Self {
                setting,
                subject,
                count,
                max: max.filter(|max| count > *max)?,
                counts_tags_once: uncounted > 0,
            })
        })
    }
}

/// Counts the replacements with `destroy = false`. Each adds an object, which the counts of a projection leave out.
pub fn kept_replacements(document: &PlanDocument<'_>) -> u64 {
    document.planned().rows.iter().filter(|row| is_kept_replacement(&row.actions)).count() as u64
}

fn is_kept_replacement(actions: &Actions) -> bool {
    actions.replaces() && actions.forgets()
}

fn only_changes_tags(row: &Row<'_>) -> bool {
    if row.actions != Actions::Update || row.is_relocated() {
        return false;
    }
    let change = row.difference();
    let (Some(before), Some(after)) = (&change.before, &change.after) else { return false };
    let mut changed = Vec::from_iter(before.differing(after));
    changed.extend(change.after_unknown.keys().iter().map(|(name, _)| name.as_ref()));
    are_tags(&row.kind, &changed)
}

fn shows_only_changed_tags(resource: &ResourceChange<'_, Value<'_>>, redacted_values_stay: bool) -> bool {
    let details = &resource.details;
    if resource.actions != Actions::Update || details.previous_address.is_some() || details.import.is_some() {
        return false;
    }

    let mut changed = Vec::new();
    for attribute in resource.attributes.iter().filter(|attribute| !attribute.stays()) {
        let is_open = attribute.outline.is_none() && attribute.after == Some(Shown::Sensitive);
        // A redacted value can be the change of a tag, too.
        changed.push(if is_open && redacted_values_stay { "tags" } else { path::top(&attribute.path) });
    }
    are_tags(&resource.kind, &changed)
}

fn are_tags(kind: &str, attributes: &[&str]) -> bool {
    let is_tag = |name: &&str| matches!((kind, *name), (_, "tags" | "tags_all") | ("aws_autoscaling_group", "tag"));
    !attributes.is_empty() && attributes.iter().all(is_tag)
}
