//! Who can accept changes of the configuration, and who could have done so before.
//!
//! One person may remove another administrator, because that loosens nothing. So that this person cannot loosen control alone
//! afterwards, the control plane remembers former administrators.

use std::collections::{BTreeMap, BTreeSet};

use plangate_base::ids::{Person, WorkspaceId};
use plangate_base::time::Timestamp;
use plangate_records::run::Actor;
use plangate_records::settings::DocumentKind;
use plangate_records::settings::grant::{Action, GrantSpec, Scope, Star};
use plangate_records::settings::principal::PrincipalSpec;
use serde::{Deserialize, Serialize};

use crate::documents::{self, StoredDocument, parse_spec};
use crate::error::Error;
use crate::ports::store::{Item, Store, Write};
use crate::settings::document_write::ConfigurationRules;
use crate::table::keys::{ADMINISTRATORS, administrator_key, grants_partition};
use crate::table::rows;

/// What a change of a document concerns: a workspace with its namespace, or (`None`) all workspaces.
pub(crate) type Subject = Option<(WorkspaceId, String)>;

/// What somebody administers, or has administered.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Administered {
    everything: bool,
    workspaces: BTreeSet<WorkspaceId>,
    namespaces: BTreeSet<String>,
}

impl Administered {
    fn add(&mut self, grant: &GrantSpec) {
        for scope in &grant.workspaces {
            match scope {
                Scope::Everywhere(Star::Star) => self.everything = true,
                Scope::Workspace(id) => drop(self.workspaces.insert(id.clone())),
            }
        }
        self.namespaces.extend(grant.namespaces.iter().cloned());
    }

    fn merge(&mut self, other: &Self) {
        self.everything |= other.everything;
        self.workspaces.extend(other.workspaces.iter().cloned());
        self.namespaces.extend(other.namespaces.iter().cloned());
    }

    fn has(&self, subject: &Subject) -> bool {
        self.everything
            || subject.as_ref().is_some_and(|(workspace, namespace)| {
                self.workspaces.contains(workspace) || self.namespaces.contains(namespace)
            })
    }
}

/// The people with principals, and the grants with which they administer. Bots are not among them.
#[derive(Debug, Default)]
pub(crate) struct Administrators {
    people: BTreeSet<Person>,
    grants: Vec<GrantSpec>,
    former: BTreeMap<Person, Administered>,
}

impl Administrators {
    /// Reads the administrators of the present and of the past.
    pub(crate) async fn load(store: &dyn Store) -> Result<Self, Error> {
        let mut found = Self::default();
        for document in documents::all(store, DocumentKind::Principal).await? {
            let principal: PrincipalSpec = parse_spec("a principal", document.spec)?;
            found.people.extend((!principal.bot).then_some(principal.person));
        }
        for document in documents::all(store, DocumentKind::Grant).await? {
            let grant: GrantSpec = parse_spec("a grant", document.spec)?;
            let is_known = grant.person.as_ref().is_some_and(|person| found.people.contains(person));
            let administers = grant.actions.contains(&Action::Administer) && is_known;
            found.grants.extend(administers.then_some(grant));
        }
        for item in store.partition(ADMINISTRATORS, "", usize::MAX).await? {
            let corrupt = |error| Error::RecordInvalid { what: "a person", error: format!("{error}") };
            found.former.insert(item.key.sk.parse().map_err(corrupt)?, rows::read(&item)?);
        }
        Ok(found)
    }

    /// Whether a person has a principal.
    pub(crate) fn knows(&self, person: &Person) -> bool {
        self.people.contains(person)
    }

    /// An administrator, if there is one.
    pub(crate) fn any(&self) -> Option<&Person> {
        self.grants.first()?.person.as_ref()
    }

    /// Whether somebody else has ended all rights of this administrator.
    pub(crate) fn has_removed(&self, person: &Person, now: Timestamp) -> bool {
        let administers = |grant: &GrantSpec| grant.person.as_ref() == Some(person) && !grant.has_ended(now);
        self.former.contains_key(person) && !self.grants.iter().any(administers)
    }

    /// The people who may change all `subjects` at `now`.
    pub(crate) fn of(&self, subjects: &[Subject], now: Timestamp) -> BTreeSet<&Person> {
        let valid = administered(self.grants.iter().filter(|grant| !grant.has_ended(now)));
        valid.into_iter().filter(|(_, has)| subjects.iter().all(|one| has.has(one))).map(|(person, _)| person).collect()
    }

    /// The people who may change any of `subjects`, or could do so at some time.
    pub(crate) fn ever(&self, subjects: &[Subject]) -> BTreeSet<&Person> {
        let has_any = |has: &Administered| subjects.iter().any(|one| has.has(one));
        let present = administered(self.grants.iter()).into_iter().filter(|(_, has)| has_any(has));
        let former = self.former.iter().filter(|(_, has)| has_any(has));
        present.map(|(person, _)| person).chain(former.map(|(person, _)| person)).collect()
    }
}

/// What each person administers with these grants.
fn administered<'a>(grants: impl Iterator<Item = &'a GrantSpec>) -> BTreeMap<&'a Person, Administered> {
    let mut administered: BTreeMap<&Person, Administered> = BTreeMap::new();
    for (person, grant) in grants.filter_map(|grant| Some((grant.person.as_ref()?, grant))) {
        administered.entry(person).or_default().add(grant);
    }
    administered
}

/// The writes that remember an administrator, if changing `before` to `after` can end this person's rights. The only administrator who gives
/// up the own rights is not remembered, and neither is anybody as long as one person may loosen control.
pub(crate) async fn writes(
    store: &dyn Store,
    rules: &ConfigurationRules,
    writer: &Actor,
    before: Option<&StoredDocument>,
    after: Option<&StoredDocument>,
) -> Result<Vec<Write>, Error> {
    if !rules.second_person {
        return Ok(Vec::new());
    }
    let Some(before) = before else { return Ok(Vec::new()) };
    let mut ending: BTreeMap<Person, Administered> = BTreeMap::new();
    let mut add = |grant: GrantSpec| {
        if let Some(person) = &grant.person
            && grant.actions.contains(&Action::Administer)
        {
            ending.entry(person.clone()).or_default().add(&grant);
        }
    };
    let mut loaded = None;
    match before.kind {
        DocumentKind::Grant => add(parse_spec("a grant", before.spec.clone())?),
        DocumentKind::Principal => {
            let principal: PrincipalSpec = parse_spec("a principal", before.spec.clone())?;
            for item in store.partition(&grants_partition(&principal.person), "", usize::MAX).await? {
                add(rows::read(&item)?);
            }
        }
        // A deleted workspace can come back in another namespace.
        DocumentKind::Workspace if after.is_none_or(|after| after.namespace != before.namespace) => {
            let administrators = loaded.insert(Administrators::load(store).await?);
            let workspace = before.id.parse().map(Scope::Workspace).into_iter().collect::<Vec<_>>();
            for grant in administrators.grants.iter().filter(|grant| grant.namespaces.contains(&before.namespace)) {
                add(GrantSpec { workspaces: workspace.clone(), namespaces: Vec::new(), ..grant.clone() });
            }
        }
        _ => {}
    }
    if ending.is_empty() {
        return Ok(Vec::new());
    }
    let administrators = match loaded {
        Some(administrators) => administrators,
        None => Administrators::load(store).await?,
    };
    let mut writes = Vec::new();
    for (person, administered) in ending {
        let is_only_one = administrators.grants.iter().all(|grant| grant.person.as_ref() == Some(&person));
        if is_only_one && writer.person() == Some(&person) || !administrators.knows(&person) {
            continue;
        }
        let item = store.get(&administrator_key(&person)).await?;
        let former: Administered = item.as_ref().map(rows::read).transpose()?.unwrap_or_default();
        let mut all = former.clone();
        all.merge(&administered);
        if all != former {
            let mut changed = Item::new(administrator_key(&person), rows::write("an administrator", &all)?);
            changed.version = item.map_or(0, |item| item.version);
            writes.push(Write::Put(changed));
        }
    }
    Ok(writes)
}
