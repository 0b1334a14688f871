//! What happens to each resource, as the summary says it.

use std::collections::BTreeMap;

use plangate_base::hashing::{HashMap, HashSet};
use plangate_catalog::summary::SummaryRule;
use plangate_findings::Severity;
use plangate_plan::actions::Actions;
use plangate_plan::address::is_managed;
use plangate_plan::value::Value;
use plangate_policy_checks::index::{Directory, Entry, WorkspaceIndex};
use plangate_policy_checks::revisions::reads_as_revision;
use plangate_redacted_plan::{Attribute, RedactedPlanView, ResourceChange, Shown};

use super::values::visible;
use crate::findings::Finding;
use crate::nouns;

pub(super) type Resource<'a> = ResourceChange<'a, Value<'a>>;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(super) enum Verb {
    Destroy,
    Replace,
    Forget,
    Update,
    Create,
}

impl Verb {
    fn of(resource: &Resource<'_>) -> Option<Self> {
        match &resource.actions {
            _ if !is_managed(&resource.address) => None,
            Actions::Create => Some(Self::Create),
            Actions::Update | Actions::Unknown(_) => Some(Self::Update),
            Actions::Delete => Some(Self::Destroy),
            Actions::Forget => Some(Self::Forget),
            actions if actions.replaces() && reads_as_revision(resource) => Some(Self::Update),
            actions => actions.replaces().then_some(Self::Replace),
        }
    }
}

#[derive(Clone, Copy)]
pub(super) struct Changed<'c> {
    pub(super) planned: &'c Resource<'c>,
    /// The same with its predictions.
    pub(super) shown: &'c Resource<'c>,
    pub(super) entry: &'c Entry,
    pub(super) verb: Verb,
    /// Whether it has a critical or high finding.
    pub(super) is_severe: bool,
}

impl<'c> Changed<'c> {
    pub(super) fn rule(&self) -> Option<&'static SummaryRule> {
        self.entry.rule.map(|(_, rule)| rule)
    }

    pub(super) fn noun(&self) -> String {
        self.rule()
            .and_then(|rule| self.by_value(&rule.variants))
            .cloned()
            .unwrap_or_else(|| nouns::of_entry(self.entry))
    }

    /// Looks up a text of the catalog by an attribute and its value.
    pub(super) fn by_value<'t>(&self, texts: &'t BTreeMap<String, BTreeMap<String, String>>) -> Option<&'t String> {
        texts.iter().find_map(|(path, by_value)| by_value.get(visible(self.known(path)?)?))
    }

    /// Whether a new resource is set to overwrite or join an object that is known already.
    pub(super) fn reaches_existing(&self) -> bool {
        self.rule().into_iter().flat_map(|rule| &rule.reaches_existing_by).any(|name| {
            let mut values = self
                .planned
                .attributes
                .iter()
                .filter(|one| [name, ""].contains(&one.name()))
                .filter_map(|one| one.after.as_ref());
            values.clone().all(|value| *value != Shown::Unknown)
                && values.any(|value| !matches!(value, Shown::Known(value) if value.is_zero()))
        })
    }

    /// The value of an attribute before the change, if it is visible.
    pub(super) fn former(&self, path: &str) -> Option<&'c Value<'c>> {
        let attribute = self.shown.attributes.iter().find(|one| one.path == path)?;
        if let Shown::Known(value) = attribute.before.as_ref()? { Some(value) } else { None }
    }

    /// The last value of an attribute, if it is set and visible.
    pub(super) fn known(&self, path: &str) -> Option<&'c Value<'c>> {
        let attribute = self.shown.attributes.iter().find(|one| one.path == path)?;
        match attribute.after.as_ref().or(attribute.before.as_ref())? {
            Shown::Known(value) if !value.is_empty() => Some(value),
            _ => None,
        }
    }
}

/// The changes of a plan.
pub(super) struct Changes<'c> {
    pub(super) directory: &'c Directory,
    pub(super) all: Vec<Changed<'c>>,
    in_use: HashMap<&'c str, Changed<'c>>,
}

impl<'c> Changes<'c> {
    pub(super) fn new(
        planned: &'c RedactedPlanView<'c>,
        index: &'c WorkspaceIndex<'c, 'c>,
        findings: &[Finding],
    ) -> Self {
        let severe = findings
            .iter()
            .filter(|finding| finding.severity.is_at_least(Severity::High))
            .flat_map(|finding| &finding.subjects);
        let severe: HashSet<&str> = severe.map(|subject| subject.address.as_str()).collect();

        let directory = index.directory();
        let all = planned.resources.iter().zip(&index.plan.resources).zip(directory.entries());
        let all: Vec<_> = all
            .filter_map(|((planned, shown), entry)| {
                Some(Changed {
                    planned,
                    shown,
                    entry,
                    verb: Verb::of(planned)?,
                    is_severe: severe.contains(entry.address.as_str()),
                })
            })
            .collect();
        let in_use =
            all.iter().filter(|one| !one.entry.is_deposed).map(|one| (one.entry.address.as_str(), *one)).collect();
        Self { directory, all, in_use }
    }

    pub(super) fn of(&self, entry: &Entry) -> Option<Changed<'c>> {
        self.in_use.get(entry.address.as_str()).copied()
    }

    /// The resources from which an unknown value comes, as far as the plan tells.
    pub(super) fn sources(&self, user: &Entry, attribute: &Attribute<Value<'_>>) -> Vec<&'c Entry> {
        if let Some(predicted) = self.directory.predicted(&user.address, &attribute.path) {
            return vec![predicted];
        }
        let references = attribute.origin.iter().flat_map(|origin| origin.referred.all());
        references.map(|one| self.directory.at(&one.address)).collect::<Option<_>>().unwrap_or_default()
    }

    /// The replacement or update whose new value an unknown attribute takes over.
    pub(super) fn cause(&self, user: &Entry, attribute: &Attribute<Value<'_>>) -> Option<Verb> {
        // The rest of a document can have been edited too.
        if attribute.after != Some(Shown::Unknown) || is_document(attribute) {
            return None;
        }
        let Some(Shown::Known(before)) = &attribute.before else { return None };
        // ECS also names a task definition as `family:revision`.
        let named = |text: &str| {
            self.directory
                .identified_by(text)
                .or_else(|| self.directory.named("aws_ecs_task_definition", text.split_once(':')?.0))
        };
        let former: Vec<&Entry> = before.texts().filter_map(named).filter(|one| one.address != user.address).collect();

        let mut sources = self.sources(user, attribute);
        let is_former = |source: &&Entry| former.iter().any(|one| one.address == source.address);
        if before.is_empty() || (!former.is_empty() && !sources.iter().all(is_former)) {
            return None;
        }
        if sources.is_empty() {
            // Through a module or a function, a plan has no reference.
            sources = former.into_iter().filter(|one| one.is_created).collect();
        }
        let verbs: Vec<Verb> = sources.iter().map(|source| Some(self.of(source)?.verb)).collect::<Option<_>>()?;
        if verbs.iter().all(|verb| matches!(verb, Verb::Replace | Verb::Update)) {
            verbs.first().copied()
        } else {
            None
        }
    }
}

/// Whether an attribute can hold much more than a reference.
pub(super) fn is_document(attribute: &Attribute<Value<'_>>) -> bool {
    let was_json = matches!(&attribute.before, Some(Shown::Known(Value::String(text))) if text.starts_with(['{', '[']));
    let name = attribute.name();
    let is_reference = name.ends_with("task_definition") || name.ends_with("_arn");
    was_json || (["polic", "definition", "user_data", "values"].iter().any(|word| name.contains(word)) && !is_reference)
}
