//! Finds providers that Terragrunt's `iam_role` would lead to another account than the workspace's.
//!
//! plangate ignores `iam_role`, so such a plan looks for the unit's resources in the wrong account, and creates them there.

use plangate_findings::{Detail, Finding, FindingCode};
use plangate_plan::document::PlanDocument;
use plangate_plan::provider_target::Setting;

/// `own` is the account of the workspace's role.
pub(crate) fn check(document: &PlanDocument<'_>, own: Option<&str>, findings: &mut Vec<Finding>) {
    let aws = &document.facts().aws;
    let Some(expected) = aws.iam_role_account.as_ref().filter(|account| own.is_some_and(|own| own != *account)) else {
        return;
    };

    // A provider that assumes a role ends up in the same account either way.
    let without_role = aws.configured.iter().filter(|(_, (role, _))| *role == Setting::Workspace);
    let providers = without_role.map(|(name, _)| name.as_str()).chain(aws.configured.is_empty().then_some("aws"));
    findings.extend(providers.map(|provider| {
        Finding::at(FindingCode::ProviderChanged, format!("provider.{provider}"))
            .with(Detail::TerragruntAccount(expected.clone()))
    }));
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    fn addresses(account: Option<&str>, blocks: &Value) -> Vec<String> {
        let plan =
            json!({"plangate_providers": {"iam_role_account": account, "blocks": blocks}, "format_version": "1.2", "resource_changes": []})
                .to_string();
        let mut findings = Vec::new();
        check(&PlanDocument::parse_untrusted(plan.as_bytes()).unwrap(), Some("111122223333"), &mut findings);
        findings.into_iter().filter_map(|finding| finding.address).collect()
    }

    #[test]
    fn only_a_provider_without_its_own_role_ends_up_in_another_account() {
        let assuming = json!({"assume_role": [{"role_arn": {"constant_value": "arn:aws:iam::777788889999:role/dns"}}]});
        let both = json!({"aws": {}, "aws.dns": assuming});
        assert_eq!(addresses(Some("444455556666"), &both), ["provider.aws"]);
        assert_eq!(addresses(Some("444455556666"), &json!({})), ["provider.aws"]);

        assert_eq!(addresses(Some("444455556666"), &json!({"aws": assuming})), [""; 0]);
        for account in [Some("111122223333"), Some("hunter2"), None] {
            assert_eq!(addresses(account, &both), [""; 0]);
        }
    }
}
