//! What happens around plangate on a bad day, and the two assertions about auto-approval.

use plangate_control::workspaces::stops::Stops;
use plangate_git_hosts::Checks;

use super::{Day, Harm, PEOPLE};
use crate::tests::team::auto_approval::auto_approval;
use crate::tests::team::gate::{STAGING, told};
use crate::tests::team::repository::{Method, Repository};
use crate::tests::world::{ANA, BOB, BOT, DAN, EVE, RENOVATE, workspace};

/// Who uses the break-glass script.
pub(super) const ON_CALL: u64 = EVE;

impl Day {
    pub(super) async fn incident(&mut self) {
        let Self { team, random, .. } = self;
        let writer = PEOPLE[random.usize(..3)].0;
        let number = random.u64(1..=5);
        let pull = team.host.get().pull(number).clone();

        match random.u8(..14) {
            0 => self.unreviewed.extend(team.pushes_directly(writer).await),
            1 => {
                // Its job never runs.
                let added = team.host.get().new_resource(writer);
                team.host.get().push_directly(writer, added.clone());
                self.unreviewed.extend(added);
            }
            2 | 3 if pull.facts.merged_as.is_some() && pull.own.is_disjoint(&team.estate) => {
                let revert = team.pushes_revert(writer, team.resource_of(number));
                team.pushes_readme(writer).await;
                if random.bool() {
                    team.repeats_job_of_merge(revert).await;
                }
            }
            // The runner refuses a plan whose state has changed, which other tests cover.
            4 if team
                .world
                .applies()
                .iter()
                .all(|run| run.status.is_terminal() || run.plan.is_none() || run.awaits_merge()) =>
            {
                team.breaks_glass(ON_CALL)
            }
            5 | 6 => {
                if let Some(former) = team.before_last_apply(&workspace(STAGING)) {
                    team.repeats(writer, &former, true).await.ok();
                }
            }
            7..10 if pull.facts.is_open || pull.checks != Checks::Passed => {
                let names = vec!["tests".to_owned()];
                let results = [Checks::Passed, Checks::Pending(names.clone()), Checks::Failed(names)];
                team.checks(number, random.choice(results).unwrap()).await;
            }
            10 => {
                let number = team.lands(RENOVATE, DAN).await;
                self.unreviewed.insert(team.resource_of(number));
            }
            11 => {
                let queue = [team.reviewed_pull_request(writer).await, team.reviewed_pull_request(BOB).await];
                team.merges(&queue, BOT, Method::Squash).await;
            }
            12 => {
                let account = 2_000 + u64::from(team.request());
                let name = format!("leaver-{account}");
                team.adds_account(&name, account, false).await;
                let number = team.reviewed_pull_request(account).await;
                team.merges(&[number], writer, Method::Squash).await;
                team.removes(&name).await;
            }
            _ => team.pushes_readme(writer).await,
        }
    }

    pub(super) async fn finish_checks(&mut self) {
        for number in 1..=5 {
            if matches!(self.team.host.get().pull(number).checks, Checks::Pending(_)) {
                self.team.checks(number, Checks::Passed).await;
            }
        }
    }

    /// Nothing unreviewed or withdrawn is auto-applied.
    pub(super) fn check_auto_approved(&self, repository: &Repository, index: usize) -> Result<(), Harm> {
        let (_, before, after) = &self.team.applies[index];
        let added = after - before;

        let mut merges =
            repository.pulls.values().filter(|pull| pull.facts.merged_as.is_some() && !pull.own.is_disjoint(&added));
        if !added.is_disjoint(&self.unreviewed)
            || merges.any(|pull| pull.changes_requested || pull.checks != Checks::Passed)
        {
            return Err(Harm::UnreviewedAutoApplied);
        }

        let rolled_back =
            self.team.staging_at_applies[index].as_ref().map(|staging| &self.team.tried - staging).unwrap_or_default();
        if !added.is_disjoint(&repository.withdrawn)
            || !added.is_disjoint(&self.withdrawn_since_review)
            || !added.is_disjoint(&rolled_back) && !self.has_dismissed
        {
            return Err(Harm::WithdrawnAutoApplied);
        }
        Ok(())
    }

    /// Opens a reviewed pull request that affects every workspace.
    pub(super) async fn opens_release(&mut self) -> u64 {
        if self.team.host.get().pulls.len() % 3 == 2 {
            self.team.host.get().open(ANA);
        }
        self.team.reviewed_pull_request(ANA).await
    }

    /// Once the head of the branch is approved and no stop of an open pull request applies, a routine release is auto-approved.
    pub(super) async fn routine_release(&mut self) -> Result<(), Harm> {
        for place in self.team.staging.is_some().then_some(STAGING).into_iter().chain([1]) {
            let stops = Stops::load(&self.team.world.store, &workspace(place)).await.unwrap();
            let mut sources = stops.open().iter().filter_map(|stop| stop.pull_request.as_ref());
            if self.team.has_service && sources.any(|id| self.team.host.get().pull(id.number).facts.is_open) {
                return Ok(());
            }
            self.team.configures(place, auto_approval(true)).await;
        }

        self.team.is_routine = |_| true;
        let number = self.opens_release().await;
        self.team.merges(&[number], ANA, Method::Squash).await;
        self.team.says(number, ANA, "apply").await;
        self.check()?;
        if self.team.has_applied_main() {
            return Ok(());
        }
        let waiting = self.team.waiting().await;
        Err(Harm::FalseAlarm(waiting.map_or_else(|| self.team.host.get().pull(number).shown.clone(), |run| told(&run))))
    }
}
