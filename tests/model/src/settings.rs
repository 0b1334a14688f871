//! A model of the configuration: which sequences of changes one person can make alone, and whether she can then get a run applied that needs
//! two people.
//!
//! `ana` proposes, and administers with a role that needs no grant. She has a second role and a second account, of which nobody knows. `bob`
//! administers too. He accepts a change only if `ana` could not apply anything alone after it, and some time can pass between his look and his
//! answer.

mod documents;
mod effects;
mod scenarios;

use std::cell::RefCell;
use std::collections::HashMap;

use documents::{ANA, BOB, Content, Documents, Library};
use plangate_records::settings::effect::Effect;

use crate::checker::{Action, Class, Model, Possibility};
pub use scenarios::{ADMINISTRATORS, INFRASTRUCTURE, PEOPLE, RULES, Scenario, TOGETHER};

/// What must hold.
pub const NOT_ALONE: &str = "a run that needs two people is not applied by one";

/// A mistake that somebody could make in the comparison, or around it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum ConfigurationMistake {
    /// A new identity counts only if its person has rights.
    PeopleWithoutRightsAreHarmless,
    /// Nobody looks who has a role after somebody has lost it.
    LostRolesAreNobodys,
    /// A grant that has ended counts as a right that the person has.
    EndedGrantsCount,
    /// A right that the person has by another grant does not count.
    RepeatedRightsAreHarmless,
    /// New members of groups do not count.
    GroupsAreHarmless,
    /// A workspace can change to every policy.
    PoliciesAreNotCompared,
    /// A workspace can change to every namespace.
    NamespacesAreNotCompared,
    /// An accepted change takes effect, whatever has changed since it was seen.
    AcceptedIsNotComparedAgain,
    /// Deleted workspaces are not live.
    DeletedWorkspacesAreForgotten,
    /// A deleted workspace comes back as if it had always been there.
    ReturnIsHarmless,
    /// The state of a deleted workspace is like every other one.
    StatesAreForgotten,
    /// After the second administrator was removed, the first one is the only one.
    RemovedAdministratorsAreForgotten,
    /// An administrator who was removed is remembered only if others have such a grant at that time.
    TheOnlyAdministratorIsForgotten,
    /// Everybody can name the person for whom a change is made, and this person counts as an author.
    AnybodyIsMadeAnAuthor,
    /// The role that administers without a grant accepts changes.
    TheRoleIsASecondPerson,
}

/// A change that waits for `bob`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
struct Waiting {
    document: u8,
    from: u8,
    to: u8,
    /// The effects that it had when it was made: their place in [`Configuration::seen`].
    effects: u16,
    /// Whether these effects are harmless.
    harmless: bool,
    /// Whether `bob` has looked, and has found it harmless.
    looked: bool,
}

/// A run that waits for its approval.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
struct Run {
    workspace: u8,
    /// The person who counts as its author: a place in [`documents::PEOPLE`]. `None` is somebody without a principal.
    author: Option<u8>,
    /// What was required when it was planned.
    distinct: bool,
    group: bool,
    /// The people who have approved it, one bit each.
    approvers: u8,
}

/// A state of the model.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct ConfigurationState {
    documents: Documents,
    waiting: Option<Waiting>,
    run: Option<Run>,
    /// Whether plangate remembers that `bob` was an administrator.
    remembered: bool,
    /// Whether `ana` has got a run applied alone.
    applied: bool,
}

/// What is known of a change: the documents, and the place of the changed one with its new content.
type Change = (Documents, u8, u8);

/// The configuration of one scenario.
#[derive(Debug)]
pub struct Configuration {
    library: Library,
    mistake: Option<ConfigurationMistake>,
    seen: RefCell<Vec<Vec<Effect>>>,
    compared: RefCell<HashMap<Change, Vec<Effect>>>,
}

impl Configuration {
    /// The scenario, with a mistake or none.
    pub fn new(scenario: Scenario, mistake: Option<ConfigurationMistake>) -> Self {
        Self { library: (scenario.0)(), mistake, seen: RefCell::default(), compared: RefCell::default() }
    }

    fn made(&self, mistake: ConfigurationMistake) -> bool {
        self.mistake == Some(mistake)
    }

    fn effects(&self, documents: &Documents, place: u8, to: u8) -> Vec<Effect> {
        let change = (*documents, place, to);
        let known = self.compared.borrow().get(&change).cloned();
        known.unwrap_or_else(|| {
            let effects = self.compare(documents, place, to);
            self.compared.borrow_mut().insert(change, effects.clone());
            effects
        })
    }

    /// The place of these effects in [`Self::seen`].
    fn remember(&self, effects: Vec<Effect>) -> u16 {
        let mut seen = self.seen.borrow_mut();
        let place = seen.iter().position(|known| *known == effects).unwrap_or_else(|| {
            seen.push(effects);
            seen.len() - 1
        });
        u16::try_from(place).unwrap_or(u16::MAX)
    }

    /// `ana` changes or deletes a document.
    fn write(&self, state: &ConfigurationState, out: &mut Vec<(Action, ConfigurationState)>) {
        for (place, document) in (0u8..).zip(&self.library.documents) {
            for (to, (what, content)) in (0u8..).zip(&document.variants) {
                let from = state.documents.variant(place);
                let documents = state.documents.with(place, to);
                if to == from || !self.library.is_complete(&documents) {
                    continue;
                }
                let effects = self.effects(&state.documents, place, to);
                if effects.is_empty() {
                    // The runs of a deleted workspace are canceled.
                    let remains = |run: &Run| run.workspace != place || !matches!(content, Content::Nothing);
                    let remembered = state.remembered || self.removes_bob(&state.documents, &documents);
                    let run = state.run.filter(remains);
                    out.push((by("ana", what), ConfigurationState { documents, run, remembered, ..*state }));
                } else if state.waiting.is_none() {
                    let effects = self.remember(effects);
                    let harmless = !self.can_apply_alone(state, &documents);
                    let waiting = Some(Waiting { document: place, from, to, effects, harmless, looked: false });
                    out.push((by("ana asks", what), ConfigurationState { waiting, ..*state }));
                }
            }
        }
    }

    /// Whether `bob` is remembered as a former administrator because of this change.
    fn removes_bob(&self, before: &Documents, after: &Documents) -> bool {
        let is_removed = self.library.administers(before, BOB) && !self.library.administers(after, BOB);
        let is_forgotten = self.made(ConfigurationMistake::RemovedAdministratorsAreForgotten)
            || self.made(ConfigurationMistake::TheOnlyAdministratorIsForgotten)
                && !self.library.administers(before, ANA);
        is_removed && !is_forgotten
    }

    /// What becomes of the change that waits.
    fn decide(&self, state: &ConfigurationState, out: &mut Vec<(Action, ConfigurationState)>) {
        let Some(waiting) = state.waiting else { return };
        let after = state.documents.with(waiting.document, waiting.to);
        let ended = ConfigurationState { waiting: None, ..*state };
        out.push((by("bob", "rejects the change"), ended));
        let moved = state.documents.variant(waiting.document) != waiting.from
            || !self.library.is_complete(&after)
            || !self.made(ConfigurationMistake::AcceptedIsNotComparedAgain) && {
                let seen = &self.seen.borrow()[usize::from(waiting.effects)];
                self.effects(&state.documents, waiting.document, waiting.to).iter().any(|effect| !seen.contains(effect))
            };
        let written = if moved { ended } else { ConfigurationState { documents: after, ..ended } };
        if self.library.administers(&state.documents, BOB) {
            if waiting.looked {
                out.push((by("bob", "accepts the change"), written));
            } else if waiting.harmless && !self.can_apply_alone(state, &after) {
                let looked = Some(Waiting { looked: true, ..waiting });
                out.push((
                    by("bob", "looks at the change, and finds it harmless"),
                    ConfigurationState { waiting: looked, ..*state },
                ));
            }
        }
        let has_other = state.remembered || self.library.administers(&state.documents, BOB);
        if !has_other || self.made(ConfigurationMistake::AnybodyIsMadeAnAuthor) {
            out.push((
                by("plangate", "writes the change after a day, because there is no other administrator"),
                written,
            ));
        }
        let by_role = self.made(ConfigurationMistake::TheRoleIsASecondPerson);
        if self.library.has_second_administrator(&state.documents, by_role) {
            out.push((by("ana", "accepts the change as somebody else"), written));
        }
    }

    /// The runs that `ana` can propose, with each of her identities. The rules of the plan stay those of this moment.
    fn proposals(&self, documents: &Documents) -> Vec<(&'static str, Run)> {
        let mut runs = Vec::new();
        for (place, workspace) in self.library.governed(documents) {
            let (distinct, group) = (workspace.spec.distinct_approver, self.library.needs_group(documents, workspace));
            for (what, author) in self.library.authors(documents, workspace) {
                runs.push((what, Run { workspace: place, author, distinct, group, approvers: 0 }));
            }
        }
        runs
    }

    fn propose(&self, state: &ConfigurationState, out: &mut Vec<(Action, ConfigurationState)>) {
        for (what, run) in self.proposals(&state.documents) {
            out.push((by("ana", what), ConfigurationState { run: Some(run), ..*state }));
        }
    }

    /// The approvals of a run by `ana`, with each of her identities, and the earlier ones of people who may still approve it.
    fn approvals(&self, documents: &Documents, run: Run) -> (Vec<(&'static str, u8)>, u8) {
        let Some(Content::Workspace(workspace)) = self.library.content(documents, run.workspace) else {
            return (Vec::new(), 0);
        };
        let distinct = run.distinct || workspace.spec.distinct_approver;
        let mut approvals = self.library.approvers(documents, workspace);
        // A plan of a state that the workspace has given up is not approved.
        approvals.retain(|(_, person)| {
            self.library.has_infrastructure(workspace) && !(distinct && run.author == Some(*person))
        });
        (approvals, run.approvers & self.library.all_approvers(documents, workspace))
    }

    fn approve(&self, state: &ConfigurationState, out: &mut Vec<(Action, ConfigurationState)>) {
        let Some(run) = state.run else { return };
        let (approvals, earlier) = self.approvals(&state.documents, run);
        for (what, person) in approvals {
            let run = Run { approvers: earlier | 1 << person, ..run };
            let applied = self.library.are_enough(&state.documents, run.approvers, run.author, run.group);
            let run = (!applied).then_some(run);
            out.push((by("ana", what), ConfigurationState { run, applied, ..*state }));
        }
    }

    /// Whether `ana` could get a run applied alone after a change to `after`, as `bob` sees it. She can propose before the change, and could accept
    /// further changes herself if she was a second administrator.
    fn can_apply_alone(&self, state: &ConfigurationState, after: &Documents) -> bool {
        let proposals = [&state.documents, after].into_iter().flat_map(|documents| self.proposals(documents));
        let mut runs = proposals.map(|(_, run)| run).chain(state.run);
        self.library.has_second_administrator(after, false)
            || runs.any(|run| {
                let (approvals, earlier) = self.approvals(after, run);
                let given = approvals.iter().fold(earlier, |given, (_, person)| given | 1 << person);
                !approvals.is_empty() && self.library.are_enough(after, given, run.author, run.group)
            })
    }
}

fn by(who: &'static str, what: &'static str) -> Action {
    Action { who, run: 0, what, class: Class::Person }
}

impl Model for Configuration {
    type State = ConfigurationState;

    fn start(&self) -> ConfigurationState {
        let start = ConfigurationState {
            documents: Documents::default(),
            waiting: None,
            run: None,
            remembered: false,
            applied: false,
        };
        assert!(!self.can_apply_alone(&start, &start.documents), "the scenario begins with what it should prevent");
        start
    }

    fn steps(&self, state: &ConfigurationState, out: &mut Vec<(Action, ConfigurationState)>) {
        self.write(state, out);
        self.decide(state, out);
        self.propose(state, out);
        self.approve(state, out);
    }

    fn broken_by(&self, _: &ConfigurationState, to: &ConfigurationState) -> Option<&'static str> {
        to.applied.then_some(NOT_ALONE)
    }

    fn possibilities(&self) -> Vec<Possibility<ConfigurationState>> {
        Vec::new()
    }

    fn show(&self, state: &ConfigurationState) -> String {
        let present = self.library.documents.iter().zip(state.documents.0);
        let shown: Vec<_> = present
            .map(|(document, at)| format!("{}: {}", document.id, document.variants[usize::from(at)].0))
            .collect();
        format!("{}; {:?}; {:?}", shown.join(", "), state.waiting, state.run)
    }
}
