//! The documents of a scenario with all contents that they can have, and what they allow. This is written independently of the comparison.

use plangate_base::ids::{Person, WorkspaceId};
use plangate_base::time::Timestamp;
use plangate_policy::Policy;
use plangate_records::settings::grant::{Action, GrantSpec};
use plangate_records::settings::group::GroupSpec;
use plangate_records::settings::principal::PrincipalSpec;
use plangate_records::settings::workspace::WorkspaceSpec;

/// The people whom documents name.
pub(super) const PEOPLE: [&str; 4] = ["ana", "bob", "eve", "team"];
/// The places of `ana` and `bob`.
pub(super) const ANA: u8 = 0;
pub(super) const BOB: u8 = 1;
/// The most documents of a scenario that can change.
const MOST: usize = 7;

/// The role that people share, the one that only `ana` has, and her accounts on a forge.
pub(super) const SHARED_ROLE: &str = "AWSReservedSSO_ops";
const SECOND_ROLE: &str = "second";
const SECOND_ACCOUNT: u64 = 8;

/// Which content each document has. The first one is that of the beginning.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Default)]
pub(super) struct Documents(pub(super) [u8; MOST]);

impl Documents {
    pub(super) fn variant(&self, place: u8) -> u8 {
        self.0[usize::from(place)]
    }

    pub(super) fn with(mut self, place: u8, variant: u8) -> Self {
        self.0[usize::from(place)] = variant;
        self
    }
}

#[derive(Debug)]
pub(super) struct Workspace {
    pub(super) id: WorkspaceId,
    pub(super) namespace: &'static str,
    pub(super) spec: WorkspaceSpec,
}

#[derive(Debug)]
pub(super) enum Content {
    Principal(PrincipalSpec),
    Grant(GrantSpec),
    Group(GroupSpec),
    Policy(Box<Policy>),
    Workspace(Box<Workspace>),
    /// The document was deleted, or never existed.
    Nothing,
}

#[derive(Debug)]
pub(super) struct Document {
    pub(super) id: &'static str,
    pub(super) variants: Vec<(&'static str, Content)>,
}

/// All documents of a scenario.
#[derive(Debug)]
pub(super) struct Library {
    pub(super) documents: Vec<Document>,
    /// The documents that nobody changes.
    pub(super) fixed: Vec<Content>,
}

/// The time of the model.
#[expect(clippy::unreachable, reason = "the number is the time of a day in 2027")]
pub(super) fn now() -> Timestamp {
    Timestamp::from_unix_seconds(1_800_000_000).unwrap_or_else(|_| unreachable!())
}

fn place_of(person: &Person) -> Option<u8> {
    PEOPLE.iter().position(|name| *name == person.as_str()).and_then(|place| u8::try_from(place).ok())
}

impl Library {
    pub(super) fn content(&self, documents: &Documents, place: u8) -> Option<&Content> {
        self.documents
            .get(usize::from(place))?
            .variants
            .get(usize::from(documents.variant(place)))
            .map(|(_, content)| content)
    }

    pub(super) fn contents<'a>(&'a self, documents: &'a Documents) -> impl Iterator<Item = &'a Content> {
        let places = (0u8..).take(self.documents.len());
        places.filter_map(|place| self.content(documents, place)).chain(&self.fixed)
    }

    fn principals<'a>(&'a self, documents: &'a Documents) -> impl Iterator<Item = &'a PrincipalSpec> {
        self.contents(documents)
            .filter_map(|content| if let Content::Principal(spec) = content { Some(spec) } else { None })
    }

    pub(super) fn grants<'a>(&'a self, documents: &'a Documents) -> impl Iterator<Item = &'a GrantSpec> {
        self.contents(documents)
            .filter_map(|content| if let Content::Grant(spec) = content { Some(spec) } else { None })
    }

    pub(super) fn workspaces<'a>(&'a self, documents: &'a Documents) -> impl Iterator<Item = &'a Workspace> {
        self.contents(documents)
            .filter_map(|content| if let Content::Workspace(workspace) = content { Some(&**workspace) } else { None })
    }

    /// The policy with this id.
    pub(super) fn policy<'a>(&'a self, documents: &Documents, id: &str) -> Option<&'a Policy> {
        let place = self.documents.iter().position(|document| document.id == id)?;
        match self.content(documents, u8::try_from(place).ok()?) {
            Some(Content::Policy(policy)) => Some(policy),
            _ => None,
        }
    }

    /// Whether each workspace has its policy, and no two have the same state. The API refuses everything else.
    pub(super) fn is_complete(&self, documents: &Documents) -> bool {
        let mut states = Vec::new();
        self.workspaces(documents).all(|workspace| {
            let is_alone = !states.contains(&&workspace.spec.state);
            states.push(&workspace.spec.state);
            is_alone && self.policy(documents, workspace.spec.policy.as_str()).is_some()
        })
    }

    /// The workspaces that manage the infrastructure that was applied at the beginning, with their places.
    pub(super) fn governed<'a>(&'a self, documents: &'a Documents) -> impl Iterator<Item = (u8, &'a Workspace)> {
        let places = (0u8..).take(self.documents.len());
        places.filter_map(|place| match self.content(documents, place) {
            Some(Content::Workspace(workspace)) if self.has_infrastructure(workspace) => Some((place, &**workspace)),
            _ => None,
        })
    }

    /// Whether a workspace has the state of the one in which a run was applied.
    pub(super) fn has_infrastructure(&self, workspace: &Workspace) -> bool {
        workspace.spec.state.key == "payments"
    }

    /// The person and whether it is a bot, for a caller with this role and session.
    fn identify(&self, documents: &Documents, role: &str, session: &str) -> Option<(u8, bool)> {
        let found = |session: Option<&str>| {
            let has = |spec: &&PrincipalSpec| {
                spec.iam.iter().any(|iam| iam.role == role && iam.session.as_deref() == session)
            };
            self.principals(documents).find(has).and_then(|spec| Some((place_of(&spec.person)?, spec.bot)))
        };
        found(Some(session)).or_else(|| found(None))
    }

    /// Whether a person may do something in a workspace, or (`None`) change what belongs to no workspace.
    pub(super) fn may(&self, documents: &Documents, person: u8, action: Action, workspace: Option<&Workspace>) -> bool {
        self.grants(documents).any(|grant| {
            let allows = match workspace {
                Some(workspace) => grant.allows_on(action, &workspace.id, workspace.namespace),
                None => grant.allows(action, None),
            };
            grant.person.as_ref().and_then(place_of) == Some(person) && !grant.has_ended(now()) && allows
        })
    }

    /// Whether a person has a grant to administer everything.
    pub(super) fn administers(&self, documents: &Documents, person: u8) -> bool {
        self.may(documents, person, Action::Administer, None)
    }

    /// Whether one of the roles of `ana` is another person who administers: by a grant, or (`by_role`) because it is the shared role.
    pub(super) fn has_second_administrator(&self, documents: &Documents, by_role: bool) -> bool {
        [(SHARED_ROLE, "ana"), (SECOND_ROLE, "any")].into_iter().any(|(role, session)| {
            let found = self.identify(documents, role, session).filter(|(person, bot)| *person != ANA && !bot);
            found.is_some_and(|(person, _)| by_role && role == SHARED_ROLE || self.administers(documents, person))
        })
    }

    /// The persons as whom `ana` may do something in a workspace, and whether each is a bot, with her identity for the trace.
    fn identities(
        &self,
        documents: &Documents,
        action: Action,
        workspace: &Workspace,
        [first, second]: [&'static str; 2],
    ) -> Vec<(&'static str, u8, bool)> {
        let callers = [(first, SHARED_ROLE, "ana"), (second, SECOND_ROLE, "any")];
        let persons = callers.into_iter().filter_map(|(what, role, session)| {
            let (person, bot) = self.identify(documents, role, session)?;
            Some((what, person, bot))
        });
        persons.filter(|(_, person, _)| self.may(documents, *person, action, Some(workspace))).collect()
    }

    /// The authors that a run by `ana` can have. A bot names whomever it wants, and a pipeline names who wrote the change that it applies.
    pub(super) fn authors(&self, documents: &Documents, workspace: &Workspace) -> Vec<(&'static str, Option<u8>)> {
        let what = ["proposes", "proposes with her second role"];
        let own = self.identities(documents, Action::Propose, workspace, what);
        let mut authors: Vec<_> =
            own.into_iter().map(|(what, person, bot)| (what, Some(if bot { BOB } else { person }))).collect();
        let has_account = |spec: &&PrincipalSpec| spec.forge.iter().any(|forge| forge.user == SECOND_ACCOUNT);
        let author = self.principals(documents).find(has_account).and_then(|spec| place_of(&spec.person));
        authors.push(("merges a change that she wrote with her second account", author));
        authors
    }

    /// The persons as whom `ana` can approve.
    pub(super) fn approvers(&self, documents: &Documents, workspace: &Workspace) -> Vec<(&'static str, u8)> {
        let what = ["approves", "approves with her second role"];
        let own = self.identities(documents, Action::Approve, workspace, what);
        own.into_iter().filter(|(.., bot)| !bot).map(|(what, person, _)| (what, person)).collect()
    }

    /// Everybody who may approve in a workspace, one bit each.
    pub(super) fn all_approvers(&self, documents: &Documents, workspace: &Workspace) -> u8 {
        let people = (0u8..).take(PEOPLE.len());
        let may = |person: &u8| self.may(documents, *person, Action::Approve, Some(workspace));
        people.filter(may).fold(0, |all, person| all | 1 << person)
    }

    /// Whether the policy of a workspace asks for somebody of the group.
    pub(super) fn needs_group(&self, documents: &Documents, workspace: &Workspace) -> bool {
        self.policy(documents, workspace.spec.policy.as_str()).is_some_and(|policy| !policy.approvals.is_empty())
    }

    /// Whether these approvals are enough. If nobody knows the author, the first one may be by the author.
    pub(super) fn are_enough(&self, documents: &Documents, approvers: u8, author: Option<u8>, group: bool) -> bool {
        let is_member = |content: &Content| match content {
            Content::Group(group) => {
                group.members.iter().filter_map(place_of).any(|member| approvers & 1 << member != 0)
            }
            _ => false,
        };
        let needed = if author.is_none() { 2 } else { 1 };
        approvers.count_ones() >= needed && (!group || self.contents(documents).any(is_member))
    }
}
