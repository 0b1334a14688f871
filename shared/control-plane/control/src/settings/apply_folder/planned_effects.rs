//! The effects that a plan shows: what people can do after the changes, and what they no longer can, in all workspaces.
//!
//! They do not decide whether a change waits. [`loosening`](crate::configuration::loosening) does, and counts only workspaces with infrastructure.

use std::collections::BTreeMap;

use plangate_base::ids::{DocumentId, WorkspaceId};
use plangate_base::time::Timestamp;
use plangate_policy::Policy;
use plangate_records::settings::DocumentKind;
use plangate_records::settings::effect::{Effect, EffectKind};
use plangate_records::settings::grant::{GrantSpec, Scope};
use plangate_records::settings::group::GroupSpec;
use plangate_records::settings::loosening::{
    Governed, Live, ended_identities, ended_members, ended_rights, fewer_approvers, new_identities, new_members,
    new_rights, rules_for_one_person, weaker_policy_for, weaker_workspace,
};
use plangate_records::settings::principal::PrincipalSpec;
use plangate_records::settings::workspace::WorkspaceSpec;
use serde::de::DeserializeOwned;
use serde_json::Value;

use super::draft::Draft;
use super::folder::DraftChange;
use crate::documents::{all, readable_policy};
use crate::error::Error;
use crate::ports::store::Store;

/// The configuration before and after the changes.
struct Comparison<'a> {
    before: Draft<'a>,
    after: &'a dyn Store,
    /// The names and namespaces of all workspaces afterwards.
    workspaces: BTreeMap<WorkspaceId, (String, String)>,
    /// The workspaces that keep their policy, by its id.
    users: BTreeMap<DocumentId, BTreeMap<WorkspaceId, String>>,
    /// The grants of each person and group afterwards.
    grants: BTreeMap<String, Vec<GrantSpec>>,
    now: Timestamp,
}

/// The effects of each change, in the order of `changes`. `after` has all of them, and `before` none.
pub(super) async fn of(
    before: &dyn Store,
    after: &dyn Store,
    changes: &[DraftChange],
    now: Timestamp,
) -> Result<Vec<Vec<Effect>>, Error> {
    let mut effects = Vec::with_capacity(changes.len());
    if changes.is_empty() {
        return Ok(effects);
    }
    let comparison = Comparison::read(before, after, changes, now).await?;
    for change in changes {
        let mut of_change = comparison.effects(change).await?;
        of_change.extend(change.effects.iter().cloned());
        of_change.sort();
        of_change.dedup();
        effects.push(of_change);
    }
    Ok(effects)
}

/// The spec of a document. One that cannot be read counts as if there was none.
fn spec<T: DeserializeOwned>(spec: Option<&Value>) -> Option<T> {
    spec.and_then(|spec| serde_json::from_value(spec.clone()).ok())
}

impl<'a> Comparison<'a> {
    async fn read(
        before: &'a dyn Store,
        after: &'a dyn Store,
        changes: &[DraftChange],
        now: Timestamp,
    ) -> Result<Self, Error> {
        let (mut workspaces, mut grants) = (BTreeMap::new(), BTreeMap::<_, Vec<_>>::new());
        let mut users = BTreeMap::<_, BTreeMap<WorkspaceId, String>>::new();
        for document in all(after, DocumentKind::Workspace).await? {
            let (Ok(id), Some(workspace)) =
                (document.id.parse::<WorkspaceId>(), spec::<WorkspaceSpec>(Some(&document.spec)))
            else {
                continue;
            };
            users.entry(workspace.policy).or_default().insert(id.clone(), workspace.name.clone());
            workspaces.insert(id, (workspace.name, document.namespace));
        }
        for change in changes.iter().filter(|change| change.write.kind == DocumentKind::Workspace) {
            let policy = |spec: &Value| spec.get("policy").cloned();
            let (before, after) = (change.before.as_ref(), change.after.as_ref());
            if before.and_then(|before| policy(&before.spec)) != after.and_then(|after| policy(&after.spec)) {
                users.values_mut().for_each(|users| users.retain(|id, _| id.as_str() != change.write.id));
            }
        }
        for document in all(after, DocumentKind::Grant).await? {
            if let Some(grant) = spec::<GrantSpec>(Some(&document.spec)) {
                grants.entry(grant.holder()).or_default().push(grant);
            }
        }
        Ok(Self { before: Draft::of(before), after, workspaces, users, grants, now })
    }

    async fn effects(&self, change: &DraftChange) -> Result<Vec<Effect>, Error> {
        let id = change.write.id.as_str();
        let before = change.before.as_ref().map(|document| &document.spec);
        let after = change.after.as_ref().map(|document| &document.spec);
        Ok(match change.write.kind {
            DocumentKind::Grant => self.of_grant(spec(before).as_ref(), spec(after).as_ref()),
            DocumentKind::Principal => {
                let (before, after): (Option<PrincipalSpec>, Option<PrincipalSpec>) = (spec(before), spec(after));
                let new = after.as_ref().map(|after| new_identities(before.as_ref(), after));
                let ended = before.as_ref().map(|before| ended_identities(before, after.as_ref()));
                let relaxed = fewer_approvers(before.as_ref(), after.as_ref());
                new.into_iter().chain(ended).flatten().chain(relaxed).collect()
            }
            DocumentKind::Group => {
                let (before, after): (Option<GroupSpec>, Option<GroupSpec>) = (spec(before), spec(after));
                let Some(after) = after else { return Ok(Vec::new()) };
                let ended = before.as_ref().map(|before| ended_members(id, before, &after));
                new_members(id, before.as_ref(), &after).into_iter().chain(ended.into_iter().flatten()).collect()
            }
            DocumentKind::Policy => {
                let users = id.parse().ok().and_then(|id: DocumentId| self.users.get(&id));
                match (before, spec(after), users) {
                    (Some(_), Some(after), Some(users)) => {
                        weaker_policy_for(id, spec::<Policy>(before).as_ref(), &after, users)
                    }
                    _ => Vec::new(),
                }
            }
            DocumentKind::Workspace => self.of_workspace(change, spec(before), spec(after)).await?,
            // A profile only has an effect when a workspace is written.
            DocumentKind::Profile => Vec::new(),
        })
    }

    fn of_grant(&self, before: Option<&GrantSpec>, after: Option<&GrantSpec>) -> Vec<Effect> {
        let new = after.map(|after| new_rights(before, after, &self.named(after), self.now));
        let ended = before.map(|before| {
            let grants = self.grants.get(&before.holder()).map(Vec::as_slice).unwrap_or_default();
            ended_rights(before, grants, &self.named(before), self.now)
        });
        new.into_iter().chain(ended).flatten().collect()
    }

    /// The workspaces that a grant names. One that does not exist has only its id.
    fn named(&self, grant: &GrantSpec) -> Live {
        let ids = grant.workspaces.iter().filter_map(|scope| match scope {
            Scope::Workspace(id) => Some(id),
            Scope::Everywhere(_) => None,
        });
        let workspace =
            |id: &WorkspaceId| self.workspaces.get(id).cloned().unwrap_or_else(|| (id.to_string(), String::new()));
        Live { any: true, named: ids.map(|id| (id.clone(), workspace(id))).collect() }
    }

    async fn of_workspace(
        &self,
        change: &DraftChange,
        before: Option<WorkspaceSpec>,
        after: Option<WorkspaceSpec>,
    ) -> Result<Vec<Effect>, Error> {
        let (Ok(id), Some(after), Some(document)) = (change.write.id.parse::<WorkspaceId>(), after, &change.after)
        else {
            return Ok(Vec::new());
        };
        let Some((before, former)) = before.zip(change.before.as_ref()) else {
            return Ok(rules_for_one_person(&id, &after));
        };
        let policies = match before.policy == after.policy {
            true => (None, None),
            false => (
                readable_policy(&self.before, &before.policy).await?,
                readable_policy(self.after, &after.policy).await?,
            ),
        };
        let old = Governed { spec: &before, namespace: &former.namespace, policy: policies.0.as_ref() };
        let new = Governed { spec: &after, namespace: &document.namespace, policy: policies.1.as_ref() };
        let mut effects = weaker_workspace(&id, Some(old), new);
        if former.namespace != document.namespace {
            let text = format!(
                "`{}`: people with permissions in the namespace `{}` lose them in this workspace",
                before.name, former.namespace
            );
            effects.push(Effect { workspace: Some(id), ..Effect::new(EffectKind::EndedRight, text) });
        }
        Ok(effects)
    }
}
