//! The role and the region in the configuration of an AWS provider. Nothing is kept that does not have the form of one.

use std::collections::BTreeMap;

use crate::json::{ReadResult, Reader};
use crate::provider_target::{Setting, is_account, is_region, is_role};
use crate::value::Value;

/// The section in which the runner completes `configuration.provider_config`, where the engine writes only constants and leaves out
/// `dynamic` blocks. It has the default `region`, and `blocks` with the keys and the form of the engine's `expressions`.
/// A Terragrunt unit can add `iam_role_account`.
pub const PROVIDERS_SECTION: &str = "plangate_providers";

/// The blocks that name a role. The provider assumes them in this order.
pub const ROLE_BLOCKS: [&str; 2] = ["assume_role_with_web_identity", "assume_role"];

/// The arguments that give a provider other credentials than those of the workspace.
pub const CREDENTIAL_ARGUMENTS: [&str; 5] =
    ["access_key", "profile", "shared_config_files", "shared_credentials_file", "shared_credentials_files"];

/// The arguments and blocks that win over the profiles of the runner. `aws_roles` has no effect on a provider with one of them.
pub const OWN_CREDENTIALS: [&str; 3] = ["access_key", "shared_config_files", "assume_role_with_web_identity"];

/// Whether the provider with this address has these blocks and arguments.
pub fn is_aws_provider(address: &str) -> bool {
    matches!(address.rsplit('/').next(), Some("aws" | "awscc"))
}

/// The configurations of AWS providers, each with its role and its region.
#[derive(Debug, Clone, Default)]
pub struct AwsProviders {
    pub configured: BTreeMap<String, (Setting, Setting)>,
    pub default_region: Option<Setting>,
    /// The account in which Terragrunt's `iam_role` would let the providers act.
    pub iam_role_account: Option<String>,
    /// The key of the configuration that each block of a resource of `aws` uses, by the address of the block.
    pub of_blocks: BTreeMap<String, String>,
    /// For each configuration with `allowed_account_ids`, the only account that it allows.
    allowed: BTreeMap<String, Option<AllowedAccount>>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
enum AllowedAccount {
    Id(String),
    Variable(String),
}

impl AwsProviders {
    /// Adds an entry of `provider_config`, unless the runner's section has it.
    pub(super) fn add(&mut self, key: &str, expressions: Option<&str>) {
        let read = Value::read(&mut Reader::of(expressions.unwrap_or("{}"))).unwrap_or(Value::Bool(false));
        self.configured.entry(key.to_owned()).or_insert_with(|| settings(&read));
        self.allowed.extend(read.field("allowed_account_ids").map(|list| (key.to_owned(), allowed_account(key, list))));
    }

    /// The one account to which all providers are confined. `variable` gives the value of a public variable of the root module.
    pub(super) fn allowed_account<'v>(&self, variable: impl Fn(&str) -> Option<Value<'v>>) -> Option<String> {
        let id = |allowed: &Option<AllowedAccount>| match allowed.as_ref()? {
            AllowedAccount::Id(id) => Some(id.clone()),
            AllowedAccount::Variable(name) => only_account(&variable(name)?),
        };
        let mut ids = self.allowed.values().map(id);
        let first = ids.next()??;

        // A configuration without the list acts there too, if it has the role of one with the list.
        let confined = Vec::from_iter(self.allowed.keys().filter_map(|key| Some(&self.configured.get(key)?.0)));
        let is_confined = |(key, (role, _)): (&String, &(Setting, Setting))| {
            self.allowed.contains_key(key) || (*role != Setting::Unknown && confined.contains(&role))
        };
        (ids.all(|other| other.as_ref() == Some(&first)) && self.configured.iter().all(is_confined)).then_some(first)
    }

    /// Reads [`PROVIDERS_SECTION`].
    pub(super) fn read_section(&mut self, reader: &mut Reader<'_>) -> ReadResult<()> {
        let section = Value::read(reader)?;
        self.default_region = section.field("region").map(|region| of_value(region, is_region));
        self.iam_role_account = section.get("iam_role_account").text().filter(|id| is_account(id)).map(str::to_owned);
        let blocks = section.field("blocks").map(Value::fields).unwrap_or_default();
        self.configured.extend(blocks.iter().map(|(key, expressions)| (key.to_string(), settings(expressions))));
        Ok(())
    }
}

fn allowed_account(key: &str, list: &Value<'_>) -> Option<AllowedAccount> {
    match list.get("references").elements() {
        [] => only_account(list.get("constant_value")).map(AllowedAccount::Id),
        [only] if !key.contains(':') => Some(AllowedAccount::Variable(only.text()?.strip_prefix("var.")?.to_owned())),
        _ => None,
    }
}

fn only_account(value: &Value<'_>) -> Option<String> {
    let [only] = value.as_list() else { return None };
    only.scalar().filter(|id| is_account(id)).map(str::to_owned)
}

fn settings(expressions: &Value<'_>) -> (Setting, Setting) {
    if !matches!(expressions, Value::Object(_) | Value::Null) {
        return (Setting::Unknown, Setting::Unknown);
    }
    let credentials = CREDENTIAL_ARGUMENTS.iter().map(|name| of_expression(expressions.field(name), |_| false));
    let assumed = ROLE_BLOCKS.iter().filter_map(|name| expressions.field(name)).flat_map(roles);
    let role = credentials.chain(assumed).rfind(|role| *role != Setting::Workspace);
    (role.unwrap_or(Setting::Workspace), of_expression(expressions.field("region"), is_region))
}

/// The roles in a list of blocks, or in the object that `awscc` takes.
fn roles(blocks: &Value<'_>) -> Vec<Setting> {
    if let Value::Array(blocks) = blocks {
        return blocks.iter().map(|block| of_expression(block.field("role_arn"), is_role)).collect();
    }
    let constant = blocks.field("constant_value");
    vec![constant.map_or(Setting::Unknown, |object| of_value(object.field("role_arn").unwrap_or(object), is_role))]
}

/// `references` do not tell what an expression does with them, so only a constant is known.
fn of_expression(expression: Option<&Value<'_>>, has_form: fn(&str) -> bool) -> Setting {
    let Some(expression) = expression else { return Setting::Workspace };
    expression.field("constant_value").map_or(Setting::Unknown, |value| of_value(value, has_form))
}

fn of_value(value: &Value<'_>, has_form: fn(&str) -> bool) -> Setting {
    match value {
        Value::Null => Setting::Workspace,
        Value::String(text) if text.is_empty() => Setting::Workspace,
        Value::String(text) if has_form(text) => Setting::Known(text.to_string()),
        _ => Setting::Unknown,
    }
}
