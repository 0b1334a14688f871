//! Reads "Next" wherever people do, and takes a step by its code and its comment, never by its wording.

use plangate_api::{AdvisedWorkspace, Checklist, ProblemKind, Role, RunView, Step, StepCode, StepKind};
use plangate_base::ids::{Person, RunId};
use plangate_base::purpose::PullRequestId;
use plangate_control::advice::{Audience, checklist};
use plangate_control::documents::known_workspace;
use plangate_control::pull_requests::checklists::Checklists;
use plangate_control::pull_requests::records;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Choice, Run};

use super::Day;
use super::judge::{Harm, needs_credentials};
use super::troubles::EDITED_BY_HAND;
use crate::tests::team::checklists::interfaces;
use crate::tests::team::repository::Method;
use crate::tests::team::shop::{Change, Line, PLACES};
use crate::tests::team::witness::PEOPLE;
use crate::tests::world::{ANA, BOB, DAN, id, name, workspace};

#[derive(Debug, Clone, PartialEq, Eq)]
enum Source {
    Comment,
    Status,
    /// The message about this drift check.
    News(RunId),
}

/// A step, and what it is about.
#[derive(Debug, Clone)]
pub(super) struct Advice {
    source: Source,
    step: Step,
    number: Option<u64>,
    places: Vec<u8>,
}

impl Advice {
    /// The comment that takes the step, and its pull request. Without one, any merged pull request takes it.
    fn comment(&self) -> Option<(Option<u64>, &str)> {
        match self.step.commands.iter().find(|one| one.action == StepKind::Comment) {
            Some(one) => Some((one.pull_request.as_ref().map(|id| id.number), one.command.as_deref()?)),
            None => Some((self.number, self.step.comment.as_deref()?)),
        }
    }
}

fn place_of(run: &Run) -> u8 {
    PLACES.into_iter().find(|place| workspace(*place) == run.workspace).unwrap()
}

fn accounts(people: &[Person]) -> Vec<u64> {
    PEOPLE.iter().filter(|(_, name)| people.iter().any(|one| one.as_str() == *name)).map(|(id, _)| *id).collect()
}

impl Day {
    async fn reads_advice(&mut self) -> Vec<Advice> {
        let mut all = Vec::new();
        let numbers = Vec::from_iter(self.team.host.get().pulls.keys().copied());
        for number in numbers {
            let (checklist, mut runs) = self.comment_in(number).await;
            let Some(step) = checklist.first_open().cloned() else { continue };
            runs.retain(|run| {
                step.workspaces.is_empty() || step.workspaces.iter().any(|one| one == interfaces::name(run))
            });
            let places = runs.iter().map(place_of).collect();
            all.push(Advice { source: Source::Comment, step, number: Some(number), places });
        }

        for place in PLACES {
            // A stop asks for nothing. It only marks the plans that may bring its change back.
            let problems = self.team.problems_in(DAN, &[workspace(place)]).await;
            for problem in problems.into_iter().filter(|problem| problem.kind != ProblemKind::Stop) {
                let number = problem.pull_request.map(|id| id.number);
                all.extend(problem.next.map(|step| Advice {
                    source: Source::Status,
                    step,
                    number,
                    places: vec![place],
                }));
            }
        }

        for run in self.team.world.runs() {
            if run.drift.as_ref().is_some_and(|drift| drift.is_news()) && !self.news.contains_key(&run.id) {
                let (source, places) = (Source::News(run.id.clone()), vec![place_of(&run)]);
                let step = self.step_in_slack(&run).await;
                self.news.insert(run.id, step.map(|step| Advice { source, step, number: None, places }));
            }
        }
        all.extend(self.news.values().flatten().cloned());
        all
    }

    /// The checklist of a pull request's comment, and the runs in its rows. The views lack the plans without changes.
    async fn comment_in(&self, number: u64) -> (Checklist, Vec<Run>) {
        let mut views = self.team.views(number).await;
        let stored = Checklists::load(&self.team.world.store, &PullRequestId { number, ..id() }).await.unwrap();
        for (id, place) in stored.runs() {
            let run = self.team.run(id).await;
            if let Some(checklist) = stored.of(&run).cloned() {
                views.retain(|view| view.run.workspace != *place);
                views.push(RunView { checklist: Some(checklist), ..run.into() });
            }
        }
        let each = Vec::from_iter(views.iter().map(RunView::to_checklist));
        let checklist = Checklist::combine(views.iter().map(|view| interfaces::name(&view.run)).zip(&each));
        (checklist, views.into_iter().map(|view| view.run).collect())
    }

    async fn step_in_slack(&self, run: &Run) -> Option<Step> {
        let (store, now) = (&self.team.world.store, self.team.world.now());
        let workspace = AdvisedWorkspace::new(&run.workspace, &known_workspace(store, &run.workspace).await.unwrap());
        Box::pin(checklist(store, &workspace, run, Audience::Channel, now)).await.unwrap()?.first_open().cloned()
    }

    fn any_merge(&mut self) -> u64 {
        let pulls = self.team.host.get().pulls.clone();
        let merged = Vec::from_iter(pulls.into_values().filter(|pull| pull.facts.merged_as.is_some()));
        self.random.choice(merged).unwrap().facts.number
    }

    /// Somebody takes one of the steps that are advised now. Returns whether there was any.
    pub(super) async fn follows_one(&mut self) -> Result<bool, Harm> {
        self.notes_approved_runs().await;
        self.judge_step().await?;
        let mut all = self.reads_advice().await;
        if let Some(advice) = all.iter().find(|one| needs_credentials(&one.step)) {
            self.harm(Harm::NeedsCredentials, format!("{advice:?}"))?;
        }
        if (all.is_empty() || self.random.u8(..3) == 0) && self.finishes_applies().await {
            return Ok(true);
        }
        if all.is_empty() {
            return Ok(false);
        }

        self.random.shuffle(&mut all);
        for advice in all.iter().filter(|one| one.step.role != Role::Nobody) {
            if let Source::News(run) = &advice.source {
                self.news.insert(run.clone(), None);
            }
            let Advice { source, step, number, places } = advice;
            let names = Vec::from_iter(places.iter().map(|place| name(*place)));
            self.tell(format!("{source:?} of {number:?} {names:?}: {} ({})", step.code, step.action));
            if Box::pin(self.takes(advice)).await {
                // Without a webhook, people see that nothing happens, and give it time.
                if self.team.loses_webhooks {
                    self.team.waits(5).await;
                }
                return Ok(true);
            }
            self.tell("  there is nothing to do");
        }

        let awaited = Vec::from_iter(all.iter().map(|one| (one.number, &one.step.action)));
        self.tell(format!("five minutes pass: {awaited:?}"));
        self.team.waits(5).await;
        Ok(true)
    }

    /// Returns false if people have done that already.
    async fn takes(&mut self, advice: &Advice) -> bool {
        let Advice { step, number, .. } = advice;
        let open = number.filter(|number| self.team.host.get().pull(*number).facts.is_open);
        match (step.code, open) {
            (StepCode::Approve, _) => return self.decides(advice).await,
            (StepCode::Review, Some(number)) => {
                let by = self.random.choice(accounts(&step.people)).unwrap_or(DAN);
                self.team.reviews(number, by).await;
            }
            (code, Some(number)) if code.is_merge() => {
                let excluded = accounts(&step.excluded);
                let able = Vec::from_iter(PEOPLE.into_iter().filter(|(id, _)| !excluded.contains(id)));
                let (by, _) = self.random.choice(able).unwrap();
                self.merges(number, by).await;
            }
            (StepCode::UpdateBranch, Some(number)) => {
                let author = self.team.host.get().pull(number).facts.author.id;
                self.team.host.get().update_branch(number, author);
                self.team.reruns_job(number).await;
            }
            (StepCode::RunJob, Some(number)) => self.team.reruns_job(number).await,
            (StepCode::Correct, Some(number)) => self.corrects_or_closes(number).await,
            (StepCode::Correct, None) if let Some(number) = number => return self.reverts(*number).await,
            (StepCode::MergeOther, None) => return self.reverts_rejected(advice.places[0]).await,
            (StepCode::MergeOrRevert | StepCode::Correct, _) => {
                let keeps = self.random.bool();
                if !keeps && self.undoes(advice).await {
                    return true;
                }
                return self.commits_outside_changes(advice.places[0]).await || self.undoes(advice).await;
            }
            (StepCode::FixApply, _) if self.random.u8(..3) == 0 => {
                let value = self.new_value();
                let fix = self.opens(&[(advice.places[0], &format!("fix_{value}"), "on")]).await;
                self.team.reviews(fix, BOB).await;
                self.merges(fix, ANA).await;
            }
            _ => return self.comments(advice).await,
        }
        true
    }

    pub(super) async fn merges(&mut self, number: u64, by: u64) {
        self.notes_approved_runs().await;
        let method = self.random.choice([Method::Squash, Method::Merge]).unwrap();
        self.team.merges(&[number], by, method).await;
    }

    /// Drops a change from outside, with the step's comment or with the step that follows it.
    async fn undoes(&mut self, advice: &Advice) -> bool {
        if let (Source::Comment, Some(number), None) = (&advice.source, advice.number, advice.comment()) {
            let (checklist, _) = self.comment_in(number).await;
            let Some(step) = checklist.open().find(|step| step.code != advice.step.code).cloned() else { return false };
            self.tell(format!("  instead: {} ({})", step.code, step.action));
            return step.role != Role::Nobody && Box::pin(self.takes(&Advice { step, ..advice.clone() })).await;
        }
        self.comments(advice).await
    }

    async fn comments(&mut self, advice: &Advice) -> bool {
        let Some((number, comment)) = advice.comment() else { return false };
        let number = number.unwrap_or_else(|| self.any_merge());
        let excluded = accounts(&advice.step.excluded);
        let by = PEOPLE.into_iter().map(|(id, _)| id).find(|id| !excluded.contains(id)).unwrap();
        self.team.says(number, by, comment.strip_prefix("/plangate ").unwrap()).await;

        let record = records::find(&self.team.world.store, &PullRequestId { number, ..id() }).await.unwrap();
        self.tell(format!("  #{number}: {comment}: {:?}", record.answers.last().map(|answer| &answer.text)));
        true
    }

    async fn decides(&mut self, advice: &Advice) -> bool {
        let is_meant = |run: &Run| {
            let number = run.pull_request_id().map(|id| id.number);
            run.status == Status::AwaitingApproval
                && advice.places.contains(&place_of(run))
                && (run.unlocks() || advice.number.map_or(!run.awaits_merge(), |meant| number == Some(meant)))
        };
        let runs = self.team.open_runs().await.into_iter().filter(is_meant);
        let Some(run) = runs.max_by_key(Run::unlocks) else { return false };

        let (place, changes) = (place_of(&run), self.team.changes_of(&run).await);
        let by = self.random.choice(accounts(&advice.step.people)).unwrap_or(DAN);
        let rejects = !run.unlocks() && self.to_reject.contains(&place);
        let choice = if rejects { Choice::Reject } else { Choice::Approve };
        let what =
            Vec::from_iter(changes.iter().map(|one| format!("{} {:?} -> {:?}", one.name, one.before, one.after)));
        self.tell(format!("  account {by}: {choice:?} {} in {}: {}", run.id, name(place), what.join(", ")));

        let is_taken = self.team.decides_on(by, run, choice).await;
        if rejects && is_taken {
            self.to_reject.remove(&place);
            self.rejected.extend(changes.into_iter().map(|change| (place, change)));
        }
        true
    }

    async fn corrects_or_closes(&mut self, number: u64) {
        let pull = self.team.host.get().pull(number).clone();
        if self.random.bool() {
            let edit = self.team.host.get().edits[pull.own.first().unwrap().1].clone();
            let place = PLACES.into_iter().find(|place| workspace(*place) == edit.workspace).unwrap();
            let value = self.new_value();
            self.team.pushes_change(number, pull.facts.author.id, &[(place, &edit.name, &value)]).await;
        } else {
            self.team.host.get().pull(number).facts.is_open = false;
            self.team.webhook(number).await;
        }
    }

    /// Merges a revert of the rejected values that the main branch still has. Returns whether it has any.
    async fn reverts_rejected(&mut self, place: u8) -> bool {
        let main = self.team.main_says(place);
        let is_left = |(at, change): &(u8, Change)| *at == place && main.get(&change.name) == change.after.as_ref();
        let left = Vec::from_iter(self.rejected.iter().filter(|one| is_left(one)).map(|(_, change)| change.clone()));
        let lines = left.iter().map(|change| (place, &*change.name, change.before.as_deref().unwrap_or_default()));
        self.merges_reviewed(&Vec::from_iter(lines)).await
    }

    /// Merges what laptops and hands have changed in a workspace. Returns whether the main branch has lacked any of it.
    async fn commits_outside_changes(&mut self, place: u8) -> bool {
        let (cloud, main) = (self.team.estate_in(place).cloud.clone(), self.team.main_says(place));
        let is_from_outside = |resource: &str, value: &str| {
            resource == EDITED_BY_HAND || self.hotfixes.contains(&(place, resource.to_owned(), value.to_owned()))
        };
        let kept = cloud
            .iter()
            .filter(|(resource, value)| main.get(*resource) != Some(value) && is_from_outside(resource, value));
        let lines = Vec::from_iter(kept.map(|(resource, value)| (place, resource.as_str(), value.as_str())));
        self.merges_reviewed(&lines).await
    }

    /// Returns whether there was anything to merge.
    async fn merges_reviewed(&mut self, lines: &[Line<'_>]) -> bool {
        if lines.is_empty() {
            return false;
        }
        let number = self.opens(lines).await;
        self.team.reviews(number, BOB).await;
        self.merges(number, ANA).await;
        true
    }
}
