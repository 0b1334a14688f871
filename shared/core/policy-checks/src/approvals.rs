//! Evaluates the rules about who must approve. The run records the result, because it does not record all findings.

use std::collections::{BTreeMap, BTreeSet};

use plangate_base::ids::DocumentId;
use plangate_findings::{Finding, FindingRecord, RequiredApproval};
use plangate_policy::Policy;

use crate::selection::Found;

/// Whether the approvals that a run records include all that follow from its recorded findings. They do not if a function evaluated the
/// run that does not know the rules of the policy, or if somebody has changed the record.
#[must_use]
pub fn are_recorded(policy: &Policy, findings: &[FindingRecord], recorded: &[RequiredApproval]) -> bool {
    let found = findings.iter().map(Found::from_record);
    let covers = |needed: &RequiredApproval| {
        recorded.iter().any(|one| (needed.group.is_none() || one.group == needed.group) && one.people >= needed.people)
    };
    required(policy, &found.collect::<Vec<_>>()).iter().all(covers)
}

/// Adds the approvals that `findings` require to those that a run has `recorded`.
pub fn add_required_approvals(policy: &Policy, findings: &[Finding], recorded: &mut Vec<RequiredApproval>) {
    for needed in required(policy, &Found::all(None, findings, &[])) {
        let Some(known) = recorded.iter_mut().find(|known| known.group == needed.group) else {
            recorded.push(needed);
            continue;
        };
        known.people = known.people.max(needed.people);
        known.reasons.extend(needed.reasons);
        known.reasons.sort();
        known.reasons.dedup();
    }
}

/// The approvals that a plan with these findings needs.
pub(super) fn required(policy: &Policy, found: &[Found<'_>]) -> Vec<RequiredApproval> {
    // Each person counts for every rule, so of several rules with the same group the highest number is enough.
    let mut groups: BTreeMap<Option<&DocumentId>, (u8, BTreeSet<&str>)> = BTreeMap::new();
    for rule in &policy.approvals {
        let reasons: BTreeSet<&str> =
            found.iter().filter(|one| one.may_match(rule.selector(), policy)).map(|one| one.reason.code()).collect();
        if !reasons.is_empty() {
            let (people, all) = groups.entry(rule.group.as_ref()).or_default();
            *people = rule.people.max(*people);
            all.extend(reasons);
        }
    }
    let anybody = groups.remove(&None);
    let of_a_group = groups.values().map(|(people, _)| *people).max().unwrap_or(0);
    let anybody = anybody.filter(|(people, _)| *people > of_a_group).map(|rest| (None, rest));
    let all = groups.into_iter().chain(anybody);
    let owned = |codes: BTreeSet<&str>| codes.into_iter().map(str::to_owned).collect();
    all.map(|(group, (people, reasons))| RequiredApproval { group: group.cloned(), people, reasons: owned(reasons) })
        .collect()
}

#[cfg(test)]
mod tests {
    use plangate_findings::FindingCode;
    use plangate_plan::address::type_of_address;
    use plangate_plan::document::PlanDocument;
    use plangate_policy::never_applies;

    use super::*;

    fn policy(approvals: &str) -> Policy {
        let text = format!(r#"{{"schema":"plangate.policy.v1","approvals":{approvals}}}"#);
        Policy::parse_untrusted(text.as_bytes()).unwrap()
    }

    fn finding(reason: FindingCode, address: &str) -> Finding {
        if address.is_empty() { Finding::plan(reason) } else { Finding::at(reason, address) }
    }

    /// The approvals in short: `security 1, anybody 2`.
    fn needs(policy: &Policy, findings: &[(FindingCode, &str)]) -> String {
        let findings: Vec<Finding> = findings.iter().map(|(reason, address)| finding(*reason, address)).collect();
        let of = |one: &RequiredApproval| {
            format!("{} {}", one.group.as_ref().map_or("anybody", DocumentId::as_str), one.people)
        };
        required(policy, &Found::all(None, &findings, &[])).iter().map(of).collect::<Vec<_>>().join(", ")
    }

    const DATABASES: &str = r#"[
        {"reasons":["protected-resource-deleted","protected-resource-replaced"],"types":["aws_db_*"],"group":"security"},
        {"reasons":["access-widened"],"people":2},
        {"reasons":["change-count-exceeded"],"group":"security","people":3}
    ]"#;

    #[test]
    fn findings_decide_who_must_approve() {
        use FindingCode::*;
        let policy = policy(DATABASES);
        for (findings, expected) in [
            (&[][..], ""),
            (&[(DriftPresent, "aws_db_instance.a")], ""),
            (&[(ProtectedDeleted, "aws_db_instance.a")], "security 1"),
            (&[(ProtectedReplaced, r#"module.x["a.b\"]."].aws_db_instance.a[0]"#)], "security 1"),
            (&[(ProtectedDeleted, "aws_instance.aws_db_x")], ""),
            (&[(AccessWidened, "aws_instance.a")], "anybody 2"),
            (&[(AccessWidened, "a.b"), (ProtectedDeleted, "aws_db_instance.a")], "security 1, anybody 2"),
            // Three people of the group are two people.
            (&[(AccessWidened, "a.b"), (ChangeCountExceeded, "")], "security 3"),
            // What the guardrails cannot determine counts as what it may hide.
            (&[(AccessNotUnderstood, "a.b")], "anybody 2"),
            (&[(PartialPlan, "")], "anybody 2"),
            (&[(UnknownAction, "aws_db_instance.a")], "security 3"),
            (&[(GuardrailError, "")], "security 3"),
        ] {
            assert_eq!(needs(&policy, findings), expected, "{findings:?}");
        }
    }

    #[test]
    fn an_address_needs_its_approvers_in_every_instance() {
        let policy = policy(r#"[{"addresses":["module.db.*","aws_db_instance.a"],"group":"data"}]"#);
        for (address, expected) in
            [("module.db[0].a_b.c", "data 1"), ("aws_db_instance.a[1]", "data 1"), ("module.dbs[0].a_b.c", "")]
        {
            assert_eq!(needs(&policy, &[(FindingCode::ProtectedDeleted, address)]), expected, "{address}");
        }
    }

    #[test]
    fn a_rule_without_reasons_is_about_every_finding() {
        let everything = policy(r#"[{"people":2},{"types":["aws_db_*"],"group":"data"}]"#);
        assert_eq!(needs(&everything, &[(FindingCode::DriftPresent, "aws_db_instance.a")]), "data 1, anybody 2");
        assert_eq!(needs(&everything, &[(FindingCode::ChangeCountExceeded, "")]), "anybody 2", "about no database");
        assert_eq!(needs(&everything, &[(FindingCode::GuardrailError, "")]), "data 1, anybody 2", "may be about one");
        assert_eq!(needs(&everything, &[]), "");
    }

    #[test]
    fn a_move_does_not_avoid_a_rule() {
        let policy = policy(r#"[{"addresses":["module.db.*"],"group":"data"}]"#);
        let row = r#""mode":"managed","type":"random_pet","name":"a","provider_name":"p","change":{"actions":["delete"],"before":{},"after":null,"after_unknown":{},"before_sensitive":{},"after_sensitive":false}"#;
        let text = format!(
            r#"{{"format_version":"1.2","resource_changes":[{{"address":"random_pet.a","previous_address":"module.db.random_pet.a",{row}}}]}}"#
        );
        let document = PlanDocument::parse_untrusted(text.as_bytes()).unwrap();
        let deleted = [finding(FindingCode::ProtectedDeleted, "random_pet.a")];
        assert_eq!(required(&policy, &Found::all(Some(&document), &deleted, &[])).len(), 1);
        assert_eq!(required(&policy, &Found::all(None, &deleted, &[])), []);
    }

    #[test]
    fn a_record_without_the_approvals_of_its_findings_is_recognized() {
        let policy = policy(DATABASES);
        let outcome = crate::Outcome::not_judged(Some(&policy));
        let findings = outcome.record(policy.digest(), None).findings;
        assert!(are_recorded(&policy, &findings, outcome.approvals()));
        assert!(are_recorded(&Policy::default(), &findings, &[]));
        assert!(!are_recorded(&policy, &findings, &[]));
        for change in [|one: &mut RequiredApproval| one.people -= 1, |one: &mut RequiredApproval| one.group = None] {
            let mut changed = outcome.approvals().to_vec();
            change(&mut changed[0]);
            assert!(!are_recorded(&policy, &findings, &changed), "{changed:?}");
        }
    }

    #[test]
    fn a_rule_that_can_never_apply_is_named() {
        let refused = |settings: &str, approvals: &str| {
            let text = format!(r#"{{"schema":"plangate.policy.v1","approvals":[{approvals}]{settings}}}"#);
            never_applies(&Policy::parse_untrusted(text.as_bytes()).unwrap())
        };
        let access = r#"{"reasons":["access-widened"],"people":2}"#;
        assert_eq!(refused("", access), None);
        assert!(refused(r#","access_widening":"allow""#, access).unwrap().contains("`access_widening`"));
        let deleted = r#"{"reasons":["protected-resource-deleted"],"people":2}"#;
        assert_eq!(refused("", deleted), None);
        assert!(refused(r#","protect":[{"types":["*"],"on":["forget"]}]"#, deleted).unwrap().contains("`protect`"));
        let queues = r#"{"reasons":["protected-resource-deleted"],"types":["aws_sqs_*"],"people":2}"#;
        assert_eq!(refused(r#","protect":[{"types":["*_queue"],"on":["any"]}]"#, queues), None);
        assert!(
            refused(r#","protect":[{"types":["aws_db_*"],"on":["any"]}]"#, queues).is_some(),
            "it protects no queue"
        );
        for alone in [
            r#"{"reasons":["output-changed"],"people":2}"#,
            r#"{"reasons":["plan-errored"],"people":2}"#,
            r#"{"reasons":["change-count-exceeded"],"types":["a"],"people":2}"#,
        ] {
            assert!(refused("", alone).is_some(), "{alone}");
        }
    }

    #[test]
    fn the_type_of_a_resource_follows_from_its_address() {
        for (address, kind) in [
            ("aws_instance.a", Some("aws_instance")),
            (r#"module.a.module.b["x.data.y"].data.aws_ami.b[0]"#, Some("aws_ami")),
            ("removed.aws_instance.a", Some("aws_instance")),
            ("module.a", None),
            ("an_output", None),
        ] {
            assert_eq!(type_of_address(address), kind, "{address}");
        }
    }
}
