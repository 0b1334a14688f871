//! The effects of a change, as `shared/control-plane/control/src/settings/loosening.rs` determines them, with a mistake or none.

use plangate_base::ids::Person;
use plangate_records::settings::effect::Effect;
use plangate_records::settings::grant::{GrantSpec, Scope};
use plangate_records::settings::loosening::{
    Governed, Live, lost_roles, new_identities, new_members, new_rights, takes_over, weaker_policy_for,
    weaker_workspace,
};
use plangate_records::settings::principal::PrincipalSpec;

use super::documents::{Content, Documents, Workspace, now};
use super::{Configuration, ConfigurationMistake as Mistake};

impl Configuration {
    pub(super) fn compare(&self, documents: &Documents, place: u8, to: u8) -> Vec<Effect> {
        let before = self.library.content(documents, place).unwrap_or(&Content::Nothing);
        let (document, any) = (&self.library.documents[usize::from(place)], self.is_any_live(documents));
        match (before, &document.variants[usize::from(to)].1) {
            (before, Content::Principal(after)) if any => {
                let before = if let Content::Principal(before) = before { Some(before) } else { None };
                self.compare_principals(documents, before, after)
            }
            (before, Content::Grant(after)) => {
                let before = if let Content::Grant(before) = before { Some(before) } else { None };
                self.compare_grants(documents, before, after, any)
            }
            (before, Content::Group(after)) if any && !self.made(Mistake::GroupsAreHarmless) => {
                let before = if let Content::Group(before) = before { Some(before) } else { None };
                new_members(document.id, before, after)
            }
            (before, Content::Policy(after)) => {
                let before = if let Content::Policy(before) = before { Some(&**before) } else { None };
                let users = self.library.workspaces(documents).filter(|user| self.is_live(user));
                let users = users.filter(|user| user.spec.policy.as_str() == document.id);
                let users = users.map(|user| (user.id.clone(), user.spec.name.clone())).collect();
                weaker_policy_for(document.id, before, after, &users)
            }
            (before, Content::Workspace(after)) => {
                let before = if let Content::Workspace(before) = before { Some(&**before) } else { None };
                self.compare_workspaces(documents, before, after)
            }
            _ => Vec::new(),
        }
    }

    /// Whether a workspace is live. The first one stays so when it is deleted.
    fn is_live(&self, workspace: &Workspace) -> bool {
        let was_applied = workspace.spec.name == "payments";
        was_applied || self.library.has_infrastructure(workspace) && !self.made(Mistake::StatesAreForgotten)
    }

    fn is_any_live(&self, documents: &Documents) -> bool {
        !self.made(Mistake::DeletedWorkspacesAreForgotten)
            || self.library.workspaces(documents).any(|workspace| self.is_live(workspace))
    }

    fn has_rights(&self, documents: &Documents, person: &Person) -> bool {
        self.library.grants(documents).any(|grant| grant.person.as_ref() == Some(person))
    }

    fn compare_principals(
        &self,
        documents: &Documents,
        before: Option<&PrincipalSpec>,
        after: &PrincipalSpec,
    ) -> Vec<Effect> {
        let mut effects = new_identities(before, after);
        if self.made(Mistake::PeopleWithoutRightsAreHarmless) && !self.has_rights(documents, &after.person) {
            effects.clear();
        }
        if self.made(Mistake::LostRolesAreNobodys) {
            return effects;
        }
        for lost in before.map(|before| lost_roles(before, Some(after))).unwrap_or_default() {
            let heir = self.library.contents(documents).find_map(|content| match content {
                Content::Principal(heir)
                    if heir.iam.iter().any(|iam| iam.role == lost.role && iam.session.is_none()) =>
                {
                    Some(&heir.person)
                }
                _ => None,
            });
            if let Some(heir) = heir.filter(|heir| **heir != after.person && self.has_rights(documents, heir)) {
                effects.push(takes_over(heir, lost));
            }
        }
        effects
    }

    fn compare_grants(
        &self,
        documents: &Documents,
        before: Option<&GrantSpec>,
        after: &GrantSpec,
        any: bool,
    ) -> Vec<Effect> {
        let ended = |grant: &GrantSpec| GrantSpec { until: None, ..grant.clone() };
        let before =
            before.map(|grant| if self.made(Mistake::EndedGrantsCount) { ended(grant) } else { grant.clone() });
        let mut live = Live { any, ..Live::default() };
        for scope in &after.workspaces {
            let Scope::Workspace(id) = scope else { continue };
            let exists = self.library.workspaces(documents).find(|workspace| workspace.id == *id);
            // A deleted workspace is still live, and one that does not exist yet may get the infrastructure of another one.
            if exists.map_or(any, |workspace| self.is_live(workspace)) {
                let namespace = exists.map_or("", |workspace| workspace.namespace);
                live.named.insert(id.clone(), (id.to_string(), namespace.to_owned()));
            }
        }
        if self.made(Mistake::RepeatedRightsAreHarmless)
            && self.library.grants(documents).any(|held| new_rights(Some(held), after, &live, now()).is_empty())
        {
            return Vec::new();
        }
        new_rights(before.as_ref(), after, &live, now())
    }

    fn compare_workspaces(&self, documents: &Documents, before: Option<&Workspace>, after: &Workspace) -> Vec<Effect> {
        if !self.is_live(after) {
            return Vec::new();
        }
        let policy = |workspace: &Workspace| self.library.policy(documents, workspace.spec.policy.as_str());
        let new = Governed { spec: &after.spec, namespace: after.namespace, policy: policy(after) };
        let Some(before) = before.filter(|before| self.is_live(before)) else {
            return if self.made(Mistake::ReturnIsHarmless) {
                Vec::new()
            } else {
                weaker_workspace(&after.id, None, new)
            };
        };
        let mut old = Governed { spec: &before.spec, namespace: before.namespace, policy: policy(before) };
        if self.made(Mistake::PoliciesAreNotCompared) {
            old.policy = new.policy;
        }
        if self.made(Mistake::NamespacesAreNotCompared) {
            old.namespace = new.namespace;
        }
        weaker_workspace(&after.id, Some(old), new)
    }
}
