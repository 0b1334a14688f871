//! What happens to a resource, and why, in words.

use plangate_base::display::inert;
use plangate_plan::actions::Actions;
use plangate_plan::display::inline;
use plangate_plan::value::Value;
use plangate_redacted_plan::{Details, Shown};

use crate::model::Effect;

pub(super) struct ActionWording {
    pub(super) effect: Effect,
    /// The marks before the resource.
    pub(super) mark: &'static str,
    /// The phrase after its address.
    pub(super) phrase: String,
}

pub(super) fn action(actions: &Actions) -> ActionWording {
    let (effect, mark, phrase) = match actions {
        Actions::NoOp => (Effect::Relocate, "", "stays as it is"),
        Actions::Create => (Effect::Create, "+", "will be created"),
        Actions::Read => (Effect::Read, "<=", "will be read during the apply"),
        Actions::Update => (Effect::Update, "~", "will be updated in place"),
        Actions::Delete => (Effect::Destroy, "-", "will be destroyed"),
        Actions::DeleteThenCreate => (Effect::Replace, "-/+", "will be destroyed and created again"),
        Actions::CreateThenDelete => (Effect::Replace, "+/-", "will be created again, then the old one destroyed"),
        Actions::Forget => (Effect::Forget, ".", "will be removed from the state, but not destroyed"),
        Actions::ForgetThenCreate => {
            (Effect::Forget, "./+", "will be removed from the state without being destroyed, and a new one created")
        }
        Actions::CreateThenForget => (
            Effect::Forget,
            "+/.",
            "will be created again, and the old one removed from the state without being destroyed",
        ),
        Actions::Open => (Effect::Read, ">>", "will be opened during the apply"),
        Actions::Unknown(names) => {
            let phrase = format!("has actions that plangate does not know: {}", inert(&names.join(", ")));
            return ActionWording { effect: Effect::Unknown, mark: "?", phrase };
        }
    };
    ActionWording { effect, mark, phrase: phrase.to_owned() }
}

/// Where a resource comes from, if it is moved or imported.
pub(super) fn origin(details: &Details<'_, Value<'_>>) -> Option<String> {
    let import = details.import.as_ref().map(|import| match import {
        Shown::Known(id) => format!("will be imported from {}", inline(id)),
        Shown::Sensitive => "will be imported from (sensitive value)".to_owned(),
        Shown::Unknown => "will be imported".to_owned(),
    });
    let moved = details.previous_address.as_ref().map(|old| format!("has moved from {}", inert(old)));
    let parts: Vec<String> = [import, moved].into_iter().flatten().collect();
    (!parts.is_empty()).then(|| parts.join(" and "))
}

/// The engine's reason in words. New engines may have new reasons.
pub(super) fn because(reason: &str, replaced_by: &[String]) -> String {
    let causes = replaced_by.iter().map(|path| inert(path)).collect::<Vec<_>>().join(", ");
    let words = match reason {
        "replace_because_cannot_update" if causes.is_empty() => "it cannot be changed in place",
        "replace_because_cannot_update" => return format!("because this cannot be changed in place: {causes}"),
        "replace_because_tainted" => {
            "it is tainted: its creation failed, or a person marked it. To keep it, see docs/guides/state-surgery.md"
        }
        "replace_by_request" => "this run asks for it",
        "replace_by_triggers" => "`replace_triggered_by` names something that changes",
        "delete_because_no_resource_config" => "the configuration does not contain it",
        "delete_because_wrong_repetition" => "`count` or `for_each` was added or removed",
        "delete_because_count_index" => "`count` is smaller than its index",
        "delete_because_each_key" => "`for_each` does not contain its key",
        "delete_because_enabled_false" => "`enabled` is false",
        "delete_because_no_module" => "the configuration does not contain its module",
        "delete_because_no_move_target" => "the configuration does not contain the target of its `moved` block",
        "read_because_config_unknown" => "its arguments are not known yet",
        "read_because_dependency_pending" => "a resource that it depends on changes",
        "read_because_check_nested" => "it belongs to a check",
        "forgot_because_lifecycle_destroy_in_state" => "it was created with `destroy = false`",
        "forgot_because_lifecycle_destroy_in_config" => "the configuration has `destroy = false`",
        "provider_config_unknown" => "the configuration of its provider is not known yet",
        "resource_config_unknown" => "its configuration is not known yet",
        "instance_count_unknown" => "the number of its instances is not known yet",
        "absent_prereq" | "deferred_prereq" => "it depends on something that is left to a later run too",
        other => return format!("because of {}", inert(other)),
    };
    format!("because {words}")
}
