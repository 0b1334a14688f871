//! The sections that the runner adds to the engine's plan document. They contain what the engine does not mention.

use plangate_bundle::Dialect;
use plangate_bundle::UnmarkedCopies;
use plangate_plan::document::{
    FORMER_SECTION, NEW_ATTRIBUTES_SECTION, NewAttributes, ORIGIN_SECTION, PROGRAMS_SECTION, PROVIDERS_SECTION,
    PlanDocument, PlanOrigin, REFERENCES_SECTION, is_aws_provider,
};
use plangate_plan::projection::Rules;
use plangate_plan::setup::{PlanSetup, SETUP_SECTION};
use plangate_records::failure::FailureReason;
use plangate_records::protocol::order::WorkOrder;
use serde::Serialize;

use crate::error::{Result, RunnerError};
use crate::phases::copies::Copies;
use crate::phases::hidden_places::Former;
use crate::phases::prepare::Prepared;
use crate::phases::{computed, ephemeral};

/// Adds the sections and the marks of computed values to `document`. The apply adds them again, because a projection is also made of them.
/// The copies that were followed come with the result.
///
/// # Errors
/// The document is not a JSON object.
pub(crate) fn add(
    document: Vec<u8>,
    order: &WorkOrder,
    prepared: &Prepared,
    copies: &Copies,
    former: &Former,
    new_attributes: &NewAttributes,
    region: &str,
) -> Result<(Vec<u8>, UnmarkedCopies)> {
    let configuration = &prepared.configuration;
    let mut variables = prepared.variables.recorded(configuration, &document)?;
    // They can lead a provider elsewhere, so approvers see and sign them.
    variables.extend(order.provider_settings());
    variables.sort_by(|one, other| one.name.cmp(&other.name));
    let mut sections = section(FORMER_SECTION, &former.secrets)?;
    sections.extend(section(NEW_ATTRIBUTES_SECTION, new_attributes)?);
    // The control plane reports a document that cannot be read.
    let references = PlanDocument::parse_untrusted(&document).map(|read| configuration.sole_references(&read));
    sections.extend(section(REFERENCES_SECTION, &references.unwrap_or_default())?);
    let (warnings, replaced_states) = (prepared.warnings.clone(), prepared.reads.replaced.clone());
    let setup = configuration.setup();
    let providers = prepared.pinned.versions(&setup.providers);
    sections.extend(section(SETUP_SECTION, &PlanSetup { providers, warnings, replaced_states, ..setup })?);
    if !configuration.programs().is_empty() {
        sections.extend(section(PROGRAMS_SECTION, configuration.programs())?);
    }
    if configuration.providers().iter().any(|address| is_aws_provider(address)) {
        let variables = prepared.variables.without_secrets(configuration, &document)?;
        let blocks = configuration.aws_blocks(
            &variables,
            order.engine_workspace.as_deref().unwrap_or("default"),
            &order.aws_roles,
        );
        sections.extend(section(PROVIDERS_SECTION, &serde_json::json!({ "region": region, "blocks": blocks }))?);
    }
    let document = match prepared.dialect {
        Dialect::Terraform => ephemeral::added_to(document, configuration.ephemeral_blocks())?,
        Dialect::OpenTofu => document,
    };
    computed::document::completed(document, &prepared.flow, &former.computed, |document, mut hidden| {
        hidden.extend(copies.texts());
        let origin = PlanOrigin {
            projection: Rules::NEWEST as u32,
            options: order.options.clone(),
            variables: variables.clone(),
            copies: hidden.into_iter().collect(),
        };
        let rest = document.trim_ascii_start().strip_prefix(b"{");
        let rest = rest.ok_or_else(|| {
            RunnerError::failed(FailureReason::PlanUnparseable, "the plan document is not a JSON object")
        })?;
        // A plan document has other fields, so a comma may follow each section.
        Ok([b"{", section(ORIGIN_SECTION, &origin)?.as_slice(), sections.as_slice(), rest].concat())
    })
}

fn section<T: Serialize + ?Sized>(name: &str, content: &T) -> Result<Vec<u8>> {
    let json = serde_json::to_string(content)
        .map_err(|_| RunnerError::gate(format!("the section `{name}` cannot be serialized")))?;
    Ok(format!("\"{name}\":{json},").into_bytes())
}
