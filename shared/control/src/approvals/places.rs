//! Reads where people can decide. This is advice: the lists can lag, and each decision is checked when it arrives.

use std::collections::BTreeSet;

use plangate_base::ids::Person;
use plangate_base::time::Timestamp;
use plangate_records::config::DocumentKind;
use plangate_records::config::principal::PrincipalSpec;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Actor, Run};
use plangate_wire::{ApproversAnswer, DecisionPlace, DecisionSettings, RunApprover};

use super::candidates::{awaited, specs};
use crate::access::{Caller, first_administrator};
use crate::documents::find_workspace;
use crate::error::Error;
use crate::ports::store::Store;

/// Who can approve `run`, and where. Showing that to a caller requires `read` in the workspace.
///
/// # Errors
/// The table does not answer.
pub async fn find(
    store: &dyn Store,
    settings: &DecisionSettings<'_>,
    run: &Run,
    now: Timestamp,
) -> Result<ApproversAnswer, Error> {
    if run.status != Status::AwaitingApproval {
        return Ok(ApproversAnswer::default());
    }
    let principals: Vec<PrincipalSpec> = specs(store, DocumentKind::Principal).await?;
    let workspace = find_workspace(store, &run.workspace).await?;
    let administrator = first_administrator()?;

    let approver = |person: Person| {
        let own = principals.iter().filter(|one| one.person == person && !one.bot);
        let mut places = BTreeSet::from_iter(own.flat_map(|one| settings.places(run, workspace.as_ref(), one)));
        // That role needs no principal.
        places.extend((person == administrator).then_some(DecisionPlace::Cli));
        RunApprover { person, places: places.into_iter().collect() }
    };
    Ok(ApproversAnswer { approvers: awaited(store, run, now).await?.into_iter().map(approver).collect() })
}

/// Whether the person has an IAM role, which the CLI needs.
///
/// # Errors
/// The table does not answer.
pub async fn has_cli(store: &dyn Store, caller: &Caller) -> Result<bool, Error> {
    if matches!(caller.actor(), Actor::Person { .. }) {
        return Ok(true);
    }
    let principals: Vec<PrincipalSpec> = specs(store, DocumentKind::Principal).await?;
    Ok(principals.iter().any(|one| one.person == *caller.person() && !one.iam.is_empty()))
}
