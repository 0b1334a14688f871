//! A heading claims only what holds for every workspace, and no failure hides what an earlier apply has done.

use plangate_api::{ChangeState, Checklist};
use plangate_base::purpose::PullRequestId;
use plangate_control::pull_requests::checklists::Checklists;
use plangate_control::workspaces::apply_history::ApplyHistory;
use plangate_records::run::Choice;

use super::interfaces::words;
use crate::tests::team::gate::Team;
use crate::tests::team::repository::Method;
use crate::tests::team::shop::{Line, shop_team};
use crate::tests::world::{ANA, APP, BILLING, BOB, CLEO, DAN, NETWORK, id, workspace};

const TWO_WORKSPACES: [Line<'static>; 2] = [(NETWORK, "size", "2"), (BILLING, "budget", "200")];
const FOUR_VALUES: [Line<'static>; 4] =
    [(BILLING, "alarm", "on"), (BILLING, "budget", "200"), (BILLING, "export", "on"), (BILLING, "report", "on")];

impl Team {
    /// The comment, the commit status and the card.
    async fn texts(&self, number: u64) -> [String; 3] {
        let comment = self.host.get().pull(number).shown.clone();
        let status = self.host.get().overall(number).summary.clone();
        [comment, status, self.card(number).await]
    }

    async fn assert_all_say(&self, number: u64, parts: &[&str]) {
        for text in self.texts(number).await {
            assert!(parts.iter().all(|part| words(&text).contains(&words(part))), "{parts:?} in {text}");
        }
    }

    /// Whether the comment and the card have a check mark in their headings.
    async fn check_marks(&self, number: u64) -> [bool; 2] {
        let [comment, _, card] = self.texts(number).await;
        [comment.contains("### ✅"), card.starts_with('✅')]
    }
}

#[tokio::test]
async fn a_pull_request_is_applied_only_when_each_workspace_is() {
    let mut team = shop_team(false).await;
    let number = team.lands_change(ANA, &TWO_WORKSPACES).await;
    assert!(team.decides_in(NETWORK, DAN, Choice::Approve).await);
    team.assert_all_say(number, &["applied in network, needs approval in billing"]).await;

    // The workspaces can post to different channels.
    let own_card = async |team: &Team| {
        let mut views = team.views(number).await;
        views.retain(|view| view.run.workspace == workspace(NETWORK));
        team.card_about(number, &views).await
    };
    let card = own_card(&team).await;
    assert!(!card.starts_with('✅') && card.contains("Not applied in 1 other workspace"), "{card}");

    assert!(team.decides_in(BILLING, DAN, Choice::Approve).await);
    let card = own_card(&team).await;
    assert!(card.starts_with('✅') && !card.contains("Not applied"), "{card}");
    assert_eq!(team.check_marks(number).await, [true; 2]);
}

#[tokio::test]
async fn a_rejected_change_that_is_reverted_is_not_applied() {
    for (is_before_merge, changes_more) in [(true, false), (false, false), (true, true), (false, true)] {
        let mut team = shop_team(false).await;
        let number = team.opens_change(ANA, &TWO_WORKSPACES).await;
        team.reviews(number, BOB).await;
        if !is_before_merge {
            team.merges(&[number], ANA, Method::Squash).await;
        }
        for (place, choice) in [(NETWORK, Choice::Approve), (BILLING, Choice::Reject)] {
            let run = team.run_for_merge(number, &workspace(place));
            team.decides_on(DAN, run, choice).await;
        }
        if is_before_merge {
            team.merges(&[number], ANA, Method::Squash).await;
        }
        team.assert_all_say(number, &["applied in network", "rejected in billing"]).await;
        assert!(!team.host.get().passes(number));

        // The revert, and a later change whose commit has both in its history.
        let revert = [(BILLING, "budget", "100"), (BILLING, "export", "on")];
        for lines in [&revert[..=usize::from(changes_more)], &[(BILLING, "alarm", "on")]] {
            team.lands_change(ANA, lines).await;
            while team.approves(DAN).await {}
            team.webhook(number).await;

            assert_eq!(team.value(BILLING, "budget"), "100");
            let texts = team.texts(number).await;
            assert_eq!(
                team.checklist(number).await,
                Checklist::from_steps(Vec::new(), ChangeState::Rejected),
                "{lines:?}: {texts:#?}"
            );
            assert_eq!(team.check_marks(number).await, [false; 2], "{texts:#?}");
            team.assert_all_say(number, &["applied in network", "rejected in billing"]).await;
            assert!(texts.iter().all(|text| !text.contains("Since then: applied.")), "{texts:#?}");

            // What the console's page reads.
            let stored = Checklists::load(&team.world.store, &PullRequestId { number, ..id() }).await.unwrap();
            let [network, billing] = [NETWORK, BILLING].map(|place| team.run_for_merge(number, &workspace(place)));
            let ending = stored.ending(&billing).unwrap();
            assert!(ending.contains(&format!("#{}", number + 1)), "{ending}");
            assert!(words(&texts[0]).contains(&words(ending)), "{ending}: {texts:#?}");
            assert_eq!(stored.ending(&network), None);
        }
    }
}

#[tokio::test]
async fn a_later_apply_counts_for_a_rejected_change_only_if_it_has_its_values() {
    for (line, state) in
        [((BILLING, "budget", "150"), ChangeState::Rejected), ((BILLING, "alarm", "on"), ChangeState::Applied)]
    {
        let mut team = shop_team(false).await;
        let number = team.lands_change(ANA, &[(BILLING, "budget", "200")]).await;
        assert!(team.decides_in(BILLING, DAN, Choice::Reject).await);
        team.lands_change(ANA, &[line]).await;
        while team.approves(DAN).await {}

        assert_eq!(team.value(BILLING, "budget") == "200", state == ChangeState::Applied);
        assert_eq!(team.checklist(number).await, Checklist::from_steps(Vec::new(), state));
        team.assert_same_everywhere(number, line.1).await;
    }
}

#[tokio::test]
async fn a_rejected_change_is_applied_only_when_all_of_it_is_shown_to_be() {
    let (revert, other) = ((BILLING, "budget", "100"), (BILLING, "report", "on"));
    for (case, line, state) in [
        ("partly reverted", revert, ChangeState::Rejected),
        ("partly reverted after a new plan", revert, ChangeState::Rejected),
        ("unreadable", other, ChangeState::Rejected),
        ("whole", other, ChangeState::Applied),
    ] {
        let mut team = shop_team(false).await;
        let number = team.lands_change(ANA, &FOUR_VALUES[..2]).await;
        let rejected = team.waiting_in(BILLING).await.unwrap();
        assert!(team.decides_in(BILLING, DAN, Choice::Reject).await);
        match case {
            "unreadable" => team.world.objects.replace(&rejected.projection.unwrap().object.key, b"lost"),
            "partly reverted after a new plan" => team.says(number, ANA, "plan").await,
            _ => {}
        }
        team.lands_change(ANA, &[line]).await;
        while team.approves(DAN).await {}
        team.webhook(number).await;

        assert_eq!(team.value(BILLING, "alarm"), "on", "{case}");
        assert_eq!(team.checklist(number).await, Checklist::from_steps(Vec::new(), state), "{case}");
        team.assert_same_everywhere(number, case).await;
        let [comment, ..] = team.texts(number).await;
        assert_eq!(comment.contains("may have made"), state == ChangeState::Rejected, "{case}: {comment}");
        assert!(!comment.contains("before it was applied"), "{case}: {comment}");
    }
}

#[tokio::test]
async fn what_has_become_of_a_rejected_change_outlasts_the_history_of_applies() {
    for (line, state) in
        [((BILLING, "budget", "150"), ChangeState::Rejected), ((BILLING, "alarm", "on"), ChangeState::Applied)]
    {
        let mut team = shop_team(false).await;
        let number = team.lands_change(ANA, &[(BILLING, "budget", "200")]).await;
        assert!(team.decides_in(BILLING, DAN, Choice::Reject).await);
        team.lands_change(ANA, &[line]).await;
        while team.approves(DAN).await {}
        for report in 0..20 {
            team.lands_change(ANA, &[(BILLING, "report", &report.to_string())]).await;
            while team.approves(DAN).await {}
        }
        team.webhook(number).await;

        assert_eq!(team.value(BILLING, "report"), "19");
        assert_eq!(team.checklist(number).await, Checklist::from_steps(Vec::new(), state));
    }
}

#[tokio::test]
async fn what_an_apply_has_done_stays_visible_until_one_succeeds() {
    for mishap in ["plan fails", "rejected", "canceled", "expired", "fails again"] {
        let mut team = shop_team(false).await;
        team.configures(BILLING, serde_json::json!({ "plan_expiry_seconds": 3600 })).await;
        team.fails_halfway(BILLING);
        let number = team.lands_change(ANA, &FOUR_VALUES).await;
        assert!(team.decides_in(BILLING, DAN, Choice::Approve).await);
        team.assert_all_say(number, &["2 of 4 done"]).await;
        assert!(team.texts(number).await.iter().all(|text| !text.contains("arlier appl")));

        team.estate_mut(BILLING).fails_plans = mishap == "plan fails";
        team.says(number, CLEO, "apply").await;
        team.estate_mut(BILLING).fails_plans = false;
        team.assert_all_say(number, &["2 of 4 done"]).await;
        match mishap {
            "rejected" => assert!(team.decides_in(BILLING, DAN, Choice::Reject).await),
            "canceled" => team.says(number, CLEO, "cancel").await,
            "expired" => team.waits(61).await,
            "fails again" => {
                team.fails_halfway(BILLING);
                assert!(team.decides_in(BILLING, DAN, Choice::Approve).await);
                team.assert_all_say(number, &["1 of 2 done"]).await;
            }
            _ => {}
        }
        assert!(team.checklist(number).await.state.is_failure() && !team.host.get().passes(number), "{mishap}");
        team.assert_all_say(number, &["2 of 4 done"]).await;
        let retry = team.views(number).await.pop().unwrap().run;
        assert_eq!(ApplyHistory::unfinished_before(&team.world.store, &retry).await.unwrap().len(), 1, "{mishap}");

        team.says(number, CLEO, "apply").await;
        assert!(team.decides_in(BILLING, DAN, Choice::Approve).await, "{mishap}");
        assert_eq!(team.check_marks(number).await, [true; 2], "{mishap}");
        assert!(team.texts(number).await.iter().all(|text| !text.contains("2 of 4")), "{mishap}");
        assert_eq!(ApplyHistory::unfinished_before(&team.world.store, &retry).await.unwrap(), [], "{mishap}");
    }
}

#[tokio::test]
async fn a_fix_whose_plan_fails_shows_the_failed_apply_and_another_workspace_does_not() {
    let mut team = shop_team(false).await;
    team.fails_halfway(BILLING);
    team.lands_change(ANA, &FOUR_VALUES).await;
    assert!(team.decides_in(BILLING, DAN, Choice::Approve).await);

    for (line, is_shown) in [((BILLING, "budget", "150"), true), ((APP, "image", "v2"), false)] {
        team.estate_mut(line.0).fails_plans = true;
        let number = team.opens_change(ANA, &[line]).await;
        let texts = team.texts(number).await;
        assert!(texts.iter().all(|text| text.contains("2 of 4 done") == is_shown), "{texts:#?}");
    }
}

#[tokio::test]
async fn a_failed_apply_advises_no_retry_that_would_apply_a_rejected_fix() {
    let mut team = shop_team(false).await;
    team.fails_halfway(BILLING);
    let failed = team.lands_change(ANA, &FOUR_VALUES).await;
    assert!(team.decides_in(BILLING, DAN, Choice::Approve).await);
    let has_retry = |checklist: Checklist| checklist.open().any(|step| step.comment.is_some());
    assert!(has_retry(team.checklist(failed).await));

    team.lands_change(ANA, &[(BILLING, "budget", "150")]).await;
    assert!(team.decides_in(BILLING, DAN, Choice::Reject).await);
    team.webhook(failed).await;
    assert_eq!(team.checklist(failed).await.state, ChangeState::ApplyFailed);
    assert!(!has_retry(team.checklist(failed).await), "{:#?}", team.texts(failed).await);
}
