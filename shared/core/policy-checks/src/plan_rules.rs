//! The rules for actions, numbers of changes, and facts about the whole plan.

use std::borrow::Cow;
use std::collections::BTreeSet;

use plangate_base::digest::Digest;
use plangate_base::pattern::Pattern;
use plangate_base::types::PlanOptions;
use plangate_catalog::plan_needs;
use plangate_findings::{Detail, Finding, FindingCode};
use plangate_plan::actions::Actions;
use plangate_plan::address::block_of_address;
use plangate_plan::document::PlanDocument;
use plangate_plan::drift;
use plangate_policy::{Policy, Protect, ProtectedFrom};

use crate::change_limits::ExceededLimit;
use crate::empty_blocks::EmptyBlocks;
use crate::revisions;

/// Resource types that run a program when they are read, opened or created. The backend of a remote state can run one
/// too. These names are part of the digest of the rule set.
pub(super) const PROGRAM_TYPES: [&str; 6] =
    ["external", "terraform_remote_state", "shell_script", "local_command", "local_exec", "aws_lambda_invocation"];

/// Adds the findings of these rules.
pub(super) fn check(
    document: &PlanDocument<'_>,
    policy: &Policy,
    applied_exec: Option<Digest>,
    findings: &mut Vec<Finding>,
) {
    if document.errored() {
        findings.push(Finding::plan(FindingCode::PlanErrored));
    }
    findings.extend(document.options().into_iter().flat_map(option_findings));
    check_not_found(document, findings);
    if destroys_everything(document) {
        findings.push(Finding::plan(FindingCode::DestroyRequested));
    }
    check_rows(document, policy, findings);
    if ExceededLimit::in_plan(document, policy.limits()).is_some() {
        findings.push(Finding::plan(FindingCode::ChangeCountExceeded));
    }
    check_facts(document, policy, applied_exec, findings);
    if policy.deny_output_changes {
        let changed = document.planned().outputs.iter().filter(|output| !output.actions.is_no_op());
        findings.extend(changed.map(|output| Finding::at(FindingCode::OutputChanged, output.name.as_ref())));
    }
    let unknown = document.planned().outputs.iter().filter(|output| matches!(output.actions, Actions::Unknown(_)));
    findings.extend(unknown.map(|output| Finding::at(FindingCode::UnknownAction, output.name.as_ref())));
}

/// What a proposal asks for, besides its configuration, always needs a person.
pub fn option_findings(options: &PlanOptions) -> Vec<Finding> {
    let mut findings = Vec::new();
    if options.unlock.is_some() {
        findings.push(Finding::plan(FindingCode::UnlockRequested));
    }
    if options.destroy {
        findings.push(Finding::plan(FindingCode::DestroyRequested));
    }
    if options.refresh_only {
        findings.push(Finding::plan(FindingCode::RefreshOnly));
    }
    if options.is_partial() {
        findings.push(Finding::plan(FindingCode::PartialPlan));
    }
    findings.extend(options.replace.iter().map(|address| Finding::at(FindingCode::ReplacementRequested, address)));
    findings
}

/// An object that was not found needs a person if it leaves the state, or if its type is known to look deleted to a reader.
fn check_not_found(document: &PlanDocument<'_>, findings: &mut Vec<Finding>) {
    let missing = document.additions().drift.iter().filter(|row| row.actions == Actions::Delete);
    let doubtful = missing.filter(|row| plan_needs().to_find(&row.kind).is_some());
    let rows = drift::vanished(document).into_iter().chain(doubtful);
    findings.extend(rows.map(|row| Finding::about(FindingCode::ResourceNotFound, row.object())));
}

/// Whether no resource of the state is left, whatever the plan creates instead. An excerpt of a plan, which has no state, cannot tell.
fn destroys_everything(document: &PlanDocument<'_>) -> bool {
    if document.is_partial() && document.leaves_out_resources() {
        return false;
    }
    // A deposed object that is forgotten, or gone already, is no resource that is left.
    let rows = document.planned().rows.iter().filter(|row| !row.is_deposed() || row.actions.destroys());
    let actions = rows.map(|row| &row.actions);
    let mut existing = actions.filter(|actions| **actions != Actions::Create && !actions.only_reads()).peekable();
    document.facts().has_state && existing.peek().is_some() && existing.all(|actions| *actions == Actions::Delete)
}

fn check_rows(document: &PlanDocument<'_>, policy: &Policy, findings: &mut Vec<Finding>) {
    let is_shown = has_changes(document);
    let provisioned = BTreeSet::from_iter(document.facts().provisioners.iter().map(|(block, _)| block));
    for (row, facts) in document.planned().rows.iter().zip(&document.facts().rows) {
        let actions = &row.actions;
        let address = row.address.as_ref();
        let details = row.details.as_deref();
        let previous = details.and_then(|details| details.previous.as_deref());
        let relocated = row.is_relocated();
        if relocated && (policy.deny_moves_and_imports || !is_shown) {
            let from = match previous.filter(|old| is_address(old)) {
                Some(old) => Detail::MovedFrom(old.to_owned()),
                None if details.is_some_and(|details| details.moved) => Detail::Moved,
                None => Detail::Imported,
            };
            findings.push(Finding::about(FindingCode::MovedOrImported, row.object()).with(from));
        }
        let mut add = |reason| findings.push(Finding::about(reason, row.object()));
        if matches!(actions, Actions::Unknown(_)) {
            add(FindingCode::UnknownAction);
        }
        if facts.not_understood {
            add(FindingCode::GuardrailError);
        }
        if actions.is_no_op() && !relocated {
            continue;
        }
        let covered = |rule: &&Protect| {
            rule.covers(&row.kind, address) || previous.is_some_and(|old| rule.covers(&row.kind, old))
        };
        let is_exempt = policy.allow_revisions && revisions::is_planned_revision(row)
            || policy.allow_release_replacements
                && revisions::is_planned_release_replacement(row)
                && !provisioned.contains(&block_of_address(address));
        let judged_as = if is_exempt { &Actions::Update } else { actions };
        for rule in policy.protect.iter().filter(covered) {
            if let Some(reason) = protection_reason(&rule.on, judged_as) {
                add(reason);
            }
        }
        if policy.forbid.iter().any(|entry| entry.is_enforced() && entry.matches_change(row)) {
            protection_reason(&[ProtectedFrom::Any], actions).into_iter().for_each(&mut add);
        }
        if !is_allowed(policy.allowed_types.as_deref(), Some(&row.kind)) {
            add(FindingCode::TypeNotAllowed);
        }
        if !is_allowed(policy.allowed_providers.as_deref(), facts.provider.as_deref()) {
            add(FindingCode::ProviderNotAllowed);
        }
        if policy.deny_program_execution && PROGRAM_TYPES.contains(&row.kind.as_ref()) {
            add(FindingCode::ProgramExecution);
        }
    }
}

/// Whether the plan changes an object in use or an output. If an apply only does something else, such as a move or an action of a
/// provider, a person decides whatever the policy allows.
fn has_changes(document: &PlanDocument<'_>) -> bool {
    let planned = document.planned();
    planned.rows.iter().any(|row| !row.actions.is_no_op() && !row.is_deposed())
        || planned.outputs.iter().any(|output| !output.actions.is_no_op())
}

/// Whether a text is an address, such as `module.a["x"].b.c`. A finding has nothing else of a plan document, because it could be
/// a value.
fn is_address(text: &str) -> bool {
    let (mut in_key, mut dots) = (false, 0);
    let fits = text.chars().all(|character| {
        match character {
            '[' => in_key = true,
            ']' => in_key = false,
            '.' if !in_key => dots += 1,
            _ => return in_key || character.is_alphanumeric() || matches!(character, '_' | '-'),
        }
        true
    });
    fits && dots > 0
}

/// The reason if `on` forbids the action set. The reason names the planned change, not the protection that matched.
fn protection_reason(on: &[ProtectedFrom], actions: &Actions) -> Option<FindingCode> {
    let any = on.contains(&ProtectedFrom::Any);
    let guarded = |from: ProtectedFrom| any || on.contains(&from);
    if actions.replaces() {
        let destroyed = actions.destroys() && guarded(ProtectedFrom::Delete);
        let forgotten = actions.forgets() && guarded(ProtectedFrom::Forget);
        return (destroyed || forgotten || guarded(ProtectedFrom::Replace)).then_some(FindingCode::ProtectedReplaced);
    }
    if actions.destroys() {
        return guarded(ProtectedFrom::Delete).then_some(FindingCode::ProtectedDeleted);
    }
    if actions.forgets() {
        return guarded(ProtectedFrom::Forget).then_some(FindingCode::ProtectedForgotten);
    }
    any.then_some(FindingCode::ProtectedChanged)
}

/// Whether `name` matches one of the patterns. Without a list every name is allowed.
fn is_allowed(patterns: Option<&[Pattern]>, name: Option<&str>) -> bool {
    patterns.is_none_or(|patterns| name.is_some_and(|name| patterns.iter().any(|pattern| pattern.matches(name))))
}

fn check_facts(
    document: &PlanDocument<'_>,
    policy: &Policy,
    applied_exec: Option<Digest>,
    findings: &mut Vec<Finding>,
) {
    let (facts, additions) = (document.facts(), document.additions());
    if let Some(section) = facts.not_understood {
        findings.push(Finding::plan(FindingCode::GuardrailError).attribute(section));
    }
    if additions.is_incomplete() {
        findings.push(Finding::plan(FindingCode::PlanIncomplete));
    }
    findings.extend(facts.failed_checks.iter().map(|name| Finding::at(FindingCode::CheckFailed, name.as_ref())));
    if policy.deny_drift {
        findings
            .extend(drift::of(document).iter().map(|one| Finding::about(FindingCode::DriftPresent, one.row.object())));
    }
    if policy.deny_program_execution {
        let empty = EmptyBlocks::new(document);
        let provisioned = facts.provisioners.iter().filter(|(block, _)| !empty.contains(block));
        findings.extend(provisioned.map(|(address, _)| Finding::at(FindingCode::ProgramExecution, address)));
        let is_replaced = |block: &String| facts.setup.as_ref().is_some_and(|all| all.replaced_states.contains(block));
        let sources = PROGRAM_TYPES.iter().filter_map(|kind| facts.sources.get(*kind)).flatten();
        let sources = sources.filter(|block| !is_replaced(block) && !empty.contains(block));
        findings.extend(sources.map(|address| Finding::at(FindingCode::ProgramExecution, address)));
        let owned = |text: &Option<Cow<'_, str>>| text.as_deref().map(str::to_owned);
        // The finding stays, because the digest covers neither the program nor the values of variables.
        let has_same_exec =
            applied_exec.is_some() && facts.flows.as_ref().and_then(|flows| flows.exec_blocks) == applied_exec;
        let detail = |path: String| {
            if has_same_exec && path == "exec" { Detail::UnchangedExec } else { Detail::Attribute(path) }
        };
        findings.extend(facts.programs.iter().map(|[address, path]| Finding {
            reason: FindingCode::ProgramExecution,
            address: owned(address),
            deposed: None,
            detail: owned(path).map(detail),
        }));
    }
    if policy.deny_program_execution || !has_changes(document) {
        findings.extend(additions.invocations.iter().map(|invocation| Finding {
            address: invocation.address.as_deref().map(str::to_owned),
            ..Finding::plan(FindingCode::ProgramExecution)
        }));
    }
    let foreign = facts.providers.iter().filter(|name| !is_allowed(policy.allowed_providers.as_deref(), Some(name)));
    findings.extend(foreign.map(|name| Finding::at(FindingCode::ProviderNotAllowed, name.as_ref())));
}
