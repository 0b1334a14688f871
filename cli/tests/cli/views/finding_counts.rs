//! Every interface has the same number of findings of each severity, and folds none that is critical or high.

use std::collections::BTreeMap;

use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use serde_json::{Value, json};

use super::surfaces::Waiting;
use crate::gate::{Gate, ok};

const SEVERITIES: [&str; 4] = ["critical", "high", "medium", "low"];
type Counts = [u64; 4];

fn change(address: &str, before: &Value, after: &Value) -> Value {
    let action = if before.is_null() { "create" } else { "update" };
    json!({"address": address, "type": address.split('.').next(), "change": {"actions": [action], "before": before, "after": after}})
}

fn attachment(number: usize, policy: &str) -> Value {
    let after = json!({"role": "deploy", "policy_arn": format!("arn:aws:iam::aws:policy/{policy}")});
    change(&format!("aws_iam_role_policy_attachment.p{number}"), &Value::Null, &after)
}

/// Each change has a finding with a sentence of its own: critical, high, or medium.
fn changes([critical, high, medium]: [usize; 3]) -> Vec<Value> {
    let critical = (0..critical).map(|number| attachment(number, &format!("Service{number}FullAccess")));
    let high = (0..high).map(|number| {
        let statement = json!({"Effect": "Allow", "Action": format!("s3:GetThing{number}"), "Resource": "*"});
        let policy = json!({"Version": "2012-10-17", "Statement": [statement]}).to_string();
        change(&format!("aws_iam_role_policy.p{number}"), &Value::Null, &json!({"role": "api", "policy": policy}))
    });
    let medium = (0..medium).map(|number| {
        let days = |days| json!({"name": "logs", "retention_in_days": days});
        change(&format!("aws_cloudwatch_log_group.g{number}"), &days(900), &days(number + 1))
    });
    let mut all = Vec::from_iter(critical.chain(high).chain(medium));
    for (number, change) in all.iter_mut().enumerate() {
        let sides = change["change"].as_object_mut().unwrap().values_mut();
        sides.filter_map(|side| side.get_mut("name")).for_each(|name| *name = json!(format!("logs-{number}")));
    }
    all
}

/// Reads `3 critical, 9 high` at the start of `text`.
fn stated(text: &str) -> Counts {
    let words = Vec::from_iter(text.split([')', '|', '\n', '.', '"']).next().unwrap().split([' ', ',']));
    SEVERITIES.map(|name| words.windows(2).find(|pair| pair[1] == name).map_or(0, |pair| pair[0].parse().unwrap()))
}

/// Adds up the rows that begin with `label`, those that stand for several findings, and what is said to be missing.
fn listed(text: &str, label: impl Fn(&str) -> String) -> Counts {
    let missing = ["Left out to fit a comment", "Not shown"].iter().find_map(|words| text.split_once(words));
    let mut counts = missing.and_then(|(_, rest)| rest.split_once('(')).map_or([0; 4], |(_, rest)| stated(rest));

    for (count, severity) in counts.iter_mut().zip(SEVERITIES) {
        for row in text.split(&label(severity)).skip(1) {
            let start = row.split_once(" more of this kind").map(|(start, _)| start).filter(|start| start.len() < 80);
            assert!(start.is_none() || severity == "medium", "{row}");
            *count +=
                start.map_or(1, |start| start.rsplit(|c: char| !c.is_ascii_digit()).next().unwrap().parse().unwrap());
        }
    }
    counts
}

fn in_terminal(text: &str) -> Counts {
    listed(text, |severity| format!("  {} ", severity.to_uppercase()))
}

fn in_message(text: &str) -> Counts {
    let rows: String = text.split_inclusive('\n').filter(|line| !line.starts_with(['|', '#'])).collect();
    let signs = BTreeMap::from_iter(SEVERITIES.into_iter().zip(["🔴", "🟠", "🟡", "⚪"]));
    listed(&rows, |severity| signs[severity].to_owned())
}

fn in_page(text: &str) -> Counts {
    listed(&text.to_lowercase(), |severity| format!("\">{severity}</span></dt>"))
}

fn in_json(holder: &Value) -> Counts {
    let findings = holder["findings"].as_array().unwrap();
    let counts = SEVERITIES.map(|name| findings.iter().filter(|finding| finding["severity"] == name).count() as u64);
    assert_eq!(SEVERITIES.map(|name| holder["severities"][name].as_u64().unwrap()), counts);
    counts
}

/// Returns the output of `plangate review` in each format.
fn review(plans: &[Vec<Value>]) -> BTreeMap<&'static str, String> {
    let (directory, gate) = (tempfile::tempdir().unwrap(), Gate::answering(|_, _| ok(&json!({}))));
    let files = Vec::from_iter(plans.iter().enumerate().map(|(number, changes)| {
        let path = directory.path().join(format!("w{number}.json"));
        std::fs::write(&path, json!({"format_version": "1.2", "resource_changes": changes}).to_string()).unwrap();
        path.to_str().unwrap().to_owned()
    }));
    let output = |format: &str| {
        let arguments = ["review"].into_iter().chain(format.split_whitespace()).chain(files.iter().map(String::as_str));
        gate.run(&Vec::from_iter(arguments)).out.replace(directory.path().to_str().unwrap(), "")
    };
    ["", "--json", "--markdown", "--html -"].map(|format| (format, output(format))).into()
}

fn assert_review_counts(plans: &[[usize; 3]]) {
    // A finding that several plans share counts once.
    let most = |severity: usize| plans.iter().map(|plan| plan[severity]).max().unwrap() as u64;
    let expected = [most(0), most(1), most(2), 0];
    let outputs = review(&Vec::from_iter(plans.iter().copied().map(changes)));
    let json: Value = serde_json::from_str(&outputs["--json"]).unwrap();

    assert_eq!(in_json(&json), expected);
    assert_eq!(in_terminal(&outputs[""]), expected, "{}", outputs[""]);
    assert_eq!(in_message(&outputs["--markdown"]), expected, "{}", outputs["--markdown"]);
    assert_eq!(in_page(&outputs["--html -"]), expected);
    let title = outputs["--markdown"].lines().next().unwrap();
    assert_eq!(stated(title.split(['·', ':']).nth(1).unwrap()), expected, "{title}");

    for (number, [critical, high, medium]) in plans.iter().enumerate() {
        let own = [*critical, *high, *medium, 0].map(|count| count as u64);
        assert_eq!(in_json(&json["plans"][number]), own);
        let row = outputs["--markdown"].lines().find(|line| line.starts_with(&format!("| `w{number}")));
        assert_eq!(row.map(|row| stated(row.split('|').nth(3).unwrap())), (plans.len() > 1).then_some(own));
    }
}

fn assert_run_counts(plan: [usize; 3]) {
    let run = Waiting::of(&changes(plan));
    // A run also has the finding about too many changes.
    let expected = [plan[0], plan[1], plan[2], usize::from(plan.iter().sum::<usize>() > 10)].map(|count| count as u64);

    assert_eq!(in_terminal(&run.show(&[])), expected, "{}", run.show(&[]));
    assert_eq!(in_message(&run.show(&["--markdown"])), expected);
    assert_eq!(in_page(&run.show(&["--html", "-"])), expected);
    assert_eq!(in_message(&run.slack()), expected, "{}", run.slack());
    let comment = run.pull_request();
    let short = run.show(&["--no-projection"]);
    assert_eq!(in_terminal(&short), expected);
    assert_eq!(run.without_plan().map(|text| in_message(&text)), [expected; 2]);
    let [card, of_run] = run.without_plan();
    for text in [of_run, run.show(&[]), run.show(&["--html", "-"])] {
        assert!(text.contains(short.lines().next_back().unwrap()), "{text}");
    }
    for card in [card, run.slack()] {
        assert_eq!(stated(card.split_once(" to change").unwrap().1.split_once(" · ").unwrap().1), expected, "{card}");
    }
    assert_eq!(in_message(&comment), expected);
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 8, rng_seed: RngSeed::Fixed(104), failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn every_interface_has_the_same_count_for_each_severity(plans in prop::collection::vec(prop::array::uniform3(1..20_usize), 1..4)) {
        assert_review_counts(&plans);
        assert_run_counts(plans[0]);
    }
}

#[test]
fn a_comment_or_message_that_cannot_hold_all_findings_counts_the_missing_ones() {
    assert_review_counts(&[[600, 40, 10]]);
    assert_run_counts([60, 30, 5]);
    assert_run_counts([70, 50, 30]);

    let markdown = review(&[changes([600, 40, 10])]).remove("--markdown").unwrap();
    let slack = Waiting::of(&changes([60, 30, 5])).slack();
    assert!(!slack.contains("plangate.approve"));
    let missing = [(&markdown, "Left out"), (&slack, "Not shown")].map(|(text, words)| {
        let rest = &text[text.find(words).unwrap()..];
        rest.split_inclusive(')').next().unwrap()
    });
    insta::assert_snapshot!(missing.join("\n"));
}

#[test]
fn the_last_of_many_administrative_policies_is_named() {
    let names =
        ["CloudFront", "CloudWatchLogs", "AmazonDynamoDB", "AmazonSQS", "AmazonSNS", "AmazonSES", "AmazonS3", "IAM"];
    let attachments =
        Vec::from_iter(names.iter().enumerate().map(|(number, name)| attachment(number, &format!("{name}FullAccess"))));
    let arns = Vec::from_iter(attachments.iter().map(|one| one["change"]["after"]["policy_arn"].clone()));
    let role = |arns: &[Value]| json!({"name": "deploy", "managed_policy_arns": arns});

    for plan in [attachments, vec![change("aws_iam_role.deploy", &role(&[]), &role(&arns))]] {
        let text = review(&[plan]).remove("").unwrap();
        let findings = &text[text.find("  CRITICAL").unwrap()..];
        assert!(names.iter().all(|name| findings.contains(&format!("`{name}FullAccess`"))), "{findings}");
    }
}
