//! Signed approvals: the check of a signature when a person approves, and the way of the signatures to the runner, which checks them again
//! with the keys that it reads itself. So the checks here only give early answers.
//!
//! The signatures are in items beside the decision, and in one object for the runner. No record, event, view, log or message has them.

use plangate_api::ErrorCode;
use plangate_base::ids::RunId;
use plangate_base::time::Timestamp;
use plangate_records::protocol::approvers::SignedApproval;
use plangate_records::run::{Choice, DecisionRecord, Run};
use plangate_signed_approvals::{Approvers, Expected, SIGNATURES, Statement};

use crate::access::Caller;
use crate::error::{Error, Refusal};
use crate::ports::store::{Item, Store, Write};
use crate::table::keys::signed_approval_key;
use crate::table::rows;

/// What an approval of the run is for.
pub(crate) fn plan_of(run: &Run) -> Option<Expected<'_>> {
    let (plan, projection) = (run.plan.as_ref()?, &run.projection.as_ref()?.object.digest);
    let (bundle, artifact) = (&run.bundle.digest, &plan.artifact.digest);
    Some(Expected { workspace: &run.workspace, run: &run.id, bundle, artifact, projection })
}

/// Checks the signature of an approval. Returns the fingerprint of its key, or `None` if the decision needs no signature.
pub(crate) fn verify(
    run: &Run,
    caller: &Caller,
    decision: &DecisionRecord,
    signed: Option<&SignedApproval>,
    now: Timestamp,
) -> Result<Option<String>, Refusal> {
    let (Some(listed), Choice::Approve) = (run.approvers(), decision.choice) else { return Ok(None) };
    let person = caller.person();
    let Some(signed) = signed else {
        let command = format!("plangate approve {}", run.id);
        let message = format!("this workspace requires signed approvals: `{command}`");
        return Err(Refusal::new(ErrorCode::SignatureRequired, message).with(serde_json::json!({ "command": command })));
    };
    let invalid = |why: &dyn ToString| Refusal::new(ErrorCode::SignatureInvalid, why.to_string());
    let approvers = Approvers::of_summary(listed).map_err(|error| invalid(&error))?;
    let expected = plan_of(run).ok_or_else(|| invalid(&"the run has no plan to approve"))?;
    let signer = approvers.verify(signed, &expected, now).map_err(|error| invalid(&error))?;
    if signer.person() != person {
        let message = format!(
            "the signing key {} belongs to `{}`, but you are `{person}`",
            signer.fingerprint(),
            signer.person()
        );
        return Err(invalid(&message));
    }
    // An approval that ends earlier could fail the run while it waits for other people, a freeze or the hours of applies.
    let expires_at = run.plan.as_ref().map(|plan| plan.expires_at);
    let lasts = Statement::parse(&signed.statement).is_ok_and(|statement| Some(statement.expires_at) >= expires_at);
    if let (false, Some(expires_at)) = (lasts, expires_at) {
        return Err(invalid(&format!("the signed approval must stay valid until the plan expires at {expires_at}")));
    }
    Ok(Some(signer.fingerprint().to_owned()))
}

/// The write that stores the signed approval, in the transaction of its decision. `None` if it needs no signature.
pub(crate) async fn write(
    store: &dyn Store,
    run: &RunId,
    decision: &DecisionRecord,
    signed: Option<&SignedApproval>,
) -> Result<Option<Write>, Error> {
    let (Some(_), Some(signed), Some(person)) = (&decision.signed_with, signed, decision.by.person()) else {
        return Ok(None);
    };
    let mut item = Item::new(signed_approval_key(run, person), rows::write("a signed approval", signed)?);
    item.version = store.get(&item.key).await?.map_or(0, |found| found.version);
    Ok(Some(Write::Put(item)))
}

/// The signed approvals of an approved run. `None` if it needs none.
pub(crate) async fn load(store: &dyn Store, run: &Run) -> Result<Option<Vec<SignedApproval>>, Error> {
    if run.approvers().is_none() {
        return Ok(None);
    }
    let decisions = run.agreements.iter().map(|one| &one.decision).chain(&run.decision);
    // The runner reads no more, and no list requires more.
    let people = decisions.filter_map(|decision| decision.by.person()).take(SIGNATURES);
    let keys: Vec<_> = people.map(|person| signed_approval_key(&run.id, person)).collect();
    let stored = store.get_all(&keys).await?;
    Ok(Some(stored.iter().flatten().map(rows::read).collect::<Result<_, _>>()?))
}

/// Why the runner would refuse to apply the run with these approvals, if so.
pub(crate) fn problem(run: &Run, approvals: &[SignedApproval], now: Timestamp) -> Option<String> {
    let (listed, expected) = (run.approvers()?, plan_of(run)?);
    match Approvers::of_summary(listed) {
        Ok(approvers) => approvers.enough(approvals, &expected, now).err().map(|error| error.to_string()),
        Err(error) => Some(error.to_string()),
    }
}
