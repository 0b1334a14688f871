//! The workspaces that read the outputs of a workspace, and what a plan means for them.

use std::collections::BTreeSet;

use plangate_base::ids::WorkspaceId;
use plangate_base::outputs::{ReaderEffect, Readers};
use plangate_findings::{Finding, FindingCode};
use plangate_plan::actions::Actions;
use plangate_plan::document::PlanDocument;
use plangate_plan::value::Value;
use plangate_records::run::Run;
use plangate_records::settings::DocumentKind;
use plangate_records::settings::workspace::WorkspaceSpec;
use plangate_redacted_plan::{OutputChange, RedactedPlan, Shown};

use crate::context::StepContext;
use crate::documents::{current, workspace_spec};
use crate::error::Error;
use crate::ports::store::{Item, MOST_KEYS, Store};
use crate::table::keys::config_key;
use crate::workspaces::outputs;

/// How many names a run records.
const NAMED: usize = 10;

/// A workspace that reads the outputs of another one.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Reader {
    pub name: String,
    pub id: WorkspaceId,
}

/// The readers of `source`, by name. Both documents have to agree, so neither side alone learns a name or prevents a deletion.
pub async fn of(store: &dyn Store, source: &WorkspaceId, spec: &WorkspaceSpec) -> Result<Vec<Reader>, Error> {
    // DynamoDB refuses a request that has a key twice.
    let permitted = Vec::from_iter(BTreeSet::from_iter(&spec.output_readers));
    let mut readers = Vec::new();
    for ids in permitted.chunks(MOST_KEYS) {
        let keys = Vec::from_iter(ids.iter().map(|id| config_key(DocumentKind::Workspace, id.as_str())));
        for (&id, item) in ids.iter().zip(store.get_all(&keys).await?) {
            // A corrupt document may be a reader's, and must not fail the runs of another workspace.
            let name = item.and_then(|item| name_if_reader(&item, source).unwrap_or_else(|_| Some(id.to_string())));
            readers.extend(name.map(|name| Reader { name, id: id.clone() }));
        }
    }
    readers.sort();
    Ok(readers)
}

fn name_if_reader(item: &Item, source: &WorkspaceId) -> Result<Option<String>, Error> {
    let spec = current(item)?.map(|document| workspace_spec(document.spec)).transpose()?;
    Ok(spec.filter(|spec| spec.reads.iter().any(|read| read.workspace == *source)).map(|spec| spec.name))
}

/// What the apply of a run would mean for readers.
#[derive(Debug, Default)]
pub(crate) struct Impact {
    /// `None` if there are no readers, or their outputs stay.
    pub(crate) readers: Option<Readers>,
    pub(crate) findings: Vec<Finding>,
}

/// The impact of `run` with this plan. `applied` is the last applied run of its workspace.
pub(crate) async fn impact(
    context: &StepContext<'_>,
    run: &Run,
    spec: &WorkspaceSpec,
    (document, projection): (&PlanDocument<'_>, &RedactedPlan),
    applied: Option<&Run>,
    has_baseline: bool,
) -> Result<Impact, Error> {
    let readers = of(context.store, &run.workspace, spec).await?;
    if readers.is_empty() || run.unlocks() {
        return Ok(Impact::default());
    }
    #[allow(clippy::disallowed_methods, reason = "only the names of outputs are kept")]
    let view = projection
        .for_checks()
        .expose()
        .map_err(|error| Error::RecordInvalid { what: "a redacted plan", error: error.to_string() })?;
    let ended = view.outputs.iter().filter(|output| ends(output)).map(|output| output.name.to_string());
    // No record tells which outputs a reader uses, so each published one counts.
    let mut removed = BTreeSet::from_iter(ended);
    match outputs::published_names(context.objects, &run.workspace).await {
        // Readers get the outputs of a baseline from the state itself, apart from the sensitive ones.
        Ok(None) if has_baseline => {
            removed.retain(|name| view.outputs.iter().any(|one| one.name == *name && was_public(one)))
        }
        Ok(published) => {
            let mut published = published.unwrap_or_default();
            // The state can lack an output already, after an interrupted apply or break-glass.
            let planned = BTreeSet::from_iter(document.output_names());
            published.retain(|name| removed.contains(name) || !planned.contains(name.as_str()));
            removed = published;
        }
        // Only an apply repairs the publication.
        Err(Error::RecordInvalid { .. }) => {}
        Err(error) => return Err(error),
    }
    let last_state = applied.and_then(|applied| applied.apply.as_ref()?.state_after.as_ref());
    let effect = if !removed.is_empty() {
        ReaderEffect::Removed
    } else if document.changes_outputs() {
        ReaderEffect::Changed
    } else if run.makes_current() || last_state != run.plan.as_ref().map(|plan| &plan.state) {
        ReaderEffect::Published
    } else {
        return Ok(Impact::default());
    };
    let total = readers.len() as u64;
    let names = readers.into_iter().take(NAMED).map(|reader| reader.name).collect();
    let finding = |name: String| Finding::at(FindingCode::OutputRemoved, name);
    Ok(Impact { readers: Some(Readers { effect, names, total }), findings: removed.into_iter().map(finding).collect() })
}

/// Whether the output is not published after this change. A state keeps none that is `null`, and a hidden one is withheld.
fn ends(output: &OutputChange<'_, Value<'_>>) -> bool {
    let has_no_value = matches!(output.after, Shown::Known(Value::Null) | Shown::Sensitive);
    output.actions == Actions::Delete || has_no_value && !output.actions.is_no_op()
}

fn was_public(output: &OutputChange<'_, Value<'_>>) -> bool {
    matches!(&output.before, Some(Shown::Known(value)) if !matches!(value, Value::Null))
}
