//! A reconciliation of the pull request. It can begin at any time, because its events can be late or lost.
//!
//! One step lasts until its next write. A crash loses its copy of the record.

use plangate_records::run::lifecycle::Status;

use super::mistake::MergeMistake;
use super::search::Event;
use super::state::{Age, By, Kind, MAX_FINDINGS, Pass, Phase, Record, Run, Shown, Stage};
use super::steps::Steps;
use super::table::{Change, place, second_people};
use crate::checker::{Action, Class};

impl Steps<'_> {
    pub(super) fn reconciler(&mut self) {
        let mut next = Change { model: self.model, state: *self.state };
        let what = next.reconcile();
        self.out.push((Action { who: "reconciler", run: 0, what, class: Class::Plain }, next.state));
        if self.state.pass.is_some() {
            self.event(Event::ReconcilerCrash, ("reconciler", 0), "crashes", |next| next.pass = None);
        } else {
            self.event(Event::LateRead, ("reconciler", 0), "reads one write behind", |next| {
                let late_read = Some(next.earlier_facts.unwrap_or(next.forge.facts()));
                next.pass = Some(Pass { late_read, ..next.begin() });
            });
        }
    }
}

impl Change<'_> {
    /// Returns what it has written.
    fn reconcile(&mut self) -> &'static str {
        let pass = self.pass.take().unwrap_or_else(|| self.begin());
        let forge = self.forge;
        if let Some(facts) = pass.late_read {
            (self.forge.stage, self.forge.review) = (facts.stage, facts.review);
        }
        let what = self.write_next(pass);
        (self.forge.stage, self.forge.review) = (forge.stage, forge.review);
        what
    }

    fn write_next(&mut self, mut pass: Pass) -> &'static str {
        loop {
            let before = self.state;
            let (what, next) = match pass.phase {
                Phase::EndReplaced => ("end_replaced", self.end_replaced(&mut pass.record)),
                Phase::EndUnwanted => ("end_unwanted", self.end_unwanted(&mut pass.record)),
                Phase::Unlist => ("takes runs off the list", self.unlist(&pass.record)),
                Phase::RecordReviews => ("record_reviews", self.record_reviews(&mut pass.record)),
                Phase::Cancel => ("carries out a cancel", self.carry_out_cancels(&mut pass.record)),
                Phase::Verify => ("verify", self.verify(&pass)),
                Phase::Accept => ("accepts the merge", self.accept(&mut pass.record)),
                Phase::ProposeMerge => ("propose_merge", self.propose_merge(&mut pass)),
                Phase::ProposeFreshRun => ("proposes a fresh run", self.propose_fresh_run(&mut pass)),
                Phase::Comment => ("writes the comment", self.comment(&mut pass.record, pass.late_read.is_some())),
                Phase::Release => {
                    self.record = pass.record;
                    return "stores the record, and ends";
                }
            };
            pass.phase = next;
            if self.state != before {
                self.pass = Some(pass);
                return what;
            }
        }
    }

    /// `follow_renewals` and `complete_accepted`.
    fn begin(&self) -> Pass {
        let record = Record { newest: self.record.newest.map(|run| self.follow(run)), ..self.record };
        let is_replay = record.accepted.is_some();
        let phase = if is_replay { Phase::ProposeMerge } else { Phase::EndReplaced };
        Pass { phase, record, is_replay, late_read: None, is_withdrawn: self.is_withdrawn() }
    }

    fn follow(&self, run: u8) -> u8 {
        self.runs[usize::from(run)].fresh_run.map_or(run, |fresh| self.follow(fresh))
    }

    /// The run that stays, if `run` has ended because it has the same changes.
    fn kept(&self, run: u8) -> u8 {
        self.runs[usize::from(run)].kept_run.unwrap_or(run)
    }

    /// `unmerged::find`.
    fn listed(&self) -> impl DoubleEndedIterator<Item = usize> + use<> {
        let is_read = !self.workspace.has_other_mode || !self.made(MergeMistake::ListIsReadOnlyInThisMode);
        let is_listed = self.runs.map(|run| run.is_listed && is_read);
        (0..self.runs().len()).filter(move |run| is_listed[*run])
    }

    /// `run_for_merge`.
    fn run_for_merge(&self) -> Option<usize> {
        self.listed().rfind(|run| self.runs[*run].commit == self.forge.head)
    }

    /// The run that the merge has proposed.
    fn apply_of(&self, record: &Record) -> Option<usize> {
        record.newest.map(usize::from).filter(|run| !self.runs[*run].awaits_merge())
    }

    fn is_canceled(&self, record: &Record) -> bool {
        record.held_cancels & 1 << self.forge.head != 0
    }

    /// `ReportMismatch::Target`.
    fn has_mismatch(&self) -> bool {
        !self.is_merged() && self.forge.report.is_some_and(|report| report.target != self.forge.target)
    }

    fn end_replaced(&mut self, record: &mut Record) -> Phase {
        let forge = self.forge;
        let has_new_head = record.head != forge.head;
        let has_new_target = record.target != forge.target && !has_new_head;
        let is_just_merged = self.is_merged() && !record.is_merged;
        let is_closed = forge.stage == Stage::Closed;
        let reported =
            if self.is_merged() || self.has_mismatch() { None } else { forge.report.map(|report| report.run) };

        let is_replaced =
            is_closed || has_new_head || has_new_target || is_just_merged && self.made(MergeMistake::MergeIsANewCommit);
        let replaced = if is_replaced { record.newest } else { None };
        let closed = if is_closed { reported } else { None };
        for run in replaced.into_iter().chain(closed) {
            self.set_aside(run.into());
            self.cancel_if_open(run.into(), By::Gate);
        }

        // `determine_newest`.
        let is_new = (has_new_head || has_new_target || is_just_merged) && !is_closed;
        if self.apply_of(record).is_none() {
            record.newest = if is_new || self.has_mismatch() { reported } else { record.newest.max(reported) };
            record.newest = record.newest.map(|run| self.kept(run));
        }
        if has_new_head {
            record.shown = Shown::default();
        }
        (record.head, record.target, record.is_merged) = (forge.head, forge.target, self.is_merged());
        self.note_plan_for_merge(record);
        Phase::EndUnwanted
    }

    /// The run that the comment shows from now on.
    fn preview(&self, record: &Record) -> Option<u8> {
        let is_open = matches!(self.forge.stage, Stage::Open | Stage::Draft);
        record.newest.filter(|run| is_open && self.runs[usize::from(*run)].has_preview())
    }

    fn note_plan_for_merge(&self, record: &mut Record) {
        let is_new = |run: &u8| !record.shown.has_doubt && record.shown.run != Some(*run);
        let Some(run) = self.preview(record).filter(is_new) else { return };
        let text = |run: u8| self.runs[usize::from(run)].text();
        match record.shown.run {
            Some(before) if text(before) != text(run) && !self.made(MergeMistake::SeveralPlansLeaveNoDoubt) => {
                record.shown.has_doubt = true;
            }
            _ => record.shown = Shown { run: Some(run), ..Shown::default() },
        }
    }

    fn end_unwanted(&mut self, record: &mut Record) -> Phase {
        // `hold_withdrawals`.
        let before = record.held_cancels;
        if !self.made(MergeMistake::RejectionEndsOnlyItsRun) {
            for run in self.listed() {
                record.held_cancels |= u8::from(self.runs[run].is_withdrawn_before_merge()) << self.runs[run].commit;
            }
        }
        let is_new = self.is_canceled(record) && before & 1 << self.forge.head == 0;
        if is_new && let Some(apply) = self.apply_of(record) {
            self.cancel_if_open(self.follow(place(apply)).into(), By::Person);
        }
        if record.held_cancels != before && !self.made(MergeMistake::HeldCancelIsNotKept) {
            self.record = *record;
        }

        for run in self.listed() {
            if !self.is_wanted(record, run) && !self.made(MergeMistake::OnlyReportedRunsEnd) {
                self.set_aside(run);
            }
        }
        Phase::Unlist
    }

    /// `why_unwanted`.
    fn is_wanted(&self, record: &Record, run: usize) -> bool {
        let is_last = self.run_for_merge() == Some(run);
        let newest = record.newest.map(|newest| self.kept(newest));
        let may_be_kept = self.run_for_merge().map(|last| self.runs[last]).is_some_and(|last| {
            let is_compared = last.findings.is_some() || self.made(MergeMistake::RunEndsBeforeTheComparison);
            last.commit == self.runs[run].commit && !last.status.is_terminal() && !is_compared
        });
        let is_wanted = match self.forge.stage {
            Stage::Closed | Stage::Draft => false,
            Stage::Open => newest == Some(place(run)) || may_be_kept || (is_last && newest < Some(place(run))),
            Stage::Merged => is_last && !record.is_proposed,
        };
        is_wanted && !self.is_canceled(record) && !self.has_mismatch() && !self.workspace.has_other_mode
    }

    fn unlist(&mut self, record: &Record) -> Phase {
        let last = self.run_for_merge();
        for run in self.listed() {
            let one = self.runs[run];
            let is_settled = match one.kind {
                Kind::AwaitsMerge if one.is_withdrawn_before_merge() => record.held_cancels & 1 << one.commit != 0,
                Kind::AwaitsMerge => one.status.is_terminal() && last != Some(run),
                _ => true,
            };
            if one.kind == Kind::MergedPlan && !self.made(MergeMistake::MergeIsUnlistedBeforeItIsKept) {
                self.record = *record;
            }
            self.runs[run].is_listed = !is_settled;
        }
        Phase::RecordReviews
    }

    /// `approving_reviews`.
    fn is_reviewed(&self, shown: Shown, run: usize) -> bool {
        let is_later = |since| {
            self.forge.review.is_some_and(|review| review.at >= since || self.made(MergeMistake::EarlierReviewCounts))
        };
        let names_head = self.forge.review.is_some_and(|review| review.commit == self.forge.head)
            || self.made(MergeMistake::ReviewOfAnyCommitCounts);
        let is_edited = self.is_merged() && self.forge.is_edited && !self.made(MergeMistake::LastEditIsNotRead);
        let is_trusted = !self.workspace.has_other_mode && !self.runs[run].approvals.has_review_gap;
        shown.run == Some(place(run))
            && shown.since.is_some_and(is_later)
            && names_head
            && !shown.has_doubt
            && !is_edited
            && is_trusted
    }

    fn record_reviews(&mut self, record: &mut Record) -> Phase {
        let Some(run) = self.apply_of(record).or(self.run_for_merge()) else { return Phase::Cancel };
        let Run { status, approvals, .. } = self.runs[run];
        let is_reviewed = self.is_reviewed(record.shown, run);
        let has_lapsed = approvals.has_review && !is_reviewed && !self.made(MergeMistake::ReviewsAreFinalAtTheMerge);
        let is_spared = status == Status::Applying && self.made(MergeMistake::DismissalSparesAnOrderedApply);
        self.runs[run].truth.is_reviewed &= self.forge.review.is_some();
        if self.runs[run].collects_approvals() {
            self.runs[run].approvals.has_review = is_reviewed;
        } else if has_lapsed && self.runs[run].awaits_claim() && !is_spared && approvals.uses_review {
            self.replace_by_fresh_run(run, Status::Canceled);
            record.newest = Some(self.follow(place(run)));
        } else if has_lapsed && !is_spared {
            self.runs[run].approvals.has_review = false;
            self.runs[run].approvals.uses_review = false;
        }
        Phase::Cancel
    }

    /// `carry_out_held_cancels`, and `/plangate cancel`.
    fn carry_out_cancels(&mut self, record: &mut Record) -> Phase {
        let is_pending = self.apply_of(record).is_some_and(|run| !self.runs[run].status.is_terminal());
        let is_spared = is_pending && self.workspace.has_other_mode;
        if self.is_merged() && self.is_canceled(record) && !is_spared {
            self.withdraw_merge(record);
        }
        if self.forge.cancel.is_none() || record.has_read_cancel {
            return Phase::Verify;
        }

        record.has_read_cancel = true;
        if self.is_merged() {
            let is_done = self.withdraw_merge(record);
            self.truth.is_cancel_refused |= !is_done;
        } else {
            record.held_cancels |= 1 << self.forge.head;
            // After a late read, the merge may have proposed an apply already.
            let apply = if self.made(MergeMistake::CancelTrustsTheStage) { None } else { self.apply_of(record) };
            let collecting = record.newest.map(usize::from).filter(|run| self.runs[*run].collects_approvals());
            if let Some(run) = apply.or(collecting) {
                self.cancel_if_open(run, By::Person);
            }
        }
        Phase::Verify
    }

    /// Returns whether it was in time.
    fn withdraw_merge(&mut self, record: &mut Record) -> bool {
        if !self.made(MergeMistake::CancelMissesTheFreshRun) {
            record.newest = record.newest.map(|run| self.follow(run));
        }
        if let Some(run) = self.apply_of(record) {
            let status = self.runs[run].status;
            let is_spared = status == Status::Applying && self.made(MergeMistake::CancelSparesAnOrderedApply);
            if status == Status::Applied || is_spared {
                return false;
            }
            self.cancel_if_open(run, By::Person);
        }
        self.workspace.findings = MAX_FINDINGS;
        // A cancel that is read after a push counts for the new commit.
        self.truth.withdrawn_commits |= 1 << self.forge.head;
        (record.held_cancels, record.is_proposed) = (0, true);
        true
    }

    /// `verify`.
    fn verify(&mut self, pass: &Pass) -> Phase {
        if self.workspace.is_frozen {
            return Phase::Accept;
        }
        let is_due = |run: &usize| self.runs[*run].awaits_claim() && !self.runs[*run].is_verified;
        let Some(run) = self.apply_of(&pass.record).filter(is_due) else {
            return Phase::Accept;
        };
        if self.needs_check(run) {
            self.propose_check(run);
            return Phase::Accept;
        }

        let is_reviewed = self.forge.review.is_some_and(|review| review.texts == self.runs[run].text());
        let one = &mut self.runs[run];
        one.is_verified = true;
        one.truth.is_withdrawn |= pass.is_withdrawn;
        one.truth.is_reviewed = is_reviewed && one.kind == Kind::MergedPlan;
        Phase::Accept
    }

    /// `propose_for_merger`.
    fn accept(&mut self, record: &mut Record) -> Phase {
        if !self.is_merged() || self.forge.upload.is_none() || record.is_proposed {
            return Phase::Comment;
        }
        (record.is_proposed, record.accepted) = (true, Some(self.run_count));
        self.record = *record;
        Phase::ProposeMerge
    }

    /// `merged_plan` of the executor. Each attempt has to find the same run.
    fn merged_plan(&self, record: &Record) -> Option<usize> {
        let is_earlier =
            |run: usize| Some(place(run)) < record.accepted || self.made(MergeMistake::ReplayTakesALaterRun);
        self.listed().rfind(|run| self.runs[*run].commit == self.forge.head && is_earlier(*run))
    }

    fn propose_merge(&mut self, pass: &mut Pass) -> Phase {
        if second_people(&self.model.bounds, self) == 0 && !self.model.bounds.automatic {
            self.truth.is_given_up = true;
            return carried_out(pass, None);
        }
        let (Some(run), Some(upload)) = (self.merged_plan(&pass.record), self.forge.upload) else {
            return Phase::ProposeFreshRun;
        };

        // `obstacle` and `take_over`.
        let one = self.runs[run];
        let has_files = one.files == upload.files || self.made(MergeMistake::FilesAreNotCompared);
        let is_proven = !upload.has_same_uploader || self.made(MergeMistake::AnyUploaderCounts);
        if one.collects_approvals() && has_files && is_proven && !one.has_age(Age::Expired) {
            self.step(run, Status::Proposed);
            self.runs[run].kind = Kind::MergedPlan;
            if upload.has_other_merges && !self.made(MergeMistake::ReviewCoversOtherMerges) {
                self.runs[run].approvals.has_review_gap = true;
            }
        }
        if self.runs[run].kind == Kind::MergedPlan {
            return carried_out(pass, Some(self.follow(place(run))));
        }

        self.set_aside(run);
        self.cancel_if_open(run, By::Gate);
        if self.runs[run].is_withdrawn_before_merge() && !self.made(MergeMistake::MergeOverlooksTheRejection) {
            return carried_out(pass, None);
        }
        Phase::ProposeFreshRun
    }

    fn propose_fresh_run(&mut self, pass: &mut Pass) -> Phase {
        // The same request returns the same run.
        let is_fresh = |run: usize| self.runs().iter().any(|old| old.fresh_run == Some(place(run)));
        let known = (0..self.runs().len()).find(|run| self.runs[*run].kind == Kind::Ordinary && !is_fresh(*run));
        let mut new = Run::new(Kind::Ordinary, self.forge.head, self.forge.upload.map_or(0, |upload| upload.files));
        new.truth.follows = self.merged_plan(&pass.record).map(place);
        let run = known.map_or_else(|| self.open(new), place);
        carried_out(pass, Some(run))
    }

    /// `notice_edit`, the write, and `note_written`.
    fn comment(&mut self, record: &mut Record, is_late: bool) -> Phase {
        self.note_plan_for_merge(record);
        let is_unnoted = record.shown.since.is_none() && !record.shown.has_doubt;
        let Some(run) = self.preview(record).filter(|run| self.forge.shows != Some(*run) || is_unnoted) else {
            return Phase::Release;
        };
        record.shown.has_doubt |= self.forge.is_edited && !self.made(MergeMistake::EditIsOverwritten);
        if self.forge.is_edited || !self.made(MergeMistake::ShownPlanIsNotKept) {
            self.record = *record;
        }

        self.forge.writes += 1;
        (self.forge.shows, self.forge.is_edited) = (Some(run), false);
        self.truth.texts |= self.runs[usize::from(run)].text();

        // The response has the time of this write. A late read has that of the one before, or finds no comment.
        let is_behind = is_late && self.made(MergeMistake::TimeIsReadAfterTheWrite);
        record.shown.since.get_or_insert(self.forge.writes - u8::from(is_behind));
        record.shown.has_doubt |= is_late && self.made(MergeMistake::FirstNotFoundIsBelieved);
        Phase::Release
    }
}

/// The end of `execute`, with the run that the merge has proposed.
fn carried_out(pass: &mut Pass, run: Option<u8>) -> Phase {
    pass.record.newest = run.or(pass.record.newest);
    pass.record.accepted = None;
    if pass.is_replay { Phase::EndReplaced } else { Phase::Comment }
}
