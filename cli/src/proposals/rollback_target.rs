//! Finds the run whose configuration `plangate rollback` proposes, and says what is unusual about it.

use plangate_api::RunView;
use plangate_base::display::shell_word;
use plangate_base::ids::WorkspaceId;
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::rollback::{Applies, MAX_PAGES_WITHOUT_CHANGES, PAGE};

use crate::api::Api;
use crate::api::settings::workspace_id;
use crate::args::recovery::Rollback;
use crate::error::CliError;
use crate::format::{inert, moment};
use crate::output::console::Console;
use crate::runs::find_run::{Candidates, find};
use crate::runs::run_list::{self, RunFilter};

/// Returns the run in `--to`, or else the default.
///
/// # Errors
/// A rollback cannot return to that run, there is no default, or the API refuses.
pub(super) fn choose(api: &Api<'_>, console: &Console, args: &Rollback) -> Result<RunView, CliError> {
    let name = &args.recovery.workspace;
    let workspace = workspace_id(api, name)?;
    let filter = filter(&workspace, &[Status::Applied, Status::Failed]);
    let runs = Vec::from_iter(run_list::list(api, &filter, PAGE)?.runs.into_iter().map(|view| view.run));
    let applies = Applies::among(&runs);

    let target = match (&args.to, applies) {
        (Some(run), _) => named(api.run(&find(api, console, Some(run), Candidates::Newest)?)?, &workspace, name)?,
        (None, Some(applies)) => default(api, &applies, name)?,
        (None, None) if runs.len() == PAGE => return Err(refusal("no recent run was applied", name)),
        (None, None) => {
            let problem =
                "no run was applied in this workspace, so there is nothing to roll back to; use `plangate propose`";
            return Err(CliError::Usage(problem.to_owned()));
        }
    };

    let run = &target.run;
    let event =
        if run.status == Status::Applied { "was applied" } else { "matched the infrastructure without an apply" };
    let at = run.ended_at.map(moment).unwrap_or_default();
    console.note(&format!("rolling back to the configuration of {}, which {event} at {at}", run.id));
    // A plan without changes may have been an experiment.
    if args.to.is_none()
        && run.status != Status::Applied
        && let Some(applies) = applies
        && let Some(former) = applies.former
        && older_providers(former, applies.last).is_none()
    {
        console
            .note(&format!("to return to the last configuration that was applied instead, add `--to {}`", former.id));
    }
    if let Some(warning) = applies.and_then(|applies| older_providers(run, applies.last)) {
        console.note(&warning);
    }
    Ok(target)
}

fn filter(workspace: &WorkspaceId, statuses: &[Status]) -> RunFilter {
    let statuses = statuses.iter().map(|status| status.as_str().to_owned()).collect();
    RunFilter { workspace: Some(workspace.clone()), statuses, ..RunFilter::default() }
}

fn refusal(problem: &str, workspace: &str) -> CliError {
    let workspace = shell_word(&inert(workspace));
    CliError::Usage(format!(
        "{problem}; choose a run from `plangate runs -w {workspace} --status applied`, and pass it with `--to`"
    ))
}

fn named(view: RunView, workspace: &WorkspaceId, name: &str) -> Result<RunView, CliError> {
    let run = &view.run;
    if run.workspace != *workspace || !(run.has_set_configuration() || run.has_matched_without_apply()) {
        return Err(refusal(&format!("{} has not applied a configuration in `{}`", run.id, inert(name)), name));
    }
    if run.status == Status::NoChanges && !is_merged(&view) {
        return Err(refusal(&format!("{} is a plan of a pull request, and was not merged", run.id), name));
    }
    Ok(view)
}

fn is_merged(view: &RunView) -> bool {
    view.run.pull_request_id().is_none() || view.merged == Some(true)
}

fn default(api: &Api<'_>, applies: &Applies<'_>, name: &str) -> Result<RunView, CliError> {
    if applies.last.is_proposed_as_rollback() {
        // The default would be the configuration that was just given up.
        return Err(refusal(&format!("the last apply, {}, was a rollback itself", applies.last.id), name));
    }
    let unapplied = without_changes(api, applies)?;
    let mut unmerged_apply = None;
    for candidate in applies.candidates(&unapplied) {
        let view = api.run(&candidate.id)?;
        if view.run.can_be_default_of_rollback(view.merged, view.bundle_purged.is_some()) {
            return Ok(view);
        }
        if view.run.status == Status::Applied {
            unmerged_apply = Some(view.run);
        }
    }
    // An even older configuration would undo more than was asked for.
    let problem = match unmerged_apply {
        Some(run) => {
            format!("the apply before the last one, {}, is of {}, which is not merged", run.id, run.short_name())
        }
        None => "no recent apply had a different configuration to roll back to".to_owned(),
    };
    Err(refusal(&problem, name))
}

/// The runs that found no changes since the former apply, newest first.
fn without_changes(api: &Api<'_>, applies: &Applies<'_>) -> Result<Vec<Run>, CliError> {
    let mut filter = filter(&applies.last.workspace, &[Status::NoChanges]);
    filter.before = Some(applies.undone.id.to_string());
    let mut runs = Vec::new();
    for _ in 0..MAX_PAGES_WITHOUT_CHANGES {
        let page = run_list::list(api, &filter, PAGE)?;
        runs.extend(page.runs.into_iter().map(|view| view.run));
        filter.before = page.cursor;
        if applies.is_reached_by(runs.last()) || filter.before.is_none() {
            break;
        }
    }
    Ok(runs)
}

/// Only the provider knows whether it can read the newer state, and most can. So the rollback is still proposed.
fn older_providers(target: &Run, last: &Run) -> Option<String> {
    let older = target.providers_older_than(last).map(|(own, newer)| {
        inert(&format!("{} {} instead of {newer}", own.provider.rsplit('/').next().unwrap_or_default(), own.version))
    });
    let older = Vec::from_iter(older);
    (!older.is_empty()).then(|| {
        format!(
            "warning: that configuration has older providers than the last apply: {}. If they cannot read the newer state, the plan \
             fails and changes nothing. Then revert the commit, keep the newer versions and lock file, and run `plangate propose`",
            older.join(", ")
        )
    })
}
