//! The rule about where providers act. The same changes mean something else in another account.

use std::collections::BTreeSet;

use plangate_findings::{Detail, Finding, FindingCode, FindingRecord, VersionChange};
use plangate_plan::address::block_of_address;
use plangate_plan::document::PlanDocument;
use plangate_plan::provider_target::{MAX_TARGETS, ProviderTarget, Setting, account_of, is_region};
use plangate_plan::setup::ProviderVersion;
use plangate_redacted_plan::RedactedPlan;
use plangate_secrets::{RedactionPolicy, SecretSearch};

use crate::index::visible_text;

/// The first version of the rule set with this rule.
pub const SINCE: u32 = 7;

/// The most configurations that a run records, and the most bytes of a name. All others are one unknown entry.
const RECORDED: (usize, usize) = (MAX_TARGETS, 200);

/// Where the AWS providers of a plan act. `account` is that of the workspace.
pub fn targets(
    document: &PlanDocument<'_>,
    redactions: &RedactionPolicy,
    account: Option<&str>,
) -> Vec<ProviderTarget> {
    if document.facts().aws.configured.is_empty() {
        return Vec::new();
    }
    targets_without(&SecretSearch::from_plan(document, redactions), document, account)
}

/// The same for a caller that has the secrets of the plan.
pub fn targets_without(
    secrets: &SecretSearch,
    document: &PlanDocument<'_>,
    account: Option<&str>,
) -> Vec<ProviderTarget> {
    let aws = &document.facts().aws;
    let public = |setting: &Setting| match setting {
        Setting::Known(text) if secrets.is_in(text) => Setting::Unknown,
        other => other.clone(),
    };
    let known = |id: &str| Setting::Known(id.to_owned());
    let target = |provider: &str, role: &Setting, region: &Setting| {
        let role = public(role);
        let account = match &role {
            Setting::Workspace => account.map_or(Setting::Workspace, known),
            Setting::Known(arn) => account_of(arn).map_or(Setting::Unknown, known),
            Setting::Unknown => Setting::Unknown,
        };
        let region = match (region, &aws.default_region) {
            (Setting::Workspace, Some(default)) => default,
            _ => region,
        };
        ProviderTarget { provider: provider.to_owned(), account, role, region: public(region) }
    };
    let recorded = aws.configured.iter().filter(|(name, _)| name.len() <= RECORDED.1).take(RECORDED.0);
    let mut targets: Vec<_> = recorded.map(|(name, (role, region))| target(name, role, region)).collect();
    if targets.len() < aws.configured.len() {
        targets.push(target("(others)", &Setting::Unknown, &Setting::Unknown));
    }
    targets
}

/// For display: those of the `targets` that resources use. Where an expression sets the region, each region that their resources show.
pub fn targets_in_use(
    targets: &[ProviderTarget],
    document: &PlanDocument<'_>,
    projection: &RedactedPlan,
) -> Vec<ProviderTarget> {
    let providers = &document.facts().aws.of_blocks;
    let mut used: Vec<_> =
        targets.iter().filter(|target| providers.values().any(|one| *one == target.provider)).collect();
    if used.is_empty() {
        used.extend(targets);
    }

    let view = used.iter().any(|target| target.region == Setting::Unknown).then(|| projection.view().ok()).flatten();
    let shown = view.iter().flat_map(|view| &view.resources).filter_map(|resource| {
        let region = resource.attributes.iter().find(|one| one.path == "region")?;
        let region = visible_text(region.after.as_ref().or(region.before.as_ref())?).filter(|text| is_region(text))?;
        Some((providers.get(&block_of_address(&resource.address))?, region))
    });
    let shown: BTreeSet<_> = shown.collect();

    let with_regions = |target: &ProviderTarget| {
        let own =
            shown.iter().filter(|(provider, _)| **provider == target.provider && target.region == Setting::Unknown);
        let own: Vec<_> = own
            .map(|(_, region)| ProviderTarget { region: Setting::Known((*region).to_owned()), ..target.clone() })
            .collect();
        if own.is_empty() { vec![target.clone()] } else { own }
    };
    used.into_iter().flat_map(with_regions).collect()
}

/// Compares `targets` with those of the last applied run. `applied` is empty if there is nothing to compare with.
pub fn findings(targets: &[ProviderTarget], applied: &[ProviderTarget]) -> Vec<Finding> {
    let [places, former_places] =
        [targets, applied].map(|all| all.iter().map(ProviderTarget::place).collect::<BTreeSet<_>>());
    let finding = |reason, target: &ProviderTarget, detail: Option<Detail>| {
        let address = Some(format!("provider.{}", target.provider));
        Finding { reason, address, deposed: None, detail }
    };
    let mut findings = Vec::new();
    for target in targets {
        findings.extend(match applied.iter().find(|former| former.provider == target.provider) {
            Some(former) if former.place() != target.place() => {
                Some(finding(FindingCode::ProviderChanged, target, Some(Detail::FormerTarget(former.to_string()))))
            }
            _ if target.role == Setting::Unknown => Some(finding(FindingCode::ProviderRoleUnconfirmed, target, None)),
            _ if former_places.contains(&target.place()) => None,
            _ if target.role != Setting::Workspace => Some(finding(FindingCode::ProviderRoleUnconfirmed, target, None)),
            _ => {
                (!applied.is_empty()).then(|| finding(FindingCode::ProviderChanged, target, Some(Detail::NewProvider)))
            }
        });
    }
    // The resources of a configuration that is gone can now belong to another one.
    let gone = applied.iter().filter(|former| targets.iter().all(|target| target.provider != former.provider));
    let left = gone.filter(|former| !places.contains(&former.place()));
    findings.extend(
        left.map(|former| {
            finding(FindingCode::ProviderChanged, former, Some(Detail::RemovedTarget(former.to_string())))
        }),
    );
    findings
}

/// The provider versions of a plan, each with that of the last applied run.
pub fn versions(planned: &[ProviderVersion], applied: &[ProviderVersion]) -> Vec<ProviderVersion> {
    let former =
        |one: &ProviderVersion| Some(applied.iter().find(|former| former.provider == one.provider)?.version.clone());
    planned.iter().map(|one| ProviderVersion { applied: former(one), ..one.clone() }).collect()
}

/// A new version is new code with the rights of the apply. If no commit chose it, nobody has reviewed that.
pub fn version_findings(versions: &[ProviderVersion]) -> impl Iterator<Item = Finding> {
    let unreviewed = versions.iter().filter(|one| !one.committed && one.applied.as_ref() != Some(&one.version));
    unreviewed.filter_map(|one| {
        let change = VersionChange { version: one.version.clone(), applied: one.applied.clone() };
        let address = format!("provider.{}", one.provider.rsplit('/').next()?);
        Some(Finding::at(FindingCode::ProviderVersionUnlocked, address).with(Detail::UnpinnedVersion(change)))
    })
}

/// The findings of this rule among those that a run has recorded.
pub fn recorded(findings: &[FindingRecord]) -> Vec<Finding> {
    let is_ours = |finding: &Finding| {
        matches!(
            finding.reason,
            FindingCode::ProviderChanged
                | FindingCode::ProviderRoleUnconfirmed
                | FindingCode::ProviderVersionUnlocked
                | FindingCode::ProviderNotAllowed
        ) && finding.address.as_ref().is_some_and(|address| address.starts_with("provider."))
    };
    findings.iter().filter_map(FindingRecord::to_finding).filter(is_ours).collect()
}

#[cfg(test)]
mod tests {
    use plangate_base::types::RedactionRule;
    use serde_json::{Value, json};

    use super::*;

    const DEPLOY: &str = "arn:aws:iam::444455556666:role/deploy";

    fn of_document(mut document: Value, redactions: &RedactionPolicy) -> Vec<ProviderTarget> {
        document["format_version"] = json!("1.2");
        let document = document.to_string();
        targets(&PlanDocument::parse_untrusted(document.as_bytes()).unwrap(), redactions, Some("111122223333"))
    }

    fn configuration(key: &str, expressions: &Value) -> Value {
        let aws =
            json!({"name": "cloud", "full_name": "registry.opentofu.org/hashicorp/aws", "expressions": expressions});
        json!({"provider_config": {key: aws, "random": {"name": "random"}}})
    }

    fn of(key: &str, expressions: &Value) -> Vec<ProviderTarget> {
        of_document(json!({"configuration": configuration(key, expressions)}), &RedactionPolicy::default())
    }

    fn role(arn: &str) -> Value {
        json!({"role_arn": {"constant_value": arn}})
    }

    #[test]
    fn only_what_is_certain_is_named() {
        let (deploy, unknown) = ("444455556666 as role/deploy", "an unknown account as an unknown role");
        for (expressions, expected) in [
            (json!({}), "111122223333 as the workspace's role in the region of plangate"),
            (json!({"region": {"references": ["var.region"]}}), "the workspace's role in an unknown region"),
            (json!({"region": {"constant_value": "hunter2"}}), "in an unknown region"),
            (json!({"region": {"constant_value": "us-gov-west-1"}}), "in us-gov-west-1"),
            (json!({"assume_role": [role("arn:aws:iam::777788889999:role/hub"), role(DEPLOY)]}), deploy),
            (json!({"assume_role": {"constant_value": {"role_arn": DEPLOY}}}), deploy),
            (json!({"assume_role_with_web_identity": [role(DEPLOY)]}), deploy),
            (json!({"profile": {"constant_value": "x"}, "assume_role": [role(DEPLOY)]}), deploy),
            (json!({"assume_role": [role("")]}), "111122223333"),
            (json!({"assume_role": [role("hunter2")]}), unknown),
            (json!({"assume_role": [role(DEPLOY), {"role_arn": {"references": ["var.role"]}}]}), unknown),
            (json!({"access_key": {"constant_value": "hunter2"}}), unknown),
            (json!(7), unknown),
        ] {
            let found = of("aws", &expressions);
            assert!(found.len() == 1 && found[0].to_string().contains(expected), "{expressions}: {found:?}");
            assert_eq!(serde_json::from_value::<Vec<ProviderTarget>>(json!(found)).unwrap(), found);
        }
    }

    #[test]
    fn the_runner_knows_better_and_what_a_policy_withholds_stays_unknown() {
        let change = json!({"actions": ["create"], "after": {"role": DEPLOY}});
        let document = json!({
            "configuration": configuration("aws", &json!({})),
            "plangate_providers": {"region": "eu-west-1", "blocks": {"aws": {"assume_role": [role(DEPLOY)]}}},
            "resource_changes": [{"address": "a.b", "type": "a", "change": change}]
        });
        let found = of_document(document.clone(), &RedactionPolicy::default());
        assert_eq!(found[0].to_string(), "444455556666 as role/deploy in eu-west-1");
        let rule = RedactionRule { types: vec!["a".to_owned()], paths: vec!["role".to_owned()] };
        assert_eq!(of_document(document, &RedactionPolicy::from_rules(&[rule]).unwrap())[0].role, Setting::Unknown);
    }

    #[test]
    fn a_change_is_a_finding_and_so_is_a_role_that_nobody_has_seen() {
        use FindingCode::{ProviderChanged as Changed, ProviderRoleUnconfirmed as Unconfirmed};
        let (none, own) = (Vec::new(), of("aws", &json!({})));
        let east = |key| of(key, &json!({"region": {"constant_value": "us-east-1"}}));
        let somewhere = of("aws", &json!({"region": {}}));
        let deploy = of("aws", &json!({"assume_role": [role(DEPLOY)]}));
        let unknown = of("aws", &json!({"assume_role": [{"role_arn": {}}]}));
        let both = [own.clone(), east("aws.east")].concat();
        for (applied, now, expected) in [
            (&none, &own, None),
            (&none, &somewhere, None),
            (&somewhere, &somewhere, None),
            (&deploy, &deploy, None),
            (&own, &of("aws.renamed", &json!({})), None),
            (&none, &deploy, Some(Unconfirmed)),
            (&unknown, &unknown, Some(Unconfirmed)),
            (&own, &deploy, Some(Changed)),
            (&deploy, &own, Some(Changed)),
            (&own, &east("aws"), Some(Changed)),
            (&own, &somewhere, Some(Changed)),
            (&own, &both, Some(Changed)),
            (&both, &own, Some(Changed)),
        ] {
            let reasons: Vec<_> = findings(now, applied).iter().map(|one| one.reason).collect();
            assert_eq!(reasons, Vec::from_iter(expected), "{applied:?} {now:?}");
        }
    }
}
