//! A week of twenty made-up pull requests, which counts the decisions that people have to take. A review is one.
//!
//! Six have findings, five are not checked, seven are routine, and two change nothing. Five pass staging and production, two are
//! overtaken, two are a bot's, and one apply fails. A seed chooses their order and which they are. No pull request is more than one of
//! critical, overtaken, a bot's and failing, because that would hide a second decision behind another. Every third has a redacted
//! change, one job is run again after its review, and a resource that no plan changes drifts before two merges.
//! Two pull requests tag a resource that an autoscaler or a deployment changes between the review and the merge.

use std::collections::BTreeMap;

use plangate_records::run::Run;
use plangate_records::settings::workspace::LONGEST_PLAN_EXPIRY;
use serde_json::{Value, json};

use super::auto_approval::reasons;
use super::gate::{Mishap, STAGING, Team};
use super::on_merge::DAY;
use super::repository::{Method, Resources};
use super::variations::update;
use super::witness::PEOPLE;
use crate::tests::world::{ANA, BOB, DAN, RENOVATE, workspace};

/// Of real merges with findings, about one in nine is critical.
const FINDINGS: [Finding; 6] =
    [Finding::OpenPort, Finding::Deletion, Finding::Replacement, Finding::NoBackups, Finding::NewAccess, Finding::Move];

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Finding {
    OpenPort,
    Deletion,
    Replacement,
    NoBackups,
    NewAccess,
    Move,
}

fn row(kind: &str, actions: &[&str], before: Value, after: Value) -> Value {
    let change = json!({ "actions": actions, "before": before, "after": after, "after_unknown": {}, "before_sensitive": {}, "after_sensitive": {} });
    json!({ "address": format!("{kind}.shop"), "mode": "managed", "type": kind, "name": "shop",
        "provider_name": "registry.opentofu.org/hashicorp/aws", "change": change })
}

impl Finding {
    /// The reason code, and the entry of `resource_changes` that causes it.
    fn change(self) -> (&'static str, Value) {
        match self {
            Self::OpenPort => {
                let rule = json!({ "cidr_ipv4": "0.0.0.0/0", "ip_protocol": "tcp", "from_port": 22, "to_port": 22 });
                ("access-widened", row("aws_vpc_security_group_ingress_rule", &["create"], Value::Null, rule))
            }
            Self::Deletion => (
                "protected-resource-deleted",
                row("aws_lambda_function", &["delete"], json!({ "function_name": "old" }), Value::Null),
            ),
            Self::Replacement => {
                let [before, after] = ["old", "new"].map(|name| json!({ "name": name }));
                ("protected-resource-replaced", row("aws_lb_target_group", &["delete", "create"], before, after))
            }
            Self::NoBackups => {
                let [before, after] =
                    [true, false].map(|is_on| json!({ "point_in_time_recovery": [{ "enabled": is_on }] }));
                ("safeguard-removed", row("aws_dynamodb_table", &["update"], before, after))
            }
            Self::NewAccess => {
                let statement =
                    json!({ "Effect": "Allow", "Action": "s3:GetObject", "Resource": "arn:aws:s3:::shop-images/*" });
                let policy = json!({ "Version": "2012-10-17", "Statement": [statement] }).to_string();
                let after = json!({ "name": "images", "role": "shop", "policy": policy });
                ("access-widened", row("aws_iam_role_policy", &["create"], Value::Null, after))
            }
            Self::Move => {
                let mut moved = row("aws_sqs_queue", &["no-op"], json!({ "name": "jobs" }), json!({ "name": "jobs" }));
                moved["previous_address"] = json!("aws_sqs_queue.jobs");
                ("moved-or-imported", moved)
            }
        }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Content {
    Finding(Finding),
    NotChecked,
    Routine,
    NoChanges,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Fate {
    Ordinary,
    /// It is reviewed, and then the next ordinary pull request with changes is merged first.
    Overtaken,
    OfBot,
    /// Its first apply in production fails, and its author asks for another.
    Fails,
}

/// What changes a resource in the cloud while a pull request that updates it is open.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Automation {
    Autoscaler,
    Deployment,
}

impl Automation {
    /// The entry of `resource_changes` for a new tag. The configuration ignores the attribute that the automation sets.
    fn change(self, has_acted: bool) -> Value {
        let (kind, mut before) = match self {
            Self::Autoscaler => {
                let capacity = if has_acted { 12 } else { 5 };
                ("aws_dynamodb_table", json!({ "name": "carts", "read_capacity": capacity, "write_capacity": 5 }))
            }
            Self::Deployment => {
                let image = format!("111122223333.dkr.ecr.eu-central-1.amazonaws.com/shop:{}", 1 + u8::from(has_acted));
                ("aws_lambda_function", json!({ "function_name": "shop", "package_type": "Image", "image_uri": image }))
            }
        };
        before["tags"] = json!({ "Team": "shop" });
        let mut after = before.clone();
        after["tags"]["Team"] = json!("checkout");
        row(kind, &["update"], before, after)
    }
}

#[derive(Debug, Clone, Copy)]
struct Change {
    content: Content,
    fate: Fate,
    passes_staging: bool,
    has_secret: bool,
    automation: Option<Automation>,
}

/// What a pull request has cost.
#[derive(Debug)]
struct Cost {
    change: Change,
    /// The review, and each approval after it.
    decisions: usize,
    /// Why people were asked after the review.
    causes: Vec<String>,
    /// Without the checks before its applies.
    plans: usize,
    /// Those of them that the repeated job has made.
    repeated_plans: usize,
    checks: usize,
}

fn changes(seed: u64) -> Vec<Change> {
    let mut random = fastrand::Rng::with_seed(seed);
    let contents =
        FINDINGS.map(Content::Finding).into_iter().chain([Content::NotChecked; 5]).chain([Content::Routine; 7]);
    let mut changes = Vec::from_iter(contents.map(|content| Change {
        content,
        fate: Fate::Ordinary,
        passes_staging: false,
        has_secret: false,
        automation: None,
    }));

    random.shuffle(&mut changes);
    let others = changes.iter_mut().filter(|change| change.content != Content::Finding(Finding::OpenPort));
    for (change, fate) in others.zip([Fate::Overtaken, Fate::Overtaken, Fate::OfBot, Fate::OfBot, Fate::Fails]) {
        change.fate = fate;
    }
    random.shuffle(&mut changes);
    changes.iter_mut().take(5).for_each(|change| change.passes_staging = true);
    random.shuffle(&mut changes);
    changes.iter_mut().take(7).for_each(|change| change.has_secret = true);
    let plain =
        changes.iter_mut().filter(|one| one.fate == Fate::Ordinary && !matches!(one.content, Content::Finding(_)));
    for (change, automation) in plain.zip([Automation::Autoscaler, Automation::Deployment]) {
        change.automation = Some(automation);
    }

    changes.extend(
        [Change {
            content: Content::NoChanges,
            fate: Fate::Ordinary,
            passes_staging: false,
            has_secret: false,
            automation: None,
        }; 2],
    );
    // Something has to follow the ones that are overtaken.
    while !changes.last().is_some_and(overtakes) {
        random.shuffle(&mut changes);
    }
    changes
}

fn overtakes(change: &Change) -> bool {
    change.content != Content::NoChanges && change.fate != Fate::Overtaken
}

struct Week {
    team: Team,
    costs: Vec<Cost>,
}

struct OpenChange {
    change: Change,
    number: u64,
    author: u64,
    reviewer: u64,
    repeated_plans: usize,
}

/// Plays the week after a first apply, with the settings that the installer gives a new workspace. So nothing is auto-approved.
async fn play(seed: u64, apply: &str) -> Vec<Cost> {
    let rules = json!({ "apply": apply, "decide": true, "propose_on_merge": apply != "on-merge", "reviewer_may_merge": true, "reviewer_may_merge_bots": true });
    let mut team = Team::new(rules.clone()).await;
    team.adds_staging(rules).await;
    team.adds_job_roles().await;
    team.adds_account("renovate", RENOVATE, true).await;
    (team.previews_merges, team.longest_expiry) = (true, LONGEST_PLAN_EXPIRY);
    for place in [STAGING, 1] {
        team.configures(place, json!({ "plan_expiry_seconds": LONGEST_PLAN_EXPIRY, "apply_minutes": 360 })).await;
    }
    team.lands(ANA, BOB).await;
    while team.approves(DAN).await {}

    let mut week = Week { team, costs: Vec::new() };
    let mut overtaken = Vec::new();
    for (index, change) in changes(seed).into_iter().enumerate() {
        let mut open = Box::pin(week.open(index, change)).await;
        if index == 5 {
            let before = week.team.world.runs().len();
            week.team.reruns_job(open.number).await;
            open.repeated_plans = week.team.world.runs().len() - before;
        }
        if index % 10 == 7 {
            week.team.drifted_at = Some(week.team.world.now());
        }
        // Four on each day, and the last of them is merged on the next morning.
        week.team.waits(if index % 4 == 3 { DAY - 7 * 60 } else { 60 }).await;
        if change.fate == Fate::Overtaken {
            overtaken.push(open);
            continue;
        }
        Box::pin(week.merge(open)).await;
        if overtakes(&change) {
            for open in std::mem::take(&mut overtaken) {
                Box::pin(week.merge(open)).await;
            }
        }
    }
    assert!(week.costs.len() == 20 && week.team.has_applied_main() && week.team.witness.breach.is_none());
    week.costs
}

impl Week {
    /// Makes the fake runner plan this change.
    fn turn_to(&mut self, change: Change, is_reviewed: bool) {
        self.team.is_routine = if change.content == Content::Routine { |_| true } else { |_| false };
        self.team.has_service = change.has_secret;
        self.team.service_change = Some(update("old secret", "new secret", true));
        self.team.further_change = match change.content {
            Content::Finding(finding) => Some(finding.change().1),
            _ => change.automation.map(|automation| automation.change(is_reviewed)),
        };
    }

    /// The pull request is opened, and reviewed an hour later.
    async fn open(&mut self, index: usize, change: Change) -> OpenChange {
        let author = if change.fate == Fate::OfBot { RENOVATE } else { PEOPLE[index % 3].0 };
        let reviewer = PEOPLE[(index + 1) % 3].0;
        // Every third number affects only production.
        while (self.team.host.get().pulls.len() % 3 == 2) == change.passes_staging {
            let unused = self.team.host.get().open(ANA);
            self.team.host.get().pull(unused).facts.is_open = false;
        }

        self.turn_to(change, false);
        let number = if change.content == Content::NoChanges {
            let number = self.team.host.get().open_with(author, Resources::new());
            self.team.reruns_job(number).await;
            number
        } else {
            self.team.opens(author).await
        };
        let plan = self.runs_of(number).pop().unwrap();
        match change.content {
            Content::Finding(finding) => {
                assert!(reasons(&plan).contains(&finding.change().0), "{finding:?}: {:?}", reasons(&plan))
            }
            _ => assert_eq!(reasons(&plan), [""; 0]),
        }

        self.team.waits(60).await;
        self.team.reviews(number, reviewer).await;
        OpenChange { change, number, author, reviewer, repeated_plans: 0 }
    }

    /// The pull request is merged, and its reviewer approves whatever waits.
    async fn merge(&mut self, OpenChange { change, number, author, reviewer, repeated_plans }: OpenChange) {
        self.turn_to(change, true);
        if change.fate == Fate::Fails {
            self.team.mishaps.insert(workspace(1), Mishap::Fails);
        }
        let merger = if author == RENOVATE { reviewer } else { author };
        self.team.merges(&[number], merger, Method::Squash).await;

        let mut causes = self.approve_all(reviewer).await;
        if change.fate == Fate::Fails {
            assert!(self.team.offers_apply(number));
            self.team.says(number, author, "apply").await;
            causes.extend(self.approve_all(reviewer).await);
        }
        assert!(self.team.has_applied_main(), "{change:?}");

        let planned = self.runs_of(number).into_iter().filter(|run| run.plan.is_some());
        let (checks, plans): (Vec<Run>, Vec<Run>) = planned.partition(|run| run.checked_run().is_some());
        let (plans, checks) = (plans.len(), checks.len());
        self.costs.push(Cost { change, decisions: 1 + causes.len(), causes, plans, repeated_plans, checks });
    }

    /// Returns why each approval was needed.
    async fn approve_all(&mut self, by: u64) -> Vec<String> {
        let mut causes = Vec::new();
        while let Some(run) = self.team.waiting().await {
            let repeated = run.provenance.as_ref().and_then(|provenance| provenance.repeats.as_ref());
            let failure = match repeated {
                Some(repeated) => self.team.run(&repeated.run).await.failure.map(|failure| failure.reason.code()),
                None => None,
            };
            let gap = run.on_merge.as_ref().and_then(|on_merge| on_merge.review_gap).map(|gap| gap.code());
            let outdated = run.pull_request().and_then(|source| source.outdated).map(|cause| cause.code());
            causes.push(failure.or(gap).or(outdated).unwrap_or("none").to_owned());
            assert!(self.team.approves(by).await);
        }
        causes
    }

    fn runs_of(&self, number: u64) -> Vec<Run> {
        let facts = self.team.host.get().pull(number).facts.clone();
        let is_own = |run: &Run| {
            run.commit().is_some_and(|commit| *commit == facts.head || Some(commit) == facts.merged_as.as_ref())
        };
        self.team.world.runs().into_iter().filter(is_own).collect()
    }
}

/// Prints the figures of a week, and returns how many pull requests took one decision.
fn summarize(seed: u64, costs: &[Cost]) -> usize {
    let mut causes = BTreeMap::<&str, usize>::new();
    for cause in costs.iter().flat_map(|cost| &cost.causes) {
        *causes.entry(cause).or_default() += 1;
    }
    let with_one = costs.iter().filter(|cost| cost.decisions == 1).count();
    let plans: usize = costs.iter().map(|cost| cost.plans).sum();
    let checks: usize = costs.iter().map(|cost| cost.checks).sum();
    let each: Vec<usize> = costs.iter().map(|cost| cost.plans + cost.checks).collect();
    println!("seed {seed}: {with_one} of 20 take one decision, further approvals: {causes:?}");
    println!("  {plans} plans and {checks} checks, for each pull request: {each:?}");
    with_one
}

#[tokio::test]
async fn sixteen_of_twenty_pull_requests_take_one_decision() {
    for seed in 0..if std::env::var_os("PLANGATE_DEEP").is_some() { 30 } else { 1 } {
        let costs = Box::pin(play(seed, "on-merge")).await;
        assert!(summarize(seed, &costs) >= 16, "{costs:#?}");
        let automated = costs.iter().filter(|cost| cost.change.automation.is_some());
        assert_eq!(automated.map(|cost| cost.decisions).collect::<Vec<_>>(), [1, 1]);

        for cost in &costs {
            let Change { content, fate, passes_staging, .. } = cost.change;
            let workspaces = 1 + usize::from(passes_staging);
            let (cause, plans) = match (content, fate) {
                (_, Fate::Overtaken) => (Some("other-state"), None),
                (_, Fate::Fails) => (Some("apply-errored"), None),
                (Content::Finding(Finding::OpenPort), _) => (Some("critical"), Some(workspaces)),
                // The job of the merge confirms it.
                (Content::NoChanges, _) => (None, Some(2)),
                _ => (None, Some(workspaces)),
            };
            assert_eq!(cost.causes.last().map(String::as_str), cause, "{cost:?}");
            assert!(cost.causes.iter().all(|one| Some(one.as_str()) == cause), "{cost:?}");
            assert!(plans.is_none_or(|plans| plans + cost.repeated_plans == cost.plans), "{cost:?}");
            assert!(plans.is_none() || content == Content::NoChanges || cost.checks == workspaces, "{cost:?}");
        }
    }
}

#[tokio::test]
async fn with_a_new_plan_after_each_merge_only_the_two_without_changes_take_one_decision() {
    assert_eq!(summarize(0, &Box::pin(play(0, "after-merge")).await), 2);
}
