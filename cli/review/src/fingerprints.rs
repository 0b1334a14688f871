//! Digests of what decides the access values that stay unknown, so that `--accept` can name one.

use std::collections::{BTreeMap, BTreeSet};

use plangate_base::digest::Digest;
use plangate_bundle::WorkingDirectory;
use plangate_policy_checks::unknown_values::UnknownValues;
use plangate_policy_checks::unset_values::{has_unreviewable_part, is_left_unset};
use plangate_policy_checks::{Assessment, ParsedPlan};
use plangate_predictions::{Sources, fingerprints};
use plangate_redacted_plan::Shown;
use plangate_secrets::{DeclaredSecrets, RedactionPolicy};

/// More are no exception that somebody accepts one by one.
const MAX_VALUES: usize = 200;

/// For each address with such a value, the digests of all of them. It is missing if one has none.
pub(crate) type Fingerprints = BTreeMap<String, Vec<Digest>>;

pub(crate) fn of_unknown_values(
    plan: ParsedPlan<'_>,
    assessment: &Assessment,
    directory: &WorkingDirectory,
    redactions: &RedactionPolicy,
) -> Fingerprints {
    // A redacted instance key is a secret.
    if plan.redacted.hides_instance_keys() {
        return Fingerprints::new();
    }
    let Ok(whole) = plan.redacted.view() else { return Fingerprints::new() };
    let view = whole.select(|one| one.attributes.iter().any(|part| part.after == Some(Shown::Unknown)));
    let view = view.with_expected(&assessment.predicted.expected);

    let definitions = UnknownValues::from_plan(&view).unreviewable;
    let mut addresses = BTreeSet::from_iter(definitions.iter().map(|one| one.location.address.as_str()));
    let described = assessment.findings.iter().filter(|one| one.reason.is_described() && !one.reason.is_breakage());
    addresses.extend(described.filter_map(|one| one.address.as_deref()));
    let gaps = assessment.gaps.as_ref();
    let mut places = BTreeSet::new();
    for resource in view.resources.iter().filter(|one| addresses.contains(&*one.address)) {
        let unknown =
            resource.attributes.iter().filter(|part| part.after == Some(Shown::Unknown)).map(|part| part.name());
        let open = unknown
            .filter(|name| !is_left_unset(resource, name, gaps) && has_unreviewable_part(resource, Some(name), gaps));
        places.extend(open.map(|name| (&*resource.address, name)));
    }
    if places.is_empty() || places.len() > MAX_VALUES {
        return Fingerprints::new();
    }

    let places = Vec::from_iter(places);
    let (modules, files) = (directory.definitions(), directory.to_configuration(redactions.secret_variables.clone()));
    let secrets = plan.redacted.secrets();
    let declared = &DeclaredSecrets::from_plan(&files, redactions, plan.document, &secrets);
    let sources = Sources { plan: plan.document, modules: &modules, files: &files, secrets: &secrets, declared };
    let mut by_address = BTreeMap::<&str, Vec<Option<Digest>>>::new();
    for ((address, _), digest) in places.iter().zip(fingerprints(sources, redactions, &places)) {
        by_address.entry(address).or_default().push(digest);
    }
    by_address
        .into_iter()
        .filter_map(|(address, all)| Some((address.to_owned(), all.into_iter().collect::<Option<_>>()?)))
        .collect()
}
