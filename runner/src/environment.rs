//! What the runner takes from its environment: which phase of which run, and the task role's credentials (`R19`).
//! The environment of the engine is built from nothing.

use std::collections::BTreeMap;
use std::num::NonZeroU32;
use std::time::Duration;

use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::types::Phase;
use plangate_records::protocol::ahead::AHEAD;
use plangate_records::protocol::receipt::FIRST_CLAIM;
use plangate_records::settings::workspace::LONGEST_WAIT;

use crate::error::{Result, RunnerError};

/// The variables by which a task gets the credentials of its role. They alone are passed on to the engine.
const CREDENTIALS: [&str; 7] = [
    "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI",
    "AWS_CONTAINER_CREDENTIALS_FULL_URI",
    "AWS_CONTAINER_AUTHORIZATION_TOKEN",
    "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE",
    "AWS_ACCESS_KEY_ID",
    "AWS_SECRET_ACCESS_KEY",
    "AWS_SESSION_TOKEN",
];

/// Each of these alone is enough to get credentials. ECS sets the first one in every task with a role.
const SOURCES: [&str; 3] =
    ["AWS_CONTAINER_CREDENTIALS_RELATIVE_URI", "AWS_CONTAINER_CREDENTIALS_FULL_URI", "AWS_ACCESS_KEY_ID"];

/// The variables that choose the certificate authorities of the runner's connections. The image has those that it trusts.
const CERTIFICATES: [&str; 2] = ["SSL_CERT_FILE", "SSL_CERT_DIR"];

/// What a task needs that was started before the order of its apply.
#[derive(Clone)]
pub struct Ahead {
    /// How long it waits for the order.
    pub wait: Duration,
    /// The ARN of its task definition.
    pub definition: String,
}

/// What a task was started for.
#[derive(Clone)]
pub struct Invocation {
    /// The workspace.
    pub workspace: WorkspaceId,
    /// The run.
    pub run: RunId,
    /// The phase.
    pub phase: Phase,
    /// The number of the claim that an apply asks for.
    pub claim: u32,
    /// The ARN of the exchange bucket's default key. Task definitions before release 0.6 do not name it.
    pub gate_key: Option<String>,
    /// The token with which the run's execution waits for the receipt. Others wait for the end of the task.
    pub task_token: Option<String>,
    /// Set if the task has to wait for its order.
    pub ahead: Option<Ahead>,
    credentials: BTreeMap<&'static str, String>,
}

impl Invocation {
    /// Reads the variables.
    ///
    /// # Errors
    /// [`RunnerError::Unusable`] if one is missing or malformed, if the credentials are long-lived ones (`R19`), or if there are several. Whoever
    /// starts a task can add variables: the role that is checked must be the only one that the engine can use, and nobody may imitate AWS.
    pub fn from_variables(variables: impl IntoIterator<Item = (String, String)>) -> Result<Self> {
        let variables: BTreeMap<String, String> = variables.into_iter().collect();
        let credentials: BTreeMap<_, _> =
            CREDENTIALS.iter().filter_map(|name| Some((*name, variables.get(*name)?.clone()))).collect();
        if credentials.contains_key("AWS_ACCESS_KEY_ID") && !credentials.contains_key("AWS_SESSION_TOKEN") {
            return Err(RunnerError::unusable(
                "the runner task has long-lived AWS access keys, but requires the temporary credentials of an IAM role",
            ));
        }
        if SOURCES.iter().filter(|name| credentials.contains_key(*name)).count() > 1 {
            return Err(RunnerError::unusable(
                "the runner task has AWS credentials from more than one source, but must have only those of its IAM role",
            ));
        }
        if let Some(name) = CERTIFICATES.into_iter().find(|name| variables.contains_key(*name)) {
            return Err(RunnerError::unusable(format!(
                "the runner task must not have the environment variable `{name}`, because it trusts only the CA certificates in its image"
            )));
        }
        let ahead = if variables.get("PLANGATE_PHASE").is_some_and(|phase| phase == AHEAD) {
            let wait = Duration::from_secs(read(&variables, "PLANGATE_WAIT_SECONDS")?);
            let definition = read(&variables, "PLANGATE_TASK_DEFINITION")?;
            Some(Ahead { wait: wait.min(Duration::from_mins(LONGEST_WAIT.into())), definition })
        } else {
            None
        };
        let claim = variables.contains_key("PLANGATE_CLAIM").then(|| read(&variables, "PLANGATE_CLAIM")).transpose()?;
        Ok(Self {
            workspace: read(&variables, "PLANGATE_WORKSPACE")?,
            run: read(&variables, "PLANGATE_RUN")?,
            phase: if ahead.is_some() { Phase::Apply } else { read(&variables, "PLANGATE_PHASE")? },
            claim: claim.map_or(FIRST_CLAIM, NonZeroU32::get),
            ahead,
            gate_key: variables.get("PLANGATE_GATE_KEY").filter(|key| !key.is_empty()).cloned(),
            task_token: variables.get("PLANGATE_TASK_TOKEN").filter(|token| !token.is_empty()).cloned(),
            credentials,
        })
    }

    /// The credential variables that were there.
    pub const fn credentials(&self) -> &BTreeMap<&'static str, String> {
        &self.credentials
    }
}

fn read<T: std::str::FromStr<Err: std::fmt::Display>>(variables: &BTreeMap<String, String>, name: &str) -> Result<T> {
    let text = variables
        .get(name)
        .ok_or_else(|| RunnerError::unusable(format!("the runner's environment variable `{name}` is missing")))?;
    text.parse()
        .map_err(|error| RunnerError::unusable(format!("the runner's environment variable `{name}` is {error}")))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn variables(extra: &[(&str, &str)]) -> Vec<(String, String)> {
        let mut all = vec![
            ("PLANGATE_WORKSPACE", "ws-0000000000000001"),
            ("PLANGATE_RUN", "run-00000000000000000000000001"),
            ("PLANGATE_PHASE", "plan"),
            ("TF_CLI_ARGS_plan", "-target=x"),
            ("PATH", "/usr/bin"),
        ];
        all.extend_from_slice(extra);
        all.into_iter().map(|(name, value)| (name.to_owned(), value.to_owned())).collect()
    }

    #[test]
    fn only_the_run_and_the_roles_credentials_are_taken() {
        let session = [("AWS_ACCESS_KEY_ID", "a"), ("AWS_SECRET_ACCESS_KEY", "b"), ("AWS_SESSION_TOKEN", "c")];
        let invocation = Invocation::from_variables(variables(&session)).unwrap();
        assert_eq!(invocation.phase, Phase::Plan);
        assert_eq!(
            invocation.credentials().keys().copied().collect::<Vec<_>>(),
            ["AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY", "AWS_SESSION_TOKEN"]
        );
    }

    #[test]
    fn credentials_besides_those_of_the_role_are_refused() {
        let session = [("AWS_ACCESS_KEY_ID", "a"), ("AWS_SECRET_ACCESS_KEY", "b"), ("AWS_SESSION_TOKEN", "c")];
        let (ecs, other) =
            (("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI", "/v2/a"), ("AWS_CONTAINER_CREDENTIALS_FULL_URI", "http://a"));
        assert!(Invocation::from_variables(variables(&[ecs])).is_ok());
        assert!(Invocation::from_variables(variables(&[ecs, other])).is_err());
        assert!(Invocation::from_variables(variables(&[&session[..], &[ecs]].concat())).is_err());
    }

    #[test]
    fn long_lived_credentials_and_unknown_phases_are_refused() {
        assert!(Invocation::from_variables(variables(&[("AWS_ACCESS_KEY_ID", "a")])).is_err());
        assert!(Invocation::from_variables(variables(&[("PLANGATE_PHASE", "destroy")])).is_err());
        assert!(Invocation::from_variables(variables(&[("PLANGATE_RUN", "../../x")])).is_err());
        assert!(Invocation::from_variables(variables(&[("SSL_CERT_FILE", "/proc/self/cmdline")])).is_err());
        assert!(Invocation::from_variables([]).is_err());
    }
}
