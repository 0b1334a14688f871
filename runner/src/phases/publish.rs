//! Publishes the outputs, addresses, ids and objects of the state after an apply. A plan runs unreviewed code, so it publishes nothing.

use plangate_base::ids::WorkspaceId;
use plangate_base::outputs::{HEAD_LIMIT, Head, MOST_OBJECTS, Publication};
use plangate_base::untrusted;
use plangate_plan::document::PlanDocument;
use plangate_plan::provider_target::account_of;
use plangate_plan::state::State;
use plangate_policy_checks::{objects, shared_objects};
use plangate_records::protocol::keys::{
    inventory_key, objects_key, outputs_head_key, outputs_key, resources_key, uses_key,
};
use plangate_records::state::StateIdentity;
use plangate_redacted_plan::{Inventory, redact_state};
use plangate_secrets::{FoundSecrets, RedactionPolicy, SecretInputs, SecretSearch, find_secrets};
use serde::Serialize;

use crate::cloud::{Place, overwrite};
use crate::error::{Result, RunnerError};
use crate::folder::Folder;
use crate::phase_context::PhaseContext;
use crate::phases::prepare::Prepared;
use crate::phases::redaction;

/// The plan that is applied, which knows secrets that its state does not mark.
pub(super) struct Publisher {
    pub(super) document: Vec<u8>,
    pub(super) redactions: RedactionPolicy,
}

impl Publisher {
    /// Tells readers that the outputs are about to change, if they are, and returns the former head. The mark stays if the apply ends
    /// without a publication.
    pub(super) fn announce(&self, context: &mut PhaseContext<'_>, folder: &Folder) -> Option<Head> {
        let changes = || PlanDocument::parse_untrusted(&self.document).is_ok_and(|plan| plan.changes_outputs());
        if !changes() {
            return None;
        }
        let head = head(context)?;
        if let Err(error) = mark_changing(context, folder, head.clone()) {
            context.log.text(&format!(
                "plangate: cannot mark this workspace's outputs as changing for the workspaces that read them: {error}"
            ));
        }
        Some(head)
    }

    /// Parses the state after the apply, and finds its certain secrets. From here on the log redacts all of its secrets. Returns `None`
    /// if the state cannot be read.
    pub(super) fn search<'s>(
        &self,
        context: &mut PhaseContext<'_>,
        prepared: &Prepared,
        bytes: &'s [u8],
    ) -> Option<(State<'s>, FoundSecrets)> {
        let mut plan = PlanDocument::parse_untrusted(&self.document).ok()?;
        let mut state = State::parse(bytes);
        let workspace_secrets = context.log.masker().workspace_secrets();
        let mut sensitive_values = redaction::bundled_secrets(&prepared.configuration);
        sensitive_values.extend(workspace_secrets.iter().map(|secret| secret.text.clone()));

        let inputs = SecretInputs {
            plan: Some(&mut plan),
            state: Some(&mut state),
            configuration: Some(&prepared.modules),
            workspace_secrets,
            sensitive_values: &sensitive_values,
            only_certain: true,
            ..SecretInputs::default()
        };
        let mut secrets = find_secrets(&self.redactions, inputs);

        context.log.filter.extend(secrets.take_message_filter(&prepared.modules, None));
        redaction::learn(
            context,
            &self.redactions.clone().with_public(&[]),
            SecretInputs { state: Some(&mut state), ..SecretInputs::default() },
        );
        state.is_complete().then_some((state, secrets))
    }

    /// Publishes what the `state` after the apply has. A failure leaves the apply as it is.
    pub(super) fn publish(
        &self,
        context: &mut PhaseContext<'_>,
        folder: &Folder,
        identity: &StateIdentity,
        searched: Option<(&State<'_>, &SecretSearch)>,
    ) {
        // Before the head, which leads to this list.
        if let Some((state, secrets)) = searched
            && let Err(error) = self.publish_objects(context, folder, state, secrets)
        {
            context.log.text(&format!(
                "plangate: the list of AWS objects that this workspace manages was not published, so plans of other workspaces may miss that they manage the same objects: {error}"
            ));
        }
        if let Some(searched) = searched
            && let Err(error) = self.publish_inventory(context, folder, searched)
        {
            context.log.text(&format!(
                "plangate: the ids of this workspace's resources were not published, so the console cannot find them, and plans of other workspaces may miss that it uses their objects: {error}"
            ));
        }
        let said = attempt(context, folder, identity, searched).unwrap_or_else(|error| {
            format!("the outputs were not published for other workspaces (if the role is missing a permission, run `plangate-install`): {error}")
        });
        context.log.text(&format!("plangate: {said}"));
    }

    fn publish_objects(
        &self,
        context: &PhaseContext<'_>,
        folder: &Folder,
        state: &State<'_>,
        secrets: &SecretSearch,
    ) -> Result<()> {
        let owned = objects::owned(&self.parse()?, &self.redactions, own_account(context), state, secrets);
        if owned.len() > MOST_OBJECTS {
            return Err(RunnerError::gate(format!("the workspace manages more than {MOST_OBJECTS} objects")));
        }
        write(context, folder, &objects_key(&context.order.workspace, &context.order.run), &owned)
    }

    fn publish_inventory(
        &self,
        context: &PhaseContext<'_>,
        folder: &Folder,
        searched: (&State<'_>, &SecretSearch),
    ) -> Result<()> {
        let (workspace, run) = (&context.order.workspace, &context.order.run);
        let may_be_secret = |text: &str| context.log.masker().mask(text) != text;
        let Inventory { resources, uses } =
            shared_objects::inventory(&self.parse()?, &self.redactions, own_account(context), searched, &may_be_secret);
        if uses.len().max(resources.len()) > MOST_OBJECTS {
            return Err(RunnerError::gate(format!("the workspace manages or uses more than {MOST_OBJECTS} objects")));
        }
        write(context, folder, &uses_key(workspace, run), &uses)?;
        write(context, folder, &inventory_key(workspace, run), &resources)
    }

    fn parse(&self) -> Result<PlanDocument<'_>> {
        PlanDocument::parse_untrusted(&self.document).map_err(|_| RunnerError::gate("the plan cannot be read"))
    }
}

fn own_account<'c>(context: &'c PhaseContext<'_>) -> Option<&'c str> {
    account_of(context.evidence.estate_caller.as_ref().unwrap_or(&context.order.roles.apply))
}

fn attempt(
    context: &PhaseContext<'_>,
    folder: &Folder,
    identity: &StateIdentity,
    searched: Option<(&State<'_>, &SecretSearch)>,
) -> Result<String> {
    let (workspace, run) = (&context.order.workspace, &context.order.run);
    let (outputs, resources) = searched
        .and_then(|(state, secrets)| redact_state(state, secrets))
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
    let state = if context.order.backend.is_some() { identity.digest() } else { None };
    write(context, folder, &outputs_head_key(workspace), &Head { current, changing: None, state })?;
    Ok(format!("outputs: {} published, {} withheld", outputs.values.len(), outputs.withheld.len()))
}

/// What was published last.
pub(super) fn head(context: &PhaseContext<'_>) -> Option<Head> {
    head_of(context, &context.order.workspace)
}

/// What a workspace has published last. A head that cannot be read counts as missing.
pub(super) fn head_of(context: &PhaseContext<'_>, workspace: &WorkspaceId) -> Option<Head> {
    let key = outputs_head_key(workspace);
    let place = Place { bucket: &context.config.exchange_bucket, key: &key };
    let found = context.cloud.fetch_unlisted(place, HEAD_LIMIT as u64).ok()??;
    untrusted::parse("head", &found.bytes, HEAD_LIMIT).ok()
}

/// Takes back what [`Publisher::announce`] has told readers. If that fails, they wait for the next apply.
pub(super) fn restore_head(context: &mut PhaseContext<'_>, folder: &Folder, former: Option<Head>) {
    if let Some(head) = former
        && let Err(error) = write(context, folder, &outputs_head_key(&context.order.workspace), &head)
    {
        context.log.text(&format!("plangate: this workspace's outputs stay marked as changing: {error}"));
    }
}

/// Makes readers wait for the next publication.
fn mark_changing(context: &PhaseContext<'_>, folder: &Folder, head: Head) -> Result<()> {
    let marked = Head { changing: Some(context.order.run.clone()), ..head };
    write(context, folder, &outputs_head_key(&context.order.workspace), &marked)
}

fn write(context: &PhaseContext<'_>, folder: &Folder, key: &str, content: &impl Serialize) -> Result<()> {
    let bytes = serde_json::to_vec(content).map_err(|_| RunnerError::gate("cannot serialize the outputs"))?;
    overwrite(context.cloud, Place { bucket: &context.config.exchange_bucket, key }, &bytes, &folder.scratch())
}
