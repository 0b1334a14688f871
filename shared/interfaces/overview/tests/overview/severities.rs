//! Severities and headlines, and which findings are shown as one.

use plangate_findings::{FindingCode, FindingRecord, Grade};
use plangate_overview::{
    Finding, Judged, Judgement, RunContext, RunSummary, Severity, TopFinding, explain, severities,
};
use plangate_policy::Policy;
use plangate_policy_checks::index::WorkspaceIndex;
use serde_json::{Value, json};

use crate::planned_run::{PlannedRun, resource, update};

const REPLACE: [&str; 2] = ["delete", "create"];

fn explained(planned: &PlannedRun) -> Vec<Finding> {
    RunSummary::new(&planned.run, Some(planned.projection.view().unwrap()), RunContext::default()).findings
}

fn findings(resources: &[Value]) -> Vec<Finding> {
    explained(&PlannedRun::from_resources("payments", resources))
}

fn headlines(resources: &[Value]) -> Vec<String> {
    findings(resources).iter().map(|finding| format!("{}: {}", finding.severity, finding.headline)).collect()
}

fn policy(statement: Value) -> String {
    json!({"Version": "2012-10-17", "Statement": [statement]}).to_string()
}

fn role_gains(actions: Value, resource: &str) -> Value {
    let side = |actions, resource| json!({"role": "api", "policy": policy(json!({"Effect": "Allow", "Action": actions, "Resource": resource}))});
    update("aws_iam_role_policy.api", side(json!("s3:GetObject"), "arn:aws:s3:::invoices/*"), side(actions, resource))
}

fn lost_table() -> Value {
    let side = |key| json!({"name": "ledger", "hash_key": key, "point_in_time_recovery": [{"enabled": false}]});
    let mut table = resource("aws_dynamodb_table.ledger", &REPLACE, side("a"), side("b"));
    table["change"]["replace_paths"] = json!([["hash_key"]]);
    table
}

fn shorter_retention(name: &str) -> Value {
    let side = |days| json!({"name": name, "retention_in_days": days});
    update(&format!("aws_cloudwatch_log_group.{name}"), side(90), side(7))
}

#[test]
fn lost_data_ranks_above_wider_access_and_that_above_log_retention() {
    let share = policy(json!({"Effect": "Allow", "Principal": {"AWS": "444455556666"}, "Action": "s3:GetObject"}));
    let plan = [
        shorter_retention("api"),
        role_gains(json!(["s3:GetObject", "s3:DeleteObject"]), "*"),
        resource(
            "aws_s3_bucket_policy.share",
            &["create"],
            Value::Null,
            json!({"bucket": "invoices", "policy": share}),
        ),
        lost_table(),
    ];

    assert_eq!(
        headlines(&plan),
        [
            "critical: All data in table `ledger` will be lost",
            "high: Role `api` gains `s3:GetObject` and `s3:DeleteObject` on all resources (`*`)",
            "high: Account 444455556666 can read bucket `invoices` (`s3:GetObject`)",
            "medium: Retention will be reduced for log group `api`: 90 days → 7 days",
        ]
    );
    assert!(
        findings(&plan)[0]
            .to_line()
            .ends_with("Changing `hash_key` forces the replacement. Point-in-time recovery is off.")
    );
}

#[test]
fn taking_over_a_workload_is_administrative_only_on_a_wildcard() {
    for action in ["ssm:SendCommand", "lambda:UpdateFunctionCode", "codebuild:StartBuild", "ssm:Start*"] {
        let judged = |resource| findings(&[role_gains(json!(action), resource)]).remove(0);
        let wide = judged("*");
        let narrow = judged("arn:aws:lambda:eu-west-1:123456789012:function:one");

        assert_eq!((wide.severity, wide.grades), (Severity::Critical, [Grade::Administrative].into()), "{action}");
        assert!(
            narrow.headline.contains("function:one") && !narrow.grades.contains(&Grade::Administrative),
            "{action}"
        );
    }
}

#[test]
fn equal_findings_of_several_resources_are_one() {
    let expected = "medium: Retention will be reduced for 2 log groups: 90 days → 7 days";
    assert_eq!(headlines(&["a", "b"].map(shorter_retention)), [expected]);
}

#[test]
fn settings_that_go_with_their_bucket_are_part_of_its_finding() {
    let gone = |address, values| resource(address, &["delete"], values, Value::Null);
    let bucket = gone("aws_s3_bucket.x", json!({"id": "logs", "bucket": "logs", "force_destroy": true}));
    let block = |name| {
        gone("aws_s3_bucket_public_access_block.x", json!({"id": name, "bucket": name, "block_public_acls": true}))
    };

    let together = findings(&[block("logs"), bucket.clone()]);
    assert_eq!((together.len(), together[0].resources.len()), (1, 2));
    assert_eq!(together[0].headline, "All data in bucket `logs` will be lost");
    assert!(
        headlines(&[block("other"), bucket])
            .contains(&"critical: Bucket `other` no longer blocks public access".to_owned())
    );
}

#[test]
fn a_gap_during_a_replacement_names_who_uses_the_resource() {
    let with = |actions: &[&str]| {
        let template = resource(
            "aws_placement_group.x",
            actions,
            json!({"id": "pg-0123456789", "name": "a"}),
            json!({"name": "b"}),
        );
        let mut user = update("terraform_data.user", json!({"input": "pg-0123456789"}), json!({}));
        user["change"]["after_unknown"] = json!({"input": true});
        findings(&[template, user]).remove(0)
    };

    let gap = with(&REPLACE);
    assert_eq!(gap.severity, Severity::High);
    assert_eq!(gap.headline, "Placement group `a` is destroyed before its replacement exists");
    assert_eq!(gap.details, ["It is used by `terraform_data.user`"]);
    let seamless = with(&["create", "delete"]);
    assert_eq!((seamless.severity, seamless.details.len()), (Severity::High, 0));
}

#[test]
fn an_apply_that_reverts_drift_says_so() {
    let lines = |after: Value| {
        let side = |delay| json!({"name": "jobs", "delay_seconds": delay, "max_message_size": 1024});
        let drift = update("aws_sqs_queue.x", side(1), side(5));
        let plan = json!({"format_version": "1.2", "resource_drift": [drift], "resource_changes": [update("aws_sqs_queue.x", side(5), after)]});
        let planned = PlannedRun::new("a", &plan.to_string(), &Policy { deny_drift: true, ..Policy::default() });
        explained(&planned).iter().map(Finding::to_line).collect::<String>()
    };

    let expected = "This apply reverts an outside change to queue `jobs`, in aws_sqs_queue.x. `delay_seconds` goes from `5` to `1`.";
    assert_eq!(lines(json!({"name": "jobs", "delay_seconds": 1, "max_message_size": 1024})), expected);
    assert!(!lines(json!({"name": "jobs", "delay_seconds": 5, "max_message_size": 2048})).contains("reverts"));
}

#[test]
fn a_rule_that_shifts_in_a_list_opens_nothing() {
    let rule = |group, port| json!({"type": "ingress", "protocol": "tcp", "from_port": port, "to_port": port, "cidr_blocks": ["0.0.0.0/0"], "security_group_id": group});
    let with = |group| {
        let first = resource("aws_security_group_rule.x[0]", &REPLACE, rule("sg-1", 443), rule("sg-1", 22));
        headlines(&[first, resource("aws_security_group_rule.x[1]", &["create"], Value::Null, rule(group, 443))])
    };

    assert_eq!(with("sg-1")[0], "critical: Port 22 opens to the internet");
    assert!(with("sg-1").last().unwrap().starts_with("low: A security group rule moves"));
    assert_eq!(with("sg-2")[1], "high: Port 443 opens to the internet");
}

#[test]
fn a_redacted_name_is_in_no_headline() {
    let mut table = lost_table();
    table["address"] = "aws_dynamodb_table.x".into();
    for mask in ["before_sensitive", "after_sensitive"] {
        table["change"][mask] = json!({"name": true});
    }
    assert_eq!(headlines(&[table]), ["critical: All data in table `aws_dynamodb_table.x` will be lost"]);
}

#[test]
fn a_deletion_that_the_policy_allows_is_a_note_and_no_finding() {
    let plan = json!({"format_version": "1.2", "resource_changes": [lost_table()]}).to_string();
    let PlannedRun { run, projection } =
        PlannedRun::new("a", &plan, &Policy { protect: Vec::new(), ..Policy::default() });
    let plan = projection.view().unwrap();
    let summary = RunSummary::new(&run, Some(plan), RunContext::default());

    assert_eq!(summary.findings, []);
    assert_eq!(
        (summary.facts[1].label, summary.facts[1].text.as_str()),
        ("note", "All data in table `ledger` will be lost")
    );
}

#[test]
fn lost_data_is_among_the_hundred_findings_that_a_record_keeps() {
    let gone = |number| resource(&format!("a_thing.x[{number}]"), &REPLACE, json!({"n": 1}), json!({"n": 2}));
    let plan = Vec::from_iter((0..150).map(gone).chain([lost_table()]));
    assert_eq!(headlines(&plan)[0], "critical: All data in table `ledger` will be lost");
}

#[test]
fn stored_severities_rank_a_run_without_its_plan() {
    let [logs, table] = [shorter_retention("api"), lost_table()].map(|resource| {
        let mut planned = PlannedRun::from_resources("a", &[resource]);
        planned.run.severities = Some(severities(&explained(&planned)));
        TopFinding::new(&Judgement::of_run(&planned.run, None, RunContext::default())).unwrap()
    });

    assert_eq!((table.to_fact().label, logs.to_fact().label), ("CRITICAL", "MEDIUM"));
    assert!(
        TopFinding::rank(Some(&table)) < TopFinding::rank(Some(&logs))
            && TopFinding::rank(Some(&logs)) < TopFinding::rank(None)
    );
}

#[test]
fn every_reason_is_shown_and_an_unknown_one_is_medium() {
    let codes = FindingCode::ALL.iter().map(|reason| reason.code()).chain(["new\u{1b}"]);
    let records =
        Vec::from_iter(codes.map(|code| FindingRecord { reason: code.to_owned(), address: None, path: None }));
    let findings = explain(&records, &Judged::default());

    assert_eq!(findings.len(), records.len());
    assert_eq!(findings.iter().find(|finding| finding.headline == "`new\\u{1b}`").unwrap().severity, Severity::Medium);
}

#[test]
fn a_destroyed_security_group_rule_says_what_it_allowed() {
    let rule =
        json!({"type": "ingress", "protocol": "tcp", "from_port": 443, "to_port": 443, "cidr_blocks": ["0.0.0.0/0"]});
    let mut deletion = resource("aws_security_group_rule.x", &["delete"], rule, Value::Null);
    let headline = |resource: &Value| headlines(std::slice::from_ref(resource)).concat();
    assert!(headline(&deletion).ends_with("will be destroyed: it allows port 443 from `0.0.0.0/0`"));

    deletion["change"]["before_sensitive"] = json!({"cidr_blocks": true});
    assert!(headline(&deletion).ends_with("will be destroyed: it allows port 443"));
}

#[test]
fn drift_is_reverted_only_if_the_former_value_returns() {
    let count = |before: u8, after: u8| update("aws_x.y", json!({"count": before}), json!({"count": after}));
    for (planned, verb) in [(2, "reverts"), (5, "overwrites")] {
        let plan =
            json!({"format_version": "1.2", "resource_drift": [count(2, 4)], "resource_changes": [count(4, planned)]});
        let run = PlannedRun::new("shop", &plan.to_string(), &Policy::default());
        let plan = run.projection.view().unwrap();
        let headline = plangate_policy_checks::consequences::consequences(&WorkspaceIndex::new(plan), None)
            .found
            .remove(0)
            .description
            .text;
        assert!(headline.to_string().starts_with(&format!("This apply {verb} an outside change")), "{headline}");
    }
}
