//! What a review shows of custom rules.

use serde_json::json;

use crate::project::{FORMATS, Project, SECRET, log_group, plan};

const REVIEW: &str = "plan.json --policy own.rego --fail-on low";

fn with_rules(rules: &str) -> Project {
    let mut group = log_group("a");
    group["change"]["after"]["tags"] = json!({ "note": SECRET });
    group["change"]["after_sensitive"] = json!({ "tags": { "note": true } });
    let project = Project::with_plan(&plan([group]));
    project.write("own.rego", format!("package main\n{rules}"));
    project
}

#[test]
fn messages_and_errors_are_plain_text_in_each_format_and_have_no_secret() {
    let text =
        r#"text := sprintf("marker ` <img src=x>\n# @all \u001b[2J %v", [input.resource_changes[0].change.after])"#;
    for (rule, code) in
        [("deny contains text", 3), ("warn contains text", 0), ("deny contains net.cidr_contains(text, text)", 1)]
    {
        let project = with_rules(&format!("{text}\n{rule}"));
        for format in FORMATS {
            let printed = project.review(&format!("{REVIEW} {format}"));
            let all = format!("{}{}", printed.out, printed.err);
            assert!(printed.code == code && all.contains("marker") && !all.contains('\u{1b}'), "{format}: {printed:?}");
        }

        assert!(!project.review(&format!("{REVIEW} --html -")).out.contains("<img src=x"));
        let comment = project.review(&format!("{REVIEW} --markdown")).out;
        let mut outside_code = comment.lines().flat_map(|line| line.split('`').step_by(2));
        assert!(!outside_code.any(|text| text.contains("@all") || text.contains("<img")), "{comment}");
    }
}

#[test]
fn each_message_is_in_the_finding_of_its_rule_and_each_finding_has_its_own_id() {
    for (address, expected) in [
        ("null", &[[true, false], [false, true]][..]),
        ("`not.planned`", &[[true, false], [false, true]]),
        // The denials of one resource share a finding.
        ("`aws_cloudwatch_log_group.a`", &[[true, true]]),
    ] {
        let rule =
            |name: &str, message: &str| format!("{name} contains {{`msg`: `{message}`, `address`: {address}}}\n");
        let review = with_rules(&(rule("deny_size", "first") + &rule("violation", "second"))).json(REVIEW);

        let findings = review["plans"][0]["findings"].as_array().unwrap();
        let said = findings.iter().map(|one| ["first", "second"].map(|text| one["details"].to_string().contains(text)));
        assert_eq!(Vec::from_iter(said), expected, "{findings:?}");
        assert!(findings.windows(2).all(|pair| pair[0]["id"] != pair[1]["id"]));
    }
}

#[test]
fn a_rule_that_cannot_work_fails_the_review_with_its_line_even_if_the_plan_does_not_reach_it() {
    for (value, name) in [("data.caps.size", "data.caps.size"), ("time.now_ns()", "time.now_ns")] {
        let printed = with_rules(&format!("deny contains 1 if {{\n  false\n  {value} > 1\n}}")).review(REVIEW);
        assert!(printed.code == 1 && printed.err.contains("own.rego:4") && printed.err.contains(name), "{printed:?}");
    }
}

/// The larger texts together would fit into what the allocator of this binary reserves by default.
#[test]
#[cfg(target_os = "linux")]
fn rules_have_the_memory_limit_of_a_run() {
    for (exponent, code) in [(23, 0), (27, 1)] {
        let doubling = String::from_iter((0..exponent).map(|n| format!("s{} := concat(``, [s{n}, s{n}])\n", n + 1)));
        let project = with_rules(&format!("s0 := `a`\n{doubling}deny contains 1 if s{exponent} == ``"));
        assert_eq!(project.review("plan.json --policy own.rego").code, code, "{exponent}");
    }
}
