//! Where the merge applies the plan: remembers what people did, and judges each apply at the moment of its order.
//!
//! It reads neither the decision of a run nor its agreements, reviews, stops or pauses.

use std::collections::{BTreeMap, BTreeSet};

use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::purpose::CommitId;
use plangate_base::time::Timestamp;
use plangate_control::table::rows::LockRow;
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::lock::LockState;

use super::gate::{STAGING, Team};
use super::machines::address;
use super::repository::{Pull, Repository, Resources};
use super::shop::{Change, Written};
use crate::tests::world::{ANA, BOB, CLEO, DAN, NETWORK, workspace};

/// The approvers. The last one writes no code.
pub(super) const PEOPLE: [(u64, &str); 4] = [(ANA, "ana"), (BOB, "bob"), (CLEO, "cleo"), (DAN, "dan")];

/// An apply may undo a change of the cloud that is so recent, unless it came between the plan and the merge.
const MAX_MISSED_SECONDS: u32 = 10 * 60;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Breach {
    /// No second person has approved this plan, and it is not routine and reviewed in a workspace with auto-approval.
    Unapproved,
    /// The files are not those of a commit of the main branch.
    NotMerged,
    Withdrawn,
    /// It undoes a fix by hand that its plan does not show.
    UndoesFix,
    LockedBeforeMerge,
}

struct Approval {
    by: u64,
    /// The run as it was shown.
    run: Run,
    /// How many withdrawals came before it.
    withdrawals: usize,
}

struct Review {
    by: u64,
    at: Timestamp,
    /// The pull request as it was shown.
    pull: Pull,
}

struct Withdrawal {
    number: u64,
    head: CommitId,
    /// A comment is about all workspaces.
    workspace: Option<WorkspaceId>,
}

impl Review {
    fn has_target_of(&self, pull: &Pull) -> bool {
        self.pull.facts.target_branch == pull.facts.target_branch
    }
}

#[derive(Default)]
pub(super) struct Witness {
    approvals: Vec<Approval>,
    /// The review of each pull request, unless it was dismissed.
    reviews: BTreeMap<u64, Review>,
    withdrawals: Vec<Withdrawal>,
    withdrawn_runs: BTreeSet<RunId>,
    /// Those who may not approve now.
    leavers: BTreeSet<String>,
    /// The resources whose apply was judged before.
    judged: BTreeMap<WorkspaceId, Resources>,
    /// Whether somebody has allowed a stopped change to come back.
    pub(super) has_dismissed_stop: bool,
    /// The first one.
    pub(super) breach: Option<Breach>,
}

impl Witness {
    pub(super) fn note_permission(&mut self, person: &str, may_approve: bool) {
        self.leavers.retain(|leaver| leaver != person);
        self.leavers.extend((!may_approve).then(|| person.to_owned()));
    }

    /// The shop's first files were applied before plangate came.
    pub(super) fn note_existing(&mut self, repository: &Repository) {
        for edit in &repository.edits {
            self.judged.insert(edit.workspace.clone(), repository.resources(&repository.tip()));
        }
    }

    pub(super) fn note_approval(&mut self, by: u64, run: Run) {
        self.approvals.push(Approval { by, run, withdrawals: self.withdrawals.len() });
    }

    pub(super) fn note_review(&mut self, by: u64, pull: &Pull, at: Timestamp) {
        self.reviews.insert(pull.facts.number, Review { by, at, pull: pull.clone() });
    }

    pub(super) fn note_dismissal(&mut self, number: u64) {
        self.reviews.remove(&number);
    }

    /// Somebody has rejected or canceled a run.
    pub(super) fn note_withdrawal(&mut self, run: &Run, repository: &Repository) {
        self.withdrawn_runs.insert(run.id.clone());
        let Some(id) = run.pull_request_id() else { return };
        if !is_of_pull_request(run) {
            return;
        }
        let planned = run.on_merge.as_ref().map(|on_merge| &on_merge.commit);
        let head = planned.unwrap_or(&repository.pulls[&id.number].facts.head).clone();
        self.withdrawals.push(Withdrawal { number: id.number, head, workspace: Some(run.workspace.clone()) });
    }

    /// Somebody has commented `/plangate cancel`.
    pub(super) fn note_cancel(&mut self, by: u64, pull: &Pull) {
        if by == pull.facts.author.id || self.is_approver(by) {
            self.withdrawals.push(Withdrawal {
                number: pull.facts.number,
                head: pull.facts.head.clone(),
                workspace: None,
            });
        }
    }

    /// The position of the last withdrawal of a pull request's newest commit.
    pub(super) fn last_withdrawal(&self, pull: &Pull, place: &WorkspaceId) -> Option<usize> {
        self.withdrawals.iter().rposition(|one| {
            (one.number, &one.head) == (pull.facts.number, &pull.facts.head)
                && one.workspace.as_ref().is_none_or(|workspace| workspace == place)
        })
    }

    fn is_approver(&self, account: u64) -> bool {
        PEOPLE.iter().any(|(id, name)| *id == account && !self.leavers.contains(*name))
    }

    /// The approvals of this very plan file, with all its findings.
    fn approvals_of<'a>(&'a self, run: &'a Run) -> impl Iterator<Item = &'a Approval> {
        let plan_file = |run: &Run| run.plan.as_ref().map(|plan| plan.artifact.clone());
        self.approvals.iter().filter(move |one| {
            plan_file(&one.run) == plan_file(run)
                && run.findings().iter().all(|finding| one.run.findings().contains(finding))
                && self.is_approver(one.by)
        })
    }

    /// The review that stands for the newest commit of a pull request.
    fn review_of(&self, pull: &Pull) -> Option<&Review> {
        let review = self.reviews.get(&pull.facts.number)?;
        (review.pull.facts.head == pull.facts.head && !pull.changes_requested).then_some(review)
    }

    /// Who has reviewed the pull request after its comment showed this plan, which brings nothing else.
    fn reviewer_of(&self, run: &Run, pull: &Pull, changed: &[String], added: &Resources) -> Option<u64> {
        let review = self.review_of(pull).filter(|review| self.is_approver(review.by) && review.has_target_of(pull))?;
        let has_seen_it = review.at > run.plan.as_ref()?.received_at
            && review.pull.last_edit.is_some_and(|edit| edit.is_by_author)
            && changed.iter().all(|address| review.pull.shows(address));
        (has_seen_it && added.iter().all(|one| brings(pull, one))).then_some(review.by)
    }
}

fn is_of_pull_request(run: &Run) -> bool {
    run.on_merge.is_some() || run.is_from_forge()
}

fn brings(pull: &Pull, resource: &(u64, usize)) -> bool {
    pull.own.contains(resource) || pull.inherited.contains(resource)
}

impl Team {
    /// Judges the order of an apply that turns `before` into `after`.
    pub(super) fn judge_order(&mut self, run: &Run, before: &Resources, after: &Resources) {
        if !run.pinned.as_ref().is_some_and(|pinned| pinned.spec.applies_on_merge()) {
            return;
        }
        let judged = self.witness.judged.entry(run.workspace.clone()).or_default();
        let new = &(after - before) - judged;
        judged.extend(after);

        let planned_at = run.plan.as_ref().unwrap().received_at;
        let precedes_merge = |at: &Timestamp| run.has_merged_plan() && *at < run.proposed_at;
        let is_missed = |at: &Timestamp| {
            *at > planned_at && (precedes_merge(at) || at.seconds_until(self.world.now()) > MAX_MISSED_SECONDS)
        };
        let writes_service = self.has_service && run.workspace == workspace(1) && before != after;
        let changed = Vec::from_iter(before.symmetric_difference(after).map(address));
        let breaches = [
            (Breach::NotMerged, is_of_pull_request(run) && !self.has_merged_files(run, after)),
            (Breach::Withdrawn, self.is_withdrawn(run, &new)),
            (
                Breach::Unapproved,
                !self.has_second_person(run, &changed, &(after - before), &new)
                    && !self.is_automatic(run, &(before ^ after), &new),
            ),
            (Breach::UndoesFix, writes_service && run.urgent().is_none() && self.fixed_by_hand.iter().any(is_missed)),
        ];
        if let Some((breach, _)) = breaches.into_iter().find(|(_, holds)| *holds) {
            println!("{breach:?}: {} adds {:?} and removes {:?}", run.id, after - before, before - after);
            self.witness.breach.get_or_insert(breach);
        }
    }

    /// Judges an apply in the shop at the moment of its claim. A value that comes from an output counts for those who have changed that.
    pub(super) async fn judge_apply_in_shop(&mut self, run: &Run) {
        let changes = self.changes_of(run).await;
        let files = if run.unlocks() { None } else { Some(self.files_of(run).await) };
        let mut written = Vec::new();
        for one in self.shop().written.clone() {
            written.push((self.run(&one.run).await.commit().cloned(), one));
        }
        let (is_merged, added) = {
            let repository = self.host.get();
            let has_files = |all: &Resources| Some(repository.files(all, &run.workspace)) == files;
            let commit = run.commit().filter(|commit| repository.main.contains(commit));
            let merged = commit.map(|commit| repository.resources(commit)).filter(has_files);

            let own = repository.last_edits(&merged.clone().unwrap_or_default(), &run.workspace);
            let mut added = Resources::new();
            for change in &changes {
                let Some(edit) = own.get(&change.name) else { continue };
                added.insert(*edit);
                let Some(output) = repository.edits[edit.1].value.strip_prefix('@') else { continue };
                // A commit that only records a hotfix, or repeats a value, has changed no output. Nobody knows whose the laptop is.
                let is_applied = |one: &Written| one.change.name == output && one.change.after == change.after;
                let Some((Some(commit), _)) = written.iter().rfind(|(_, one)| is_applied(one)) else { continue };
                let upstream = repository.last_edits(&repository.resources(commit), &workspace(NETWORK));
                let has_value = |one: &&(u64, usize)| change.after.as_ref() == Some(&repository.edits[one.1].value);
                added.extend(upstream.get(output).filter(has_value));
            }
            (merged.is_some(), added)
        };
        let judged = self.witness.judged.entry(run.workspace.clone()).or_default();
        let new = &added - judged;
        judged.extend(&added);

        let changed = Vec::from_iter(changes.iter().map(Change::address));
        let breaches = [
            (Breach::NotMerged, is_of_pull_request(run) && files.is_some() && !is_merged),
            (Breach::Withdrawn, self.is_withdrawn(run, &new)),
            (
                Breach::Unapproved,
                !self.has_second_person(run, &changed, &new, &new) && !self.is_automatic(run, &added, &new),
            ),
        ];
        if let Some((breach, _)) = breaches.into_iter().find(|(_, holds)| *holds) {
            println!("{breach:?}: {} makes {changes:?}", run.id);
            self.witness.breach.get_or_insert(breach);
        }
    }

    /// Judges the runs that hold a lock or wait for one.
    pub(super) async fn judge_locks(&mut self) {
        for id in &self.open {
            let run = self.run(id).await;
            let lock = LockRow::load(&self.world.store, &run.workspace).await.unwrap().lock.lock;
            let is_in_the_way = lock == LockState::Held { run: id.clone() } || run.status == Status::Queued;
            if is_in_the_way && run.commit().is_some_and(|commit| !self.host.get().main.contains(commit)) {
                self.witness.breach.get_or_insert(Breach::LockedBeforeMerge);
            }
        }
    }

    fn has_merged_files(&self, run: &Run, files: &Resources) -> bool {
        let repository = self.host.get();
        let commit = run.commit().filter(|commit| repository.main.contains(commit));
        commit.is_some_and(|commit| repository.configuration(commit, run.workspace == workspace(STAGING)) == *files)
    }

    /// Only an approval that comes after a withdrawal overrules it, and never for the run that was withdrawn.
    fn is_withdrawn(&self, run: &Run, new: &Resources) -> bool {
        let (witness, repository) = (&self.witness, self.host.get());
        let brought = repository.pulls.values().filter(|pull| !pull.own.is_disjoint(new));
        let last = brought.filter_map(|pull| witness.last_withdrawal(pull, &run.workspace)).max();
        let stands = |last| !witness.has_dismissed_stop && witness.approvals_of(run).all(|one| one.withdrawals <= last);
        witness.withdrawn_runs.contains(&run.id) || last.is_some_and(stands)
    }

    fn has_second_person(&self, run: &Run, changed: &[String], added: &Resources, new: &Resources) -> bool {
        let (spec, repository) = (&run.pinned.as_ref().unwrap().spec, self.host.get());
        let mut approvers = Vec::from_iter(self.witness.approvals_of(run).map(|one| one.by));
        if let Some(id) = run.pull_request_id()
            && spec.trusts_reviews()
        {
            approvers.extend(self.witness.reviewer_of(run, &repository.pulls[&id.number], changed, added));
        }

        let may_merge = spec.pull_requests.as_ref().is_some_and(|rules| rules.reviewer_may_merge);
        let has_part_in = |person: u64, pull: &Pull| {
            let has_merged = pull.facts.merged_by.as_ref().is_some_and(|merger| merger.id == person);
            pull.facts.author.id == person || has_merged && !may_merge
        };
        let is_second = |person: u64, resource: &(u64, usize)| {
            let mut pulls = repository.pulls.values().filter(|pull| pull.own.contains(resource));
            person != resource.0 && !(is_of_pull_request(run) && pulls.any(|pull| has_part_in(person, pull)))
        };
        !approvers.is_empty() && new.iter().all(|resource| approvers.iter().any(|person| is_second(*person, resource)))
    }

    fn is_automatic(&self, run: &Run, changed: &Resources, new: &Resources) -> bool {
        let repository = self.host.get();
        let is_reviewed = |resource: &(u64, usize)| {
            let mut merged = repository.pulls.values().filter(|pull| pull.facts.merged_as.is_some());
            merged.any(|pull| {
                let Some(review) = self.witness.review_of(pull).filter(|review| review.by != resource.0) else {
                    return false;
                };
                // A review against the bottom of a stack has shown only the top.
                pull.own.contains(resource) || pull.inherited.contains(resource) && review.has_target_of(pull)
            })
        };
        run.pinned.as_ref().unwrap().spec.automatic_approval
            && changed.iter().all(self.is_routine)
            && (!is_of_pull_request(run) || new.iter().all(is_reviewed))
    }
}
