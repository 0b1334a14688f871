//! Weaker rules of workspaces.

use plangate_base::ids::WorkspaceId;
use plangate_policy::Policy;

use crate::rule_sets::NamedSet;
use crate::settings::approval_budget::ApprovalBudget;
use crate::settings::effect::{Effect, EffectKind};
use crate::settings::loosening::policy::weaker_policy;
use crate::settings::loosening::{in_code, listed};
use crate::settings::plan_reads::added as added_reads;
use crate::settings::pull_requests::{ApplyTime, PullRequestRules};
use crate::settings::reviewer::ReviewerBinding;
use crate::settings::workspace::WorkspaceSpec;

/// A live workspace, and what its document refers to.
#[derive(Debug, Clone, Copy)]
pub struct Governed<'a> {
    /// The spec.
    pub spec: &'a WorkspaceSpec,
    /// The namespace.
    pub namespace: &'a str,
    /// The policy. `None` if it cannot be read.
    pub policy: Option<&'a Policy>,
}

/// The effects that loosen control when the workspace `id` changes from `before` to `after`.
///
/// Without `before`, it becomes live: it was deleted and comes back, or it gets the infrastructure of another one. Then each of its rules that
/// lets one person decide alone is an effect.
pub fn weaker_workspace(id: &WorkspaceId, before: Option<Governed<'_>>, after: Governed<'_>) -> Vec<Effect> {
    // Who has renamed it a moment ago must not decide how others read this.
    let name = &before.unwrap_or(after).spec.name;
    let version = after.policy.map_or_else(|| "unknown".to_owned(), version);
    let effects = match before {
        Some(before) => {
            let mut effects = weaker_spec(before.spec, after.spec);
            if before.namespace != after.namespace {
                let text =
                    format!("people with rights in the namespace `{}` get them in this workspace", after.namespace);
                effects.push(Effect::new(EffectKind::NewRight, text).coded("namespace", &[&after.namespace]));
            }
            let (old, new) = (&before.spec.policy, &after.spec.policy);
            let weaker_policy = weaker_policy_of(before, after);
            if !effects.is_empty() && weaker_policy.is_none() && old != new {
                // People accept the other effects because of the new policy.
                let text = format!("the policy `{new}` replaces `{old}`, version {version}");
                effects
                    .push(Effect::new(EffectKind::WeakerWorkspace, text).coded("other-policy", &[new, old, &version]));
            }
            effects.extend(weaker_policy);
            effects
        }
        None => {
            let text = format!(
                "everybody with rights in it or in the namespace `{}` can change its infrastructure again, under the policy `{}`, version {version}",
                after.namespace, after.spec.policy
            );
            let mut effects = vec![
                Effect::new(EffectKind::WeakerWorkspace, text)
                    .coded("live-again", &[&after.namespace, &after.spec.policy, &version]),
            ];
            effects.extend(weaker_spec(&strictest(after.spec), after.spec));
            effects
        }
    };
    effects_in(id, name, effects)
}

/// The rules of a new workspace that let one person decide alone.
pub fn rules_for_one_person(id: &WorkspaceId, spec: &WorkspaceSpec) -> Vec<Effect> {
    effects_in(id, &spec.name, weaker_spec(&strictest(spec), spec))
}

fn effects_in(id: &WorkspaceId, name: &str, effects: Vec<Effect>) -> Vec<Effect> {
    let effect = |effect: Effect| {
        Effect { workspace: Some(id.clone()), text: format!("`{name}`: {}", effect.text), ..effect }
            .with_parameters([name])
    };
    effects.into_iter().map(effect).collect()
}

/// A spec that is nowhere looser than `spec`.
pub(super) fn strictest(spec: &WorkspaceSpec) -> WorkspaceSpec {
    WorkspaceSpec { automatic_approval: false, distinct_approver: true, pull_requests: None, ..spec.clone() }
}

pub(super) fn weaker_spec(before: &WorkspaceSpec, after: &WorkspaceSpec) -> Vec<Effect> {
    let WorkspaceSpec {
        name,
        state,
        backend,
        beside,
        default_region,
        plan_role,
        apply_role,
        estate,
        aws_roles,
        environment,
        sealed_bucket,
        sealed_key,
        providers,
        reads,
        output_readers,
        plan_reads,
        plan_expiry_seconds,
        automatic_approval,
        automatic_approval_budget,
        reviewer,
        review_policy,
        manages_gate,
        distinct_approver,
        known_proposer,
        confirm_applies,
        apply_ahead_minutes,
        pull_requests,
        // Compared with its content.
        policy: _,
        // What these change is in the plan that people approve.
        secrets: _,
        engine_workspace: _,
        top_folder: _,
        variables: _,
        var_files: _,
        // It can only make runs wait.
        old_state: _,
        // These decide nothing about a run.
        engine: _,
        plan_minutes: _,
        apply_minutes: _,
        task_size: _,
        parallelism: _,
        shadow_review: _,
        warning_model: _,
        slack: _,
        drift_hours: _,
        variants: _,
    } = before;
    let mut effects = Vec::new();
    if pull_requests.as_ref().is_some_and(|rules| rules.only) && after.pull_requests.is_none() {
        effects.push(
            Effect::new(EffectKind::WeakerWorkspace, "pull requests can be bypassed")
                .coded("bypass-pull-requests", &[]),
        );
    }
    if beside.is_some() && after.beside.is_none() {
        effects.push(
            Effect::new(EffectKind::WeakerWorkspace, "it stops only observing, and can apply changes")
                .coded("ends-side-by-side", &[]),
        );
    }
    // People decide on runs and on changes by the name.
    if after.name != *name {
        effects.push(
            Effect::new(EffectKind::WeakerWorkspace, format!("it is called `{}` from now on", after.name))
                .coded("name", &[&after.name]),
        );
    }
    // The engine runs the programs that a mirror returns, so it can do whatever the roles may do.
    let mirror = |spec: &WorkspaceSpec| spec.providers.as_ref().and_then(|providers| providers.network_mirror.clone());
    let before_mirror = providers.as_ref().and_then(|providers| providers.network_mirror.clone());
    let replaced = [
        ("state", after.state != *state),
        ("backend", after.backend != *backend),
        ("beside", after.beside.is_some() && after.beside != *beside),
        ("default_region", after.default_region != *default_region),
        ("plan_role", after.plan_role != *plan_role),
        ("apply_role", after.apply_role != *apply_role),
        ("estate", after.estate != *estate),
        // Without an entry, a provider acts as what the configuration names. So a removal counts, too.
        ("aws_roles", after.aws_roles != *aws_roles),
        ("environment", after.environment != *environment),
        ("sealed_bucket", after.sealed_bucket != *sealed_bucket),
        ("sealed_key", after.sealed_key != *sealed_key),
        ("providers.network_mirror", mirror(after) != before_mirror),
    ];
    let replaced: Vec<&str> =
        replaced.iter().filter(|(_, is_replaced)| *is_replaced).map(|(field, _)| *field).collect();
    if !replaced.is_empty() {
        effects.push(
            Effect::new(EffectKind::WeakerWorkspace, format!("{} changes", in_code(&replaced)))
                .coded("replaced-settings", &[])
                .with_parameters(replaced),
        );
    }
    let readers = after.output_readers.iter().filter(|reader| !output_readers.contains(reader));
    let readers: Vec<&str> = readers.map(WorkspaceId::as_str).collect();
    if !readers.is_empty() {
        effects.push(
            Effect::new(EffectKind::NewRight, format!("{} can read its outputs", in_code(&readers)))
                .coded("output-readers", &[])
                .with_parameters(readers),
        );
    }
    let data = added_reads(plan_reads, &after.plan_reads);
    if !data.is_empty() {
        effects.push(
            Effect::new(EffectKind::NewRight, format!("its unreviewed plans can read {}", in_code(&data)))
                .coded("plan-reads", &[])
                .with_parameters(data),
        );
    }
    // Their values reach plans that may be approved automatically.
    let sources = after.reads.iter().filter(|read| !reads.contains(read));
    let sources: Vec<&str> = sources.map(|read| read.workspace.as_str()).collect();
    if !sources.is_empty() {
        effects.push(
            Effect::new(EffectKind::WeakerWorkspace, format!("it takes values from {}", in_code(&sources)))
                .coded("reads", &[])
                .with_parameters(sources),
        );
    }
    if after.plan_expiry_seconds > *plan_expiry_seconds {
        let text = format!(
            "a plan can be approved for {} seconds instead of {plan_expiry_seconds}",
            after.plan_expiry_seconds
        );
        effects.push(
            Effect::new(EffectKind::LongerPlans, text)
                .coded("plan-expiry", &[&after.plan_expiry_seconds, plan_expiry_seconds]),
        );
    }
    if let Some(minutes) = after.apply_ahead_minutes.filter(|minutes| Some(*minutes) > *apply_ahead_minutes) {
        let text = format!("a task with the apply role waits for up to {minutes} minutes before an approval");
        effects.push(Effect::new(EffectKind::WeakerWorkspace, text).coded("apply-ahead", &[&minutes]));
    }
    let added = added_sets(reviewer, after);
    if !added.is_empty() {
        effects.push(
            Effect::new(EffectKind::AutomaticApproval, format!("its reviewer gets the rule sets {}", in_code(&added)))
                .coded("rule-sets", &[])
                .with_parameters(added),
        );
    }
    if after.automatic_approval {
        let same_reviewer = differs_only_in_sets(reviewer, &after.reviewer) && after.review_policy == *review_policy;
        if !automatic_approval {
            effects.push(
                Effect::new(EffectKind::AutomaticApproval, "runs can be approved without a person")
                    .coded("auto-approval", &[]),
            );
        } else if !same_reviewer {
            let text = "another reviewer, or one with other instructions, approves runs without a person".to_owned();
            effects.push(Effect::new(EffectKind::AutomaticApproval, text).coded("reviewer", &[]));
        }
        if *automatic_approval
            && !keeps_budget(automatic_approval_budget.as_ref(), after.automatic_approval_budget.as_ref())
        {
            effects.push(
                Effect::new(EffectKind::AutomaticApproval, "more runs can be approved without a person")
                    .coded("auto-approval-budget", &[]),
            );
        }
    }
    if *manages_gate && !after.manages_gate {
        effects.push(
            Effect::new(EffectKind::WeakerWorkspace, "it no longer counts as one that manages plangate")
                .coded("manages-gate", &[]),
        );
    }
    if *distinct_approver && !after.distinct_approver {
        effects.push(
            Effect::new(EffectKind::NoSecondPerson, "one person alone can propose and approve a run")
                .coded("distinct-approver", &[]),
        );
    }
    if *known_proposer && !after.known_proposer {
        effects.push(
            Effect::new(EffectKind::WeakerWorkspace, "a bot can propose for somebody whom plangate does not know")
                .coded("known-proposer", &[]),
        );
    }
    if *confirm_applies && !after.confirm_applies {
        effects.push(
            Effect::new(EffectKind::WeakerWorkspace, "no plan confirms its applies any more")
                .coded("confirm-applies", &[]),
        );
    }
    effects.extend(after.pull_requests.as_ref().and_then(|after| weaker_pull_requests(pull_requests.as_ref(), after)));
    effects
}

/// Whether the new budget permits no more than the old one.
fn keeps_budget(before: Option<&ApprovalBudget>, after: Option<&ApprovalBudget>) -> bool {
    let Some(ApprovalBudget { runs, changes }) = before else { return true };
    let keeps =
        |before: &Option<u32>, after: Option<u32>| before.is_none_or(|most| after.is_some_and(|after| after <= most));
    after.is_some_and(|after| keeps(runs, after.runs) && keeps(changes, after.changes))
}

/// The rule sets that only the reviewer `after` has. A change from a model to the default rules adds none.
fn added_sets(before: &ReviewerBinding, after: &WorkspaceSpec) -> Vec<&'static str> {
    let Some(rules) = after.reviewer.rules() else { return Vec::new() };
    let before = before.rules().unwrap_or_default();
    // `basic` is the default, so it counts only where it approves.
    let counts = |set: &NamedSet| *set != NamedSet::Basic || after.automatic_approval;
    rules.sets_beyond(&before).filter(counts).map(NamedSet::code).collect()
}

/// Whether the reviewer is the same apart from its sets, or has only lost its own modules.
fn differs_only_in_sets(before: &ReviewerBinding, after: &ReviewerBinding) -> bool {
    match (before.rules(), after.rules()) {
        (Some(before), Some(after)) => !after.has_other_modules(&before),
        _ => before == after,
    }
}

/// What pull requests can do more, if anything.
fn weaker_pull_requests(before: Option<&PullRequestRules>, after: &PullRequestRules) -> Option<Effect> {
    let effect = |text: String| Effect::new(EffectKind::WeakerWorkspace, text);
    let Some(PullRequestRules {
        repository,
        apply,
        require,
        checks,
        merge_checks,
        decide,
        critical_needs_reason,
        branch,
        only,
        propose_on_merge,
        reviewer_may_merge,
        reviewer_may_merge_bots,
        reserve,
        always_status: _,
    }) = before
    else {
        let text = format!("pull requests of `{}` can be applied", after.repository);
        return Some(effect(text).coded("repository", &[&after.repository]));
    };
    if after.repository != *repository {
        let text = format!("pull requests of `{}` instead of `{repository}` can be applied", after.repository);
        return Some(effect(text).coded("repository", &[&after.repository, repository]));
    }
    let earlier = after.apply == ApplyTime::BeforeMerge && *apply != ApplyTime::BeforeMerge;
    let (is_on_merge, was_on_merge) = (after.apply == ApplyTime::OnMerge, *apply == ApplyTime::OnMerge);
    let trusts_reviews = is_on_merge && after.decide && !(was_on_merge && *decide);
    let fewer = !require.iter().all(|one| after.require.contains(one));
    let fewer_checks =
        merge_checks.iter().flatten().any(|name| !after.merge_checks.iter().flatten().any(|kept| kept == name));
    // Without a list, a check that does not appear is not missed.
    let other_checks = match checks {
        Some(names) => names.iter().any(|name| !after.checks.iter().flatten().any(|kept| kept == name)),
        None => after.checks.is_some(),
    };
    let decides = after.decide && !decide;
    let parts = [
        (earlier, "apply", "be applied before their merge"),
        (is_on_merge && !was_on_merge, "on-merge", "be approved before their merge, and applied by it"),
        (trusts_reviews, "reviews", "be approved by a review"),
        (fewer, "require", "be applied with fewer requirements"),
        (other_checks, "checks", "be applied with other checks"),
        (fewer_checks, "merge_checks", "be applied with other checks of the merged commit"),
        (decides, "decide", "be approved in comments"),
        (
            *critical_needs_reason && !after.critical_needs_reason,
            "critical_needs_reason",
            "be approved with critical findings and no reason",
        ),
        (after.branch != *branch, "branch", "be applied with another target branch"),
        (*reserve != Some(false) && !after.reserves(), "reserve", "replace each other before their merge"),
        (*only && !after.only, "only", "be bypassed"),
        (after.propose_on_merge && !propose_on_merge, "propose_on_merge", "be applied without a command"),
        (
            after.reviewer_may_merge && !reviewer_may_merge,
            "reviewer_may_merge",
            "be approved by the person who merged them",
        ),
        (
            after.reviewer_may_merge_bots && !reviewer_may_merge_bots,
            "reviewer_may_merge_bots",
            "be reviewed, merged and approved by one person if a bot opened them",
        ),
    ];
    let (fields, parts): (Vec<&str>, Vec<&str>) =
        parts.iter().filter(|(holds, ..)| *holds).map(|(_, field, text)| (field, text)).unzip();
    let text = format!("pull requests can {}", listed(&parts));
    (!parts.is_empty()).then(|| effect(text).coded("pull-request-settings", &[]).with_parameters(fields))
}

fn weaker_policy_of(before: Governed<'_>, after: Governed<'_>) -> Option<Effect> {
    let (old, new) = (&before.spec.policy, &after.spec.policy);
    if old == new {
        return None;
    }
    let Some((before, after)) = before.policy.zip(after.policy) else {
        let text = format!("the policy `{new}` replaces `{old}`, and one of them cannot be read");
        return Some(Effect::new(EffectKind::WeakerPolicy, text).coded("other-unreadable-policy", &[new, old]));
    };

    let fields = weaker_policy(before, after);
    if fields.is_empty() {
        return None;
    }
    let version = version(after);
    let text = format!("the policy `{new}` is weaker than `{old}` in {}, version {version}", in_code(&fields));
    Some(
        Effect::new(EffectKind::WeakerPolicy, text)
            .coded("other-weaker-policy", &[new, old, &version])
            .with_parameters(fields),
    )
}

/// The version of a policy to which a workspace changes. One person can edit the policy until that change takes effect, and then its effect is
/// no longer the accepted one. The version is long enough that nobody finds two policies with the same one.
fn version(policy: &Policy) -> String {
    policy.digest().hex().chars().take(32).collect()
}
