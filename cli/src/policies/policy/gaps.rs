//! `plangate policy gaps`: findings that return in several workspaces, and that no toggle avoids.

use std::collections::{BTreeMap, BTreeSet};

use plangate_api::RunView;
use plangate_base::ids::WorkspaceId;
use plangate_findings::FindingRecord;
use plangate_plan::address::type_of_address;
use plangate_policy::ReassemblyRules;
use plangate_records::settings::DocumentKind;
use plangate_terminal::style::Tone;
use serde::Serialize;

use crate::api::{Api, settings};
use crate::args::policies::PolicyGaps;
use crate::clock;
use crate::error::CliError;
use crate::exit::Exit;
use crate::format::{inert, table};
use crate::output::console::Console;
use crate::runs::run_list;
use crate::runs::run_list::RunFilter;

/// How many runs are read at most.
const READ: usize = 20_000;
/// How many runs are read at once.
const PAGE: usize = 100;
/// The seconds of 30 days.
const MONTH: u32 = 30 * 86_400;

/// What findings have in common: the reason, and the type of the resource if they have one.
type Subject = (String, Option<String>);

/// Where a kind of finding was found.
#[derive(Debug, Default)]
struct Places {
    workspaces: BTreeSet<WorkspaceId>,
    runs: u64,
}

#[derive(Debug, Serialize)]
struct Gap {
    reason: String,
    #[serde(rename = "type", skip_serializing_if = "Option::is_none")]
    resource: Option<String>,
    workspaces: usize,
    runs: u64,
}

/// Counts the findings of recent runs over all workspaces.
pub(super) fn gaps(api: &Api<'_>, console: &Console, args: &PolicyGaps) -> Result<Exit, CliError> {
    let rules = toggles(api)?;
    let since = match args.since {
        Some(since) => since,
        None => clock::now()?.minus_seconds(MONTH),
    };
    let (mut found, mut filter, mut read) = (BTreeMap::new(), RunFilter::default(), 0);
    loop {
        let page = run_list::list(api, &filter, PAGE)?;
        read += PAGE;
        let reached_end = page.cursor.is_none() || page.runs.iter().any(|run| run.run.proposed_at < since);
        let changes = page.runs.iter().filter(|view| !view.run.looks_for_drift() && view.run.checked_run().is_none());
        for run in changes.filter(|run| run.run.proposed_at >= since) {
            add(&mut found, run, &rules);
        }
        if reached_end {
            break;
        }
        if read >= READ {
            console.note(&format!("only the newest {READ} runs are counted"));
            break;
        }
        filter.before = page.cursor;
    }
    let found = found.into_iter().map(|((reason, resource), places): (Subject, Places)| Gap {
        reason,
        resource,
        workspaces: places.workspaces.len(),
        runs: places.runs,
    });
    let mut gaps: Vec<Gap> = found.filter(|gap| gap.workspaces >= args.workspaces as usize).collect();
    gaps.sort_by_key(|gap| (usize::MAX - gap.workspaces, u64::MAX - gap.runs));
    show(console, &gaps)?;
    Ok(Exit::Success)
}

/// The toggles of all policies, by their ids.
fn toggles(api: &Api<'_>) -> Result<BTreeMap<String, ReassemblyRules>, CliError> {
    let policies = settings::all(api, DocumentKind::Policy)?.into_iter();
    let rules = policies.filter_map(|policy| {
        let rules = policy.spec.get("reassembly").cloned()?;
        Some((policy.id, serde_json::from_value(rules).ok()?))
    });
    Ok(rules.collect())
}

/// Counts the findings of a run, each kind once.
fn add(found: &mut BTreeMap<Subject, Places>, run: &RunView, rules: &BTreeMap<String, ReassemblyRules>) {
    let run = &run.run;
    let rules = run.pinned.as_ref().and_then(|pinned| rules.get(pinned.spec.policy.as_str()));
    let is_open = |finding: &&FindingRecord| {
        !rules.is_some_and(|rules| rules.toggles.iter().any(|toggle| toggle.avoids(finding)))
    };
    let subject = |finding: &FindingRecord| {
        (finding.reason.clone(), finding.address.as_deref().and_then(type_of_address).map(str::to_owned))
    };
    let subjects: BTreeSet<Subject> = run.findings().iter().filter(is_open).map(subject).collect();
    for subject in subjects {
        let places = found.entry(subject).or_default();
        places.workspaces.insert(run.workspace.clone());
        places.runs += 1;
    }
}

fn show(console: &Console, gaps: &[Gap]) -> Result<(), CliError> {
    if console.json {
        return console.out_json(&serde_json::json!({ "gaps": gaps }));
    }
    if gaps.is_empty() {
        console.note("no finding recurs in that many workspaces; try a lower `--workspaces` or an earlier `--since`");
        return Ok(());
    }
    let row = |gap: &Gap| {
        let resource = gap.resource.as_deref().map_or("-".to_owned(), inert);
        vec![inert(&gap.reason), resource, gap.workspaces.to_string(), gap.runs.to_string()]
    };
    let rows: Vec<Vec<String>> = gaps.iter().map(row).collect();
    let plain = |_, _, cell: &str| cell.to_owned();
    let heading = |name: &str| console.paint.tone(Tone::Dim, name);
    console.out(&table(&["REASON", "TYPE", "WORKSPACES", "RUNS"], &rows, plain, heading))
}
