//! Finds the resources of a redacted plan, to describe them. The checks decide with `Workspace`, which has the whole plan.
//!
//! | from | to | |
//! |---|---|---|
//! | the subject of a finding, or a reference | its change | [`WorkspaceIndex::resource`], [`WorkspaceIndex::in_use`] |
//! | the values of a resource | the destroyed objects that they name | `destroyed_named_by` |
//! | a type and a name, or an ARN | whether that object comes or goes | `Lifetimes` |
//! | an unknown policy | the text that its document gives | [`WorkspaceIndex::keeps_policy`], `policy_of` |
//! | an id, an ARN or a name | any resource, its owner and its parts | [`Directory`] |
//!
//! Each part is built when it is first asked, so a small question stays cheap.

mod directory;
mod entry;
mod lifetimes;
mod policy_documents;
mod supplement;

use std::cell::{OnceCell, RefCell};
use std::collections::{BTreeMap, BTreeSet};

use plangate_redacted_plan::{NameSearch, Names, RedactedPlanView};

use crate::subject::{Resource, SubjectKey, Subjects};
pub use directory::{Directory, Owner};
pub use entry::Entry;
pub(crate) use entry::{name_attributes, visible_text};
pub(crate) use lifetimes::Lifetimes;
pub use plangate_predictions::policy_document::KIND as POLICY_DOCUMENT;
pub use supplement::IndexSupplement;

/// Answers questions about the resources of one redacted plan.
pub struct WorkspaceIndex<'v, 'a> {
    pub plan: &'v RedactedPlanView<'a>,
    unpredicted: &'v RedactedPlanView<'a>,
    supplement: Option<&'v IndexSupplement>,
    subjects: Subjects<'v, Resource<'a>>,
    destroyed: OnceCell<Option<NameSearch>>,
    lifetimes: OnceCell<Lifetimes>,
    directory: OnceCell<Directory>,
    /// The addresses to which a value refers with a proof.
    referred: OnceCell<BTreeSet<String>>,
    /// The texts of policy documents, by their addresses.
    rendered: RefCell<BTreeMap<String, Option<String>>>,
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
            subjects: Subjects::new(plan.resources.as_slice()),
            destroyed: OnceCell::new(),
            lifetimes: OnceCell::new(),
            directory: OnceCell::new(),
            referred: OnceCell::new(),
            rendered: RefCell::new(BTreeMap::new()),
        }
    }

    /// Iterates over the object in use and the deposed ones.
    pub(crate) fn at_address(&self, address: &str) -> impl Iterator<Item = &'v Resource<'a>> {
        self.subjects.at_address(address)
    }

    /// `None` also if two resources have this key, which no engine writes.
    pub fn resource(&self, subject: SubjectKey<'_>) -> Option<&'v Resource<'a>> {
        self.subjects.get(subject)
    }

    /// One of its resources as the redacted plan has it, without predictions.
    pub(crate) fn without_predictions(&self, resource: &Resource<'a>) -> Option<&'v Resource<'a>> {
        self.unpredicted.resources.get(self.plan.resources.element_offset(resource)?)
    }

    /// The object in use, which is what a reference means.
    pub fn in_use(&self, address: &str) -> Option<&'v Resource<'a>> {
        self.subjects.in_use(address)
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
