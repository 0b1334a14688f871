//! The one place that finds the resources of a workspace, before and after the apply. It has only redacted values.
//!
//! | from | to | |
//! |---|---|---|
//! | the subject of a finding, or a reference | its change | [`WorkspaceIndex::resource`], [`WorkspaceIndex::in_use`] |
//! | the values of a resource | the destroyed objects that they name | `destroyed_named_by` |
//! | a type and a name, or an ARN | whether that object comes or goes | `Lifetimes` |
//! | an id, an ARN or a name | any resource, its owner and its parts | [`Directory`] |
//!
//! Each part is built when it is first asked, so a small question stays cheap.

mod directory;
mod entry;
mod lifetimes;
mod supplement;

use std::cell::OnceCell;
use std::collections::BTreeSet;

use plangate_redacted_plan::{NameSearch, Names, RedactedPlanView};

use crate::subject::{Resource, SubjectKey, subject_key};
pub use directory::{Directory, Owner};
pub use entry::Entry;
pub(crate) use entry::{name_attributes, visible_text};
pub(crate) use lifetimes::Lifetimes;
pub use supplement::IndexSupplement;

/// Answers questions about the resources of one redacted plan.
pub struct WorkspaceIndex<'v, 'a> {
    pub plan: &'v RedactedPlanView<'a>,
    unpredicted: &'v RedactedPlanView<'a>,
    supplement: Option<&'v IndexSupplement>,
    /// Positions in the plan, sorted by their subjects.
    subjects: OnceCell<Vec<usize>>,
    destroyed: OnceCell<Option<NameSearch>>,
    lifetimes: OnceCell<Lifetimes>,
    directory: OnceCell<Directory>,
}

impl<'v, 'a> WorkspaceIndex<'v, 'a> {
    pub const fn new(plan: &'v RedactedPlanView<'a>) -> Self {
        Self::with_predictions(plan, plan, None)
    }

    /// `plan` has the predictions, which replace the origins of the unknown values in `unpredicted`.
    pub const fn with_predictions(
        plan: &'v RedactedPlanView<'a>,
        unpredicted: &'v RedactedPlanView<'a>,
        supplement: Option<&'v IndexSupplement>,
    ) -> Self {
        Self {
            plan,
            unpredicted,
            supplement,
            subjects: OnceCell::new(),
            destroyed: OnceCell::new(),
            lifetimes: OnceCell::new(),
            directory: OnceCell::new(),
        }
    }

    /// Iterates over the object in use and the deposed ones.
    pub(crate) fn at_address(&self, address: &str) -> impl Iterator<Item = &'v Resource<'a>> {
        let all = &self.plan.resources;
        let subjects = self.subjects.get_or_init(|| {
            let mut positions: Vec<usize> = (0..all.len()).collect();
            positions.sort_by_key(|position| all.get(*position).map(subject_key));
            positions
        });
        let first = subjects.partition_point(|position| all.get(*position).is_some_and(|one| *one.address < *address));
        subjects
            .iter()
            .skip(first)
            .filter_map(|position| all.get(*position))
            .take_while(move |one| one.address == address)
    }

    /// `None` also if two resources have this key, which no engine writes.
    pub fn resource(&self, subject: SubjectKey<'_>) -> Option<&'v Resource<'a>> {
        let mut found = self.at_address(subject.0).filter(|one| subject_key(one) == subject);
        match (found.next(), found.next()) {
            (only, None) => only,
            _ => None,
        }
    }

    /// The object in use, which is what a reference means.
    pub fn in_use(&self, address: &str) -> Option<&'v Resource<'a>> {
        self.resource((address, None))
    }

    /// The destroyed objects whose id or ARN `user` has before its change, each with its position in the plan.
    pub(crate) fn destroyed_named_by(
        &self,
        user: &Resource<'_>,
    ) -> impl Iterator<Item = (usize, &'v Resource<'a>)> + use<'v, 'a> {
        let all = &self.plan.resources;
        let search = self.destroyed.get_or_init(|| {
            let mut names = Names::default();
            for (position, resource) in all.iter().enumerate().filter(|(_, one)| one.actions.destroys()) {
                names.add(position, &resource.kind, &resource.attributes);
            }
            names.into_search()
        });
        let used = search
            .as_ref()
            .map_or_else(BTreeSet::new, |search| search.used_in(&user.attributes, |one| one.before.as_ref()));
        used.into_iter().filter_map(|position| Some((position, all.get(position)?)))
    }

    pub(crate) fn lifetimes(&self) -> &Lifetimes {
        self.lifetimes.get_or_init(|| Lifetimes::new(self.plan))
    }

    pub fn directory(&self) -> &Directory {
        self.directory.get_or_init(|| Directory::new(self.unpredicted, self.supplement.cloned().unwrap_or_default()))
    }
}
