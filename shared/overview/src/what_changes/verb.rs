//! What happens to a resource, as the summary says it.

use plangate_guardrails::revisions::reads_as_revision;
use plangate_plan::actions::Actions;
use plangate_plan::address::is_managed;
use plangate_plan::value::Value;
use plangate_projection::ResourceChange;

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
    pub(super) fn of(resource: &Resource<'_>) -> Option<Self> {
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
