//! Where a configuration of an AWS provider acts: its account, role and region.

use plangate_base::arn::{self, Arn};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The most provider configurations that a run records and displays.
pub const MAX_TARGETS: usize = 100;

/// An account, a role or a region.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Setting {
    /// The configuration sets none, so the provider has that of the workspace.
    Workspace,
    /// It cannot be read from the configuration, or it comes from a secret.
    Unknown,
    /// The id, the ARN or the name.
    #[serde(untagged)]
    Known(String),
}

/// The account, role and region that one AWS provider configuration uses during the apply. A value is `workspace` if
/// the provider configuration does not set it, and `unknown` if it cannot be determined or is a secret.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ProviderTarget {
    /// The name of the provider configuration in the plan JSON, such as `aws`, `aws.replica` or `module.dns:aws`.
    pub provider: String,
    #[schemars(with = "String")]
    pub account: Setting,
    /// The role that the provider assumes, or the last role of a chain.
    #[schemars(with = "String")]
    pub role: Setting,
    #[schemars(with = "String")]
    pub region: Setting,
}

impl ProviderTarget {
    /// Everything but the name.
    pub const fn place(&self) -> [&Setting; 3] {
        [&self.account, &self.role, &self.region]
    }
}

/// The account in an ARN.
pub fn account_of(arn: &str) -> Option<&str> {
    arn::account(arn).filter(|id| is_account(id))
}

/// Whether a text has the form of an AWS account's ID.
pub fn is_account(text: &str) -> bool {
    text.len() == 12 && text.bytes().all(|byte| byte.is_ascii_digit())
}

/// Whether a text has the form of an AWS region.
pub fn is_region(text: &str) -> bool {
    let Some((name, number)) = text.rsplit_once('-') else { return false };
    let is_name =
        name.len() <= 24 && name.contains('-') && name.bytes().all(|byte| byte.is_ascii_lowercase() || byte == b'-');
    is_name && number.len() <= 2 && number.parse::<u8>().is_ok()
}

/// The partition that a region belongs to.
pub fn partition_of(region: &str) -> &'static str {
    const OTHERS: [(&str, &str); 5] = [
        ("cn-", "aws-cn"),
        ("us-gov-", "aws-us-gov"),
        ("us-isob-", "aws-iso-b"),
        ("us-iso-", "aws-iso"),
        ("eusc-", "aws-eusc"),
    ];
    OTHERS.iter().find(|(prefix, _)| region.starts_with(prefix)).map_or("aws", |(_, partition)| partition)
}

/// Whether a text has the form of a role's ARN.
pub fn is_role(text: &str) -> bool {
    let is_plain =
        text.len() <= 256 && text.bytes().all(|byte| byte.is_ascii_alphanumeric() || b":/+=,.@_-".contains(&byte));
    let Some(Arn { service: "iam", region: "", account, resource, .. }) = Arn::parse(text) else { return false };
    is_plain && is_account(account) && resource.starts_with("role/") && !resource.contains(':')
}

/// The account in which all `targets` act, or that of the workspace without any. Empty if there are several or it is not
/// known: then every account counts as another one.
pub fn common_account<'t>(targets: &'t [ProviderTarget], workspace: Option<&'t str>) -> &'t str {
    match targets.first().map(|first| &first.account) {
        None => workspace.unwrap_or_default(),
        Some(first @ Setting::Known(id)) if targets.iter().all(|one| one.account == *first) => id,
        Some(_) => "",
    }
}
