//! What people read of plans with secrets: no secret, and everything else.

use plangate_auto_approval::rules;
use plangate_base::types::RedactionRule;
use plangate_overview::{Overview, TextStyle};
use plangate_plan::document::PlanDocument;
use plangate_projection::{Projection, ProjectionView};
use plangate_secrets::{RedactionPolicy, RulesVersion, SecretInputs, SecretSearch, SensitiveText, find_secrets};
use serde_json::{Value, json};

const SECRET: &str = "purple-window";
const ARN: &str = "arn:aws:dynamodb:eu-west-1:111122223333:table/orders";

fn row(kind: &str, before: Value, after: Value, mask: Value) -> Value {
    let action = if before.is_null() {
        "create"
    } else if before == after {
        "no-op"
    } else {
        "update"
    };
    json!({"address": format!("{kind}.a"), "type": kind, "change": {
        "actions": [action], "before": before, "after": after, "before_sensitive": mask, "after_sensitive": mask}})
}

/// A plan in which an unchanged resource marks `secret`, and another one changes an attribute without a mark.
fn plan(secret: impl Into<Value>, before: impl Into<Value>, after: impl Into<Value>) -> Value {
    let source = json!({"type": "SecureString", "value": secret.into()});
    json!({"format_version": "1.2", "resource_changes": [
        row("aws_ssm_parameter", source.clone(), source, json!({"value": true})),
        row("app", json!({"text": before.into()}), json!({"text": after.into()}), json!({}))]})
}

fn secret_texts(plan: &Value) -> Vec<SensitiveText> {
    let json = plan.to_string();
    let mut plan = PlanDocument::parse_untrusted(json.as_bytes()).unwrap();
    find_secrets(&RedactionPolicy::default(), SecretInputs { plan: Some(&mut plan), ..SecretInputs::default() }).texts
}

fn parsed<T>(plan: &Value, with: impl FnOnce(&PlanDocument<'_>) -> T) -> T {
    with(&PlanDocument::parse_untrusted(plan.to_string().as_bytes()).unwrap())
}

fn bytes(plan: &Value, redactions: &RedactionPolicy) -> String {
    String::from_utf8(parsed(plan, |document| Projection::from_plan(document, redactions)).into_bytes()).unwrap()
}

fn shows(plan: &Value, text: &str) -> bool {
    bytes(plan, &RedactionPolicy::default()).contains(text)
}

/// Checks the text for people, without its alignment. What is `absent` is not in the bytes either.
#[track_caller]
fn reads(plan: &Value, present: &[&str], absent: &[&str]) {
    let bytes = bytes(plan, &RedactionPolicy::default());
    let text = read(&bytes);
    assert!(present.iter().all(|part| text.contains(part)), "{text}");
    assert!(!absent.iter().any(|part| text.contains(part) || bytes.contains(part)), "{bytes}");
}

fn read(bytes: &str) -> String {
    let text = Overview::of(&ProjectionView::parse(bytes.as_bytes()).unwrap()).text(&TextStyle::default());
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

fn with_variable(mut plan: Value, runner: u32, source: &str, value: &str) -> Value {
    let mut recorded = json!({"name": "v", "source": source});
    if source != "secret" {
        recorded["value"] = value.into();
    }
    plan["variables"] = json!({"v": {"value": value}});
    plan["plangate_plan"] = json!({"projection": runner, "variables": [recorded]});
    plan
}

fn withheld() -> RedactionPolicy {
    RedactionPolicy::from_rules(&[RedactionRule { types: vec!["aws_*".into()], paths: vec!["value".into()] }]).unwrap()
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
fn a_policy_stays_readable_beside_an_arn_and_beside_a_secret() {
    for (marked, absent) in [(ARN, "sensitive"), (SECRET, SECRET)] {
        let policy = |actions: &[&str]| json!({"Statement": [{"Action": actions, "Resource": marked}]}).to_string();
        let plan = plan(marked, policy(&["dynamodb:Query"]), policy(&["dynamodb:Query", "dynamodb:DeleteTable"]));
        reads(&plan, &["+ text.Statement[0].Action[1] = \"dynamodb:DeleteTable\""], &[absent, "may change"]);
    }
}

#[test]
fn a_copy_hides_all_its_lines_and_no_others() {
    let long: String = (0..900).map(|n| format!("row {n} of it\n")).collect();
    for secret in ["0123456789abcdef0123456789\nend of it", "start of it\nend of it", &long] {
        let values = |n: u8| json!([format!("key: |\n  {}\nreplicas: {n}\n", secret.replace('\n', "\n  "))]);
        reads(
            &plan(secret, values(2), values(3)),
            &["(partly sensitive)", "replicas: 2", "replicas: 3"],
            &["of it", "0123", "new sens"],
        );
    }
    reads(&plan(SECRET, "", "a: 1\npurple-\nwindow\nb: 2"), &["a: 1", "b: 2"], &["purple", "window"]);
    let token = "0123456789abcdef0123";
    reads(&plan(token, "", format!("login {token}\nreboot\n")), &["reboot"], &[token]);
    reads(&plan(SECRET, SECRET, "0.0.0.0/0"), &["0.0.0.0/0"], &[SECRET]);
    reads(&plan(SECRET, "{}", json!({SECRET: 1}).to_string()), &["(sensitive value, changes)"], &[SECRET]);
}

#[test]
fn the_former_value_of_a_secret_variable_is_hidden_with_the_new_one() {
    for (before, after) in [
        ("n: 22\nlogin: former\n", "n: 33\nlogin: purple-window\n"),
        ("n: 22\nold_name: former\n", "n: 33\nlogin: purple-window\n"),
        (r#"{"n":22,"login":"former"}"#, r#"{"n":33,"login":"purple-window"}"#),
    ] {
        let plan = with_variable(plan("", before, after), 3, "secret", SECRET);
        reads(&plan, &["22", "33", "(new sensitive value)"], &["former", SECRET]);
    }
}

#[test]
fn no_change_of_a_hidden_part_reads_as_none() {
    let text = |one: &str, other: &str| json!({"a": [one, other]}).to_string();
    for after in
        [text("red apple", SECRET), text("(sensitive value)", "red apple"), text(&format!("{SECRET}*"), "red apple")]
    {
        reads(&plan(json!([SECRET, "red apple"]), text(SECRET, "red apple"), after), &["~ text.a["], &[SECRET]);
    }
    let literal = row("app", json!({"a": "x"}), json!({"a": "y", "a (outline)": "z"}), json!({"a": true}));
    reads(
        &json!({"format_version": "1.2", "resource_changes": [literal]}),
        &["a = (sensitive value, changes)", "\"z\""],
        &[],
    );
}

#[test]
fn a_hidden_value_changes_or_is_left_out_and_nothing_is_derived_from_it() {
    let project = |old: &str, new: &str| {
        let mask = json!({"rotated": true, "same": true, "unset": true, "added": true, "dropped": true, "later": true});
        let before = json!({"rotated": old, "same": old, "unset": "", "added": null, "dropped": old, "later": old});
        let after = json!({"rotated": new, "same": old, "unset": null, "added": new, "dropped": null});
        let mut updated = row("app", before, after, mask.clone());
        updated["change"]["after_unknown"] = json!({"later": true});
        let created = row("new", Value::Null, json!({"unset": null}), mask);
        bytes(&json!({"format_version": "1.2", "resource_changes": [updated, created]}), &RedactionPolicy::default())
    };
    assert_eq!(project("one", "two"), project(SECRET, "another\nlonger one"));
    let text = read(&project("one", "two"));
    for line in [
        "~ rotated = (sensitive value, changes)",
        "+ added = (sensitive value)",
        "- dropped = (sensitive value)",
        "later = (sensitive value, may change)",
    ] {
        assert!(text.contains(line), "{text}");
    }
    assert!(!text.contains("same") && !text.contains("unset ="), "{text}");
}

#[test]
fn a_partly_hidden_value_stays_hidden_for_rules_and_exceeds_format_1() {
    let bytes = bytes(&plan(SECRET, format!("n: 2\n{SECRET}"), format!("n: 3\n{SECRET}")), &RedactionPolicy::default());
    let view = ProjectionView::parse(bytes.as_bytes()).unwrap();
    assert!(bytes.contains("n: 3") && view.exceeds_format_1());
    for other in [rules::input(bytes.as_bytes(), rules::Circumstances::default()).unwrap(), view.to_format_1()] {
        assert!(!String::from_utf8(other).unwrap().contains("known"));
    }
    assert!(ProjectionView::parse(bytes.replace("text (outline)", "zone (outline)").as_bytes()).is_err());
}

#[test]
fn a_variable_has_a_value_only_if_it_is_explicit_and_reaches_no_provider() {
    let given = |runner, source| with_variable(plan("", "a", "b"), runner, source, SECRET);
    reads(&given(2, "repository"), &["v = (not shown) (repository)"], &[SECRET]);
    assert!(shows(&given(3, "proposal"), SECRET));
    for (reference, is_shown) in [("var.other", true), ("var.v", false), ("local.token", false)] {
        let mut plan = given(2, "workspace");
        plan["configuration"] =
            json!({"provider_config": {"p": {"expressions": {"auth": [{"token": {"references": [reference]}}]}}}});
        assert_eq!(shows(&plan, SECRET), is_shown, "{reference}");
    }
}

#[test]
fn an_older_runner_keeps_its_digest_unless_the_newest_rules_hide_more() {
    let nothing = RedactionPolicy::default();
    let of = |runner, plan| with_variable(plan, runner, "proposal", "large");
    let hex = "707572706c652d77696e646f77";
    for (plan, format, rules) in [
        (plan(SECRET, "a", SECRET), 2, Some(RulesVersion::V1)),
        (plan(SECRET, "a", hex), 2, None),
        (of(2, plan("k7!tue-9x", "a", "k7!tue-9x")), 2, Some(RulesVersion::V2)),
        (of(2, plan(ARN, "a", ARN)), 2, Some(RulesVersion::V2)),
        (of(2, plan(SECRET, "a", SECRET)), 2, None),
        (of(2, plan(SECRET, "a", SECRET)), 1, Some(RulesVersion::V1)),
        (with_variable(plan("", "a", "m5.large"), 2, "repository", "large"), 2, Some(RulesVersion::V2)),
        (with_variable(plan("", "a", "b"), 2, "repository", "eu-west-1"), 2, Some(RulesVersion::V2)),
        (with_variable(plan("", "a", "b"), 2, "repository", SECRET), 2, None),
        (of(3, plan(SECRET, "a", hex)), 2, Some(RulesVersion::V3)),
        (of(3, plan(SECRET, "a", hex)), 1, Some(RulesVersion::V3)),
    ] {
        parsed(&plan, |document| {
            let expected = rules.map(|rules| Projection::with_rules(rules, format, document, &nothing));
            assert_eq!(Projection::for_runner(format, document, &nothing), expected, "{plan}");
            assert!(expected.is_none_or(|made| Projection::with_digest(made.digest(), document, &nothing).is_some()));
            let public = Projection::for_runner(format, document, &nothing.clone().with_public(&["acme".to_owned()]));
            assert_eq!(public.is_some(), rules == Some(RulesVersion::V3));
        });
    }
    let mut first = plan("", "a", SECRET);
    first["variables"] = json!({"v": {"value": SECRET}});
    let named = nothing.with_secret_variables(vec!["v".to_owned()]);
    assert_eq!(parsed(&first, |document| Projection::for_runner(2, document, &named)), None);
}

/// A plan that changes one attribute. Each side is a value with its mask.
fn marked(before: Value, after: Value) -> Value {
    let mut row = row("app", json!({"a": before[0]}), json!({"a": after[0]}), json!({"a": before[1]}));
    row["change"]["after_sensitive"] = json!({"a": after[1]});
    row["change"]["actions"] = json!(["update"]);
    json!({"format_version": "1.2", "resource_changes": [row]})
}

#[test]
fn a_secret_that_moves_in_a_list_hides_nothing_beside_it() {
    let before = || json!([[SECRET, "--safe"], [true, false]]);
    reads(&marked(before(), json!([["--privileged", SECRET], [false, true]])), &["--privileged", "--safe"], &[SECRET]);
    let inserted = marked(before(), json!([[7, SECRET, "--safe"], [false, true, false]]));
    reads(&inserted, &["(partly sensitive) + a[0] = 7 Plan"], &[SECRET]);
    let unmarked = plan(SECRET, json!([SECRET, "--safe"]), json!(["-v", SECRET, "--safe"]));
    reads(&unmarked, &["(partly sensitive) + text[0] = \"-v\" Plan"], &[SECRET]);
    let first_mark = json!([[{"n": "AUTH", "v": "none"}, {"n": "PW", "v": SECRET}], [{}, {"v": true}]]);
    reads(&marked(json!([[{"n": "PW", "v": "q7"}], false]), first_mark), &["AUTH", "none"], &["q7", SECRET]);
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
fn hidden_lines_that_change_places_are_not_equal() {
    let text = |one, other| format!("x\n{one} {SECRET}\nm\n{other} {SECRET}\ny");
    let swapped = plan(SECRET, text("allow", "deny"), text("deny", "allow"));
    reads(&swapped, &["(sensitive value 1)", "(sensitive value 2)"], &["equal line", SECRET]);
}

#[test]
fn a_variable_that_feeds_a_secret_is_not_listed() {
    let given = |marked| with_variable(plan(marked, "a", "b"), 3, "proposal", SECRET);
    for marked in ["Bearer purple-window", "PURPLE-WINDOW", "Basic dTpwdXJwbGUtd2luZG93"] {
        reads(&given(marked), &["v = (not shown)"], &[SECRET]);
    }
    for sensitive in [true, false] {
        let call = |input: &str, from: &str, module| json!({"module_calls": {"m": {"expressions": {input: {"references": [from]}}, "module": module}}});
        let inner = call("t", "var.u", json!({"variables": {"t": {"sensitive": sensitive}}}));
        let mut plan = given("another");
        plan["configuration"] = json!({"root_module": call("u", "var.v", inner)});
        assert_eq!(shows(&plan, SECRET), !sensitive);
    }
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
fn a_change_of_the_mark_alone_has_a_line() {
    reads(&marked(json!([SECRET, true]), json!([SECRET, false])), &["~ a = ", "no longer marked"], &[SECRET]);
    reads(&marked(json!([SECRET, false]), json!([SECRET, true])), &["~ a = ", "only its mark changes"], &[SECRET]);
    reads(&marked(json!([null, true]), json!([null, false])), &[], &["mark"]);
}

#[test]
fn only_a_changed_row_causes_a_replacement() {
    let mut plan = plan("", json!(["x", "y", {"name": "n", "p": 1}]), json!(["y", "x", {"name": "n", "p": 2}]));
    plan["resource_changes"][1]["change"]["actions"] = json!(["delete", "create"]);
    plan["resource_changes"][1]["change"]["replace_paths"] = json!([["text"]]);
    reads(&plan, &["(only its position changes, which causes", "1 -> 2 (causes"], &["\"n\" (causes"]);
}

#[test]
fn a_resource_that_becomes_unknown_as_a_whole_says_so() {
    let plan = json!({"format_version": "1.2", "resource_changes": [{"address": "a.b", "type": "a", "change": {
        "actions": ["update"], "before": {"size": 1}, "after": null, "after_unknown": true}}]});
    let projection: Value = serde_json::from_str(&bytes(&plan, &RedactionPolicy::default())).unwrap();
    assert!(projection["resources"][0]["attributes"][""]["after"].get("unknown").is_some(), "{projection}");
}
