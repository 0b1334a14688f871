//! Finding the person whom another system knows under some name, and the Slack users of a person.

use std::collections::BTreeMap;

use plangate_base::ids::{Person, WorkspaceId};
use plangate_base::time::Timestamp;
use plangate_records::settings::DocumentKind;
use plangate_records::settings::grant::Action;
use plangate_records::settings::principal::{PrincipalSpec, SlackMatch};

use crate::access::{first_administrator, person_may};
use crate::documents::{Pages, parse_spec};
use crate::error::Error;
use crate::ports::store::Store;

/// The most pages of principals that are considered.
const PAGES: usize = 20;

/// The person whose principal has this name. A principal also has the id of its document, and the names of its sessions in IAM
/// Identity Center, with and without their domain. `None` if there is no such person, if it is a bot, or if several persons have the name.
pub async fn person_named(store: &dyn Store, name: &Person) -> Result<Option<Person>, Error> {
    let mut others: Vec<Person> = Vec::new();
    let mut principals = Pages::of(DocumentKind::Principal);
    for _ in 0..PAGES {
        for document in principals.next(store).await? {
            let principal: PrincipalSpec = parse_spec("a principal", document.spec)?;
            if principal.person == *name {
                return Ok((!principal.bot).then_some(principal.person));
            }
            let mut sessions = principal.iam.iter().filter_map(|iam| iam.session.as_deref());
            let is_other = document.id == name.as_str() || sessions.any(|session| is_name_of(session, name));
            if is_other && !principal.bot && !others.contains(&principal.person) {
                others.push(principal.person);
            }
        }
    }
    Ok(if others.len() == 1 { others.pop() } else { None })
}

/// The people and bots with a principal, each with whether it is a bot.
pub(crate) async fn all(store: &dyn Store) -> Result<BTreeMap<Person, bool>, Error> {
    let mut found = BTreeMap::from([(first_administrator()?, false)]);
    let mut principals = Pages::of(DocumentKind::Principal);
    for _ in 0..PAGES {
        for document in principals.next(store).await? {
            let principal: PrincipalSpec = parse_spec("a principal", document.spec)?;
            found.insert(principal.person, principal.bot);
        }
    }
    Ok(found)
}

/// The Slack users of a person, if the person may read this workspace at `now`.
pub async fn slack_users(
    store: &dyn Store,
    person: &Person,
    workspace: &WorkspaceId,
    now: Timestamp,
) -> Result<Vec<SlackMatch>, Error> {
    let mut users = Vec::new();
    if !person_may(store, person, Action::Read, workspace, now).await? {
        return Ok(users);
    }
    let mut principals = Pages::of(DocumentKind::Principal);
    for _ in 0..PAGES {
        for document in principals.next(store).await? {
            let principal: PrincipalSpec = parse_spec("a principal", document.spec)?;
            if principal.person == *person {
                users.extend(principal.slack);
            }
        }
    }
    Ok(users)
}

fn is_name_of(session: &str, name: &Person) -> bool {
    let local = session.split_once('@').map_or(session, |(local, _)| local);
    [session, local].iter().any(|session| session.eq_ignore_ascii_case(name.as_str()))
}
