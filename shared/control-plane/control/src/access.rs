//! The identity and the permissions of a caller, from the configuration of plangate alone (`R45`, `R50`).

pub(crate) mod groups;
pub(crate) mod namespaces;

use std::collections::{BTreeMap, BTreeSet};

use futures_util::future::{try_join, try_join_all};
use plangate_api::ErrorCode;
use plangate_base::arn::Arn;
use plangate_base::ids::{Person, WorkspaceId};
use plangate_base::time::Timestamp;
use plangate_records::run::{Actor, Proposer};
use plangate_records::settings::DocumentKind;
use plangate_records::settings::grant::{Action, GrantSpec, Scope, Star};
use plangate_records::settings::principal::{GitHostMatch, IamMatch, OidcMatch, PrincipalSpec, SlackMatch};
use serde::{Deserialize, Serialize};

use crate::documents;
use crate::error::{Error, Refusal};
use crate::ports::store::{Item, Key, Store, Write};
use crate::table::keys::{
    forge_identity_key, former_forge_identity_key, former_oidc_identity_key, grant_key, grants_partition, identity_key,
    oidc_identity_key, slack_identity_key,
};
use crate::table::rows;

/// The IAM identity of a request: an assumed role, as API Gateway passes it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct CallerIdentity {
    /// The whole ARN.
    pub arn: String,
    pub account: String,
    /// The role's name.
    pub role: String,
    /// The session's name.
    pub session: String,
    /// The role's unique id, if API Gateway passes it.
    pub role_id: Option<String>,
}

impl CallerIdentity {
    /// Parses the ARN of an assumed role, and the `AROA...:session` that may come with it. IAM users are rejected, because
    /// they have long-lived keys (`R19`).
    pub fn parse(arn: &str, user_id: Option<&str>) -> Option<Self> {
        let Arn { partition, service, account, resource, .. } = Arn::parse(arn)?;
        let mut names = resource.splitn(3, '/');
        let (kind, role, session) = (names.next()?, names.next()?, names.next()?);
        if !partition.starts_with("aws") || service != "sts" || kind != "assumed-role" {
            return None;
        }
        let role_id = user_id.and_then(|id| id.split_once(':')).map(|(id, _)| id.to_owned());
        let (account, role, session) = (account.to_owned(), role.to_owned(), session.to_owned());
        Some(Self { arn: arn.to_owned(), account, role, session, role_id })
    }

    /// The keys under which configuration may name the identity: this session, or every session of the role.
    pub fn keys(&self) -> [Key; 2] {
        [Some(self.session.as_str()), None].map(|session| identity_key(&self.account, &self.role, session))
    }
}

/// A grant that has not ended, with the workspaces of its namespaces.
#[derive(Debug, Clone)]
pub(crate) struct HeldGrant {
    pub(crate) spec: GrantSpec,
    in_namespaces: BTreeSet<WorkspaceId>,
}

impl HeldGrant {
    /// Whether the grant allows `action` on `workspace`, or (`None`) on what belongs to no workspace.
    pub(crate) fn allows(&self, action: Action, workspace: Option<&WorkspaceId>) -> bool {
        let is_in_namespace = workspace.is_some_and(|workspace| self.in_namespaces.contains(workspace));
        self.spec.allows(action, workspace) || is_in_namespace && self.spec.has_action(action)
    }
}

/// A caller with a principal. Only [`identify`] and its relatives create one.
#[derive(Debug, Clone)]
pub struct Caller {
    person: Person,
    identity: String,
    actor: Actor,
    bot: bool,
    grants: Vec<HeldGrant>,
    administrator: bool,
    identified_at: Timestamp,
    on_behalf_of: Option<Person>,
    /// Where a merge of this bot is being proposed.
    merged_in: BTreeSet<WorkspaceId>,
}

impl Caller {
    fn new(person: Person, identity: String, actor: Actor, bot: bool, grants: Vec<HeldGrant>, now: Timestamp) -> Self {
        let merged_in = BTreeSet::new();
        Self {
            person,
            identity,
            actor,
            bot,
            grants,
            administrator: false,
            identified_at: now,
            on_behalf_of: None,
            merged_in,
        }
    }

    /// The person's name.
    pub const fn person(&self) -> &Person {
        &self.person
    }

    /// The identity of this request: the ARN of an assumed role, `slack:TEAM/USER`, `NUMBER@HOST` on a forge, or `SUBJECT@ISSUER`.
    pub fn identity(&self) -> &str {
        &self.identity
    }

    /// The caller as the audit records it.
    pub const fn actor(&self) -> &Actor {
        &self.actor
    }

    /// The caller as the only proposer of a run.
    pub fn to_proposer(&self) -> Proposer {
        Proposer {
            person: self.person.clone(),
            arn: self.identity.clone(),
            on_behalf_of: None,
            unknown_person: false,
            changed_by: Vec::new(),
        }
    }

    /// Whether the principal is a bot.
    pub const fn is_bot(&self) -> bool {
        self.bot
    }

    /// The same caller with the person that it names. Only the claim of a bot counts, and it gives no rights.
    pub(crate) fn acting_for(&self, person: Option<&Person>) -> Self {
        Self { on_behalf_of: if self.bot { person.cloned() } else { None }, ..self.clone() }
    }

    /// The same bot, allowed to propose the merge of its own pull request in `workspaces` without a grant. Either a person has to
    /// approve such a run, or its merger could have proposed it.
    #[must_use]
    pub fn for_own_merge(self, workspaces: BTreeSet<WorkspaceId>) -> Self {
        Self { merged_in: if self.bot { workspaces } else { BTreeSet::new() }, ..self }
    }

    /// The same person, with no other permissions than `actions`.
    pub(crate) fn limited_to(mut self, actions: &[Action]) -> Self {
        for grant in &mut self.grants {
            grant.spec.actions.retain(|action| actions.contains(action));
        }
        self
    }

    pub(crate) fn proposes_own_merge(&self, workspace: &WorkspaceId) -> bool {
        self.merged_in.contains(workspace)
    }

    /// The person behind a bot, by its claim.
    pub(crate) const fn on_behalf_of(&self) -> Option<&Person> {
        self.on_behalf_of.as_ref()
    }

    /// When the caller was identified. The grants are those of this time.
    pub const fn identified_at(&self) -> Timestamp {
        self.identified_at
    }

    /// Whether the caller has the role that administers before there are any principals. Only the function's settings name this role.
    pub const fn is_first_administrator(&self) -> bool {
        self.administrator
    }

    /// The grants of the caller that have not ended.
    pub fn grants(&self) -> impl Iterator<Item = &GrantSpec> {
        self.grants.iter().map(|grant| &grant.spec)
    }

    /// Whether the caller may do `action` on `workspace`, or (`None`) on what belongs to no workspace.
    #[must_use]
    pub fn may(&self, action: Action, workspace: Option<&WorkspaceId>) -> bool {
        // The first administrator configures and reads. Proposals and approvals always need a grant.
        let first = self.administrator && matches!(action, Action::Administer | Action::Read);
        let is_own_merge = action == Action::Propose && workspace.is_some_and(|id| self.proposes_own_merge(id));
        first || is_own_merge || self.grants.iter().any(|grant| grant.allows(action, workspace))
    }

    /// Whether the caller may upload files to `workspace`, and plan them.
    #[must_use]
    pub fn may_plan(&self, workspace: &WorkspaceId) -> bool {
        [Action::PlanPullRequest, Action::ReportPush].into_iter().any(|action| self.may(action, Some(workspace)))
    }

    /// The workspaces in which the caller may do `action`, or `None` if these are all.
    pub fn workspaces(&self, action: Action) -> Option<BTreeSet<WorkspaceId>> {
        if self.may(action, None) {
            return None;
        }
        let mut found = BTreeSet::new();
        for grant in self.grants.iter().filter(|grant| grant.spec.has_action(action)) {
            found.extend(grant.in_namespaces.iter().cloned());
            found.extend(grant.spec.workspaces.iter().filter_map(|scope| match scope {
                Scope::Workspace(id) => Some(id.clone()),
                Scope::Everywhere(_) => None,
            }));
        }
        Some(found)
    }

    /// Requires that the caller may do `action`.
    ///
    /// # Errors
    /// [`not_permitted`], which does not reveal what exists.
    pub fn require(&self, action: Action, workspace: Option<&WorkspaceId>) -> Result<(), Refusal> {
        if self.may(action, workspace) { Ok(()) } else { Err(not_permitted()) }
    }
}

/// The refusal of every unauthorized caller. It is also the answer if the resource does not exist, so it reveals nothing.
#[must_use]
pub fn not_permitted() -> Refusal {
    Refusal::new(ErrorCode::NotPermitted, "you do not have permission to do this, or the resource does not exist")
}

/// The refusal of an identity without a principal. It names the identity, which the caller knows anyway.
fn unknown_identity(caller: &CallerIdentity) -> Refusal {
    let message = format!(
        "your identity (the role `{}` in the account {} with the session `{}`) belongs to no person in plangate",
        caller.role, caller.account, caller.session
    );
    Refusal::new(ErrorCode::NotPermitted, message).with(serde_json::json!({ "identity": caller.arn }))
}

/// Replaces [`Error::NoSuchRun`] by [`not_permitted`].
pub fn hide_missing_run(error: Error) -> Error {
    match error {
        Error::NoSuchRun => not_permitted().into(),
        error => error,
    }
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Identity {
    principal: String,
    person: Person,
    bot: bool,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    role_id: Option<String>,
}

/// Identifies the caller of an API request. `administrator` is the ARN of the role that administers before there are any
/// principals.
///
/// # Errors
/// The identity has no principal, or the table does not answer.
pub async fn identify(
    store: &dyn Store,
    caller: &CallerIdentity,
    administrator: &str,
    now: Timestamp,
) -> Result<Caller, Error> {
    let mut found = None;
    for item in store.get_all(&caller.keys()).await?.into_iter().flatten() {
        let identity: Identity = rows::read(&item)?;
        if identity.role_id.is_none() || identity.role_id == caller.role_id {
            found = Some(identity);
            break;
        }
    }
    let first = administrator
        .strip_prefix("arn:")
        .and_then(|rest| rest.split_once(":role/"))
        .is_some_and(|(head, path)| head.ends_with(&caller.account) && path.rsplit('/').next() == Some(&caller.role));
    let (person, bot) = match found {
        Some(identity) => (identity.person, identity.bot),
        None if first => (first_administrator()?, false),
        None => return Err(unknown_identity(caller).into()),
    };
    let grants = grants_of(store, &person, now).await?;
    let actor = Actor::Person { person: person.clone(), arn: caller.arn.clone() };
    Ok(Caller { administrator: first, ..Caller::new(person, caller.arn.clone(), actor, bot, grants, now) })
}

/// Identifies a Slack user by the ids in a message that Slack has signed. The person has the same permissions as in the API
/// (`R48`, `R50`).
///
/// # Errors
/// The user has no principal, or the table does not answer.
pub async fn identify_slack(store: &dyn Store, team: &str, user: &str, now: Timestamp) -> Result<Caller, Error> {
    let Some(item) = store.get(&slack_identity_key(team, user)).await? else { return Err(not_permitted().into()) };
    let Identity { person, bot, .. } = rows::read(&item)?;
    let grants = grants_of(store, &person, now).await?;
    let actor = Actor::Slack { person: person.clone(), team: team.to_owned(), user: user.to_owned() };
    Ok(Caller::new(person, format!("slack:{team}/{user}"), actor, bot, grants, now))
}

/// Identifies the person who has an account of GitHub or GitLab, by its number, which the forge's API or a signed message names. The
/// person has the same permissions as in the API (`R48`, `R50`).
///
/// # Errors
/// The account has no principal, or the table does not answer.
pub async fn identify_forge(store: &dyn Store, host: &str, user: u64, now: Timestamp) -> Result<Caller, Error> {
    let Some(item) = store.get(&forge_identity_key(host, user)).await? else { return Err(not_permitted().into()) };
    let Identity { person, bot, .. } = rows::read(&item)?;
    let grants = grants_of(store, &person, now).await?;
    let host = host.to_ascii_lowercase();
    let identity = format!("{user}@{host}");
    let actor = Actor::Forge { person: person.clone(), host, user };
    Ok(Caller::new(person, identity, actor, bot, grants, now))
}

/// Identifies the user that a verified token of an OpenID Connect provider names. The person has the same permissions as in the API
/// (`R48`, `R50`).
pub(crate) async fn identify_oidc(store: &dyn Store, user: &OidcMatch, now: Timestamp) -> Result<Caller, Error> {
    let OidcMatch { issuer, subject } = user.clone();
    let Some(item) = store.get(&oidc_identity_key(&issuer, &subject)).await? else {
        return Err(not_permitted().into());
    };
    let Identity { person, bot, .. } = rows::read(&item)?;
    let grants = grants_of(store, &person, now).await?;
    let identity = format!("{subject}@{issuer}");
    let actor = Actor::Oidc { person: person.clone(), issuer, subject };
    Ok(Caller::new(person, identity, actor, bot, grants, now))
}

/// Identifies a user whose verified token has the group of readers. The user can read, and nothing else.
///
/// Once a principal has had the user, only grants count. So a removal holds, whatever groups the provider still names.
pub(crate) async fn identify_guest(store: &dyn Store, user: &OidcMatch, now: Timestamp) -> Result<Caller, Error> {
    let OidcMatch { issuer, subject } = user.clone();
    let keys = [oidc_identity_key(&issuer, &subject), former_oidc_identity_key(&issuer, &subject)];
    if store.get_all(&keys).await?.iter().any(Option::is_some) {
        return Err(not_permitted().into());
    }

    let spec = GrantSpec {
        person: Some(Person::guest()),
        group: None,
        workspaces: vec![Scope::Everywhere(Star::Star)],
        namespaces: Vec::new(),
        actions: vec![Action::Read],
        until: None,
        limits: None,
    };
    let identity = format!("{subject}@{issuer}");
    let actor = Actor::Oidc { person: Person::guest(), issuer, subject };
    let grants = vec![HeldGrant { spec, in_namespaces: BTreeSet::new() }];
    Ok(Caller::new(Person::guest(), identity, actor, false, grants, now))
}

/// Whose account on GitHub or GitLab it is or was. This gives no permissions.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct AccountOwner {
    /// The name of the principal.
    pub person: Person,
    /// Whether the principal is a bot.
    pub is_bot: bool,
    /// Whether a person can ask the bot to write a change. `Some(false)` for a person. `None` for a bot about which no
    /// administrator has answered, or whose principal no longer has the account.
    pub writes_on_request: Option<bool>,
}

/// Finds the owner of an account, also after their principal was removed.
pub async fn account_owner(store: &dyn Store, host: &str, user: u64) -> Result<Option<AccountOwner>, Error> {
    let items = store.get_all(&[forge_identity_key(host, user), former_forge_identity_key(host, user)]).await?;
    let Some(item) = items.iter().flatten().next() else { return Ok(None) };
    let identity: Identity = rows::read(item)?;

    // Only the document has the answer.
    let writes_on_request = if identity.bot {
        let document = documents::get(store, DocumentKind::Principal, &identity.principal).await?;
        let spec = document.and_then(|document| PrincipalSpec::deserialize(&document.spec).ok());
        spec.filter(|spec| spec.bot).and_then(|spec| spec.writes_on_request_as(host, user))
    } else {
        Some(false)
    };
    Ok(Some(AccountOwner { person: identity.person, is_bot: identity.bot, writes_on_request }))
}

/// Whether a bot has proposed a run with its IAM identity, as a pipeline does.
pub async fn is_pipeline(store: &dyn Store, proposer: &Proposer) -> Result<bool, Error> {
    let Some(caller) = CallerIdentity::parse(&proposer.arn, None) else { return Ok(false) };
    let identity =
        store.get_all(&caller.keys()).await?.iter().flatten().next().map(rows::read::<Identity>).transpose()?;
    Ok(identity.is_some_and(|identity| identity.bot && identity.person == proposer.person))
}

/// The person as whom the sessions of a role act that are not named by any principal. Without such a person it is the first administrator, if
/// the role is theirs.
pub(crate) async fn person_of_role(store: &dyn Store, account: &str, role: &str) -> Result<Person, Error> {
    match store.get(&identity_key(account, role, None)).await? {
        Some(item) => Ok(rows::read::<Identity>(&item)?.person),
        None => first_administrator(),
    }
}

/// The grants of a person and of the person's groups that have not ended at `now`.
pub(crate) async fn grants_of(store: &dyn Store, person: &Person, now: Timestamp) -> Result<Vec<HeldGrant>, Error> {
    let partition = grants_partition(person);
    let own = async { Ok::<_, Error>(store.partition(&partition, "", usize::MAX).await?) };
    let (items, of_groups) = try_join(own, groups::grants_of(store, person)).await?;
    let mut grants: Vec<GrantSpec> = items.iter().map(rows::read).collect::<Result<_, _>>()?;
    grants.extend(of_groups);
    grants.retain(|grant| !grant.has_ended(now));
    let names: BTreeSet<&String> = grants.iter().flat_map(|grant| &grant.namespaces).collect();
    let lists = try_join_all(names.iter().map(|name| namespaces::workspaces(store, name))).await?;
    let lists: BTreeMap<String, _> = names.into_iter().cloned().zip(lists).collect();
    let held = |spec: GrantSpec| {
        let in_namespaces = spec.namespaces.iter().filter_map(|name| lists.get(name)).flatten().cloned().collect();
        HeldGrant { spec, in_namespaces }
    };
    Ok(grants.into_iter().map(held).collect())
}

/// Whether a person may do `action` on `workspace`, according to the grants at `now`.
pub async fn person_may(
    store: &dyn Store,
    person: &Person,
    action: Action,
    workspace: &WorkspaceId,
    now: Timestamp,
) -> Result<bool, Error> {
    Ok(grants_of(store, person, now).await?.iter().any(|grant| grant.allows(action, Some(workspace))))
}

/// Whether the person who has acted as `actor` still has this identity, and may approve in `workspace`.
pub(crate) async fn may_still_approve(
    store: &dyn Store,
    actor: &Actor,
    workspace: &WorkspaceId,
    now: Timestamp,
) -> Result<bool, Error> {
    let (person, keys) = match actor {
        Actor::Person { person, arn } => {
            (person, CallerIdentity::parse(arn, None).map_or(Vec::new(), |caller| caller.keys().to_vec()))
        }
        Actor::Slack { person, team, user } => (person, vec![slack_identity_key(team, user)]),
        Actor::Forge { person, host, user } => (person, vec![forge_identity_key(host, *user)]),
        Actor::Oidc { person, issuer, subject } => (person, vec![oidc_identity_key(issuer, subject)]),
        Actor::Gate { .. } | Actor::Automatic => return Ok(false),
    };
    let mut is_known = *person == first_administrator()?;
    for item in store.get_all(&keys).await?.iter().flatten() {
        let identity: Identity = rows::read(item)?;
        is_known |= identity.person == *person && !identity.bot;
    }
    Ok(is_known && person_may(store, person, Action::Approve, workspace, now).await?)
}

pub(crate) fn first_administrator() -> Result<Person, Error> {
    "administrator"
        .parse()
        .map_err(|_| Error::RecordInvalid { what: "a person", error: "the administrator".to_owned() })
}

/// The writes that index a grant by its person, or with those of groups.
pub(crate) async fn grant_writes(
    store: &dyn Store,
    id: &str,
    old: Option<&GrantSpec>,
    new: &GrantSpec,
) -> Result<Vec<Write>, Error> {
    let mut writes = Vec::new();
    let key = grant_key(id, new.person.as_ref());
    let mut item = Item::new(key.clone(), rows::write("a grant", new)?);
    item.version = store.get(&key).await?.map_or(0, |item| item.version);
    writes.push(Write::Put(item));
    if let Some(old) = old.filter(|old| old.person != new.person) {
        let key = grant_key(id, old.person.as_ref());
        if let Some(item) = store.get(&key).await? {
            writes.push(Write::Delete(key, item.version));
        }
    }
    Ok(writes)
}

/// The writes that index a principal by each of its identities. An identity belongs to one principal.
pub(crate) async fn principal_writes(
    store: &dyn Store,
    id: &str,
    old: Option<&PrincipalSpec>,
    new: &PrincipalSpec,
) -> Result<Vec<Write>, Error> {
    let mut writes: Vec<Write> = Vec::new();
    let mut kept = Vec::new();
    for ListedIdentity { key, name, role_id } in identities(new) {
        let current = store.get(&key).await?;
        if let Some(item) = &current {
            let identity: Identity = rows::read(item)?;
            if identity.principal != id {
                let message = format!("the identity `{name}` belongs to another principal");
                return Err(Refusal::new(ErrorCode::NotUnique, message).into());
            }
        }
        if kept.contains(&key) {
            let message = format!("the identity `{name}` is listed twice");
            return Err(Refusal::new(ErrorCode::InvalidDocument, message).into());
        }
        let identity = Identity { principal: id.to_owned(), person: new.person.clone(), bot: new.bot, role_id };
        let mut item = Item::new(key.clone(), rows::write("an identity", &identity)?);
        item.version = current.map_or(0, |item| item.version);
        writes.push(Write::Put(item));
        kept.push(key);
    }
    let before = old.into_iter().flat_map(identities).map(|identity| identity.key);
    for key in before.filter(|key| !kept.contains(key)) {
        if let Some(item) = store.get(&key).await? {
            writes.push(Write::Delete(key, item.version));
        }
    }
    // The unapplied merges of a leaver must not become those of an unknown account, and a leaver must not become a guest.
    if let Some(old) = old {
        let accounts = old.forge.iter().filter(|one| !kept.contains(&forge_identity_key(&one.host, one.user)));
        let users = old.oidc.iter().filter(|one| !new.oidc.contains(one));
        let former: Vec<Key> = accounts
            .map(|one| former_forge_identity_key(&one.host, one.user))
            .chain(users.map(|one| former_oidc_identity_key(&one.issuer, &one.subject)))
            .collect();
        for key in former {
            let version = store.get(&key).await?.map_or(0, |item| item.version);
            let identity =
                Identity { principal: id.to_owned(), person: old.person.clone(), bot: old.bot, role_id: None };
            writes.push(Write::Put(Item { version, ..Item::new(key, rows::write("an identity", &identity)?) }));
        }
    }
    Ok(writes)
}

/// An identity that the document of a principal lists.
struct ListedIdentity {
    key: Key,
    name: String,
    role_id: Option<String>,
}

fn identities(spec: &PrincipalSpec) -> Vec<ListedIdentity> {
    let iam = |IamMatch { account, role, role_id, session }: &IamMatch| ListedIdentity {
        key: identity_key(account, role, session.as_deref()),
        name: format!("{account}/{role}"),
        role_id: role_id.clone(),
    };
    let slack = |SlackMatch { team, user }: &SlackMatch| ListedIdentity {
        key: slack_identity_key(team, user),
        name: format!("slack:{team}/{user}"),
        role_id: None,
    };
    let forge = |GitHostMatch { host, user }: &GitHostMatch| ListedIdentity {
        key: forge_identity_key(host, *user),
        name: format!("{user}@{host}"),
        role_id: None,
    };
    let oidc = |OidcMatch { issuer, subject }: &OidcMatch| ListedIdentity {
        key: oidc_identity_key(issuer, subject),
        name: format!("{subject}@{issuer}"),
        role_id: None,
    };
    let mut all: Vec<_> = spec.iam.iter().map(iam).collect();
    all.extend(spec.slack.iter().map(slack));
    all.extend(spec.forge.iter().map(forge));
    all.extend(spec.oidc.iter().map(oidc));
    all
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::memory::MemoryStore;
    use crate::ports::store::{Item, Write};

    #[test]
    fn only_an_assumed_role_is_an_identity() {
        let caller =
            CallerIdentity::parse("arn:aws:sts::123456789012:assumed-role/Approver/bob", Some("AROAXX:bob")).unwrap();
        assert_eq!((caller.account.as_str(), caller.role.as_str()), ("123456789012", "Approver"));
        assert_eq!((caller.session.as_str(), caller.role_id.as_deref()), ("bob", Some("AROAXX")));
        for other in [
            "arn:aws:iam::123456789012:user/bob",
            "arn:aws:iam::123456789012:root",
            "arn:aws:sts::1:assumed-role/x",
            "",
        ] {
            assert_eq!(CallerIdentity::parse(other, None), None, "`{other}`");
        }
    }

    #[tokio::test]
    async fn every_grant_of_a_person_counts() {
        let store = MemoryStore::default();
        let (alice, count): (Person, u8) = ("alice".parse().unwrap(), 250);
        let workspace = |number| WorkspaceId::new([number; 10]);
        for number in 0..count {
            let grant =
                serde_json::json!({ "person": alice, "workspaces": [workspace(number)], "actions": ["approve"] });
            let key = Key::new(grants_partition(&alice), format!("g-{number:03}"));
            store.transact(vec![Write::Put(Item::new(key, grant.to_string()))]).await.unwrap();
        }
        let now = "2026-11-30T05:00:00Z".parse().unwrap();
        assert!(person_may(&store, &alice, Action::Approve, &workspace(count - 1), now).await.unwrap());
        assert!(!person_may(&store, &alice, Action::Approve, &workspace(count), now).await.unwrap());
    }
}
