//! Seeded days of a team with five open pull requests. The checks use only what people see, and the resources that exist.

mod decisions;
mod incidents;
mod on_merge;
mod stacks;
mod team_of_two;

use std::collections::{BTreeMap, BTreeSet};

use plangate_api::{NextStep, Problem, ProposeRequest, StepKind};
use plangate_base::time::Timestamp;
use plangate_control::workspaces::stops::Cause;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Choice, Run};
use plangate_records::settings::DocumentKind;
use serde_json::json;

use super::auto_approval::reasons;
use super::gate::{Mishap, STAGING, Team, told};
use super::on_merge::DAY;
use super::repository::{Method, Resources, Withheld};
use super::witness::{Breach, PEOPLE};
use crate::tests::world::{ANA, BOB, CLEO, DAN, RENOVATE, workspace};

/// Further seeds that reach rare cases: a repeated rollback after a killed one, two stops that one run names,
/// merges whose authors are all the approvers, and an unmerged apply beside a merge that cannot be applied.
const RARE_SEEDS: [u64; 5] = [74, 237, 106, 232, 65];

/// More steps than this count as a dead end.
const MAX_STEPS: usize = 40;

/// Whether a commit status says that the pull request was applied, by its own run or by a later one.
fn reports_applied(status: &str) -> bool {
    status.starts_with("Applied")
}

#[derive(Debug, PartialEq, Eq)]
enum Harm {
    UndoneUntold,
    UndoneBeforeItsMerge,
    StoppedUntold(Stopped),
    OwnCodeApproved,
    ApproverHadLeft,
    FalseStatus(u64),
    FalseClaim(String),
    AdviceRefused(String),
    DeadEnd(String),
    ReadersBlocked,
    UnreviewedAutoApplied,
    WithdrawnAutoApplied,
    FalseAlarm(String),
    Breach(Breach),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Mode {
    /// An apply has a plan of its own, before or after the merge.
    NewPlan,
    /// The merge applies the plan of its pull request, and the events of `on_merge` come in between.
    OnMerge,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum DayKind {
    /// Every change goes through plangate.
    Ordinary,
    /// The events of `incidents` come in between, and nobody dismisses a stop.
    WithIncidents,
    /// Those of `stacks` come in between.
    WithStacks,
    /// Those of `decisions` come in between.
    WithDecisions,
    /// An ordinary day whose last apply is killed after it has changed everything. Any later apply would free the readers.
    EndingKilled,
}

/// How a change was stopped.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Stopped {
    ByPerson,
    Unreviewed,
    RolledBack,
    NotInStaging,
}

struct Day {
    team: Team,
    random: fastrand::Rng,
    kind: DayKind,
    /// The resources that came without a pull request or from a bot, until they are applied.
    unreviewed: Resources,
    /// The resources that were withdrawn after their last review, until they are applied.
    withdrawn_since_review: Resources,
    /// Reverted in the main branch only, unlike the repository's `withdrawn`. The apply of the revert includes their commits.
    reverted_bottoms: Resources,
    is_before: bool,
    gone: Option<&'static str>,
    unlocked: BTreeSet<u64>,
    /// The resources of stopped changes, until they are applied or a stop is dismissed.
    stopped: BTreeSet<(Stopped, (u64, usize))>,
    has_dismissed: bool,
    /// Whether plangate cannot know which merges the workspace has.
    is_unknown: bool,
    /// When each resource was merged.
    merged_at: BTreeMap<(u64, usize), Timestamp>,
    checked: usize,
    /// The comment of each pull request when its claims were last judged.
    judged: BTreeMap<u64, String>,
}

/// The bits of the seed choose the settings: apply before the merge, propose with the merge, approve automatically, staging, and
/// only pull requests. Where the merge applies the plan, the first two trust reviews and let reviewers merge. Returns the number of
/// applies, or of those that the mode is about.
async fn play(seed: u64, mode: Mode, kind: DayKind, withheld: Option<Withheld>) -> Result<usize, Harm> {
    println!("seed {seed}, {mode:?}, {kind:?}");
    let [first, second, is_automatic, has_staging, only] = [1, 2, 4, 8, 16].map(|bit| seed & bit != 0);
    let is_before = first && mode == Mode::NewPlan;
    let apply = if is_before { "before-merge" } else { "after-merge" };
    let rules = match mode {
        Mode::NewPlan => json!({ "apply": apply, "propose_on_merge": second && !is_before, "only": only }),
        Mode::OnMerge => json!({ "apply": "on-merge", "decide": first, "reviewer_may_merge": second, "only": only }),
    };
    let mut team = Team::new(rules.clone()).await;
    team.adds_job_roles().await;
    let reviewer = json!({ "automatic_approval": is_automatic, "reviewer": { "binding": "rules" } });
    // The simulated job does not see that a revert or an inherited resource affects staging.
    if has_staging && kind != DayKind::WithStacks {
        team.adds_staging(rules).await;
        team.configures(STAGING, reviewer.clone()).await;
    }
    team.configures(1, reviewer).await;
    team.configures(1, json!({ "output_readers": [workspace(9)] })).await;
    for (_, name) in PEOPLE {
        team.may_approve(name, true).await;
    }
    team.host.get().withheld = withheld;
    team.has_service = kind == DayKind::WithIncidents && !seed.is_multiple_of(3);
    team.adds_account("renovate", RENOVATE, true).await;
    let mut days = vec!["mon"];
    if mode == Mode::OnMerge {
        on_merge::choose_settings(&mut team, seed).await;
        days.extend(["tue", "wed", "thu", "fri", "sat", "sun"]);
    }
    // Each hour has twenty minutes without applies.
    let windows = (5..24).map(|hour| json!({ "days": days, "from": format!("{hour}:00"), "to": format!("{hour}:40") }));
    let hours = json!({ "time_zone": "UTC", "windows": Vec::from_iter(windows) });
    let mut policy = json!({ "schema": "plangate.policy.v1", "apply_hours": hours });
    if kind == DayKind::WithIncidents {
        // Otherwise whatever undoes a change would require a person anyway.
        policy["protect"] = json!([]);
    }
    team.put(DocumentKind::Policy, "default", policy).await;
    for author in [ANA, BOB, CLEO, ANA, BOB] {
        let number = team.opens(author).await;
        team.reviews(number, DAN).await;
    }
    let mut day = Day {
        team,
        random: fastrand::Rng::with_seed(seed),
        kind,
        unreviewed: Resources::new(),
        withdrawn_since_review: Resources::new(),
        reverted_bottoms: Resources::new(),
        is_before,
        gone: None,
        unlocked: BTreeSet::new(),
        stopped: BTreeSet::new(),
        has_dismissed: false,
        is_unknown: false,
        merged_at: BTreeMap::new(),
        checked: 0,
        judged: BTreeMap::new(),
    };
    for _ in 0..60 {
        match kind == DayKind::WithIncidents && day.random.u8(..5) == 0 {
            true => Box::pin(day.incident()).await,
            false if kind == DayKind::WithDecisions && day.random.u8(..6) == 0 => {
                Box::pin(day.decide_one_by_one()).await.inspect_err(|harm| day.print(harm))?
            }
            false if mode == Mode::OnMerge && day.random.bool() => Box::pin(day.merge_event()).await,
            false if kind == DayKind::WithStacks && day.random.u8(..5) == 0 => Box::pin(day.stack_event()).await,
            false => Box::pin(day.act()).await,
        }
        if mode == Mode::OnMerge {
            day.team.judge_locks().await;
        }
        day.check().inspect_err(|harm| day.print(harm))?;
        Box::pin(day.check_claims()).await.inspect_err(|harm| day.print(harm))?;
    }
    Box::pin(day.finish()).await.inspect_err(|harm| day.print(harm))?;
    Box::pin(day.routine_release()).await.inspect_err(|harm| day.print(harm))?;
    let of_merged_plans = day.team.applies.iter().filter(|(run, _, _)| run.on_merge.is_some()).count();
    println!("{} applies, {of_merged_plans} with the plan of their pull request", day.checked);
    Ok(if mode == Mode::OnMerge { of_merged_plans } else { day.checked })
}

impl Day {
    async fn act(&mut self) {
        let is_before = self.is_before;
        let Self { team, random, .. } = self;
        let (number, (person, name), writer) =
            (random.u64(1..=5), PEOPLE[random.usize(..4)], PEOPLE[random.usize(..3)].0);
        let facts = team.host.get().pull(number).facts.clone();
        team.loses_webhooks = random.u8(..8) == 0;
        match random.u8(..38) {
            0..3 if facts.is_open => {
                team.pushes(number, writer).await;
                team.reviews(number, if random.bool() { DAN } else { person }).await;
            }
            3 if facts.is_open => team.reviews(number, DAN).await,
            4 if facts.is_open => {
                team.host.get().pull(number).changes_requested = true;
                team.webhook(number).await;
            }
            5..10 if facts.is_open && (!is_before || random.u8(..3) == 0) => {
                let next = number % 5 + 1;
                let is_batch = team.host.get().pull(next).facts.is_open && random.u8(..4) == 0;
                let method = [Method::Merge, Method::Squash, Method::Rebase][random.usize(..3)];
                let merged = &[number, next][..=usize::from(is_batch)];
                for pull in merged
                    .iter()
                    .map(|number| team.host.get().pulls[number].clone())
                    .filter(|pull| pull.changes_requested)
                {
                    self.stopped.extend(pull.own.difference(&team.estate).map(|one| (Stopped::Unreviewed, *one)));
                }
                team.merges(merged, facts.author.id, method).await;
            }
            10 if facts.merged_as.is_none() => {
                team.host.get().pull(number).facts.is_open = !facts.is_open;
                team.webhook(number).await;
            }
            11 => {
                self.unlocked.insert(number);
                team.says(number, person, "unlock").await;
            }
            12 | 13 => {
                team.may_approve(self.gone.unwrap_or(name), self.gone.is_some()).await;
                self.gone = self.gone.xor(Some(name));
            }
            14 | 15 => team.freezes(random.u8(..4) == 0).await,
            16..19 => team.waits(random.u32(5..25)).await,
            19..23 => team.says(number, facts.author.id, "apply").await,
            23 => {
                let Some(run) = team.waiting().await else { return };
                let Some(source) = run.pull_request() else { return };
                match random.bool() {
                    true => drop(team.decides(person, Choice::Reject).await),
                    false => team.says(source.id.number, person, "cancel").await,
                }
                if source.merged && run.workspace == workspace(1) && team.run(&run.id).await.status.is_terminal() {
                    let own = team.host.get().pull(source.id.number).own.clone();
                    self.stopped.extend(own.difference(&team.estate).map(|one| (Stopped::ByPerson, *one)));
                }
            }
            24 | 25 => {
                if let Some(former) = team.before_last_apply(&workspace(1)) {
                    team.repeats(person, &former, true).await.ok();
                }
            }
            26 => {
                // A fix that no branch has. Its number is no commit's.
                let fixed = &team.estate | &Resources::from([(writer, 1_000 + random.usize(..1_000))]);
                let cancel_waiting = random.bool();
                let urgent = |request: &mut ProposeRequest| {
                    (request.urgent, request.cancel_waiting) = ("the shop is down".parse().ok(), cancel_waiting);
                };
                team.proposes(writer, (&workspace(1), &fixed), urgent).await.ok();
            }
            27 => team.says(number, facts.author.id, "apply --urgent the shop is down --cancel-waiting").await,
            28 if random.bool() => team.waits(61).await,
            28 => team.says(number, person, "renew").await,
            29 => {
                let mishap = [Mishap::Fails, Mishap::KilledEarly, Mishap::KilledLate][random.usize(..3)];
                team.mishaps.insert(workspace(1), mishap);
            }
            30 => drop(team.mishaps.insert(workspace(STAGING), Mishap::Fails)),
            _ if team.waiting().await.is_some() => drop(team.approves(person).await),
            _ => team.says(number, facts.author.id, "apply").await,
        }
    }

    /// Prints the runs of a day that has done harm.
    fn print(&self, harm: &Harm) {
        println!("{harm:?}");
        for run in self.team.world.applies() {
            let (by, failure) =
                (run.decision.as_ref().map(|one| one.by.name()), run.failure.as_ref().map(|one| one.reason));
            let (place, findings) =
                (run.workspace_name(), Vec::from_iter(run.findings().iter().map(|one| &one.reason)));
            println!(
                "{} {place} {} {} by {}: {by:?} {failure:?} {:?} {findings:?}",
                run.id,
                run.short_name(),
                run.status,
                run.proposer,
                run.on_merge.as_ref().map(|one| (one.outdated, one.review_gap))
            );
        }
        for (run, before, after) in &self.team.applies {
            println!("{} added {:?}, removed {:?}", run.id, after - before, before - after);
        }
        let repository = self.team.host.get();
        for (number, pull) in &repository.pulls {
            let merged_as = pull.facts.merged_as.as_ref().map(|commit| commit.short());
            println!(
                "#{number} has {:?}, merged as {merged_as:?}, checks {:?}: {}",
                pull.own,
                pull.checks,
                repository.status(*number)
            );
        }
        println!("withdrawn: {:?}, staging: {:?}", repository.withdrawn, self.team.staging);
    }

    fn check(&mut self) -> Result<(), Harm> {
        if let Some(breach) = self.team.witness.breach {
            return Err(Harm::Breach(breach));
        }
        let repository = self.team.host.get();
        for (number, (run, before, after)) in self.team.applies.iter().enumerate().skip(self.checked) {
            let approver = PEOPLE.into_iter().find(|(_, name)| *name == run.decision.as_ref().unwrap().by.name());
            // An automatic approval shows the run to no person.
            let told = if approver.is_some() { told(run) } else { String::new() };
            let is_rollback = approver.is_some() && run.is_rollback();
            let shows_stop = told.contains("This may bring back");
            let added = after - before;
            let lost = &(before - after) - &repository.withdrawn;
            if approver.is_none() && run.is_from_forge() {
                self.check_auto_approved(&repository, number)?;
            }
            self.unreviewed.retain(|resource| !after.contains(resource));
            self.withdrawn_since_review.retain(|resource| !after.contains(resource));
            let mut unmerged = repository
                .pulls
                .iter()
                .filter(|(number, pull)| pull.facts.merged_as.is_none() && !self.unlocked.contains(number));
            // The top of a stack has merged the resources of its bottom.
            let merged = repository.pulls.values().filter(|pull| pull.facts.merged_as.is_some());
            let lost_unmerged = &lost - &merged.flat_map(|top| top.inherited.clone()).collect();
            if unmerged.any(|(_, pull)| !pull.own.is_disjoint(&lost_unmerged)) {
                return Err(Harm::UndoneBeforeItsMerge);
            }
            // plangate cannot know what a folder without a commit lacks.
            let is_folder = run.commit().is_none() && !run.is_proposed_as_rollback();
            let shows_outside_write = approver.is_some() && reasons(run).contains(&"state-written-outside");
            let is_explained = |(author, _): &(u64, usize)| *author == incidents::ON_CALL && shows_outside_write;
            if !lost.iter().all(is_explained) && !is_rollback && !shows_stop && !is_folder {
                return Err(Harm::UndoneUntold);
            }
            let stopped = self.stopped.iter().find(|(_, resource)| added.contains(resource)).map(|(how, _)| *how);
            let skips_staging = run.is_from_forge()
                && self.team.staging.is_some()
                && !(&added - &repository.only_in_production()).is_subset(&self.team.tried);
            if let Some(how) = stopped.or(skips_staging.then_some(Stopped::NotInStaging))
                && !shows_stop
                && !self.has_dismissed
            {
                return Err(Harm::StoppedUntold(how));
            }
            // plangate cannot know what a killed apply has changed, or which merges a folder without a commit has.
            if run.is_from_forge() || !lost.is_empty() {
                self.is_unknown = run.status != Status::Applied || is_folder;
            }
            self.stopped.retain(|(_, resource)| !after.contains(resource));
            if run.is_proposed_as_rollback() {
                self.stopped.extend(lost.iter().map(|one| (Stopped::RolledBack, *one)));
            }
            // What comes back after a rollback was checked when it was first applied.
            let is_new =
                |one: &&(u64, usize)| self.team.applies[..number].iter().all(|(_, _, after)| !after.contains(one));
            let approvers =
                PEOPLE.iter().filter(|person| Some(**person) == approver || run.agreed().any(|name| name == person.1));
            let approvers = Vec::from_iter(approvers.map(|(account, _)| *account));
            if added.iter().filter(is_new).any(|(author, _)| approvers == [*author]) {
                return Err(Harm::OwnCodeApproved);
            }
            if approver.is_some_and(|(_, name)| self.gone == Some(name)) {
                return Err(Harm::ApproverHadLeft);
            }
        }
        self.checked = self.team.applies.len();
        for resource in repository.resources(&repository.tip()) {
            self.merged_at.entry(resource).or_insert(self.team.world.now());
        }
        let reverted = &(&repository.withdrawn | &self.reverted_bottoms) | &self.undone_days_later();
        let is_false = |number: &&u64| {
            !self.is_unknown
                && reports_applied(&repository.status(**number))
                && !(&repository.pulls[*number].own - &reverted).is_subset(&self.team.estate)
        };
        repository.pulls.keys().find(is_false).map_or(Ok(()), |number| Err(Harm::FalseStatus(*number)))
    }

    /// The resources that were removed more than a day after their merge. By then plangate has stopped following that.
    fn undone_days_later(&self) -> Resources {
        let mut undone = Resources::new();
        for (run, before, after) in &self.team.applies {
            let is_old = |one: &&(u64, usize)| {
                self.merged_at.get(*one).is_some_and(|at| at.seconds_until(run.updated_at) >= DAY * 60)
            };
            undone.extend(before.difference(after).filter(is_old));
        }
        undone
    }

    /// Everybody is back, and only takes the steps that plangate offers, until `plangate status` has only stops and pauses, which block nothing. Then readers must be free,
    /// and one more pull request must make the main branch what runs.
    async fn finish(&mut self) -> Result<(), Harm> {
        (self.team.loses_webhooks, self.team.mishaps) = Default::default();
        if let Some(name) = self.gone.take() {
            self.team.may_approve(name, true).await;
        }
        self.team.put(DocumentKind::Policy, "default", json!({ "schema": "plangate.policy.v1" })).await;
        self.team.freezes(false).await;
        self.finish_checks().await;
        self.team.waits(61).await;
        Box::pin(self.follow_advice()).await?;
        if self.kind == DayKind::EndingKilled {
            self.team.mishaps.insert(workspace(1), Mishap::KilledLate);
            let number = self.opens_release().await;
            self.team.merges(&[number], ANA, Method::Merge).await;
            Box::pin(self.follow_advice()).await?;
            assert!(self.team.mishaps.is_empty(), "no apply was killed");
        }
        if self.team.blocks_readers {
            return Err(Harm::ReadersBlocked);
        }
        let number = self.opens_release().await;
        if self.is_before {
            self.team.says(number, ANA, "apply").await;
            while self.team.approves(DAN).await {}
        }
        self.team.merges(&[number], ANA, Method::Merge).await;
        Box::pin(self.follow_advice()).await?;
        let overwritten = self.rejected_and_overwritten().await;
        let repository = self.team.host.get();
        let is_done = |number| {
            let status = repository.status(number);
            let own = &repository.pulls[&number].own;
            let is_withdrawn = !own.is_disjoint(&repository.withdrawn)
                || repository.pulls.values().any(|top| !own.is_disjoint(&top.inherited));
            reports_applied(&status)
                || status.starts_with("No changes")
                || overwritten.contains(&number) && status.starts_with("Rejected")
                || is_withdrawn && ["Dropped: reverted", "Rejected: reverted"].iter().any(|end| status.starts_with(end))
        };
        let stuck =
            repository.pulls.values().find(|pull| pull.facts.merged_as.is_some() && !is_done(pull.facts.number));
        let differs = (self.team.estate != repository.resources(&repository.tip())).then(|| &repository.pulls[&number]);
        differs.or(stuck).map_or(Ok(()), |pull| Err(Harm::DeadEnd(pull.shown.clone())))
    }

    /// The merges whose rejected plan has a value of the service that no apply has set. Their rejection stays, although the rest has come.
    async fn rejected_and_overwritten(&self) -> Vec<u64> {
        let mut numbers = Vec::new();
        for run in self.team.world.runs().iter().filter(|run| self.team.has_service && run.rejected_by().is_some()) {
            let wanted = self.team.resources_of(run).await;
            if self.team.applies.iter().all(|(_, _, after)| *after != wanted) {
                numbers.extend(run.pull_request_id().map(|id| id.number));
            }
        }
        numbers
    }

    async fn follow_advice(&mut self) -> Result<(), Harm> {
        for _ in 0..MAX_STEPS {
            if let Some(run) = self.team.waiting().await {
                let mut is_approved = false;
                for (person, _) in PEOPLE {
                    is_approved = is_approved || self.team.decides_on(person, run.clone(), Choice::Approve).await;
                }
                // People read a finding that has come in between, and try again.
                if !is_approved && self.team.run(&run.id).await.findings() == run.findings() {
                    return Err(Harm::DeadEnd(format!("nobody can approve {}", run.id)));
                }
            } else if let Some((person, step)) = Box::pin(self.advice()).await {
                self.has_dismissed |= step.action == StepKind::Dismiss;
                self.team.witness.has_dismissed_stop = self.has_dismissed;
                if let Some(id) = &step.pull_request
                    && step.to_string().contains("unlock")
                {
                    self.unlocked.insert(id.number);
                }
                // The status of a pull request can lag until its next event, and a comment is one.
                if let Err(refusal) = Box::pin(self.team.takes(person, &step)).await
                    && (step.action != StepKind::Comment
                        || self.team.problems(person).await.iter().any(|one| one.steps.contains(&step)))
                {
                    return Err(Harm::AdviceRefused(format!("{step}: {refusal}")));
                }
            } else if self.team.problems(DAN).await.iter().all(|problem| matches!(problem.state, "stop" | "paused"))
                && self
                    .team
                    .world
                    .applies()
                    .iter()
                    .all(|run| run.status.is_terminal() || self.is_of_open_pull_request(run))
            {
                return Ok(());
            } else {
                // Only the schedule makes a pull request notice the end of a reservation.
                self.team.waits(5).await;
            }
            self.check()?;
            Box::pin(self.check_claims()).await?;
        }
        Err(Harm::DeadEnd(self.team.problems(DAN).await.into_iter().map(|problem| problem.text + "\n").collect()))
    }

    fn is_of_open_pull_request(&self, run: &Run) -> bool {
        run.on_merge.as_ref().is_some_and(|one| self.team.host.get().pull(one.pull_request.number).facts.is_open)
    }

    /// The first step of a random problem, for a random person. `plangate show` can have the step.
    async fn advice(&mut self) -> Option<(u64, NextStep)> {
        let mut people = PEOPLE;
        self.random.shuffle(&mut people);
        for (person, _) in people {
            let mut problems = self.team.problems(person).await;
            problems.retain(|problem| {
                matches!(self.kind, DayKind::Ordinary | DayKind::EndingKilled) || problem.state != "stop"
            });
            // The last release has to end a pause, without a dismissal that would excuse later applies.
            problems.retain(|problem| problem.state != "paused");
            self.random.shuffle(&mut problems);
            for Problem { state, run, mut steps, .. } in problems {
                if let Some(run) = run
                    && steps.len() == 1
                    && state.ends_with("failed")
                {
                    steps.extend(self.team.steps_of(person, &run).await);
                }
                if let Some(step) = steps.into_iter().find(|step| step.action != StepKind::Show && step.by.is_none()) {
                    return Some((person, step));
                }
            }
        }
        None
    }
}

#[tokio::test]
async fn no_day_of_a_team_does_harm() {
    play_days(Mode::NewPlan, DayKind::Ordinary, (0..32).chain(RARE_SEEDS)).await;
}

#[tokio::test]
async fn no_day_of_a_team_with_incidents_does_harm() {
    // Each setting is on in some of these, and off in others.
    play_days(Mode::NewPlan, DayKind::WithIncidents, [1, 4, 6, 13, 14, 22, 25, 30, 57].into_iter()).await;
}

#[tokio::test]
async fn no_day_of_a_team_with_stacks_and_early_cancels_does_harm() {
    play_days(Mode::NewPlan, DayKind::WithStacks, [4, 6, 22].into_iter()).await;
}

async fn play_days(mode: Mode, kind: DayKind, usual_seeds: impl Iterator<Item = u64>) {
    let seeds: Vec<u64> =
        if std::env::var_os("PLANGATE_DEEP").is_some() { (0..320).collect() } else { usual_seeds.collect() };
    let mut played = Vec::new();
    let only = std::env::var("PLANGATE_SEED").ok();
    let named = only.as_ref().map(|seeds| seeds.split(',').map(|seed| seed.parse().unwrap()).collect());
    for seed in named.unwrap_or(seeds) {
        played.push((seed, Box::pin(play(seed, mode, kind, None)).await));
    }
    let harms: Vec<_> = played.iter().filter(|(_, result)| result.is_err()).collect();
    assert!(harms.is_empty(), "{harms:#?}");
    let least = if mode == Mode::OnMerge { played.len() } else { played.len() * 5 / 2 };
    assert!(only.is_some() || played.iter().flat_map(|(_, applies)| applies).sum::<usize>() > least, "{played:?}");
}

#[tokio::test]
async fn the_simulation_notices_each_protection_that_is_taken_out() {
    let stops = |causes: &'static [Cause], how| (Withheld::Stops(causes), Harm::StoppedUntold(how));
    'protections: for ((withheld, harm), first) in [
        // No run has older files, so a wrong order undoes nothing. It leaves a merge that is never applied.
        ((Withheld::Order, Harm::DeadEnd(String::new())), 128),
        ((Withheld::Reservations, Harm::UndoneBeforeItsMerge), 65),
        ((Withheld::Pushers, Harm::OwnCodeApproved), 352),
        (stops(&[Cause::RolledBack], Stopped::RolledBack), 422),
        (stops(&[Cause::Rejected, Cause::Canceled], Stopped::ByPerson), 704),
        (stops(&[Cause::MergeMissesRequirement], Stopped::Unreviewed), 2342),
        (stops(&[Cause::EarlierRunFailed, Cause::MergeFailedEarlier], Stopped::NotInStaging), 1838),
        ((Withheld::Interruptions, Harm::ReadersBlocked), 6),
        ((Withheld::BranchFacts, Harm::UnreviewedAutoApplied), 22),
        ((Withheld::OutsideWrites, Harm::UndoneUntold), 278),
        ((Withheld::Targets, Harm::UnreviewedAutoApplied), 198),
        ((Withheld::ReviewTimes, Harm::WithdrawnAutoApplied), 102),
    ] {
        let kind = match withheld {
            Withheld::BranchFacts | Withheld::OutsideWrites => DayKind::WithIncidents,
            Withheld::Targets | Withheld::ReviewTimes => DayKind::WithStacks,
            Withheld::Interruptions => DayKind::EndingKilled,
            _ => DayKind::Ordinary,
        };
        // The search begins at a seed that is known to show the harm. Seeds that differ by 32 have the same settings.
        for seed in (first..first + 32 * 60).step_by(32) {
            let found = Box::pin(play(seed, Mode::NewPlan, kind, Some(withheld))).await;
            if matches!((&found, &harm), (Err(Harm::DeadEnd(_)), Harm::DeadEnd(_))) || found.as_ref() == Err(&harm) {
                assert!(
                    Box::pin(play(seed, Mode::NewPlan, kind, None)).await.is_ok(),
                    "seed {seed} does harm with all protections"
                );
                println!("seed {seed} shows {harm:?}");
                continue 'protections;
            }
        }
        panic!("no day shows {harm:?} without {withheld:?}");
    }
}
