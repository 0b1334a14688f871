//! Decides whether text of a log may be on a page (`R29`).
//!
//! The redaction of logs has limits. So only the console shows their text, to people who can read the log through the
//! API anyway. Slack, comments and signed links have unknown readers, and only link to it.

use plangate_base::types::Phase;
use plangate_control::Error;
use plangate_control::actions::purge::find_shown_purge;
use plangate_control::documents::pinned_policy;
use plangate_records::protocol::keys::inventory_key;
use plangate_records::run::Run;
use plangate_records::settings::grant::Action;

use crate::console::visit::Visit;

/// How much of a log a person sees.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum LogAccess {
    Whole,
    FirstError,
    NotPermitted,
    Disabled,
    /// The policy withholds values, and the runner could not mask them in this log.
    Unmasked,
    /// They are masked once the apply has ended.
    NotMaskedYet,
    Purged,
}

impl LogAccess {
    pub(super) async fn of(visit: &Visit<'_>, run: &Run, phase: Phase) -> Result<Self, Error> {
        let enabled = match visit.enabled {
            _ if !visit.caller.may(Action::ReadLogs, Some(&run.workspace)) => return Ok(Self::NotPermitted),
            enabled if enabled.logs => Self::Whole,
            enabled if enabled.errors => Self::FirstError,
            _ => return Ok(Self::Disabled),
        };
        if find_shown_purge(visit.api.store, run).await?.is_some() {
            return Ok(Self::Purged);
        }
        // Without a pinned policy, no task has started.
        let Some(pinned) = &run.pinned else { return Ok(enabled) };
        match pinned_policy(visit.api.store, &pinned.policy).await {
            Ok(policy) if policy.withhold.is_empty() => return Ok(enabled),
            Ok(_) | Err(Error::RecordInvalid { .. }) => {}
            Err(error) => return Err(error),
        }

        // A plan does not get the policy. An apply learns the values that it creates from the new state, and masks its log again
        // before it stores it. Only an apply that has read that state publishes an inventory.
        Ok(match (phase, &run.apply) {
            (Phase::Apply, _) if !run.status.is_terminal() => Self::NotMaskedYet,
            (Phase::Apply, Some(apply)) if apply.log.is_some() => {
                let inventory = visit.api.objects.head(&inventory_key(&run.workspace, &run.id)).await?;
                if inventory.is_some() { enabled } else { Self::Unmasked }
            }
            _ => Self::Unmasked,
        })
    }

    /// Why the log is not shown. `None` if it is.
    pub(super) fn obstacle(self, run: &Run, phase: Phase, has_cli: bool) -> Option<String> {
        let why = match self {
            Self::Whole => return None,
            Self::NotPermitted => {
                return Some("To read logs and errors, you need the `read-logs` permission.".to_owned());
            }
            Self::Purged => return Some("An administrator has purged the logs of this run.".to_owned()),
            Self::FirstError => "This console shows only the first error, because `ConsoleLogs` is off",
            Self::Disabled => "This console shows no logs or errors, because `ConsoleLogs` is off",
            Self::Unmasked => "This log is not shown, because it may contain values that the policy's `withhold` hides",
            Self::NotMaskedYet => {
                "This log appears when the apply has ended, because the values that the policy's `withhold` hides are only masked then"
            }
        };
        Some(if has_cli {
            format!("{why}. To read it in a terminal, run `plangate log {} {phase}`.", run.id)
        } else {
            format!("{why}. Someone who uses the CLI can read it for you.")
        })
    }
}
