//! `plangate workspace acknowledge --baseline`

use std::collections::BTreeSet;

use http::Method;
use plangate_api::{BaselineAnswer, BaselineProgress, BaselineRequest, BaselineResult, MAX_BASELINE_RUNS};
use plangate_base::ids::RunId;
use plangate_records::state::StateIdentity;
use plangate_terminal::style::Tone;

use crate::api::{Api, RetryPolicy};
use crate::args::run::RunName;
use crate::error::CliError;
use crate::exit::Exit;
use crate::format::{count, inert, table};
use crate::output::console::Console;
use crate::runs::find_run::{Candidates, find};

/// Shows the runs that the API would take as baselines, asks once, and confirms them.
pub(super) fn confirm(api: &Api<'_>, console: &Console, names: &[RunName]) -> Result<Exit, CliError> {
    if !console.can_ask() {
        return Err(CliError::Usage("a person must confirm a baseline: run this command in a terminal".to_owned()));
    }
    let mut runs = Vec::new();
    for name in names {
        let run = find(api, console, Some(name), Candidates::Newest)?;
        if !runs.contains(&run) {
            runs.push(run);
        }
    }

    let mut results = send(api, &runs, Mode::Validate)?;
    results.iter().for_each(|result| note_refusal(console, result));
    let ready: Vec<&BaselineResult> = results.iter().filter(|one| one.result == BaselineProgress::Ready).collect();
    let is_declined = !ready.is_empty() && !ask(console, &ready)?;

    if is_declined {
        console.note("nothing was confirmed, so the first apply in each workspace needs an approval after its merge");
    } else {
        let runs: Vec<RunId> = ready.iter().map(|one| one.run.clone()).collect();
        for answered in send(api, &runs, Mode::Write)? {
            note_refusal(console, &answered);
            if let Some(result) = results.iter_mut().find(|one| one.run == answered.run) {
                *result = answered;
            }
        }
        note_outcome(console, &results);
    }

    let has = |progress| results.iter().any(|one| one.result == progress);
    let exit = if is_declined {
        Exit::Canceled
    } else if has(BaselineProgress::Refused) {
        Exit::Refused
    } else if has(BaselineProgress::Waiting) {
        Exit::Waiting
    } else {
        Exit::Success
    };
    if console.json {
        console.out_json(&BaselineAnswer { baselines: results })?;
    }
    Ok(exit)
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Mode {
    Validate,
    Write,
}

fn send(api: &Api<'_>, runs: &[RunId], mode: Mode) -> Result<Vec<BaselineResult>, CliError> {
    let mut results = Vec::new();
    for runs in runs.chunks(MAX_BASELINE_RUNS) {
        let request = BaselineRequest { runs: runs.to_vec(), validate_only: mode == Mode::Validate };
        let answer: BaselineAnswer =
            api.send(&Method::POST, &["v1", "baselines"], &request, RetryPolicy::Idempotent)?;
        results.extend(answer.baselines);
    }
    Ok(results)
}

fn ask(console: &Console, ready: &[&BaselineResult]) -> Result<bool, CliError> {
    let row = |one: &&BaselineResult| {
        let mut state = inert(one.location.as_deref().unwrap_or_default());
        if let Some(StateIdentity::Present { serial, .. }) = &one.state {
            state += &format!(", serial {serial}");
        }
        vec![name(one), state, one.commit.as_ref().map(|commit| commit.short().to_owned()).unwrap_or_default()]
    };
    let rows: Vec<Vec<String>> = ready.iter().map(row).collect();
    let heading = |text: &str| console.err_paint.tone(Tone::Dim, text);
    console.note(&table(&["WORKSPACE", "STATE", "COMMIT"], &rows, |_, _, text| text.to_owned(), heading));
    console.note("These plans have no changes. Once they are the baseline, plangate trusts these states and commits as if it had applied them.");
    console.ask(&format!("Confirm the baseline of {}?", count(ready.len() as u64, "workspace")))
}

fn name(result: &BaselineResult) -> String {
    result.name.as_deref().map_or_else(|| result.run.to_string(), inert)
}

fn note_refusal(console: &Console, result: &BaselineResult) {
    if let Some(message) = &result.message {
        console.note(&format!("{}: not confirmed: {}", name(result), inert(message)));
    }
}

fn note_outcome(console: &Console, results: &[BaselineResult]) {
    let workspaces = |progress| {
        let number = results.iter().filter(|one| one.result == progress).count();
        (number > 0).then(|| count(number as u64, "workspace"))
    };
    if let Some(confirmed) = workspaces(BaselineProgress::Confirmed) {
        console.note(&format!("the baseline of {confirmed} is confirmed"));
    }
    if let Some(waiting) = workspaces(BaselineProgress::Waiting) {
        let changes: BTreeSet<&str> = results.iter().filter_map(|one| Some(one.change.as_ref()?.as_str())).collect();
        let changes = Vec::from_iter(changes).join(" ");
        console.note(&format!(
            "the baseline of {waiting} waits for a second administrator\n  plangate config accept {changes}"
        ));
    }
}
