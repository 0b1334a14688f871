//! Grants of other providers, ordinary new resources, outsiders, and the general sentence.

use plangate_findings::Grade;
use plangate_policy_checks::describe;
use plangate_policy_checks::index::WorkspaceIndex;

use super::*;

/// The sentence of the first finding about access, and the grades that it counts for.
fn described(row: Value, mut policy: Value) -> (String, String) {
    policy["protect"] = json!([]);
    let judged = judge_by(&plan([row]), policy, GuardContext::default());
    let mut findings = judged.outcome.record(Policy::default().digest(), None).findings;
    findings.retain(|one| one.reason.starts_with("access-"));
    let projection = judged.projection.to_string();
    let view = RedactedPlanView::parse(projection.as_bytes()).unwrap();
    let Some(first) = describe(&findings, Some(&WorkspaceIndex::new(&view)), Some(ACCOUNT)).into_iter().next() else {
        return ("-".to_owned(), "-".to_owned());
    };
    let description = first.description.unwrap();
    let shown = Vec::from_iter(description.grades.iter().map(|grade| grade.code())).join(", ");
    let grades = [Grade::Administrative, Grade::OtherAccount, Grade::Public];
    let counted: Vec<&str> =
        grades.into_iter().filter(|grade| description.counts_as(*grade)).map(Grade::code).collect();
    let sentence =
        if shown.is_empty() { description.to_line() } else { format!("{} ({shown})", description.to_line()) };
    (sentence, if counted.is_empty() { "-".to_owned() } else { counted.join(" ") })
}

#[test]
fn a_finding_says_who_gets_what() {
    let mut wrong = Vec::new();
    for [kind, before, after, text, grades] in table(include_str!("sentences.txt")) {
        let found = described(row(kind, parsed(before), parsed(after)), json!({}));
        assert_eq!(found.1, grades, "{text}");
        wrong.extend((found.0 != text).then(|| format!("{text}\n{}", found.0)));
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n\n"));
}

#[test]
fn a_withheld_value_is_in_no_sentence_and_lowers_no_grade() {
    for [kind, before, after, text, grades] in table(include_str!("sentences.txt")) {
        let (before, after) = (parsed(before), parsed(after));
        if text == "-" {
            continue;
        }
        for (name, value) in after.as_object().into_iter().flatten() {
            let policy = json!({ "withhold": [{ "types": ["*"], "paths": [name] }] });
            let (sentence, counted) = described(row(kind, before.clone(), after.clone()), policy);
            let is_named = value.as_str().is_some_and(|value| sentence.contains(&format!("`{value}`")));
            assert!(!is_named && sentence != "-", "{kind} {name}: {sentence}");
            assert!(
                grades == "-" || grades.split(' ').all(|grade| counted.contains(grade)),
                "{kind} {name}: {counted}"
            );
        }
    }
}

#[test]
fn of_a_url_only_the_host_is_named() {
    for url in [
        "https://qq:zz@example.org/qq?qq=qq@zz.org#qq",
        "https://qq:12/zz@example.org",
        "https://qq/zz@example.org",
        "https://qq:zz/zz@example.org",
        "curl -X POST 'https://example.org/qq,zz@qq.org'",
        "{\"to\":\"https://example.org/qq\"}",
    ] {
        for (kind, name) in [("sns_topic_subscription", "endpoint"), ("amplify_webhook", "branch_name")] {
            let (sentence, _) = described(row(kind, Value::Null, json!({ name: url })), json!({}));
            assert!(sentence != "-" && !sentence.contains("qq") && !sentence.contains("zz"), "{sentence}");
        }
    }
}
