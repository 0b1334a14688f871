//! Completes the inputs of a Terragrunt unit with the outputs in an order. Whatever the proposer has rendered, a mock gets only into a
//! preview, and never into an apply.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

use plangate_base::ids::WorkspaceId;
use plangate_base::outputs::{Offered, Outputs};
use plangate_base::types::{Phase, VariableSource};
use plangate_plan::provider_target::is_account;
use plangate_records::failure::FailureReason;
use plangate_records::protocol::order::{Source, WorkOrder};
use plangate_records::settings::workspace::MOST_PARALLELISM;
use serde_json::Value;

use crate::configuration::unit::{Piece, ROLE_ACCOUNT_FILE, RenderedWith, UnitNotes, input_value, withheld};
use crate::verifying::ready::write_new;
use crate::{BundleError, CheckedConfiguration, VerifiedBundle};

/// The variable file with the completed inputs. Engines read it before those of a proposal.
const BOUND_FILE: &str = "~outputs.auto.tfvars.json";

/// The inputs of a unit that have outputs of other workspaces. Other bundles have none.
#[derive(Default)]
pub struct Inputs {
    /// The values of those that neither the proposal nor the workspace replaces.
    pub values: BTreeMap<String, Value>,
    /// The workspaces whose outputs they have.
    pub sources: BTreeSet<WorkspaceId>,
    /// The dependencies whose mocks they have.
    pub mocked: BTreeSet<String>,
}

impl VerifiedBundle {
    /// The `-parallelism` for the phase of `order`. If both the workspace and the unit have one, the lower one counts.
    ///
    /// # Errors
    /// The notes of the unit are damaged.
    pub fn parallelism(&self, order: &WorkOrder) -> Result<Option<u16>, BundleError> {
        let notes = UnitNotes::read(&self.tree, &self.limits)?.unwrap_or_default();
        let of_unit = match order.phase {
            Phase::Plan => notes.plan_parallelism,
            Phase::Apply => notes.apply_parallelism,
        };
        let of_unit = of_unit.map(|most| most.get().min(MOST_PARALLELISM));
        Ok(of_unit.into_iter().chain(order.parallelism).min())
    }

    /// The AWS account of the unit's `iam_role`, in which Terragrunt itself would act.
    pub fn role_account(&self) -> Result<Option<String>, BundleError> {
        let account = self.tree.read(ROLE_ACCOUNT_FILE, &self.limits)?.and_then(|bytes| String::from_utf8(bytes).ok());
        Ok(account.filter(|account| is_account(account)))
    }

    /// Writes the inputs that have outputs into a variable file which the engine finds by itself.
    ///
    /// # Errors
    /// An output is missing, withheld or not the one that was rendered, an input lacks its secret, or the run must not have a mock.
    pub fn bind_inputs(&self, configuration: &CheckedConfiguration, order: &WorkOrder) -> Result<Inputs, BundleError> {
        let Some(notes) = UnitNotes::read(&self.tree, &self.limits)? else { return Ok(Inputs::default()) };
        if notes.prevent_destroy && order.options.destroy {
            return Err(BundleError::unit(
                "the Terragrunt unit has `prevent_destroy`: remove that setting before you destroy the unit",
            ));
        }
        // A bundle from side-by-side mode can be proposed again after it.
        if order.beside.is_none()
            && let Some(hook) = notes.skipped_hooks.first()
        {
            return Err(BundleError::unit(format!(
                "the Terragrunt hook `{}` would not run, which only side-by-side mode accepts: do the hook's work in the \
                 pipeline, remove it, and propose the directory again",
                hook.escape_debug()
            )));
        }
        let mut replaced = BTreeSet::from_iter(order.variables.keys().cloned());
        replaced.extend(order.secrets.iter().map(|secret| secret.variable.clone()));
        for path in &order.var_files {
            replaced.extend(self.variable_file(path)?.1);
        }
        let proposed = configuration.values().iter().filter(|(_, source)| **source == VariableSource::Proposal);
        replaced.extend(proposed.map(|(name, _)| name.clone()));
        if let Some(cause) = notes.secrets.iter().find_map(|(name, cause)| (!replaced.contains(name)).then_some(cause))
        {
            return Err(BundleError::unit(cause));
        }
        let mut binder = Binder { notes: &notes, order, inputs: Inputs::default() };
        binder.check_rendering()?;
        let mut bound = BTreeMap::new();
        for (name, pieces) in notes.inputs.iter().filter(|(name, _)| !replaced.contains(*name)) {
            let variable = configuration
                .variable(name)
                .ok_or_else(|| BundleError::damaged("a Terragrunt input has no matching variable"))?;
            let value =
                binder.text(name, pieces)?.map_or(Ok(Value::Null), |text| input_value(name, &text, variable))?;
            bound.insert(name.clone(), value);
        }
        if let Some(name) = binder.inputs.mocked.first()
            && !order.is_preview()
        {
            let detail = format!("the plan was made with mock outputs of `{name}`, which are never applied");
            return Err(failed(FailureReason::OutputsChanged, detail));
        }
        if !bound.is_empty() {
            write_new(&self.planned().join(BOUND_FILE), &serde_json::to_vec(&bound).map_err(BundleError::damaged)?)?;
        }
        Ok(Inputs { values: bound, ..binder.inputs })
    }
}

struct Binder<'a> {
    notes: &'a UnitNotes,
    order: &'a WorkOrder,
    inputs: Inputs,
}

fn failed(reason: FailureReason, detail: String) -> BundleError {
    BundleError::Outputs { reason, detail }
}

impl<'a> Binder<'a> {
    /// The apply of a pull request's plan has the outputs of that plan. It binds them in the same way, to find out whether that took a mock.
    fn allows_mocks(&self) -> bool {
        self.order.is_preview() || self.order.on_merge
    }

    /// The outputs of a workspace. It has none if it has published none.
    fn outputs(&mut self, workspace: &str) -> Result<Cow<'a, Outputs>, BundleError> {
        let is_it = |source: &&Source| source.name == workspace || source.workspace.as_str() == workspace;
        let Some(source) = self.order.sources.iter().find(is_it) else {
            let detail = format!(
                "the Terragrunt unit depends on workspace `{workspace}`: list `{workspace}` under this workspace's \
                 `reads`, and list this workspace under the `output_readers` of `{workspace}`"
            );
            return Err(failed(FailureReason::OutputWithheld, detail));
        };
        if source.outputs == Offered::Unpublished {
            return Ok(Cow::Owned(Outputs::default()));
        }
        let outputs = source.outputs.get();
        let outputs = outputs
            .map_err(|why| failed(FailureReason::OutputWithheld, format!("the workspace `{workspace}` {why}")))?;
        self.inputs.sources.insert(source.workspace.clone());
        Ok(Cow::Borrowed(outputs))
    }

    /// Checks what the proposer's Terragrunt has computed with.
    fn check_rendering(&mut self) -> Result<(), BundleError> {
        let again = |what: String| {
            failed(
                FailureReason::OutputsChanged,
                format!("{what}: propose the directory again, which renders the unit again"),
            )
        };
        if let Some(name) = self.notes.mocked.first()
            && !self.allows_mocks()
        {
            return Err(again(format!(
                "the Terragrunt unit was rendered with mock outputs of `{name}`, which are never applied"
            )));
        }
        self.inputs.mocked.clone_from(&self.notes.mocked);
        for rendered @ RenderedWith { workspace, names, .. } in &self.notes.rendered_with {
            let outputs = self.outputs(workspace)?;
            if let Some(detail) = withheld(workspace, &outputs, names.as_ref()) {
                return Err(failed(FailureReason::OutputWithheld, detail));
            }
            if RenderedWith::new(workspace.clone(), names.clone(), &outputs) != *rendered {
                return Err(again(format!(
                    "the outputs of `{workspace}` have changed since the Terragrunt unit was rendered"
                )));
            }
        }
        Ok(())
    }

    /// The value at `path` in the outputs of a dependency.
    fn value(&mut self, input: &str, name: &str, path: &[String]) -> Result<Value, BundleError> {
        let invalid = || BundleError::damaged("a Terragrunt input refers to an unknown dependency");
        let (dependency, (output, keys)) =
            self.notes.dependencies.get(name).zip(path.split_first()).ok_or_else(invalid)?;
        let published =
            dependency.workspace.as_deref().map(|workspace| self.outputs(workspace)).transpose()?.unwrap_or_default();
        let workspace = dependency.workspace.as_deref().unwrap_or(name);
        if let Some(detail) = withheld(workspace, &published, Some(&[output.clone()].into())) {
            return Err(failed(
                FailureReason::OutputWithheld,
                format!("{detail}: set `{input}` under the workspace's `secrets`"),
            ));
        }
        let real = published.values.get(output).and_then(|output| part(&output.value, keys));
        let mocks = if self.allows_mocks() { dependency.with_mocks(&published) } else { BTreeMap::new() };
        let value = mocks.get(output).and_then(|output| part(&output.value, keys)).or(real);
        self.inputs.mocked.extend((value != real).then(|| name.to_owned()));
        value.cloned().ok_or_else(|| match &dependency.workspace {
            Some(_) => failed(
                FailureReason::OutputsUnavailable,
                format!("the Terragrunt input `{input}` needs the output `{}`, which `{workspace}` has not published", path.join(".")),
            ),
            None => BundleError::unit(format!(
                "the Terragrunt input `{input}` can only get a mock output, because the dependency `{name}` is not enabled \
                 or has `skip_outputs`. A mock is never applied: write the value under `inputs`"
            )),
        })
    }

    /// The text that Terragrunt gives to an engine for an input. `None` for null.
    fn text(&mut self, input: &str, pieces: &[Piece]) -> Result<Option<String>, BundleError> {
        let mut whole = String::new();
        for piece in pieces {
            let (value, is_nested, is_in_template) = match piece {
                Piece::Text(text) => (text.as_str().into(), false, true),
                Piece::Output { dependency, path, is_nested, is_in_template } => {
                    (self.value(input, dependency, path)?, *is_nested, *is_in_template)
                }
            };
            let text = match value {
                Value::String(text) if !is_nested => text,
                Value::Null if !is_nested && !is_in_template => return Ok(None),
                Value::Null | Value::Array(_) | Value::Object(_) if is_in_template => {
                    return Err(BundleError::unit(format!(
                        "the Terragrunt input `{input}` interpolates an output into a string, but that output is null, a list or a map"
                    )));
                }
                Value::String(_) if is_in_template => {
                    let quoted = encoded(&value);
                    quoted.get(1..quoted.len() - 1).unwrap_or_default().to_owned()
                }
                _ => encoded(&value),
            };
            whole.push_str(&text);
        }
        Ok(Some(whole))
    }
}

fn part<'v>(whole: &'v Value, keys: &[String]) -> Option<&'v Value> {
    keys.iter().try_fold(
        whole,
        |value, key| if value.is_array() { value.get(key.parse::<usize>().ok()?) } else { value.get(key) },
    )
}

/// JSON as Terragrunt writes it. A variable without a type gets exactly this text.
fn encoded(value: &Value) -> String {
    let json = value.to_string().replace("$${", "${").replace("${", "$${");
    let escaped = |letter: char| match letter {
        '<' | '>' | '&' | '\u{2028}' | '\u{2029}' => format!("\\u{:04x}", u32::from(letter)),
        _ => letter.to_string(),
    };
    json.chars().map(escaped).collect()
}
