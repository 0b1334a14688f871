//! What the errors of an engine have missed, to tell a missing output from other faults.

use std::collections::BTreeSet;

use plangate_catalog::plan_needs;
use plangate_plan::address::{block_of_address, type_of_address};
use plangate_plan::data_reads::DataRead;
use plangate_records::failure::FailureCause;
use serde_json::Value;

use super::taken_names;

/// The most fields that are remembered.
const FIELDS: usize = 100;

/// At the memory limit, the kernel kills the largest process: a provider or the engine, and not the runner.
pub(super) const OUT_OF_MEMORY: &str =
    "a process crashed or was killed, often for lack of memory: raise the workspace's `task_size`";
const NO_REGION: &str =
    "an AWS provider has no region: set `region` in its block, or `default_region` on the workspace";
const UNSET_VARIABLE: &str = "set that variable in a variable file. If it is a secret, an administrator stores it with \
                              `plangate-install secret WORKSPACE VARIABLE`";

const PROVIDER_REMOVED: &str = "Provider configuration not present";

/// Texts in errors, with their remedies.
const REMEDIES: [(&str, &str); 7] = [
    ("Plugin did not respond", OUT_OF_MEMORY),
    ("signal: killed", OUT_OF_MEMORY),
    ("invalid AWS Region: \"", NO_REGION),
    ("Invalid AWS Region: \"", NO_REGION),
    ("Missing Region", NO_REGION),
    ("No value for required variable", UNSET_VARIABLE),
    (
        "unencrypted payload",
        "the configuration expects an encrypted state (docs/guides/migrate-by-hand.md#migrate-an-encrypted-state)",
    ),
];

/// Texts in errors that do not come from a mistake in the configuration.
const CAUSES: [(&str, FailureCause); 7] = [
    ("Plugin did not respond", FailureCause::OutOfMemory),
    ("signal: killed", FailureCause::OutOfMemory),
    ("api error ExpiredToken", FailureCause::CredentialsExpired),
    ("api error RequestExpired", FailureCause::CredentialsExpired),
    ("Resource instance managed by newer provider version", FailureCause::ProviderTooOld),
    (PROVIDER_REMOVED, FailureCause::ProviderRemoved),
    ("state data in S3 does not have the expected", FailureCause::StateChecksum),
];

/// What errors have missed.
#[derive(Clone, Default)]
pub struct Missing {
    /// Whether `terraform_remote_state` has found no state.
    pub state: bool,
    /// Whether an AWS provider has not found its profile, or could not assume its role.
    pub identity: bool,
    /// Whether a `count` or a `for_each` needs a value that only an apply gives.
    pub instances: bool,
    /// What `required_version` asks for, if that excludes the engine.
    pub engine: Option<String>,
    /// The provider block that the state needs, and the configuration lacks.
    pub provider: Option<String>,
    /// The types of the resources that errors name.
    pub kinds: BTreeSet<String>,
    /// The blocks that errors name, if they read objects, items or states.
    pub readers: BTreeSet<String>,
    /// The objects that errors name. Their names can be secrets.
    pub unread: BTreeSet<DataRead>,
    /// The texts in errors that a need of the catalog explains.
    pub signs: BTreeSet<&'static String>,
    /// What to do about the first error that has a known remedy.
    pub remedy: Option<&'static str>,
    /// Whether AWS has refused the name of a new resource.
    pub name_taken: bool,
    /// The cause of the first error that has a known one.
    pub cause: Option<FailureCause>,
    /// The names of fields that an object lacks. A key can be a secret, so only those are shown that the configuration has too.
    pub fields: BTreeSet<String>,
}

impl std::fmt::Debug for Missing {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Missing").field("state", &self.state).finish_non_exhaustive()
    }
}

impl Missing {
    /// The error of a `terraform_remote_state` has no address. Its summary names the block in OpenTofu, and the object in Terraform.
    fn learn_reader(&mut self, address: &str, summary: &str) {
        if self.readers.len() + self.unread.len() >= FIELDS {
            return;
        }
        let parts: Vec<&str> = summary.split(['"', '(', ')']).collect();
        match *parts {
            // A data source can have read another object at the last apply, so its block tells too little.
            ["Unable to access object ", key, " in S3 bucket ", bucket, ..]
            | ["reading S3 Bucket ", bucket, " Object ", key, ..] => {
                self.unread.insert(DataRead::state(bucket, key));
            }
            _ => {
                let address = summary.strip_suffix(": Unable to read remote state").unwrap_or(address);
                if type_of_address(address).is_some_and(|kind| plan_needs().data_kind(kind).is_some()) {
                    self.readers.insert(block_of_address(address));
                }
            }
        }
    }

    /// Reads a line with an error.
    pub(super) fn learn(&mut self, line: &str) {
        // An error about the backend can be plain text.
        self.cause =
            self.cause.or_else(|| CAUSES.iter().find(|(text, _)| line.contains(text)).map(|(_, cause)| *cause));
        self.name_taken |= taken_names::is_reported(line);
        let Ok(message) = serde_json::from_str::<Value>(line) else { return };
        let part = |pointer: &str| message.pointer(pointer).and_then(Value::as_str).unwrap_or_default();
        self.identity |=
            ["failed to get shared config profile", "Cannot assume IAM Role"].iter().any(|text| line.contains(text));
        self.remedy =
            self.remedy.or_else(|| REMEDIES.iter().find(|(text, _)| line.contains(text)).map(|(_, remedy)| *remedy));
        let signs = plan_needs().needs.iter().flat_map(|need| &need.explains);
        self.signs.extend(signs.filter(|sign| line.contains(sign.as_str())));
        if self.kinds.len() < FIELDS {
            self.kinds.extend(type_of_address(part("/diagnostic/address")).map(str::to_owned));
        }
        self.learn_reader(part("/diagnostic/address"), part("/diagnostic/summary"));
        let named = match part("/diagnostic/summary") {
            "Unsupported OpenTofu Core version" | "Unsupported Terraform Core version" | "Incompatible module" => {
                self.engine.get_or_insert_with(|| required_version(part("/diagnostic/snippet/code")));
                return;
            }
            PROVIDER_REMOVED => {
                self.provider = self.provider.take().or_else(|| provider_block(part("/diagnostic/detail")));
                return;
            }
            "Unable to find remote state" => {
                self.state = true;
                return;
            }
            "Invalid count argument" | "Invalid for_each argument" => {
                self.instances |= part("/diagnostic/detail").contains("cannot be determined until apply");
                return;
            }
            "Unsupported attribute" | "Error in function call" | "Invalid function argument" => {
                part("/diagnostic/detail")
            }
            // Only the marked code has the key.
            "Invalid index" => {
                let offset = |pointer| usize::try_from(message.pointer(pointer)?.as_u64()?).ok();
                let range = offset("/diagnostic/snippet/highlight_start_offset")
                    .zip(offset("/diagnostic/snippet/highlight_end_offset"));
                range.and_then(|(start, end)| part("/diagnostic/snippet/code").get(start..end)).unwrap_or_default()
            }
            _ => return,
        };
        if self.fields.len() < FIELDS
            && let Some(name) = named.rsplit('"').nth(1)
        {
            self.fields.insert(name.to_owned());
        }
    }
}

/// The constraints in a line with `required_version`, in backticks. Any other text of a file stays out.
fn required_version(code: &str) -> String {
    let is_constraint = |text: &&str| {
        text.len() <= 64 && text.contains('.') && text.chars().all(|c| c.is_ascii_digit() || " .,<>=!~".contains(c))
    };
    code.split('"').find(is_constraint).map_or_else(|| "another version".to_owned(), |text| format!("`{text}`"))
}

/// The address of the provider block that an error names. It has no instance key, which could be a value.
fn provider_block(detail: &str) -> Option<String> {
    let address = detail.rsplit_once("provider configuration at ")?.1.split(' ').next()?;
    let (module, rest) = address.split_once("provider[\"")?;
    let (source, alias) = rest.split_once("\"]")?;
    let block = format!("{module}provider.{}{}", source.rsplit('/').next()?, alias.split('[').next()?);
    let is_plain = block.len() <= 200 && block.chars().all(|c| c.is_alphanumeric() || "._-".contains(c));
    is_plain.then_some(block)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_removed_provider_block_is_named_without_any_key() {
        for (address, expected) in [
            (r#"module.old.provider["registry.opentofu.org/hashicorp/aws"]"#, Some("module.old.provider.aws")),
            (r#"provider["registry.terraform.io/hashicorp/aws"].west"#, Some("provider.aws.west")),
            (r#"provider["registry.opentofu.org/hashicorp/aws"].each["hunter2"]"#, Some("provider.aws.each")),
            (r#"module.a["hunter2"].provider["x/y/aws"]"#, None),
        ] {
            let detail =
                format!("To work with a.b (orphan) its original provider configuration at {address} is required");
            let line = serde_json::json!({ "diagnostic": { "summary": PROVIDER_REMOVED, "detail": detail } });
            let mut missing = Missing::default();
            missing.learn(&line.to_string());
            assert_eq!((missing.cause, missing.provider.as_deref()), (Some(FailureCause::ProviderRemoved), expected));
        }
    }
}
