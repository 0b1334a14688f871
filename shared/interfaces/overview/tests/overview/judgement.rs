//! A stored judgement reads the same without its plan, and is not trusted further than it has to be.

use plangate_base::digest::Digest;
use plangate_findings::{Detail, Finding, FindingCode, FindingRecord};
use plangate_overview::{
    FactKind, Judgement, MAX_JUDGEMENT_BYTES, RunContext, RunSummary, Severity, SourceLine, TopFinding, VerdictCounts,
};
use plangate_policy_checks::Assessment;
use serde_json::{Value, json};

use crate::planned_run::{PlannedRun, grouped, resource, update};

fn open_ssh() -> Value {
    let rule = |range| json!({ "ip_protocol": "tcp", "from_port": 22, "to_port": 22, "cidr_ipv4": range });
    update("aws_vpc_security_group_ingress_rule.ssh", rule("10.0.0.0/8"), rule("0.0.0.0/0"))
}

fn resized(name: &str) -> Value {
    update(&format!("acme_disk.{name}"), json!({ "size": 1, "speed": 1 }), json!({ "size": 2, "speed": 2 }))
}

fn planned(resources: &[Value]) -> PlannedRun {
    let mut planned = PlannedRun::from_resources("a", resources);
    planned.run.projection.as_mut().unwrap().object.digest = planned.projection.digest();
    (planned.run.severities, planned.run.verdicts) = (None, None);
    planned
}

/// The JSON that `guard` would store.
fn stored(planned: &PlannedRun, records: &[FindingRecord]) -> Value {
    let view = planned.projection.view().unwrap();
    let findings = records.iter().map(|record| record.to_real_finding().unwrap()).collect();
    let (mut judgement, _) = Judgement::new(view, &Assessment { findings, ..Assessment::default() }, Vec::new);
    let line = |_: &str, path: Option<&str>| {
        Some(SourceLine {
            file: "../modules/my net.tf".to_owned(),
            line: if path == Some("cidr_ipv4") { 7 } else { 3 },
        })
    };
    judgement.locate(view, line);
    json!(judgement.into_stored(planned.projection.digest(), records.iter().cloned()))
}

fn read(planned: &PlannedRun, stored: &Value, is_for_signer: bool) -> Judgement {
    let judgement = Judgement::read_untrusted(stored).unwrap();
    let view = is_for_signer.then(|| planned.projection.view().unwrap());
    let context = RunContext {
        judgement: judgement.as_deref(),
        is_for_signer,
        directory: Some("live/app"),
        ..RunContext::default()
    };
    Judgement::of_run(&planned.run, view, context)
}

#[test]
fn the_summary_that_release_0_8_has_stored_keeps_its_sentences() {
    let planned = planned(&[open_ssh()]);
    let mut json = stored(&planned, planned.run.findings());
    let written = json.as_object_mut().unwrap().remove("summary").unwrap();
    assert_eq!(written[1].as_array().unwrap().len(), 1);

    json["what_changes"] = json!(["Destroys a. Replaces b.", "", "Adds c."]);
    let judgement = read(&planned, &json, false);
    assert_eq!(Vec::from_iter(judgement.what_changes.lines()), ["Destroys a. Replaces b.", "Adds c."]);
}

#[test]
fn stored_sentences_stay_as_they_are_without_their_parts_or_with_other_ones() {
    let destroyed =
        |name: &str| resource(&format!("aws_sqs_queue.{name}"), &["delete"], json!({ "name": name }), Value::Null);
    let planned = planned(&[destroyed("a")]);
    let whole = stored(&planned, planned.run.findings());
    let rows = |texts: Value| {
        let mut json = whole.clone();
        let mut other = json["effects"][0].clone();
        other["headline"] = "Queue `b` is emptied".into();
        json["effects"].as_array_mut().unwrap().push(other);
        json["effects"].as_array_mut().unwrap().iter_mut().for_each(|one| one["texts"] = texts.clone());
        json["warnings"] = json!({ "unknown_settings": "a setting is unknown: a.b" });

        let judgement = Judgement::read_untrusted(&json).unwrap();
        let context = RunContext { judgement: judgement.as_deref(), ..RunContext::default() };
        Vec::from_iter(RunSummary::new(&planned.run, None, context).facts.into_iter().map(|fact| fact.text))
    };

    let expected =
        [whole["effects"][0]["headline"].as_str().unwrap(), "Queue `b` is emptied", "a setting is unknown: a.b"];
    for texts in [json!([]), json!([["subject", { "words": " is harmless" }]])] {
        let rows = rows(texts);
        assert!(expected.iter().all(|text| rows.iter().any(|row| row == text)), "{rows:#?}");
    }
}

#[test]
fn each_resource_counts_once_and_a_late_finding_is_added() {
    let mut leftover = resource("acme_disk.a", &["delete"], json!({ "size": 1 }), Value::Null);
    leftover["deposed"] = json!("0a1b2c3d");
    let mut planned =
        planned(&[open_ssh(), resized("a"), leftover, resource("data.acme_disk.b", &["read"], Value::Null, json!({}))]);
    let json = stored(&planned, planned.run.findings());

    let before = read(&planned, &json, false).verdict;
    let view = planned.projection.view().unwrap();
    assert_eq!(before, Judgement::of_run(&planned.run, Some(view), RunContext::default()).verdict);
    assert_eq!(before.resources, Some(VerdictCounts { with_findings: 2, unchecked: 1, routine: 0 }));

    planned.run.guardrails.as_mut().unwrap().add_finding(&Finding::plan(FindingCode::WorkspacePaused));
    let after = read(&planned, &json, false);
    assert_eq!(after.verdict.severities.total(), before.severities.total() + 1);
    assert_eq!(after.findings().next().unwrap().severity, Severity::Critical);
    insta::assert_snapshot!(after.verdict);
}

#[test]
fn a_first_apply_stays_one_row_when_its_merge_adds_the_finding_about_its_commits() {
    for (of_state, rows) in [(Detail::UnknownStateOrigin, 1), (Detail::Cause("somebody wrote it".into()), 2)] {
        let mut planned = planned(&[resized("a")]);
        let outcome = planned.run.guardrails.as_mut().unwrap();
        outcome.add_finding(&Finding::plan(FindingCode::StateWrittenOutside).with(of_state));
        let json = stored(&planned, planned.run.findings());
        let others = read(&planned, &json, false).findings().count() - 1;

        let outcome = planned.run.guardrails.as_mut().unwrap();
        outcome.add_finding(&Finding::plan(FindingCode::CommitUnreviewed).with(Detail::UnknownHistory));
        for is_for_signer in [false, true] {
            let judgement = read(&planned, &json, is_for_signer);
            assert_eq!(judgement.findings().count() - others, rows);
            assert!(judgement.findings().any(|row| row.reasons.iter().any(|code| code == "commit-unreviewed")));
        }
    }
}

#[test]
fn without_a_fitting_judgement_or_the_plan_a_severity_is_unknown_and_decides_as_critical() {
    let planned = planned(&[open_ssh()]);
    let mut of_other_plan = stored(&planned, planned.run.findings());
    of_other_plan["projection"] = json!(Digest::of(b"another plan"));
    let ended_pause = FindingRecord::from(&Finding::plan(FindingCode::WorkspacePaused));
    let of_other_attempt = stored(&planned, &[planned.run.findings(), &[ended_pause]].concat());

    for json in [Value::Null, json!({ "verdict": "damaged" }), of_other_plan, of_other_attempt] {
        let judgement = read(&planned, &json, false);
        assert_eq!((judgement.verdict.severities.total(), judgement.verdict.critical()), (0, 1));
        assert_eq!(TopFinding::new(&judgement).unwrap().severity(), None);
    }
}

#[test]
fn a_signer_gets_the_findings_of_the_plan_whatever_is_stored() {
    let planned = planned(&[open_ssh()]);
    let honest = stored(&planned, planned.run.findings());
    let mut forged = honest.clone();
    forged["verdict"] = json!(Judgement::default().verdict);
    forged["effects"][0]["severity"] = json!("low");
    forged["effects"][0]["resources"] = json!(["acme_disk.other"]);
    forged["effects"][0]["headline"] = json!("All is well\u{1b}[2J");

    let seen =
        |json| Vec::from_iter(read(&planned, json, true).findings().map(|one| (one.severity, one.is_unverified)));
    assert_eq!(seen(&honest), [(Severity::Critical, false)]);
    assert_eq!(seen(&forged), [(Severity::Critical, false), (Severity::Low, true)]);
    let judgement = read(&planned, &forged, true);
    assert!(judgement.verdict.critical() == 1 && judgement.findings().all(|one| !one.headline.contains('\u{1b}')));
}

#[test]
fn a_cut_keeps_the_counts_and_the_most_severe_findings() {
    let address = |number| format!("aws_cloudwatch_log_group.a[\"{number}{}\"]", "x".repeat(3_000));
    let days = |days| json!({ "retention_in_days": days });
    let planned =
        planned(&Vec::from_iter((1..=300).map(|one| update(&address(one), days(900), days(one))).chain([open_ssh()])));
    let like = |prefix: &str| {
        planned.run.findings().iter().find(|one| one.address.as_ref().is_some_and(|own| own.starts_with(prefix)))
    };
    let logs =
        (1..=300).map(|one| FindingRecord { address: Some(address(one)), ..like("aws_cloudwatch").unwrap().clone() });

    let json = stored(&planned, &Vec::from_iter(logs.chain(like("aws_vpc").cloned())));
    let judgement = Judgement::read_untrusted(&json).unwrap().unwrap();
    assert!(json.to_string().len() as u64 <= MAX_JUDGEMENT_BYTES && judgement.findings().count() < 200);
    assert_eq!((judgement.verdict.severities.total(), judgement.verdict.resources.unwrap().with_findings), (301, 301));
    assert_eq!(judgement.findings().next().unwrap().severity, Severity::Critical);
}

#[test]
fn a_place_has_the_changed_line_and_links_only_to_a_known_host_and_a_commit() {
    let mut planned = planned(&[open_ssh()]);
    let (json, commit) = (stored(&planned, planned.run.findings()), "a".repeat(40));
    for (repository, uncommitted, start) in [
        ("github.com/acme/shop", false, Some("https://github.com/acme/shop/blob")),
        ("gitlab.com/acme/shop", false, Some("https://gitlab.com/acme/shop/-/blob")),
        ("github.com/acme/shop", true, None),
        ("elsewhere.example/acme/shop", false, None),
    ] {
        let purpose = json!({ "repository": repository, "commit": commit, "uncommitted": uncommitted });
        planned.run.purpose = serde_json::from_value(purpose).unwrap();
        let fact = read(&planned, &json, false).findings().next().unwrap().to_fact();

        assert!(fact.resources.ends_with(" live/modules/my net.tf:7"), "{fact:?}");
        let url = fact.with_links(&fact.resources).pop().unwrap().1.map(str::to_owned);
        assert_eq!(url, start.map(|start| format!("{start}/{commit}/live/modules/my%20net.tf#L7")));
    }
}

#[test]
fn access_that_cannot_be_reviewed_is_in_the_summary_without_the_plan() {
    let mut policy = resource("aws_s3_bucket_policy.a", &["create"], Value::Null, json!({ "bucket": "a" }));
    policy["change"]["after_unknown"] = json!({ "policy": true });
    let planned = planned(&[policy]);
    let judgement = Judgement::read_untrusted(stored(&planned, planned.run.findings())).unwrap();

    let summary =
        RunSummary::new(&planned.run, None, RunContext { judgement: judgement.as_deref(), ..RunContext::default() });
    assert!(summary.facts.iter().any(|fact| fact.kind == FactKind::Unreviewable && fact.needs_attention()));
}

#[test]
fn only_workspaces_that_share_an_address_are_compared() {
    let compared = |plans: &[&[&str]]| {
        let run =
            |names: &&[&str]| PlannedRun::from_resources("a", &Vec::from_iter(names.iter().map(|name| resized(name))));
        let group = grouped(&Vec::from_iter(plans.iter().map(run)));
        (group.facts.iter().any(|fact| fact.kind == FactKind::Comparison), group.outliers)
    };
    assert_eq!(compared(&[&["app"], &["network"]]), (false, vec![]));
    assert_eq!(compared(&[&["network"], &["app"], &["app"], &["app", "extra"]]), (true, vec![3]));
}

#[test]
fn the_finding_of_a_deposed_object_says_nothing_about_its_successor() {
    let mut leftover = resource("acme_disk.a", &["delete"], json!({ "size": 1 }), Value::Null);
    leftover["deposed"] = json!("0a1b2c3d");
    let planned = planned(&[resource("acme_disk.a", &["create"], Value::Null, json!({ "size": 2 })), leftover]);

    let json = stored(&planned, planned.run.findings());
    assert_eq!(json["resources"], json!({ "acme_disk.a": "not-checked" }));
    assert_eq!(json["unchecked"].as_array().unwrap().len(), 1);
}

#[test]
fn imports_and_unchecked_changes_are_counted_beyond_the_record() {
    let mut resources = Vec::from_iter((0..155).map(|number| resized(&format!("d{number}"))));
    resources[0]["change"]["importing"] = json!({ "id": "disk-1" });
    let planned = planned(&resources);

    let json = stored(&planned, planned.run.findings());
    assert_eq!((json["unchecked"].as_array().unwrap().len(), &json["more_unchecked"]), (310, &json!(0)));
    insta::assert_snapshot!(json["other_counts"]);
}

#[test]
fn what_release_0_7_has_predicted_is_filtered_as_it_is_read() {
    let container = json!({
        "name": "web", "image": "registry.example/web:2", "extraHosts": [{ "hostname": "maple-syrup" }], "privileged": true,
        "environment": [{ "name": "STRIPE_KEY", "value": "walnut7-kettle" }, { "name": "STAGE", "value": "as-before" }],
    });
    let before = json!([{ "name": "web", "environment": [{ "name": "STAGE", "value": "as-before" }] }]);
    let [before, after] = [before, json!([container])].map(|all| json!({ "container_definitions": all.to_string() }));
    let planned = planned(&[update("aws_ecs_task_definition.web", before, after)]);

    let mut old = stored(&planned, planned.run.findings());
    old["expected"] = json!(planned.projection.excerpt(|_, _| true));
    assert!(old["effects"].to_string().contains("maple-syrup") && old.to_string().contains("walnut7"));

    let shown = json!(Judgement::read_untrusted(&old).unwrap());
    let text = shown.to_string();
    assert!(!text.contains("maple") && !text.contains("walnut"), "{text}");
    assert!(
        text.contains("registry.example/web:2")
            && text.contains("STRIPE_KEY")
            && text.matches("as-before").count() == 2
    );
    assert!(shown["effects"].to_string().contains("`web`"));
    assert_eq!(json!(Judgement::read_untrusted(&shown).unwrap()), shown, "the API and the CLI both read it");
}
