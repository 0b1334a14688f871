//! Finds what could interrupt an apply, for the people who decide on it.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use plangate_base::display::truncate;
use plangate_base::types::Phase;
use plangate_catalog::plan_needs;
use plangate_plan::document::PlanDocument;
use plangate_policy_checks::{permissions, references, timeouts};
use plangate_records::protocol::receipt::ShortLivedToken;
use plangate_records::run::Run;
use plangate_records::run::apply_warnings::{ApplyWarnings, LongTimeout};
use plangate_records::settings::environment::{self, Origin};
use plangate_records::settings::workspace::WorkspaceSpec;
use plangate_redacted_plan::RedactedPlanView;

/// The time limit of an apply, if neither the workspace nor the runner names one.
const DEFAULT_LIMIT_SECONDS: u32 = 3000;
/// A process keeps its environment, so a token in a variable cannot be renewed.
const IDENTITY_TOKEN_SECONDS: u32 = 3600;
const MAX_ADDRESS_CHARS: usize = 200;

fn limit_seconds(spec: &WorkspaceSpec, of_image: Option<u32>) -> u32 {
    spec.phase_seconds(Phase::Apply).or(of_image).unwrap_or(DEFAULT_LIMIT_SECONDS)
}

/// Adds the token of a data source to a planned run, if it can expire during an apply that starts as late as possible.
pub(super) fn add_token(run: &mut Run, token: &ShortLivedToken) {
    if let (Some(plan), Some(pinned)) = (&run.plan, &run.pinned)
        && token.expires_at < plan.expires_at.plus_seconds(limit_seconds(&pinned.spec, None))
        && !run.is_beside()
    {
        run.apply_warnings.expiring_tokens =
            vec![ShortLivedToken::new(&token.data_source, token.expires_at).data_source];
    }
}

/// Returns the warnings of `run`, with those that follow from its plan. `view` is `None` if the plan is too large to read again.
pub(super) fn of_plan(run: &Run, document: &PlanDocument<'_>, view: Option<&RedactedPlanView<'_>>) -> ApplyWarnings {
    let Some(pinned) = &run.pinned else { return ApplyWarnings::default() };
    if run.is_beside() || run.unlocks() {
        return ApplyWarnings::default();
    }
    let limit = limit_seconds(&pinned.spec, document.setup().and_then(|setup| setup.apply_seconds));

    let mut expiring_tokens = run.apply_warnings.expiring_tokens.clone();
    let variables = environment::of_phase(&pinned.spec.environment, Phase::Apply);
    let tokens = variables.filter(|(_, origin)| matches!(origin, Origin::Token(_)) && limit > IDENTITY_TOKEN_SECONDS);
    expiring_tokens.extend(tokens.map(|(name, _)| name.to_owned()));
    let is_short_lived = |kind: &&str| {
        plan_needs().frozen_by(kind).any(|entry| entry.ephemeral_seconds.is_some_and(|seconds| limit > seconds))
    };
    let kinds = BTreeSet::from_iter(view.iter().flat_map(|view| &view.resources).map(|one| one.kind.as_ref()));
    expiring_tokens.extend(kinds.into_iter().filter(is_short_lived).map(str::to_owned));
    expiring_tokens.sort();
    expiring_tokens.dedup();

    ApplyWarnings {
        permissions_unchecked: permissions::has_unchecked_role(document),
        unanswered_lookups: Some(references::unanswered(document)).filter(|number| *number > 0),
        long_timeout: view.and_then(|view| long_timeout(view, limit)),
        expiring_tokens,
    }
}

fn long_timeout(view: &RedactedPlanView<'_>, limit_seconds: u32) -> Option<LongTimeout> {
    let configured = view.resources.iter().filter_map(|one| Some((timeouts::configured_seconds(one)?, &one.address)));
    let long = Vec::from_iter(configured.filter(|(seconds, _)| *seconds > limit_seconds));
    let (seconds, address) = long.iter().min_by_key(|(seconds, _)| Reverse(*seconds))?;

    let address = truncate(address, MAX_ADDRESS_CHARS);
    Some(LongTimeout { address, seconds: *seconds, limit_seconds, others: long.len() as u64 - 1 })
}
