//! `plangate generate-reference`, a hidden command: prints what `make generate` needs to know of the Rust code.

use clap::CommandFactory as _;
use plangate_api::{ChangeState, ErrorCode, StepCode, StepHelp, published_files};
use plangate_base::schema::catalog::{Catalog, Side};
use plangate_records::audit::measure::{GATE, Metric, NAMESPACE};
use plangate_records::automated_review::Cause;
use plangate_records::failure::FailureReason;
use plangate_signed_approvals::{ApproversList, ApproversParameter, Statement};
use serde_json::{Value, json};

use crate::args::Cli;
use crate::audit;
use crate::error::CliError;
use crate::exit::Exit;
use crate::output::console::Console;

pub(crate) fn print(console: &Console) -> Result<Exit, CliError> {
    let mut catalog = Catalog::default();
    catalog.add::<ApproversList>(Side::Output);
    catalog.add::<ApproversParameter>(Side::Output);
    catalog.add::<Statement>(Side::Output);
    audit::verify::add_schemas(&mut catalog);
    let mut program = Cli::command().disable_help_subcommand(true);
    program.build();
    console.out_json(&json!({
        "files": published_files(catalog),
        "command": command(&program),
        "refusals": rows(ErrorCode::ALL, |each| json!([each, each.status(), each.meaning(), each.next_step()])),
        "failures": rows(FailureReason::ALL, |each| json!([each, each.meaning(), each.next_step()])),
        "findings": rows(plangate_findings::FindingCode::ALL, |each| json!([each, each.meaning(), each.setting()])),
        "causes": rows(Cause::ALL, |each| json!([each, each.meaning()])),
        "states": rows(ChangeState::ALL, |each| json!([each, each.in_words(), each.meaning()])),
        "steps": rows(StepCode::ALL, |each| json!([each, each.role(), each.meaning()])),
        "waiting": { "title": StepHelp::TITLE, "introduction": StepHelp::INTRODUCTION, "entries": StepHelp::all() },
        "metrics": { "namespace": NAMESPACE, "gate": GATE, "metrics": rows(Metric::ALL, metric) },
    }))?;
    Ok(Exit::Success)
}

fn rows<T>(all: &[T], row: fn(&T) -> Value) -> Value {
    all.iter().map(row).collect()
}

fn metric(metric: &Metric) -> Value {
    let by = metric.by().map(|by| json!({ "dimension": by.name(), "values": by.values() }));
    json!({ "name": metric.name(), "unit": metric.unit(), "by": by, "total": metric.total(), "meaning": metric.meaning().trim() })
}

fn command(this: &clap::Command) -> Value {
    json!({
        "name": this.get_bin_name().unwrap_or(this.get_name()),
        "about": this.get_long_about().or(this.get_about()).map(ToString::to_string),
        "usage": this.clone().render_usage().to_string(),
        "after": this.get_after_long_help().or(this.get_after_help()).map(ToString::to_string),
        "arguments": this.get_arguments().filter(|each| !each.is_hide_set()).map(argument).collect::<Value>(),
        "commands": this.get_subcommands().filter(|each| !each.is_hide_set()).map(command).collect::<Value>(),
    })
}

fn argument(this: &clap::Arg) -> Value {
    let defaults = if this.get_action().takes_values() { this.get_default_values() } else { &[] };
    let values = this.get_possible_values();
    json!({
        "name": this.to_string(),
        "short": this.get_long().and(this.get_short()),
        "global": this.is_global_set() || this.get_id() == "help",
        "help": this.get_long_help().or(this.get_help()).map(ToString::to_string),
        "values": values.iter().filter(|value| !value.is_hide_set()).map(|value| value.get_name()).collect::<Value>(),
        "defaults": defaults.iter().map(|value| value.to_string_lossy()).collect::<Value>(),
    })
}
