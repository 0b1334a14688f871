//! Compares a day with what is true. Of plangate's records, it reads only the audit report that it judges.

use plangate_api::{DecisionPlace, Role, Step, StepCode, StepKind};
use plangate_control::ports::store::Store;
use plangate_records::audit::outside_changes::{self, OutsideKind};
use plangate_records::audit::{AuditEvent, Chain};
use plangate_records::run::lifecycle::Status;

use super::Day;
use super::troubles::EDITED_BY_HAND;
use crate::tests::team::shop::{OutsideChange, PLACES, Written};
use crate::tests::team::witness::Breach;
use crate::tests::world::{NETWORK, name, workspace};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Harm {
    /// The advice never ends.
    DeadEnd,
    /// No advice is left, and a workspace differs from the main branch in something that nobody has rejected.
    LeftBehind,
    /// A comment still has a step, and all other interfaces have none.
    StaleComment,
    MovedAwayFromMain,
    NeedsCredentials,
    OutsideChangeInvented,
    OutsideChangeMissing,
    Breach(Breach),
}

/// Whether a person with only Slack and the pull request cannot take the step.
pub(super) fn needs_credentials(step: &Step) -> bool {
    let is_with_cli = |place: &DecisionPlace| matches!(place, DecisionPlace::Cli | DecisionPlace::Console);
    let has_only_such_places = !step.places.is_empty() && step.places.iter().all(is_with_cli);

    // `show` takes no step, a renewal has a button in Slack, and a correction is always a commit.
    let ways = Vec::from_iter(step.commands.iter().map(|one| one.action).filter(|kind| *kind != StepKind::Show));
    let is_free = |kind: &StepKind| matches!(kind, StepKind::Comment | StepKind::OpenPullRequest | StepKind::Renew);
    let has_only_shell = !ways.is_empty() && !ways.iter().any(is_free) && step.code != StepCode::Correct;
    step.role != Role::Administrator && (has_only_such_places || has_only_shell)
}

fn tells(listed: &outside_changes::OutsideChange, real: &OutsideChange) -> bool {
    let is_of_kind = match listed.kind {
        OutsideKind::State => real.writes_state,
        OutsideKind::Resources => {
            !real.writes_state && listed.resources == [format!("terraform_data.{EDITED_BY_HAND}")]
        }
    };
    is_of_kind && listed.certain && listed.may_be_in(Some(real.at), Some(real.at))
}

impl Day {
    pub(super) fn harm(&mut self, harm: Harm, what: String) -> Result<(), Harm> {
        self.tell(format!("!! {what}"));
        Err(harm)
    }

    /// After each step.
    pub(super) async fn judge_step(&mut self) -> Result<(), Harm> {
        if let Some(breach) = self.team.witness.breach {
            return Err(Harm::Breach(breach));
        }
        if let Some(moved) = self.team.moves_away_from_main().into_iter().find(|one| !self.is_excused(one)).cloned() {
            return self.harm(Harm::MovedAwayFromMain, format!("{moved:?}"));
        }
        Ok(())
    }

    /// An approved run goes on, even if a later merge comes while it waits for a lock.
    pub(super) async fn notes_approved_runs(&mut self) {
        for run in self.team.open_runs().await {
            if !matches!(run.status, Status::Approved | Status::Applying) {
                continue;
            }
            let changes = self.team.changes_of(&run).await;
            let main = self.team.host.get().values_in_main(&run.workspace);
            if changes.iter().all(|change| change.before.as_ref() != main.get(&change.name)) {
                self.approved_in_time.insert(run.id);
            }
        }
    }

    fn is_excused(&self, moved: &Written) -> bool {
        // The main branch says "the subnets that there are". After a hotfix, those are the laptop's.
        let follows_hotfix = |(place, resource, value): &(u8, String, String)| {
            (*place, resource.as_str(), Some(value)) == (NETWORK, "subnets", moved.change.after.as_ref())
        };
        self.approved_in_time.contains(&moved.run)
            || (moved.change.name == "placement" && self.hotfixes.iter().any(follows_hotfix))
    }

    pub(super) async fn judge_end(&mut self) -> Result<(), Harm> {
        self.judge_step().await?;
        for place in PLACES {
            let mut missing = self.team.estate_in(place).differences_from(&self.team.main_says(place));
            missing.retain(|change| !self.rejected.contains(&(place, change.clone())));
            if !missing.is_empty() {
                return self.harm(Harm::LeftBehind, format!("{} lacks {missing:?}", name(place)));
            }
            self.judge_audit_report(place).await?;
        }

        let comments = Vec::from_iter(self.team.host.get().pulls.values().map(|pull| pull.shown.clone()));
        match comments.into_iter().find(|comment| comment.contains("**Next:**") || comment.contains('⬜')) {
            Some(comment) => self.harm(Harm::StaleComment, comment),
            None => Ok(()),
        }
    }

    async fn judge_audit_report(&mut self, place: u8) -> Result<(), Harm> {
        let id = workspace(place);
        let events = self.team.world.store.events(&Chain::Workspace(id.clone()), 1, usize::MAX).await.unwrap();
        let events = Vec::from_iter(events.iter().map(|one| serde_json::from_str::<AuditEvent>(&one.bytes).unwrap()));
        let listed = outside_changes::OutsideChange::all_in(&events);
        let real = Vec::from_iter(self.team.shop().outside.iter().filter(|one| one.workspace == id).cloned());

        // One entry can stand for several changes, but no change has two entries.
        let mut unlisted = real.clone();
        for entry in &listed {
            let Some(position) = unlisted.iter().position(|one| tells(entry, one)) else {
                return self.harm(Harm::OutsideChangeInvented, format!("{entry:?} is none of {unlisted:?}"));
            };
            unlisted.remove(position);
        }
        for one in unlisted.iter().filter(|one| !listed.iter().any(|entry| tells(entry, one))) {
            if !self.is_hidden_second_edit(one, &real).await {
                return self.harm(Harm::OutsideChangeMissing, format!("{one:?} is none of {listed:?}"));
            }
        }
        Ok(())
    }

    /// A value that no plan shows could be a secret, so plangate keeps no digest of it. Before an apply, it looks like the first edit.
    async fn is_hidden_second_edit(&self, edit: &OutsideChange, all: &[OutsideChange]) -> bool {
        let Some(first) = all.iter().rfind(|one| one.at < edit.at && !one.writes_state) else { return false };
        for run in self.team.world.runs().iter().filter(|run| run.workspace == edit.workspace && run.plan.is_some()) {
            let is_between = run.status == Status::Applied && (Some(first.at)..Some(edit.at)).contains(&run.ended_at);
            let changes = self.team.changes_of(run).await;
            if is_between || changes.iter().any(|change| change.before.as_ref() == Some(&edit.value)) {
                return false;
            }
        }
        !edit.writes_state
    }
}
