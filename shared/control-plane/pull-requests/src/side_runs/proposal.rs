//! Proposes a side run. Whoever is behind its files or behind the outputs that it brings counts as a proposer.

use std::collections::BTreeMap;

use plangate_base::ids::{RequestId, WorkspaceId};
use plangate_base::purpose::{Message, Purpose};
use plangate_control::access::Caller;
use plangate_control::actions::pull_request_runs::{ApplyRequest, Basis, apply, plan_only};
use plangate_control::workspaces::branch_files::BranchFiles;
use plangate_control::workspaces::output_authors::merges_of;
use plangate_control::workspaces::stops::note_merge;
use plangate_control::workspaces::unread_outputs::last_reading;
use plangate_control::workspaces::upstream_comparisons::MAX_UPSTREAM_WORKSPACES;
use plangate_control::written_text::redact_credentials;
use plangate_control::{Error, StepContext};
use plangate_records::pull_request::PullRequestId;
use plangate_records::pull_request::accepted::{AcceptedCommand, Action, BranchBundle};
use plangate_records::pull_request::command::Command;
use plangate_records::run::merges::{IncludedMerge, counted_separately};
use plangate_records::run::provenance::{Provenance, PullRequestSource, RepeatedRun};
use plangate_records::run::{EarlierRun, Run};

use super::branch::SideBranch;
use super::keeper::SideKeeper;
use crate::side::Side;
use crate::situation::Situation;
use crate::survey::ReconcileError;
use crate::survey::contents::Contents;

/// All that the proposal of a side run needs besides its proposer.
pub(crate) struct SideProposal {
    basis: Basis,
    command: Command,
    /// `None` for a plan-only run.
    apply: Option<SideApply>,
}

struct SideApply {
    source: PullRequestSource,
    merges: Vec<IncludedMerge>,
    repeats: Option<RepeatedRun>,
    /// The name of a workspace that has to be applied first.
    awaited: Option<String>,
}

impl SideKeeper<'_, '_> {
    /// Surveys the branch for each side run that a command asks for. A workspace is missing if that is not possible now.
    pub(crate) async fn prepare(
        &mut self,
        accepted: &AcceptedCommand,
    ) -> Result<BTreeMap<WorkspaceId, SideProposal>, ReconcileError> {
        let mut proposals = BTreeMap::new();
        for (workspace, action) in &accepted.actions {
            let (Action::PlanSide { files } | Action::ApplySide { files }) = action else { continue };
            // After a crash, the command comes before the survey.
            if !self.situation.survey.sides.contains_key(workspace) {
                self.survey_named(std::slice::from_ref(workspace)).await?;
            }
            let Some(side) = self.situation.survey.sides.get(workspace) else { continue };
            let Some(newest) = &side.files else { continue };

            let command =
                Command::parse(&accepted.command).map_err(|error| Error::RecordInvalid { what: "a command", error })?;
            let basis = Basis {
                workspace: workspace.clone(),
                bundle: files.bundle,
                options: command.options.clone(),
                purpose: Some(purpose(self.situation, side, newest, files)),
                derived_from: None,
            };
            let mut apply = None;
            if matches!(action, Action::ApplySide { .. }) {
                let surveyed = Box::pin(self.survey_branch(workspace, newest, files)).await;
                let Some((contents, lacking)) = self.unless_foreign_failure(&newest.repository, surveyed)? else {
                    continue;
                };
                apply = Some(self.side_apply(workspace, side, (newest, files), contents, lacking));
            }
            proposals.insert(workspace.clone(), SideProposal { basis, command, apply });
        }
        Ok(proposals)
    }

    /// Records the facts about the branch. Returns what the files bring, and an upstream workspace that lacks one of their merges.
    async fn survey_branch(
        &self,
        workspace: &WorkspaceId,
        newest: &BranchFiles,
        files: &BranchBundle,
    ) -> Result<(Contents, Option<String>), ReconcileError> {
        let context = self.context;
        let branch =
            SideBranch::load(self.forges, self.workspaces, context, &newest.repository, &newest.branch, &files.commit)
                .await?;
        let mut surveyor = branch.surveyor(context);

        // Who has made a bundle matters only until the workspace runs it.
        let is_applied = last_reading(context.store, workspace)
            .await?
            .is_some_and(|run| run.bundle.digest == files.bundle && !run.looks_for_drift());
        let files = BranchBundle { plan: if is_applied { None } else { files.plan.clone() }, ..files.clone() };
        let view = surveyor.with_files(&branch.situation, workspace, &files).await?;
        let mut contents = Box::pin(surveyor.contents(&view, workspace)).await?;
        if let Some(uploader) = newest.upload.as_ref().and_then(|upload| upload.uploader.as_ref())
            && !is_applied
            && surveyor.granted(&view, workspace).await?.contains(uploader)
        {
            for merge in &mut contents.earlier {
                merge.people.insert(uploader.clone());
            }
            contents.people.insert(Some(uploader.clone()));
        }

        for held in contents.held_back.iter().filter(|held| held.id != branch.id) {
            note_merge(context, workspace, &held.id, held.cause, Some(&held.merge)).await?;
        }
        Box::pin(surveyor.record_branch_facts(&view, workspace)).await?;
        // A direct push has no pull request that a stop could name, so its gaps hold the run back too.
        let gaps = contents.held_back.iter().flat_map(|held| &held.merge.gaps).map(|gap| gap.name.clone());
        let lacking = contents.lacking_upstream.iter().map(|id| view.name(id).to_owned()).chain(gaps).next();
        Ok((contents, lacking))
    }

    fn side_apply(
        &self,
        workspace: &WorkspaceId,
        side: &Side,
        (newest, files): (&BranchFiles, &BranchBundle),
        contents: Contents,
        lacking: Option<String>,
    ) -> SideApply {
        let (situation, id) = (&*self.situation, &self.record.id);
        let mut merges = contents.earlier;
        merges.extend(side.unread.iter().flat_map(merges_of));
        add_to_own(&mut merges, IncludedMerge::new(own_name(id), contents.people));

        // Whoever has proposed an earlier attempt stays a proposer.
        let is_attempt = |run: &&Run| !run.is_preview() && !run.has_succeeded() && run.bundle.digest == files.bundle;
        let attempt = if side.has_newer_outputs() { None } else { situation.side_run(workspace).filter(is_attempt) };
        let proposer = attempt.map(|run| Some(run.proposer.person.clone()));
        add_to_own(&mut merges, IncludedMerge::new(own_name(id), proposer.into_iter().collect()));

        let finished = newest.after.iter().filter_map(|earlier| {
            let run = situation.side_run(earlier).filter(|run| run.has_succeeded() && !run.is_preview())?;
            Some(EarlierRun { run: run.id.clone(), name: run.workspace_name().to_owned() })
        });
        let source = PullRequestSource {
            id: id.clone(),
            commit: files.commit.clone(),
            branch: newest.branch.clone(),
            // The files are on the branch, so the apply reserves nothing.
            merged: true,
            includes: contents.includes,
            merges: Vec::new(),
            finished_upstream: finished.take(MAX_UPSTREAM_WORKSPACES).collect(),
            reviewed: None,
            difference: None,
            outdated: None,
            verified_at: None,
            partly_reverted_by: None,
            is_side_run: true,
        };
        let repeats = attempt.map(RepeatedRun::of).or(contents.rejected);
        SideApply { source, merges, repeats, awaited: side.awaited.values().next().cloned().or(lacking) }
    }
}

impl SideProposal {
    /// The name of a workspace that has to be applied first.
    pub(crate) fn awaited(&self) -> Option<&str> {
        self.apply.as_ref()?.awaited.as_deref()
    }

    pub(crate) async fn propose(
        &self,
        context: &StepContext<'_>,
        bucket: &str,
        caller: &Caller,
        request: RequestId,
    ) -> Result<Run, Error> {
        let Some(SideApply { source, merges, repeats, .. }) = &self.apply else {
            return plan_only(context, bucket, caller, &self.basis, &request).await;
        };
        let changed_by = merges.iter().flat_map(|merge| merge.people.clone()).collect();
        let has_unknown_person = merges.iter().any(|merge| merge.unknown_person);
        let mut merges = merges.clone();
        add_to_own(&mut merges, IncludedMerge::new(own_name(&source.id), [Some(caller.person().clone())].into()));

        let urgency = self.command.urgency.clone();
        let provenance = Provenance {
            pull_request: Some(PullRequestSource { merges: counted_separately(merges), ..source.clone() }),
            repeats: repeats.clone(),
            cancels_waiting: urgency.as_ref().is_some_and(|urgency| urgency.cancels_waiting),
            urgent: urgency.map(|urgency| urgency.reason),
            ..Provenance::default()
        };
        let (basis, after) = (self.basis.clone(), Vec::new());
        let request =
            ApplyRequest { basis, changed_by, has_unknown_person, request, provenance, after, merged_plan: None };
        apply(context, bucket, caller, &request).await
    }
}

/// The run of a reader has the pull request's title. For any other one that would be unrelated, and so would that of its commit.
fn purpose(situation: &Situation, side: &Side, newest: &BranchFiles, files: &BranchBundle) -> Purpose {
    let facts = &situation.facts;
    let (title, author) = match side.entry.is_behind {
        true => (redact_credentials(&facts.title), facts.author.login.parse().ok()),
        false => (format!("Newest files of {}", newest.branch), None),
    };
    Purpose {
        message: Message::shortened(&title),
        author,
        commit: Some(files.commit.clone()),
        pull_request: facts.address.as_ref().and_then(|address| address.parse().ok()),
        ..newest.upload.as_ref().and_then(|upload| upload.purpose.clone()).unwrap_or_default()
    }
}

fn own_name(id: &PullRequestId) -> String {
    format!("#{}", id.number)
}

/// Adds people to the merge of that name.
fn add_to_own(merges: &mut Vec<IncludedMerge>, own: IncludedMerge) {
    match merges.iter_mut().rfind(|merge| merge.name == own.name) {
        Some(known) => known.people.extend(own.people),
        None => merges.push(own),
    }
}
