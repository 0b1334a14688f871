//! The steps that follow from a cause which plangate knows. They have no text of an error, so a channel can show them.

use plangate_base::display::{inert, list_some, moment_utc};
use plangate_base::types::is_lock_id;
use plangate_findings::{Detail, FindingRecord};
use plangate_records::failure::FailureCause;
use plangate_records::protocol::receipt::OrphanedLock;
use plangate_records::pull_request::command::{PREFIX, listed};
use plangate_records::run::Run;

use super::{NextStep, Role, Step, StepCode, StepKind};

const MAX_NAMED_ACTIONS: usize = 3;

impl Step {
    /// What has to happen before the change of a failed run can be applied, in that order.
    pub fn from_causes(run: &Run) -> Vec<Self> {
        let Some(failure) = &run.failure else { return Vec::new() };
        let mut steps =
            Vec::from_iter(run.state_lock_in_the_way().map(|lock| Self::remove_state_lock(run, lock, false)));

        let cause = failure.known_cause();
        // Any other cause has ended the run before its calls could succeed, and has advice of its own.
        let is_denied = matches!(cause, None | Some(FailureCause::PermissionDenied | FailureCause::NameTaken));
        if is_denied {
            let role = if run.apply.is_some() { "apply" } else { "plan" };
            steps.extend(Self::grant_permission(role, failure.denied.iter().map(|denial| listed(&[&denial.action]))));
        }
        if cause == Some(FailureCause::NameTaken) {
            steps.push(Self::new(StepCode::ImportOrRename, format!("{}.", FailureCause::NameTaken.next_step())));
        }
        steps
    }

    /// For a plan whose apply is known to lack a permission.
    pub fn from_missing_permissions(run: &Run) -> Option<Self> {
        let actions = |finding: &FindingRecord| match finding.detail()? {
            Detail::MissingPermission(missing) => {
                Some(Vec::from_iter(missing.actions.iter().map(|action| listed(&[action]))).join(" or "))
            }
            _ => None,
        };
        Self::grant_permission("apply", run.findings().iter().filter_map(actions))
    }

    fn grant_permission(role: &str, actions: impl Iterator<Item = String>) -> Option<Self> {
        let mut actions = Vec::from_iter(actions);
        actions.sort();
        actions.dedup();
        if actions.is_empty() {
            return None;
        }
        let actions = list_some(actions, MAX_NAMED_ACTIONS);
        let action = format!("if the change is intended, ask an administrator to allow {actions} to the {role} role.");
        Some(Self::new(StepCode::GrantPermission, action))
    }

    /// For a `lock` that `run` has seen. Only a person can tell whether its holder is still running.
    ///
    /// The plan of a push names no pull request, but one can show it: then `is_in_pull_request`.
    pub fn remove_state_lock(run: &Run, lock: &OrphanedLock, is_in_pull_request: bool) -> Self {
        let step = |how: String| {
            let action = format!("if the state lock {} is stale, {how}.", Self::describe_lock(lock));
            let step = Self::new(StepCode::RemoveStateLock, action);
            match run.state_lock_wait() {
                Some(wait) => step.with_detail(format!(
                    "The approved plan is applied once the lock is gone, and waits until {}.",
                    moment_utc(wait.until)
                )),
                None => step,
            }
        };

        let spec = run.pinned.as_ref().map(|pinned| &pinned.spec);
        let has_comments =
            is_in_pull_request || (run.pull_request_id().is_some() && (run.is_preview() || run.is_from_forge()));
        if let Some(spec) = spec.filter(|spec| has_comments && spec.pull_requests.is_some() && is_lock_id(&lock.id)) {
            let comment = format!("{PREFIX} unlock {} {}", spec.name, lock.id);
            return step(format!("comment {}", listed(&[&comment]))).with_comment(Some(&comment));
        }

        let command = run.remove_lock_command(lock);
        let words = command.as_ref().map_or("remove it".to_owned(), |command| format!("run {}", listed(&[command])));
        let step = if is_lock_id(&lock.id) {
            step(words)
        } else {
            Self { role: Role::Administrator, ..step(format!("have an administrator {words}")) }
        };
        step.with_commands(command.map(|command| NextStep::shell(StepKind::Unlock, &run.workspace, command)))
    }

    /// `` of `ana@laptop` since 1 Dec 09:41 UTC ``
    pub fn describe_lock(lock: &OrphanedLock) -> String {
        let owner = lock.owner().map_or("an unknown process".to_owned(), |owner| listed(&[&inert(owner)]));
        match lock.since() {
            Some(since) => format!("of {owner} since {}", moment_utc(since)),
            None => format!("of {owner}"),
        }
    }

    /// Makes each step name the one after it, because most interfaces show only the first. An approval keeps its warning.
    pub fn chain(mut steps: Vec<Self>) -> Vec<Self> {
        let mut later: Option<String> = None;
        for step in steps.iter_mut().rev() {
            let action = step.action.trim_end_matches('.');
            let all = later.as_ref().map_or(action.to_owned(), |later| format!("{action}; then {later}"));
            if let Some(later) = later.replace(all) {
                let keeps_detail = step.code == StepCode::Approve && step.detail.is_some();
                if !keeps_detail {
                    step.detail = Some(format!("Then {later}."));
                }
            }
        }
        steps
    }
}
