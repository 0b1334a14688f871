//! The arguments of `people`.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use plangate_base::arn::Arn;
use plangate_base::ids::Person;
use plangate_plan::provider_target::is_account;
use plangate_records::settings::principal::{IamMatch, SINGLE_SIGN_ON};

use super::propose::person;

/// `people`
#[derive(Debug, Subcommand)]
pub(crate) enum PeopleCommand {
    /// Write IAM Identity Center groups and their members to a directory for `plangate config apply`. Uses your AWS credentials, not the plangate
    /// API
    ///
    /// If SLACK_BOT_TOKEN is set, the command also looks up each person's Slack user by email address. SLACK_API_URL overrides the URL of the Slack
    /// API.
    Import(Import),
    /// Link a single sign-on account to a person, with the code that the console has shown to that person
    Link {
        /// Code from the console. It works once, for 30 minutes
        code: String,
        /// Name of the person in plangate
        #[arg(value_parser = person)]
        person: Person,
        /// Do not ask for confirmation
        #[arg(long)]
        yes: bool,
    },
    /// Remove a person's grants, group memberships and principals, and list their pending approvals and signing keys
    Remove {
        /// Name of the person in plangate
        #[arg(value_parser = person)]
        person: Person,
        /// Do not ask for confirmation
        #[arg(long)]
        yes: bool,
    },
}

/// `people import`
#[derive(Debug, Args)]
pub(crate) struct Import {
    /// Directory that you pass to `plangate config apply`. The command overwrites `identity-center.yaml` there
    #[arg(value_name = "DIRECTORY")]
    pub(crate) folder: PathBuf,
    /// Identity store ID, from `aws sso-admin list-instances`
    #[arg(long, value_name = "ID")]
    pub(crate) store: String,
    /// Name of an IAM Identity Center group to import. Can be repeated
    #[arg(long, value_name = "NAME", required = true)]
    pub(crate) group: Vec<String>,
    /// ARN of an `AWSReservedSSO_...` role that people use to call plangate, or of a session of that role. Can be repeated
    #[arg(long, value_name = "ARN", required = true, value_parser = role)]
    pub(crate) role: Vec<IamMatch>,
    /// Namespace to put the imported groups and principals in
    #[arg(long, value_name = "NAME", default_value = "people")]
    pub(crate) namespace: String,
}

/// Reads the ARN as IAM shows it, with a path, or as `aws sts get-caller-identity` does.
fn role(text: &str) -> Result<IamMatch, String> {
    let read = || {
        let Arn { account, resource, .. } = Arn::parse(text.trim()).filter(|arn| is_account(arn.account))?;
        let role = resource.split('/').find(|part| part.starts_with(SINGLE_SIGN_ON))?;
        Some(IamMatch { account: account.to_owned(), role: role.to_owned(), role_id: None, session: None })
    };
    read().ok_or_else(|| format!("expected the ARN of a role `{SINGLE_SIGN_ON}...`"))
}
