//! Warnings about grants that give more than people expect, or nothing.

use std::collections::BTreeSet;

use plangate_api::Document;
use plangate_base::display::list_some;
use plangate_base::ids::Person;
use plangate_base::time::Timestamp;
use plangate_records::settings::DocumentKind;
use plangate_records::settings::grant::{Action, GrantSpec};
use plangate_records::settings::group::GroupSpec;
use plangate_records::settings::principal::{IamMatch, PrincipalSpec, SINGLE_SIGN_ON};
use serde::de::DeserializeOwned;
use serde_json::Value;

use crate::access::namespaces;
use crate::access::{first_administrator, grants_of};
use crate::documents;
use crate::error::Error;
use crate::ports::store::Store;

/// The warnings about a grant, or about the grants of a principal.
pub async fn warnings(store: &dyn Store, document: &Document, now: Timestamp) -> Result<Vec<String>, Error> {
    match document.kind {
        DocumentKind::Grant => match spec_of(document.spec.clone()) {
            Some(grant) => of_grant(store, &grant, now).await,
            None => Ok(Vec::new()),
        },
        DocumentKind::Principal => {
            let Some(principal) = spec_of::<PrincipalSpec>(document.spec.clone()) else { return Ok(Vec::new()) };
            let mut warnings = shared_roles(&principal);
            if !principal.bot {
                return Ok(warnings);
            }
            let grants = grants_of(store, &principal.person, now).await?;
            let administers = grants.iter().any(|grant| grant.spec.actions.contains(&Action::Administer));
            warnings.extend(administers.then(|| bot_administers(&principal.person)));
            Ok(warnings)
        }
        DocumentKind::Workspace | DocumentKind::Policy | DocumentKind::Group | DocumentKind::Profile => Ok(Vec::new()),
    }
}

async fn of_grant(store: &dyn Store, grant: &GrantSpec, now: Timestamp) -> Result<Vec<String>, Error> {
    if let Some(until) = grant.until
        && grant.has_ended(now)
    {
        return Ok(vec![format!("the grant expired at {until} and gives no permissions")]);
    }
    let mut warnings = Vec::new();
    if let Some(person) = &grant.person
        && grant.actions.contains(&Action::Administer)
        && is_bot(store, person).await?
    {
        warnings.push(bot_administers(person));
    }
    match &grant.limits {
        Some(limits) if limits.profiles.is_empty() && limits.kinds.contains(&DocumentKind::Workspace) => {
            warnings.push(format!(
                "{} can choose any policy, approvers and roles for the workspaces under this grant; to restrict \
                 that, list `profiles` in `limits`",
                grant.holder()
            ));
        }
        Some(_) => {}
        None => {
            for namespace in &grant.namespaces {
                if namespaces::size(store, namespace).await? == 0 {
                    warnings.push(format!("no workspace is in the namespace `{namespace}` yet"));
                }
            }
        }
    }
    Ok(warnings)
}

fn shared_roles(principal: &PrincipalSpec) -> Vec<String> {
    let shared = principal.iam.iter().filter(|iam| iam.role.starts_with(SINGLE_SIGN_ON) && iam.session.is_none());
    let warning = |IamMatch { role, .. }: &IamMatch| {
        format!(
            "anyone who uses the role `{role}` and has no principal of their own acts as `{}`, also in the audit \
             log; add the person's user name as `session`",
            principal.person
        )
    };
    shared.map(warning).collect()
}

/// The people that have a principal, to find misspelt names.
#[derive(Debug, Default)]
pub struct KnownPeople(BTreeSet<Person>);

impl KnownPeople {
    /// Reads the principals if one of these kinds of documents names people.
    pub async fn load(store: &dyn Store, kinds: &[DocumentKind]) -> Result<Self, Error> {
        if !kinds.iter().any(|kind| matches!(kind, DocumentKind::Grant | DocumentKind::Group)) {
            return Ok(Self::default());
        }
        Self::all(store).await
    }

    pub(crate) async fn all(store: &dyn Store) -> Result<Self, Error> {
        let principals = documents::all(store, DocumentKind::Principal).await?;
        let people = principals.into_iter().filter_map(|one| Some(spec_of::<PrincipalSpec>(one.spec)?.person));
        Ok(Self(people.chain([first_administrator()?]).collect()))
    }

    pub(crate) fn has(&self, person: &Person) -> bool {
        self.0.contains(person)
    }

    /// The warning about a grant or a group that names people without a principal.
    pub fn warning(&self, document: &Document) -> Option<String> {
        let people = match document.kind {
            DocumentKind::Grant => Vec::from_iter(spec_of::<GrantSpec>(document.spec.clone())?.person),
            DocumentKind::Group => spec_of::<GroupSpec>(document.spec.clone())?.members,
            _ => return None,
        };
        self.unknown(people)
            .map(|names| format!("no principal exists for {names}; check the spelling, or add the principal"))
    }

    /// Those of `people` that have no principal, in words.
    pub(crate) fn unknown(&self, mut people: Vec<Person>) -> Option<String> {
        const NAMED: usize = 10;
        people.retain(|person| !self.has(person));
        (!people.is_empty()).then(|| list_some(people.iter().map(|person| format!("`{person}`")), NAMED))
    }
}

fn bot_administers(person: &Person) -> String {
    format!(
        "`{person}` is a bot, and `administer` lets it change who can approve; grant it `configure` with `limits` instead"
    )
}

async fn is_bot(store: &dyn Store, person: &Person) -> Result<bool, Error> {
    let principals = documents::all(store, DocumentKind::Principal).await?;
    let mut specs = principals.into_iter().filter_map(|document| spec_of::<PrincipalSpec>(document.spec));
    Ok(specs.any(|found| found.bot && found.person == *person))
}

/// The spec, unless it is corrupt, which has other consequences.
fn spec_of<T: DeserializeOwned>(spec: Value) -> Option<T> {
    serde_json::from_value(spec).ok()
}
