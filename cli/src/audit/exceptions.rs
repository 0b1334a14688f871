//! What an auditor has to look at in a period, whichever runs a sample draws.

use std::collections::{BTreeMap, BTreeSet};

use plangate_base::ids::WorkspaceId;
use plangate_records::settings::DocumentKind;
use serde::{Serialize, Serializer};

use super::chains::Chains;
use super::decisions::Decision;
use super::ledgers::Ledgers;
use super::outside_changes::ListedChange;
use super::relaxed_spans::{PolicyHistory, RelaxedSpan, signature_spans};
use crate::args::audit::Decisions;
use crate::error::CliError;

/// One row of the exceptions.
#[derive(Debug, Serialize)]
#[serde(tag = "kind", rename_all = "kebab-case")]
pub(super) enum Exception<'d> {
    /// Critical or high findings were approved.
    AcceptedFindings(ExceptionalRun<'d>),
    SelfApproval(ExceptionalRun<'d>),
    UrgentRun(ExceptionalRun<'d>),
    OutsideChange(ListedChange),
    RelaxedControl {
        workspace: WorkspaceId,
        #[serde(flatten)]
        span: RelaxedSpan,
        /// The approved runs of the period in it.
        #[serde(serialize_with = "run_ids")]
        runs: Vec<&'d Decision>,
    },
    /// Findings were approved, and no event has their severities.
    NotRecorded(ExceptionalRun<'d>),
}

#[derive(Debug, Clone, Copy, Serialize)]
pub(super) struct ExceptionalRun<'d> {
    #[serde(rename = "run", serialize_with = "run_id")]
    pub(super) decision: &'d Decision,
}

fn run_id<S: Serializer>(decision: &&Decision, serializer: S) -> Result<S::Ok, S::Error> {
    decision.run.serialize(serializer)
}

fn run_ids<S: Serializer>(decisions: &[&Decision], serializer: S) -> Result<S::Ok, S::Error> {
    serializer.collect_seq(decisions.iter().map(|decision| &decision.run))
}

/// Returns the exceptions of a period in these `workspaces`, or in all. `decisions` are those of all times.
pub(super) fn find<'d>(
    chains: &mut Chains<'_>,
    ledgers: &Ledgers,
    decisions: &'d [Decision],
    period: &Decisions,
    workspaces: Option<&BTreeSet<&str>>,
) -> Result<Vec<Exception<'d>>, CliError> {
    let is_selected = |workspace: &WorkspaceId| workspaces.is_none_or(|ids| ids.contains(workspace.as_str()));
    // An approval can be days before the merge that applies it.
    let is_in_period = |run: &Decision| period.contains(run.decided_at) || period.contains(run.lifetime().1);
    let selected = decisions.iter().filter(|run| run.workspace.as_ref().is_none_or(is_selected) && is_in_period(run));
    let runs = |is_exception: fn(&Decision) -> bool| {
        selected.clone().filter(move |run| is_exception(run)).map(|decision| ExceptionalRun { decision })
    };

    let mut found = Vec::new();
    found.extend(
        runs(|run| run.is_approved && run.approvals.severe_findings().next().is_some())
            .map(Exception::AcceptedFindings),
    );
    found
        .extend(runs(|run| run.is_approved && !run.approvals.self_approved_by.is_empty()).map(Exception::SelfApproval));
    found.extend(runs(|run| run.facts.urgent.is_some()).map(Exception::UrgentRun));
    let outside = ledgers.outside_changes(period)?.into_iter();
    found.extend(outside.filter(|listed| is_selected(&listed.change.workspace)).map(Exception::OutsideChange));

    let mut by_workspace = BTreeMap::<_, Vec<_>>::new();
    decisions.iter().for_each(|run| by_workspace.entry(run.workspace.as_ref()).or_default().push(run));
    let policies = PolicyHistory::read(chains)?;
    let known = BTreeSet::from_iter(
        ledgers.versions(DocumentKind::Workspace).filter_map(|(id, _)| id.parse::<WorkspaceId>().ok()),
    );
    for workspace in known.iter().filter(|workspace| is_selected(workspace)) {
        let own = by_workspace.get(&Some(workspace)).map_or(&[][..], Vec::as_slice);
        let mut spans = [policies.spans(chains, workspace)?, signature_spans(own)].concat();
        spans.sort_by_key(|span| span.relaxed.at);
        for span in spans {
            let runs = Vec::from_iter(own.iter().filter(|run| span.contains(run) && is_in_period(run)).copied());
            if !runs.is_empty() || period.overlaps(span.relaxed.at, span.end()) {
                found.push(Exception::RelaxedControl { workspace: workspace.clone(), span, runs });
            }
        }
    }

    found.extend(runs(|run| run.is_approved && run.lacks_severities()).map(Exception::NotRecorded));
    Ok(found)
}
