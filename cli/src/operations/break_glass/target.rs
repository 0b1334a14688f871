//! The workspace, role and bucket of a break-glass script (`R56`). Each name is validated, because the script executes
//! them.

use std::path::Path;

use plangate_base::arn::Arn;
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_plan::provider_target::partition_of;
use plangate_records::settings::DocumentKind;
use serde::Deserialize;

use crate::args::break_glass::Print;
use crate::error::CliError;
use crate::files::text_file::{invalid, read_text};
use crate::format::inert;

/// The maximum size of a saved document, in bytes.
const FILE_LIMIT: u64 = 1024 * 1024;

/// The names in a script. Only [`Target::new`] creates a target, from validated names.
#[derive(Debug)]
pub(crate) struct Target {
    /// The workspace.
    pub(crate) workspace: WorkspaceId,
    /// The name of the workspace, if a document contains it.
    pub(crate) name: Option<String>,
    /// The region.
    pub(crate) region: String,
    /// The ARN of its break-glass role.
    pub(crate) role: String,
    /// The exchange bucket.
    pub(crate) exchange_bucket: String,
    /// The run, if the arguments name one.
    pub(crate) run: Option<RunId>,
    /// How the person proves the second factor.
    pub(crate) second_factor: SecondFactor,
    /// The name of the session, if the arguments name one.
    pub(crate) session: Option<String>,
}

/// How a person proves the second factor.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum SecondFactor {
    /// With a code of this device, or of a device that the script asks for.
    Code(Option<String>),
    /// During the sign-in to IAM Identity Center.
    SignIn,
}

/// The used fields of a saved document. Unknown fields are ignored, because a newer version of plangate may have
/// written them, and that must not stop anybody in an emergency.
#[derive(Debug, Deserialize)]
struct Saved {
    kind: DocumentKind,
    id: WorkspaceId,
    spec: SavedSpec,
}

#[derive(Debug, Deserialize)]
struct SavedSpec {
    name: String,
    apply_role: String,
    state: SavedState,
}

#[derive(Debug, Deserialize)]
struct SavedState {
    region: String,
}

#[derive(Debug, Deserialize)]
struct SavedAnswer {
    document: Saved,
}

impl Target {
    /// The target for the arguments, which name a workspace by its id or by a saved document.
    ///
    /// # Errors
    /// A name is missing or invalid, or the arguments contradict the document.
    pub(crate) fn new(args: &Print) -> Result<Self, CliError> {
        let saved = match args.workspace.parse::<WorkspaceId>() {
            Ok(id) => SavedWorkspace { id, name: None, role: None, region: None },
            Err(_) => SavedWorkspace::read(&args.workspace)?,
        };
        let region = only_value("region", args.region.as_deref(), saved.region.as_deref())?;
        check("--region", "a region such as `eu-central-1`", region, is_region)?;
        let saved_role = saved.role.as_deref().map(parse_role).transpose()?;
        let account = only_value("account", args.account.as_deref(), saved_role.as_ref().map(|arn| arn.account))?;
        check("--account", "the 12 digits of an AWS account", account, is_account)?;
        let partition = saved_role.as_ref().map_or_else(|| partition_of(region), |arn| arn.partition);
        check("--gate", "2 to 16 characters of a-z 0-9, beginning with a letter", &args.gate, |text| {
            (2..=16).contains(&text.len())
                && text.bytes().all(|b| b.is_ascii_lowercase() || b.is_ascii_digit())
                && text.bytes().next().is_some_and(|b| b.is_ascii_lowercase())
        })?;
        let exchange_bucket =
            args.exchange_bucket.clone().unwrap_or_else(|| format!("{}-exchange-{account}-{region}", args.gate));
        check("--exchange-bucket", "the name of a bucket", &exchange_bucket, |text| {
            (3..=63).contains(&text.len())
                && text.bytes().all(|b| b.is_ascii_lowercase() || b.is_ascii_digit() || b"-.".contains(&b))
        })?;
        if let Some(serial) = &args.mfa_serial {
            check("--mfa-serial", "a serial number or an ARN", serial, |text| is_name(text, 9..=256, b"_+=/:,.@-"))?;
        }
        if let Some(session) = &args.session_name {
            check("--session-name", "2 to 64 characters of a-z A-Z 0-9 _ + = , . @ -", session, |text| {
                is_name(text, 2..=64, b"_+=,.@-")
            })?;
        }
        let id = &saved.id;
        let role = format!("arn:{partition}:iam::{account}:role/plangate/break-glass/{id}-break-glass");
        Ok(Self {
            role,
            exchange_bucket,
            region: region.to_owned(),
            run: args.run.clone(),
            second_factor: if args.identity_center {
                SecondFactor::SignIn
            } else {
                SecondFactor::Code(args.mfa_serial.clone())
            },
            session: args.session_name.clone(),
            name: saved.name,
            workspace: saved.id,
        })
    }
}

/// A workspace from a saved document, or only its id.
struct SavedWorkspace {
    id: WorkspaceId,
    name: Option<String>,
    role: Option<String>,
    region: Option<String>,
}

impl SavedWorkspace {
    /// Reads the output of `workspace get --json`, or only its `document`.
    fn read(path: &str) -> Result<Self, CliError> {
        let file = Path::new(path);
        let invalid = |detail: &str| invalid(file, detail);
        let bytes = match read_text(file, FILE_LIMIT) {
            Err(CliError::Read { .. }) if path != "-" => {
                let message = format!("`{}` is neither a workspace ID nor a readable file", inert(path));
                return Err(CliError::Usage(message));
            }
            other => other?,
        };
        let saved = serde_json::from_slice::<SavedAnswer>(&bytes)
            .map(|answer| answer.document)
            .or_else(|_| serde_json::from_slice::<Saved>(&bytes))
            .map_err(|_| invalid("this is not the output of `plangate workspace get --json`"))?;
        if saved.kind != DocumentKind::Workspace {
            return Err(invalid("this file does not describe a workspace"));
        }
        if !plangate_records::settings::plain(&saved.spec.name, 128) {
            return Err(invalid("`name` has control characters or is too long"));
        }
        let spec = saved.spec;
        let (name, role, region) = (Some(spec.name), Some(spec.apply_role), Some(spec.state.region));
        Ok(Self { id: saved.id, name, role, region })
    }
}

/// The break-glass role in the target account, which `infra/estate.yaml` creates beside `apply_role`.
///
/// # Errors
/// `apply_role` is not the ARN of a role.
pub(super) fn estate_role(workspace: &WorkspaceId, apply_role: &str) -> Result<String, CliError> {
    let Arn { partition, account, .. } = parse_role(apply_role)?;
    Ok(format!("arn:{partition}:iam::{account}:role/plangate/estate/break-glass/{workspace}-break-glass"))
}

fn parse_role(text: &str) -> Result<Arn<'_>, CliError> {
    match Arn::parse(text) {
        Some(arn @ Arn { partition, service: "iam", region: "", account, .. })
            if partition.starts_with("aws") && is_name(partition, 3..=32, b"-") && is_account(account) =>
        {
            Ok(arn)
        }
        _ => Err(CliError::Usage("the `apply_role` in the file is not the ARN of a role".to_owned())),
    }
}

/// The value of an option from the arguments or from the document. Both must be equal.
fn only_value<'t>(name: &str, argument: Option<&'t str>, saved: Option<&'t str>) -> Result<&'t str, CliError> {
    match (argument, saved) {
        (Some(argument), Some(saved)) if argument != saved => {
            Err(CliError::Usage(format!("--{name} is `{}`, but the file has `{}`", inert(argument), inert(saved))))
        }
        (Some(value), _) | (None, Some(value)) => Ok(value),
        (None, None) => Err(CliError::Usage(format!("--{name} is required when the workspace is given by ID"))),
    }
}

fn check(option: &str, expected: &str, text: &str, is_valid: impl Fn(&str) -> bool) -> Result<(), CliError> {
    if is_valid(text) {
        return Ok(());
    }
    Err(CliError::Usage(format!("`{}` is invalid: {option} must be {expected}", inert(text))))
}

fn is_name(text: &str, length: std::ops::RangeInclusive<usize>, besides: &[u8]) -> bool {
    length.contains(&text.len()) && text.bytes().all(|b| b.is_ascii_alphanumeric() || besides.contains(&b))
}

fn is_account(text: &str) -> bool {
    text.len() == 12 && text.bytes().all(|b| b.is_ascii_digit())
}

fn is_region(text: &str) -> bool {
    let parts: Vec<&str> = text.split('-').collect();
    let letters = |part: &&str| !part.is_empty() && part.bytes().all(|b| b.is_ascii_lowercase());
    let number = parts.last().is_some_and(|part| !part.is_empty() && part.bytes().all(|b| b.is_ascii_digit()));
    text.len() <= 32 && parts.len() >= 3 && number && parts.iter().rev().skip(1).all(letters)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn regions_have_a_partition_and_other_texts_are_rejected() {
        for (region, its) in [("eu-central-1", "aws"), ("us-gov-west-1", "aws-us-gov"), ("cn-north-1", "aws-cn")] {
            assert!(is_region(region));
            assert_eq!(partition_of(region), its);
        }
        for bad in ["", "eu", "eu-central", "eu-central-1;rm", "EU-central-1", "eu--1", "eu-central-$(id)-1"] {
            assert!(!is_region(bad), "`{bad}`");
        }
    }

    #[test]
    fn argument_and_saved_value_must_be_equal() {
        assert_eq!(only_value("account", None, Some("1")).unwrap(), "1");
        assert_eq!(only_value("account", Some("1"), Some("1")).unwrap(), "1");
        assert!(only_value("account", Some("1"), Some("2")).is_err());
        assert!(only_value("account", None, None).is_err());
    }
}
