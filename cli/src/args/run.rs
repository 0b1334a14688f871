//! A run as people name it.

use std::str::FromStr;

use plangate_base::ids::RunId;

/// The length of a run id without `run-`.
const LENGTH: usize = 26;

/// The name of a run on the command line. `find_run` finds the run.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum RunName {
    /// A whole id.
    Id(RunId),
    /// The beginning of an id, with `run-`.
    Beginning(String),
    /// The newest run of the caller.
    Latest,
}

impl FromStr for RunName {
    type Err = String;

    /// Reads a name as it is typed or pasted: with spaces around it, in any letter case, with or without `run-`.
    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let name = text.trim().to_ascii_lowercase();
        if name == "latest" {
            return Ok(Self::Latest);
        }
        let digits = name.strip_prefix("run-").unwrap_or(&name);
        // An id begins with its time, and so with 0. Other texts are names of something else.
        if !digits.starts_with('0') || last_with(digits).is_none() {
            return Err("expected a run ID, a prefix of a run ID, or `latest`".to_owned());
        }
        let name = format!("run-{digits}");
        Ok(name.parse().map_or(Self::Beginning(name), Self::Id))
    }
}

/// The last possible id with this beginning, which can have `run-`. `None`: no id has this beginning.
pub(crate) fn last_with(beginning: &str) -> Option<RunId> {
    format!("run-{:z<LENGTH$}", beginning.strip_prefix("run-").unwrap_or(beginning)).parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_run_is_named_as_people_type_and_paste() {
        let id = "run-01maba7k3q5x9z2w4c6d8f0g1h";
        let run = RunName::Id(id.parse().unwrap());
        for text in
            [id, &format!(" {id}\n"), &id.to_uppercase(), &id[4..], &format!("\u{a0}{}", id[4..].to_uppercase())]
        {
            assert_eq!(text.parse(), Ok(run.clone()), "{text:?}");
        }
        for text in ["run-01MABA", "01maba ", "Run-01maba"] {
            assert_eq!(text.parse(), Ok(RunName::Beginning("run-01maba".to_owned())), "{text:?}");
        }
        assert_eq!(" Latest".parse(), Ok(RunName::Latest));
        for text in ["", "run-", "plan", "payments", "run-01u", "01maba*", "../x", &format!("{id}0"), "-1", "ws-01maba"]
        {
            assert!(text.parse::<RunName>().is_err(), "{text:?}");
        }
    }
}
