//! Plans with marked secrets: no secret is shown, and everything else is.

mod plans;

use plangate_base::types::RedactionRule;
use plangate_plan::document::PlanDocument;
use plangate_redacted_plan::RedactedPlan;
use plangate_secrets::{RedactionPolicy, SecretInputs, SecretSearch, SensitiveText, find_secrets};
use serde_json::{Value, json};

use plans::*;

fn secret_texts(plan: &Value) -> Vec<SensitiveText> {
    let json = plan.to_string();
    let mut plan = PlanDocument::parse_untrusted(json.as_bytes()).unwrap();
    find_secrets(&RedactionPolicy::default(), SecretInputs { plan: Some(&mut plan), ..SecretInputs::default() }).texts
}

fn withheld() -> RedactionPolicy {
    RedactionPolicy::from_rules(&[RedactionRule { types: vec!["aws_*".into()], paths: vec!["value".into()] }]).unwrap()
}

/// What is `present` is in the redacted plan, and what is `absent` is not.
#[track_caller]
fn reads(plan: &Value, present: &[&str], absent: &[&str]) {
    let bytes = bytes(plan, &RedactionPolicy::default());
    assert!(present.iter().all(|part| bytes.contains(part)), "{bytes}");
    assert!(!absent.iter().any(|part| bytes.contains(part)), "{bytes}");
}

#[test]
fn exceptions_cover_neither_the_marked_place_nor_secrets_of_the_workspace_nor_what_is_withheld() {
    let public = ["acme-corp".to_owned()];
    for value in ["true", "postgres", "eu-west-1", "us-gov-east-1a", "vpc-0123456789abcdef0", ARN, "acme-corp"] {
        let shows = |plan: &Value, hidden: RedactionPolicy| {
            bytes(plan, &hidden.with_public(&public)).contains(&format!("\"{value}\""))
        };
        let mut plan = plan(value, "a", value);
        assert!(shows(&plan, RedactionPolicy::default()), "{value}");
        assert!(!shows(&plan, withheld()), "{value}");
        assert!(!shows(&with_variable(plan.clone(), 3, "secret", value), RedactionPolicy::default()), "{value}");
        plan["resource_changes"][1]["change"]["after_sensitive"] = json!({"text": true});
        assert!(!shows(&plan, RedactionPolicy::default()), "{value}");
    }
}

#[test]
fn what_only_resembles_an_exception_is_a_secret_in_logs_too() {
    let behind = format!("{ARN} tree");
    for value in
        ["acme-corp", "postgres1", "my-west-1", "key-0123abcd", "sg-sunshine", "arn:my:pass", &behind, "111122223333"]
    {
        let plan = plan(value, "a", value);
        assert!(!shows(&plan, value), "{value}");
        assert_eq!(secret_texts(&plan)[0].text, value);
    }
    assert!(!shows(&plan(4821, 1, 4821), "4821") && !shows(&plan(4821, "a", "pin 4821"), "4821"));
    assert!(shows(&plan(5432, 1, 5432), "5432") && !bytes(&plan(5432, 1, 5432), &withheld()).contains("5432"));
    assert!(!shows(&plan("red&apple\\", "a", "redis://:red%26apple%5C@cache"), "apple"));
    assert!(!shows(&plan("dragon", "a", "mysql -pdragon"), "dragon"));
}

#[test]
fn the_type_string_exempts_no_value_of_a_sensitive_source() {
    let mut plain = plan(SECRET, "a", SECRET);
    plain["resource_changes"][0]["change"]["after"]["type"] = "String".into();
    assert!(!shows(&plain, SECRET), "it was a SecureString");
    plain["resource_changes"][0]["change"]["before"]["type"] = "String".into();
    assert!(shows(&plain, SECRET));
    assert!(!bytes(&plain, &withheld()).contains(SECRET));

    for (reference, is_shown) in [("var.plain", true), ("var.own", false), ("var.given", false), ("local.any", false)] {
        let mut plan = plain.clone();
        let block =
            json!({"type": "aws_ssm_parameter", "name": "a", "expressions": {"value": {"references": [reference]}}});
        plan["configuration"] = json!({"root_module": {"module_calls": {
            "source": {"module": {"outputs": {"key": {"sensitive": true}}}},
            "m": {"expressions": {"given": {"references": ["module.source.key", "module.source"]}},
                  "module": {"variables": {"own": {"sensitive": true}}, "resources": [block]}}}}});
        assert_eq!(shows(&plan, SECRET), is_shown, "{reference}");
    }
    let mut of_variable = with_variable(plain.clone(), 3, "repository", SECRET);
    assert!(shows(&of_variable, SECRET));
    of_variable["configuration"] = json!({"root_module": {"variables": {"v": {"sensitive": true}}}});
    assert!(!shows(&of_variable, SECRET));
    for read in [SECRET.to_owned(), json!({"login": SECRET}).to_string()] {
        let data = json!({"type": "vault", "values": {"data": read}, "sensitive_values": {"data": true}});
        plain["prior_state"] = json!({"values": {"root_module": {"child_modules": [{"resources": [data]}]}}});
        assert!(!shows(&plain, SECRET));
    }
}

#[test]
fn parts_of_a_secret_are_hidden_alone_but_not_names_and_actions() {
    let login = json!({"anything": [SECRET], "pin": "4821", "username": "payments"}).to_string();
    let policy =
        json!({"Statement": [{"Action": "sts:AssumeRole", "Condition": {"StringEquals": {"sts:ExternalId": SECRET}}}]})
            .to_string();
    for (marked, part, is_shown) in [
        (&*login, SECRET, false),
        (&login, "4821", false),
        (&login, "payments", true),
        (&policy, SECRET, false),
        (&policy, "sts:AssumeRole", true),
        ("size: 3\nlogin: red apple 19", "login: red apple 19", false),
        ("size: 3\nlogin: red apple 19", "size: 3", true),
    ] {
        assert_eq!(shows(&plan(marked, "a", part), part), is_shown, "{part}");
    }
}

#[test]
fn only_a_secret_that_moves_frees_its_place() {
    for (before, after) in [
        (json!([[SECRET, "x"], [true, false]]), json!([["dropped", "another"], [false, true]])),
        (json!([[SECRET, SECRET, "x"], [true, true, false]]), json!([["dropped", "y", SECRET], [false, false, true]])),
        (json!([["another", SECRET], [true, true]]), json!([["dropped", "y", SECRET], [false, false, true]])),
        (json!([["", "x"], [true, false]]), json!([["dropped", ""], [false, true]])),
        (json!([[SECRET], [true]]), json!([["x", "dropped"], false])),
    ] {
        reads(&marked(before.clone(), after.clone()), &[], &["dropped", "another", SECRET]);
        reads(&marked(after, before), &[], &["dropped", "another", SECRET]);
    }
}

#[test]
fn the_former_value_of_a_secret_is_hidden_everywhere() {
    let set = |name, value| json!({"name": name, "value": value});
    for (before, after, shown) in [
        (json!(["--pw", "former-one"]), json!(["-v", "--pw", SECRET]), "-v"),
        (
            json!([set("I", "image-1"), set("P", "former-one")]),
            json!([set("I", "image-2"), set("A", "1"), set("P", SECRET)]),
            "image-1",
        ),
        (json!("run app\npw: former-one\n"), json!(format!("run app --root\nlogin: {SECRET}\n")), "run app --root"),
        (json!(r#"{"a":"former-one","n":1}"#), json!(json!({"a": SECRET, "n": 22}).to_string()), "22"),
    ] {
        let mut plan = plan(SECRET, before, after);
        plan["resource_changes"][1]["change"]["before"]["copy"] = "is former-one".into();
        reads(&plan, &[shown], &["former", SECRET]);
    }
    let mut plan = plan(SECRET, "former-one", "b");
    plan["output_changes"] = json!({"o": {"actions": ["update"], "before": "former-one", "after": SECRET}});
    reads(&plan, &[], &["former", SECRET]);
}

#[test]
fn copies_in_other_spellings_are_hidden_in_logs_too() {
    for (secret, copy, is_shown) in [
        ("Alpha\\ one1", "x?p=Alpha%5C+one1", false),
        ("Juliet &\\ 9", "%22Juliet+%5Cu0026%5C%5C+9%22", false),
        ("it's mine", "pw: 'it''s mine'", false),
        ("it's mine", r"echo 'it'\''s mine'", false),
        ("a \"red\" one", "1,\"a \"\"red\"\" one\"", false),
        ("USER=app\nexport PASSWORD='lynx42'\n", "lynx42", false),
        ("size: 3\nlogin: red-apple # new\n", "red-apple", false),
        ("username: payments\npin: 4821", "payments", true),
        ("grüner", "ZwByAPwAbgBlAHIA", false),
        ("kiwi7", "xkiwi7x", false),
        ("kiwi", "mysql -pkiwi", false),
        ("main", "domain", true),
    ] {
        let plan = plan(secret, "a", copy);
        assert_eq!(shows(&plan, &json!(copy).to_string()), is_shown, "{copy}");
        let texts = secret_texts(&plan);
        assert_eq!(SecretSearch::from_texts(&texts).redact_lines(copy, "*") == copy, is_shown, "{copy}");
    }
}

#[test]
fn a_resource_that_becomes_unknown_as_a_whole_says_so() {
    let plan = json!({"format_version": "1.2", "resource_changes": [{"address": "a.b", "type": "a", "change": {
        "actions": ["update"], "before": {"size": 1}, "after": null, "after_unknown": true}}]});
    let projection: Value = serde_json::from_str(&bytes(&plan, &RedactionPolicy::default())).unwrap();
    assert!(projection["resources"][0]["attributes"][""]["after"].get("unknown").is_some(), "{projection}");
}
