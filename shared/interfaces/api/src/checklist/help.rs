//! "Why is my change waiting?": one entry for each step. The console serves it, and `make generate` writes it into the manual.

use plangate_base::display::capital;
use plangate_records::run::on_merge::{Outdated, ReviewGap};
use serde::Serialize;

use super::codes::StepCode;

/// What a step means, and how to take it. Names in its texts stand in backticks.
#[derive(Debug, Clone, Serialize)]
pub struct StepHelp {
    /// The step. Its code is the entry's anchor.
    pub code: StepCode,
    /// The state that the comment's heading names, and the step in a few words.
    pub title: String,
    /// Why the step is needed, and what to do. It introduces `cases`.
    pub text: String,
    /// The conditions or causes, of which the comment names the one that applies.
    pub cases: Vec<String>,
}

impl StepHelp {
    /// The title of the page.
    pub const TITLE: &str = "Why is my change waiting?";
    /// What stands before the entries.
    pub const INTRODUCTION: &str = "The heading of plangate's comment names the state of your change, and \"Next\" names the step \
        that it needs. Each step has an entry here.";

    /// The entries, in the order of the table of steps.
    pub fn all() -> Vec<Self> {
        StepCode::ALL.iter().copied().map(Self::new).collect()
    }

    fn new(code: StepCode) -> Self {
        let (step, advice) = advice(code);
        let text = format!("{} {advice}", code.meaning().trim());
        Self {
            code,
            title: format!("{}: {step}", code.state().in_words()),
            text: text.trim().to_owned(),
            cases: cases(code),
        }
    }
}

const fn advice(code: StepCode) -> (&'static str, &'static str) {
    match code {
        StepCode::Review => ("review the pull request", "A review approves the plan if all of this is true:"),
        StepCode::Approve => (
            "approve the plan",
            "Nobody can approve their own change. If the account of someone behind the change is not linked to a person in \
             plangate, two people must approve, because the only approver could own that account. A review is not enough if:",
        ),
        StepCode::MergeThenApprove => {
            ("merge, and then approve", "The first apply of a workspace without a baseline is the usual case.")
        }
        StepCode::MergeThenApply => ("merge, and then comment", ""),
        StepCode::Merge => (
            "merge",
            "The comment says who must not merge. With `reviewer_may_merge`, which the installer sets, the person who merges can \
             also approve if all of this is true:",
        ),
        StepCode::Apply => {
            ("propose the apply", "Comment `/plangate apply`, or `/plangate renew` for an expired plan.")
        }
        StepCode::FixPlan => (
            "fix the plan",
            "Press See why in Slack, or run `plangate log RUN`. Push a fix, or comment `/plangate plan` to try again.",
        ),
        StepCode::FixApply => (
            "fix or retry the apply",
            "Press See why in Slack, or run `plangate log RUN`. Open a pull request with a fix, or comment `/plangate apply`.",
        ),
        StepCode::ImportOrRename => (
            "import or rename",
            "Add an `import` block if this workspace should manage the existing resource. Otherwise give the new one another name.",
        ),
        StepCode::RemoveStateLock => (
            "remove the state lock",
            "Ask its holder first. Then comment `/plangate unlock WORKSPACE ID`, and have the removal approved. An approved plan \
             that still waits for the lock is then applied.",
        ),
        StepCode::MergeOrRevert => (
            "merge or revert a change from outside the branch",
            "To keep the change, merge a pull request that has it. To revert it, approve the plan of the branch.",
        ),
        StepCode::GrantPermission => (
            "allow an IAM action",
            "An administrator adds a policy that allows it to the role, and runs `plangate-install`. Then comment `/plangate plan`, \
             or `/plangate apply` after a failed apply.",
        ),
        StepCode::RemoveForbidden => {
            ("remove what is forbidden", "Change the configuration, or ask an administrator to change the policy.")
        }
        StepCode::Correct => (
            "correct the change",
            "A new commit ends a cancel. After a rejection, each plan with the rejected values needs more than a review.",
        ),
        StepCode::UpdateBranch => (
            "update the branch",
            "Update first, and then review the new plan. Whoever resolves a conflict becomes an author, and cannot approve.",
        ),
        StepCode::PlanAgain => (
            "plan again",
            "Before the merge, comment `/plangate plan`. After it, plangate plans again by itself, and the new plan needs its own \
             approval. These are the causes:",
        ),
        StepCode::RunJob => ("run the CI job", "Read the job's log, and run it again."),
        StepCode::FixChecks => (
            "fix the checks",
            "All CI checks of the last commit count, unless the workspace lists those that do in `pull_requests.checks`.",
        ),
        StepCode::MarkReady => ("mark it ready for review", "plangate then plans again."),
        StepCode::ChangeTarget => {
            ("change the target branch", "After the change, the pull request needs a new review.")
        }
        StepCode::MergeOther => (
            "merge another pull request",
            "If that one is closed, release its workspace with the comment `/plangate unlock`.",
        ),
        StepCode::AddApprover => (
            "add an approver",
            "An administrator adds one under `people` in `deploy.json`. If a merge has left too few, you can instead merge a \
             revert, and open a new pull request.",
        ),
        StepCode::Configure => ("configure plangate", "The comment names what an administrator has to change."),
        StepCode::LiftQuarantine => {
            ("lift the quarantine", "An administrator checks the workspace first. `plangate status` has the steps.")
        }
        StepCode::LiftFreeze => ("lift the freeze", "`plangate status` says who has frozen it, and why."),
        StepCode::WaitForPlan => ("wait for the plan", ""),
        StepCode::Wait => (
            "wait for a check or a run",
            "The change continues by itself once that has finished. The comment names it.",
        ),
        StepCode::WaitForApply => ("wait for the apply", ""),
        StepCode::SeeComment => ("read the comment", ""),
    }
}

fn cases(code: StepCode) -> Vec<String> {
    let owned = |cases: &[&str]| cases.iter().map(|case| (*case).to_owned()).collect();
    match code {
        StepCode::Review => owned(&[
            "The reviewer has write access and the `approve` permission, and has neither written nor pushed a commit of it.",
            "The review is of the latest commit, and still stands. Nobody has requested changes.",
            "The repository's code owner rules, rulesets and approval rules are satisfied.",
            "Nobody else has edited, hidden or deleted the comment. On GitLab, an emoji on it can count as an edit.",
            "No later plan of this commit has added a change or a finding. After such a plan, reviews count again from the next push.",
            "None of the causes in the next entry holds.",
        ]),
        StepCode::Approve => ReviewGap::ALL.iter().map(|gap| gap.meaning().trim().to_owned()).collect(),
        StepCode::Merge => owned(&[
            "The latest commit has an approving review.",
            "Another person whom plangate knows opened the pull request, and has the `propose` permission. On GitHub, it is enough \
             that such people pushed all its commits. A bot's update has its own conditions.",
            "The merge added no content. GitLab does not report who made a merge commit, so keep the merge request up to date there.",
        ]),
        StepCode::PlanAgain => {
            let explain =
                |cause: &Outdated| format!("{}. {}", capital(cause.clause()), remedy(*cause)).trim().to_owned();
            Outdated::ALL.iter().map(explain).collect()
        }
        _ => Vec::new(),
    }
}

/// How to avoid the second plan and its approval.
const fn remedy(cause: Outdated) -> &'static str {
    match cause {
        Outdated::Replaced | Outdated::Draft | Outdated::ReviewLapsed | Outdated::Upgraded => "",
        Outdated::Expired | Outdated::OtherSettings | Outdated::OtherPolicy | Outdated::OtherPlanFile => {
            "Plan again before the review."
        }
        Outdated::Unfinished => "Wait for the full plan. A partial one does not count.",
        Outdated::OtherFiles => {
            "Update the branch before the review. Build archives with fixed timestamps, commit `.terraform.lock.hcl`, pin modules, \
             and pass no commit ID or build number as a variable. If the upload has the whole repository, use `.terraformignore`."
        }
        Outdated::SameUploader => "Give each job its own IAM role.",
        Outdated::OtherOutputs => {
            "Apply dependencies first, and plan again. A plan with Terragrunt's mock outputs never counts."
        }
        Outdated::OtherState => "Update the branch. If it is up to date, plan again once the other change is applied.",
        Outdated::OtherChanges => {
            "Put manual changes into the code, and merge before the next deployment changes what the plan has read."
        }
    }
}
