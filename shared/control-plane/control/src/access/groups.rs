//! The grants that people have as members of groups.

use std::collections::BTreeSet;

use plangate_base::ids::{DocumentId, Person};
use plangate_records::settings::grant::GrantSpec;

use crate::documents;
use crate::error::Error;
use crate::ports::store::Store;
use crate::table::keys::GROUP_GRANTS;
use crate::table::rows;

/// The grants of all groups, read consistently.
pub(crate) async fn all_grants(store: &dyn Store) -> Result<Vec<GrantSpec>, Error> {
    let items = store.partition(GROUP_GRANTS, "", usize::MAX).await?;
    Ok(items.iter().map(rows::read).collect::<Result<_, _>>()?)
}

/// The grants of the groups of a person, read consistently.
pub(crate) async fn grants_of(store: &dyn Store, person: &Person) -> Result<Vec<GrantSpec>, Error> {
    let mut grants = all_grants(store).await?;
    let groups = documents::groups_in(store, &grants).await?;
    let own: BTreeSet<&DocumentId> =
        groups.iter().filter(|(_, one)| one.members.contains(person)).map(|(id, _)| id).collect();
    grants.retain(|grant| grant.group.as_ref().is_some_and(|group| own.contains(group)));
    Ok(grants)
}
