//! Keeps the catalog's rules about harmful changes for each type and path of a plan.

use std::cell::RefCell;
use std::collections::BTreeMap;

use plangate_catalog::harm::{Direction, HarmRule, SettingOf};

use super::google_roles;

/// The rules for a resource type, the most specific first.
pub(crate) struct Entries {
    pub(super) all: Vec<&'static HarmRule>,
    /// The object of which the type is only a setting.
    pub(super) owner: Option<&'static SettingOf>,
    /// Whether its creation can harm an existing object.
    pub(super) is_setting: bool,
    /// Hundreds of patterns are matched only once for each path.
    by_path: RefCell<BTreeMap<Vec<String>, Vec<&'static HarmRule>>>,
}

impl Entries {
    fn new(kind: &str) -> Self {
        let mut all = Vec::from_iter(plangate_catalog::harms(kind));
        // A restart follows from a resize or an upgrade, so people read of it last.
        all.sort_by_key(|rule| matches!(rule.change, Direction::Restarts));
        let owner = plangate_catalog::find(kind).and_then(|entry| entry.setting_of.as_ref());
        let is_setting = owner.is_some() || google_roles::owner(kind).is_some();
        Self { all, owner, is_setting, by_path: RefCell::default() }
    }

    /// Those about the value at `path`.
    pub(super) fn at(&self, path: &[&str]) -> Vec<&'static HarmRule> {
        let matching = || self.all.iter().copied().filter(|rule| rule.names(path)).collect();
        self.by_path.borrow_mut().entry(path.iter().map(ToString::to_string).collect()).or_insert_with(matching).clone()
    }
}

/// The entries for the types that were asked for.
#[derive(Default)]
pub(crate) struct Tables<'k>(BTreeMap<&'k str, Entries>);

impl<'k> Tables<'k> {
    pub(crate) fn of(&mut self, kind: &'k str) -> &Entries {
        self.0.entry(kind).or_insert_with(|| Entries::new(kind))
    }
}
