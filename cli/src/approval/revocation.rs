//! Signs a revocation, and stores it in S3 with the signer's own credentials. Its confirmation rests only on objects that no role of
//! the control plane can forge or remove.

use std::path::Path;

use aws_sdk_s3::error::ProvideErrorMetadata;
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::types::Phase;
use plangate_records::protocol::approvers::ApproversSummary;
use plangate_records::protocol::keys::{CHECKS_REVOCATIONS, claim_key, receipt_key, revocation_key};
use plangate_records::protocol::receipt::{Claim, FIRST_CLAIM, RECEIPT_LIMIT};
use plangate_signed_approvals::{Approvers, REVOCATION_NAMESPACE, SignedRevocation, revocation_statement};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::api::{credentials, objects};
use crate::approval::ssh_key;
use crate::error::CliError;
use crate::output::console::Console;

/// What has come of a revocation.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(tag = "status", rename_all = "kebab-case")]
pub(crate) enum Revocation {
    /// No runner will apply the run.
    Confirmed,
    /// It is stored, but a runner may have looked before.
    Claimed,
    /// It is stored, but the run's runner does not look for it.
    RunnerTooOld,
    /// It could not be signed, stored or checked.
    Failed { message: String },
}

/// A run with signed approvals.
pub(crate) struct RunToRevoke<'a> {
    /// The name of the installation.
    pub(crate) gate: String,
    pub(crate) region: Option<&'a str>,
    pub(crate) workspace: WorkspaceId,
    pub(crate) run: &'a RunId,
}

impl RunToRevoke<'_> {
    /// Revokes the approvals, and tells the person how that went. `key` is the file of the SSH key, if the arguments name one.
    pub(crate) fn revoke(&self, console: &Console, key: Option<&Path>) -> Revocation {
        let revocation =
            self.store(console, key).unwrap_or_else(|error| Revocation::Failed { message: explain(&error) });
        let doubt = match &revocation {
            Revocation::Confirmed => None,
            Revocation::Claimed => Some("the run's apply may have begun already"),
            Revocation::RunnerTooOld => {
                Some("the run was planned by a runner before release 0.7, which ignores revocations")
            }
            Revocation::Failed { message } => Some(message.as_str()),
        };
        console.note(&match doubt {
            None => {
                format!("revocation confirmed: no runner will apply {} in the workspace {}", self.run, self.workspace)
            }
            Some(doubt) => format!("warning: the revocation of the signed approvals is not confirmed: {doubt}"),
        });
        revocation
    }

    fn store(&self, console: &Console, key: Option<&Path>) -> Result<Revocation, CliError> {
        let Self { gate, workspace, run, .. } = self;
        let (runtime, config) = credentials::load(self.region)?;
        let caller = runtime.block_on(aws_sdk_sts::Client::new(&config).get_caller_identity().send());
        let account = &caller.map_err(|error| CliError::store("STS", &error))?.account.unwrap_or_default();
        // The name can come from the control plane, so each request insists on a bucket of the signer's account.
        let bucket = &format!("{gate}-exchange-{account}-{}", config.region().map_or("", AsRef::as_ref));
        let s3 = aws_sdk_s3::Client::new(&config);

        let get = s3.get_object().expected_bucket_owner(account).key(receipt_key(workspace, run, Phase::Plan));
        let (receipt, metadata) = runtime.block_on(objects::get_with_metadata(get, bucket, RECEIPT_LIMIT as u64))?;
        let signed = json!(self.sign(console, &receipt, key)?).to_string().into_bytes();

        let put = s3.put_object().bucket(bucket).expected_bucket_owner(account).key(revocation_key(workspace, run));
        if let Err(error) = runtime.block_on(put.if_none_match("*").body(signed.into()).send())
            && error.code() != Some("PreconditionFailed")
        {
            return Err(CliError::store(bucket, &error));
        }

        // After the revocation is stored: a runner that claims later finds it.
        let prefix = claim_key(workspace, run, FIRST_CLAIM);
        let list = s3.list_objects_v2().bucket(bucket).expected_bucket_owner(account).prefix(prefix);
        let claims = runtime.block_on(list.send()).map_err(|error| CliError::store(bucket, &error))?;
        let may_be_runners = |key: &str| {
            let get = s3.get_object().expected_bucket_owner(account).key(key);
            let stored = runtime.block_on(objects::get_with_metadata(get, bucket, RECEIPT_LIMIT as u64));
            stored.ok().and_then(|(claim, _)| Claim::parse_unless_runners(claim.as_bytes())).is_none()
        };
        let mut keys = claims.contents().iter().filter_map(|claim| claim.key());
        Ok(if claims.is_truncated() == Some(true) || keys.any(may_be_runners) {
            Revocation::Claimed
        } else if metadata.contains_key(CHECKS_REVOCATIONS) {
            Revocation::Confirmed
        } else {
            Revocation::RunnerTooOld
        })
    }

    fn sign(&self, console: &Console, plan_receipt: &str, key: Option<&Path>) -> Result<SignedRevocation, CliError> {
        let not_signed = |error: &dyn ToString| CliError::NotSigned(error.to_string());
        // A newer runner can have added fields.
        let receipt: Value = serde_json::from_str(plan_receipt).unwrap_or_default();
        let listed = receipt.pointer("/planned/approvers").and_then(|list| ApproversSummary::deserialize(list).ok());
        let listed = listed.ok_or_else(|| not_signed(&"the run was planned without an approver list"))?;
        let approvers = Approvers::of_summary(&listed).map_err(|error| not_signed(&error))?;

        let statement = revocation_statement(&self.workspace, self.run);
        let signature = ssh_key::sign(console, key, approvers.people(), REVOCATION_NAMESPACE, &statement)?;
        let revocation = SignedRevocation { statement, signature };
        approvers.revoker(&revocation, &self.workspace, self.run).map_err(|error| not_signed(&error))?;
        Ok(revocation)
    }
}

fn explain(error: &CliError) -> String {
    match error {
        CliError::Store { place, detail, .. } => format!(
            "`{place}`: {detail}. Check that the run is in that installation and workspace, and that your IAM role \
             has the policy in the stack output SignerPolicyArn (docs/guides/revoke-a-signature.md)"
        ),
        CliError::NotSigned(why) => why.clone(),
        other => other.to_string(),
    }
}
