//! `plangate policy`

mod gaps;
mod trial;

use std::path::Path;

use plangate_conformance::policy_tests;
use plangate_files::policy_file::read_policy;
use plangate_records::settings::DocumentKind;
use plangate_rego::Sandbox;
use plangate_terminal::style::Tone;
use serde_json::json;

use crate::api::Api;
use crate::args::policies::PolicyCommand;
use crate::error::CliError;
use crate::exit::Exit;
use crate::format::{count, inert};
use crate::output::console::Console;
use crate::settings::commands::documents;

/// Runs a command about policies.
pub(crate) fn policy(api: &Api<'_>, console: &Console, command: &PolicyCommand) -> Result<Exit, CliError> {
    match command {
        PolicyCommand::Document(command) => documents::documents(api, console, DocumentKind::Policy, command),
        PolicyCommand::Test { file } => test(console, file),
        PolicyCommand::Try(args) => trial::try_policy(api, console, args),
        PolicyCommand::Gaps(args) => gaps::gaps(api, console, args),
    }
}

/// Runs the test cases of a policy. This needs no API.
///
/// # Errors
/// The file is not a policy. A failed case is an exit code and not an error.
pub(crate) fn test(console: &Console, file: &Path) -> Result<Exit, CliError> {
    let policy = read_policy(file)?;
    let engine = Sandbox::of_this_program();
    if let Some(Ok(rules)) = policy.own_rules.as_ref().map(|rules| engine.explain(rules, None)) {
        rules.errors().iter().chain(&rules.doubts).for_each(|text| console.note(&format!("warning: {}", inert(text))));
        if !rules.defects.is_empty() {
            console
                .note("A rule that cannot work is refused when you store it, unless the stored policy already has it.");
        }
    }

    let mut results = Vec::new();
    for case in &policy.tests {
        let failure = policy_tests::run(&engine, &policy, case).err();
        if !console.json {
            let (tone, word) = if failure.is_none() { (Tone::Good, "passed") } else { (Tone::Bad, "FAILED") };
            let problem =
                failure.as_ref().map_or(String::new(), |failure| format!("\n        {}", inert(&failure.problem)));
            console.out(&format!("{} {}{problem}\n", console.paint.tone(tone, word), inert(&case.name)))?;
        }
        results.push((&case.name, failure));
    }
    let failed = results.iter().filter(|(_, failure)| failure.is_some()).count();
    if console.json {
        let case = |(name, failure): &(&String, Option<policy_tests::FailedCase>)| json!({ "name": name, "holds": failure.is_none(), "problem": failure.as_ref().map(|failure| &failure.problem) });
        console.out_json(&json!({ "cases": results.iter().map(case).collect::<Vec<_>>(), "failed": failed }))?;
    } else if results.is_empty() {
        console.note("this policy has no test cases (field `tests`)");
    } else {
        console.out(&format!("{}, {failed} failed\n", count(results.len() as u64, "test case")))?;
    }
    Ok(if failed == 0 { Exit::Success } else { Exit::Refused })
}
