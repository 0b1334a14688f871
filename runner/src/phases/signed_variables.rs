//! A signed apply checks every variable of the plan. Plan orders are not signed, and an approver sees only some of the values.
//!
//! The engine itself says what the variable files mean: it plans a configuration that has only variables.

use std::collections::BTreeMap;
use std::ffi::OsString;

use plangate_records::failure::FailureReason;
use serde_json::{Value, json};

use crate::engine::{Engine, Output};
use crate::error::{Result, RunnerError, io};
use crate::phase_context::PhaseContext;
use crate::phases::prepare::{Prepared, check_stopped, variable_argument};
use crate::phases::variables::{defaults, planned};

/// The values that the bundle, the workspace and its secrets give to variables. They cannot be printed.
pub(crate) struct GivenValues(BTreeMap<String, Value>);

impl GivenValues {
    /// Asks the engine. Nothing that the plan has written may be in the folder yet.
    pub(crate) fn of(context: &mut PhaseContext<'_>, prepared: &Prepared) -> Result<Self> {
        let declared: BTreeMap<&String, Value> = prepared.variables.names().map(|name| (name, json!({}))).collect();
        if declared.is_empty() {
            return Ok(Self(BTreeMap::new()));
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
                return Err(not_signed(
                    "OpenTofu/Terraform cannot read the variable files of the approved configuration bundle".to_owned(),
                ));
            }
            printed = ended.kept;
        }
        Ok(Self(planned(&printed)?))
    }

    /// Checks that each variable of the plan in `document` has its given value, or else its default.
    ///
    /// # Errors
    /// `approval-not-signed`.
    pub(crate) fn check(&self, prepared: &Prepared, document: &[u8]) -> Result<()> {
        let (planned, mut expected) = (planned(document)?, defaults(document)?);
        expected.extend(self.0.clone());
        // A plan does not keep these, and the apply gets them again.
        expected.retain(|name, _| !prepared.configuration.ephemeral_variables().contains(name));
        let differs = |(name, value): &(&String, &Value)| planned.get(*name).unwrap_or(&Value::Null) != *value;
        match expected.iter().find(differs) {
            None => Ok(()),
            Some((name, _)) if prepared.variables.is_secret(name) => Err(not_signed(format!(
                "the secret for the variable `{name}` differs from the value that the plan was made with"
            ))),
            Some((name, _)) => Err(not_signed(format!(
                "the plan file has a value for the variable `{name}` that comes from neither the approved configuration \
                 bundle nor the workspace settings"
            ))),
        }
    }
}

fn not_signed(detail: String) -> RunnerError {
    RunnerError::failed(FailureReason::ApprovalNotSigned, detail)
}
