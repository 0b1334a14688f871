//! A team of two reviews, merges and approves the updates of a dependency bot.

use plangate_git_hosts::TargetChange;
use plangate_records::settings::DocumentKind;
use serde_json::{Value, json};

use super::cases::{has, shows};
use super::gate::{STAGING, Team};
use super::repository::Method;
use crate::tests::world::{ANA, BOB, BOT, CLEO, EVE, RENOVATE, STRANGER, spec};

/// The rules of a new workspace, or of one from before bots could be merged.
pub(super) fn merge_rules(has_opted_in: bool) -> Value {
    json!({ "propose_on_merge": true, "reviewer_may_merge": true, "reviewer_may_merge_bots": has_opted_in })
}

/// Ana and Bob, who have applied #1. `hides_merges` makes the forge behave like GitLab.
async fn team_of_two(rules: Value, hides_merges: bool) -> Team {
    let mut team = Team::new(rules).await;
    team.host.get().hides_merges = hides_merges;
    team.adds_account("renovate", RENOVATE, true).await;
    for person in ["cleo", "dan"] {
        team.may_approve(person, false).await;
    }
    team.lands(ANA, BOB).await;
    assert!(team.approves(BOB).await);
    team
}

impl Team {
    /// Somebody pushes a commit that names the bot as its author. Only the forge's record of pushes has their account.
    async fn pushes_as_bot(&mut self, number: u64, by: u64) {
        self.host.get().push(number, RENOVATE);
        let head = self.host.get().pull(number).facts.head.clone();
        self.host.get().pull(number).pushers.insert(head, by);
        self.reruns_job(number).await;
    }

    async fn reviewed_by_bob(&mut self, author: u64) -> u64 {
        let number = self.opens(author).await;
        self.reviews(number, BOB).await;
        number
    }
}

#[tokio::test]
async fn the_reviewer_merges_and_approves_an_update_only_where_the_workspace_has_opted_in() {
    let alone = json!({ "propose_on_merge": true, "reviewer_may_merge_bots": true });
    for (rules, is_free) in [(merge_rules(true), true), (merge_rules(false), false), (alone, false)] {
        for hides_merges in [false, true] {
            let mut team = team_of_two(rules.clone(), hides_merges).await;
            let number = team.opens(RENOVATE).await;
            // The bot brings its branch up to date.
            team.pushes(number, RENOVATE).await;
            assert_eq!(team.bob_merges(number).await, is_free, "{rules} {hides_merges}");
            assert_eq!((team.approves(BOB).await, team.has_applied_main()), (is_free, is_free));
            assert!(is_free || team.approves(ANA).await && team.has_applied_main());
        }
    }
}

#[tokio::test]
async fn the_merger_counts_unless_the_forge_proves_that_only_the_registered_bot_has_pushed() {
    let cases =
        ["pushed", "forged", "overwritten", "other bot", "unlisted", "retargeted", "fork", "removed", "content"];
    for (case, hides_merges) in cases.into_iter().flat_map(|case| [(case, false), (case, true)]) {
        let mut team = team_of_two(merge_rules(true), hides_merges).await;
        team.may_approve("cleo", true).await;
        let number = team.opens(RENOVATE).await;
        match case {
            "pushed" => team.pushes(number, ANA).await,
            "forged" => team.pushes_as_bot(number, BOB).await,
            "overwritten" => {
                team.pushes_as_bot(number, BOB).await;
                team.pushes(number, RENOVATE).await;
            }
            "other bot" => team.pushes_as_bot(number, BOT).await,
            "unlisted" => team.host.get().pull(number).pushed.clear(),
            "retargeted" => {
                let change = TargetChange { at: team.world.now(), from: "bobs-branch".to_owned() };
                team.host.get().pull(number).target_changes.push(change);
            }
            "fork" => team.host.get().pull(number).facts.is_from_fork = true,
            "removed" => team.removes("renovate").await,
            // Only where merges look like pushes can one have further content.
            _ if hides_merges => drop(team.host.get().pull(number).own.insert((RENOVATE, 900))),
            _ => continue,
        }
        assert!(!team.bob_merges(number).await, "{case} {hides_merges}");
        assert!(!team.approves(BOB).await && !team.has_applied_main(), "{case} {hides_merges}");
    }
}

#[tokio::test]
async fn a_bot_proposes_only_what_its_merger_could() {
    let mut team = team_of_two(merge_rules(true), false).await;
    let number = team.reviewed_by_bob(RENOVATE).await;
    team.merges(&[number], EVE, Method::Squash).await;
    team.says(number, RENOVATE, "apply").await;
    assert!(team.world.applies().len() == 1 && !team.host.get().passes(number));

    // One account proposes a merge everywhere.
    let mut mixed = team_of_two(merge_rules(true), false).await;
    mixed.adds_staging(merge_rules(false)).await;
    let number = mixed.opens(RENOVATE).await;
    assert!(!mixed.bob_merges(number).await);
    assert!(!mixed.approves(BOB).await && mixed.approves(ANA).await);
    assert!(!mixed.approves(BOB).await && mixed.approves(ANA).await && mixed.has_applied_main());

    mixed.configures(STAGING, json!({ "pull_requests": spec(STAGING, &merge_rules(true))["pull_requests"] })).await;
    let number = mixed.opens(RENOVATE).await;
    assert!(mixed.bob_merges(number).await);
}

#[tokio::test]
async fn the_status_of_an_unregistered_bot_waits_until_it_is_registered_or_enough_people_can_approve() {
    for remedy in ["register", "add an approver"] {
        let mut team = team_of_two(merge_rules(true), false).await;
        let number = team.reviewed_by_bob(STRANGER).await;
        assert!(!team.host.get().passes(number));
        has(&team.host.get().status(number), "register the account");
        shows(&team, number, "account-9");
        shows(&team, number, "a bot under `bots`");

        match remedy {
            "register" => team.adds_account("dependabot", STRANGER, true).await,
            _ => team.may_approve("cleo", true).await,
        }
        team.webhook(number).await;
        assert!(team.host.get().passes(number), "{remedy}");
        team.merges(&[number], BOB, Method::Squash).await;
        if remedy == "register" {
            assert!(team.approves(BOB).await);
        } else {
            assert!(!team.approves(BOB).await && !team.approves(ANA).await);
            assert!(team.approves(CLEO).await);
        }
        assert!(team.has_applied_main(), "{remedy}");
    }
}

#[tokio::test]
async fn the_advice_frees_a_team_that_has_merged_for_an_unregistered_bot() {
    let mut team = team_of_two(merge_rules(true), false).await;
    let number = team.reviewed_by_bob(STRANGER).await;
    team.merges(&[number], BOB, Method::Squash).await;
    shows(&team, number, "a bot under `bots`");
    assert!(team.waiting().await.is_none() && !team.host.get().passes(number));

    team.adds_account("dependabot", STRANGER, true).await;
    team.says(number, BOB, "apply").await;
    assert!(team.approves(ANA).await && team.has_applied_main());
}

#[tokio::test]
async fn the_status_waits_while_the_policy_needs_more_people_than_are_left() {
    let mut team = team_of_two(merge_rules(true), false).await;
    let policy =
        json!({ "schema": "plangate.policy.v1", "max_changes": { "total": 0 }, "approvals": [{ "people": 2 }] });
    team.put(DocumentKind::Policy, "default", policy).await;
    for (author, is_possible) in [(ANA, false), (RENOVATE, true)] {
        let number = team.reviewed_by_bob(author).await;
        assert_eq!(team.host.get().passes(number), is_possible);
        team.host.get().pull(number).facts.is_open = is_possible;
    }
    team.merges(&[3], BOB, Method::Squash).await;
    assert!(!team.approves(BOB).await && team.approves(ANA).await && team.has_applied_main());
}
