//! Who could approve a run. The lists that this reads can lag, so it never decides that an approval counts.

use std::collections::{BTreeMap, BTreeSet};

use plangate_base::ids::{DocumentId, Person, WorkspaceId};
use plangate_base::time::Timestamp;
use plangate_records::config::DocumentKind;
use plangate_records::config::grant::{Action, GrantSpec};
use plangate_records::config::group::GroupSpec;
use plangate_records::config::principal::PrincipalSpec;
use plangate_records::failure::FailureReason;
use plangate_records::protocol::receipt::PhaseFailure;
use plangate_records::run::approvers::{in_words, missing};
use plangate_records::run::{Run, failure};
use serde::de::DeserializeOwned;

use crate::access::first_administrator;
use crate::approvals::agreements::Groups;
use crate::documents::{self, view};
use crate::error::Error;
use crate::ports::store::Store;
use crate::table::keys::config_list;

/// The people with a principal, without bots, and the grants that allow approvals.
#[derive(Debug)]
pub struct Candidates {
    people: BTreeSet<Person>,
    grants: Vec<GrantSpec>,
    groups: BTreeMap<DocumentId, GroupSpec>,
}

impl Candidates {
    /// Reads the grants that hold at `now`.
    ///
    /// # Errors
    /// The table does not answer.
    pub async fn load(store: &dyn Store, now: Timestamp) -> Result<Self, Error> {
        let principals: Vec<PrincipalSpec> = specs(store, DocumentKind::Principal).await?;
        let mut people: BTreeSet<Person> =
            principals.into_iter().filter(|one| !one.bot).map(|one| one.person).collect();
        people.insert(first_administrator()?);
        let mut grants: Vec<GrantSpec> = specs(store, DocumentKind::Grant).await?;
        grants.retain(|grant| !grant.has_ended(now) && grant.actions.contains(&Action::Approve));
        let groups = documents::groups_in(store, &grants).await?;
        Ok(Self { people, grants, groups })
    }

    /// The people who may approve in a workspace.
    ///
    /// # Errors
    /// The table does not answer.
    pub async fn of(&self, store: &dyn Store, workspace: &WorkspaceId) -> Result<BTreeSet<Person>, Error> {
        let document = documents::get(store, DocumentKind::Workspace, workspace.as_str()).await?;
        let namespace = document.map(|document| document.namespace).unwrap_or_default();
        let grants = self.grants.iter().filter(|grant| grant.allows_on(Action::Approve, workspace, &namespace));
        let named = grants.flat_map(|grant| grant.people(|id| self.groups.get(id)));
        Ok(named.filter(|person| self.people.contains(*person)).cloned().collect())
    }
}

/// A corrupt document is left out, because it must not stop the runs of other people.
async fn specs<T: DeserializeOwned>(store: &dyn Store, kind: DocumentKind) -> Result<Vec<T>, Error> {
    let items = store.list(&config_list(kind), None, false, usize::MAX).await?;
    Ok(items.iter().filter_map(|item| serde_json::from_value(view(item).ok()?.spec).ok()).collect())
}

/// Whether the run would be approved if everybody agreed.
pub(crate) async fn can_be_approved(store: &dyn Store, run: &Run, now: Timestamp) -> Result<bool, Error> {
    let mut people = Candidates::load(store, now).await?.of(store, &run.workspace).await?;
    let distinct = run.excludes_proposers();
    let signers = run.approvers().map(|listed| listed.people());
    people.retain(|person| {
        !(distinct && run.proposer.includes(person)) && signers.as_ref().is_none_or(|all| all.contains(person))
    });
    let groups = Groups::load(store, run).await?;
    let people: Vec<_> = people.iter().map(|person| (person, groups.of(person))).collect();
    let missing = missing(&run.required_approvals, people.iter().map(|(person, groups)| (*person, groups.as_slice())));
    Ok(!people.is_empty() && missing.is_empty())
}

/// The failure of a run that cannot be approved.
pub(crate) fn shortage(run: &Run) -> PhaseFailure {
    let needed = missing(&run.required_approvals, std::iter::empty());
    let needed = if needed.is_empty() { String::new() } else { format!(" and needs {}", in_words(&needed)) };
    let right = if run.approvers().is_some() { "approve and sign" } else { "approve" };
    let detail = format!("too few people may {right} this run, which was proposed by {}{needed}", run.proposer);
    failure(FailureReason::NoApprover, detail)
}
