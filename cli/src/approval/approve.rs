//! `plangate approve`

use std::collections::BTreeSet;
use std::path::Path;

use plangate_api::{DecisionRequest, ErrorCode, MOST_WORKSPACES, RunView, WhoamiAnswer};
use plangate_base::digest::Digest;
use plangate_base::ids::RunId;
use plangate_overview::{GroupSummary, Marks, TextStyle};
use plangate_records::run::Choice;
use plangate_records::run::approval_rights::{ApprovalRights, Approver, Obstacle};
use plangate_records::run::lifecycle::Status;
use plangate_signed_approvals::SignedApproval;
use plangate_terminal::sheet::is_narrow;
use plangate_terminal::style::Tone;

use crate::api::Api;
use crate::approval::decision::send_approval;
use crate::approval::signed_approval;
use crate::args::decision::Approve;
use crate::args::show::ChangeArguments;
use crate::clock;
use crate::error::CliError;
use crate::exit::Exit;
use crate::format::{count, inert};
use crate::output::console::Console;
use crate::output::pager;
use crate::runs::find_run::{Candidates, find_to_decide};
use crate::runs::follow::{Until, follow, print_outcome};
use crate::runs::projection::VerifiedRedactedPlan;
use crate::runs::run_list::{self, RunFilter};
use crate::runs::{change, facts, projection, run_view, state_lock};

/// Approves a run, after its projection was shown and confirmed unless the arguments name a digest (`R46`). If the policy asks for
/// further people, the approval is recorded and the run waits. An approval before the merge succeeds without an apply.
///
/// # Errors
/// The API refuses, the projection has another digest than expected, or there is no terminal for the question.
pub(crate) fn approve(api: &Api<'_>, console: &Console, mut args: Approve) -> Result<Exit, CliError> {
    if args.pull_request.is_some() || !args.others.is_empty() {
        return approve_several(api, console, &args);
    }
    let run = find_to_decide(api, console, args.run.as_ref(), !args.yes && args.projection.is_none())?;
    let (projection, signed) = match args.projection {
        Some(digest) => (digest, sign_named(api, console, &run, digest, args.key.as_deref())?),
        None => match confirm_projection(api, console, &run, &mut args)? {
            Some((digest, view)) => {
                let signed = signed_approval::sign(console, &run, &view, digest, args.key.as_deref())?;
                (view.run.digest_to_approve(digest), signed)
            }
            None => {
                console.note("not approved");
                return Ok(Exit::Waiting);
            }
        },
    };
    let request = DecisionRequest { decision: Choice::Approve, projection, reason: args.reason, signed };
    let mut answer = match send_approval(api, console, &run, &request) {
        Err(error) if error.is(ErrorCode::ApprovalsMissing) && !console.json => {
            console.note(&error.to_string());
            if !args.watch {
                return Ok(Exit::Waiting);
            }
            let view = follow(api, console, api.run(&run)?, Until::End, args.interval)?;
            return print_outcome(api, console, &view);
        }
        answer => answer?,
    };
    if args.watch
        && let Some(view) = answer.applying()
    {
        let view = follow(api, console, view.clone(), Until::End, args.interval)?;
        return print_outcome(api, console, &view);
    }
    if console.json {
        console.out_json(&answer)?;
    }
    Ok(Exit::Success)
}

/// Refuses an approval by the proposer as the API would, but before the person has read the whole change.
fn refuse_proposer(api: &Api<'_>, view: &RunView) -> Result<(), CliError> {
    let rights = ApprovalRights::recorded(&view.run);
    if !rights.excludes_proposers() {
        return Ok(());
    }
    // Without an answer, the API decides after the question.
    let Ok(WhoamiAnswer { person: Some(person), .. }) = api.get(&["v1", "whoami"], &[]) else { return Ok(()) };
    let approver = Approver::human(&person);
    if rights.obstacle(approver) != Some(Obstacle::Proposer) {
        return Ok(());
    }
    match rights.refusal(approver) {
        Some(message) => Err(CliError::refused(ErrorCode::DistinctApproverRequired, message)),
        None => Ok(()),
    }
}

/// Signs the approval of the projection that the arguments name, if the workspace requires signatures. The API records each approval
/// without a necessary signature, so it is not asked first.
///
/// # Errors
/// The run has another projection, or as [`signed_approval::sign`].
fn sign_named(
    api: &Api<'_>,
    console: &Console,
    run: &RunId,
    projection: Digest,
    key: Option<&Path>,
) -> Result<Option<SignedApproval>, CliError> {
    let view = match api.run(run) {
        // The right to approve does not include the right to read.
        Err(error) if error.is(ErrorCode::NotPermitted) => return Ok(None),
        view => view?,
    };
    if view.run.approvers().is_none() || view.run.status != Status::AwaitingApproval {
        return Ok(None);
    }
    let found = projection::fetch(api, &view)?.digest();
    if found != projection && view.run.findings_unseen_with(projection).is_none() {
        return Err(CliError::DigestMismatch { what: "redacted plan", expected: projection, found });
    }
    signed_approval::sign(console, run, &view, found, key)
}

/// Shows the projection and asks for approval, unless `yes` is set. Returns the digest of what was shown with the run, or
/// `None` after a no. A reason that the person types goes into `args`.
fn confirm_projection(
    api: &Api<'_>,
    console: &Console,
    run: &RunId,
    args: &mut Approve,
) -> Result<Option<(Digest, RunView)>, CliError> {
    if !args.yes && !console.can_ask() {
        return Err(CliError::Usage(
            "cannot ask for confirmation without a terminal: pass the digest of the plan that you reviewed with --projection, or use --yes".to_owned(),
        ));
    }
    let view = api.run(run)?;
    if view.run.status.is_terminal() {
        // There is nothing to read or to ask about. The API names the end of the run, if it gets a digest.
        return match view.projection_digest() {
            Some(digest) => Ok(Some((digest, view))),
            None => Err(CliError::refused(
                ErrorCode::RunEnded,
                format!("the run has already finished with status `{}`", view.run.status),
            )),
        };
    }
    let Shown { digest, tally, critical } = show(api, console, &view, args)?;
    let workspace = view.run.workspace_name();
    let question = match view.run.missing_approvals() {
        _ if view.run.awaits_merge() => {
            format!("Approve this for `{}`, so that the merge applies it?", inert(workspace))
        }
        None => format!("Apply this to `{}` now?", inert(workspace)),
        Some(_) => format!("Approve this for `{}`?", inert(workspace)),
    };
    let approved = args.yes || console.ask(&format!("{question} {tally}."))?;
    if approved {
        args.reason = reason(console, args, critical)?;
    }
    Ok(approved.then_some((digest, view)))
}

/// Returns the reason for an approval. A person who accepts `critical` findings is asked for one.
fn reason(console: &Console, args: &Approve, critical: u64) -> Result<Option<String>, CliError> {
    if args.reason.is_some() || args.yes || critical == 0 {
        return Ok(args.reason.clone());
    }
    let typed = console.answer(&format!(
        "Why do you accept {}? (optional, for the audit log) ",
        count(critical, "critical finding")
    ))?;
    Ok(Some(Vec::from_iter(typed.split_whitespace()).join(" ")).filter(|reason| !reason.is_empty()))
}

/// What was shown of a run.
struct Shown {
    /// The digest of the projection.
    digest: Digest,
    /// The numbers of changes.
    tally: String,
    /// The number of critical findings.
    critical: u64,
}

/// Downloads the redacted plan of a run that the person is about to approve.
fn fetch_plan(
    api: &Api<'_>,
    console: &Console,
    view: &RunView,
    args: &Approve,
) -> Result<VerifiedRedactedPlan, CliError> {
    if !args.yes && view.run.status == Status::AwaitingApproval {
        refuse_proposer(api, view)?;
    }
    let projection = match projection::fetch(api, view) {
        Err(error) if error.is(ErrorCode::NotThereYet) => {
            // Show what the run waits for.
            console.note(run_view::status(view, clock::now()?, console.err_paint).trim_end());
            return Err(error);
        }
        fetched => fetched?,
    };
    api.require_whole_change()?;
    Ok(projection)
}

/// Shows a diff on standard error, because standard output is for the result.
fn show_diff(console: &Console, text: &str) {
    if !pager::show(text, std::io::stderr()) {
        console.note(text);
    }
}

/// Shows the whole change and the summary of a run.
fn show(api: &Api<'_>, console: &Console, view: &RunView, args: &Approve) -> Result<Shown, CliError> {
    let projection = fetch_plan(api, console, view, args)?;
    let change = projection.view()?;
    let summary = view.summary(Some(&change));
    let screen = (console.err_paint, console.width());
    if let Some(overview) = &summary.overview {
        show_diff(console, &change::text(overview, &ChangeArguments::everything(), screen, console.can_ask()));
    }

    console.note(&console.err_paint.tone(Tone::Dim, &format!("redacted plan {}", projection.digest())));
    let now = clock::now()?;
    console.note(&facts::question(&summary, now, screen));
    if let Some(warning) = state_lock::warning(&view.run, now) {
        console.note(warning.trim_end());
    }
    console.note(facts::verdict(&summary).trim_end());
    Ok(Shown { digest: projection.digest(), tally: summary.tally(), critical: summary.judgement.verdict.critical() })
}

/// One of several runs that are approved together.
struct AwaitingRun {
    id: RunId,
    plan: VerifiedRedactedPlan,
    view: RunView,
}

/// Shows the whole change of several runs, and what they have in common only once. Returns the number of critical findings.
fn show_grouped(console: &Console, runs: &[AwaitingRun]) -> Result<u64, CliError> {
    let plans = runs.iter().map(|run| run.plan.view()).collect::<Result<Vec<_>, _>>()?;
    let summaries = Vec::from_iter(runs.iter().zip(&plans).map(|(run, plan)| run.view.summary(Some(plan))));
    let group = GroupSummary::new(&Vec::from_iter(&summaries));
    let paint = console.err_paint;

    let mut text = String::new();
    for (run, summary) in runs.iter().zip(&summaries) {
        let ids = paint.tone(Tone::Dim, &format!("({}, redacted plan {})", run.id, run.plan.digest()));
        text += &format!("{}: {} {ids}\n", summary.workspace, summary.run.qualified(&summary.tally()));
    }
    let marks = if paint.0 { Marks::Colour } else { Marks::Plain };
    let style = TextStyle { marks, narrow: is_narrow(console.width()), ..TextStyle::default() };
    text.extend(
        group
            .sections
            .iter()
            .map(|diff| format!("\n{}\n{}\n", paint.tone(Tone::Strong, &diff.title), diff.text(&style))),
    );
    show_diff(console, &text);

    let heading = format!("{} awaiting approval", count(runs.len() as u64, "run"));
    console.note(&facts::before_prompt(&heading, &group.facts, clock::now()?, (paint, console.width())));
    console.note(&format!("\n{}", group.verdict));
    Ok(group.verdict.critical())
}

/// Shows several runs, asks once, and approves each by its own digest. A refusal of one does not stop the others.
fn approve_several(api: &Api<'_>, console: &Console, args: &Approve) -> Result<Exit, CliError> {
    if !args.yes && !console.can_ask() {
        return Err(CliError::Usage(
            "cannot ask for confirmation without a terminal: approve each run separately with --projection, or use --yes".to_owned(),
        ));
    }
    let mut shown = Vec::new();
    for run in several(api, console, args)? {
        let view = api.run(&run)?;
        if view.run.status != Status::AwaitingApproval {
            return Err(CliError::refused(ErrorCode::NotAwaitingApproval, format!("{run} is `{}`", view.run.status)));
        }
        shown.push(AwaitingRun { id: run, plan: fetch_plan(api, console, &view, args)?, view });
    }
    shown.sort_by(|one, other| one.view.run.workspace_name().cmp(other.view.run.workspace_name()));
    let critical = show_grouped(console, &shown)?;
    if !args.yes && !console.ask(&format!("Approve {}?", count(shown.len() as u64, "run")))? {
        console.note("not approved");
        return Ok(Exit::Waiting);
    }
    let reason = reason(console, args, critical)?;
    let (mut exits, mut answers) = (Vec::new(), Vec::new());
    for AwaitingRun { id: run, plan, view } in shown {
        let projection = plan.digest();
        let answer = signed_approval::sign(console, &run, &view, projection, args.key.as_deref()).and_then(|signed| {
            let projection = view.run.digest_to_approve(projection);
            send_approval(
                api,
                console,
                &run,
                &DecisionRequest { decision: Choice::Approve, projection, reason: reason.clone(), signed },
            )
        });
        match answer {
            Ok(answer) => answers.push(answer),
            Err(error) => {
                console.note(&format!("{run}: {error}"));
                exits.push(if error.is(ErrorCode::ApprovalsMissing) { Exit::Waiting } else { error.exit() });
            }
        }
    }
    if args.watch {
        for view in answers.iter_mut().filter_map(|answer| answer.applying()) {
            *view = follow(api, console, view.clone(), Until::End, args.interval)?;
            exits.push(if console.json { Exit::of(view.run.status) } else { print_outcome(api, console, view)? });
        }
    }
    if console.json {
        console.out_json(&answers)?;
    }
    Ok(exits.into_iter().min_by_key(|exit| (*exit == Exit::Success, *exit == Exit::Waiting)).unwrap_or(Exit::Success))
}

/// The runs that the arguments name.
fn several(api: &Api<'_>, console: &Console, args: &Approve) -> Result<BTreeSet<RunId>, CliError> {
    let Some(number) = args.pull_request else {
        return args
            .run
            .iter()
            .chain(&args.others)
            .map(|name| find_to_decide(api, console, Some(name), !args.yes))
            .collect();
    };
    let filter = RunFilter { statuses: Candidates::Waiting.statuses(), ..RunFilter::default() };
    let (mut runs, mut repositories) = (BTreeSet::new(), BTreeSet::new());
    for RunView { run, .. } in run_list::list(api, &filter, MOST_WORKSPACES)?.runs {
        // Everybody can claim a pull request in a purpose.
        let is_known = run.is_from_forge() || run.awaits_merge();
        if let Some(id) = run.pull_request_id().filter(|id| id.number == number && is_known) {
            repositories.insert(id.repository.as_str().to_ascii_lowercase());
            runs.insert(run.id);
        }
    }
    match repositories.len() {
        1 => Ok(runs),
        0 => Err(CliError::Usage(format!(
            "no run of pull request #{number} is awaiting approval; see `plangate runs --waiting`"
        ))),
        _ => Err(CliError::Usage(format!(
            "several repositories have a pull request #{number} with runs awaiting approval: pass the run IDs from `plangate runs --waiting` instead"
        ))),
    }
}
