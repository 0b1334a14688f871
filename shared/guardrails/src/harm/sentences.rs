//! Puts a harmful change into words, and gives it a severity.

use plangate_findings::{Reason, Severity, code};

use crate::description::{Description, OBJECT};
use crate::harm::direction::Direction;
use crate::harm::table::Entry;

/// `loss` is what [`Direction::loss`] has found, such as `90 days → 7 days`.
pub(super) fn describe(entry: &Entry, kind: &str, path: &[&str], loss: &str) -> Description {
    let subject = entry.subject;
    let attribute = code(path.last().unwrap_or(&""));
    let is_object_itself = matches!(subject, "Instance" | "Key" | "Service");
    let text = match entry.direction {
        Direction::Off | Direction::OffByDefaultOn | Direction::On if is_object_itself => {
            format!("{OBJECT} will be disabled")
        }
        Direction::Off | Direction::OffByDefaultOn | Direction::On => {
            format!("{subject} will be turned off for {OBJECT}")
        }
        Direction::Deleted => format!("{subject} will end for {OBJECT}"),
        Direction::Created | Direction::Emptied => format!("{subject} will be removed from {OBJECT}"),
        Direction::Expiry | Direction::Images => format!("{OBJECT} will delete data sooner: {loss}"),
        Direction::Lockout => format!("{OBJECT} will become unusable: {loss}"),
        Direction::Major => format!("{OBJECT} gets a major upgrade, with downtime: {loss}"),
        Direction::Tls => format!("{subject} will be weaker for {OBJECT}: {loss}"),
        Direction::Down(_) | Direction::More => format!("{subject} will change for {OBJECT}: {loss}"),
        Direction::Fewer => match (loss.trim_end_matches(" removed"), path) {
            (lost, [name]) if subject == "Alarms" && name.ends_with("_actions") => {
                format!("{OBJECT} will no longer notify {lost} ({attribute})")
            }
            (lost, _) => format!("{subject} will be reduced for {OBJECT}: {attribute} loses {lost}"),
        },
        _ if subject == "Backups" && loss.ends_with("→ none") => {
            format!("Backups will be turned off for {OBJECT}: {loss}")
        }
        // A bare number does not say what it counts.
        _ if loss.ends_with(|last: char| last.is_ascii_digit()) => {
            format!("{subject} will be reduced for {OBJECT}: {attribute} {loss}")
        }
        _ => format!("{subject} will be reduced for {OBJECT}: {loss}"),
    };

    let is_about_logs = kind.split('_').any(|word| matches!(word, "log" | "logging"));
    let severity = match entry.reason {
        _ if entry.direction == Direction::Expiry && loss.ends_with(" objects") => Severity::Critical,
        _ if subject == "Retention" && is_about_logs => Severity::Medium,
        Reason::SafeguardRemoved | Reason::ServiceStopped => Severity::High,
        _ if matches!(subject, "Audit trail" | "Detection") => Severity::High,
        _ => Severity::Medium,
    };
    Description::ungraded(text).with_severity(severity)
}
