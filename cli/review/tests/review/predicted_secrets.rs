//! A prediction shows no secret, and all that stands beside one. tests/real/test_expected_secrets.py has the marks of the real engine.

use serde_json::{Value, json};

use crate::completion::{GATE, ROLE, allowing, expected, planned, result, unknown, with_policy};
use crate::project::{FORMATS, Project, create};

const PLANTED: &str = "Plant3dQ7vXk";
const POLICY: &str = "aws_iam_policy.new";
const TASK: &str = "aws_ecs_task_definition.new";

fn assert_shows_nowhere(project: &Project, arguments: &str, text: &str, case: &str) {
    for format in FORMATS {
        let printed = project.review(&format!("- --configuration . {arguments} {format}"));
        assert!(printed.code == 0, "{case}: {printed:?}");
        assert!(!printed.out.to_lowercase().contains(&text.to_lowercase()), "{case} {format}: {}", printed.out);
    }
}

/// A policy for the objects below `folder`, and for those below `daily`.
fn granting(folder: &str) -> String {
    let resources = format!(r#"["${{aws_s3_bucket.new.arn}}/${{{folder}}}/*", "${{aws_s3_bucket.new.arn}}/daily/*"]"#);
    format!(r#"jsonencode({{ Statement = [{{ Effect = "Allow", Action = "s3:*", Resource = {resources} }}] }})"#)
}

fn policy(expression: &str, more: &str, edit: impl FnOnce(&mut Value)) -> Project {
    planned(create(POLICY, &json!({ "name": "readers" })), "policy", expression, more, edit)
}

/// Adds a resource `other` with an unknown `input` that the plan marks so.
fn with_marked(mask: Value) -> impl FnOnce(&mut Value) {
    move |plan| {
        let mut other = unknown(create("terraform_data.other", &json!({})), &["input"]);
        other["change"]["after_sensitive"] = json!({ "input": mask });
        plan["resource_changes"].as_array_mut().unwrap().push(other);
    }
}

#[test]
fn what_the_files_declare_secret_is_hidden_in_a_listed_field_and_its_neighbor_is_not() {
    let stored = |value: &str| format!("resource aws_secretsmanager_secret_version a {{ secret_string = {value} }}");
    let app = format!("locals {{ app = {{ folder = \"reports\", part = \"{PLANTED}\" }} }}\n");
    for (secret, more) in [
        ("local.app.part", stored("jsonencode({ a = aws_kms_key.new.arn, b = base64encode(local.app.part) })")),
        ("local.app.part", stored("lookup(local.app, \"part\", null)")),
        ("local.app.part", stored("join(\",\", [for one in [local.app] : one.part])")),
        ("local.app.part", stored("merge({ part = \"\" }, { for k, v in local.app : k => v }).part")),
        ("local.app.part", "resource aws_db_instance a { password_wo = local.app.part }".to_owned()),
        ("local.app.part", "resource acme_db a { phrase_wo = local.app.part }".to_owned()),
        ("local.app.part", "resource aws_vpn_connection a { tunnel1_preshared_key = local.app.part }".to_owned()),
        ("local.app.part", "resource aws_vpn_connection a {\n for_each = { a = local.app }\n tunnel2_preshared_key = each.value.part\n}".to_owned()),
        ("local.app.part", "resource helm_release a {\n dynamic set_sensitive {\n for_each = [local.app]\n content { value = set_sensitive.value.part }\n}\n}".to_owned()),
        ("local.app.part", "output a {\n sensitive = true\n value = \"${aws_kms_key.new.arn} ${local.app.part}\"\n}".to_owned()),
        ("lower(local.app.part)", "locals { marked = sensitive(local.app.part) }".to_owned()),
        ("local.ledger_password", "locals { ledger_password = local.app.part }".to_owned()),
        ("local.ldap.password", "locals { ldap = { password = \"${local.app.part}\" } }".to_owned()),
        ("local.ldap.password", format!("locals {{ ldap = {{ password = \"{PLANTED}-${{aws_iam_role.new.name}}\" }} }}")),
        (&format!("upper(\"{PLANTED}\")"), format!("locals {{ api_token = \"{PLANTED}\" }}")),
    ] {
        let hidden = policy(&granting(secret), &(app.clone() + &more), |_| {});
        assert_shows_nowhere(&hidden, "", PLANTED, &more);
        assert!(expected(&hidden).contains("exports/daily/*"), "{more}");
        assert_eq!(result(&hidden), ("medium".to_owned(), false, 0), "{more}");

        let beside = policy(&granting("local.app.folder"), &(app.clone() + &more), |_| {});
        assert!(expected(&beside).contains("exports/reports/*"), "{more}");
    }
}

#[test]
fn what_goes_into_a_marked_attribute_is_secret_although_that_is_unknown() {
    let more = format!(
        "locals {{\n one = \"{PLANTED}\"\n two = \"reports\"\n}}\nresource terraform_data other {{ input = {{ a = local.one, b = local.two }} }}"
    );
    for (mask, shows_one, shows_two) in
        [(json!(false), true, true), (json!({ "a": true }), false, true), (json!(true), false, false)]
    {
        let shows = |name, text| expected(&policy(&granting(name), &more, with_marked(mask.clone()))).contains(text);
        assert_eq!((shows("local.one", PLANTED), shows("local.two", "reports")), (shows_one, shows_two), "{mask}");
    }
}

#[test]
fn a_secret_is_followed_into_a_module_and_out_of_it() {
    for (input, output) in [("licence", "open"), ("api_token", "open"), ("plain", "closed")] {
        let more = format!(
            "locals {{ value = \"{PLANTED}\" }}\nmodule m {{\n source = \"./m\"\n {input} = local.value\n}}\nlocals {{ read = module.m.{output} }}"
        );
        let project = policy(&granting("local.value"), &more, |plan| {
            plan["configuration"]["root_module"]["module_calls"] = json!({ "m": { "source": "./m", "module": {} } });
        });
        let sensitive = if output == "closed" { "true" } else { "false" };
        project.write(
            "m/main.tf",
            format!("variable licence {{ sensitive = true }}\nvariable api_token {{}}\nvariable plain {{}}\noutput {output} {{\n sensitive = {sensitive}\n value = var.plain\n}}"),
        );
        assert!(expected(&project).contains("exports/daily/*"), "{input}");
        assert_shows_nowhere(&project, "", PLANTED, input);
    }
}

#[test]
fn a_withheld_value_is_secret_where_it_comes_from() {
    let more = format!(
        "locals {{ a = \"{PLANTED}\" }}\nresource aws_instance a {{ user_data = \"${{local.a}} ${{aws_kms_key.new.arn}}\" }}"
    );
    let project = policy(&granting("local.a"), &more, |_| {});
    assert!(expected(&project).contains(PLANTED));

    let rules =
        json!({ "schema": "plangate.policy.v1", "withhold": [{ "types": ["aws_instance"], "paths": ["user_data"] }] });
    project.write("policy", rules.to_string());
    assert_shows_nowhere(&project, "--policy policy", PLANTED, "withheld");
}

#[test]
fn the_real_value_decides_the_severity_in_both_directions() {
    let more = r#"locals { app = { prefix = "reports", password = var.token, all = sensitive("*") } }"#;
    let on = |resources: &str| {
        let statement = format!(r#"{{ Effect = "Allow", Action = "s3:*", Resource = [{resources}] }}"#);
        policy(&format!("jsonencode({{ Statement = [{statement}] }})"), more, |_| {})
    };
    let beside = r#""${aws_s3_bucket.new.arn}/${local.app.prefix}/*""#;
    let with_secret = r#""${aws_s3_bucket.new.arn}/${local.app.password}/*""#;
    assert!(expected(&on(beside)).contains("arn:aws:s3:::exports/reports/*"));

    for (resources, severity, code) in [
        (beside.to_owned(), "medium", 0),
        (with_secret.to_owned(), "medium", 0),
        (format!("{beside}, \"*\""), "critical", 3),
        (format!("{beside}, local.app.all"), "critical", 3),
    ] {
        assert_eq!(result(&on(&resources)), (severity.to_owned(), false, code), "{resources}");
    }
}

#[test]
fn an_omitted_condition_is_graded_by_its_real_value() {
    for (account, severity) in [("4444*", "critical"), ("444455556666", "high")] {
        let condition =
            format!(r#"Condition = {{ StringLike = {{ "aws:PrincipalAccount" = "{account}" }} }}, Resource"#);
        let project = with_policy(&allowing("\"*\"", "${aws_s3_bucket.new.arn}/*").replace("Resource", &condition), "");
        assert_eq!(result(&project), (severity.to_owned(), false, 3), "{account}");
    }
}

#[test]
fn two_secrets_give_the_same_review() {
    for (folder, more) in [
        (r#"startswith(var.token, "a") ? "one" : "other""#, ""),
        (r#"try({ alpha-5-first = "one" }[var.token], "other")"#, ""),
        (r#"keys({ (substr(var.token, 0, 3)) = 1 })[0]"#, ""),
        (r#"join("/", [for one in ["alpha", "omega"] : one if startswith(var.token, one)])"#, ""),
        ("local.sorted[0]", r#"locals { sorted = sort(["middle", var.token]) }"#),
    ] {
        let [one, other] = ["alpha-5-first", "omega-7-second-and-longer"].map(|token| {
            let project = policy(&granting(folder), more, |plan| plan["variables"]["token"]["value"] = json!(token));
            assert!(expected(&project).contains("exports/daily/*"), "{folder}");
            project.review(&format!("{GATE} --json")).out
        });
        assert_eq!(one, other, "{folder}");
    }
}

fn task(container: &Value) -> String {
    format!("jsonencode([{container}])").replace("\"@", "").replace("@\"", "")
}

#[test]
fn a_predicted_credential_has_the_finding_of_a_known_one() {
    for (name, value, severity) in [
        ("DATABASE_URL", format!("postgres://app:{PLANTED}@db.internal/reports"), json!("high")),
        ("DB_PASSWORD", PLANTED.to_owned(), json!("medium")),
        ("GREETING", PLANTED.to_owned(), Value::Null),
    ] {
        let environment =
            json!([{ "name": "B", "value": "@aws_s3_bucket.new.arn@" }, { "name": name, "value": value }]);
        let container = json!({ "name": "web", "image": "registry.example/web:1.4", "environment": environment });
        let project =
            planned(create(TASK, &json!({ "family": "web" })), "container_definitions", &task(&container), "", |_| {});
        assert_shows_nowhere(&project, "", PLANTED, name);

        let findings = project.json(GATE)["findings"].take();
        assert_eq!(findings[0]["severity"], severity, "{name}");
        let shown = project.review(GATE).out;
        assert!(
            [name, "registry.example/web:1.4", "arn:aws:s3:::exports"].iter().all(|text| shown.contains(text)),
            "{shown}"
        );
        assert_eq!(shown.matches("container_definitions =").count(), 1, "{shown}");
    }
}

/// Puts `planted` in the place of the `?` with this number, and a harmless text in that of the others.
fn plant(document: &str, number: usize, planted: &str) -> String {
    let mut pieces = document.split("\"?\"");
    let first = pieces.next().unwrap().to_owned();
    pieces.enumerate().fold(first, |all, (at, piece)| all + if at == number { planted } else { "\"ok\"" } + piece)
}

#[test]
fn a_text_in_a_field_that_is_not_listed_is_in_no_output() {
    let container = task(&json!({
        "name": "web", "image": "registry.example/web:1.4", "command": ["run", "?"], "entryPoint": ["?"], "workingDirectory": "?",
        "hostname": "?", "environment": [{ "name": "B", "value": "@aws_s3_bucket.new.arn@" }, { "name": "A", "value": "?" }],
        "dockerLabels": { "name": "?", "image": "?" }, "healthCheck": { "command": ["?"] }, "extraHosts": [{ "hostname": "?" }],
        "logConfiguration": { "logDriver": "splunk", "options": { "user": "?" } }, "systemControls": [{ "value": "?" }],
        "firelensConfiguration": { "options": { "name": "?" } }, "dnsSearchDomains": ["?"], "futureSetting": { "image": "?" },
    }));
    let condition = json!({ "StringEquals": { "sts:ExternalId": "?", "Resource": "?" }, "StringLike": { "aws:Referer": ["?", "?"] } });
    let statement = json!({
        "Effect": "Allow", "Action": "s3:GetObject", "Principal": "*", "Resource": "@aws_s3_bucket.new.arn@", "Condition": condition,
    });
    let conditions = task(&statement).replace("jsonencode([", "jsonencode({ Statement = [").replace("}])", "}] })");
    let named = allowing(ROLE, "${aws_s3_bucket.new.arn}")
        .replace("Effect", "Sid = \"?\", Effect")
        .replace("{ Statement", "{ Id = \"?\", Statement");

    let mut rng = fastrand::Rng::with_seed(1);
    for (address, attribute, document, listed) in [
        (TASK, "container_definitions", container, "registry.example/web:1.4"),
        ("aws_s3_bucket_policy.new", "policy", conditions, "arn:aws:s3:::exports"),
        ("aws_s3_bucket_policy.new", "policy", named, "role/reports"),
    ] {
        for number in 0..document.matches("\"?\"").count() {
            let word = String::from_iter((0..rng.usize(8..20)).map(|_| rng.lowercase()));
            let text = ["{}", "https://{}.example.com/a", "{} and more", "*{}*", r#"{"Action": "{}"}"#][rng.usize(..5)]
                .replace("{}", &word);
            let literal = json!(text).to_string();
            let written = [literal.as_str(), "local.text", "var.team"][number % 3];

            let more = format!("locals {{ text = {literal} }}");
            let project =
                planned(create(address, &json!({})), attribute, &plant(&document, number, written), &more, |plan| {
                    plan["variables"]["team"]["value"] = json!(text);
                });
            assert!(expected(&project).contains(listed), "{attribute} {number}");
            assert_shows_nowhere(&project, "", &word, &format!("{attribute} {number}"));
        }
    }
}

#[test]
fn the_constants_of_a_policy_in_the_redacted_plan_have_no_other_fields_either() {
    for (top, inner) in [("Id", "Other"), ("Other", "Sid")] {
        let statement =
            format!(r#"{inner} = "{PLANTED}", Effect = "Allow", Action = "kms:Sign", Resource = aws_kms_key.new.arn"#);
        let project =
            policy(&format!(r#"jsonencode({{ {top} = "{PLANTED}", Statement = [{{ {statement} }}] }})"#), "", |_| {});
        assert!(project.review("- --configuration . --json").out.contains("policy (made from)"));
        assert_shows_nowhere(&project, "", PLANTED, inner);
    }
}

#[test]
fn a_new_arn_beside_a_secret_in_a_marked_document_stays_readable_elsewhere() {
    let containers = r#"jsonencode([{ name = "a", environment = [{ name = "A", value = var.s }, { name = "B", value = aws_kms_key.new.arn }] }])"#;
    let more = format!(
        "variable s {{ sensitive = true }}\nresource aws_ecs_task_definition new {{ container_definitions = {containers} }}"
    );
    let allowing =
        r#"jsonencode({ Statement = [{ Effect = "Allow", Action = "kms:Sign", Resource = aws_kms_key.new.arn }] })"#;
    let project = policy(allowing, &more, |plan| {
        let mut task = unknown(create(TASK, &json!({ "family": "a" })), &["container_definitions"]);
        task["change"]["after_sensitive"] = json!({ "container_definitions": true });
        plan["resource_changes"].as_array_mut().unwrap().push(task);
        plan["variables"]["s"] = json!({ "value": PLANTED });
    });
    assert!(expected(&project).contains("aws_kms_key.new.key_id"), "{}", expected(&project));
    assert_shows_nowhere(&project, "", PLANTED, "");
}

#[test]
fn a_headline_quotes_an_oidc_subject() {
    let statement = json!({
        "Effect": "Allow", "Action": "sts:AssumeRoleWithWebIdentity", "Resource": "@aws_s3_bucket.new.arn@",
        "Principal": { "Federated": "arn:aws:iam::111122223333:oidc-provider/token.actions.githubusercontent.com" },
        "Condition": { "StringLike": { "token.actions.githubusercontent.com:sub": "repo:acme/shop:*" } },
    });
    let project = with_policy(
        &task(&statement).replace("jsonencode([", "jsonencode({ Statement = [").replace("}])", "}] })"),
        "",
    );
    assert!(project.json(GATE)["findings"][0]["headline"].as_str().unwrap().contains("repo:acme/shop:*"));
}
