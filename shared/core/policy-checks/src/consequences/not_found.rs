//! Describes resources that the refresh did not find. Some providers say the same if the plan role may not read them.

use plangate_base::display::capital;
use plangate_catalog::plan_needs;
use plangate_findings::{Severity, text};

use crate::description::{APPLY, Description, OBJECT};
use crate::sentence::{Sentence, say};

/// Unless the apply creates such a resource again, it only leaves the state.
pub(super) fn describe(kind: &str, is_created: bool) -> Description {
    if !plan_needs().may_hide_denial(kind) {
        let text = if is_created {
            Sentence::new(
                "recreates",
                &[&OBJECT],
                text!("{APPLY} recreates {OBJECT}~, which was deleted outside the configuration", APPLY, OBJECT),
            )
        } else {
            Sentence::new(
                "deleted-leaves",
                &[&OBJECT],
                text!("{APPLY} drops {OBJECT} from the state~, because it no longer exists", APPLY, OBJECT),
            )
        };
        return Description::graded(text, []).with_severity(Severity::Medium);
    }

    let (text, effect) = if is_created {
        (
            Sentence::new(
                "recreates",
                &[&OBJECT],
                text!("{APPLY} recreates {OBJECT}~, which the plan did not find", APPLY, OBJECT),
            ),
            say!("may-collide", "If it still exists, the apply can fail, and leave it out of the state"),
        )
    } else {
        (
            Sentence::new(
                "unfound-leaves",
                &[&OBJECT],
                text!("{APPLY} drops {OBJECT} from the state~, because the plan did not find it", APPLY, OBJECT),
            ),
            say!("may-stay", "If it still exists, it keeps running, and nothing manages it"),
        )
    };
    let general = say!("may-be-denied", "It was deleted, or plans are not allowed to read it");
    let description = Description { details: vec![general, effect], ..Description::graded(text, []) };

    let Some(entry) = plan_needs().to_find(kind) else { return description.with_severity(Severity::Medium) };
    let mut description = description.with_severity(Severity::High);
    let because = entry.because.as_deref().unwrap_or("The provider takes a denial for a missing object");
    description.details.insert(1, Sentence::new("denied-because", &[&kind], because));
    description.with_remedy(Sentence::new("let-plans-read", &[&kind], capital(&entry.advice(plan_needs()))))
}
