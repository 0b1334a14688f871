//! Finds providers that get a credential or a tunnel from a data source. The apply does not read it again, so it acts with the plan's
//! credential, or finds no tunnel.

use std::collections::BTreeSet;

use plangate_catalog::plan_needs;
use plangate_catalog::plan_needs::FrozenKind;
use plangate_findings::{Detail, Finding, FindingCode, FindingRecord, Severity, Text};
use plangate_plan::actions::Actions;
use plangate_plan::address::{block_of_address, is_data_source, type_of_address};
use plangate_plan::document::{PlanDocument, ProviderInput};

use crate::description::Description;
use crate::sentence::{Sentence, say};

/// Adds `apply-may-fail` for each such data source, if the plan changes something through its provider.
pub(crate) fn check(document: &PlanDocument<'_>, findings: &mut Vec<Finding>) {
    let facts = document.facts();
    let inputs = facts.flows.as_ref().map_or(&facts.direct_provider_inputs, |flows| &flows.provider_inputs);
    let is_frozen = |input: &&ProviderInput| {
        type_of_address(&input.source).and_then(|kind| plan_needs().frozen_value(kind, &input.argument)).is_some()
    };
    let mut inputs = Vec::from_iter(inputs.iter().filter(is_frozen));
    if inputs.is_empty() {
        return;
    }

    let read = read_during_plan(document);
    inputs.retain(|input| read.contains(&input.source));
    let frozen = BTreeSet::from_iter(inputs.iter().map(|input| input.provider.as_str()));
    let changing = changing_providers(document, &frozen);

    let mut reported = BTreeSet::new();
    for ProviderInput { provider, argument, source } in inputs {
        if changing.contains(provider.as_str()) && reported.insert(source) {
            findings.push(
                Finding::at(FindingCode::ApplyMayFail, source).with(Detail::Frozen(format!("{argument} {provider}"))),
            );
        }
    }
}

/// The blocks of the data sources that the plan has read. One that waits for a new resource is read by the apply.
fn read_during_plan(document: &PlanDocument<'_>) -> BTreeSet<String> {
    let deferred = document.planned().rows.iter().filter(|row| row.actions.only_reads());
    let deferred = BTreeSet::from_iter(deferred.map(|row| row.address.as_ref()));
    let stored = document.sources().stored.iter().map(|object| object.address.as_ref());
    stored.filter(|address| is_data_source(address) && !deferred.contains(address)).map(block_of_address).collect()
}

/// The keys of the provider configurations through which the apply changes an object.
fn changing_providers<'d>(document: &'d PlanDocument<'_>, frozen: &BTreeSet<&str>) -> BTreeSet<&'d str> {
    let facts = document.facts();
    let mut keys = BTreeSet::new();
    let mut of_removed_blocks = BTreeSet::new();
    for (row, row_facts) in document.planned().rows.iter().zip(&facts.rows) {
        if row.actions.is_no_op() || row.actions.only_reads() || row.actions == Actions::Forget {
            continue;
        }
        let block = block_of_address(&row.address);
        match facts.provider_keys.get(&block).or_else(|| facts.aws.of_blocks.get(&block)) {
            Some(key) => keys.extend([key.as_str()]),
            None => of_removed_blocks.extend(row_facts.provider.as_deref()),
        }
    }

    // The plan does not name the configuration of a removed block, so all of that provider have to be affected.
    for name in of_removed_blocks {
        let all = facts.provider_names.iter().filter(|(_, full)| *full == name).map(|(key, _)| key.as_str());
        if all.clone().all(|key| frozen.contains(key)) {
            keys.extend(all);
        }
    }
    keys
}

/// Describes such a finding. That needs no plan.
pub(crate) fn describe(finding: &FindingRecord) -> Option<Description> {
    let Some(Detail::Frozen(text)) = finding.to_real_finding()?.detail else { return None };
    let (argument, provider) = text.split_once(' ')?;
    let kind = type_of_address(finding.address.as_deref()?)?;
    let entry = plan_needs().frozen_value(kind, argument)?;
    let (provider, source) = (Text::name(provider), Text::name(&format!("data.{kind}")));

    let (severity, text, cause) = match entry.kind {
        FrozenKind::Identity => (
            Severity::High,
            say!("frozen-identity", "The apply will fail: provider {provider} acts as the plan role", provider),
            say!(
                "issued-to-plan",
                "The credential from {source} is issued to the plan role~, which must only read",
                source
            ),
        ),
        FrozenKind::Tunnel => (
            Severity::High,
            say!("frozen-tunnel", "The apply will fail: the tunnel of provider {provider} is gone by then", provider),
            say!("ends-with-plan", "{source} runs only during the plan", source),
        ),
        FrozenKind::PossibleTunnel => (
            Severity::Medium,
            say!("frozen-address", "The apply will fail if provider {provider} needs a tunnel", provider),
            say!("ends-with-plan", "{source} runs only during the plan", source),
        ),
        FrozenKind::Credential | FrozenKind::Harmless => (
            Severity::Medium,
            say!(
                "frozen-credential",
                "The apply will fail, unless every plan can write through provider {provider}",
                provider
            ),
            say!("not-read-again", "It uses the credential that the plan got from {source}", source),
        ),
    };
    let remedy = Sentence::new("instead", &[&kind, &argument], format!("Instead, {}", entry.instead));
    Some(
        Description { details: vec![cause], ..Description::graded(text, []) }
            .with_severity(severity)
            .with_remedy(remedy),
    )
}
