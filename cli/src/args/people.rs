//! The arguments of `people`.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use plangate_base::ids::Person;
use plangate_records::config::principal::{IamMatch, SINGLE_SIGN_ON};

use super::propose::person;

/// `people`
#[derive(Debug, Subcommand)]
pub(crate) enum PeopleCommand {
    /// Write groups of IAM Identity Center and their members into a configuration folder. This uses your AWS credentials and not the API
    ///
    /// With SLACK_BOT_TOKEN, it finds Slack users by their e-mail addresses. SLACK_API_URL names another address than that of slack.com.
    Import(Import),
    /// Remove a person's grants, memberships and principals, and list open approvals and keys
    Remove {
        /// The person
        #[arg(value_parser = person)]
        person: Person,
        /// Remove the person without a question
        #[arg(long)]
        yes: bool,
    },
}

/// `people import`
#[derive(Debug, Args)]
pub(crate) struct Import {
    /// The folder of `plangate config apply`. The command replaces the file `identity-center.yaml` in it
    pub(crate) folder: PathBuf,
    /// Id of the identity store, from `aws sso-admin list-instances`
    #[arg(long, value_name = "ID")]
    pub(crate) store: String,
    /// Name of a group. Can be repeated
    #[arg(long, value_name = "NAME", required = true)]
    pub(crate) group: Vec<String>,
    /// ARN of a role `AWSReservedSSO_...` with which people call plangate, or of a session of it. Can be repeated
    #[arg(long, value_name = "ARN", required = true, value_parser = role)]
    pub(crate) role: Vec<IamMatch>,
    /// Namespace of the documents
    #[arg(long, value_name = "NAME", default_value = "people")]
    pub(crate) namespace: String,
}

/// Reads the ARN as IAM shows it, with a path, or as `aws sts get-caller-identity` does.
fn role(text: &str) -> Result<IamMatch, String> {
    let read = || {
        let mut parts = text.trim().strip_prefix("arn:")?.splitn(5, ':').skip(3);
        let account = parts.next().filter(|id| id.len() == 12 && id.bytes().all(|b| b.is_ascii_digit()))?;
        let role = parts.next()?.split('/').find(|part| part.starts_with(SINGLE_SIGN_ON))?;
        Some(IamMatch { account: account.to_owned(), role: role.to_owned(), role_id: None, session: None })
    };
    read().ok_or_else(|| format!("expected the ARN of a role `{SINGLE_SIGN_ON}...`"))
}
