//! Passes the runner's plans and states to `plangate-secrets`, and the secrets that it finds to the log (`R22`).

use plangate_base::types::Phase;
use plangate_bundle::CheckedConfiguration;
use plangate_plan::document::PlanDocument;
use plangate_plan::provider_target::account_of;
use plangate_plan::state::State;
use plangate_records::protocol::order::WorkOrder;
use plangate_secrets::{
    Configuration, FoundSecrets, RedactionPolicy, RemoteOutputRule, SecretInputs, find_secrets, omitted_in_plan,
    omitted_in_state,
};

use crate::error::Result;
use crate::phase_context::PhaseContext;
use crate::phases::text_origins::PassedValues;
use crate::phases::variables;

/// Returns the account that the run displays as that of the workspace. It is the same in both phases.
pub(super) fn account(order: &WorkOrder) -> Option<&str> {
    account_of(order.estate.as_ref().map_or(&order.roles.plan, |estate| &estate.plan_role))
}

/// Returns the values that the bundle itself gives to sensitive variables.
pub(super) fn bundled_secrets(configuration: &CheckedConfiguration) -> Vec<String> {
    configuration.secret_texts().map(|(_, text)| text.to_owned()).collect()
}

/// Finds the secrets in `inputs`, building on those that the log knows. From here on the log redacts them.
pub(super) fn learn(
    context: &mut PhaseContext<'_>,
    policy: &RedactionPolicy,
    inputs: SecretInputs<'_, '_, '_>,
) -> FoundSecrets {
    let masker = context.log.masker();
    let known = if inputs.plan.is_some() { &[] } else { masker.texts() };
    let found = find_secrets(
        policy,
        SecretInputs {
            known,
            workspace_secrets: masker.workspace_secrets(),
            account: account(context.order),
            ..inputs
        },
    );

    context.log.learn_sensitive(found.texts.clone());
    found
}

/// Redacts `sensitive_values` and their parts in the log.
pub(super) fn learn_values(context: &mut PhaseContext<'_>, sensitive_values: &[String]) {
    learn(context, &RedactionPolicy::default(), SecretInputs { sensitive_values, ..SecretInputs::default() });
}

/// Redacts the secrets of a `state` in plain text in the log, and what the configuration computes from them.
pub(super) fn learn_state(
    context: &mut PhaseContext<'_>,
    modules: &Configuration,
    passed: &PassedValues,
    state: &mut State<'_>,
) {
    learn_planned_state(context, modules, passed, state, RemoteOutputRule::Ignored);
}

/// The same for the state in a plan file, which has what the plan has read from other states.
pub(super) fn learn_planned_state(
    context: &mut PhaseContext<'_>,
    modules: &Configuration,
    passed: &PassedValues,
    state: &mut State<'_>,
    remote_outputs: RemoteOutputRule<'_>,
) {
    context.log.learn_omitted(&omitted_in_state(state, &passed.outside(), &passed.origins));
    let inputs =
        SecretInputs { state: Some(state), configuration: Some(modules), remote_outputs, ..SecretInputs::default() };
    let filter = learn(context, &RedactionPolicy::default(), inputs).take_message_filter(modules, None);
    context.log.filter.extend(filter);
}

/// Redacts the secrets of plan JSON in the log. Public values stay secret there.
pub(super) fn learn_plan(
    context: &mut PhaseContext<'_>,
    configuration: &CheckedConfiguration,
    modules: &Configuration,
    passed: &PassedValues,
    json: &[u8],
    policy: &RedactionPolicy,
    remote_outputs: RemoteOutputRule<'_>,
) -> Result<()> {
    // Plan JSON does not say which variables are ephemeral.
    let variables = variables::planned(json)?.into_iter().filter(|(name, _)| configuration.is_secret(name));
    let variables = serde_json::Value::from_iter(variables).to_string();
    let variables = plangate_plan::value::Value::of_document(&variables);
    let sensitive_values = &Vec::from_iter(variables.iter().flat_map(|values| values.scalars()).map(str::to_owned));

    // The control plane refuses a plan that it cannot read, and says why.
    let mut plan = PlanDocument::parse_untrusted(json).ok();
    if let Some(plan) = &mut plan {
        plan.text_origins_mut().clone_from(&passed.origins);
        context.log.learn_omitted(&omitted_in_plan(plan, policy));
    }
    let inputs = SecretInputs {
        plan: plan.as_mut(),
        configuration: Some(modules),
        sensitive_values,
        remote_outputs,
        ..SecretInputs::default()
    };
    let mut found = learn(context, &policy.clone().with_public(&[]), inputs);

    let to_apply = if context.order.phase == Phase::Apply { plan.as_ref() } else { None };
    context.log.filter.extend(found.take_message_filter(modules, to_apply));
    Ok(())
}
