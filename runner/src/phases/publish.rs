//! Publishes the outputs, addresses and objects of the state after an apply. A plan runs unreviewed code, so it publishes nothing.

use plangate_base::outputs::{HEAD_LIMIT, Head, MOST_OBJECTS, Publication};
use plangate_base::record_format::Feature;
use plangate_base::untrusted;
use plangate_bundle::{ComputedValues, UnmarkedCopies};
use plangate_guardrails::objects;
use plangate_plan::document::PlanDocument;
use plangate_plan::projection::{AfterApply, Redactions, Secrets, SensitiveText, published};
use plangate_plan::provider_target::account_of;
use plangate_records::protocol::keys::{objects_key, outputs_head_key, outputs_key, resources_key};
use serde::Serialize;

use crate::cloud::{Place, overwrite};
use crate::error::{Result, RunnerError};
use crate::folder::Folder;
use crate::phase_context::PhaseContext;
use crate::phases::prepare::Prepared;
use crate::phases::{computed, sensitive_state};

/// The plan that is applied, which knows secrets that its state does not mark.
pub(super) struct Publisher {
    pub(super) document: Vec<u8>,
    pub(super) redactions: Redactions,
    /// What the bundle gives to sensitive variables.
    pub(super) of_configuration: Vec<SensitiveText>,
}

/// The state after an apply, in plain text and with marks on its computed values.
pub(super) struct SearchedState {
    pub(super) state: Vec<u8>,
    /// `None` if the state cannot be read.
    pub(super) after: Option<AfterApply>,
    /// The computed values that only their marks hide.
    pub(super) beyond_search: ComputedValues,
}

impl Publisher {
    /// Tells readers that the outputs are about to change, if they are. The mark stays if the apply ends without a publication.
    pub(super) fn announce(&self, context: &mut PhaseContext<'_>, folder: &Folder) {
        let changes = || PlanDocument::parse_untrusted(&self.document).is_ok_and(|plan| plan.changes_outputs());
        if is_enabled(context)
            && changes()
            && let Some(head) = head(context)
            && let Err(error) = mark_changing(context, folder, head)
        {
            context.log.text(&format!("plangate: readers were not told that outputs change: {error}"));
        }
    }

    /// Finds the secrets of the `state` after the apply. From here on the log hides them.
    pub(super) fn search(
        &self,
        context: &mut PhaseContext<'_>,
        prepared: &Prepared,
        state: Vec<u8>,
    ) -> Result<SearchedState> {
        let mut state = sensitive_state::learn_state(context, prepared, state)?;
        let (mut copies, mut marked) = (UnmarkedCopies::default(), prepared.computed.clone());
        // A provider can copy a value that was just marked, so this goes on until nothing is new.
        while let Some(after) = self.secrets_of(context, &state) {
            computed::state::add_copies(&state, &after.secrets, &mut copies);
            let more = prepared.flow.computed(&copies);
            if more == marked {
                let beyond_search = computed::state::beyond_search(&state, &marked, &after.secrets)?;
                return Ok(SearchedState { state, after: Some(after), beyond_search });
            }
            marked = more;
            context.log.computing.extend(marked.computing());
            state = computed::state::marked(state, &marked)?;
            sensitive_state::learn(context.log, &state)?;
        }
        Ok(SearchedState { state, after: None, beyond_search: ComputedValues::default() })
    }

    fn secrets_of(&self, context: &PhaseContext<'_>, state: &[u8]) -> Option<AfterApply> {
        let known = [context.log.masker().given(), &self.of_configuration].concat();
        AfterApply::of(&PlanDocument::parse_untrusted(&self.document).ok()?, state, &self.redactions, &known)
    }

    /// Publishes what the `state` after the apply has. A failure leaves the apply as it is.
    pub(super) fn publish(
        &self,
        context: &mut PhaseContext<'_>,
        folder: &Folder,
        state: &[u8],
        secrets: Option<&Secrets>,
    ) {
        if !is_enabled(context) {
            return;
        }
        // Before the head, which leads to this list.
        if let Some(secrets) = secrets.filter(|_| context.invocation.record_format.allows(Feature::Objects))
            && let Err(error) = self.publish_objects(context, folder, state, secrets)
        {
            context.log.text(&format!("plangate: the objects of the workspace were not published: {error}"));
        }
        let said = attempt(context, folder, state, secrets).unwrap_or_else(|error| {
            format!("the outputs were not published (`plangate-install` updates the roles of a workspace): {error}")
        });
        context.log.text(&format!("plangate: {said}"));
    }

    fn publish_objects(
        &self,
        context: &PhaseContext<'_>,
        folder: &Folder,
        state: &[u8],
        secrets: &Secrets,
    ) -> Result<()> {
        let document =
            PlanDocument::parse_untrusted(&self.document).map_err(|_| RunnerError::gate("the plan cannot be read"))?;
        let identity = context.evidence.estate_caller.as_ref().unwrap_or(&context.order.roles.apply);
        let owned = objects::owned(&document, &self.redactions, account_of(identity), state, secrets);
        if owned.len() > MOST_OBJECTS {
            return Err(RunnerError::gate(format!("they are more than {MOST_OBJECTS}")));
        }
        write(context, folder, &objects_key(&context.order.workspace, &context.order.run), &owned)
    }
}

fn attempt(context: &PhaseContext<'_>, folder: &Folder, state: &[u8], secrets: Option<&Secrets>) -> Result<String> {
    let (workspace, run) = (&context.order.workspace, &context.order.run);
    let (outputs, resources) = secrets
        .and_then(|secrets| published(state, secrets))
        .ok_or_else(|| RunnerError::gate("the state cannot be read"))?;
    if context.order.options.is_partial() {
        // Terraform leaves some outputs stale, and OpenTofu changes some that its plan does not show.
        let withheld = "the plan was partial, so the next full apply publishes the outputs";
        match head(context) {
            Some(head) if head.current.digest == outputs.digest() => {}
            Some(head) => return mark_changing(context, folder, head).map(|()| withheld.to_owned()),
            None => return Ok(withheld.to_owned()),
        }
    }
    write(context, folder, &outputs_key(workspace, run), &outputs)?;
    write(context, folder, &resources_key(workspace, run), &resources)?;
    let current = Publication { run: run.clone(), digest: outputs.digest() };
    write(context, folder, &outputs_head_key(workspace), &Head { current, changing: None })?;
    Ok(format!("outputs: {} published, {} withheld", outputs.values.len(), outputs.withheld.len()))
}

/// What was published last. The role may not list objects, so the first apply gets an error, which means nothing.
fn head(context: &PhaseContext<'_>) -> Option<Head> {
    let key = outputs_head_key(&context.order.workspace);
    let place = Place { bucket: &context.config.exchange_bucket, key: &key };
    let found = context.cloud.fetch(place, HEAD_LIMIT as u64).ok()??;
    untrusted::parse("head", &found.bytes, HEAD_LIMIT).ok()
}

/// Makes readers wait for the next publication.
fn mark_changing(context: &PhaseContext<'_>, folder: &Folder, head: Head) -> Result<()> {
    let marked = Head { changing: Some(context.order.run.clone()), ..head };
    write(context, folder, &outputs_head_key(&context.order.workspace), &marked)
}

fn is_enabled(context: &PhaseContext<'_>) -> bool {
    context.invocation.record_format.allows(Feature::Layers)
}

fn write(context: &PhaseContext<'_>, folder: &Folder, key: &str, content: &impl Serialize) -> Result<()> {
    let bytes = serde_json::to_vec(content).map_err(|_| RunnerError::gate("the outputs cannot be written"))?;
    overwrite(context.cloud, Place { bucket: &context.config.exchange_bucket, key }, &bytes, &folder.scratch())
}
