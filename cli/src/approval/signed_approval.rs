//! Signs approvals of workspaces that require it.

use std::path::Path;

use plangate_api::RunView;
use plangate_base::digest::Digest;
use plangate_base::ids::RunId;
use plangate_records::run::lifecycle::Status;
use plangate_signed_approvals::{APPROVAL_NAMESPACE, Approvers, Expected, SignedApproval, Statement};
use plangate_terminal::style::Tone;

use crate::approval::ssh_key;
use crate::clock;
use crate::error::CliError;
use crate::format::moment;
use crate::output::console::Console;

/// Signs the approval of `id`, of which the person has seen the projection with this digest. `None` if the run needs no signature. `key` is the
/// file of the key, if the arguments name one.
///
/// # Errors
/// There is no key that counts, or it does not sign.
pub(crate) fn sign(
    console: &Console,
    id: &RunId,
    view: &RunView,
    projection: Digest,
    key: Option<&Path>,
) -> Result<Option<SignedApproval>, CliError> {
    let run = &view.run;
    let (Status::AwaitingApproval, Some(listed), Some(plan)) = (run.status, run.approvers(), &run.plan) else {
        return Ok(None);
    };
    let not_signed = |error: &dyn ToString| CliError::NotSigned(error.to_string());
    let approvers = Approvers::of_summary(listed).map_err(|error| not_signed(&error))?;
    let (bundle, artifact) = (&run.bundle.digest, &plan.artifact.digest);
    let expected = Expected { workspace: &run.workspace, run: id, bundle, artifact, projection: &projection };
    let now = clock::now()?;
    if plan.expires_at <= now {
        let expired = moment(plan.expires_at);
        return Err(not_signed(&format!(
            "the plan expired at {expired}, according to this machine's clock: propose the change again"
        )));
    }
    // The name that was shown comes from the control plane, and the id is signed.
    let subject = format!("the signature is for {id} in the workspace {}", run.workspace);
    console.note(&console.err_paint.tone(Tone::Dim, &subject));
    // A slow clock must not make the approval last longer than a plan can.
    let statement = Statement::approving(&expected, now.max(plan.received_at), plan.expires_at).text();
    let signature = ssh_key::sign(console, key, approvers.people(), APPROVAL_NAMESPACE, &statement)?;
    let approval = SignedApproval { statement, signature };
    approvers.verify(&approval, &expected, now).map_err(|error| not_signed(&error))?;
    Ok(Some(approval))
}
