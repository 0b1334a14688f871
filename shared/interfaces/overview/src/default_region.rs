//! The workspace's `default_region`. Every redacted plan has it among its variables, where it reads like a part of the change. So a
//! summary names it beside the account, and only if a provider uses it.

use plangate_base::display::inert;
use plangate_plan::provider_target::Setting;
use plangate_records::run::Run;
use plangate_records::settings::workspace::NO_REGION;

use crate::fact::{Fact, Weight};
use crate::model::{Content, Line};

fn region(run: &Run) -> Option<&str> {
    // A signature must not depend on the control plane's record, so a signer keeps the line of the plan.
    if run.approvers().is_some() {
        return None;
    }
    let pinned = run.pinned.as_ref()?;
    pinned.spec.default_region.as_deref().filter(|region| *region != NO_REGION)
}

pub(crate) fn to_fact(run: &Run) -> Option<Fact> {
    let is_used = run.providers.is_empty() || run.providers.iter().any(|one| !matches!(one.region, Setting::Known(_)));
    if !is_used {
        return None;
    }
    let region = region(run)?;
    Some(Fact::new("region", format!("{} by default", inert(region)), Weight::Plain))
}

/// Whether a variable only repeats the setting.
pub(crate) fn is_repeated_by(run: &Run, variable: &Line) -> bool {
    variable.path == "environment.AWS_REGION"
        && region(run).is_some_and(|region| variable.content == Content::Value(format!("{{value: \"{region}\"}}")))
}
