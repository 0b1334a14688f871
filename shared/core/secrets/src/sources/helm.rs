//! Finds what the Helm provider renders from secret values. It converts them to JSON and passes them through the chart's templates,
//! without a mark, so no search for the secret can be relied on.

use plangate_plan::address::block_of_address;
use plangate_plan::document::PlanDocument;
use plangate_plan::value::Value;

use crate::search::{SecretSearch, SensitiveText};
use crate::set::{SecretCause, SecretSet};
use crate::sources::objects::ScannedObject;
use crate::sources::rotated::find_overwritten;

const TYPES: [&str; 2] = ["helm_release", "helm_template"];
/// The results, as attributes or as fields of `metadata`.
const RENDERED: [&str; 5] = ["crds", "manifest", "manifests", "notes", "resources"];
const RENDERED_METADATA: [&str; 2] = ["notes", "values"];
/// The arguments that set a chart's values in plain text.
const VALUES: [&str; 3] = ["set", "set_list", "values"];

/// Adds the rendered texts of each release that has a secret on either side of its change.
pub(super) fn add(
    objects: &[ScannedObject<'_>],
    plan: Option<&PlanDocument<'_>>,
    search: &SecretSearch,
    set: &mut SecretSet<'_>,
) {
    for object in objects.iter().filter(|object| TYPES.contains(&object.kind)) {
        let sides = Vec::from_iter(object.sides());
        if !sides.iter().any(|release| has_secret(release, search, set)) {
            continue;
        }

        set.rendering_blocks.insert(block_of_address(object.address));

        // Notes can be just the release's name, and the values just those of a visible argument.
        let arguments = sides.iter().flat_map(Value::fields).filter(|(name, _)| !is_result(name));
        let visible = arguments.flat_map(|(_, value)| value.texts()).filter(|text| !search.is_in(text));
        let visible = Vec::from_iter(visible);

        for text in sides.iter().flat_map(rendered).flat_map(Value::texts).map(str::trim) {
            if !visible.iter().any(|argument| argument.contains(text)) && !set.contains(text) {
                set.add((object.address, ""), text.to_owned(), SecretCause::Computed);
                set.rendered.insert(text.to_owned());
            }
        }
    }

    // A plan has only the new result of a data source. The old one is where the new one is copied to.
    if !set.rendered.is_empty()
        && let Some(plan) = plan
    {
        let rendered = SecretSearch::from_texts(&Vec::from_iter(set.rendered.iter().map(SensitiveText::new)));
        set.add_unmarked("", find_overwritten(plan, |text| rendered.is_in(text)), SecretCause::Computed);
    }
}

fn has_secret(release: &Value<'_>, search: &SecretSearch, set: &SecretSet<'_>) -> bool {
    // Of a write-only argument, plans and states have only the revision.
    let is_secret_argument = |name: &str, value: &Value<'_>| {
        (name == "set_sensitive" || name.ends_with("_wo_revision")) && !value.is_empty()
    };
    let mut values = VALUES.iter().flat_map(|name| release.get(name).texts());

    // The results count too: with `reuse_values`, they keep a secret that no argument has any more.
    release.fields().iter().any(|(name, value)| is_secret_argument(name, value))
        || values.any(|text| set.contains(text))
        || release.fields().iter().any(|(_, value)| search.is_in_value(value))
}

fn is_result(attribute: &str) -> bool {
    attribute == "metadata" || RENDERED.contains(&attribute)
}

/// Before version 3 of the provider, `metadata` is a list with one object.
fn rendered<'v, 'd>(release: &'v Value<'d>) -> impl Iterator<Item = &'v Value<'d>> {
    let metadata = release.get("metadata").as_list().iter();
    let in_metadata = metadata.flat_map(|metadata| RENDERED_METADATA.map(|name| metadata.get(name)));
    in_metadata.chain(RENDERED.map(|name| release.get(name)))
}
