use pulldown_cmark::{Event, Options, Parser, Tag, TagEnd};
use serde_json::{Value, json};

use crate::project::{FORMATS, Project, create, open_ssh, plan, row};

#[test]
fn every_format_has_the_findings_and_the_notice() {
    let table = json!({ "name": "ledger", "point_in_time_recovery": [{ "enabled": false }] });
    let loss = row("aws_dynamodb_table.ledger", "delete", &table, &Value::Null);
    let project = Project::with_plan(&plan([open_ssh("aws_security_group.a"), loss]));

    for format in FORMATS {
        let text = project.review(&format!("plan.json {format}")).out;
        for part in ["Port 22 opens to the internet", "will be lost", "advice, and approves nothing"] {
            assert!(text.contains(part), "{format} lacks {part}: {text}");
        }
        assert_eq!(text.contains("from_port"), format != "--sarif", "{text}");
    }
}

#[test]
fn a_finding_points_at_its_argument_or_at_the_call_of_a_downloaded_module() {
    let addresses =
        ["aws_security_group.a", "module.local[0].aws_security_group.a", "module.remote.aws_security_group.a"];
    let group = "resource aws_security_group a {\n ingress {}\n}\n";
    let project = Project::with_plan(&plan(addresses.map(open_ssh)));
    project.write(
        "my app/main.tf",
        format!("{group}module local {{ source = \"../m\" }}\nmodule remote {{ source = \"a/b/aws\" }}"),
    );
    project.write("m/main.tf", group);
    project.write("my app/.terraform/modules/r/main.tf", group);
    project.write(
        "my app/.terraform/modules/modules.json",
        r#"{"Modules":[{"Key":"remote","Source":"a/b/aws","Dir":".terraform/modules/r"}]}"#,
    );
    std::os::unix::fs::symlink("my app", project.write(".git", "").with_file_name("app")).unwrap();

    let locations = |flags: &str| {
        let sarif: Value = serde_json::from_str(&project.review(&format!("plan.json --sarif {flags}")).out).unwrap();
        let all =
            sarif["runs"][0]["results"].as_array().unwrap().iter().map(|one| &one["locations"][0]["physicalLocation"]);
        Vec::from_iter(
            all.map(|one| {
                format!("{}:{}", one["artifactLocation"]["uri"].as_str().unwrap(), one["region"]["startLine"])
            }),
        )
    };
    assert_eq!(locations("--configuration app"), ["my%20app/main.tf:2", "m/main.tf:2", "my%20app/main.tf:5"]);
    assert_eq!(locations(""), ["plan.json:1"]);
    assert!(project.review("plan.json --configuration app").out.contains("at my app/main.tf:2, id "));
}

#[test]
fn markup_and_mentions_stay_text() {
    let markup = "`@mallory ``` | <img src=mallory> [mallory](https://mallory) {0} \u{1b}[2J";
    let address = format!("aws_dynamodb_table.a[{}]", json!(markup));
    let project = Project::new();
    let rows = [row(&address, "delete", &json!({ "name": markup, "note": format!("a\n```\n{markup}") }), &Value::Null)];
    project.write("`@mallory|<img>.json", plan(rows).to_string());
    project.write("@mallory`<img>.json", "");

    let markdown = project.review(". --markdown").out;
    let mut is_code = false;
    for event in Parser::new_ext(&markdown, Options::ENABLE_TABLES) {
        match event {
            Event::Start(Tag::CodeBlock(_)) => is_code = true,
            Event::End(TagEnd::CodeBlock) => is_code = false,
            Event::Text(text) => assert!(is_code || !text.contains('@'), "{markdown}"),
            Event::Html(html) | Event::InlineHtml(html) => assert!(!html.contains("<img"), "{markdown}"),
            other => assert!(!matches!(other, Event::Start(Tag::Link { .. })), "{markdown}"),
        }
    }

    for (format, active) in [("", "\u{1b}"), ("--html -", "<img"), ("--sarif", "](https"), ("--sarif", " {0}")] {
        let text = project.review(&format!(". {format}")).out;
        assert!(text.contains("https://mallory") && !text.contains(active), "{text}");
    }
}

#[test]
fn long_markdown_keeps_its_findings_and_says_what_it_left_out() {
    let rows =
        (0..300).map(|n| create(&format!("terraform_data.a{n}"), &json!({ "input": format!("{n} 🚀 ").repeat(60) })));
    let printed =
        Project::with_plan(&plan(rows.chain([open_ssh("aws_security_group.a")]))).review("plan.json --markdown");

    assert!(printed.code == 0 && printed.out.encode_utf16().count() <= 65_536);
    assert!(printed.out.contains("Port 22") && printed.out.contains("Parts of the diff are left out"), "{printed:?}");
}

#[test]
fn the_page_replaces_an_older_page_but_no_plan() {
    let project = Project::with_plan(&plan([open_ssh("aws_security_group.a")]));

    for (name, code, start) in [("page.html", 0, "<!doctype"), ("other.json", 1, "old")] {
        let file = project.write(name, "old");
        assert_eq!(project.review(&format!("--html {name} plan.json")).code, code);
        assert!(std::fs::read_to_string(file).unwrap().starts_with(start));
    }
}
