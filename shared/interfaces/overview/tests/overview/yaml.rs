//! YAML in strings is compared by path, without losing a difference or showing a secret.

use plangate_overview::{Overview, TextStyle};
use serde_json::json;

use crate::planned_run::{PlannedRun, update};

fn shown(before: &str, after: &str) -> String {
    let mut secret = update("acme_secret.a", json!({ "value": "1" }), json!({ "value": "walnut7 kettle" }));
    secret["change"]["after_sensitive"] = json!({ "value": true });
    let planned = PlannedRun::from_resources(
        "w",
        &[update("acme_app.a", json!({ "text": before }), json!({ "text": after })), secret],
    );
    let text = Overview::of(planned.projection.view().unwrap()).text(&TextStyle::default());
    let lines =
        text.lines().skip_while(|line| !line.contains("~ acme_app.a")).skip(1).take_while(|line| !line.is_empty());
    lines.map(|line| format!("{line}\n")).collect()
}

#[test]
fn values_are_compared_by_path_and_a_lost_difference_is_shown_as_text() {
    let mut all = String::new();
    for (before, after, by_path, as_text) in [
        ("a:\n  b: 1\n  c: x\n", "\"a\":\n    c: 'x'\n    b: 2\n", true, false),
        ("a: yes\n", "a: \"yes\"\n", true, false),
        ("a: 1\n", "a: 1\nb: null\n", true, false),
        ("a: &x {b: 1}\nc: *x\n", "a: &x {b: 2}\nc: *x\n", true, false),
        ("a: |\n  b: 1\n  c: 1\n", "a: |\n  b: 2\n  c: 1\n", true, false),
        ("kind: A\n---\nkind: B\nb: 1\n", "kind: A\n---\nkind: B\nb: 2\n", true, false),
        ("#cloud-config\na: 1\n", "#!/bin/sh\na: 2\n", true, true),
        ("a: 1\nb: 2\n", "b: 2\na: 1\n", false, true),
        ("a: 1\nb: 1\n", "a: 2\nb: 1\na: 3\n", false, true),
        ("a: !Ref x\nb: 1\n", "a: !Sub x\nb: 2\n", false, true),
        ("a: 1\nb: {{ x }\n", "a: 2\nb: {{ x }\n", false, true),
    ] {
        let text = shown(before, after);
        assert_eq!(
            (text.contains("text.") || text.contains("text["), text.contains("text =") || text.contains("text  ")),
            (by_path, as_text),
            "{text}"
        );
        all += &format!("{text}\n");
    }
    insta::assert_snapshot!(all);
}

#[test]
fn a_secret_that_only_parsing_reveals_is_redacted() {
    for (value, part) in [
        ("a: \"wal\\\n  nut7\\ kettle\"\n", "kettle"),
        ("a: \"\\U00000077alnut7 kettle\"\n", "kettle"),
        ("password:\n  Rw7x2q-almond\n", "almond"),
        ("a: &x Rw7x2q-almond\npassword: *x\n", "almond"),
        ("env:\n- value: Rw7x2q-almond\n  name: DB_PASSWORD\n", "almond"),
    ] {
        let text = shown("size: 1\n", &format!("size: 2\n{value}"));
        assert!(!text.is_empty() && !text.contains(part), "{text}");
    }
    assert!(shown("size: 1\n", "size: 2\nname:\n  Rw7x2q-almond\n").contains("almond"));
}

#[test]
fn documents_inside_documents_cannot_multiply() {
    let nested = |leaf: u8| {
        (0..40).fold(format!("x: {leaf}\n"), |inner, _| {
            format!("a: &a |\n  {}\nb: *a\n", inner.trim_end().replace('\n', "\n  "))
        })
    };
    assert!(shown(&nested(1), &nested(2)).len() < nested(1).len());
}
