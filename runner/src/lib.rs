//! The runner: the one program of a task. It takes a work order, plans or applies with the pinned engine under the
//! workspace's identity, and leaves a receipt.

pub mod aws;
pub mod cloud;
pub mod config;
pub mod engine;
pub mod environment;
pub mod error;
pub mod log;
pub mod phases;
pub mod stop;
pub mod task;

mod credentials;
mod failed_calls;
mod folder;
mod image;
mod order;
mod phase_context;
mod plan_file;
mod providers;
mod schemas;
mod state;

use std::io::Write;
use std::path::Path;
use std::process::ExitCode;
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use plangate_base::time::Timestamp;
use ring::rand::{SecureRandom, SystemRandom};
use rustix::fs::Mode;
use rustix::process::DumpableBehavior;

use crate::config::Config;
use crate::environment::Invocation;
use crate::error::{Result, RunnerError, io};
use crate::log::LogStream as _;
use crate::log::printed::Printed;
use crate::stop::Stop;
use crate::task::{Task, run};

/// The whole program. Started as a task, its exit code is 0 only if it has written a receipt or has not taken an order, and if the run's execution
/// does not wait for the end of the task. `--check`, which is for the image's build, looks at the image and does no more.
pub fn main() -> ExitCode {
    if let Some(code) = credentials::process::serve(&Vec::from_iter(std::env::args_os())) {
        return code;
    }
    let done = if std::env::args_os().skip(1).eq(["--check"]) { look() } else { task() };
    match done {
        Ok(code) => code,
        Err(error) => {
            let _ =
                writeln!(printed(), "plangate: the runner exits without a receipt (its report of the phase): {error}");
            ExitCode::FAILURE
        }
    }
}

/// The settings that stand beside the program.
fn settings() -> Result<Config> {
    let own = std::env::current_exe().map_err(|error| {
        RunnerError::unusable(format!("cannot determine the path of the runner binary: {}", error.kind()))
    })?;
    Config::load(&own.with_file_name("runner.json"))
}

fn look() -> Result<ExitCode> {
    let told = image::check(&settings()?, Path::new("/"), &std::env::var("ENGINES").unwrap_or_default())?;
    writeln!(std::io::stdout(), "{told}").map_err(io("print"))?;
    Ok(ExitCode::SUCCESS)
}

fn task() -> Result<ExitCode> {
    // The engine may be the same user: other processes of that user must read neither this one's memory nor its environment.
    rustix::process::set_dumpable_behavior(DumpableBehavior::NotDumpable)
        .map_err(|error| RunnerError::unusable(format!("cannot protect the memory of the runner: {error}")))?;
    let stop = Stop::on_signals()?;
    // The engine inherits the usual umask, because packages keep the modes of their files. The runner sets the modes of its own files.
    rustix::process::umask(Mode::WGRP | Mode::WOTH);
    engine::leftovers::inherit()?;
    let config = settings()?;
    let variables =
        std::env::vars_os().filter_map(|(name, value)| Some((name.into_string().ok()?, value.into_string().ok()?)));
    let invocation = Invocation::from_variables(variables)?;
    let cloud = aws::Aws::new(&config, &invocation, unique()?)?;
    // From here on time only runs forward, whatever happens to the clock.
    let (began, start) = (Instant::now(), now()?);
    let clock = || start.plus_seconds(u32::try_from(began.elapsed().as_secs()).unwrap_or(u32::MAX));
    // Only root can become another user.
    let user = if rustix::process::geteuid().is_root() { config.engine_user } else { None };
    let receipt = run(Task {
        config: &config,
        cloud: &cloud,
        invocation: &invocation,
        clock: &clock,
        stop: &stop,
        user,
        end_leftovers: true,
        retry_pause: Duration::from_secs(2),
        out: Box::new(printed()),
    });
    // What has failed after the log was stored, or before it began.
    for call in &failed_calls::take() {
        let _ = printed().failed_call(&format!("plangate: {call}"), Some(call.into()));
    }
    let receipt = receipt?;
    let is_awaited = invocation.task_token.is_some() || invocation.ahead.is_some();
    let waits_for_end = is_awaited && receipt.is_some_and(|receipt| !receipt.resumes_run());
    Ok(if waits_for_end { ExitCode::FAILURE } else { ExitCode::SUCCESS })
}

/// Standard output, as lines that name what the task was started for.
fn printed() -> Printed<std::io::Stdout> {
    Printed::new(std::io::stdout(), |name| std::env::var(name).ok())
}

/// A name that no other task has or can guess.
fn unique() -> Result<String> {
    let mut bytes = [0; 16];
    SystemRandom::new()
        .fill(&mut bytes)
        .map_err(|_| RunnerError::unusable("the random number generator of the system failed"))?;
    Ok(bytes.iter().map(|byte| format!("{byte:02x}")).collect())
}

/// The current time.
fn now() -> Result<Timestamp> {
    let seconds = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default().as_secs();
    let moment = i64::try_from(seconds).ok().and_then(|seconds| Timestamp::from_unix_seconds(seconds).ok());
    moment.ok_or_else(|| RunnerError::unusable("the clock is not set to a time between 1970 and 9999"))
}
