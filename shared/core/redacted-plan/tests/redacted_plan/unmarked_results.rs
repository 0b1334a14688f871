//! Results that lose the marks of their secrets: the outputs of other states, and what Helm and templates render.

use plangate_plan::document::PlanDocument;
use plangate_plan::state::State;
use plangate_redacted_plan::RedactedPlan;
use plangate_secrets::{HiddenPlaces, RedactionPolicy, SecretInputs, find_secrets};
use serde_json::{Value, json};

/// Returns those of `texts` that the redacted plan has.
fn shown<'t>(plan: &Value, texts: &[&'t str]) -> Vec<&'t str> {
    let json = plan.to_string();
    let projection =
        RedactedPlan::from_plan(&PlanDocument::parse_untrusted(json.as_bytes()).unwrap(), &RedactionPolicy::default());
    let text = String::from_utf8_lossy(projection.bytes());
    texts.iter().copied().filter(|one| text.contains(one)).collect()
}

/// A plan in which a new resource has `copies` of what a data source has read.
fn reading(kind: &str, values: Value, marks: Value, copies: Value) -> Value {
    let read = json!({"address": format!("data.{kind}.a"), "type": kind, "values": values, "sensitive_values": marks});
    json!({"format_version": "1.2", "prior_state": {"values": {"root_module": {"resources": [read]}}},
        "resource_changes": [{"address": "aws_vpc.a", "type": "aws_vpc", "change": {"actions": ["create"], "after": copies}}]})
}

fn reading_outputs(outputs: Value) -> Value {
    reading("terraform_remote_state", json!({"outputs": outputs}), json!({}), json!({"copies": outputs}))
}

#[test]
fn an_unchecked_output_is_shown_only_if_its_form_is_public() {
    let public = [
        "vpc-0123456789abcdef0",
        "arn:aws:eks:eu-west-1:444455556666:cluster/orders-blue",
        "orders-blue",
        "444455556666",
        "eu-west-1",
        "10.20.0.0/16",
        "2001:db8::/56",
        "db.c9akciq32.eu-west-1.rds.amazonaws.com:5432",
    ];
    let others = [
        "Cobalt-Asp-4462",
        "80417265",
        "https://a.s3.amazonaws.com/b?key=c",
        "a.amazonaws.com.example.com",
        "hunter/22",
    ];
    let plan = reading_outputs(json!({"public": public, "nested": {"list": others}, "size": 31337, "on": true}));

    assert_eq!(shown(&plan, &public), public);
    assert_eq!(shown(&plan, &["31337"]), ["31337"]);
    assert_eq!(shown(&plan, &others), [""; 0]);
    assert_eq!(shown(&reading_outputs(json!({"type": "string", "value": others[0]})), &others), [""; 0]);
}

#[test]
fn what_the_runner_has_checked_decides() {
    let mut plan =
        reading_outputs(json!({"a": "cluster-blue", "b": "Cobalt-Asp-4462", "c": 80417265, "d": "changed-since"}));
    let checked = json!({"published": ["cluster-blue"], "withheld": ["Cobalt-Asp-4462", "80417265"]});
    plan["plangate_former"] = json!({"remote_outputs": checked, "secrets": ["cluster-blue"]});

    assert_eq!(shown(&plan, &["cluster-blue", "Cobalt-Asp-4462", "80417265", "changed-since"]), ["cluster-blue"]);
}

const TAGS: [&str; 2] = ["release-2026.10", "release-2026.11"];
const RENDERED: [&str; 3] = ["quince", "IN THE NOTES", "in-the-manifest"];

fn release(tag: &str, argument: &str, value: &Value) -> Value {
    let values = json!({"realm": "quince", "image": {"tag": tag}}).to_string();
    json!({"name": "broker", "set": [{"name": "image.tag", "value": tag}], argument: value,
        "metadata": {"name": "broker", "values": values, "notes": "Sign in\nwith what is IN THE NOTES\n"},
        "manifest": json!({"image": tag, "key": "in-the-manifest"}).to_string()})
}

fn update(before: Value, after: Value, marks: Value) -> Value {
    json!({"format_version": "1.2", "resource_changes": [{"address": "helm_release.a", "type": "helm_release",
        "change": {"actions": ["update"], "before": before, "after": after, "before_sensitive": marks}}]})
}

#[test]
fn a_release_with_any_secret_input_shows_its_tag_and_nothing_that_is_rendered() {
    for (argument, value, marks) in [
        ("values", json!(["realm: quince\n"]), json!({"values": [true]})),
        ("values", json!(["a:"]), json!({"values": [true]})),
        ("set_sensitive", json!([{"name": "a", "value": "b"}]), json!({})),
        ("set_wo_revision", json!(1), json!({})),
    ] {
        for after in [&value, &Value::Null] {
            let mut plan = update(release(TAGS[0], argument, &value), release(TAGS[1], argument, after), marks.clone());
            assert_eq!(shown(&plan, &[&TAGS[..], &RENDERED].concat()), TAGS, "{argument}");

            let metadata = &mut plan["resource_changes"][0]["change"]["before"]["metadata"];
            *metadata = json!([metadata.take()]);
            plan["resource_changes"][0]["change"]["after"] = Value::Null;
            assert_eq!(shown(&plan, &RENDERED), [""; 0], "version 2 of the provider: {argument}");
        }
    }

    let [before, after] = TAGS.map(|tag| release(tag, "set_sensitive", &json!([])));
    assert_eq!(shown(&update(before, after, json!({"repository_password": true})), &RENDERED), RENDERED);
}

#[test]
fn an_apply_records_a_copy_of_the_notes_but_not_the_tag_of_a_release() {
    let release = release(TAGS[0], "set_wo_revision", &json!(1));
    let state = json!({"serial": 1, "outputs": {"notes": {"value": release["metadata"]["notes"], "type": "string"}},
        "resources": [{"mode": "managed", "type": "helm_release", "name": "a", "instances": [{"attributes": release}]}]})
    .to_string();
    let mut state = State::parse(state.as_bytes());
    let found =
        find_secrets(&RedactionPolicy::default(), SecretInputs { state: Some(&mut state), ..SecretInputs::default() });

    let former = HiddenPlaces::recall(Some(&found.hidden_places(&state)), &state);
    assert_eq!(Vec::from_iter(former.secrets), ["Sign in\nwith what is IN THE NOTES"]);
}

#[test]
fn a_template_that_transforms_a_secret_is_redacted_as_a_whole() {
    for (template, is_shown) in [
        ("${key}\n${upper(key)}", false),
        ("%{ for part in split(\",\", key) }${part}%{ endfor }", false),
        ("${key", false),
        ("key=${key}\n${upper(host)}", true),
        ("%{ if key != \"\" }${key}%{ endif }", true),
    ] {
        let rendered = "walnut7-kettle\nthe other line\n";
        let values =
            json!({"template": template, "vars": {"key": "walnut7-kettle", "host": "db"}, "rendered": rendered});
        let plan = reading("template_file", values, json!({"vars": {"key": true}}), json!({"script": rendered}));
        assert_eq!(shown(&plan, &["walnut7", "the other line"]).len(), usize::from(is_shown), "{template}");
    }
}

#[test]
fn the_old_result_of_a_chart_is_redacted_where_the_new_one_replaces_it() {
    let manifest = |tag: &str| format!("tag: {tag}\nkey: WALNUT7-KETTLE\n");
    let values = json!({"values": ["walnut7-kettle"], "manifest": manifest("new")});
    let mut plan =
        reading("helm_template", values, json!({"values": [true]}), json!({"input": manifest("new"), "note": "after"}));
    let change = &mut plan["resource_changes"][0]["change"];
    change["actions"] = json!(["update"]);
    change["before"] = json!({"input": manifest("old"), "output": manifest("old"), "note": "a-plain-note"});

    assert_eq!(shown(&plan, &["WALNUT7", "a-plain-note"]), ["a-plain-note"]);
}
