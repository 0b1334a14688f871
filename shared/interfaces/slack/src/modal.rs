//! The modals that ask why a run is rejected or approved, and the answers to them.

use plangate_records::settings::WORDS_LIMIT;
use serde_json::{Value, json};

use crate::interaction::{APPROVAL_MODAL, About, REASON, REASON_MODAL, Target};
use crate::text::{plain, section};

/// The modal that asks for the reason to reject what `about` names.
pub fn reason(about: &About) -> Value {
    let effect = match &about.target {
        Target::Run(run) => format!("{run} will not be applied. The reason is stored with the run."),
        Target::Change(change) => format!("{change} will not take effect. The reason is stored with the change."),
        Target::Batch | Target::Link => {
            "None of the runs that await approval in this message will be applied. The reason is stored with each."
                .to_owned()
        }
    };
    json!({
        "type": "modal",
        "callback_id": REASON_MODAL,
        "private_metadata": about.to_string(),
        "title": plain("Reject this change"),
        "submit": plain("Reject"),
        "close": plain("Back"),
        "blocks": [
            section(&effect),
            rejection_reason()
        ]
    })
}

pub(crate) fn rejection_reason() -> Value {
    json!({
        "type": "input",
        "block_id": REASON,
        "label": plain("Reason"),
        "element": {
            "type": "plain_text_input", "action_id": REASON, "multiline": false, "min_length": 1,
            "max_length": WORDS_LIMIT, "focus_on_load": true
        }
    })
}

/// The modal that confirms the approval of critical findings, and asks for an optional reason.
pub fn approval(about: &About, confirmation: &str) -> Value {
    json!({
        "type": "modal",
        "callback_id": APPROVAL_MODAL,
        "private_metadata": about.to_string(),
        "title": plain("Accept critical findings"),
        "submit": plain("Approve"),
        "close": plain("Back"),
        "blocks": [
            section(confirmation),
            {
                "type": "input",
                "block_id": REASON,
                "optional": true,
                "label": plain("Why do you accept them?"),
                "hint": plain("The audit log keeps your reason. It is not posted in the channel."),
                "element": { "type": "plain_text_input", "action_id": REASON, "max_length": WORDS_LIMIT, "focus_on_load": true }
            }
        ]
    })
}

/// The answer that leaves the modal open with all that was typed, and says beside the input `block` why nothing was decided. Its sender
/// alone sees it.
pub fn refused(block: &str, why: &str) -> Value {
    json!({ "response_action": "errors", "errors": { block: why } })
}

#[cfg(test)]
mod tests {
    use plangate_base::digest::Digest;

    use super::*;

    #[test]
    fn the_modal_keeps_slacks_limits_and_carries_what_it_is_about() {
        let about = About {
            target: Target::Run("run-01arz3ndektsv4rrffq69g5fav".parse().unwrap()),
            shown: Digest::of(b"projection"),
        };
        let modal = reason(&about);
        for part in ["title", "submit", "close"] {
            assert!(modal[part]["text"].as_str().unwrap().chars().count() <= 24, "{part}");
        }
        assert_eq!(modal["private_metadata"], about.to_string());
        assert_eq!(modal["blocks"][1]["block_id"], REASON);
        assert_eq!(refused(REASON, "no")["errors"][REASON], "no");
    }
}
