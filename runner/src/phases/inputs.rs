//! The inputs of a Terragrunt unit. The runner never starts Terragrunt: it only puts outputs into what the proposer has rendered.

use plangate_bundle::{CheckedConfiguration, VerifiedBundle};

use crate::error::Result;
use crate::phase_context::PhaseContext;
use crate::phases::reads::Reads;

/// Gives the engine the inputs, and adds the workspaces whose outputs they have to `reads`. Returns the names of their variables. Other
/// bundles have none.
pub(crate) fn bind(
    context: &mut PhaseContext<'_>,
    bundle: &VerifiedBundle,
    configuration: &CheckedConfiguration,
    reads: &mut Reads,
) -> Result<Vec<String>> {
    let inputs = bundle.bind_inputs(configuration, context.order)?;
    for name in &inputs.mocked {
        context.log.text(&format!(
            "plangate: this plan uses mock outputs of the Terragrunt dependency {}",
            name.escape_debug()
        ));
    }
    reads.used.extend(inputs.sources);
    Ok(inputs.values.into_keys().collect())
}
