//! New rights of people and bots, and rights that end.

use std::collections::BTreeMap;

use plangate_base::ids::WorkspaceId;
use plangate_base::time::Timestamp;

use crate::settings::effect::{Effect, EffectKind};
use crate::settings::grant::{Action, ConfigureLimits, GrantSpec, Scope};
use crate::settings::loosening::listed;

/// The actions with which people change infrastructure or configuration. Reading loosens nothing.
const CONTROL: [(Action, &str); 9] = [
    (Action::Propose, "propose runs"),
    (Action::PlanPullRequest, "plan pull requests"),
    (Action::ReportPush, "upload the files of merges"),
    (Action::Destroy, "propose to destroy everything"),
    (Action::Target, "propose partial plans"),
    (Action::Urgent, "propose urgent runs"),
    (Action::Approve, "approve runs"),
    (Action::Administer, "change the configuration"),
    (Action::Configure, "change the configuration within limits"),
];

/// What is live, as far as a grant is about it.
#[derive(Debug, Clone, Default)]
pub struct Live {
    /// Whether there is or was any live workspace.
    pub any: bool,
    /// The live workspaces among those that the grant names, with their names and namespaces.
    pub named: BTreeMap<WorkspaceId, (String, String)>,
}

/// What a grant is for.
#[derive(Debug, Clone, Copy)]
enum Area<'a> {
    Everything,
    Namespace(&'a str),
    Workspace { id: &'a WorkspaceId, name: &'a str, namespace: &'a str },
}

impl Area<'_> {
    /// Whether the grant is for the whole area.
    fn is_covered_by(&self, grant: &GrantSpec) -> bool {
        let in_namespace = |namespace: &str| grant.namespaces.iter().any(|covered| covered == namespace);
        let covers = |scope: &Scope| match (scope, self) {
            (Scope::Everywhere(_), _) => true,
            (Scope::Workspace(covered), Self::Workspace { id, .. }) => covered == *id,
            (Scope::Workspace(_), _) => false,
        };
        grant.workspaces.iter().any(covers)
            || match self {
                Self::Everything => false,
                Self::Namespace(namespace) | Self::Workspace { namespace, .. } => in_namespace(namespace),
            }
    }
}

/// The rights that a grant gives after a change from `before` to `after`, and did not give before. A right is also new if it ends later.
///
/// Other grants of the person do not count. Otherwise one person could repeat a right in a second grant, and would keep it when the first one is
/// taken back.
pub fn new_rights(before: Option<&GrantSpec>, after: &GrantSpec, live: &Live, now: Timestamp) -> Vec<Effect> {
    let GrantSpec { until, limits, .. } = after;
    if after.has_ended(now) {
        return Vec::new();
    }
    let before = before.filter(|before| before.has_holder_of(after) && !before.has_ended(now));
    let has = |action: Action, area: &Area<'_>| {
        before.is_some_and(|grant| {
            grant.has_action(action)
                && grant.until.is_none_or(|end| until.is_some_and(|until| until <= end))
                && (action != Action::Configure || allow_all(grant.limits.as_ref(), limits.as_ref()))
                && area.is_covered_by(grant)
        })
    };
    let end = until.map(|until| format!(" until {until}")).unwrap_or_default();
    let holder = after.holder();
    let effect = |rights: AreaRights| {
        let effect = Effect::new(EffectKind::NewRight, format!("{holder} can {}{end}", rights.text));
        let until = until.map(|until| until.to_string()).unwrap_or_default();
        let person = after.person.as_ref().map(ToString::to_string).unwrap_or_default();
        let group = after.group.as_ref().map(ToString::to_string).unwrap_or_default();
        let effect = effect.coded("grant", &[&person, &group, &until]).with_parameters(rights.parameters);
        Effect { workspace: rights.workspace, ..effect }
    };
    rights_without(after, live, has).into_iter().map(effect).collect()
}

/// The rights of the grant `before` that its person has by none of the grants `after` a change.
pub fn ended_rights(before: &GrantSpec, after: &[GrantSpec], live: &Live, now: Timestamp) -> Vec<Effect> {
    if before.has_ended(now) {
        return Vec::new();
    }
    let has = |action: Action, area: &Area<'_>| {
        let gives = |grant: &GrantSpec| grant.has_holder_of(before) && grant.has_action(action);
        after.iter().any(|grant| gives(grant) && !grant.has_ended(now) && area.is_covered_by(grant))
    };
    let effect = |rights: AreaRights| Effect {
        workspace: rights.workspace,
        ..Effect::new(EffectKind::EndedRight, format!("{} can no longer {}", before.holder(), rights.text))
    };
    rights_without(before, live, has).into_iter().map(effect).collect()
}

/// Some rights in one area.
struct AreaRights {
    workspace: Option<WorkspaceId>,
    text: String,
    /// The area, and the actions.
    parameters: Vec<String>,
}

/// The rights of a grant without those that its person `has` otherwise.
fn rights_without(grant: &GrantSpec, live: &Live, has: impl Fn(Action, &Area<'_>) -> bool) -> Vec<AreaRights> {
    let GrantSpec { workspaces, namespaces, actions, .. } = grant;
    let named = workspaces.iter().filter_map(|scope| match scope {
        Scope::Everywhere(_) => live.any.then_some(Area::Everything),
        Scope::Workspace(id) => {
            let (name, namespace) = live.named.get(id)?;
            Some(Area::Workspace { id, name, namespace })
        }
    });
    let mut areas: Vec<_> = named.collect();
    if live.any {
        areas.extend(namespaces.iter().map(|namespace| Area::Namespace(namespace)));
    }
    let mut found = Vec::new();
    for area in areas {
        let rights = CONTROL.iter().filter(|(action, _)| actions.contains(action) && !has(*action, &area));
        let (actions, rights): (Vec<Action>, Vec<&str>) = rights.copied().unzip();
        if rights.is_empty() {
            continue;
        }
        let (workspace, place, name) = match area {
            Area::Everything => (None, "in all workspaces".to_owned(), "*"),
            Area::Namespace(namespace) => (None, format!("in the namespace `{namespace}`"), namespace),
            Area::Workspace { id, name, .. } => (Some(id.clone()), format!("in `{name}`"), name),
        };
        let code = |action: &Action| Some(serde_json::json!(action).as_str()?.to_owned());
        let parameters = [name.to_owned()].into_iter().chain(actions.iter().filter_map(code)).collect();
        found.push(AreaRights { workspace, text: format!("{} {place}", listed(&rights)), parameters });
    }
    found
}

/// Whether the limits `wider` allow everything that `limits` allow.
fn allow_all(wider: Option<&ConfigureLimits>, limits: Option<&ConfigureLimits>) -> bool {
    let Some(ConfigureLimits { kinds, names, profiles, workspaces }) = limits else { return true };
    wider.is_some_and(|wider| {
        let has_name = |name| wider.names.iter().any(|wider| wider.includes(name));
        let needs_profile = !wider.profiles.is_empty();
        kinds.iter().all(|kind| wider.kinds.contains(kind))
            && names.iter().all(has_name)
            && (!needs_profile || !profiles.is_empty() && profiles.iter().all(|one| wider.profiles.contains(one)))
            && *workspaces <= wider.workspaces
    })
}
