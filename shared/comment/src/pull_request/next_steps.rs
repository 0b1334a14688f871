//! What people do next. The comment ends with one step, and the others are among the details of each workspace.

use plangate_base::display::{capital, inert, list_some, moment_utc, truncate};
use plangate_base::time::Timestamp;
use plangate_base::types::Kind;
use plangate_records::advice::NextStep;
use plangate_records::failure::FailureReason;
use plangate_records::run::engine_log::failed_phase;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::wording::State;
use plangate_wire::{ApproversAnswer, RunView};

use super::model::{PullRequestComment, Section, SectionContent, TEXT};
use super::table::status;
use crate::markdown::{code, link, sentences};

const APPLY: &str = "/plangate apply";

/// The next step of each workspace, and the most urgent one.
pub(super) struct NextSteps {
    /// The paragraph with the most urgent step.
    pub(super) first: String,
    /// For each workspace, its step unless that is the first.
    pub(super) others: Vec<String>,
}

impl NextSteps {
    pub(super) fn new(comment: &PullRequestComment<'_>) -> Self {
        let sections = comment.workspaces;
        // Without a name, the command applies every workspace that can be applied.
        let is_ready = |section: &&Section<'_>| status(section).0 != State::Failed;
        let applicable = Vec::from_iter(sections.iter().filter(|section| section.next.is_some()));
        let applies_all = applicable.len() > 1 && applicable.iter().all(is_ready);

        let steps = Vec::from_iter(sections.iter().map(|section| step(comment, section, applies_all)));
        let all = || sections.iter().zip(&steps).filter(|(_, step)| !step.is_empty());
        let Some((_, first)) =
            all().min_by_key(|(section, _)| (status(section).0, !is_forbidden(section), expiry(section).is_none()))
        else {
            return Self { first: String::new(), others: steps };
        };

        let concerned = Vec::from_iter(all().filter(|(_, step)| *step == first).map(|(section, _)| section));
        let names = list_some(concerned.iter().map(|section| code(&inert(section.name))), 3);
        let place = if concerned.len() < sections.len() { format!(" For {names}:") } else { String::new() };
        let mut text = format!("\n**Next:**{place} {first}");
        if let Some(at) = concerned.iter().filter_map(|section| expiry(section)).min() {
            let is_open = concerned.iter().all(|section| collects_approvals(section));
            text += &format!(" {} {}.", if is_open { "The plan expires at" } else { "Decide before" }, moment_utc(at));
        }
        if let [Section { content: SectionContent::Run { view, .. }, .. }] = concerned.as_slice() {
            let console =
                view.console.as_ref().filter(|_| !matches!(view.run.status, Status::Failed | Status::Rejected));
            text.extend(
                console
                    .or(view.page.as_ref())
                    .and_then(|url| link("Open the plan", url))
                    .map(|link| format!(" {link}")),
            );
        }

        let others = steps.iter().map(|step| if step == first { String::new() } else { step.clone() });
        Self { first: text + "\n", others: others.collect() }
    }
}

fn is_forbidden(section: &Section<'_>) -> bool {
    matches!(section.content, SectionContent::Run { view, .. } if view.run.forbidden_by().is_some())
}

fn collects_approvals(section: &Section<'_>) -> bool {
    matches!(section.content, SectionContent::Run { view, .. } if view.run.collects_approvals())
}

fn expiry(section: &Section<'_>) -> Option<Timestamp> {
    let SectionContent::Run { view, .. } = section.content else { return None };
    view.run.plan.as_ref().filter(|_| view.run.status == Status::AwaitingApproval).map(|plan| plan.expires_at)
}

fn step(comment: &PullRequestComment<'_>, section: &Section<'_>, applies_all: bool) -> String {
    let view = if let SectionContent::Run { view, .. } = section.content { Some(view) } else { None };
    if let Some(view) = view.filter(|_| is_forbidden(section)) {
        let command = if view.run.is_preview() { "/plangate plan" } else { APPLY };
        return format!(
            "{}. Once the rule has changed: {}.",
            capital(FailureReason::PolicyForbidden.next_step()),
            code(command)
        );
    }

    let mut texts = view.map(|view| run_step(comment, section, view)).unwrap_or_default();
    if matches!(section.content, SectionContent::Failed(_)) {
        texts.push("Fix the cause, and run the pipeline again.".to_owned());
    }
    texts.extend(section.missing.iter().map(|text| sentences(&truncate(text, TEXT))));
    if view.is_some_and(|view| view.run.collects_approvals() && !view.run.has_enough_approvals()) {
        texts.extend(places(section));
    }

    if let Some(NextStep { command: Some(command), by, .. }) = section.next {
        let command = if applies_all && *command == format!("{APPLY} {}", section.name) { APPLY } else { command };
        let aim = match view.map(|view| &view.run) {
            Some(run) if run.options.is_partial() => "For the whole change",
            Some(run) if run.status == Status::Rejected => "To propose the same change again",
            Some(run) if !run.is_preview() && run.status.is_terminal() => "To try again",
            _ => "To apply",
        };
        texts.push(format!("{aim}: {}.", code(&inert(command))));
        texts.extend(by.as_ref().map(|by| format!("The command must come from {}.", sentences(by))));
    }
    texts.join(" ")
}

fn run_step(comment: &PullRequestComment<'_>, section: &Section<'_>, view: &RunView) -> Vec<String> {
    let run = &view.run;
    let in_console = |text| view.console.as_ref().and_then(|url| link(text, url)).map(|link| format!("{link}."));
    match run.status {
        // Whether an approval is needed before the merge is among what is `missing`.
        _ if run.collects_approvals() || run.fresh_run().is_some() => Vec::new(),
        Status::AwaitingApproval => {
            [vec!["Read the whole change, then approve or reject it.".to_owned()], places(section)].concat()
        }
        Status::Rejected => {
            let command = code(&format!("plangate show {}", run.id));
            let command = || format!("Read the reason with {command}{}.", comment.credentials_note());
            let remedy =
                match run.pull_request().map_or(comment.is_merged && run.awaits_merge(), |source| source.merged) {
                    true => "Then revert or correct the change in a new pull request.",
                    false => "Then correct the change.",
                };
            vec![in_console("Read the reason").unwrap_or_else(command), remedy.to_owned()]
        }
        Status::Failed => {
            // The log is for people who may read logs.
            let log = failed_phase(run).map(|phase| code(&format!("plangate log {} {phase}", run.id)));
            let log = log.map(|command| match comment.some_lack_credentials {
                true => format!(
                    "The rest of the error can contain secrets, so only someone with AWS credentials can read it: {command}."
                ),
                false => format!("The log: {command}."),
            });
            remedy(comment, view).into_iter().chain(in_console("See why it failed").or(log)).collect()
        }
        _ => Vec::new(),
    }
}

/// Who can approve, and where.
fn places(section: &Section<'_>) -> Vec<String> {
    let places = section.approvers.into_iter().flat_map(ApproversAnswer::sentences);
    places.map(|text| sentences(&format!("{text}."))).collect()
}

/// What to do about a failed run. The general advice about a plan is for people who propose with the CLI.
fn remedy(comment: &PullRequestComment<'_>, view: &RunView) -> Option<String> {
    let run = &view.run;
    let unexplained = run.failure.as_ref().filter(|failure| failure.known_cause().is_none());
    match unexplained.map(|failure| failure.reason) {
        Some(FailureReason::InitFailed | FailureReason::PlanErrored) => {
            let again = match (run.kind_to_repeat(), comment.takes_commands) {
                (Kind::Applicable, _) => "",
                (Kind::PlanOnly, true) => " Otherwise, comment `/plangate plan` once its cause is gone.",
                (Kind::PlanOnly, false) => " Otherwise, run the CI job again once its cause is gone.",
            };
            let fix = if comment.is_merged { "fix it in a new pull request" } else { "commit a fix" };
            Some(format!("If the error in the table comes from the configuration, {fix}.{again}"))
        }
        Some(_) if run.has_changed_nothing() => Some("Nothing was changed.".to_owned()),
        _ => view.next_step.as_ref().map(|step| format!("{}.", capital(&sentences(step)))),
    }
}

/// Lists the commands that are possible now.
pub(super) fn commands(comment: &PullRequestComment<'_>) -> String {
    let Some(example) = comment.workspaces.first().filter(|_| comment.takes_commands) else { return String::new() };
    let any = |is_possible: fn(&Section<'_>) -> bool| comment.workspaces.iter().any(is_possible);
    let commands =
        [(true, "plan"), (any(|section| section.next.is_some()), "apply"), (any(can_cancel), "cancel"), (true, "help")];

    let possible =
        commands.iter().filter(|(is_possible, _)| *is_possible).map(|(_, verb)| format!("`/plangate {verb}`"));
    let example = code(&inert(&format!("/plangate plan {}", example.name)));
    format!("\nCommands: {}. To plan one workspace: {example}\n", Vec::from_iter(possible).join(", "))
}

/// Whether `/plangate cancel` has an effect.
fn can_cancel(section: &Section<'_>) -> bool {
    let SectionContent::Run { view, .. } = section.content else { return false };
    let is_late = matches!(view.run.status, Status::Approved | Status::Applying);
    view.run.kind == Kind::Applicable && !view.run.status.is_terminal() && !is_late
}
