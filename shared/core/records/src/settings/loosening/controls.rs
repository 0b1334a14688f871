//! The same comparisons control by control, so that an audit can tell when each one was restored.

use std::collections::BTreeMap;

use plangate_policy::Policy;

use crate::settings::history::{RecordedSpec, assume_old_defaults};
use crate::settings::loosening::policy::weaker_policy;
use crate::settings::loosening::workspace::{strictest, weaker_spec};
use crate::settings::workspace::WorkspaceSpec;

/// These effects change what a workspace is or manages, and not how its runs are approved. Nothing would ever restore them.
const NOT_CONTROLS: [&str; 7] =
    ["name", "replaced-settings", "output-readers", "reads", "plan-reads", "ends-side-by-side", "repository"];

/// What decides how the runs of a workspace are approved.
#[derive(Debug, Clone, Copy)]
pub struct Controls<'a> {
    /// The workspace settings.
    pub spec: &'a RecordedSpec,
    /// The policy that they name.
    pub policy: &'a Policy,
}

/// Returns a sentence for each control that is weaker in `after`, by a stable name. Without `before`, these are the settings with which
/// a run needs no second person.
pub fn relaxed_controls(before: Option<Controls<'_>>, after: Controls<'_>) -> BTreeMap<String, String> {
    let mut spec = before.map_or_else(|| strictest(after.spec), |before| WorkspaceSpec::clone(before.spec));
    // Another repository would hide the other differences.
    if let Some((old, new)) = spec.pull_requests.as_mut().zip(after.spec.pull_requests.as_ref()) {
        old.repository.clone_from(&new.repository);
    }
    let mut spec_after = WorkspaceSpec::clone(after.spec);
    assume_old_defaults(&mut spec, &mut spec_after);

    let mut relaxed = BTreeMap::new();
    if after.spec.accepts_reviewed_plans() && !before.is_some_and(|before| before.spec.accepts_reviewed_plans()) {
        let text = "the review of a pull request can stand for the approval of its run";
        relaxed.insert("reviewed-plans".to_owned(), text.to_owned());
    }
    for effect in weaker_spec(&spec, &spec_after) {
        match effect.code {
            Some(code) if code == "pull-request-settings" => {
                relaxed.extend(
                    effect.parameters.iter().map(|field| (format!("pull_requests.{field}"), effect.text.clone())),
                );
            }
            code => relaxed.extend(code.filter(|code| !NOT_CONTROLS.contains(&code.as_str())).zip(Some(effect.text))),
        }
    }
    for field in before.into_iter().flat_map(|before| weaker_policy(before.policy, after.policy)) {
        relaxed.insert(
            format!("policy.{field}"),
            format!("the policy `{}` may allow more in `{field}`", after.spec.policy),
        );
    }
    relaxed
}
