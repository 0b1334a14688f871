//! `plangate propose` (`R4`)

use plangate_api::{ProposeRequest, RunAnswer, RunView};
use plangate_base::purpose::Message;
use plangate_base::types::Kind;
use plangate_terminal::style::Tone;

use crate::api::Api;
use crate::api::settings;
use crate::args::propose::Propose;
use crate::args::reassemble::Reassemble;
use crate::args::run::RunName;
use crate::clock;
use crate::error::CliError;
use crate::exit::Exit;
use crate::format::inert;
use crate::output::console::Console;
use crate::proposals::again;
use crate::proposals::proposal::{self, Proposal};
use crate::proposals::proposed_values::{assignment, proposed_values};
use crate::proposals::purpose::Background;
use crate::proposals::reassemble::reassemble;
use crate::proposals::terragrunt;
use crate::repository::Repository;
use crate::runs::find_run::{Candidates, find};
use crate::runs::follow::{Until, follow, print_outcome};
use crate::runs::waiting;

/// Proposes a folder, or an ended run again, and follows the new run if that is wanted.
///
/// # Errors
/// The folder cannot be bundled, the API refuses, or the upload fails.
pub(crate) fn propose(api: &Api<'_>, console: &Console, args: Propose) -> Result<Exit, CliError> {
    let until = if args.until_queued { Some(Until::Queued) } else { Until::from_flags(args.watch, args.follow.to_end) };
    let interval = args.follow.interval;
    let followed = until.map(|until| (until, interval));
    let search = args.reassemble.then(|| (args.folder.clone(), args.values.clone()));
    let message = message(args.message.as_deref())?;
    let after =
        args.after.iter().map(|run| find(api, console, Some(run), Candidates::Newest)).collect::<Result<_, _>>()?;
    let (urgent, cancel_waiting) = (args.urgent.clone(), args.cancel_waiting);
    let request = match &args.again {
        Some(run) => again::request(api, console, run, message, &args)?,
        None => folder_request(api, console, message, args)?,
    };
    let (view, exit) = submit(api, console, ProposeRequest { after, urgent, cancel_waiting, ..request }, followed)?;
    let is_refused = view.run.guardrails.as_ref().is_some_and(|judged| !judged.eligible);
    if is_refused && let Some((folder, values)) = search {
        let search = Reassemble { run: RunName::Id(view.run.id), folder, values, yes: false, write: false, interval };
        // The outcome of the run counts, with or without a variant.
        if let Err(error) = reassemble(api, console, &search) {
            console.note(&format!("no variant: {error}"));
        }
    }
    Ok(exit)
}

/// Creates a run and prints it. With `followed`, that is its outcome.
pub(super) fn submit(
    api: &Api<'_>,
    console: &Console,
    request: ProposeRequest,
    followed: Option<(Until, f64)>,
) -> Result<(RunView, Exit), CliError> {
    report(api, console, proposal::send(api, &request)?, followed)
}

/// Prints the id of a new run, and follows it if that is wanted.
pub(super) fn report(
    api: &Api<'_>,
    console: &Console,
    answer: RunAnswer,
    followed: Option<(Until, f64)>,
) -> Result<(RunView, Exit), CliError> {
    if !console.json
        && let Some(url) = &answer.run.console
    {
        console.note(&format!("console: {}", inert(url)));
    }
    if let Some(notice) = answer.run.run.branch_notice() {
        console.note(&format!("note: {}", inert(&notice)));
    }
    let Some((until, interval)) = followed else {
        if console.json {
            console.out_json(&answer)?;
        } else {
            console.out(&format!("{}\n", answer.run.run.id))?;
            let now = clock::now()?;
            waiting::causes(&answer.run, now).iter().for_each(|line| console.note(line));
            let next = format!("follow it with `plangate watch {}`", answer.run.run.id);
            console.note(&console.err_paint.tone(Tone::Dim, &next));
        }
        return Ok((answer.run, Exit::Success));
    };
    if !console.json {
        console.out(&format!("{}\n", answer.run.run.id))?;
    }
    let view = follow(api, console, answer.run, until, interval)?;
    let exit = print_outcome(api, console, &view)?;
    Ok((view, exit))
}

/// The message of the proposer. An empty one is none.
fn message(text: Option<&str>) -> Result<Option<Message>, CliError> {
    let text = text.filter(|text| !text.trim().is_empty());
    text.map(str::parse).transpose().map_err(|error| CliError::Usage(format!("`--message`: {error}")))
}

/// Bundles a folder and uploads the bundle.
fn folder_request(
    api: &Api<'_>,
    console: &Console,
    message: Option<Message>,
    args: Propose,
) -> Result<ProposeRequest, CliError> {
    let options = args.plan.read()?;
    terragrunt::generate_stacks(std::slice::from_ref(&args.folder), console)?;
    let repository = Repository::of(&args.folder)?;
    let named = args.workspace.or_else(|| repository.workspace().map(str::to_owned));
    let named = named.or_else(|| std::env::var("PLANGATE_WORKSPACE").ok());
    let named = named.ok_or_else(|| {
        let next = "use `--workspace`, or assign a workspace to this directory under `folders` in `plangate.yaml`";
        CliError::Usage(format!("no workspace is specified: {next}"))
    })?;
    let workspace = settings::proposed_workspace(api, &named)?;
    let derived_from = args.derived_from.map(|run| find(api, console, Some(&run), Candidates::Newest)).transpose()?;
    let assignment = assignment(api, &repository.assignments, &named, &workspace.id)?;
    let values = proposed_values(&repository.source, assignment, &args.values)?;
    let env = assignment.map(|assignment| assignment.env.clone()).unwrap_or_default();
    let proposal = Proposal {
        source: repository.source.with_values(values).with_env(env),
        workspace,
        kind: if args.plan_only { Kind::PlanOnly } else { Kind::Applicable },
        origin: args.origin.into(),
        options,
        message,
        on_behalf_of: args.on_behalf_of,
        derived_from,
    };
    let background = Background::of(&proposal.source.planned());
    proposal.upload(api, console, &background)
}
