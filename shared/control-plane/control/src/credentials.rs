//! Which of plangate's credentials Slack, GitHub or GitLab refuse at present.

use std::collections::{BTreeMap, BTreeSet};

use plangate_api::RefusedCredential;
use plangate_base::ids::WorkspaceId;
use plangate_base::purpose::RepositoryName;
use plangate_base::time::Timestamp;
use plangate_records::audit::measure::{Measurement, Metric};
use serde::{Deserialize, Serialize};

use crate::error::Error;
use crate::ports::store::{Item, Key, Store, Write};
use crate::table::keys::{forge_credentials_key, slack_credential_key};
use crate::table::metered::emit;
use crate::table::retry::{Attempt, commit};
use crate::table::rows;

/// What plangate calls with a credential.
#[derive(Debug, Clone, Copy)]
pub enum Service<'a> {
    /// Slack, for all workspaces.
    Slack,
    /// A repository on GitHub or GitLab.
    Repository(&'a RepositoryName),
}

impl Service<'_> {
    fn key(self) -> Key {
        match self {
            Self::Slack => slack_credential_key(),
            Self::Repository(_) => forge_credentials_key(),
        }
    }

    fn name(self) -> String {
        match self {
            Self::Slack => "Slack".to_owned(),
            Self::Repository(name) => name.as_str().to_ascii_lowercase(),
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
struct StoredRefusal {
    credential: RefusedCredential,
    /// Who is told. Empty for all workspaces.
    workspaces: BTreeSet<WorkspaceId>,
}

type ByService = BTreeMap<String, StoredRefusal>;

/// A damaged item counts as empty: the next refused call writes it again.
fn parse(item: Option<&Item>) -> ByService {
    item.and_then(|item| rows::read(item).ok()).unwrap_or_default()
}

async fn update(store: &dyn Store, service: Service<'_>, change: impl Fn(&mut ByService)) -> Result<(), Error> {
    commit(store, &service.name(), async || {
        let item = store.get(&service.key()).await?;
        let before = parse(item.as_ref());
        let mut after = before.clone();
        change(&mut after);
        if after == before {
            return Ok(Attempt::Done(()));
        }

        let version = item.map_or(0, |item| item.version);
        let item = Item::new(service.key(), rows::write("refused credentials", &after)?);
        Ok(Attempt::Write(vec![Write::Put(Item { version, ..item })], ()))
    })
    .await
}

/// Records that `service` refused the credential with the error `code`, and raises the alarm.
pub async fn record_refused(
    store: &dyn Store,
    service: Service<'_>,
    code: &str,
    workspaces: &BTreeSet<WorkspaceId>,
    now: Timestamp,
) -> Result<(), Error> {
    emit(&Measurement::of(Metric::NotificationsFailed, 1.0));
    update(store, service, |all| {
        let since = all.get(&service.name()).map_or(now, |known| known.credential.since);
        let credential = RefusedCredential { service: service.name(), code: code.to_owned(), since };
        all.insert(service.name(), StoredRefusal { credential, workspaces: workspaces.clone() });
    })
    .await
}

/// Records that a call of `service` succeeded.
pub async fn record_accepted(store: &dyn Store, service: Service<'_>) -> Result<(), Error> {
    update(store, service, |all| drop(all.remove(&service.name()))).await
}

/// Returns the refusal of `service`, if its last call was refused.
pub async fn find_refused(store: &dyn Store, service: Service<'_>) -> Result<Option<RefusedCredential>, Error> {
    let mut all = parse(store.get(&service.key()).await?.as_ref());
    Ok(all.remove(&service.name()).map(|refusal| refusal.credential))
}

/// The refusals of all services.
pub(crate) struct RefusedCredentials(Vec<StoredRefusal>);

impl RefusedCredentials {
    pub(crate) async fn load(store: &dyn Store) -> Result<Self, Error> {
        let items = store.get_all(&[slack_credential_key(), forge_credentials_key()]).await?;
        Ok(Self(items.iter().flat_map(|item| parse(item.as_ref()).into_values()).collect()))
    }

    pub(crate) fn for_workspace(&self, workspace: &WorkspaceId) -> Vec<RefusedCredential> {
        let applies =
            |refusal: &&StoredRefusal| refusal.workspaces.is_empty() || refusal.workspaces.contains(workspace);
        self.0.iter().filter(applies).map(|refusal| refusal.credential.clone()).collect()
    }
}
