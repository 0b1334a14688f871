//! When a control of a workspace was relaxed, and when it was as strict as before again.

use std::collections::BTreeMap;

use plangate_base::ids::WorkspaceId;
use plangate_base::time::Timestamp;
use plangate_policy::Policy;
use plangate_records::audit::{AuditEvent, Chain, EventKind};
use plangate_records::settings::DocumentKind;
use plangate_records::settings::history::RecordedSpec;
use plangate_records::settings::loosening::{Controls, relaxed_controls};
use serde::Serialize;
use serde::de::DeserializeOwned;

use super::actor;
use super::approvals::NOT_RECORDED;
use super::chains::Chains;
use super::decisions::Decision;
use crate::error::CliError;

/// The control that stands for all, while the events lack the settings or the policy.
const UNKNOWN_CONTROL: &str = "not-recorded";

/// When a setting changed, and by whom.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub(super) struct Switch {
    pub(super) at: Timestamp,
    pub(super) by: String,
}

/// The time for which one control of a workspace was relaxed.
#[derive(Debug, Clone, Serialize)]
pub(super) struct RelaxedSpan {
    pub(super) control: String,
    pub(super) effect: String,
    pub(super) relaxed: Switch,
    /// `None` if it still was at the time of the export.
    pub(super) restored: Option<Switch>,
}

impl RelaxedSpan {
    pub(super) fn is_unknown(&self) -> bool {
        self.control == UNKNOWN_CONTROL
    }

    pub(super) fn end(&self) -> Option<Timestamp> {
        self.restored.as_ref().map(|switch| switch.at)
    }

    /// Events have whole seconds, so a run in the same second counts.
    pub(super) fn contains(&self, run: &Decision) -> bool {
        let (first, last) = run.lifetime();
        run.is_approved && self.relaxed.at <= last && self.end().is_none_or(|end| first <= end)
    }
}

/// A version of a document.
struct Revision<T> {
    switch: Switch,
    /// `None` if it was deleted, or cannot be read.
    spec: Option<T>,
    is_deleted: bool,
}

fn revision<T: DeserializeOwned>(kind: DocumentKind, event: AuditEvent) -> Option<(String, Revision<T>)> {
    let (id, spec, on_behalf_of) = match event.what {
        EventKind::DocumentChanged { document, id, spec_after, on_behalf_of, .. } if document == kind => {
            (id, Some(spec_after), on_behalf_of)
        }
        EventKind::DocumentDeleted { document, id, on_behalf_of, .. } if document == kind => (id, None, on_behalf_of),
        _ => return None,
    };
    let claim = on_behalf_of.map(|person| format!(" for {person} (claimed)")).unwrap_or_default();
    let switch = Switch { at: event.at, by: actor(&event.actor) + &claim };
    Some((
        id,
        Revision { switch, is_deleted: spec.is_none(), spec: spec.and_then(|spec| serde_json::from_value(spec).ok()) },
    ))
}

/// All versions of all policies.
pub(super) struct PolicyHistory(BTreeMap<String, Vec<Revision<Policy>>>);

impl PolicyHistory {
    pub(super) fn read(chains: &mut Chains<'_>) -> Result<Self, CliError> {
        let mut policies = BTreeMap::<_, Vec<_>>::new();
        let events = if chains.all()?.contains(&Chain::Gate) { chains.events(&Chain::Gate)? } else { Vec::new() };
        for (id, revision) in events.into_iter().filter_map(|event| revision(DocumentKind::Policy, event)) {
            policies.entry(id).or_default().push(revision);
        }
        Ok(Self(policies))
    }

    /// The spans of a workspace that follow from its settings and its policies.
    pub(super) fn spans(&self, chains: &mut Chains<'_>, workspace: &WorkspaceId) -> Result<Vec<RelaxedSpan>, CliError> {
        let events = chains.events(&Chain::Workspace(workspace.clone()))?.into_iter();
        let settings: Vec<Revision<RecordedSpec>> =
            events.filter_map(|event| Some(revision(DocumentKind::Workspace, event)?.1)).collect();

        let mut timeline = Timeline::default();
        for (place, Revision { switch, spec, is_deleted }) in settings.iter().enumerate() {
            // Side-by-side mode applies nothing, so it has no control to relax.
            if *is_deleted || spec.as_ref().is_some_and(|spec| spec.beside.is_some()) {
                timeline.suspend(switch);
                continue;
            }
            let policies =
                spec.as_ref().and_then(|spec| self.0.get(spec.policy.as_str())).map_or(&[][..], Vec::as_slice);
            let (earlier, later) = policies.split_at(policies.partition_point(|one| one.switch.at <= switch.at));
            timeline.change(switch, spec.as_ref(), earlier.last());

            let end = settings.get(place + 1).map(|next| next.switch.at);
            for policy in later.iter().take_while(|one| !one.is_deleted && end.is_none_or(|end| one.switch.at <= end)) {
                timeline.change(&policy.switch, spec.as_ref(), Some(policy));
            }
        }
        timeline.closed.extend(timeline.open.into_iter().map(|(span, _)| span));
        Ok(timeline.closed)
    }
}

/// Follows the controls of one workspace through their changes.
#[derive(Default)]
struct Timeline<'a> {
    last: Option<Controls<'a>>,
    /// Rules for pull requests that are removed and added again are compared with these.
    last_with_pull_requests: Option<Controls<'a>>,
    /// Each with what it has to return to.
    open: Vec<(RelaxedSpan, Option<Controls<'a>>)>,
    /// Those that were open when the workspace stopped applying.
    suspended: Vec<(RelaxedSpan, Option<Controls<'a>>)>,
    closed: Vec<RelaxedSpan>,
}

impl<'a> Timeline<'a> {
    fn suspend(&mut self, switch: &Switch) {
        self.closed
            .extend(self.open.iter().map(|(span, _)| RelaxedSpan { restored: Some(switch.clone()), ..span.clone() }));
        self.suspended.append(&mut self.open);
    }

    fn change(&mut self, switch: &Switch, spec: Option<&'a RecordedSpec>, policy: Option<&'a Revision<Policy>>) {
        let begin = |(control, effect)| RelaxedSpan { control, effect, relaxed: switch.clone(), restored: None };
        let Some((spec, policy)) = spec.zip(policy.and_then(|policy| policy.spec.as_ref())) else {
            if !self.open.iter().any(|(span, _)| span.is_unknown()) {
                let effect = format!("the settings or the policy are {NOT_RECORDED}");
                self.open.push((begin((UNKNOWN_CONTROL.to_owned(), effect)), None));
            }
            return;
        };
        let now = Controls { spec, policy };
        let is_about_pull_requests = |control: &str| control.starts_with("pull_requests.");
        let lasts = |(span, before): &(RelaxedSpan, Option<Controls<'_>>)| {
            spec.pull_requests.is_none() && is_about_pull_requests(&span.control)
                || relaxed_controls(*before, now).contains_key(&span.control)
        };

        let ended = self.open.extract_if(.., |one| !lasts(one));
        self.closed.extend(ended.map(|(span, _)| RelaxedSpan { restored: Some(switch.clone()), ..span }));
        self.open.extend(
            self.suspended.drain(..).filter(lasts).map(|(span, before)| (begin((span.control, span.effect)), before)),
        );

        for (before, of_pull_requests) in [(self.last, false), (self.last_with_pull_requests, true)] {
            let relaxed = relaxed_controls(before, now)
                .into_iter()
                .filter(|(control, _)| is_about_pull_requests(control) == of_pull_requests);
            self.open.extend(relaxed.map(|control| (begin(control), before)));
        }
        self.last = Some(now);
        self.last_with_pull_requests = spec.pull_requests.as_ref().and(self.last).or(self.last_with_pull_requests);
    }
}

/// The spans in which a workspace required fewer signatures than before. No event has the approver list, so they follow from its `runs`.
pub(super) fn signature_spans(runs: &[&Decision]) -> Vec<RelaxedSpan> {
    let mut plans = Vec::from_iter(runs.iter().map(|run| (run.lifetime().0, run.facts.signatures)));
    plans.sort_by_key(|(at, _)| *at);
    let switch = |at| Switch { at, by: format!("({NOT_RECORDED})") };

    let drops =
        plans.iter().zip(plans.iter().enumerate().skip(1)).filter(|((_, before), (_, (_, after)))| after < before);
    let spans = drops.map(|((_, before), (place, (at, after)))| {
        let restored = plans.iter().skip(place).find(|(_, required)| required >= before);
        RelaxedSpan {
            control: "signatures".to_owned(),
            effect: format!("the number of signatures that an apply needs is {after} instead of {before}"),
            relaxed: switch(*at),
            restored: restored.map(|(end, _)| switch(end.minus_seconds(1).max(*at))),
        }
    });
    spans.collect()
}
