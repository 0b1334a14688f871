//! What a heading says about several workspaces: a state that holds for all of them, or else where each state holds.

use std::collections::BTreeMap;

use plangate_base::display::{capital, count};

use super::codes::ChangeState;
use super::list::Checklist;

/// With these limits, a commit status has room for its next step.
const MAX_STATES: usize = 3;
const MAX_NAMES_PER_STATE: usize = 2;
const MAX_CHARS_WITH_NAMES: usize = 72;

/// The workspaces of a pull request that a card or a page does not show. Its reader may not be allowed to know their names.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct UnshownWorkspaces {
    /// How many have the change.
    pub applied: usize,
    /// How many lack it.
    pub unapplied: usize,
}

/// `Applied`, or `Applied in staging, rejected in production`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Heading {
    state: ChangeState,
    /// What has happened comes first, and then what is most urgent. Empty if the state is about the pull request itself.
    groups: Vec<(ChangeState, Vec<String>)>,
    unshown: UnshownWorkspaces,
}

impl Heading {
    /// `state` is that of the combined checklist. The workspaces come with their names and their own states.
    pub fn new<'a>(state: ChangeState, workspaces: impl IntoIterator<Item = (&'a str, ChangeState)>) -> Self {
        let mut by_name = BTreeMap::new();
        for (name, own) in workspaces {
            // No workspace is ready for a merge that another one holds back.
            let is_held_back = own == ChangeState::ReadyToMerge && state != own;
            let own = if is_held_back { ChangeState::Waiting } else { own };
            by_name.entry(name).and_modify(|known| *known = own.min(*known)).or_insert(own);
        }

        let mut by_state = BTreeMap::<ChangeState, Vec<String>>::new();
        for (name, own) in by_name {
            by_state.entry(own).or_default().push(name.to_owned());
        }
        if is_about_merge(state) {
            by_state.remove(&ChangeState::NoChanges);
        }
        if !by_state.contains_key(&state) {
            by_state.clear();
        }

        let mut groups: Vec<_> = by_state.into_iter().collect();
        groups.sort_by_key(|(own, _)| (*own != ChangeState::Applied, *own != state));
        Self { state, groups, unshown: UnshownWorkspaces::default() }
    }

    /// The combined checklist of these workspaces, and its heading.
    pub fn with_checklist(workspaces: &[(&str, Checklist)]) -> (Self, Checklist) {
        let checklist = Checklist::combine(workspaces.iter().map(|(name, one)| (*name, one)));
        (Self::new(checklist.state, workspaces.iter().map(|(name, one)| (*name, one.state))), checklist)
    }

    /// For a view of a part of the pull request.
    #[must_use]
    pub fn beside(self, unshown: UnshownWorkspaces) -> Self {
        Self { unshown, ..self }
    }

    /// The state that chooses a sign or a color. It says that nothing is left to apply only if that holds everywhere.
    pub fn state(&self) -> ChangeState {
        let is_complete = self.unshown.unapplied == 0 && self.groups.iter().all(|(own, _)| own.is_up_to_date());
        if self.state.is_up_to_date() && !is_complete { ChangeState::NotApplied } else { self.state }
    }

    /// Whether no state is known to hold for every workspace.
    pub fn is_mixed(&self) -> bool {
        let UnshownWorkspaces { applied, unapplied } = self.unshown;
        let may_differ = unapplied > 0 || (applied > 0 && self.state != ChangeState::Applied);
        self.groups.len() > 1 || (self.groups.len() == 1 && may_differ && !is_about_merge(self.state))
    }

    /// `not applied in 2 other workspaces`, where the shown ones would suggest otherwise.
    pub fn unshown_clause(&self) -> Option<String> {
        let number = self.unshown.unapplied as u64;
        let suggests_otherwise = self.groups.iter().any(|(own, _)| *own == ChangeState::Applied)
            || (self.state.is_up_to_date() && !self.groups.is_empty());
        (number > 0 && suggests_otherwise).then(|| format!("not applied in {}", count(number, "other workspace")))
    }

    /// The heading. `quote` makes a name safe for the interface.
    pub fn to_words(&self, quote: impl Fn(&str) -> String) -> String {
        capital(&self.to_clause(quote, None))
    }

    /// The same with a small first letter. A `detail` is about the workspaces with the state of the checklist, and follows them.
    pub fn to_clause(&self, quote: impl Fn(&str) -> String, detail: Option<&str>) -> String {
        if !self.is_mixed() {
            return self.state.in_words().to_lowercase();
        }
        let has_names = self.list(MAX_NAMES_PER_STATE, str::to_owned, None).chars().count() <= MAX_CHARS_WITH_NAMES;
        let shown = self.list(if has_names { MAX_NAMES_PER_STATE } else { 0 }, quote, detail);
        self.unshown_clause().into_iter().fold(shown, |shown, unshown| format!("{shown}, {unshown}"))
    }

    fn list(&self, max_names: usize, quote: impl Fn(&str) -> String, detail: Option<&str>) -> String {
        let mut parts = Vec::new();
        let mut has_noun = false;
        for (own, names) in self.groups.iter().take(MAX_STATES) {
            let place = if names.len() <= max_names {
                names.iter().map(|name| quote(name)).collect::<Vec<_>>().join(" and ")
            } else if has_noun {
                names.len().to_string()
            } else {
                has_noun = true;
                count(names.len() as u64, "workspace")
            };
            let detail = match detail {
                Some(text) if *own == self.state => format!(" ({text})"),
                _ => String::new(),
            };
            parts.push(format!("{} in {place}{detail}", own.in_words().to_lowercase()));
        }

        let more: usize = self.groups.iter().skip(MAX_STATES).map(|(_, names)| names.len()).sum();
        parts.extend((more > 0).then(|| format!("other states in {more}")));
        parts.join(", ")
    }
}

/// Whether the state says what the one merge needs. A workspace without changes does not contradict that.
const fn is_about_merge(state: ChangeState) -> bool {
    matches!(state, ChangeState::Draft | ChangeState::NeedsReview | ChangeState::ReadyToMerge)
}
