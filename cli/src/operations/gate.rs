//! `plangate gate`

use plangate_api::GateAnswer;
use plangate_terminal::style::Tone;

use crate::api::Api;
use crate::error::CliError;
use crate::exit::Exit;
use crate::format;
use crate::output::console::Console;

/// Shows whether the whole control plane is frozen.
pub(crate) fn gate(api: &Api<'_>, console: &Console) -> Result<Exit, CliError> {
    let answer: GateAnswer = api.get(&["v1", "gate"], &[])?;
    if console.json {
        console.out_json(&answer)?;
        return Ok(Exit::Success);
    }
    let line = match &answer.frozen {
        Some(freeze) => console.paint.tone(Tone::Bad, &format::freeze(freeze)),
        None => "not frozen".to_owned(),
    };
    console.out(&format!("{line}\n"))?;
    Ok(Exit::Success)
}
