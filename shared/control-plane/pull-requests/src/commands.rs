//! What becomes of a command: the actions that it leads to, or the reason why there are none. It only computes.

use std::collections::BTreeMap;

use plangate_api::ReportedResult;
use plangate_api::Step;
use plangate_base::ids::WorkspaceId;
use plangate_base::purpose::CommitId;
use plangate_base::time::Timestamp;
use plangate_base::types::Kind;
use plangate_control::access::Caller;
use plangate_git_hosts::Account;
use plangate_records::failure::FailureReason;
use plangate_records::pull_request::accepted::{Action, Source};
use plangate_records::pull_request::command::{Command, Named, Verb, listed};
use plangate_records::pull_request::requirements::wrong_time;
use plangate_records::run::Run;
use plangate_records::run::instance_keys::{CREDENTIAL_IN_KEY, has_credential_key};
use plangate_records::run::lifecycle::Status;
use plangate_records::settings::grant::Action as Permission;
use plangate_records::settings::pull_requests::ApplyTime;
use serde_json::json;

use crate::approval_places::ApprovalPlaces;
use crate::merge_effect::MergeEffect;
use crate::newer_files::{NewerFiles, Upload};
use crate::situation::{Situation, is_open_apply, is_planning};

/// An older command has no effect, because its author may not expect it any more.
const MAX_COMMAND_AGE_SECONDS: u32 = 15 * 60;

/// Why pull requests from forks are not planned.
pub(crate) const FORK: &str = "Pull requests from forks are not planned, because a plan runs their code with access to the infrastructure. \
                               Someone with write access to this repository can push the branch here and open a pull request from it.";

const MERGE_PROPOSES: &str = "This workspace can only be applied after the merge, which proposes the apply.";

const OPTIONS_AFTER_MERGE: &str =
    "This workspace can only be applied after the merge, and a merge applies no options. Repeat this command then.";

pub(crate) const ALREADY_PROPOSED: &str =
    "An apply is already proposed. To cancel it before it starts: `/plangate cancel`.";

pub(crate) const STILL_PLANNING: &str = "The plan is still running. Try again when it finishes.";

pub(crate) const PLAN_HAS_OPTIONS: &str =
    "The latest plan has options. Repeat them, or make an ordinary plan with `/plangate plan`.";

const NEEDS_REASON: &str =
    "This plan has critical findings. Post the command again, and say after the digest why you accept them.";

const HELP: &str = "`/plangate plan` makes a new plan, `/plangate apply` proposes to apply the latest commit, and `/plangate cancel` \
                    cancels that, and withdraws its merge. `/plangate apply --urgent REASON` moves to the front of the queue, and `/plangate renew` plans an expired \
                    apply again. `/plangate accept` proposes to make a commit without changes the current configuration, and \
                    `/plangate unlock` frees workspaces that are reserved for this pull request, or proposes to remove a stale state lock. \
                    For one workspace, `plan` and `apply` take `--replace ADDRESS`, `--destroy`, `--refresh-only`, `--target ADDRESS` and `--exclude ADDRESS`. \
                    Commands run in all affected workspaces unless you name some: `/plangate plan WORKSPACE`. \
                    In a workspace that the pull request does not affect, `plan` and `apply` use the newest files of its branch.";

/// A comment or a pressed button that is a command.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct CommandMessage {
    pub(crate) source: Source,
    pub(crate) author: Account,
    /// The command, as `command_line` returns it.
    pub(crate) line: String,
    pub(crate) at: Timestamp,
    pub(crate) is_edited: bool,
    /// The commit whose button was pressed.
    pub(crate) commit: Option<CommitId>,
}

impl CommandMessage {
    /// Whether the command may need to know reviews and checks.
    pub(crate) fn is_apply(&self) -> bool {
        Command::parse(&self.line).is_ok_and(|command| matches!(command.verb, Verb::Apply | Verb::Accept | Verb::Renew))
    }

    /// Whether the command may need to know the newest files of the branch.
    pub(crate) fn runs_files(&self) -> bool {
        self.is_apply() || Command::parse(&self.line).is_ok_and(|command| command.verb == Verb::Plan)
    }

    /// The workspaces that it names, unless it is invalid.
    pub(crate) fn named(&self, situation: &Situation) -> Vec<WorkspaceId> {
        let named = Command::parse(&self.line).and_then(|command| command.workspaces(&situation.known()));
        named.unwrap_or_default().iter().map(|one| one.id.clone()).collect()
    }

    /// Whether its answer may need to know where people can approve.
    pub(crate) fn is_decision(&self) -> bool {
        Command::parse(&self.line).is_ok_and(|command| matches!(command.verb, Verb::Approve | Verb::Reject))
    }
}

impl Situation {
    fn known(&self) -> Vec<Named<'_>> {
        self.workspaces.iter().map(|(id, spec)| Named { id, name: &spec.name }).collect()
    }
}

/// What becomes of a command.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum CommandResponse {
    /// There is nothing to do.
    Answer {
        /// Whether the command took effect.
        done: bool,
        text: String,
    },
    /// Something has to be done.
    Accept {
        actions: BTreeMap<WorkspaceId, Action>,
        /// The reasons why nothing is done in other workspaces, with their names.
        refused: BTreeMap<String, Vec<String>>,
    },
    /// The change has to be withdrawn from these workspaces. Without any, from all that it affects.
    Withdraw(Vec<WorkspaceId>),
}

impl CommandResponse {
    fn refuse(text: impl Into<String>) -> Self {
        Self::Answer { done: false, text: text.into() }
    }
}

/// Why a command does nothing in a workspace.
struct Obstacle {
    text: String,
    /// Whether nothing is left to do there.
    is_done: bool,
}

impl From<String> for Obstacle {
    fn from(text: String) -> Self {
        Self { text, is_done: false }
    }
}

impl From<&str> for Obstacle {
    fn from(text: &str) -> Self {
        text.to_owned().into()
    }
}

fn nothing_to_do(text: &str) -> Obstacle {
    Obstacle { text: text.to_owned(), is_done: true }
}

/// What a command is judged by.
pub(crate) struct CommandInterpreter<'a> {
    pub(crate) situation: &'a Situation,
    /// The host of the forge.
    pub(crate) host: &'a str,
    /// The author, if their account has a principal.
    pub(crate) caller: Option<&'a Caller>,
    /// Whether this installation lets people approve in pull requests.
    pub(crate) has_decisions: bool,
    pub(crate) places: &'a ApprovalPlaces,
}

impl CommandInterpreter<'_> {
    pub(crate) fn respond(&self, message: &CommandMessage) -> CommandResponse {
        let Some(caller) = self.caller else { return CommandResponse::refuse(unknown(self.host, &message.author)) };
        match self.judge(caller, message) {
            Ok(response) => response,
            Err(text) => CommandResponse::refuse(text),
        }
    }

    fn judge(&self, caller: &Caller, message: &CommandMessage) -> Result<CommandResponse, String> {
        let newest = self.situation.facts.newest_commit();
        if message.is_edited {
            return Err(
                "The comment was edited, possibly by someone else. Post the command in a new comment.".to_owned()
            );
        }
        // A rate limit or an outage delays the apply as long as the command that stops it, so that one must still count.
        let stops =
            Command::parse(&message.line).is_ok_and(|command| matches!(command.verb, Verb::Cancel | Verb::Reject));
        if message.at.seconds_until(self.situation.now) > MAX_COMMAND_AGE_SECONDS && !stops {
            return Err(
                "This command expired: it took more than 15 minutes to reach plangate. Post it again.".to_owned()
            );
        }
        // After the merge, the buttons are still those of the last commit before it.
        let is_current = |commit: &CommitId| commit == newest || *commit == self.situation.facts.head;
        if !message.commit.as_ref().is_none_or(is_current) {
            return Err(format!(
                "This button belongs to an older commit. The latest commit is `{}`. Use that commit's button, or post the command as a comment.",
                newest.short()
            ));
        }
        let (line, lock) = self.situation.split_lock_id(&message.line);
        let mut command = Command::parse(line)?;
        command.options.unlock = lock.map(str::to_owned);
        if matches!(command.verb, Verb::Plan | Verb::Apply) && has_credential_key(&message.line) {
            return Err(sentence(CREDENTIAL_IN_KEY));
        }
        if command.verb == Verb::Help {
            return Ok(CommandResponse::Answer { done: true, text: HELP.to_owned() });
        }
        if self.situation.is_from_fork() && command.verb != Verb::Cancel {
            return Err(FORK.to_owned());
        }
        let known = self.situation.known();
        let one = |workspace: &Named<'_>, action: Action| CommandResponse::Accept {
            actions: BTreeMap::from([(workspace.id.clone(), action)]),
            refused: BTreeMap::new(),
        };
        // The form of a command that no workspace takes is of no use to its author.
        let explain = |usage: String| match known.iter().any(|one| self.takes_decisions(one.id)) {
            true => usage,
            false => self.decide_elsewhere(caller, self.situation.waiting_runs().next()),
        };
        match command.verb {
            Verb::Approve => {
                let (workspace, projection) = command.approval(&known).map_err(explain)?;
                let run = match self.removal(&command, workspace.id) {
                    Some(removal) => removal,
                    None => self.decidable(caller, workspace.id)?,
                };
                let needs_reason = self.situation.rules(workspace.id).is_some_and(|rules| rules.critical_needs_reason);
                if needs_reason && run.may_have_critical_finding() && command.approval_reason().is_none() {
                    return Err(NEEDS_REASON.to_owned());
                }
                Ok(one(&workspace, Action::Approve { run: run.id.clone(), projection }))
            }
            Verb::Reject => {
                let (workspace, reason) = command.rejection(&known).map_err(explain)?;
                let run = match self.removal(&command, workspace.id) {
                    Some(removal) => removal,
                    None => self.rejectable(caller, workspace.id)?,
                };
                let projection = run.projection.as_ref().map(|projection| projection.object.digest);
                let projection =
                    projection.ok_or("The run has no plan to reject yet. Try again when the plan has finished.")?;
                Ok(one(&workspace, Action::Reject { run: run.id.clone(), projection, reason }))
            }
            _ => {
                let mut named = command.workspaces(&known)?;
                if command.verb == Verb::Cancel {
                    return Ok(CommandResponse::Withdraw(named.iter().map(|one| one.id.clone()).collect()));
                }
                if command.verb == Verb::Apply && matches!(message.source, Source::Console { .. }) {
                    named.extend(Vec::from_iter(known.iter().filter(|one| self.follows_retry(one.id, &named))));
                }
                Ok(self.in_each(caller, &command, &named, &known))
            }
        }
    }

    /// Whether the run of a workspace has failed only because it came after one of the `retried` workspaces.
    fn follows_retry(&self, workspace: &WorkspaceId, retried: &[Named<'_>]) -> bool {
        let failure = self.situation.newest_run(workspace).and_then(|run| run.failure.as_ref());
        failure.is_some_and(|failure| failure.reason == FailureReason::EarlierRunFailed)
            && self
                .situation
                .workspaces_before(workspace)
                .iter()
                .any(|before| retried.iter().any(|one| one.id == before))
    }

    /// Judges a command in the workspaces that it names, or in all that the commit affects.
    fn in_each(&self, caller: &Caller, command: &Command, named: &[Named<'_>], known: &[Named<'_>]) -> CommandResponse {
        let is_behind = |id: &WorkspaceId| self.situation.side(id).is_some_and(|side| side.entry.is_behind);
        let is_affected =
            |one: &&Named<'_>| self.situation.is_affected(one.id) || self.situation.holds(one.id) || is_behind(one.id);
        let meant: Vec<&Named<'_>> =
            if named.is_empty() { known.iter().filter(is_affected).collect() } else { named.iter().collect() };
        if command.verb != Verb::Unlock && !command.options.is_default() && meant.len() > 1 {
            return CommandResponse::refuse("A plan with options needs a single workspace. Name it before them.");
        }
        if command.options.destroy && named.is_empty() {
            return CommandResponse::refuse("Name the workspace to destroy: `/plangate plan WORKSPACE --destroy`.");
        }
        let mut actions = BTreeMap::new();
        let (mut refused, mut done) = (BTreeMap::<String, Vec<String>>::new(), BTreeMap::new());
        for workspace in meant {
            match self.in_workspace(caller, command, workspace.id, !named.is_empty()) {
                Ok(action) => {
                    actions.insert(workspace.id.clone(), action);
                }
                Err(Obstacle { text, is_done }) => {
                    let list = if is_done { &mut done } else { &mut refused };
                    list.entry(text).or_default().push(workspace.name.to_owned());
                }
            }
        }
        if actions.is_empty() && refused.is_empty() {
            let text = if done.is_empty() { self.nothing_affected() } else { with_names(&done) };
            return CommandResponse::refuse(text);
        }
        // Who means all workspaces does not want to hear of those with nothing to do.
        if !named.is_empty() {
            refused.extend(done);
        }
        if actions.is_empty() {
            CommandResponse::refuse(with_names(&refused))
        } else {
            CommandResponse::Accept { actions, refused }
        }
    }

    fn nothing_affected(&self) -> String {
        let commit = self.situation.facts.newest_commit().short();
        format!("The latest commit `{commit}` affects no workspace.")
    }

    fn in_workspace(
        &self,
        caller: &Caller,
        command: &Command,
        workspace: &WorkspaceId,
        is_named: bool,
    ) -> Result<Action, Obstacle> {
        let verb = command.verb;
        let newer = self.situation.survey.newer.get(workspace);
        // Whoever names a workspace wants it back at the branch's files, also if this change is applied.
        let restores =
            is_named && verb == Verb::Apply && (newer.is_some() || self.situation.survey.current.contains(workspace));
        let newest = self.situation.newest_run(workspace);
        let open_apply = newest.filter(|run| is_open_apply(run));
        let side = self.situation.side(workspace).filter(|side| is_named || side.entry.is_behind);
        if verb == Verb::Renew && side.is_none() && self.situation.superseded_by(workspace).is_none() {
            return self.renewal(workspace);
        }
        if !caller.may(Permission::Propose, Some(workspace)) {
            let text = format!(
                "`{}` is not allowed to propose runs. Ask an administrator for the `propose` permission.",
                caller.person()
            );
            return Err(text.into());
        }
        let rules =
            self.situation.rules(workspace).ok_or("The workspace is no longer connected to this repository.")?;
        if verb == Verb::Unlock {
            if let Some(removal) = self.situation.unlock_state(workspace, command.options.unlock.as_deref()) {
                return Ok(removal?);
            }
            return match self.situation.holder(workspace) {
                Some(_) if self.situation.holds(workspace) => Ok(Action::Unlock {}),
                Some(holder) => {
                    Err(format!("The workspace is reserved for #{}. Post the command there.", holder.number).into())
                }
                None => Err(nothing_to_do(
                    "The workspace is not reserved, and no run here has found a state lock. To cancel an apply: `/plangate cancel`.",
                )),
            };
        }
        if verb != Verb::Plan && self.situation.is_beside(workspace) {
            return Err(nothing_to_do(
                "This workspace is in side-by-side mode, so plangate only plans it. Apply with your usual tool.",
            ));
        }
        if let Some(side) = side {
            if !is_named && verb != Verb::Plan && self.situation.needs_own_command(workspace, side) {
                return Err(nothing_to_do(&format!("To apply this workspace, name it: `{}`.", side.apply_command)));
            }
            return Ok(self.situation.side_action(workspace, side, command)?);
        }
        if verb != Verb::Plan
            && let Some(by) = self.situation.survey.reverted.get(workspace)
        {
            return Err(nothing_to_do(&format!("This change was reverted by {by}.")));
        }
        if verb != Verb::Plan
            && !restores
            && let Some(other) = self.situation.survey.applied_with.get(workspace)
        {
            return Err(nothing_to_do(&format!(
                "This change is already live, because the apply of {} included it.",
                other.short_name()
            )));
        }
        if verb != Verb::Plan
            && let Some(text) = wrong_time(rules.apply, self.situation.stage())
        {
            if !command.options.is_default() && self.situation.awaits_merge(workspace) {
                return Err(OPTIONS_AFTER_MERGE.into());
            }
            let proposes = rules.apply == ApplyTime::AfterMerge
                && self.situation.awaits_merge(workspace)
                && self.situation.merge_effect(workspace) == MergeEffect::Proposes;
            return Err(if proposes && verb == Verb::Apply { MERGE_PROPOSES } else { text }.into());
        }
        if open_apply.is_some() {
            return Err(ALREADY_PROPOSED.into());
        }
        let is_ordinary_apply = verb != Verb::Plan && command.options.is_default() && command.urgency.is_none();
        if is_ordinary_apply && let Some(other) = self.situation.survey.carried_by.get(workspace) {
            return Err(nothing_to_do(&format!("The apply of {other} is already proposed, and includes this change.")));
        }
        if let Some(newer) = newer {
            return self.with_newer_files(command, workspace, newer, restores);
        }
        let planned = self.planned(workspace)?;
        let newest = newest.unwrap_or(planned);
        if is_planning(newest) {
            return Err(STILL_PLANNING.into());
        }
        if verb == Verb::Plan {
            return Ok(Action::Plan { bundle_of: planned.id.clone() });
        }
        let kind = if newest.is_preview() { Kind::PlanOnly } else { Kind::Applicable };
        let bundle_of = match (kind, newest.status) {
            _ if !command.options.is_default() => &planned.id,
            // In other programs, `apply` applies the last plan. So its author may not mean the whole change.
            (Kind::PlanOnly, _) if !newest.options.is_default() => {
                return Err(PLAN_HAS_OPTIONS.into());
            }
            _ if restores && newest.has_succeeded() => &planned.id,
            _ if verb == Verb::Apply && newest.has_set_configuration() && !self.situation.is_unapplied(workspace) => {
                return Err(nothing_to_do("This change is already applied."));
            }
            _ if verb == Verb::Apply && !newest.options.is_default() => match planned.status {
                Status::Planned | Status::NoChanges => &planned.id,
                // The merge has proposed its apply without a plan-only run.
                _ if !planned.is_preview() => &planned.id,
                _ => return Err("There is no successful full plan. To plan again: `/plangate plan`.".into()),
            },
            (Kind::PlanOnly, Status::NoChanges) if verb == Verb::Accept => &newest.id,
            _ if verb == Verb::Accept => {
                return Err("Only a plan without changes can be accepted. To plan again: `/plangate plan`.".into());
            }
            (Kind::PlanOnly, Status::NoChanges) if self.situation.is_unapplied(workspace) => &newest.id,
            (_, Status::NoChanges) => return Err(nothing_to_do("The plan has no changes.")),
            _ if newest.lacks_outputs() && self.situation.is_unapplied(workspace) => &newest.id,
            _ if newest.has_preview() => &newest.id,
            (Kind::PlanOnly, _) => return Err("There is no successful plan. To plan again: `/plangate plan`.".into()),
            // An earlier apply has failed, for example.
            (Kind::Applicable, _) if newest.bundle.digest != planned.bundle.digest => &planned.id,
            (Kind::Applicable, _) => newest.derived_from.as_ref().unwrap_or(&planned.id),
        };
        let obstacles = self.situation.obstacles(workspace);
        if !obstacles.is_empty() {
            return Err(Step::to_refusal(&obstacles).into());
        }
        Ok(Action::Apply { bundle_of: bundle_of.clone() })
    }

    /// A command in a merged pull request never runs older files than the branch has.
    fn with_newer_files(
        &self,
        command: &Command,
        workspace: &WorkspaceId,
        newer: &NewerFiles,
        restores: bool,
    ) -> Result<Action, Obstacle> {
        let (name, newest) = (&newer.name, self.situation.newest_run(workspace));
        let is_done = newest.is_some_and(Run::has_delivered) && !self.situation.is_unapplied(workspace);
        if command.verb != Verb::Plan && command.options.is_default() && is_done && !restores {
            return Err(nothing_to_do("This change is already applied."));
        }
        if command.verb == Verb::Accept {
            return Err(format!(
                "The later {name} has changed this workspace, so this older commit cannot be accepted."
            )
            .into());
        }
        let files = match &newer.upload {
            Upload::Done(files) => files.clone(),
            Upload::Awaited => {
                return Err(
                    format!("The CI job of the later {name} has not uploaded its files yet. Wait for it.").into()
                );
            }
            Upload::Failed => {
                return Err(format!("The CI job of the later {name} has failed. Run it again, or merge a fix.").into());
            }
        };
        if newest.is_some_and(is_planning) {
            return Err(STILL_PLANNING.into());
        }
        if command.verb == Verb::Plan {
            return Ok(Action::PlanBranch { files });
        }

        if command.options.is_default() && self.situation.has_plan_with_options(workspace) {
            return Err(PLAN_HAS_OPTIONS.into());
        }
        let obstacles = self.situation.obstacles(workspace);
        if obstacles.is_empty() { Ok(Action::ApplyBranch { files }) } else { Err(Step::to_refusal(&obstacles).into()) }
    }

    /// `renew` checks the caller's rights and the run's status.
    fn renewal(&self, workspace: &WorkspaceId) -> Result<Action, Obstacle> {
        let has_ended_badly = |run: &&Run| !run.is_preview() && self.situation.is_unapplied(&run.workspace);
        let run = self.situation.newest_run(workspace).filter(has_ended_badly);
        let run = run.ok_or_else(|| nothing_to_do("There is no expired apply to renew."))?;
        let obstacles = self.situation.obstacles(workspace);
        if obstacles.is_empty() {
            Ok(Action::Renew { run: run.id.clone() })
        } else {
            Err(Step::to_refusal(&obstacles).into())
        }
    }

    /// The run that the pipeline has proposed for the newest commit.
    fn planned(&self, workspace: &WorkspaceId) -> Result<&Run, Obstacle> {
        if let Some(mismatch) = &self.situation.survey.mismatch {
            return Err(Step::to_refusal(&[mismatch.to_step(&self.situation.facts)]).into());
        }
        let commit = self.situation.facts.newest_commit().short();
        match self.situation.reported(workspace).map(|one| &one.result) {
            Some(ReportedResult::Planned { run }) => {
                self.situation.runs.get(run).ok_or_else(|| "The plan is missing. Run the pipeline again.".into())
            }
            Some(ReportedResult::Unaffected {}) => {
                Err(nothing_to_do(&format!("The latest commit `{commit}` does not affect this workspace.")))
            }
            // The merge has proposed its apply without a plan-only run. Each later run has that bundle.
            Some(ReportedResult::Uploaded { bundle, .. })
                if let Some(run) = self.situation.newest_run(workspace).filter(|run| run.bundle.digest == *bundle) =>
            {
                Ok(run)
            }
            Some(ReportedResult::Waiting {} | ReportedResult::Uploaded { .. }) => {
                Err(format!("The pipeline has not planned the latest commit `{commit}` yet. Wait for it.").into())
            }
            Some(ReportedResult::Failed { .. }) => {
                Err("The pipeline could not plan this workspace. Fix the error in plangate's comment, then push again.".into())
            }
            None if self.situation.report.is_some() => Err("The workspace has no directory in `plangate.yaml`. To plan it, assign it a directory under `folders`.".into()),
            None => Err(format!(
                "The pipeline has not reported the latest commit `{commit}` yet. Wait for it, or check that it runs `plangate repo plan`."
            )
            .into()),
        }
    }

    /// The run of a workspace that waits for a decision, if people may decide in pull requests.
    fn decidable(&self, caller: &Caller, workspace: &WorkspaceId) -> Result<&Run, String> {
        let newest = self.situation.shown_run(workspace).filter(|run| run.status == Status::AwaitingApproval);
        if !self.takes_decisions(workspace) {
            return Err(self.decide_elsewhere(caller, newest));
        }
        newest.ok_or_else(|| "No run in this workspace is awaiting approval.".to_owned())
    }

    /// The removal of a state lock that `command` decides on, if people may decide in pull requests.
    fn removal(&self, command: &Command, workspace: &WorkspaceId) -> Option<&Run> {
        if !self.takes_decisions(workspace) {
            return None;
        }
        self.situation.removal_named_by(command, workspace)
    }

    /// A rejection also stops an approved run whose apply has not begun.
    fn rejectable(&self, caller: &Caller, workspace: &WorkspaceId) -> Result<&Run, String> {
        let is_pending = |run: &&Run| is_open_apply(run) && !self.situation.survey.claimed.contains(&run.id);
        match self.situation.shown_run(workspace).filter(is_pending) {
            Some(run) if run.decision.is_some() && self.takes_decisions(workspace) => Ok(run),
            _ => self.decidable(caller, workspace),
        }
    }

    fn takes_decisions(&self, workspace: &WorkspaceId) -> bool {
        self.has_decisions && self.situation.rules(workspace).is_some_and(|rules| rules.decide)
    }

    fn decide_elsewhere(&self, caller: &Caller, waiting: Option<&Run>) -> String {
        let Some(run) = waiting else {
            return "No run is awaiting approval, and plangate does not take decisions from comments here.".to_owned();
        };
        let name = listed(&[self.situation.name(&run.workspace)]);
        let advice = self.places.advise(caller.person(), run);
        format!("{name} does not allow approving or rejecting in pull requests. {advice}").trim_end().to_owned()
    }
}

/// The answer to somebody without a principal. It reveals nothing.
fn unknown(host: &str, account: &Account) -> String {
    let (login, entry) = (listed(&[&account.login]), json!({ "host": host, "user": account.id }));
    format!(
        "plangate does not know {login}. An administrator can add the login under `people` in `deploy.json`, and run \
         `plangate-install`. For a person who is managed elsewhere, the entry in `forge` is `{entry}`."
    )
}

/// The message of a refusal as a sentence.
pub(crate) fn sentence(message: &str) -> String {
    let mut letters = message.chars();
    let first = letters.next().map(|first| first.to_uppercase().to_string()).unwrap_or_default();
    format!("{first}{}.", letters.as_str().trim_end_matches('.'))
}

/// Texts with the names of the workspaces that each is about.
pub(crate) fn with_names(texts: &BTreeMap<String, Vec<String>>) -> String {
    let sentence = |(text, names): (&String, &Vec<String>)| {
        format!("{}: {text}", listed(&names.iter().map(String::as_str).collect::<Vec<_>>()))
    };
    texts.iter().map(sentence).collect::<Vec<_>>().join(" ")
}
