//! The outputs of other workspaces that a phase reads. The order has their values, and each workspace's own apply role vouches for them.
//!
//! All workspaces can read the digest that vouches, so it is salted with the state's lineage against guessing.

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;

use plangate_base::ids::WorkspaceId;
use plangate_base::outputs::{HEAD_LIMIT, Head, Offered, Outputs};
use plangate_base::untrusted;
use plangate_bundle::{CheckedConfiguration, Dialect, OutputUses, VerifiedBundle, output_file_name, output_files};
use plangate_plan::address::block_of_address;
use plangate_records::failure::FailureReason;
use plangate_records::protocol::keys::outputs_head_key;
use plangate_records::protocol::order::{Source, WorkOrder};
use serde::Deserialize;
use serde_json::Value;

use crate::cloud::Place;
use crate::engine::Ended;
use crate::error::{Result, RunnerError};
use crate::folder::Folder;
use crate::phase_context::PhaseContext;
use crate::phases::plan_document;
use crate::phases::plan_document::ResourceChanges;

/// The `terraform_remote_state` blocks that can read published outputs.
#[derive(Debug, Default)]
pub(crate) struct Reads {
    /// By their addresses.
    blocks: BTreeMap<String, OutputUses>,
    /// The folder with the outputs.
    folder: PathBuf,
    /// The workspaces whose outputs are used.
    pub(crate) used: BTreeSet<WorkspaceId>,
    /// The blocks of which no instance has its own backend.
    pub(crate) replaced: BTreeSet<String>,
}

/// The outputs of a source.
///
/// # Errors
/// `outputs-unavailable` if an apply can bring them, otherwise `output-withheld`.
pub(crate) fn outputs_of(source: &Source) -> Result<&Outputs> {
    let is_pending = source.outputs == Offered::Unpublished;
    let reason = if is_pending { FailureReason::OutputsUnavailable } else { FailureReason::OutputWithheld };
    source.outputs.get().map_err(|why| RunnerError::failed(reason, format!("the workspace `{}` {why}", source.name)))
}

impl Reads {
    /// Gives the engine the outputs in the order, and leads the blocks to them.
    pub(crate) fn prepare(
        folder: &Folder,
        bundle: &VerifiedBundle,
        configuration: &CheckedConfiguration,
        order: &WorkOrder,
    ) -> Result<Self> {
        let given = folder.given();
        let files = output_files(&order.sources, &given);
        if files.is_empty() {
            return Ok(Self::default());
        }
        files.iter().try_for_each(|(name, bytes)| folder.give(name, bytes).map(drop))?;
        let blocks = bundle.redirect_remote_states(configuration, Dialect::from(order.engine.name), &given)?;
        Ok(Self { blocks, folder: given, ..Self::default() })
    }

    /// Finds out what the plan in `document` has read.
    ///
    /// # Errors
    /// It uses an output that is withheld, or has read other outputs than the order has.
    pub(crate) fn learn(&mut self, order: &WorkOrder, document: &[u8]) -> Result<()> {
        if self.blocks.is_empty() {
            return Ok(());
        }
        let mapped = || order.sources.iter().filter(|source| !source.remote_states.is_empty());
        let files: BTreeMap<PathBuf, &Source> =
            mapped().map(|one| (self.folder.join(output_file_name(one)), one)).collect();
        let changes: ResourceChanges = plan_document::read(document)?;
        let later = changes.resource_changes.iter().filter(|change| change.plans("read"));
        let later: BTreeSet<String> = later.map(|change| block_of_address(&change.address)).collect();
        let prior: Prior = plan_document::read(document)?;
        let mut instances: BTreeMap<String, Vec<&Arguments>> = BTreeMap::new();
        let mut modules = vec![&prior.prior_state.values.root_module];
        while let Some(module) = modules.pop() {
            modules.extend(&module.child_modules);
            for resource in &module.resources {
                instances.entry(block_of_address(&resource.address)).or_default().push(&resource.values);
            }
        }
        for (address, uses) in &self.blocks {
            let mut sources = Vec::new();
            if later.contains(address) {
                // The apply reads it, so it is open from where.
                sources.extend(mapped().filter(|source| source.outputs.get().is_ok()));
            } else if let Some(instances) = instances.get(address) {
                for path in
                    instances.iter().filter_map(|one| one.local_path()).filter(|path| path.starts_with(&self.folder))
                {
                    let detail = format!("`{address}` read outputs that plangate did not provide to this run");
                    sources.push(
                        *files.get(&path).ok_or_else(|| RunnerError::failed(FailureReason::OutputsChanged, detail))?,
                    );
                }
                self.replaced.extend((sources.len() == instances.len()).then(|| address.clone()));
            }
            for source in sources {
                refuse_withheld(source, |name| uses.named.get(name).map(String::as_str), uses.all.as_deref())?;
                self.used.insert(source.workspace.clone());
            }
        }
        Ok(())
    }

    /// Names the cause of a failed plan, if it is a missing output.
    ///
    /// # Errors
    /// That cause.
    pub(crate) fn explain(&self, order: &WorkOrder, ended: &Ended) -> Result<()> {
        let mapped = || order.sources.iter().filter(|source| !source.remote_states.is_empty());
        let missed = |name: &str| {
            if !ended.missing.fields.contains(name) {
                return None;
            }
            self.blocks.values().find_map(|uses| uses.named.get(name)).map(String::as_str)
        };
        mapped().try_for_each(|source| refuse_withheld(source, missed, None))?;
        if ended.missing.state {
            // The engine does not name the source. One that no apply can mend comes first.
            let mut causes: Vec<RunnerError> = mapped().filter_map(|source| outputs_of(source).err()).collect();
            causes.sort_by_key(|cause| cause.is(FailureReason::OutputsUnavailable));
            causes.into_iter().next().map_or(Ok(()), Err)?;
        }
        match ended.missing.fields.iter().find_map(|name| Some((name, missed(name)?))) {
            Some((name, place)) => {
                let sources = Vec::from_iter(mapped().take(5).map(|source| format!("`{}`", source.name))).join(" or ");
                let detail =
                    format!("{place} uses the output `{name}`, which is not among the published outputs of {sources}");
                Err(RunnerError::failed(FailureReason::OutputsUnavailable, detail))
            }
            None => Ok(()),
        }
    }

    /// Checks that the used outputs are those that their workspaces have published last.
    ///
    /// # Errors
    /// `outputs-changed`.
    pub(crate) fn verify(&self, context: &mut PhaseContext<'_>) -> Result<()> {
        let order = context.order;
        for source in
            order.sources.iter().filter(|source| source.live.is_none() && self.used.contains(&source.workspace))
        {
            let name = &source.name;
            let changed = |detail: String| RunnerError::failed(FailureReason::OutputsChanged, detail);
            let key = outputs_head_key(&source.workspace);
            let found =
                context.cloud.fetch(Place { bucket: &context.config.exchange_bucket, key: &key }, HEAD_LIMIT as u64)?;
            let head = found.and_then(|found| untrusted::parse::<Head>("head", &found.bytes, HEAD_LIMIT).ok());
            let Head { current, changing, .. } = head.ok_or_else(|| {
                changed(format!("workspace `{name}` has not published the outputs that this run uses"))
            })?;
            if current.digest != outputs_of(source)?.digest() {
                return Err(changed(format!(
                    "the outputs of workspace `{name}` have changed since the plan started: {} published new ones",
                    current.run
                )));
            }
            if !order.is_preview()
                && let Some(run) = changing
            {
                return Err(changed(format!(
                    "{run} changes the outputs of workspace `{name}` and has not published the new ones. If that run has \
                     finished, approve a full run in `{name}` to publish them, even one without changes: a fix, `plangate \
                     rollback {}`, or `/plangate accept` in a pull request",
                    source.workspace
                )));
            }
            context.log.text(&format!("plangate: outputs of {name}: as published by {}", current.run));
        }
        Ok(())
    }
}

/// Returns the outputs that `terraform_remote_state` blocks have read from their own backends, by the addresses of the blocks.
pub(super) fn unmapped_outputs(document: &[u8], replaced: &BTreeSet<String>) -> Result<Vec<(String, Value)>> {
    let prior: Prior = plan_document::read(document)?;
    let mut found = Vec::new();
    let mut modules = vec![prior.prior_state.values.root_module];
    while let Some(module) = modules.pop() {
        modules.extend(module.child_modules);
        let blocks = module.resources.into_iter().filter(|resource| resource.kind == "terraform_remote_state");
        found.extend(blocks.map(|block| (block_of_address(&block.address), block.values.outputs)));
    }
    found.retain(|(address, _)| !replaced.contains(address));
    Ok(found)
}

/// Refuses a withheld output of `source` for which `place_of` gives a use, or any if there is a place that uses `all`.
fn refuse_withheld<'p>(source: &Source, place_of: impl Fn(&str) -> Option<&'p str>, all: Option<&str>) -> Result<()> {
    let (withheld, workspace) =
        (|| source.outputs.get().into_iter().flat_map(|outputs| &outputs.withheld), &source.name);
    let named = withheld().find_map(|(name, why)| {
        Some(format!(
            "{} uses the output `{name}` of `{workspace}`, which is not shared with other workspaces because {why}",
            place_of(name)?
        ))
    });
    let any = all.zip(withheld().next()).map(|(place, (name, why))| {
        format!(
            "{place} can use any output of `{workspace}`, but `{name}` is not shared with other workspaces because \
             {why}: refer to each output that you need by name"
        )
    });
    named.or(any).map_or(Ok(()), |detail| Err(RunnerError::failed(FailureReason::OutputWithheld, detail)))
}

/// The part of a plan document with what data sources have read.
#[derive(Default, Deserialize)]
#[serde(default)]
struct Prior {
    prior_state: State,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct State {
    values: Values,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Values {
    root_module: Module,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Module {
    resources: Vec<Resource>,
    child_modules: Vec<Module>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Resource {
    address: String,
    #[serde(rename = "type")]
    kind: String,
    values: Arguments,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Arguments {
    backend: Value,
    config: Value,
    outputs: Value,
}

impl Arguments {
    /// The path, if that is all of the backend.
    fn local_path(&self) -> Option<PathBuf> {
        let config = self.config.as_object().filter(|config| self.backend == "local" && config.len() == 1)?;
        config.get("path")?.as_str().map(PathBuf::from)
    }
}
