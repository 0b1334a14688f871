//! What people, jobs and the clock do.

use plangate_records::run::lifecycle::Status;

use super::mistake::MergeMistake;
use super::search::Event;
use super::state::{
    ANA, Age, BOB, By, CAROL, COMBINED_FILES, Check, FORGED_FILES, Kind, Lock, MAX_FINDINGS, MAX_JOBS, Report, Review,
    Run, Stage, Staging, Upload,
};
use super::steps::Steps;
use super::table::{Change, second_people};
use crate::checker::Class;

/// What a comment says after somebody else has edited it. No plan has this bit.
const FORGED_TEXT: u16 = 1 << 15;

impl Steps<'_> {
    /// What happens on the forge.
    pub(super) fn pull_request(&mut self) {
        let forge = self.state.forge;
        let (ana, bob) = (("ana", 0), ("bob", 0));
        match forge.stage {
            Stage::Open => {
                self.add(bob, "reviews", Class::Person, |next| {
                    next.forge.review = Some(Review { at: forge.writes, commit: forge.head, texts: next.truth.texts });
                });
                if let Some(commit) = forge.head.checked_sub(1) {
                    self.event(Event::ReviewOfOldCommit, bob, "reviews the commit before", |next| {
                        next.forge.review = Some(Review { at: forge.writes, commit, texts: 0 });
                    });
                }
                self.add(ana, "merges", Class::Person, |next| next.merge());
                self.event(Event::MergeByReviewer, bob, "merges", |next| {
                    next.merge();
                    next.forge.is_merged_by_reviewer = true;
                });
                self.event(Event::Push, ana, "pushes", |next| {
                    next.forge.head += 1;
                    (next.forge.review, next.forge.report, next.forge.unsent_report) = (None, None, None);
                    next.forge.is_job_due = true;
                    next.truth.texts &= FORGED_TEXT * u16::from(forge.is_edited);
                });
                self.event(Event::NewTarget, ana, "changes the target", |next| next.forge.target += 1);
                self.event(Event::Close, ana, "closes", |next| next.forge.stage = Stage::Closed);
                self.event(Event::Draft, ana, "makes it a draft", |next| next.forge.stage = Stage::Draft);
            }
            Stage::Draft => self.add(ana, "marks it as ready", Class::Person, |next| {
                (next.forge.stage, next.forge.is_job_due) = (Stage::Open, true);
            }),
            Stage::Closed => self.add(ana, "reopens", Class::Person, |next| next.forge.stage = Stage::Open),
            Stage::Merged if self.state.is_applied() => return,
            Stage::Merged => {}
        }
        if forge.review.is_some() {
            self.event(Event::Dismissal, bob, "dismisses the review", |next| next.forge.review = None);
        }
        self.event(Event::CommentEdit, ana, "edits plangate's comment", |next| {
            next.forge.is_edited = true;
            next.truth.texts |= FORGED_TEXT;
        });
        if forge.cancel.is_none() {
            self.event(Event::CancelComment, bob, "comments `/plangate cancel`", |next| {
                next.forge.cancel = Some(forge.head)
            });
        }
    }

    pub(super) fn jobs(&mut self) {
        let (state, forge) = (self.state, self.state.forge);
        let job = ("job", state.runs().len());
        let has_room = state.runs().iter().filter(|run| run.kind != Kind::Ordinary).count() < MAX_JOBS;
        if has_room && !state.workspace.has_other_mode && !state.is_applied() {
            if forge.is_job_due {
                self.add(job, "proposes", Class::Plain, |next| next.propose(forge.head));
            } else {
                self.event(Event::NewPlan, job, "proposes again", |next| next.propose(forge.head));
            }
            self.event(Event::ForgedBundle, job, "proposes other files", |next| next.propose(FORGED_FILES));
        }
        if let Some(report) = forge.unsent_report {
            self.add(("job", report.run.into()), "reports", Class::Plain, |next| {
                (next.forge.report, next.forge.unsent_report) = (Some(report), None);
            });
        }

        if state.is_merged() && forge.upload.is_none() {
            let job = ("job of the branch", 0);
            let usual = Upload { files: forge.head, has_same_uploader: false, has_other_merges: false };
            let upload = |upload| move |next: &mut Change<'_>| next.forge.upload = Some(upload);
            self.add(job, "uploads", Class::Plain, upload(usual));
            self.event(
                Event::OtherFiles,
                job,
                "uploads newer files",
                upload(Upload { files: COMBINED_FILES, ..usual }),
            );
            self.event(
                Event::OtherMerge,
                job,
                "uploads two merges",
                upload(Upload { has_other_merges: true, ..usual }),
            );
            for files in [forge.head, FORGED_FILES] {
                let own = Upload { files, has_same_uploader: true, ..usual };
                self.event(Event::SameUploader, ("job", 0), "uploads for the branch", upload(own));
            }
        }
    }

    /// What people and the clock do to one run.
    pub(super) fn decisions(&mut self, run: usize) {
        let (state, one) = (self.state, self.state.runs[run]);
        if one.status == Status::AwaitingApproval && !one.has_age(Age::Expired) {
            let allowed = if state.workspace.is_frozen { 0 } else { second_people(&self.model.bounds, state) };
            for (who, person) in
                [("bob", BOB), ("carol", CAROL)].into_iter().filter(|(_, person)| allowed & person != 0)
            {
                self.add((who, run), "approves", Class::Person, |next| next.approve(run, person));
            }
            if one.awaits_merge() {
                self.event(Event::OwnApproval, ("ana", run), "approves", |next| next.approve(run, ANA));
            }
            self.event(Event::Rejection, ("bob", run), "rejects", |next| {
                next.note_rejection(run);
                next.terminate(run, Status::Rejected);
            });
        }
        if one.awaits_claim() {
            self.event(Event::Rejection, ("bob", run), "rejects after the approval", |next| {
                next.note_rejection(run);
                if !next.made(MergeMistake::LateRejectionIsOnlyRecorded) {
                    next.cancel_if_open(run, By::Person);
                }
            });
        }

        let is_repeated =
            one.cancel == Some(By::Gate) && self.model.mistake == Some(MergeMistake::OutdatedRunCanBeCanceled);
        if is_repeated || (one.cancel.is_none() && !one.status.is_terminal()) {
            self.event(Event::Cancel, ("bob", run), "cancels", |next| {
                next.note_withdrawal(run);
                next.cancel_if_open(run, By::Person);
            });
        }

        if one.plan.is_none() || one.status.is_terminal() {
            return;
        }
        self.event(Event::Expiry, ("clock", run), "the plan expires", |next| {
            next.runs[run].plan.iter_mut().for_each(|plan| plan.age = Age::Expired);
        });
        if one.kind != Kind::Ordinary {
            self.event(Event::ForgedPlanFile, ("another plan", run), "forges the plan file", |next| {
                next.runs[run].plan.iter_mut().for_each(|plan| plan.is_forged = true);
            });
        }
    }

    /// What happens outside plangate and the forge.
    pub(super) fn cloud_and_clock(&mut self) {
        if self.state.is_applied() {
            return;
        }

        let on_call = ("on-call", 0);
        self.event(Event::CloudChange, on_call, "changes a resource of the plan", |next| next.workspace.cloud += 1);
        self.event(Event::Drift, on_call, "changes another resource", |next| next.workspace.has_drift = true);
        self.event(Event::TimePasses, ("clock", 0), "ten minutes pass", |next| next.pass_time());
    }

    /// What happens to the workspace, and to the one before it.
    pub(super) fn workspace(&mut self) {
        let now = self.state.workspace;
        let (other, admin, staging) = (("another run", 0), ("administrator", 0), ("staging", 0));
        if now.lock == Lock::OtherApply {
            self.add(other, "has applied", Class::Plain, |next| {
                next.workspace.state += 1;
                next.workspace.recorded_state = next.workspace.state;
                next.grant_to_next();
            });
        }
        if now.is_frozen {
            self.add(admin, "lifts the freeze", Class::Time, |next| {
                next.workspace.is_frozen = false;
                if now.lock == Lock::Free {
                    next.grant_to_next();
                }
            });
        }
        if self.state.is_applied() {
            return;
        }

        if now.lock == Lock::Free && !now.is_frozen {
            self.event(Event::OtherApply, other, "takes the lock", |next| next.workspace.lock = Lock::OtherApply);
        }
        self.event(Event::OutsideApply, admin, "changes the state", |next| next.workspace.state += 1);
        self.event(Event::NewSettings, admin, "changes the settings", |next| next.workspace.settings += 1);
        self.event(Event::OtherMode, admin, "sets `after-merge`", |next| {
            next.workspace.settings += 1;
            next.workspace.has_other_mode = true;
        });
        self.event(Event::Freeze, admin, "freezes", |next| {
            next.workspace.is_frozen = true;
            let recalls = !next.made(MergeMistake::FreezeLeavesTheClaim);
            next.runs.iter_mut().for_each(|run| run.is_recalled |= recalls && run.status == Status::Applying);
        });
        if now.findings < MAX_FINDINGS {
            self.event(Event::Finding, other, "is withdrawn", |next| next.workspace.findings += 1);
        }

        if self.state.record.is_proposed && matches!(now.staging, Staging::Open | Staging::Outdated) {
            let success = if now.staging == Staging::Open { Staging::Succeeded } else { Staging::FreshRunSucceeded };
            self.add(staging, "succeeds", Class::Plain, |next| next.workspace.staging = success);
            self.event(Event::OutdatedStaging, staging, "gets a fresh run", |next| {
                next.workspace.staging = Staging::Outdated
            });
            self.event(Event::FailedStaging, staging, "fails", |next| {
                (next.workspace.staging, next.truth.is_given_up) = (Staging::Failed, true);
            });
        }
    }
}

impl Change<'_> {
    fn pass_time(&mut self) {
        self.truth.old_cloud = self.workspace.cloud;
        let runs_out = !self.made(MergeMistake::CheckLastsForever);
        for run in self.runs.iter_mut().filter(|run| !run.status.is_terminal()) {
            if let Some(plan) = run.plan.as_mut().filter(|plan| plan.age == Age::New) {
                plan.age = Age::OlderThanTenMinutes;
            }
            if run.check == Some(Check::Passed) && runs_out {
                run.check = None;
            }
        }
    }

    fn propose(&mut self, files: u8) {
        // Only a finished plan of an open pull request is kept.
        self.truth.is_disturbed |= self.run_count > 0 && (self.is_merged() || !self.runs[0].collects_approvals());
        let run = self.open(Run::new(Kind::AwaitsMerge, self.forge.head, files));
        self.forge.is_job_due = false;
        self.forge.unsent_report = (!self.is_merged()).then_some(Report { run, target: self.forge.target });
    }

    /// Only the report of the target branch counts from here on.
    fn merge(&mut self) {
        (self.forge.stage, self.forge.report, self.forge.unsent_report) = (Stage::Merged, None, None);
        self.forge.is_job_due = false;
        self.truth.merged_cloud = self.workspace.cloud;
        // The merge does not wait for the comparison of a second plan.
        self.truth.is_disturbed |= self.runs().iter().skip(1).any(|run| run.status <= Status::Evaluating);
        self.truth.was_approved = self.are_enough(self.runs[0].approvers());
    }

    /// `decide_with`.
    fn approve(&mut self, run: usize, person: u8) {
        let one = &mut self.runs[run];
        one.approvals.given |= person;
        // An approval takes the place of the same person's review.
        one.approvals.uses_review &= person != BOB;
        one.truth.saw[person.trailing_zeros() as usize] = one.findings;
        let decides = !self.runs[run].awaits_merge() || self.made(MergeMistake::ApprovalDecidesAtOnce);
        if decides && self.are_enough(self.runs[run].approvers()) {
            self.step(run, Status::Approved);
        }
    }

    fn note_rejection(&mut self, run: usize) {
        self.note_withdrawal(run);
        self.truth.is_rejected = true;
        if !self.made(MergeMistake::RejectionHoldsOnlyForItsCommit) {
            self.workspace.findings = MAX_FINDINGS.min(self.workspace.findings + 1);
        }
    }

    fn note_withdrawal(&mut self, run: usize) {
        self.runs[run].truth.is_withdrawn = true;
        self.truth.withdrawn_commits |= 1 << self.runs[run].commit;
    }
}
