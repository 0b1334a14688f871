//! Finds the secrets in what `terraform_remote_state` reads. That data source drops the sensitive marks of outputs, so each output
//! counts as a secret unless its state or its form shows that it is none.

use std::collections::BTreeSet;

use plangate_plan::document::{PlanDocument, RemoteOutputs};
use plangate_plan::value::Value;

use crate::set::exceptions::has_public_form;
use crate::set::{SecretCause, SecretSet};
use crate::sources::objects::ScannedObject;

/// How the outputs of other states are treated.
#[derive(Clone, Copy, Default)]
pub enum RemoteOutputRule<'r> {
    /// As far as the plan's runner has checked them. Without a plan, they are no secrets.
    #[default]
    FromPlan,
    /// As far as the caller has checked them.
    Checked(&'r RemoteOutputs),
    /// They are no secrets.
    Ignored,
}

/// Whether `kind` is the type of the data source that reads another state.
pub fn is_remote_state(kind: &str) -> bool {
    kind == "terraform_remote_state"
}

/// Returns the strings in `outputs` that can be secrets by their form, each with the name of its output.
pub fn find_doubtful_outputs<'v>(outputs: &'v Value<'_>) -> Vec<(&'v str, &'v str)> {
    // The name of a cluster is in its ARN, which would be redacted with it.
    let public = outputs.texts().filter(|text| has_public_form(text));
    let public = BTreeSet::from_iter(public.flat_map(|text| text.split([':', '/', '.']).chain([text])));

    let texts = named(outputs).flat_map(|(name, value)| value.texts().map(move |text| (name, text)));
    texts.filter(|(_, text)| !public.contains(text)).collect()
}

pub(super) fn add(
    objects: &[ScannedObject<'_>],
    plan: Option<&PlanDocument<'_>>,
    rule: RemoteOutputRule<'_>,
    set: &mut SecretSet<'_>,
) {
    let unchecked = RemoteOutputs::default();
    let checked = match (rule, plan) {
        (RemoteOutputRule::Checked(checked), _) => checked,
        (RemoteOutputRule::FromPlan, Some(plan)) => plan.former_secrets().map_or(&unchecked, |all| &all.remote_outputs),
        (RemoteOutputRule::FromPlan, None) | (RemoteOutputRule::Ignored, _) => return,
    };
    set.readable.extend(checked.published.difference(&checked.withheld).cloned());

    for object in objects.iter().filter(|object| is_remote_state(object.kind)) {
        let mut add = |name: &str, text: &str, cause| {
            set.add((object.address, &format!("outputs.{name}")), text.to_owned(), cause);
        };
        for side in object.sides() {
            let outputs = side.get("outputs");
            for (name, value) in named(outputs) {
                let withheld = value.scalars().filter(|text| checked.withheld.contains(*text));
                withheld.for_each(|text| add(name, text, SecretCause::Marked));
            }
            for (name, text) in find_doubtful_outputs(outputs) {
                if !checked.published.contains(text) && !checked.withheld.contains(text) {
                    add(name, text, SecretCause::RemoteOutput);
                }
            }
        }
    }
}

/// Two outputs that are called `type` and `value` read as one value with its type, which has no name.
fn named<'v, 'd>(outputs: &'v Value<'d>) -> impl Iterator<Item = (&'v str, &'v Value<'d>)> {
    let unnamed = outputs.fields().is_empty().then_some(("value", outputs));
    outputs.fields().iter().map(|(name, value)| (name.as_ref(), value)).chain(unnamed)
}
