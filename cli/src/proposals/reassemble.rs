//! `plangate reassemble`: plans a change with findings again with other variables, until a plan has no findings. The policy names the variables.

mod changes;
mod report;

use plangate_api::RunView;
use plangate_base::ids::RunId;
use plangate_base::purpose::Message;
use plangate_base::types::Kind;
use plangate_bundle::Limits;
use plangate_findings::PolicyChecksRecord;
use plangate_policy::ReassemblyRules;
use plangate_policy::reassembly::{Chosen, Next, Pass, Stop, next};
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Origin, Run};

use self::changes::ChangedFolder;
use self::report::{Report, ToggleChange, describe, explained};
use crate::api::settings::ProposedWorkspace;
use crate::api::{Api, settings};
use crate::args::reassemble::Reassemble;
use crate::error::CliError;
use crate::exit::Exit;
use crate::format::inert;
use crate::output::console::Console;
use crate::proposals::proposal::Proposal;
use crate::proposals::proposed_values::{assignment, proposed_values};
use crate::proposals::purpose::Background;
use crate::proposals::{engine, proposal, same_state};
use crate::repository::Repository;
use crate::runs::find_run::{Candidates, find};
use crate::runs::follow::{Until, follow};

/// A plan of this reassembly.
struct Plan {
    /// The toggles that the plan before had not.
    new: Vec<usize>,
    judged: PolicyChecksRecord,
}

/// Searches for a variant of a run that is eligible, and shows its changes.
///
/// # Errors
/// The run has no findings, the folder is not what it has planned, or the API refuses. Without a variant the exit code is 3.
pub(crate) fn reassemble(api: &Api<'_>, console: &Console, args: &Reassemble) -> Result<Exit, CliError> {
    let id = find(api, console, Some(&args.run), Candidates::Newest)?;
    let run = api.run(&id)?.run;
    let judged = findings_of(&run)?;
    let workspace = settings::proposed_workspace(api, run.workspace.as_str())?;
    let Some(rules) = workspace.reassembly.clone() else {
        return Err(CliError::Usage(format!(
            "the policy of `{}` lists no variable values to try for avoiding findings; an administrator can add some (docs/guides/variants.md)",
            inert(run.workspace_name())
        )));
    };
    let repository = Repository::of(&args.folder)?;
    let assignment = assignment(api, &repository.assignments, run.workspace_name(), &workspace.id)?;
    let given = proposed_values(&repository.source, None, &args.values)?;
    let mut folder = ChangedFolder::new(&repository.source, assignment, &workspace, given);
    let search = Search { api, console, args, run: &run, workspace: &workspace, rules: &rules };
    search.check_configuration(&folder)?;
    let report = search.variant(judged, &mut folder)?;
    if report.passes && args.write {
        folder.write()?;
    }
    report.show(console, args.write)?;
    Ok(if report.passes { Exit::Success } else { Exit::Refused })
}

/// The findings of a run.
fn findings_of(run: &Run) -> Result<PolicyChecksRecord, CliError> {
    let id = &run.id;
    match &run.guardrails {
        Some(judged) if !judged.eligible => Ok(judged.clone()),
        Some(_) => Err(CliError::Usage(format!("the plan of {id} has no findings, so there is nothing to avoid"))),
        None => Err(CliError::Usage(format!(
            "{id} has no plan that was checked against the policy; see `plangate show {id}`"
        ))),
    }
}

/// A search for a variant of a run.
struct Search<'a> {
    api: &'a Api<'a>,
    console: &'a Console,
    args: &'a Reassemble,
    run: &'a Run,
    workspace: &'a ProposedWorkspace,
    rules: &'a ReassemblyRules,
}

impl Search<'_> {
    /// Checks that the folder contains the configuration of the run. The findings of the run apply to no other configuration.
    fn check_configuration(&self, folder: &ChangedFolder<'_>) -> Result<(), CliError> {
        let source = folder.proposed()?;
        let locks = same_state::require(&Console::silent(), &source, self.workspace)?;
        let bundle =
            engine::build_bundle(source.with_backend_locks(locks), Some(self.workspace), &Console::silent(), |_| {
                Ok(self.run.paths.clone())
            })?;
        if bundle.digest() == self.run.bundle.digest || bundle.configuration_digest() == self.run.configuration_digest()
        {
            return Ok(());
        }
        let commit = self.run.purpose.as_ref().and_then(|purpose| purpose.commit.as_ref());
        let commit = commit.map_or("its commit".to_owned(), |commit| format!("the commit {commit}"));
        Err(CliError::Usage(format!(
            "`{}` is not the configuration of {}: check out {commit}, and pass the same directory, `--var` and `--var-file` as for that run",
            inert(&self.args.folder.to_string_lossy()),
            self.run.id
        )))
    }

    /// Plans variants until one passes or the rules end the search.
    fn variant(&self, judged: PolicyChecksRecord, folder: &mut ChangedFolder<'_>) -> Result<Report, CliError> {
        let declared = folder.source().variables(&Limits::default())?;
        let mut report = Report::new(self.run, self.workspace.variants);
        let mut plans = vec![Plan { new: Vec::new(), judged }];
        loop {
            let passes: Vec<Pass<'_>> =
                plans.iter().map(|plan| Pass { new: &plan.new, judged: &plan.judged }).collect();
            let chosen = match next(self.rules, &passes, &declared, self.args.yes) {
                Next::Passed => {
                    report.pass(self.run.workspace_name());
                    return Ok(report);
                }
                Next::Plan(chosen) => chosen,
                Next::Stop(Stop::Asks(chosen)) if self.console.can_ask() && self.agrees(&chosen)? => chosen,
                Next::Stop(stop) => {
                    report.stop(&stop, self.rules);
                    return Ok(report);
                }
            };
            for one in &chosen {
                let Some(toggle) = self.rules.toggles.get(one.toggle) else { continue };
                let diff = folder.apply(toggle)?;
                self.console.note(&format!("trying {}", describe(toggle)));
                report.changes.push(ToggleChange::new(toggle, &one.findings, diff));
            }
            let view = self.plan(folder, &report)?;
            report.runs.push(view.run.id.clone());
            match view.run.guardrails {
                Some(judged) => {
                    plans.push(Plan { new: chosen.into_iter().map(|one| one.toggle).collect(), judged });
                }
                None if view.run.status == Status::NoChanges => {
                    report.reason = Some("with these values, the plan has no changes at all".to_owned());
                    return Ok(report);
                }
                None => {
                    let next = view.next_step.as_deref().map_or(String::new(), |next| format!("; {}", inert(next)));
                    report.reason = Some(format!("{} ended as `{}`{next}", view.run.id, view.run.status));
                    return Ok(report);
                }
            }
        }
    }

    /// Makes a plan-only run of the folder as it is now, derived from the one before.
    fn plan(&self, folder: &ChangedFolder<'_>, report: &Report) -> Result<RunView, CliError> {
        let source = folder.proposed()?;
        let background = Background::of(&source.planned());
        let proposal = Proposal {
            source,
            workspace: self.workspace.clone(),
            kind: Kind::PlanOnly,
            origin: Origin::Reassembly,
            options: self.run.options.clone(),
            message: message(&self.run.id, report),
            on_behalf_of: self.run.proposer.on_behalf_of.clone(),
            derived_from: Some(report.runs.last().unwrap_or(&self.run.id).clone()),
        };
        let mut request = proposal.upload(self.api, self.console, &background)?;
        // git does not see the changed values, because they are not on disk.
        if let Some(purpose) = &mut request.purpose {
            purpose.uncommitted = purpose.commit.is_some();
        }
        let answer = proposal::send(self.api, &request)?;
        follow(self.api, self.console, answer.run, Until::End, self.args.interval)
    }

    /// Asks the proposer whether these toggles may be tried.
    fn agrees(&self, chosen: &[Chosen]) -> Result<bool, CliError> {
        for one in chosen {
            let Some(toggle) = self.rules.toggles.get(one.toggle) else { continue };
            self.console.note(&describe(toggle));
            explained(&one.findings).iter().for_each(|finding| self.console.note(&format!("  avoids: {finding}")));
        }
        self.console.ask("Plan the change with these values?")
    }
}

/// What the approvers and the list of runs show of a variant.
fn message(run: &RunId, report: &Report) -> Option<Message> {
    let changes: Vec<String> = report.changes.iter().map(|change| change.variables()).collect();
    let text = format!("Variant of {run}: {}", changes.join(", ")).chars().take(200).collect::<String>();
    text.parse().ok()
}
