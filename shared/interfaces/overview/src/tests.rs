//! The text that people see of a projection.

use plangate_plan::document::PlanDocument;
use plangate_redacted_plan::RedactedPlan;
use plangate_secrets::RedactionPolicy;
use serde_json::{Value, json};

use super::*;

fn rendered(document: &str, marks: Marks) -> String {
    let document = PlanDocument::parse_untrusted(document.as_bytes()).unwrap();
    let projection = RedactedPlan::from_plan(&document, &RedactionPolicy::default());
    let overview = Overview::of(&RedactedPlanView::parse(projection.bytes()).unwrap());
    overview.text(&TextStyle { marks, ..TextStyle::default() })
}

fn plan(rows: &str) -> String {
    format!(r#"{{"format_version":"1.2","resource_changes":[{rows}]}}"#)
}

#[test]
fn a_plan_is_rendered_in_the_style_of_the_engine() {
    let document = r#"{"format_version":"1.2","resource_changes":[
        {"address":"random_pet.name","type":"random_pet","change":{"actions":["create"],"before":null,"after":{"prefix":"team","keepers":null},"after_unknown":{"id":true}}},
        {"address":"module.a.aws_instance.web","type":"aws_instance","change":{"actions":["update"],
            "before":{"ami":"a","tags":{"Name":"x","old":"1"},"password":"s3cret!","ports":[80],"same":1},
            "after":{"ami":"b","tags":{"Name":"y","a.b":"2"},"password":"t3cret!","ports":[80,443],"same":1},
            "before_sensitive":{"password":true},"after_sensitive":{"password":true}}},
        {"address":"random_password.pw","type":"random_password","change":{"actions":["delete","create"],"before":{"length":16},"after":{},"after_unknown":{"length":true}}},
        {"address":"null_resource.old","type":"null_resource","change":{"actions":["delete"],"before":{"id":"7"},"after":null}},
        {"address":"null_resource.let_go","type":"null_resource","change":{"actions":["forget"],"before":{"id":"8"},"after":null}},
        {"address":"data.http.x","type":"http","change":{"actions":["read"],"before":null,"after":{"url":"https://example.com"}}}],
        "output_changes":{"plain":{"actions":["create"],"after":"hello"},"secret":{"actions":["update"],"after":"s3cret!","after_sensitive":true},"same":{"actions":["no-op"],"after":1},"gone":{"actions":["delete"],"after":null}}}"#;
    let expected = r#"  - null_resource.old will be destroyed
      - id = "7"

-/+ random_password.pw will be destroyed and created again
        # known after apply: length

  . null_resource.let_go will be removed from the state, but not destroyed
      - id = "8"

  ~ module.a.aws_instance.web will be updated in place
      ~ ami         = "a" -> "b"
      ~ password    = (sensitive value, changes)
      + ports[1]    = 443
      ~ tags.Name   = "x" -> "y"
      + tags["a.b"] = "2"
      - tags.old    = "1"
        # (1 unchanged or unset attribute not shown)

  + random_pet.name will be created
      + prefix = "team"
        # known after apply: id
        # (1 unchanged or unset attribute not shown)

 <= data.http.x will be read during the apply
      + url = "https://example.com"

Changes to outputs:
  - gone   = (removed)
  + plain  = "hello"
  ~ secret = (sensitive value)

Plan: 2 to add, 1 to change, 2 to destroy, 1 to forget.
"#;
    assert_eq!(rendered(document, Marks::Plain), expected);
}

#[test]
fn text_of_a_plan_cannot_control_the_terminal() {
    let document = plan(
        r#"{"address":"x.y[\"\u001b[2J\u202e\"]","type":"x\u200b","change":{"actions":["dance\u0007"],"before":null,"after":{"k\r\u2066":"\u001b]0;title\u0007\nPlan: 0 to add\u0085"}}}"#,
    );
    let text = rendered(&document, Marks::Plain);
    assert!(text.chars().all(|c| c == '\n' || !c.is_control()), "{text:?}");
    assert!(!text.contains(['\u{202e}', '\u{2066}', '\u{200b}']), "{text:?}");
    assert!(text.contains(r#"x.y["\u{1b}[2J\u{202e}"] (x\u{200b})"#), "{text}");
    assert!(text.contains("          + \\u{1b}]0;title\\u{7}\n          + Plan: 0 to add\\u{85}\n"), "{text}");
    assert_eq!(text.matches("\nPlan: ").count(), 1, "only the last line is the summary");
}

#[test]
fn colour_changes_the_marks_and_nothing_else() {
    let document = plan(
        r#"{"address":"x.y","type":"x","change":{"actions":["delete","create"],"before":{"a":1},"after":{"a":2}}}"#,
    );
    let coloured = rendered(&document, Marks::Colour);
    assert!(coloured.contains("\u{1b}[31m-\u{1b}[0m"));
    let mut plain = coloured;
    for code in ["\u{1b}[31m", "\u{1b}[32m", "\u{1b}[33m", "\u{1b}[36m", "\u{1b}[0m"] {
        plain = plain.replace(code, "");
    }
    assert_eq!(plain, rendered(&document, Marks::Plain));
}

/// A change of `aws_x.NAME` with this JSON before and after.
fn update(name: &str, before: &str, after: &str) -> String {
    format!(
        r#"{{"address":"aws_x.{name}","type":"aws_x","change":{{"actions":["update"],"before":{before},"after":{after}}}}}"#
    )
}

/// The lines of the only change, without the heading and the number of changes.
fn lines(before: &str, after: &str) -> Vec<String> {
    let text = rendered(&plan(&update("y", before, after)), Marks::Plain);
    text.lines().skip(1).take_while(|line| !line.is_empty()).map(|line| line.trim().to_owned()).collect()
}

#[test]
fn a_list_is_compared_by_element() {
    assert_eq!(lines(r#"{"a":["x","y","z"]}"#, r#"{"a":["y","z"]}"#), [r#"- a[0] = "x""#]);
    assert_eq!(lines(r#"{"a":["x","y"]}"#, r#"{"a":["0","x","y"]}"#), [r#"+ a[0] = "0""#]);
    assert_eq!(lines(r#"{"a":[80]}"#, r#"{"a":[443]}"#), ["~ a[0] = 80 -> 443"]);
    // An element with a name stays the same one, and other elements show what they keep.
    assert_eq!(
        lines(r#"{"a":[{"name":"n","v":1},{"name":"m","v":1}]}"#, r#"{"a":[{"name":"m","v":2},{"name":"o","v":1}]}"#),
        [
            r#"- a[0]      = {name: "n", v: 1}"#,
            r#"a[0].name = "m""#,
            "~ a[0].v    = 1 -> 2",
            r#"+ a[1]      = {name: "o", v: 1}"#
        ]
    );
    assert_eq!(
        lines(r#"{"a":[{"cidr":"c","port":80,"to":[]}]}"#, r#"{"a":[{"cidr":"c","port":443,"to":[]}]}"#),
        [r#"a[0]      = {cidr: "c"} (unchanged)"#, "~ a[0].port = 80 -> 443"]
    );
}

#[test]
fn a_text_is_compared_by_line_and_json_as_json() {
    assert_eq!(
        lines(r#"{"t":"1\n2\n3\n4\n5"}"#, r#"{"t":"1\n2\n3\nx\n5"}"#),
        ["~ t =", "… 2 equal lines", "3", "- 4", "+ x", "5"]
    );
    let policy =
        |action: &str| format!(r#"{{"p":"{{\"Statement\":[{{\"Action\":\"{action}\",\"Effect\":\"Allow\"}}]}}"}}"#);
    assert_eq!(
        lines(&policy("s3:GetObject"), &policy("s3:*")),
        [
            r#"p.Statement[0]        = {Effect: "Allow"} (unchanged)"#,
            r#"~ p.Statement[0].Action = "s3:GetObject" -> "s3:*""#
        ]
    );
    assert_eq!(
        lines(r#"{"p":"{\"a\":1}"}"#, r#"{"p":"{ \"a\": 1 }"}"#),
        ["~ p = (the same JSON, written differently)"]
    );
    // Not JSON for every reader: the last of two equal keys could win.
    assert_eq!(lines(r#"{"p":"{\"a\":1}"}"#, r#"{"p":"{\"a\":1,\"a\":2}"}"#).len(), 1);
    let long = |word: &str| format!(r#"{{"t":"{}{word}{}"}}"#, "a".repeat(200), "b".repeat(200));
    let excerpt = |word: &str| format!("…\"{}{word}{}\"…", "a".repeat(24), "b".repeat(24));
    assert_eq!(lines(&long("X"), &long("YY")), [format!("~ t = {} -> {}", excerpt("X"), excerpt("YY"))]);
}

#[test]
fn equal_changes_are_one_group_and_the_different_one_is_alone() {
    let mut rows: Vec<String> = (0..50).map(|n| update(&format!("r[{n}]"), r#"{"v":80}"#, r#"{"v":85}"#)).collect();
    rows[20] = update("r[20]", r#"{"v":80}"#, r#"{"v":0}"#);
    rows[30] =
        r#"{"address":"aws_x.r[30]","type":"aws_x","change":{"actions":["delete"],"before":{"v":80},"after":null}}"#
            .to_owned();
    let text = rendered(&plan(&rows.join(",")), Marks::Plain);
    let expected = "  - aws_x.r[30] will be destroyed
      - v = 80

  ~ 48 aws_x will be updated in place
      ~ v = 80 -> 85
    aws_x.r[0 to 19, 21 to 29, 31 to 49]

  ~ aws_x.r[20] will be updated in place
      ~ v = 80 -> 0

Plan: 0 to add, 49 to change, 1 to destroy.
";
    assert_eq!(text, expected);
}

#[test]
fn a_group_shows_what_differs_and_leaves_out_who_differs_from_most() {
    let bucket = |n: usize, acl: &str| {
        format!(
            r#"{{"address":"aws_x.b[{n}]","type":"aws_x","change":{{"actions":["create"],"before":null,"after":{{"acl":"{acl}","kms":true,"name":"b-{n}"}}}}}}"#
        )
    };
    let rows: Vec<String> = (0..5).map(|n| bucket(n, if n == 3 { "public-read" } else { "private" })).collect();
    let text = rendered(&plan(&rows.join(",")), Marks::Plain);
    let expected = r#"  + 4 aws_x will be created
      + acl = "private"
      + kms = true
    aws_x.b[0]: name = "b-0"
    aws_x.b[1]: name = "b-1"
    aws_x.b[2]: name = "b-2"
    aws_x.b[4]: name = "b-4"

  + aws_x.b[3] will be created
      + acl  = "public-read"
      + kms  = true
      + name = "b-3"

Plan: 5 to add, 0 to change, 0 to destroy.
"#;
    assert_eq!(text, expected);
}

#[test]
fn a_brief_text_names_what_it_leaves_out_and_a_filter_shows_one_effect() {
    let long = format!(r#"{{"t":"{}"}}"#, "x".repeat(1000));
    let document = plan(&[update("a", r#"{"t":""}"#, &long), update("b", r#"{"v":1}"#, r#"{"v":2}"#)].join(","));
    let document = PlanDocument::parse_untrusted(document.as_bytes()).unwrap();
    let projection = RedactedPlan::from_plan(&document, &RedactionPolicy::default());
    let overview = Overview::of(&RedactedPlanView::parse(projection.bytes()).unwrap());
    let brief = overview.text(&TextStyle { brief: true, ..TextStyle::default() });
    assert!(brief.contains("--full shows") && brief.len() < 900, "{brief}");
    assert!(overview.text(&TextStyle::default()).contains(&"x".repeat(1000)));
    let only = overview.text(&TextStyle { only: &[Effect::Destroy], ..TextStyle::default() });
    assert_eq!(only, "Plan: 0 to add, 2 to change, 0 to destroy.\n");
    assert_eq!(overview.tally(Tense::Planned), "2 to change");
    assert_eq!(overview.tally(Tense::Done), "2 changed");
}

/// An inline rule of a security group. The AWS provider writes the description of an untouched rule as `""` before a change
/// and as null after it.
fn rule(port: u16, cidr: &str, description: Option<&str>) -> Value {
    json!({"cidr_blocks": [cidr], "description": description, "from_port": port, "to_port": port, "protocol": "tcp",
           "ipv6_cidr_blocks": [], "prefix_list_ids": [], "security_groups": [], "self": false})
}

/// The lines of an update, without their alignment. `change` has both values, and may have masks.
fn lines_of(mut change: Value) -> Vec<String> {
    change["actions"] = json!(["update"]);
    let text = rendered(&plan(&json!({"address": "x.y", "type": "x", "change": change}).to_string()), Marks::Plain);
    let lines = text.lines().skip_while(|line| !line.contains("x.y")).skip(1).take_while(|line| !line.is_empty());
    lines.map(|line| line.split_whitespace().collect::<Vec<_>>().join(" ")).collect()
}

#[test]
fn a_changed_rule_is_paired_with_its_best_match() {
    let before = [rule(443, "10.1.0.0/16", Some("")), rule(22, "10.9.0.0/24", Some(""))];
    let after = [rule(22, "0.0.0.0/0", Some("")), rule(443, "10.1.0.0/16", None)];
    assert_eq!(
        lines_of(json!({"before": {"ingress": before}, "after": {"ingress": after}})),
        [
            r#"ingress[0] = {from_port: 22, protocol: "tcp", to_port: 22} (unchanged, at another position)"#,
            r#"~ ingress[0].cidr_blocks[0] = "10.9.0.0/24" -> "0.0.0.0/0""#
        ]
    );
    // The first rule with half of its fields equal is the wrong one.
    let after = [rule(22, "10.1.0.0/16", Some("")), rule(443, "10.9.0.0/24", Some(""))];
    let swapped = lines_of(json!({"before": {"ingress": before}, "after": {"ingress": after}}));
    let changed: Vec<_> = swapped.iter().filter(|line| !line.contains("(unchanged")).collect();
    assert!(changed.len() == 2 && changed.iter().all(|line| line.contains("cidr_blocks[0] = ")), "{swapped:?}");
}

#[test]
fn a_removed_rule_does_not_read_as_the_removal_of_another() {
    let rules = [(3389, "0.0.0.0/0"), (443, "10.1.0.0/16"), (22, "10.9.0.0/24")];
    let before = rules.map(|(port, cidr)| rule(port, cidr, Some("")));
    let after = rules.map(|(port, cidr)| rule(port, cidr, None));
    let change = json!({"before": {"ingress": before}, "after": {"ingress": after[1..]}});
    let lines = lines_of(change.clone());
    assert!(lines.iter().all(|line| line.starts_with('-') && !line.contains("22")), "{lines:?}");
    assert!(lines.concat().contains("from_port: 3389"), "{lines:?}");

    // The projection splits a list with an unknown or a sensitive part by position.
    let mask = |rules: usize| json!({"ingress": vec![json!({"protocol": true}); rules]});
    let (mut unknown, mut sensitive) = (change.clone(), change);
    unknown["after_unknown"] = mask(2);
    (sensitive["before_sensitive"], sensitive["after_sensitive"]) = (mask(3), mask(2));
    for (split, part) in [(unknown, "(known after apply)"), (sensitive, "(sensitive value, may change)")] {
        let text = lines_of(split).join("\n");
        let is_removed = text.lines().any(|line| line.starts_with('-') && line.contains("from_port: 3389"));
        assert!(is_removed && text.contains(part) && !text.contains("_port ="), "{text}");
    }
}

#[test]
fn another_order_is_shown_and_so_is_an_emptied_text_alone() {
    let reordered = lines(r#"{"a":["deny","x","y","old"]}"#, r#"{"a":["x","y","deny"]}"#);
    assert_eq!(reordered, [r#"~ a[2] = "deny" (only its position changes)"#, r#"- a[3] = "old""#]);
    assert_eq!(lines(r#"{"a":[{"b":""}]}"#, r#"{"a":[{"b":null}]}"#), [r#"- a[0].b = """#]);
}

#[test]
fn tags_all_has_only_what_tags_does_not_say() {
    let side = |team: &str, cost: &str| json!({"tags": {"a-team": team}, "tags_all": {"a-team": team, "cost": cost}});
    assert_eq!(
        lines_of(json!({"before": side("a", "1"), "after": side("b", "2")})),
        [r#"~ tags["a-team"] = "a" -> "b""#, r#"~ tags_all.cost = "1" -> "2""#]
    );
    // A default takes the place of a removed tag.
    let after = json!({"tags": {}, "tags_all": {"a-team": "all", "cost": "1"}});
    assert_eq!(
        lines_of(json!({"before": side("a", "1"), "after": after})),
        [r#"- tags["a-team"] = "a""#, r#"~ tags_all["a-team"] = "a" -> "all""#]
    );
}

#[test]
fn a_member_of_a_group_keeps_the_lines_of_a_text_and_its_marks() {
    let group = |before: fn(usize) -> Value, after: fn(usize) -> Value| {
        let row = |n| {
            let (before, after) = (json!({"t": before(n), "v": 1}), json!({"t": after(n), "v": 2}));
            update(&format!("r[{n}]"), &before.to_string(), &after.to_string())
        };
        rendered(&plan(&[0, 1, 2].map(row).join(",")), Marks::Plain)
    };
    let text = group(|_| json!("- alert a\n  for 5m"), |n| json!(format!("- alert a\n  for {n}h")));
    let expected = "    aws_x.r[1]:
      ~ t =
            - alert a
          -   for 5m
          +   for 1h
";
    assert!(text.contains("3 aws_x") && text.contains(expected), "{text}");
    let text = group(|n| json!(n), |_| Value::Null);
    assert!(text.contains("    aws_x.r[2]:\n      - t = 2\n"), "{text}");
}

#[test]
fn a_long_policy_in_a_new_element_is_unfolded() {
    let policy = json!({"Action": "s3:*", "Resource": "x".repeat(100)}).to_string();
    let lines = lines_of(json!({"before": {"inline": []}, "after": {"inline": [{"policy": policy}]}}));
    assert_eq!(lines[2..4], ["+ policy: JSON {", r#"+ Action: "s3:*""#]);
}
