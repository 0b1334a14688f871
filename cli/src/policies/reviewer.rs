//! `plangate reviewer`

use std::collections::BTreeMap;

use http::Method;
use plangate_api::ReviewerTest;
use plangate_auto_approval::rules;
use plangate_auto_approval::rules::Circumstances;
use plangate_files::policy_file::{read_policy, read_rules};
use plangate_records::automated_review::Cause;
use plangate_records::automated_review::verdict::{Judgement, Verdict};
use plangate_records::rule_sets::{NamedSet, ReviewRules, as_one_module};
use plangate_redacted_plan::{Proof, RedactedPlan, own_account};
use plangate_rego::{Explanation, Sandbox};
use plangate_secrets::RedactionPolicy;
use plangate_terminal::style::Tone;
use serde_json::json;

use crate::api::settings::workspace_id;
use crate::api::{Api, RetryPolicy};
use crate::args::reviewer::Try;
use crate::error::CliError;
use crate::exit::Exit;
use crate::files::plan_file::read_plan;
use crate::files::text_file::invalid;
use crate::format::{inert, remark};
use crate::output::console::Console;
use crate::runs::{projection, run_view};

/// Has the control plane ask the reviewer of a workspace about a made-up plan.
pub(crate) fn test(api: &Api<'_>, console: &Console, workspace: &str, largest: bool) -> Result<Exit, CliError> {
    let id = workspace_id(api, workspace)?;
    let path = ["v1", "workspaces", id.as_str(), "test-reviewer"];
    console.status("sending a sample plan to the automated reviewer");
    let query: &[(&str, &str)] = if largest { &[("size", "largest")] } else { &[] };
    // Each request costs money.
    let answer: ReviewerTest =
        api.send_with_query(&Method::POST, &path, query, &json!({}), RetryPolicy::OnlyIfNotReceived)?;
    console.clear_status();
    let ReviewerTest { works, review, next_step, .. } = &answer;
    if console.json {
        console.out_json(&answer)?;
    } else {
        let (tone, headline) =
            if *works { (Tone::Good, "the reviewer works") } else { (Tone::Bad, "the reviewer gives no verdict") };
        let details = run_view::review(console.paint, console.width(), review);
        console.out(&format!("{}\n\n{details}", console.paint.tone(tone, headline)))?;
    }
    if let Some(step) = next_step {
        console.note(&format!("next: {}", inert(step)));
    }
    Ok(if *works { Exit::Success } else { Exit::Refused })
}

/// Prints rule sets.
///
/// # Errors
/// Standard output is closed.
pub(crate) fn print_rules(console: &Console, sets: &[NamedSet]) -> Result<Exit, CliError> {
    for program in ReviewRules::new(sets, &BTreeMap::new()).programs() {
        if console.json {
            console.out_json(&program)?;
        } else {
            console.out_exact(as_one_module(&program).as_bytes())?;
        }
    }
    Ok(Exit::Success)
}

/// Reviews a plan document with rules, as the control plane does.
///
/// # Errors
/// A file cannot be read, or is invalid.
pub(crate) fn try_rules(console: &Console, args: &Try) -> Result<Exit, CliError> {
    let own = if args.rules.is_empty() { BTreeMap::new() } else { read_rules(&args.rules)?.modules };
    let redactions = match &args.policy {
        Some(path) => read_policy(path)?.withhold().map_err(|error| invalid(path, error))?,
        None => RedactionPolicy::default(),
    };
    let file = read_plan(console, &args.file, args.configuration.as_deref())?;
    let (document, search) = file.analyze(&redactions).map_err(|error| file.explain(&error))?;
    let projected = RedactedPlan::new(&search, &document, &redactions);
    let view = projection::view(projected.bytes())?;
    let account = args.account.clone().or_else(|| own_account::from_plan(&document, &view)).unwrap_or_default();
    let circumstances = Circumstances { policy: &args.review_policy, account: &account };
    let programs = rules::programs_with_input(&ReviewRules::new(&args.sets, &own), projected.bytes(), circumstances)
        .map_err(|cause| invalid(&args.file, cause))?;
    let mut accepted = Vec::new();
    let mut notes = Vec::new();
    for (program, input) in programs {
        let explained = Sandbox::of_this_program().explain_review(&program, Some(&input)).unwrap_or_default();
        notes.extend(doubts(&explained));
        match explained.accepted {
            Some(members) => accepted.extend(members),
            None => return without_result(console, explained.errors().into_iter().next()),
        }
    }
    if let Some(why) = file.why_unread(&document) {
        accepted.clear();
        notes.push(format!("no change is accepted, because {why}"));
    }
    let text = rules::verdict(&view, &accepted);
    let addresses = view.resources.iter().map(|resource| resource.address.as_ref());
    let verdict = Verdict::parse_untrusted(text.as_bytes(), addresses).map_err(|error| invalid(&args.file, error))?;
    let approves = verdict.decision() == Judgement::Approve;
    if console.json {
        console.out_exact(format!("{text}\n").as_bytes())?;
    } else {
        let tone = if approves { Tone::Good } else { Tone::Wait };
        let findings: String = verdict.findings().iter().map(|each| format!("  {}\n", remark(each))).collect();
        let decision = console.paint.tone(tone, verdict.decision().as_str());
        console.out(&format!("{decision}\n  {}\n{findings}", inert(verdict.reasoning())))?;
    }
    if !approves && account.is_empty() && args.sets.contains(&NamedSet::Everyday) {
        notes.push(
            "the plan does not show its AWS account, so every SNS topic and KMS key is treated as belonging to another account; pass the \
             account with `--account`"
                .to_owned(),
        );
    }
    let mut origins = view.resources.iter().flat_map(|one| &one.attributes).filter_map(|one| one.origin.as_ref());
    if !approves && origins.any(|origin| origin.proof == Proof::NotSought) {
        notes
            .push("only the `.tf` files can prove this plan's references; pass `--configuration DIRECTORY`".to_owned());
    }
    for message in notes {
        console.note(&inert(&message));
    }
    Ok(if approves { Exit::Success } else { Exit::Refused })
}

/// Reports that rules have no result.
fn without_result(console: &Console, mistake: Option<String>) -> Result<Exit, CliError> {
    let message = mistake.unwrap_or_else(|| {
        "the reviewer's rules need too much memory or time; see docs/reference/limits.md#policies-and-custom-rules"
            .to_owned()
    });
    console.note(&format!("{} {}", console.err_paint.tone(Tone::Bad, "error:"), inert(&message)));
    let (decision, cause) = (Judgement::Escalate, Cause::RulesFailed);
    if console.json {
        console.out_json(&json!({ "decision": decision, "cause": cause }))?;
    } else {
        console.out(&format!("{}\n  {}\n", console.paint.tone(Tone::Wait, "escalate"), cause.meaning().trim()))?;
    }
    Ok(Exit::Refused)
}

/// What is doubtful in the rules, for their author.
fn doubts(explained: &Explanation) -> Vec<String> {
    let mut doubts = [explained.errors(), explained.doubts.clone()].concat();
    let names_nothing = explained
        .accepted
        .iter()
        .flatten()
        .any(|accepted| accepted.address.is_none() && accepted.output.is_none() && accepted.revision.is_none());
    if names_nothing {
        doubts.push(
            "an element of `accept` does not say which change it accepts; write `accept contains {\"rule\": \"NAME\", \"address\": \
             ADDRESS, \"path\": PATH} if { ... }`"
                .to_owned(),
        );
    }
    doubts
}
