//! Compares a plan file with the bundle, the workspace's values and its secrets. Engines apply the configuration and the variables in the
//! plan file, and an approver sees only a part of them.
//!
//! A signed apply needs this because plan orders are not signed. The plan of a pull request needs it because the unreviewed code of any
//! other plan in the workspace has the plan role, and can store a plan file in this run's place.

use std::collections::BTreeMap;
use std::ffi::OsString;

use plangate_bundle::ReadyBundle;
use plangate_records::failure::FailureReason;
use plangate_records::protocol::order::WorkOrder;
use serde_json::{Value, json};

use crate::engine::{Engine, Output};
use crate::error::{Result, RunnerError, io};
use crate::phase_context::PhaseContext;
use crate::phases::prepare::{Prepared, bundle_limits, check_stopped, variable_argument};
use crate::phases::variables::{defaults, planned};

/// The reason with which an apply fails if its plan file differs. `None` if it is not compared.
pub(super) fn mismatch_reason(order: &WorkOrder, is_signed: bool) -> Option<FailureReason> {
    if order.on_merge {
        Some(FailureReason::PlanFileMismatch)
    } else {
        is_signed.then_some(FailureReason::ApprovalNotSigned)
    }
}

/// Checks that the plan file has the configuration of the bundle. Returns the plan file for the engine.
///
/// # Errors
/// `mismatch`: it has another configuration, or the plan has replaced a file of the bundle.
pub(super) fn check_plan_file(
    context: &PhaseContext<'_>,
    prepared: &Prepared,
    plan: &[u8],
    mismatch: FailureReason,
) -> Result<Vec<u8>> {
    let bundle = ReadyBundle {
        folder: &prepared.folder.source(),
        planned: &prepared.engine.directory,
        configuration: &prepared.configuration,
        dialect: prepared.dialect,
        limits: &bundle_limits(&context.config.limits),
    };
    bundle.own_plan(plan).map_err(|error| RunnerError::failed(mismatch, error))
}

/// The values that the bundle, the workspace and its secrets give to variables. They cannot be printed.
pub(super) struct GivenValues {
    values: BTreeMap<String, Value>,
    mismatch: FailureReason,
}

impl GivenValues {
    /// The engine itself says what the variable files mean: it plans a configuration that has only variables. Nothing that the plan has
    /// written may be in the folder yet.
    pub(super) fn of(context: &mut PhaseContext<'_>, prepared: &Prepared, mismatch: FailureReason) -> Result<Self> {
        let declared: BTreeMap<&String, Value> = prepared.variables.names().map(|name| (name, json!({}))).collect();
        if declared.is_empty() {
            return Ok(Self { values: BTreeMap::new(), mismatch });
        }
        let directory = prepared.folder.out().join("variables");
        let main = json!({ "variable": declared }).to_string();
        std::fs::create_dir(&directory)
            .and_then(|()| std::fs::write(directory.join("main.tf.json"), main))
            .map_err(io("write the temporary configuration that checks the variable values"))?;
        prepared.folder.hand_over(&directory)?;
        let mut engine = Engine { directory, ..prepared.engine.clone() };
        engine
            .environment
            .retain(|(name, _)| ["PATH", "HOME", "TMPDIR", "CHECKPOINT_DISABLE"].iter().any(|kept| name == kept));

        let mut plan: Vec<OsString> =
            ["plan", "-input=false", "-json", "-lock=false", "-out=plan"].map(OsString::from).into();
        plan.extend(prepared.variables.found_files.iter().map(|file| variable_argument(file)));
        plan.extend(prepared.variable_arguments());
        let mut printed = Vec::new();
        for arguments in [plan, ["show", "-json", "plan"].map(OsString::from).into()] {
            let ended = engine.run(&arguments, Output::Keep(context.config.limits.document_bytes), context.log)?;
            check_stopped(&ended, context)?;
            if ended.code != 0 {
                let detail = "OpenTofu/Terraform cannot read the variable files of the approved configuration bundle";
                return Err(RunnerError::failed(mismatch, detail));
            }
            printed = ended.kept;
        }
        Ok(Self { values: planned(&printed)?, mismatch })
    }

    /// Checks that each variable of the plan in `document` has its given value, or else its default.
    ///
    /// # Errors
    /// One has another value.
    pub(super) fn check(&self, prepared: &Prepared, document: &[u8]) -> Result<()> {
        let (planned, mut expected) = (planned(document)?, defaults(document)?);
        expected.extend(self.values.clone());
        // A plan does not keep these, and the apply gets them again.
        expected.retain(|name, _| !prepared.configuration.ephemeral_variables().contains(name));
        let differs = |(name, value): &(&String, &Value)| planned.get(*name).unwrap_or(&Value::Null) != *value;
        let Some((name, _)) = expected.iter().find(differs) else { return Ok(()) };
        let detail = if prepared.variables.is_secret(name) {
            format!("the secret for the variable `{name}` differs from the value that the plan was made with")
        } else {
            format!(
                "the plan file has a value for the variable `{name}` that comes from neither the approved configuration \
                 bundle nor the workspace settings"
            )
        };
        Err(RunnerError::failed(self.mismatch, detail))
    }
}
