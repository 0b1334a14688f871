//! Evaluates the rules about who must approve. The run records the result, because it does not record all findings.

use std::collections::{BTreeMap, BTreeSet};

use plangate_base::ids::DocumentId;
use plangate_base::pattern::Pattern;
use plangate_plan::address::type_of_address;
use plangate_plan::document::PlanDocument;

use crate::approval_rules::ApprovalRule;
use crate::description::{Description, Grade};
use crate::finding::{Finding, Reason};
use crate::policy::{AccessWidening, Policy, ProtectedFrom};
use crate::record::{FindingRecord, RequiredApproval};

/// What a rule compares with a finding: the reason, and the addresses of the resource.
struct Found<'f> {
    reason: Reason,
    address: Option<&'f str>,
    /// The address before a move. A move must not avoid a rule.
    previous: Option<&'f str>,
    /// The grades as which it counts.
    grades: Vec<Grade>,
}

/// The approvals that a plan with these findings needs. The findings have the addresses of `document`. One without a
/// description at its position counts as every grade.
pub(super) fn required(
    document: Option<&PlanDocument<'_>>,
    policy: &Policy,
    findings: &[Finding],
    descriptions: &[Option<Description>],
) -> Vec<RequiredApproval> {
    if policy.approvals.is_empty() {
        return Vec::new();
    }
    let rows = document.map_or(&[][..], |document| &document.planned().rows);
    let moved: BTreeMap<&str, &str> = rows
        .iter()
        .filter_map(|row| Some((row.address.as_ref(), row.details.as_deref()?.previous.as_deref()?)))
        .collect();
    let found = findings.iter().enumerate().map(|(at, finding)| {
        let description = descriptions.get(at).and_then(Option::as_ref);
        let description =
            description.filter(|one| finding.reason != Reason::AccessNotUnderstood || one.is_of_references);
        let grades =
            Grade::ALL.iter().copied().filter(|grade| description.is_none_or(|one| one.counts_as(*grade))).collect();
        let address = finding.address.as_deref();
        Found { reason: finding.reason, address, previous: address.and_then(|at| moved.get(at).copied()), grades }
    });
    of_found(policy, &found.collect::<Vec<_>>())
}

/// Whether the approvals that a run records include all that follow from its recorded findings. They do not if a function evaluated the
/// run that does not know the rules of the policy, or if somebody has changed the record.
#[must_use]
pub fn are_recorded(policy: &Policy, findings: &[FindingRecord], recorded: &[RequiredApproval]) -> bool {
    let found = findings.iter().map(|finding| Found {
        reason: Reason::of_code(&finding.reason).unwrap_or(Reason::GuardrailError),
        address: finding.address.as_deref(),
        previous: None,
        // A record has no grades, and all wider access counts as this one.
        grades: vec![Grade::FurtherActions],
    });
    let covers = |needed: &RequiredApproval| {
        recorded.iter().any(|one| (needed.group.is_none() || one.group == needed.group) && one.people >= needed.people)
    };
    of_found(policy, &found.collect::<Vec<_>>()).iter().all(covers)
}

/// Adds the approvals that `findings` require to those that a run has `recorded`.
pub fn add_required_approvals(policy: &Policy, findings: &[Finding], recorded: &mut Vec<RequiredApproval>) {
    for needed in required(None, policy, findings, &[]) {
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

fn of_found(policy: &Policy, found: &[Found<'_>]) -> Vec<RequiredApproval> {
    // Each person counts for every rule, so of several rules with the same group the highest number is enough.
    let mut groups: BTreeMap<Option<&DocumentId>, (u8, BTreeSet<&str>)> = BTreeMap::new();
    for rule in &policy.approvals {
        let reasons: BTreeSet<&str> =
            found.iter().filter(|one| is_meant(rule, one, policy)).map(|one| one.reason.code()).collect();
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

fn is_meant(rule: &ApprovalRule, found: &Found<'_>, policy: &Policy) -> bool {
    let has_grade = rule.grades.is_empty() || rule.grades.iter().any(|grade| found.grades.contains(grade));
    let counts_as_widened =
        found.reason == Reason::AccessNotUnderstood && rule.reasons().all(|reason| reason != found.reason);
    if (found.reason == Reason::AccessWidened || counts_as_widened) && !has_grade {
        return false;
    }
    if rule.is_about_resources() {
        match found.address {
            Some(address) if type_of_address(address).is_some() => {
                let covers = |address: &&str| {
                    let matches = |patterns: &[Pattern], text: Option<&str>| {
                        patterns.is_empty() || text.is_some_and(|text| patterns.iter().any(|one| one.matches(text)))
                    };
                    matches(&rule.types, type_of_address(address)) && matches(&rule.addresses, Some(address))
                };
                if ![Some(address), found.previous].iter().flatten().any(covers) {
                    return false;
                }
            }
            // This finding is about no resource. It counts if it hides one that may be.
            _ => return rule.reasons().any(|reason| reason != found.reason && may_hide(found.reason, reason, policy)),
        }
    }
    rule.reasons().any(|reason| reason == found.reason || may_hide(found.reason, reason, policy))
}

/// Whether the guardrails may have missed a finding with the reason `missed`, because there is one with the reason `found` (`R32`).
fn may_hide(found: Reason, missed: Reason, policy: &Policy) -> bool {
    match found {
        Reason::GuardrailError | Reason::UnknownAction => true,
        Reason::AccessNotUnderstood => missed == Reason::AccessWidened,
        // The plan does not show what is overwritten, such as a denial in a bucket's policy.
        Reason::SameObject => missed == Reason::AccessWidened || missed.is_harm(),
        // The resources that are left out are not compared, and one of them may have the same object.
        Reason::PartialPlan => missed == Reason::SameObject || may_hide(Reason::SameObject, missed, policy),
        Reason::CustomRuleError => missed == Reason::CustomRuleDenied,
        // The custom rules do not get such a projection.
        Reason::ProjectionOverBudget => missed == Reason::CustomRuleDenied && policy.own_rules.is_some(),
        _ => false,
    }
}

/// A rule that can never apply, in words: the policy does not report what it names.
#[must_use]
pub fn never_applies(policy: &Policy) -> Option<String> {
    policy.approvals.iter().find_map(|rule| {
        let graded = rule.grades.first().map(|_| Reason::AccessWidened.code());
rule.reasons.iter().map(String::as_str).chain(graded).find_map(|name| {
            let reason = Reason::of_code(name)?;
            if fails_the_run(reason) {
                return Some(format!("`approvals` names `{name}`, and a run with this reason fails before a decision"));
            }
            if rule.is_about_resources() && is_about_the_plan(reason) {
                return Some(format!(
                    "`approvals` has `types` or `addresses` for `{name}`, which is about the whole plan: give it an entry of its own"
                ));
            }
            let setting = reason.setting().filter(|_| !is_reported(policy, rule, reason))?;
            Some(format!("`approvals` names `{name}`, and `{setting}` is set so that no plan has such a finding"))
        })
    })
}

const fn fails_the_run(reason: Reason) -> bool {
    matches!(
        reason,
        Reason::PlanUnparseable | Reason::PlanFormatUnsupported | Reason::PlanErrored | Reason::PlanInconsistent
    )
}

const fn is_about_the_plan(reason: Reason) -> bool {
    reason.is_broken_condition()
        || matches!(
            reason,
            Reason::PlanIncomplete
                | Reason::ManagesGate
                | Reason::PolicyPatternUseless
                | Reason::ProviderChanged
                | Reason::ProviderRoleUnconfirmed
                | Reason::ProviderVersionUnlocked
                | Reason::ChangeCountExceeded
                | Reason::ProjectionOverBudget
                | Reason::OutputChanged
                | Reason::OutputRemoved
                | Reason::DestroyRequested
                | Reason::Rollback
                | Reason::StoppedChange
                | Reason::MadeCurrent
                | Reason::RefreshOnly
                | Reason::PartialPlan
                | Reason::CheckFailed
                | Reason::UnlockRequested
        )
}

/// Whether a plan can have a finding with this reason for which the rule is meant.
fn is_reported(policy: &Policy, rule: &ApprovalRule, reason: Reason) -> bool {
    use ProtectedFrom::{Any, Delete, Forget, Replace};
    let overlap = |some: &[Pattern], others: &[Pattern]| {
        some.is_empty() || others.is_empty() || some.iter().any(|one| others.iter().any(|other| one.overlaps(other)))
    };
    let protects = |from: &[ProtectedFrom]| {
        policy.protect.iter().any(|protect| {
            protect.on.iter().any(|on| from.contains(on))
                && overlap(&protect.types, &rule.types)
                && overlap(&protect.addresses, &rule.addresses)
        })
    };
    let max = &policy.max_changes;
    match reason {
        Reason::ProtectedDeleted => protects(&[Any, Delete]),
        Reason::ProtectedReplaced => protects(&[Any, Delete, Forget, Replace]),
        Reason::ProtectedForgotten => protects(&[Any, Forget]),
        Reason::ProtectedChanged => protects(&[Any]),
        Reason::ChangeCountExceeded => {
            [max.total, max.create, max.update, max.delete, max.replace].iter().any(Option::is_some)
        }
        Reason::TypeNotAllowed => policy.allowed_types.is_some(),
        Reason::ProviderNotAllowed => policy.allowed_providers.is_some(),
        Reason::OutputChanged => policy.deny_output_changes,
        Reason::DriftPresent => policy.deny_drift,
        Reason::AccessWidened | Reason::AccessNotUnderstood => policy.access_widening == AccessWidening::Deny,
        Reason::CustomRuleDenied | Reason::CustomRuleError => policy.own_rules.is_some(),
        _ if reason.is_harm() => policy.deny_harm,
        _ => true,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn policy(approvals: &str) -> Policy {
        let text = format!(r#"{{"schema":"plangate.policy.v1","approvals":{approvals}}}"#);
        Policy::parse_untrusted(text.as_bytes()).unwrap()
    }

    fn finding(reason: Reason, address: &str) -> Finding {
        if address.is_empty() { Finding::plan(reason) } else { Finding::at(reason, address) }
    }

    /// The approvals in short: `security 1, anybody 2`.
    fn needs(policy: &Policy, findings: &[(Reason, &str)]) -> String {
        let findings: Vec<Finding> = findings.iter().map(|(reason, address)| finding(*reason, address)).collect();
        let of = |one: &RequiredApproval| {
            format!("{} {}", one.group.as_ref().map_or("anybody", DocumentId::as_str), one.people)
        };
        required(None, policy, &findings, &[]).iter().map(of).collect::<Vec<_>>().join(", ")
    }

    const DATABASES: &str = r#"[
        {"reasons":["protected-resource-deleted","protected-resource-replaced"],"types":["aws_db_*"],"group":"security"},
        {"reasons":["access-widened"],"people":2},
        {"reasons":["change-count-exceeded"],"group":"security","people":3}
    ]"#;

    #[test]
    fn findings_decide_who_must_approve() {
        use Reason::*;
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
    fn a_rule_without_reasons_is_about_every_finding() {
        let everything = policy(r#"[{"people":2},{"types":["aws_db_*"],"group":"data"}]"#);
        assert_eq!(needs(&everything, &[(Reason::DriftPresent, "aws_db_instance.a")]), "data 1, anybody 2");
        assert_eq!(needs(&everything, &[(Reason::ChangeCountExceeded, "")]), "anybody 2", "about no database");
        assert_eq!(needs(&everything, &[(Reason::GuardrailError, "")]), "data 1, anybody 2", "may be about one");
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
        let deleted = [finding(Reason::ProtectedDeleted, "random_pet.a")];
        assert_eq!(required(Some(&document), &policy, &deleted, &[]).len(), 1);
        assert_eq!(required(None, &policy, &deleted, &[]), []);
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
