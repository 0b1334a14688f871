//! A state with its steps, and how those of several workspaces combine.

use schemars::JsonSchema;
use serde::{Deserialize, Deserializer, Serialize};

use super::codes::{ChangeState, StepCode};
use super::step::Step;

/// Where a change stands, and the steps that it needs.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.Checklist")]
pub struct Checklist {
    /// The state.
    pub state: ChangeState,
    /// The steps. The first that is not done comes next.
    pub steps: Vec<Step>,
}

impl Checklist {
    /// A checklist in the state of its first open step, or else in `otherwise`.
    pub fn from_steps(steps: Vec<Step>, otherwise: ChangeState) -> Self {
        let state = steps.iter().find(|step| !step.is_done).map_or(otherwise, |step| step.code.state());
        Self { state, steps }
    }

    /// Reads the checklist of a later release, whose codes can be new, as none.
    pub(crate) fn if_known<'de, D: Deserializer<'de>>(input: D) -> Result<Option<Self>, D::Error> {
        Ok(serde_json::from_value(serde_json::Value::deserialize(input)?).ok())
    }

    /// The checklist of several workspaces, which come with their names. The most urgent one comes first, and equal steps merge.
    /// Its state need not hold for the others, so interfaces print a [`super::Heading`].
    pub fn combine<'a>(workspaces: impl IntoIterator<Item = (&'a str, &'a Self)>) -> Self {
        let mut all = Vec::from_iter(workspaces);
        let defers = |one: &Self| one.first_open().is_some_and(|step| step.code == StepCode::SeeComment);
        let is_at_hand = all.iter().any(|(_, one)| !defers(one) && !one.is_ready());
        all.sort_by_key(|(name, one)| (is_at_hand && defers(one), one.state, *name));

        let mut steps: Vec<(&Step, Vec<&str>)> = Vec::new();
        for (name, step) in all.iter().flat_map(|(name, one)| one.steps.iter().map(move |step| (*name, step))) {
            match steps.iter_mut().find(|(known, _)| *known == step) {
                _ if is_at_hand && step.code == StepCode::SeeComment => {}
                Some((_, names)) => names.push(name),
                None => steps.push((step, vec![name])),
            }
        }
        // Of several outlooks for the one merge, the least welcome comes first.
        steps.sort_by_key(|(step, _)| step.code.is_merge().then_some((step.excluded.is_empty(), step.code)));

        let with_steps = all.iter().filter(|(_, one)| !one.steps.is_empty()).count();
        let steps = steps.into_iter().map(|(step, names)| {
            let is_general = names.len() == all.len() || (step.code.is_for_pull_request() && names.len() == with_steps);
            // Without the names, the count of one workspace would read as the total.
            let counts_each = step.accepts_critical && names.len() > 1;
            let workspaces =
                if is_general && !counts_each { Vec::new() } else { names.into_iter().map(str::to_owned).collect() };
            Step { workspaces, ..step.clone() }
        });
        Self { state: all.first().map_or(ChangeState::NoChanges, |(_, one)| one.state), steps: steps.collect() }
    }

    /// The steps that are not done.
    pub fn open(&self) -> impl Iterator<Item = &Step> {
        self.steps.iter().filter(|step| !step.is_done)
    }

    /// The step that comes next.
    pub fn first_open(&self) -> Option<&Step> {
        self.open().next()
    }

    /// Whether nothing is missing but perhaps the merge.
    pub fn is_ready(&self) -> bool {
        self.open().all(|step| step.code.is_merge())
    }

    /// What follows "Next:", in at most two sentences with names in backticks. The text is not escaped.
    pub fn next(&self) -> Option<String> {
        let mut open = self.open();
        let first = open.next()?;
        let merge = open.next().filter(|step| step.code.is_merge() && !first.code.is_merge());
        let second = first
            .detail
            .as_deref()
            .or(merge.filter(|step| step.excluded.is_empty()).and_then(|step| step.detail.as_deref()));
        Some(Vec::from_iter([first.scoped_action().as_str()].into_iter().chain(second)).join(" "))
    }
}
