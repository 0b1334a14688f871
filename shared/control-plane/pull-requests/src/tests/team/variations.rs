//! The review of a pull request stands for the approval of its run. Each test breaks one condition of that.

use plangate_auto_approval::is_auto_approved;
use plangate_base::digest::Digest;
use plangate_records::automated_review::Cause;
use plangate_records::automated_review::reviewed_plan::Doubt;
use plangate_records::failure::FailureReason;
use plangate_records::run::Choice;
use plangate_records::run::lifecycle::Status;
use plangate_records::settings::DocumentKind;
use serde_json::{Value, json};

use super::auto_approval::{auto_approval, releasing_team};
use super::cases::shows;
use super::gate::Team;
use super::repository::Method;
use crate::tests::world::{ANA, BOB, BOT, CLEO, DAN, EVE, STRANGER};

pub(super) fn accepts_reviewed_plans() -> Value {
    json!({ "automatic_approval": true, "reviewer": { "binding": "rules", "reviewed_plans": true } })
}

/// A team none of whose changes is routine. #1 is applied.
async fn team() -> Team {
    let mut team = releasing_team(false).await;
    team.configures(1, accepts_reviewed_plans()).await;
    team.is_routine = |_| false;
    team
}

pub(super) fn update(before: &str, after: &str, is_secret: bool) -> Value {
    let marks = json!({ "input": is_secret });
    json!({ "actions": ["update"], "before": { "input": before }, "after": { "input": after },
        "before_sensitive": marks, "after_sensitive": marks, "after_unknown": {} })
}

impl Team {
    /// From now on, the runner requires the signature of bob or cleo.
    pub(super) fn requires_signatures(&mut self) {
        let approvers = json!([
            { "person": "bob", "key": "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIMi+l5bua6MO+8WbyPuyswI5oUefifPCdFKtzlqSfN4U" },
            { "person": "cleo", "key": "ecdsa-sha2-nistp256 AAAAE2VjZHNhLXNoYTItbmlzdHAyNTYAAAAIbmlzdHAyNTYAAABBBGbvbB8Wvo255CLnlaZhnSVHfy6zFCTrSrYfj9ZDk3cdElJULdxqOpFrbVubxc1wCEbqmYOUrMVWmuAwAVnul1s=" },
        ]);
        self.signers =
            Some(json!({ "version": 1, "digest": Digest::of(b"list"), "required": 1, "approvers": approvers }));
    }

    /// From now on, each plan changes a visible value of an instance. Its key is the secret of an unchanged resource, or a name.
    pub(super) fn changes_an_instance(&mut self, has_secret_key: bool) {
        let secret = "walnut7-kettle-Orbit";
        let mut unchanged = update(secret, secret, true);
        unchanged["actions"] = json!(["no-op"]);
        self.service_change = Some(unchanged);
        let key = if has_secret_key { secret } else { "eu" };
        self.further_change = Some(json!({
            "address": format!("terraform_data.each[\"{key}\"]"), "mode": "managed", "type": "terraform_data",
            "change": update("a", "b", false),
        }));
    }

    pub(super) async fn reruns_job(&mut self, number: u64) {
        let head = self.host.get().pull(number).facts.head.clone();
        self.job(head, Some(number), None).await;
    }

    pub(super) fn edits_comment(&self, number: u64) {
        self.host.get().pull(number).last_edit.as_mut().unwrap().is_by_author = false;
    }

    /// Ana merges. Returns why the run waits for a person, or `None` if the review was its approval.
    async fn doubt_after_merge(&mut self, number: u64) -> Option<Doubt> {
        self.merges(&[number], ANA, Method::Squash).await;
        let run = self.last_production_run();
        assert_eq!(run.pull_request().unwrap().id.number, number);
        let review = run.review.as_ref().unwrap();
        let expected = if review.doubt.is_some() { Status::AwaitingApproval } else { Status::Applied };
        assert_eq!((run.status, review.reviewed_plan.is_some()), (expected, review.doubt.is_none()));
        review.doubt
    }
}

#[tokio::test]
async fn a_reviewed_plan_is_auto_approved_and_the_audit_log_names_it_with_its_review() {
    for (method, plans_once) in [(Method::Merge, true), (Method::Squash, false), (Method::Rebase, true)] {
        let mut team = team().await;
        team.plans_once = plans_once;
        let number = team.opens(ANA).await;
        shows(&team, number, "No second approval is expected if");
        let plan = team.world.runs().pop().unwrap();
        team.reviews(number, BOB).await;
        team.reruns_job(number).await;
        shows(&team, number, "No second approval is expected if `bob` does not merge");
        team.merges(&[number], ANA, method).await;

        let run = team.last_production_run();
        assert!(team.has_applied_main() && is_auto_approved(&run));
        shows(&team, number, "by bob in the pull request");
        let reviewed = run.review.unwrap().reviewed_plan.unwrap();
        assert_eq!((&reviewed.run, Some(&reviewed.commit)), (&plan.id, plan.commit()));
        assert_eq!(Vec::from_iter(reviewed.reviews.iter().map(|one| (one.person.as_str(), one.user))), [("bob", BOB)]);
    }
}

#[tokio::test]
async fn without_the_setting_or_with_a_finding_a_person_approves() {
    let mut without = team().await;
    without.configures(1, auto_approval(true)).await;
    without.lands(ANA, BOB).await;
    assert_eq!(without.waiting().await.unwrap().review.unwrap().doubt, None);

    let mut strict = team().await;
    let policy = json!({ "schema": "plangate.policy.v1", "max_changes": { "total": 0 } });
    strict.put(DocumentKind::Policy, "default", policy).await;
    let number = strict.reviewed_pull_request(ANA).await;
    shows(&strict, number, "Expect a second approval after the merge, because the plan has findings");
    strict.merges(&[number], ANA, Method::Squash).await;
    assert_eq!(strict.waiting().await.unwrap().review, None);
}

#[tokio::test]
async fn the_budget_and_the_pause_apply() {
    let mut spent = team().await;
    spent.configures(1, json!({ "automatic_approval_budget": { "changes": 1 } })).await;
    spent.lands(ANA, BOB).await;
    assert_eq!(spent.waiting().await.unwrap().review.unwrap().cause, Some(Cause::BudgetUsed));

    assert!(spent.decides(BOB, Choice::Reject).await);
    spent.configures(1, json!({ "automatic_approval_budget": { "changes": 100 } })).await;
    let number = spent.reviewed_pull_request(ANA).await;
    shows(&spent, number, "Expect a second approval");
    spent.merges(&[number], ANA, Method::Squash).await;
    assert_eq!(spent.waiting().await.unwrap().review, None);
}

#[tokio::test]
async fn a_state_that_changed_between_review_and_merge_needs_a_person() {
    let mut team = team().await;
    let number = team.reviewed_pull_request(ANA).await;
    // Two applies change the state and leave the same resources, so that the plan reads as before.
    let other = team.lands(CLEO, BOB).await;
    team.reverts(other).await;
    assert!(team.has_applied_main());
    team.webhook(number).await;
    shows(&team, number, "Expect a second approval");
    assert_eq!(team.doubt_after_merge(number).await, Some(Doubt::OtherState));
    shows(&team, number, "other-state");
}

#[tokio::test]
async fn other_files_settings_or_changes_need_a_person() {
    for expected in [Doubt::OtherBundle, Doubt::OtherSettings, Doubt::OtherChanges] {
        let mut team = team().await;
        let number = team.reviewed_pull_request(ANA).await;
        match expected {
            Doubt::OtherBundle => drop(team.host.get().pull(number).own.insert((ANA, 900))),
            Doubt::OtherSettings => team.configures(1, json!({ "parallelism": 3 })).await,
            _ => team.service_change = Some(update("changed by hand", "b", false)),
        }
        assert_eq!(team.doubt_after_merge(number).await, Some(expected));
    }
}

#[tokio::test]
async fn a_run_with_another_merge_needs_a_person_although_its_plan_was_reviewed() {
    let mut team = team().await;
    let first = team.reviewed_pull_request(CLEO).await;
    team.edits_comment(first);
    team.merges(&[first], CLEO, Method::Squash).await;
    team.waits(61).await;
    let second = team.reviewed_pull_request(ANA).await;
    assert_eq!(team.doubt_after_merge(second).await, Some(Doubt::OtherMerge));
}

#[tokio::test]
async fn a_redacted_change_needs_a_person() {
    for (is_secret, expected) in [(true, Some(Doubt::Redacted)), (false, None)] {
        let mut team = team().await;
        team.service_change = Some(update("old-password-1", "new-password-2", is_secret));
        let number = team.reviewed_pull_request(ANA).await;
        shows(
            &team,
            number,
            if is_secret { "Expect a second approval after" } else { "No second approval is expected" },
        );
        assert_eq!(team.doubt_after_merge(number).await, expected);
    }
}

#[tokio::test]
async fn a_redacted_instance_key_needs_a_person() {
    for (has_secret_key, expected) in [(true, Some(Doubt::Redacted)), (false, None)] {
        let mut team = team().await;
        team.changes_an_instance(has_secret_key);
        let number = team.reviewed_pull_request(ANA).await;
        assert_eq!(team.doubt_after_merge(number).await, expected);
    }
}

#[tokio::test]
async fn a_review_does_not_stand_for_a_signature() {
    for is_signed in [true, false] {
        let mut team = team().await;
        let number = team.reviewed_pull_request(ANA).await;
        if is_signed {
            team.requires_signatures();
        }
        team.merges(&[number], ANA, Method::Squash).await;

        let run = team.last_production_run();
        let expected = if is_signed { Status::AwaitingApproval } else { Status::Applied };
        assert_eq!((run.status, run.decision.is_none()), (expected, is_signed));
    }
}

#[tokio::test]
async fn all_plans_of_the_commit_are_the_pipelines_and_the_same_until_a_new_commit() {
    for (case, expected) in
        [("by hand", Doubt::NotThePipelinesPlan), ("plan", Doubt::NotThePipelinesPlan), ("other", Doubt::SeveralPlans)]
    {
        for has_new_commit in [false, true] {
            let mut team = team().await;
            let number = team.opens(ANA).await;
            match case {
                "plan" => team.says(number, ANA, "plan").await,
                "by hand" => team.planner = "cleo",
                _ => team.service_change = Some(update("a", "harmless", false)),
            }
            team.reruns_job(number).await;
            (team.planner, team.service_change) = ("pipeline", None);
            team.reruns_job(number).await;
            if has_new_commit {
                team.pushes(number, ANA).await;
            }
            team.reviews(number, BOB).await;
            assert_eq!(team.doubt_after_merge(number).await, (!has_new_commit).then_some(expected), "{case}");
        }
    }
}

#[tokio::test]
async fn a_commit_from_before_the_setting_or_one_that_comes_back_needs_a_person() {
    let mut late = team().await;
    late.configures(1, auto_approval(true)).await;
    let number = late.opens(ANA).await;
    late.configures(1, accepts_reviewed_plans()).await;
    late.reruns_job(number).await;
    late.reviews(number, BOB).await;
    assert_eq!(late.doubt_after_merge(number).await, Some(Doubt::NotRecorded));

    let mut team = team().await;
    let number = team.opens(ANA).await;
    let first = team.host.get().pull(number).clone();
    team.pushes(number, ANA).await;
    *team.host.get().pull(number) = first;
    team.reruns_job(number).await;
    team.reviews(number, BOB).await;
    assert_eq!(team.doubt_after_merge(number).await, Some(Doubt::NotRecorded));
}

#[tokio::test]
async fn a_plan_that_does_not_fit_into_the_comment_needs_a_person() {
    let mut team = team().await;
    let lines = Vec::from_iter((0..2_500).map(|line| format!("line {line} of a long list of settings")));
    team.service_change = Some(update("", &lines.join("\n"), false));
    let number = team.reviewed_pull_request(ANA).await;
    shows(&team, number, "Expect a second approval");
    assert_eq!(team.doubt_after_merge(number).await, Some(Doubt::NotShown));
}

#[tokio::test]
async fn a_review_from_before_the_plan_counts_only_when_it_is_given_again() {
    for reviews_again in [false, true] {
        let mut team = team().await;
        let number = team.host.get().open(ANA);
        team.host.get().push(number, ANA);
        team.reviews(number, BOB).await;
        team.reruns_job(number).await;
        shows(&team, number, "unless an approver reviews now");
        if reviews_again {
            team.reviews(number, BOB).await;
        }
        assert_eq!(team.doubt_after_merge(number).await, (!reviews_again).then_some(Doubt::ReviewedEarlier));
    }
}

#[tokio::test]
async fn a_review_in_the_same_second_as_the_plan_is_too_early() {
    for (seconds, expected) in [(0, Some(Doubt::ReviewedEarlier)), (1, None)] {
        let mut team = team().await;
        let number = team.opens(ANA).await;
        let shown_at = team.host.get().pull(number).last_edit.unwrap().at;
        team.reviews(number, BOB).await;
        team.host.get().pull(number).approved_at = Some(shown_at.plus_seconds(seconds));
        assert_eq!(team.doubt_after_merge(number).await, expected);
    }
}

#[tokio::test]
async fn an_edit_by_someone_else_needs_a_person_even_after_plangate_has_overwritten_it() {
    let mut team = team().await;
    let number = team.opens(ANA).await;
    team.edits_comment(number);
    team.reviews(number, BOB).await;
    assert!(team.host.get().pull(number).last_edit.unwrap().is_by_author);
    assert_eq!(team.doubt_after_merge(number).await, Some(Doubt::CommentEdited));
}

#[tokio::test]
async fn only_the_review_of_a_person_who_could_approve_the_run_counts() {
    for reviewer in [EVE, STRANGER, BOT] {
        let mut team = team().await;
        let number = team.opens(ANA).await;
        team.reviews(number, reviewer).await;
        shows(&team, number, "Expect a second approval");
        assert_eq!(team.doubt_after_merge(number).await, Some(Doubt::NotAnApprover), "{reviewer}");
    }

    let mut team = team().await;
    let number = team.reviewed_pull_request(ANA).await;
    team.merges(&[number], DAN, Method::Squash).await;
    assert_eq!(team.waiting().await.unwrap().review.unwrap().doubt, Some(Doubt::NotAnApprover));
}

#[tokio::test]
async fn a_workspace_that_requires_no_review_still_needs_one_for_this() {
    let mut team = team().await;
    let rules = json!({ "repository": "github.com/Acme/shop", "propose_on_merge": true, "require": [] });
    team.configures(1, json!({ "pull_requests": rules })).await;
    let number = team.reviewed_pull_request(ANA).await;
    team.host.get().pull(number).changes_requested = true;
    assert_eq!(team.doubt_after_merge(number).await, Some(Doubt::NotReviewed));
}

#[tokio::test]
async fn the_approval_lapses_with_what_it_rests_on() {
    for case in ["nothing", "review", "permission", "comment", "setting", "access"] {
        let mut team = team().await;
        let rules = json!({ "repository": "github.com/Acme/shop", "propose_on_merge": true, "require": [] });
        team.configures(1, json!({ "pull_requests": rules })).await;
        let number = team.approved_release_waits().await;
        match case {
            "review" => team.host.get().pull(number).approval = None,
            "permission" => team.may_approve("bob", false).await,
            "comment" => team.edits_comment(number),
            "setting" => team.configures(1, auto_approval(true)).await,
            "access" => drop(team.host.get().without_access.insert(BOB)),
            _ => {}
        }
        team.forge_returns().await;
        let failure = team.last_production_run().failure.map(|failure| failure.reason);
        let holds = case == "nothing";
        assert_eq!(
            (team.has_applied_main(), failure),
            (holds, (!holds).then_some(FailureReason::ApprovalsLapsed)),
            "{case}"
        );
    }
}
