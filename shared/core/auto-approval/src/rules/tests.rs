//! Verdicts on a projection of which rules accept some parts.

use plangate_plan::document::PlanDocument;
use plangate_records::automated_review::verdict::Verdict;
use plangate_redacted_plan::RedactedPlan;
use plangate_secrets::RedactionPolicy;

use super::*;

/// A plan that updates two attributes of a bucket and an output, and the change in `more`.
fn projection(more: &str) -> RedactedPlan {
    let document = format!(
        r#"{{"format_version":"1.2","output_changes":{{"url":{{"actions":["update"],"before":"a","after":"b","after_unknown":false,"before_sensitive":false,"after_sensitive":false}}}},"resource_changes":[{{"address":"aws_s3_bucket.a","mode":"managed","type":"aws_s3_bucket","name":"a","provider_name":"p","change":{{"actions":["update"],"before":{{"A":"1","B":"1","C":"1"}},"after":{{"A":"2","B":"2","C":"1"}}}}}}{more}]}}"#
    );
    let document = PlanDocument::parse_untrusted(document.as_bytes()).unwrap();
    RedactedPlan::from_plan(&document, &RedactionPolicy::default())
}

fn judged(projection: &RedactedPlan, accepted: &[Acceptance]) -> Verdict {
    let view = RedactedPlanView::parse(projection.bytes()).unwrap();
    let addresses = view.resources.iter().map(|resource| resource.address.as_ref());
    Verdict::parse_untrusted(verdict(&view, accepted).as_bytes(), addresses).unwrap()
}

fn attribute(path: &str) -> Acceptance {
    let (rule, address) = (Some("tags".to_owned()), Some("aws_s3_bucket.a".to_owned()));
    Acceptance { rule, address, path: Some(path.to_owned()), ..Acceptance::default() }
}

fn output(name: &str) -> Acceptance {
    Acceptance { output: Some(name.to_owned()), ..Acceptance::default() }
}

fn resource(address: &str) -> Acceptance {
    Acceptance { address: Some(address.to_owned()), ..Acceptance::default() }
}

#[test]
fn only_a_change_that_is_accepted_in_all_its_parts_is_approved() {
    let plan = projection("");
    let all = [attribute("A"), attribute("B"), output("url")];
    let approved = judged(&plan, &all);
    assert_eq!(approved.decision(), Judgement::Approve);
    assert_eq!(approved.reasoning(), "The rules accept everything that changes: `accept` (1), `tags` (2).");
    for left in 0..all.len() {
        let mut some = all.to_vec();
        some.remove(left);
        let asked = judged(&plan, &some);
        assert_eq!((asked.decision(), asked.findings().len()), (Judgement::Escalate, 1), "{left}");
    }
    assert_eq!(judged(&plan, &all[1..]).findings()[0].note, "No rule accepts the change of `A`.");
    assert_eq!(judged(&plan, &[]).reasoning(), "The rules accept no part of this change.");
    assert_eq!(judged(&plan, &[resource("aws_s3_bucket.a"), output("url")]).decision(), Judgement::Approve);
}

#[test]
fn a_member_that_names_two_things_or_nothing_accepts_nothing() {
    let plan = projection("");
    for wrong in [
        Acceptance { output: Some("url".to_owned()), ..resource("aws_s3_bucket.a") },
        Acceptance::default(),
        // A field that is no text.
        attribute(""),
        resource("aws_s3_bucket.b"),
    ] {
        let asked = judged(&plan, &[wrong, output("url")]);
        assert_eq!((asked.decision(), asked.findings().len()), (Judgement::Escalate, 1));
    }
}

#[test]
fn a_creation_has_to_be_accepted_as_a_whole() {
    let created = r#",{"address":"a.b","mode":"managed","type":"a","name":"b","provider_name":"p","change":{"actions":["create"],"before":null,"after":{"tags":{"A":"1"}}}}"#;
    let plan = projection(created);
    let rest = [resource("aws_s3_bucket.a"), output("url")];
    let path = Acceptance { path: Some("tags.A".to_owned()), ..resource("a.b") };
    assert_eq!(judged(&plan, &[rest.to_vec(), vec![path]].concat()).decision(), Judgement::Escalate);
    assert_eq!(judged(&plan, &[rest.to_vec(), vec![resource("a.b")]].concat()).decision(), Judgement::Approve);
}

/// An object that is left over has the address of the one in use.
#[test]
fn rules_cannot_accept_what_has_no_name_of_its_own() {
    let deposed = r#",{"address":"a.b","mode":"managed","type":"a","name":"b","deposed":"0a1b2c3d","provider_name":"p","change":{"actions":["delete"],"before":{"x":1},"after":null}}"#;
    let all = [resource("aws_s3_bucket.a"), resource("a.b"), output("url")];
    assert_eq!(judged(&projection(deposed), &all).decision(), Judgement::Escalate);
    let complete = projection("");
    let mut view = complete.view().unwrap().clone();
    assert!(plan_wide(&view).iter().all(|(holds, _)| !holds));
    view.plan.incomplete = true;
    assert!(plan_wide(&view).iter().any(|(holds, _)| *holds));
}

#[test]
fn the_input_of_the_rules_is_what_a_model_gets() {
    let plan = projection("");
    let read: serde_json::Value =
        serde_json::from_slice(&input(plan.bytes(), Circumstances { policy: "Say \"no\".\n", account: "" }).unwrap())
            .unwrap();
    assert_eq!(read["policy"], "Say \"no\".\n");
    assert_eq!(read["projection"], serde_json::from_slice::<serde_json::Value>(plan.bytes()).unwrap());
}

#[test]
fn accepted_attributes_do_not_accept_a_move() {
    let tag = Acceptance { path: Some("A".to_owned()), ..resource("a.b") };
    let accepted = [resource("aws_s3_bucket.a"), output("url"), tag];
    for (moved, decision) in [("", Judgement::Approve), (r#""previous_address":"a.old","#, Judgement::Escalate)] {
        let change = r#""change":{"actions":["update"],"before":{"A":"1"},"after":{"A":"2"}}"#;
        let plan = projection(&format!(r#",{{"address":"a.b","type":"a",{moved}{change}}}"#));
        assert_eq!(judged(&plan, &accepted).decision(), decision);
    }
}

#[test]
fn a_blank_for_null_is_no_change_only_in_a_block_of_aws() {
    for (kind, after, decision) in [
        ("aws_b", r#"[{"a":"","b":[]}]"#, Judgement::Approve),
        ("other_b", r#"[{"a":"","b":[]}]"#, Judgement::Escalate),
        ("aws_b", r#"[{"a":false,"b":[]}]"#, Judgement::Escalate),
        ("aws_b", r#"[{"a":"","b":[{}]}]"#, Judgement::Escalate),
    ] {
        let change = format!(r#""actions":["update"],"before":{{"x":[{{"a":null,"b":[]}}]}},"after":{{"x":{after}}}"#);
        let plan = projection(&format!(r#",{{"address":"a.b","type":"{kind}","change":{{{change}}}}}"#));
        assert_eq!(judged(&plan, &[resource("aws_s3_bucket.a"), output("url")]).decision(), decision, "{after}");
    }
}

#[test]
fn the_default_rules_accept_the_tags_that_the_guardrails_call_describing() {
    let (_, rest) =
        include_str!("../../../records/src/rule_sets/basic.rego").split_once("describing_tags := {").unwrap();
    let keys: Vec<&str> = rest.split_once('}').unwrap().0.split('"').skip(1).step_by(2).collect();
    assert_eq!(keys, plangate_policy_checks::DESCRIBING_TAGS);
}

#[test]
fn a_document_that_gives_the_former_policy_is_no_change() {
    let former = json!({ "Version": "2012-10-17", "Statement": { "Effect": "Allow", "Action": ["s3:B", "s3:A"], "Resource": "*" } });
    let objections = |actions: &[&str], path: &str, is_proven: bool| {
        let after = json!({ "statement": [{ "actions": actions, "resources": ["*"] }] });
        let read = json!({ "actions": ["read"], "after": after, "after_unknown": { "json": true } });
        let update = json!({ "actions": ["update"], "before": { path: former.to_string() }, "after": {}, "after_unknown": { path: true } });
        let reference = json!({ "address": "data.aws_iam_policy_document.d", "attribute": "json" });
        let document = json!({
            "format_version": "1.2",
            "plangate_proofs": {
                "references": if is_proven { json!({ "aws_iam_policy.p": { path: reference } }) } else { json!({}) },
                "nulls": {},
            },
            "resource_changes": [
                { "address": "data.aws_iam_policy_document.d", "type": "aws_iam_policy_document", "change": read },
                { "address": "aws_iam_policy.p", "type": "aws_iam_policy", "change": update },
            ],
        });
        let text = document.to_string();
        let document = PlanDocument::parse_untrusted(text.as_bytes()).unwrap();
        judged(&RedactedPlan::from_plan(&document, &RedactionPolicy::default()), &[]).findings().len()
    };
    assert_eq!(objections(&["s3:A", "s3:B"], "policy", true), 0);
    assert_eq!(objections(&["s3:A"], "policy", true), 1, "a narrower policy is a change");
    assert_eq!(objections(&["s3:A", "s3:B"], "description", true), 1, "the notation matters here");
    assert_eq!(objections(&["s3:A", "s3:B"], "policy", false), 2);
}
