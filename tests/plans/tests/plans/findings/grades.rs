//! The words and grades of wider access, and rights for the plan role.

use plangate_findings::Grade;

use super::*;

/// The first sentence, and the groups that must approve if each grade has one.
fn graded(row: Value, mut policy: Value) -> (String, String) {
    policy["approvals"] = Grade::ALL.iter().map(|grade| json!({ "grades": [grade], "group": grade })).collect();
    let judged = judge_by(&plan([row]), policy, GuardContext::default());
    let mut groups: Vec<String> =
        judged.outcome.approvals().iter().map(|one| one.group.as_ref().unwrap().to_string()).collect();
    groups.remove(groups.iter().position(|group| group == "further-actions").unwrap());
    (judged.texts[0].split(", in ").next().unwrap().to_owned(), groups.join(" "))
}

#[test]
fn a_finding_says_what_happens_and_approvals_follow_its_grade() {
    let mut wrong = Vec::new();
    for [kind, before, after, text, groups] in table(include_str!("grades.txt")) {
        let found = graded(row(kind, parsed(before), parsed(after)), json!({}));
        assert_eq!(found.1, groups.trim_matches('-'), "{text}");
        wrong.extend((found.0 != text).then(|| format!("{text}\n{}", found.0)));
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n\n"));
}

#[test]
fn neither_words_nor_grades_tell_what_is_withheld() {
    for [kind, before, after, ..] in table::<5>(include_str!("grades.txt")) {
        let policy = json!({ "withhold": [{ "types": ["*"], "paths": ["*"] }] });
        let (text, groups) = graded(row(kind, parsed(before), parsed(after)), policy);
        // Without the values, the words depend only on the type and on which attributes change.
        assert!(text.starts_with("A redacted change to ") && text.contains("` may widen access. "), "{after}: {text}");
        assert!(
            text.split('`')
                .skip(1)
                .step_by(2)
                .all(|name| name.ends_with(".x") || after.contains(&format!("\"{name}\":"))),
            "{text}"
        );
        assert_eq!(groups, "administrative other-account public");
    }
}

#[test]
fn the_gravest_finding_comes_first_among_more_than_a_record_keeps() {
    let attachment = |number| {
        let name = if number == 149 { "AdministratorAccess".to_owned() } else { format!("Service{number}FullAccess") };
        let mut row = row(
            "iam_role_policy_attachment",
            Value::Null,
            json!({ "policy_arn": format!("arn:aws:iam::aws:policy/{name}") }),
        );
        row["address"] = format!("aws_iam_role_policy_attachment.x{number:03}").into();
        row
    };
    let texts = judge(&plan((0..150).map(attachment))).texts;
    assert!(texts[0].contains("gains policy `AdministratorAccess`"), "{texts:?}");
    assert!(texts.len() == 100 && texts[1].contains("FullAccess"), "{texts:?}");
}

#[test]
fn rights_for_the_plan_role_are_a_finding_that_no_setting_allows() {
    let found = |kind, after| {
        let mut plan = plan([row(kind, Value::Null, after)]);
        let caller = json!({ "mode": "data", "type": "aws_caller_identity", "values": { "arn": "arn:aws:sts::444455556666:assumed-role/viewer/1" } });
        plan["configuration"] = json!({ "root_module": { "resources": [caller] } });
        plan["prior_state"] = json!({ "values": plan["configuration"] });
        let context = GuardContext {
            plan_role: Some("arn:aws:iam::111122223333:role/reader".to_owned()),
            ..GuardContext::default()
        };
        judge_by(&plan, json!({ "access_widening": "allow" }), context).texts.concat()
    };
    for (arn, is_plan_role) in [
        ("arn:aws:iam::111122223333:role/reader", true),
        ("arn:aws:iam::444455556666:role/team/viewer", true),
        ("arn:aws:iam::111122223333:role/plangate/plan/gate/other", true),
        ("arn:aws:sts::111122223333:assumed-role/gate-ws-0123456789abcdef-plan/1", true),
        ("arn:aws:iam::111122223333:role/plangate/apply/gate/gate-ws-0123456789abcdef-apply", false),
        ("arn:aws:iam::111122223333:role/reader-2", false),
    ] {
        let text = found("eks_access_entry", json!({ "principal_arn": arn }));
        assert_eq!(text.contains("`enable_cluster_creator_admin_permissions = false`"), is_plan_role, "{arn}");
        let key = |effect| {
            found(
                "kms_key",
                json!({ "policy": iam(json!({ "Effect": effect, "Principal": { "AWS": arn }, "Action": "kms:*" })) }),
            )
        };
        assert_eq!(key("Allow").starts_with("Unreviewed plans gain"), is_plan_role, "{arn}");
        assert_eq!(key("Deny") + &found("ssm_parameter", json!({ "value": arn })), "");
    }
    assert_ne!(found("iam_role_policy_attachment", json!({ "role": "reader", "policy_arn": "a" })), "");
}
