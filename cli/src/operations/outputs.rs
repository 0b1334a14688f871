//! `plangate output` and `plangate state list`: what the last apply of a workspace has published.

use plangate_api::OutputsAnswer;
use plangate_base::ids::WorkspaceId;
use plangate_base::outputs::Outputs;
use serde_json::{Value, json};

use crate::api::Api;
use crate::api::settings::workspace_id;
use crate::args::documents::OutputArguments;
use crate::error::CliError;
use crate::exit::Exit;
use crate::format::inert;
use crate::output::console::Console;

/// What a workspace has published.
///
/// # Errors
/// The API refuses, also if nothing is published yet.
pub(crate) fn published(api: &Api<'_>, id: &WorkspaceId) -> Result<OutputsAnswer, CliError> {
    api.get(&["v1", "workspaces", id.as_str(), "outputs"], &[])
}

fn read(api: &Api<'_>, console: &Console, workspace: &str) -> Result<OutputsAnswer, CliError> {
    let answer = published(api, &workspace_id(api, workspace)?)?;
    if answer.outdated {
        console.note(&format!(
            "warning: this data is from {}, and the state has changed since; the next full apply will update it",
            answer.run
        ));
    }
    Ok(answer)
}

/// Prints all outputs or one, in the forms of the engines' command.
///
/// # Errors
/// The API refuses, or the output is withheld, does not exist or has no raw form.
pub(crate) fn output(api: &Api<'_>, console: &Console, args: &OutputArguments) -> Result<Exit, CliError> {
    let Outputs { values, withheld, .. } = read(api, console, &args.workspace)?.outputs;
    let Some(name) = &args.name else {
        if console.json {
            let shown = values
                .iter()
                .map(|(name, one)| (name, json!({"sensitive": false, "type": one.kind, "value": one.value})));
            let hidden = withheld.iter().map(|(name, why)| (name, json!({"sensitive": true, "withheld": why})));
            console.out_json(&shown.chain(hidden).collect::<std::collections::BTreeMap<_, _>>())?;
        } else {
            let shown = values.iter().map(|(name, one)| format!("{} = {}\n", inert(name), text(&one.value)));
            let hidden = withheld.iter().map(|(name, why)| format!("{} = (redacted: {why})\n", inert(name)));
            let mut lines: Vec<String> = shown.chain(hidden).collect();
            lines.sort();
            console.out(&lines.concat())?;
        }
        return Ok(Exit::Success);
    };
    let refusal = |why: String| CliError::Usage(format!("the output `{}` {why}", inert(name)));
    let value = &values
        .get(name)
        .ok_or_else(|| match withheld.get(name) {
            Some(why) => refusal(format!(
                "is redacted, because {why}. To give it to people, let the configuration store it in Secrets Manager or \
                 Parameter Store, where IAM decides who reads it (docs/guides/variables.md#give-a-secret-to-a-person)"
            )),
            None => refusal(format!("does not exist: `plangate output {}` lists all outputs", inert(&args.workspace))),
        })?
        .value;
    match value {
        _ if console.json => console.out_json(value)?,
        _ if !args.raw => console.out(&format!("{}\n", text(value)))?,
        Value::String(text) => console.out_exact(text.as_bytes())?,
        Value::Number(_) | Value::Bool(_) => console.out(&value.to_string())?,
        _ => {
            return Err(refusal(
                "is not a string, number or boolean, so `--raw` cannot print it: use `--json`".to_owned(),
            ));
        }
    }
    Ok(Exit::Success)
}

/// A value for a terminal.
fn text(value: &Value) -> String {
    Vec::from_iter(format!("{value:#}").lines().map(inert)).join("\n")
}

/// Prints the addresses of the resources.
///
/// # Errors
/// The API refuses, or the list cannot be fetched.
pub(crate) fn list(api: &Api<'_>, console: &Console, workspace: &str) -> Result<Exit, CliError> {
    let list = read(api, console, workspace)?.resources;
    let addresses: Vec<String> = serde_json::from_slice(&api.download(&list.url, list.bytes, list.digest)?)
        .map_err(|_| CliError::unexpected_response("no list of resource addresses"))?;
    if console.json {
        console.out_json(&addresses)?;
    } else {
        console.out(&addresses.iter().map(|address| inert(address) + "\n").collect::<String>())?;
    }
    Ok(Exit::Success)
}
