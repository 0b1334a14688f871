//! Runs a review from its arguments to its exit code.

use std::collections::BTreeSet;
use std::io::{IsTerminal as _, Write as _};
use std::mem::ManuallyDrop;
use std::path::Path;
use std::sync::Arc;
use std::time::SystemTime;

use plangate_base::display::{inert, inert_json};
use plangate_base::hashing::HashMap;
use plangate_base::time::Timestamp;
use plangate_files::FileError;
use plangate_files::policy_file::read_policy;
use plangate_files::text_file::read_text;
use plangate_findings::{FindingCode, FindingRecord};
use plangate_overview::{PlanSummary, ReviewSummary};
use plangate_policy::never_applies;
use plangate_policy_checks::forbid::recorded_matches;
use plangate_policy_checks::prices::{MAX_PRICE_FILE_BYTES, Prices};
use plangate_policy_checks::users::in_other_plans;
use plangate_redacted_plan::RedactedPlanView;

use crate::arguments::ReviewArguments;
use crate::batch::{Batch, LoadedInput};
use crate::inputs::PlanInput;
use crate::judge::{Judge, JudgedPlan, default_policy};
use crate::output::{files, json, sarif, text};
use crate::shared_outputs::SharedOutputs;
use crate::{acceptance, diagnostics, names, overwrites, rule_messages, source_map};

/// The exit codes, which [`crate::HELP`] describes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ReviewExit {
    Passed = 0,
    Incomplete = 1,
    Usage = 2,
    Failed = 3,
}

/// Reviews the plans, and prints the result.
pub fn run(arguments: &ReviewArguments, wants_json: bool) -> ReviewExit {
    if arguments.plans.is_empty() && std::io::stdin().is_terminal() {
        note("error: no plan given; run `tofu plan -out tfplan`, then `plangate review tfplan`");
        return ReviewExit::Usage;
    }

    review(arguments, wants_json).unwrap_or_else(|error| {
        note(&format!("error: {error}"));
        drop(files::write(files::JSON, || json::write_error(&error)));
        if wants_json {
            drop(print(&json::write_error(&error)));
        }
        ReviewExit::Incomplete
    })
}

fn review(arguments: &ReviewArguments, wants_json: bool) -> Result<ReviewExit, FileError> {
    let mut judge = new_judge(arguments)?;
    let Batch { inputs, has_several_plans, outputs, diagnostics, failed_units, mut errors } =
        Batch::read(arguments, &judge.redactions)?;
    judge.has_several_plans = has_several_plans;
    judge.outputs = outputs;

    let mut plans = judge_all(&judge, &inputs, &mut errors);
    drop(inputs);
    for doubt in BTreeSet::from_iter(plans.iter().flat_map(|plan| &plan.custom_rules.doubts)) {
        note(&format!("note: {}", inert(doubt)));
    }
    let names = names::short_names(&Vec::from_iter(plans.iter().map(|plan| (plan.path.as_path(), plan.number))));
    let conflicts = overwrites::find(&Vec::from_iter(names.iter().zip(plans.iter().map(|plan| &plan.objects))));
    let users =
        in_other_plans(&Vec::from_iter(names.iter().map(String::as_str).zip(plans.iter().map(|plan| &plan.usage))));
    for ((plan, conflicts), users) in plans.iter_mut().zip(conflicts).zip(users) {
        let records = Vec::from_iter(conflicts.iter().chain(&users).map(FindingRecord::with_whole_address));
        plan.add_forbid(recorded_matches(&judge.policy, &records));
        plan.records.extend(records);
    }

    // The process ends after the review, sooner than a large plan could be freed.
    let plans = ManuallyDrop::new(plans);
    let mut summaries = Vec::new();
    let review_name = std::env::var("PLANGATE_REVIEW_NAME").unwrap_or_default();
    for (plan, name) in plans.iter().zip(&names) {
        let view = plan.projection.view().map_err(|error| FileError::invalid(&plan.path, error))?;
        let mut summary = summarize(&judge, plan, view, name);
        acceptance::identify(&mut summary, plan, &review_name);
        errors.extend(why_incomplete(plan, &summary).map(|why| FileError::invalid(&plan.path, why)));
        summaries.push(summary);
    }
    let forbidden =
        Vec::from_iter(plans.iter().flat_map(|plan| &plan.assessment.forbid).filter(|entry| entry.is_blocking()));
    if errors.is_empty() && forbidden.is_empty() {
        acceptance::accept(&mut summaries, &plans, &arguments.accepted)
            .iter()
            .for_each(|text| note(&format!("note: {text}")));
    } else if !arguments.accepted.is_empty() {
        note("note: no finding is accepted, because the review is incomplete or the policy forbids a change");
    }

    let mut review = ManuallyDrop::new(ReviewSummary::new(summaries, errors.iter().map(ToString::to_string).collect()));
    review.add_alerts(diagnostics::to_facts(&diagnostics));
    let failure = arguments.fail_on.and_then(|threshold| threshold.why_failed(&review, arguments.allow_unknown));
    failure.iter().for_each(|why| review.add_failure(why));

    let as_json =
        || inert_json(&json::write(&review, &plans, &errors, &diagnostics, &failed_units, failure.as_deref()));
    let as_sarif = || inert_json(&sarif::write(&review, &plans));
    files::write(files::JSON, as_json)?;
    files::write(files::SARIF, as_sarif)?;
    files::write(files::TEXT, || text::write(&review))?;
    match &arguments.html {
        Some(file) => write_page(file, &plangate_page::review_page(&review))?,
        None if arguments.markdown => print(&plangate_comment::of_review(&review))?,
        None if arguments.sarif => print(&as_sarif())?,
        None if wants_json => print(&as_json())?,
        None => print(&text::write(&review))?,
    }

    errors.iter().for_each(|error| note(&format!("error: {error}")));
    failure.iter().for_each(|why| note(why));
    forbidden.iter().for_each(|entry| note(&entry.to_string()));
    Ok(match failure {
        _ if !forbidden.is_empty() => ReviewExit::Failed,
        _ if !errors.is_empty() => ReviewExit::Incomplete,
        Some(_) => ReviewExit::Failed,
        None => ReviewExit::Passed,
    })
}

fn new_judge(arguments: &ReviewArguments) -> Result<Judge, FileError> {
    if let Some(directory) = arguments.configuration.as_ref().filter(|directory| !directory.is_dir()) {
        return Err(FileError::invalid(directory, "`--configuration` needs a directory"));
    }

    let path = arguments.policy.as_deref();
    let policy = path.map_or_else(|| Ok(default_policy()), read_policy)?;
    let invalid = |problem: String| FileError::invalid(path.unwrap_or(Path::new("policy")), problem);
    if let Some(problem) = never_applies(&policy) {
        return Err(invalid(problem.to_string()));
    }

    Ok(Judge {
        redactions: policy.withhold().map_err(|error| invalid(error.to_string()))?,
        policy,
        prices: arguments.prices.as_deref().map(read_prices).transpose()?.map(Arc::new),
        has_own_policy: path.is_some(),
        has_configuration_flag: arguments.configuration.is_some(),
        has_several_plans: false,
        outputs: SharedOutputs::default(),
        routine_sets: arguments.sets.clone(),
    })
}

fn read_prices(path: &Path) -> Result<Prices, FileError> {
    let seconds = SystemTime::UNIX_EPOCH.elapsed().unwrap_or_default().as_secs();
    let now = Timestamp::from_unix_seconds(seconds.try_into().unwrap_or_default()).unwrap_or(Timestamp::EPOCH);
    Prices::parse_untrusted(&read_text(path, MAX_PRICE_FILE_BYTES as u64)?, now)
        .map_err(|error| FileError::invalid(path, format!("{error}; `plangate prices` writes such a file")))
}

/// A plan file and its JSON count once. As two plans, each would overwrite the other's objects.
fn judge_all(judge: &Judge, inputs: &[LoadedInput], errors: &mut Vec<FileError>) -> Vec<JudgedPlan> {
    let may_have_twins = inputs.iter().any(|one| one.input.is_binary) && inputs.iter().any(|one| !one.input.is_binary);
    let mut unpaired = HashMap::<_, Vec<&PlanInput>>::default();
    let mut plans = Vec::new();

    for loaded @ LoadedInput { input, .. } in inputs {
        loaded.visit(|document| {
            let judged = document.and_then(|json| {
                json.note().into_iter().for_each(|text| note(&format!("note: {text}")));
                Ok((judge.judge(json)?, may_have_twins.then(|| json.identity())))
            });
            let Ok((plan, identity)) = judged.map_err(|error| errors.push(error)) else { return };

            let others = unpaired.entry(identity).or_default();
            if let Some(twin) = others.iter().position(|other| other.may_be_twin_of(input)) {
                others.swap_remove(twin);
            } else {
                others.push(input);
                plans.push(plan);
            }
        });
    }
    plans
}

fn summarize<'a>(judge: &Judge, plan: &'a JudgedPlan, view: &'a RedactedPlanView<'a>, name: &str) -> PlanSummary<'a> {
    let rules = || if plan.has_ignored_files { Vec::new() } else { judge.accepted(plan, view) };
    let mut summary =
        PlanSummary::new(name, view, &plan.records, &plan.redactions, &plan.assessment, &plan.severities, rules);
    summary.is_routine &= !plan.has_ignored_files;
    summary.locate(|address, path| plan.sources.locate(address, path), source_map::files_url().as_deref());
    for finding in summary.findings_mut() {
        let checks = finding.subjects.iter().filter_map(|subject| plan.checks.get(&subject.address));
        finding.details.extend(checks.flat_map(|check| check.sentences.iter().cloned()));
        rule_messages::add_to(finding, &plan.custom_rules, &plan.records);
    }

    summary.facts.extend(plan.assessment.forbid.iter().map(Into::into));
    summary.facts.extend(plan.facts.iter().cloned());
    summary
}

/// Says why findings may be missing.
fn why_incomplete(plan: &JudgedPlan, summary: &PlanSummary<'_>) -> Option<String> {
    if summary.all_findings().any(|finding| finding.is_over_budget) {
        return Some(
            "the plan's access policies and network rules are too large to compare, so findings may be missing and severities too low; split the change"
                .to_owned(),
        );
    }

    plan.records.iter().find_map(|record| {
        let why = match FindingCode::of_code(&record.reason)? {
            FindingCode::ProjectionOverBudget => {
                "the redacted plan is larger than the policy's `projection_budget_bytes`, so custom rules do not run; raise it, split the change, or leave out `--policy`"
            }
            FindingCode::CustomRuleError => &rule_messages::to_error(&plan.custom_rules),
            FindingCode::GuardrailError | FindingCode::UnknownAction => "a part of the plan is not understood, so findings may be missing; update plangate",
            _ => return None,
        };
        Some(format!("{why} ({})", record.reason))
    })
}

fn write_page(file: &Path, html: &str) -> Result<(), FileError> {
    if file == Path::new("-") {
        return print(html);
    }

    // `--html plans/*.json` would overwrite the first plan.
    let is_page = file.extension().is_some_and(|extension| extension == "html" || extension == "htm");
    if !is_page && file.metadata().is_ok_and(|metadata| metadata.len() > 0) {
        return Err(FileError::invalid(
            file,
            "`--html` takes the file to write, and overwrites an existing file only if its name ends in `.html`",
        ));
    }

    std::fs::write(file, html).map_err(|source| FileError::write(file, source))?;
    note(&format!("wrote {}", inert(&file.to_string_lossy())));
    Ok(())
}

/// A reader such as `head` may close the pipe, which does not change the result.
fn print(text: &str) -> Result<(), FileError> {
    match std::io::stdout().lock().write_all(text.as_bytes()) {
        Err(error) if error.kind() != std::io::ErrorKind::BrokenPipe => {
            Err(FileError::write(Path::new("standard output"), error))
        }
        _ => Ok(()),
    }
}

fn note(line: &str) {
    drop(writeln!(std::io::stderr().lock(), "{line}"));
}
