//! What all functions share: starting with [`run_step`], [`run_on_events`] or [`run_on_requests`], clients, environment variables,
//! logs, and the names of errors.

mod clients;
mod emf;
mod env;
mod log;

use std::future::Future;
use std::process::ExitCode;
use std::time::{Instant, SystemTime, UNIX_EPOCH};

use lambda_runtime::{Diagnostic, LambdaEvent, service_fn};
use plangate_api::ErrorCode;
use plangate_automated_reviewer::Live;
use plangate_automated_reviewer::function::{self, ReviewAnswer, ReviewRequest};
use plangate_base::ids::RunId;
use plangate_base::time::Timestamp;
use plangate_base::untrusted;
use plangate_control::table::metered::emit;
use plangate_control::{Error, Refusal};
use plangate_records::audit::measure::Measurement;
use serde::{Deserialize, Serialize};
use tracing::field::Empty;
use tracing::{Instrument as _, Span};

use crate::events::api_gateway::HttpAnswer;

pub use clients::{Clients, WorkspaceClients, random, trust_authorities};
pub(crate) use env::decision_settings;
pub use env::{InvalidEnv, optional_env};
pub use plangate_control::{Cached, Pause};

/// Runs a function that evaluates Rego rules: a second process of the same program does that.
///
/// # Errors
/// Those of `start`, which runs the function.
pub fn run_with_rules(start: fn() -> Result<(), lambda_runtime::Error>) -> Result<ExitCode, lambda_runtime::Error> {
    if let Some(exit) = plangate_rego::serve() {
        return Ok(exit);
    }
    start()?;
    Ok(ExitCode::SUCCESS)
}

/// The most bytes of the input to a function. The largest one contains a policy that is tried on a run.
const INPUT_LIMIT: usize = 128 * 1024;

/// The input of a step. Everything else is in the run's record.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct StepInput {
    /// The run.
    pub run: RunId,
}

/// The input of a step that lets the execution wait.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct WaitingInput {
    /// The run.
    pub run: RunId,
    /// The token that resumes the execution.
    pub token: String,
}

/// The input of `conclude`.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ConcludeInput {
    /// The run.
    pub run: RunId,
    /// The name of the error that the state machine caught, if any.
    #[serde(default)]
    pub error: Option<String>,
    /// With this token, the execution only waits for the apply of a task that was started ahead.
    #[serde(default)]
    pub token: Option<String>,
    /// The number of the claim, if the task of an apply has just ended.
    #[serde(default)]
    pub claim: Option<u32>,
}

/// The answer of a step whose result is only in the run's record.
#[derive(Debug, Serialize)]
pub struct Done {}

/// Why a function failed.
#[derive(Debug, thiserror::Error)]
pub enum FunctionError {
    /// The input does not follow its schema.
    #[error("the function's input is invalid: {0}")]
    InvalidInput(String),
    /// The clock shows a time before 1970 or after 9999.
    #[error("the clock cannot be read")]
    Clock,
    /// The step failed.
    #[error(transparent)]
    Step(#[from] Error),
}

impl FunctionError {
    /// The name by which the state machine knows the error.
    pub const fn name(&self) -> &'static str {
        match self {
            Self::InvalidInput(_) => "InvalidInput",
            Self::Clock => "Unavailable",
            Self::Step(step) => step.name(),
        }
    }

    /// Whether the state machine expects this error, and waits or ends the run.
    pub const fn is_expected_wait(&self) -> bool {
        matches!(self, Self::Step(step) if step.is_expected_wait())
    }
}

impl From<FunctionError> for Diagnostic {
    fn from(error: FunctionError) -> Self {
        Self { error_type: error.name().to_owned(), error_message: error.to_string() }
    }
}

/// Runs a function that the state machine calls: `handle` gets the clients, the parsed input and the time of the call.
/// `required_env` names the environment variables that only this function needs.
pub async fn run_step<I, O, H, F>(required_env: &[&'static str], handle: H) -> Result<(), lambda_runtime::Error>
where
    I: for<'de> Deserialize<'de>,
    O: Serialize,
    H: Fn(&'static Clients, I, Timestamp) -> F,
    F: Future<Output = Result<O, FunctionError>>,
{
    let handle = &handle;
    run_on_events(required_env, move |clients, event: serde_json::Value, now| async move {
        plangate_faults::invocation(&event);
        let input = parse(&event, INPUT_LIMIT)?;
        add_run_to_log(&event);
        handle(clients, input, now).await
    })
    .await
}

/// Runs a function that an event source of AWS or a schedule calls. During an upgrade, it fails.
pub async fn run_on_events<I, O, H, F>(required_env: &[&'static str], handle: H) -> Result<(), lambda_runtime::Error>
where
    I: for<'de> Deserialize<'de>,
    O: Serialize,
    H: Fn(&'static Clients, I, Timestamp) -> F,
    F: Future<Output = Result<O, FunctionError>>,
{
    let handle = &handle;
    run_with_any_format(required_env, move |clients, event, now| async move {
        clients.require_current_format().await?;
        handle(clients, event, now).await
    })
    .await
}

#[derive(Serialize)]
#[serde(untagged)]
enum AnswerToRequest<O> {
    Handled(O),
    Unavailable(HttpAnswer),
}

/// Runs a function that API Gateway calls. During an upgrade, its answer tells clients to wait.
pub async fn run_on_requests<I, O, H, F>(required_env: &[&'static str], handle: H) -> Result<(), lambda_runtime::Error>
where
    I: for<'de> Deserialize<'de>,
    O: Serialize,
    H: Fn(&'static Clients, I, Timestamp) -> F,
    F: Future<Output = Result<O, FunctionError>>,
{
    let handle = &handle;
    run_with_any_format(required_env, move |clients, request, now| async move {
        let refusal = match clients.require_current_format().await {
            Ok(()) => return handle(clients, request, now).await.map(AnswerToRequest::Handled),
            Err(error @ Error::Upgrading) => {
                Refusal::new(ErrorCode::Unavailable, error.to_string()).with(serde_json::json!({ "upgrading": true }))
            }
            Err(error) => {
                tracing::warn!(%error, "the format of the stored data was not read");
                Refusal::new(ErrorCode::Unavailable, "plangate cannot process this request now")
            }
        };
        Ok(AnswerToRequest::Unavailable(HttpAnswer::refusal(refusal)))
    })
    .await
}

/// Runs a function that works during an upgrade too: the migration, the archive, which copies bytes, and the webhook, which reads no record.
pub async fn run_with_any_format<I, O, H, F>(
    required_env: &[&'static str],
    handle: H,
) -> Result<(), lambda_runtime::Error>
where
    I: for<'de> Deserialize<'de>,
    O: Serialize,
    H: Fn(&'static Clients, I, Timestamp) -> F,
    F: Future<Output = Result<O, FunctionError>>,
{
    log::start();
    run(Clients::from_environment(required_env).await?, handle).await
}

/// Runs the function `review-workspace`, which `review` calls.
pub async fn run_workspace_reviewer<H, F>(handle: H) -> Result<(), lambda_runtime::Error>
where
    H: Fn(&'static WorkspaceClients, ReviewRequest, Live) -> F,
    F: Future<Output = ReviewAnswer>,
{
    log::start();
    let handle = &handle;
    run(WorkspaceClients::from_environment().await?, move |clients, event: serde_json::Value, _| async move {
        let request = parse(&event, function::REQUEST_LIMIT)?;
        Span::current().record("workspace", clients.workspace.as_str());
        add_run_to_log(&event);
        Ok(handle(clients, request, Live::new(random).within(clients.network)).await)
    })
    .await
}

/// Passes each invocation to `handle`, and logs and measures its result.
async fn run<C, I, O, H, F>(clients: C, handle: H) -> Result<(), lambda_runtime::Error>
where
    C: Send + Sync + 'static,
    I: for<'de> Deserialize<'de>,
    O: Serialize,
    H: Fn(&'static C, I, Timestamp) -> F,
    F: Future<Output = Result<O, FunctionError>>,
{
    // The clients and their connections live as long as the process.
    let clients: &'static C = Box::leak(Box::new(clients));
    let handle = &handle;
    let (_, function) = &log::installation_and_function();
    let service = move |event: LambdaEvent<I>| {
        let LambdaEvent { payload, context } = event;
        // Every log line of the invocation has these fields. The empty ones are added as soon as they are known.
        let span = tracing::info_span!(
            "invocation",
            function,
            invocation = context.request_id,
            trace = context.xray_trace_id.as_deref().and_then(trace_root),
            request = Empty,
            run = Empty,
            workspace = Empty,
        );
        async move {
            plangate_faults::invocation(&"");
            let started = Instant::now();
            let answer = async { handle(clients, payload, now()?).await }.await;
            let milliseconds = u64::try_from(started.elapsed().as_millis()).unwrap_or(u64::MAX);
            match &answer {
                Ok(_) => tracing::info!(milliseconds, "answered"),
                Err(error) => {
                    let (name, expected) = (error.name(), error.is_expected_wait());
                    if expected {
                        tracing::info!(milliseconds, name, %error, "put off");
                    } else {
                        tracing::warn!(milliseconds, name, %error, "the function did not answer");
                    }
                    emit(&Measurement::of_call(function.clone(), name, expected));
                }
            }
            answer.map_err(Diagnostic::from)
        }
        .instrument(span)
    };
    lambda_runtime::run(service_fn(service)).await
}

/// The name of this installation (parameter `GateName`), with which the names of its resources begin.
pub fn installation_name() -> String {
    log::installation_and_function().0
}

/// The current time.
fn now() -> Result<Timestamp, FunctionError> {
    let since = SystemTime::now().duration_since(UNIX_EPOCH).map_err(|_| FunctionError::Clock)?;
    let seconds = i64::try_from(since.as_secs()).map_err(|_| FunctionError::Clock)?;
    Timestamp::from_unix_seconds(seconds).map_err(|_| FunctionError::Clock)
}

/// Parses a function's input strictly.
fn parse<T: for<'de> Deserialize<'de>>(value: &serde_json::Value, limit: usize) -> Result<T, FunctionError> {
    let bytes = serde_json::to_vec(value).map_err(|error| FunctionError::InvalidInput(error.to_string()))?;
    untrusted::parse("input", &bytes, limit).map_err(|error| FunctionError::InvalidInput(error.to_string()))
}

fn add_run_to_log(event: &serde_json::Value) {
    if let Some(run) = event.get("run").and_then(serde_json::Value::as_str) {
        Span::current().record("run", run);
    }
}

/// Adds the request id that the caller got to the log lines of this invocation.
pub fn add_request_to_log(id: &str) {
    Span::current().record("request", id);
}

/// The trace id in X-Ray's header.
fn trace_root(header: &str) -> Option<&str> {
    header.split(';').find_map(|part| part.trim().strip_prefix("Root="))
}
