//! Who could approve a run. The lists that this reads can lag, so it never decides that an approval counts.

use std::collections::{BTreeMap, BTreeSet};

use plangate_api::Document;
use plangate_base::ids::{DocumentId, Person, WorkspaceId};
use plangate_base::time::Timestamp;
use plangate_records::failure::FailureReason;
use plangate_records::protocol::receipt::PhaseFailure;
use plangate_records::run::approval_rights::{ApprovalRights, Approver};
use plangate_records::run::approvers::{in_words, missing};
use plangate_records::run::{Agreement, DecisionRecord, Run, failure};
use plangate_records::settings::DocumentKind;
use plangate_records::settings::grant::{Action, GrantSpec};
use plangate_records::settings::group::GroupSpec;
use plangate_records::settings::principal::PrincipalSpec;
use plangate_records::settings::workspace::WorkspaceSpec;
use serde::de::DeserializeOwned;

use crate::access::first_administrator;
use crate::documents::{self, StoredDocument, parse_spec, view};
use crate::error::Error;
use crate::ports::store::Store;
use crate::table::keys::{config_key, config_list};
use crate::table::rows;

/// The people with a principal, without bots, and the grants that have not ended.
#[derive(Debug)]
pub struct Candidates {
    people: BTreeSet<Person>,
    /// Those of them with an IAM role.
    with_role: BTreeSet<Person>,
    pub(super) principals: Vec<PrincipalSpec>,
    grants: Vec<GrantSpec>,
    groups: BTreeMap<DocumentId, GroupSpec>,
}

impl Candidates {
    /// Reads the grants that allow approvals at `now`.
    pub async fn load(store: &dyn Store, now: Timestamp) -> Result<Self, Error> {
        let mut grants: Vec<GrantSpec> = specs(store, DocumentKind::Grant).await?;
        // The groups of other grants are not read.
        grants.retain(|grant| !grant.has_ended(now) && grant.actions.contains(&Action::Approve));
        let groups = documents::groups_in(store, &grants).await?;
        Self::with(store, grants, groups, now).await
    }

    /// The same for other grants and groups than those that are stored.
    pub(crate) async fn with(
        store: &dyn Store,
        mut grants: Vec<GrantSpec>,
        groups: BTreeMap<DocumentId, GroupSpec>,
        now: Timestamp,
    ) -> Result<Self, Error> {
        let principals: Vec<PrincipalSpec> = specs(store, DocumentKind::Principal).await?;
        let humans = || principals.iter().filter(|one| !one.bot);
        let mut people: BTreeSet<Person> = humans().map(|one| one.person.clone()).collect();
        let mut with_role: BTreeSet<Person> =
            humans().filter(|one| !one.iam.is_empty()).map(|one| one.person.clone()).collect();
        people.insert(first_administrator()?);
        with_role.insert(first_administrator()?);
        grants.retain(|grant| !grant.has_ended(now));
        Ok(Self { people, with_role, principals, grants, groups })
    }

    /// Whether every person can use the CLI.
    pub fn all_have_roles(&self) -> bool {
        self.people == self.with_role
    }

    /// The people with a grant for `action` in a workspace.
    pub(crate) fn granted(&self, action: Action, workspace: &WorkspaceId, namespace: &str) -> BTreeSet<Person> {
        let grants = self.grants.iter().filter(|grant| grant.allows_on(action, workspace, namespace));
        let named = grants.flat_map(|grant| grant.people(|id| self.groups.get(id)));
        named.filter(|person| self.people.contains(*person)).cloned().collect()
    }

    /// Whether a person is a member of a group.
    pub(crate) fn is_member(&self, person: &Person, group: &DocumentId) -> bool {
        self.groups.get(group).is_some_and(|group| group.members.contains(person))
    }

    /// The people with a grant for `approve` in a workspace.
    pub async fn of(&self, store: &dyn Store, workspace: &WorkspaceId) -> Result<BTreeSet<Person>, Error> {
        let document = documents::get(store, DocumentKind::Workspace, workspace.as_str()).await?;
        Ok(self.granted(Action::Approve, workspace, namespace_of(document.as_ref())))
    }

    /// The same for the workspace of a run, each with those of their groups that the run asks for.
    pub async fn with_groups(&self, store: &dyn Store, run: &Run) -> Result<Vec<(Person, Vec<DocumentId>)>, Error> {
        let people = self.of(store, &run.workspace).await?;
        Ok(Groups::load(store, run).await?.of_each(people))
    }
}

fn namespace_of(workspace: Option<&Document>) -> &str {
    workspace.map_or("", |workspace| &workspace.namespace)
}

/// A corrupt document is left out, because it must not stop the runs of other people.
pub(super) async fn specs<T: DeserializeOwned>(store: &dyn Store, kind: DocumentKind) -> Result<Vec<T>, Error> {
    let items = store.list(&config_list(kind), None, false, usize::MAX).await?;
    Ok(items.iter().filter_map(|item| serde_json::from_value(view(item).ok()?.spec).ok()).collect())
}

/// The groups that the policy of a run asks for.
pub(super) struct Groups(Vec<(DocumentId, GroupSpec)>);

impl Groups {
    pub(super) async fn load(store: &dyn Store, run: &Run) -> Result<Self, Error> {
        let ids: Vec<DocumentId> = run.required_approvals.iter().filter_map(|one| one.group.clone()).collect();
        if ids.is_empty() {
            return Ok(Self(Vec::new()));
        }
        let keys: Vec<_> = ids.iter().map(|id| config_key(DocumentKind::Group, id.as_str())).collect();
        let mut groups = Vec::new();
        for (id, item) in ids.into_iter().zip(store.get_all(&keys).await?) {
            let Some(item) = item else { continue };
            let stored: StoredDocument = rows::read(&item)?;
            groups.push((id, parse_spec("a group", stored.spec)?));
        }
        Ok(Self(groups))
    }

    /// The groups of a person.
    pub(super) fn of(&self, person: &Person) -> Vec<DocumentId> {
        self.0.iter().filter(|(_, group)| group.members.contains(person)).map(|(id, _)| id.clone()).collect()
    }

    /// An approval with the groups of its person.
    pub(super) fn with(&self, decision: &DecisionRecord) -> Agreement {
        Agreement {
            decision: decision.clone(),
            groups: decision.by.person().map_or(Vec::new(), |person| self.of(person)),
        }
    }

    fn of_each(&self, people: BTreeSet<Person>) -> Vec<(Person, Vec<DocumentId>)> {
        people.into_iter().map(|person| (person.clone(), self.of(&person))).collect()
    }
}

/// The rights to approve a run, and the people with a grant for it, each with those of their groups that the run asks for.
async fn of_run<'a>(
    store: &dyn Store,
    run: &'a Run,
    now: Timestamp,
) -> Result<(ApprovalRights<'a>, Vec<(Person, Vec<DocumentId>)>), Error> {
    let candidates = Candidates::load(store, now).await?;
    let document = documents::get(store, DocumentKind::Workspace, run.workspace.as_str()).await?;
    let granted = candidates.granted(Action::Approve, &run.workspace, namespace_of(document.as_ref()));
    let people = Groups::load(store, run).await?.of_each(granted);
    let workspace: Option<WorkspaceSpec> = document.and_then(|document| serde_json::from_value(document.spec).ok());
    Ok((ApprovalRights::of(run, workspace.as_ref()), people))
}

/// The approvers that a run still needs, sorted. Showing them to a caller requires `read` in the workspace.
pub async fn awaited(store: &dyn Store, run: &Run, now: Timestamp) -> Result<Vec<Person>, Error> {
    let (rights, mut people) = of_run(store, run, now).await?;
    people.retain(|(person, groups)| rights.awaits(Approver::human(person), groups));
    Ok(people.into_iter().map(|(person, _)| person).collect())
}

/// Whether the run would be approved if everybody agreed.
pub(crate) async fn can_be_approved(store: &dyn Store, run: &Run, now: Timestamp) -> Result<bool, Error> {
    let (rights, people) = of_run(store, run, now).await?;
    Ok(rights.are_enough(&people))
}

/// The failure of a run that cannot be approved.
pub(crate) fn shortage(run: &Run) -> PhaseFailure {
    let needed = missing(&run.required_approvals, std::iter::empty());
    let needed = if needed.is_empty() { String::new() } else { format!(" and needs {}", in_words(&needed)) };
    let right = if run.approvers().is_some() { "approve and sign" } else { "approve" };
    let detail =
        format!("too few people are allowed to {right} this run, which was proposed by {}{needed}", run.proposer);
    failure(FailureReason::NoApprover, detail)
}
