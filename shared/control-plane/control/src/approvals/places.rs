//! Reads where people can decide. This is advice: the lists can lag, and each decision is checked when it arrives.

use std::collections::BTreeSet;

use plangate_api::{ApproversAnswer, DecisionPlace, DecisionSettings, RunApprover};
use plangate_base::ids::{DocumentId, Person};
use plangate_base::time::Timestamp;
use plangate_records::run::approval_rights::{ApprovalRights, Approver};
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Actor, Run};
use plangate_records::settings::DocumentKind;
use plangate_records::settings::principal::PrincipalSpec;
use plangate_records::settings::workspace::WorkspaceSpec;

use super::candidates::{Candidates, specs};
use crate::access::{Caller, first_administrator};
use crate::documents::find_workspace;
use crate::error::Error;
use crate::ports::store::Store;

/// Who can approve `run`, and where. Showing that to a caller requires `read` in the workspace.
pub async fn find(
    store: &dyn Store,
    settings: &DecisionSettings<'_>,
    run: &Run,
    now: Timestamp,
) -> Result<ApproversAnswer, Error> {
    if run.status != Status::AwaitingApproval {
        return Ok(ApproversAnswer::default());
    }
    let candidates = Candidates::load(store, now).await?;
    let workspace = find_workspace(store, &run.workspace).await?;
    of_people(&candidates, settings, run, workspace.as_ref(), candidates.with_groups(store, run).await?)
}

/// The same among `people`, who have the permission. Each comes with their groups.
pub fn of_people(
    candidates: &Candidates,
    settings: &DecisionSettings<'_>,
    run: &Run,
    workspace: Option<&WorkspaceSpec>,
    people: Vec<(Person, Vec<DocumentId>)>,
) -> Result<ApproversAnswer, Error> {
    let administrator = first_administrator()?;
    let rights = ApprovalRights::of(run, workspace);
    let awaited = people.into_iter().filter(|(person, groups)| rights.awaits(Approver::human(person), groups));

    let approvers = awaited.map(|(person, _)| {
        let own = candidates.principals.iter().filter(|one| one.person == person && !one.bot);
        let mut places = BTreeSet::from_iter(own.flat_map(|one| settings.places(run, workspace, one)));
        // That role needs no principal.
        places.extend((person == administrator).then_some(DecisionPlace::Cli));
        RunApprover { person, places: places.into_iter().collect() }
    });
    Ok(ApproversAnswer { approvers: approvers.collect() })
}

/// Whether the person has an IAM role, which the CLI needs.
pub async fn has_cli(store: &dyn Store, caller: &Caller) -> Result<bool, Error> {
    if matches!(caller.actor(), Actor::Person { .. }) {
        return Ok(true);
    }
    let principals: Vec<PrincipalSpec> = specs(store, DocumentKind::Principal).await?;
    Ok(principals.iter().any(|one| one.person == *caller.person() && !one.iam.is_empty()))
}
