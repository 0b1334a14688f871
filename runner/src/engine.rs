//! Running the engine: argv directly, an environment from nothing, a process group of its own, perhaps another user,
//! bounded in time and output, and stopped the way that lets it save its state.

pub(crate) mod abilities;
pub(crate) mod denials;
pub(crate) mod leftovers;
pub(crate) mod lines;
mod missing;
pub(crate) mod output;
mod refreshes;
mod taken_names;

use std::collections::BTreeSet;
use std::ffi::{OsStr, OsString};
use std::io::Read;
use std::os::unix::process::{CommandExt, ExitStatusExt};
use std::path::PathBuf;
use std::process::{Child, Command, ExitStatus, Stdio};
use std::sync::mpsc::{Receiver, RecvTimeoutError, SyncSender, sync_channel};
use std::time::{Duration, Instant};

use plangate_plan::setup::EngineWarnings;
use plangate_records::failure::FailureCause;
use rustix::process::{Pid, Signal, WaitId, WaitIdOptions, kill_process, kill_process_group, waitid};

use self::output::Refusal;
use crate::config::EngineUser;
use crate::engine::lines::{Lines, Piece};
pub(crate) use crate::engine::missing::Missing;
use crate::engine::output::{ErrorPlace, Renderer, Stream};
use crate::error::{Result, RunnerError, io};
use crate::log::Log;
use crate::stop::Stop;

/// Nothing of the image but the ordinary tools that a provisioner expects.
pub(crate) const PATH: &str = "/usr/bin:/bin:/usr/local/bin";

/// How often the engine, the clock and the signal are looked at.
const TICK: Duration = Duration::from_millis(25);

/// How long the streams of an engine that has ended are waited for: something that left its group may hold them.
const STREAMS_END: Duration = Duration::from_secs(5);

/// How long the output of a suspended engine is waited for, and its requests that are on their way.
const SUSPENSION: Duration = Duration::from_millis(500);

/// How the engine is started, whatever it is to do.
#[derive(Debug, Clone)]
pub struct Engine {
    /// Its binary.
    pub binary: PathBuf,
    /// Its whole environment.
    pub environment: Vec<(OsString, OsString)>,
    /// Where it runs.
    pub directory: PathBuf,
    /// As whom, if not as the runner.
    pub user: Option<EngineUser>,
    /// How long it gets between the request to end and the end.
    pub grace: Duration,
    /// When it must have ended by itself.
    pub deadline: Instant,
    /// Whether the task is told to stop.
    pub stop: Stop,
    /// Whether everything that the engine leaves behind is this process's own to end. Not where other things run
    /// beside it in one process.
    pub end_leftovers: bool,
}

/// What becomes of standard output.
#[derive(Debug, Clone, Copy)]
pub enum Output {
    /// JSON lines, rendered into the log.
    Log,
    /// Kept whole, up to so many bytes.
    Keep(u64),
}

/// Why the engine was made to end.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Stopped {
    /// The task was told to stop.
    Signal,
    /// A person asked for it.
    Interrupted,
    /// A person asked for it before the first resource, so it was killed. It cannot have released the lock of the state.
    BeforeFirstResource,
    /// It took too long.
    Deadline,
    /// It wrote more than it may.
    Output,
}

/// The exit code after SIGKILL.
const KILLED: i32 = 137;

/// How an engine ended.
#[derive(Debug)]
pub struct Ended {
    /// Its exit code; 128 and the signal's number if a signal ended it. An end before the first resource counts as 1.
    pub code: i32,
    /// Why it was made to end, if it was.
    pub stopped: Option<Stopped>,
    /// Its standard output, where that was kept.
    pub kept: Vec<u8>,
    /// Whether it reported an error about the lock file (`R11`).
    pub lock_error: bool,
    /// Whether the lock file has a version that the configuration does not allow.
    pub lock_inconsistent: bool,
    /// Why it has not begun to apply, if another run is the cause.
    pub refusal: Option<Refusal>,
    /// Whether the configuration may not read the state of another one.
    pub remote_state_denied: bool,
    /// What its errors have missed.
    pub missing: Missing,
    /// The blocks whose refresh has begun and not ended.
    pub unrefreshed: BTreeSet<String>,
    /// Whether AWS refused a call for want of a permission.
    pub provider_denied: bool,
    /// The action that AWS denied, if it named one.
    pub denied_action: Option<String>,
    /// Whether it could save its state nowhere, and printed it.
    pub state_dumped: bool,
    /// Where its errors are, as far as it said so.
    pub(crate) errors: Vec<ErrorPlace>,
    /// Its warnings.
    pub warnings: EngineWarnings,
}

impl Ended {
    /// The file of its first error.
    pub(crate) fn error_file(&self) -> Option<&str> {
        self.errors.first()?.file.as_deref()
    }

    /// Why it failed, if that is not an error in the configuration.
    pub(crate) fn cause(&self) -> Option<FailureCause> {
        match self.stopped {
            Some(Stopped::Deadline) => Some(FailureCause::TimeLimit),
            Some(Stopped::Signal) => Some(FailureCause::TaskStopped),
            Some(Stopped::Interrupted | Stopped::BeforeFirstResource | Stopped::Output) => None,
            None if self.code == KILLED => Some(FailureCause::OutOfMemory),
            None if self.missing.cause.is_some() => self.missing.cause,
            // Denied calls are recorded beside the cause.
            None if self.missing.name_taken => Some(FailureCause::NameTaken),
            None if self.provider_denied => Some(FailureCause::PermissionDenied),
            None => matches!(self.refusal, Some(Refusal::Locked)).then_some(FailureCause::StateLocked),
        }
    }

    /// How it ended, for the detail of a failure.
    pub(crate) fn describe(&self) -> String {
        let place = self.errors.first().map_or(String::new(), |place| format!(": error in {}", place.text));
        let remedy = if self.stopped.is_some() {
            None
        } else if self.code == KILLED {
            Some(missing::OUT_OF_MEMORY)
        } else {
            self.missing.remedy
        };
        format!("exit code {}{place}{}", self.code, remedy.map_or(String::new(), |remedy| format!("; {remedy}")))
    }
}

enum Message {
    Piece(Stream, Piece),
    Kept(Vec<u8>),
    TooMuch,
}

impl Engine {
    /// Runs the engine with `arguments` until it ends.
    ///
    /// # Errors
    /// It cannot be started or watched. An exit code is no error here.
    pub fn run<A: AsRef<OsStr>>(&self, arguments: &[A], output: Output, log: &mut Log) -> Result<Ended> {
        self.run_while(arguments, output, log, &Stop::default(), &|_| {})
    }

    /// The same, and calls `meanwhile` again and again until the engine has ended. After an `interruption`, the engine has until its
    /// deadline to finish its calls.
    pub(crate) fn run_while<A: AsRef<OsStr>>(
        &self,
        arguments: &[A],
        output: Output,
        log: &mut Log,
        interruption: &Stop,
        meanwhile: &dyn Fn(&mut Log),
    ) -> Result<Ended> {
        let mut command = Command::new(&self.binary);
        command.args(arguments).env_clear().envs(self.environment.iter().map(|(name, value)| (name, value)));
        command.current_dir(&self.directory).process_group(0);
        command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped());
        if let Some(user) = self.user {
            // Becoming another user also drops the runner's supplementary groups.
            command.uid(user.uid).gid(user.gid);
        }
        let mut child = command.spawn().map_err(io("start OpenTofu/Terraform"))?;
        let (send, receive) = sync_channel(64);
        if let Some(out) = child.stdout.take() {
            let send = send.clone();
            match output {
                Output::Log => drop(std::thread::spawn(move || read_lines(Stream::Out, out, &send))),
                Output::Keep(limit) => drop(std::thread::spawn(move || keep(out, limit, &send))),
            }
        }
        if let Some(err) = child.stderr.take() {
            drop(std::thread::spawn(move || read_lines(Stream::Err, err, &send)));
        }
        self.watch(child, &receive, log, interruption, meanwhile)
    }

    /// Why the engine has to end within its grace period, if it has to.
    fn reason_to_end(&self, has_written_too_much: bool, now: Instant) -> Option<Stopped> {
        if has_written_too_much {
            Some(Stopped::Output)
        } else if self.stop.requested() {
            Some(Stopped::Signal)
        } else if now >= self.deadline {
            Some(Stopped::Deadline)
        } else {
            None
        }
    }

    fn watch(
        &self,
        mut child: Child,
        receive: &Receiver<Message>,
        log: &mut Log,
        interruption: &Stop,
        meanwhile: &dyn Fn(&mut Log),
    ) -> Result<Ended> {
        let pid = Pid::from_child(&child);
        let mut heard = CapturedOutput::default();
        let mut stopped = None;
        let mut kill_at: Option<Instant> = None;
        let mut killed = false;
        while !has_ended(pid)? {
            meanwhile(log);
            heard.listen(receive, Instant::now() + TICK, log);
            let now = Instant::now();
            let forced = self.reason_to_end(heard.too_much, now);
            if stopped.is_none()
                && interruption.requested()
                && kill_before_first_resource(pid, &mut heard, receive, log)
            {
                stopped = Some(Stopped::BeforeFirstResource);
            }
            // The engine gets one signal in all, because a second one ends it before it has saved its state.
            if stopped.is_none() {
                stopped = if interruption.requested() && heard.renderer.has_begun {
                    Some(Stopped::Interrupted)
                } else {
                    forced
                };
                if stopped.is_some() {
                    // To the engine's pid alone: its group holds the providers that it needs to save what it did.
                    log.text("plangate: asked OpenTofu/Terraform to stop; it saves its state first");
                    let _ = kill_process(pid, Signal::TERM);
                }
            }
            if forced.is_some() && kill_at.is_none() {
                kill_at = Some(now + self.grace);
            }
            if !killed && kill_at.is_some_and(|at| now >= at) {
                log.text("plangate: OpenTofu/Terraform did not stop in time; killing it");
                let _ = kill_process_group(pid, Signal::KILL);
                killed = true;
            }
        }
        // The engine is dead and not yet reaped: its pid, and with it its group, is certain to be its own still.
        let _ = kill_process_group(pid, Signal::KILL);
        let status = child.wait().map_err(io("wait for OpenTofu/Terraform"))?;
        if self.end_leftovers {
            leftovers::end_all();
        }
        heard.listen(receive, Instant::now() + STREAMS_END, log);
        heard.renderer.end(log);
        if heard.too_much {
            stopped = stopped.or(Some(Stopped::Output));
        }
        let mut code = code(status);
        if stopped == Some(Stopped::BeforeFirstResource) {
            if heard.renderer.has_begun || code == 0 {
                // Its first line came late, or it had ended. The outcome then follows from the exit code.
                stopped = Some(Stopped::Interrupted);
            } else {
                code = 1;
            }
        }
        Ok(Ended {
            code,
            stopped,
            kept: heard.kept,
            lock_error: heard.renderer.saw_lock_error(),
            lock_inconsistent: heard.renderer.lock_inconsistent,
            refusal: if code == 1 && !heard.renderer.has_begun { heard.renderer.refusal } else { None },
            remote_state_denied: heard.renderer.saw_remote_state_denied(),
            missing: heard.renderer.missing.clone(),
            unrefreshed: heard.renderer.refreshes.blocks(),
            provider_denied: heard.renderer.saw_provider_denied(),
            denied_action: heard.renderer.denied_action().map(str::to_owned),
            state_dumped: heard.renderer.saw_state_dump(),
            errors: heard.renderer.errors.clone(),
            warnings: heard.renderer.warnings.clone(),
        })
    }
}

/// Kills an engine that has begun no resource, and returns whether it did. A signal would not do: Terraform ignores one that comes so
/// early, and applies everything.
///
/// An engine reports a resource before it calls the provider. So while it is suspended, its output shows all that it has begun.
fn kill_before_first_resource(
    pid: Pid,
    heard: &mut CapturedOutput,
    receive: &Receiver<Message>,
    log: &mut Log,
) -> bool {
    if heard.renderer.has_begun {
        return false;
    }
    let _ = kill_process_group(pid, Signal::STOP);
    heard.listen(receive, Instant::now() + SUSPENSION, log);
    if heard.renderer.has_begun {
        let _ = kill_process_group(pid, Signal::CONT);
        return false;
    }
    log.text("plangate: stopped OpenTofu/Terraform before it changed any resource");
    let _ = kill_process_group(pid, Signal::KILL);
    true
}

/// What the engine's streams have said so far.
#[derive(Default)]
struct CapturedOutput {
    renderer: Renderer,
    kept: Vec<u8>,
    too_much: bool,
    ended: bool,
    pause: Duration,
}

impl CapturedOutput {
    /// Takes what comes until `until`, or until both streams have ended.
    fn listen(&mut self, receive: &Receiver<Message>, until: Instant, log: &mut Log) {
        loop {
            let left = until.saturating_duration_since(Instant::now());
            if left.is_zero() {
                return;
            }
            if self.ended {
                // Nothing more can come; the caller still waits for the process itself, which mostly ends at once.
                self.pause = (self.pause * 2).clamp(Duration::from_millis(1), TICK);
                std::thread::sleep(left.min(self.pause));
                return;
            }
            match receive.recv_timeout(left) {
                Ok(Message::Piece(stream, piece)) => self.renderer.piece(stream, piece, log),
                Ok(Message::Kept(bytes)) => self.kept = bytes,
                Ok(Message::TooMuch) => self.too_much = true,
                Err(RecvTimeoutError::Disconnected) => self.ended = true,
                Err(RecvTimeoutError::Timeout) => return,
            }
        }
    }
}

fn has_ended(pid: Pid) -> Result<bool> {
    let options = WaitIdOptions::EXITED | WaitIdOptions::NOWAIT | WaitIdOptions::NOHANG;
    match waitid(WaitId::Pid(pid), options) {
        Ok(status) => Ok(status.is_some()),
        Err(rustix::io::Errno::INTR) => Ok(false),
        Err(error) => Err(RunnerError::gate(format!("cannot check whether OpenTofu/Terraform has exited: {error}"))),
    }
}

fn code(status: ExitStatus) -> i32 {
    status.code().or_else(|| status.signal().map(|signal| 128 + signal)).unwrap_or(255)
}

fn read_lines(stream: Stream, mut from: impl Read, send: &SyncSender<Message>) {
    let mut lines = Lines::default();
    // Whoever listens may have given up on a stream that never ends; then nobody needs its lines.
    let mut give = |piece| drop(send.send(Message::Piece(stream, piece)));
    let mut buffer = vec![0; 64 * 1024];
    loop {
        match from.read(&mut buffer) {
            Ok(0) => break,
            Ok(read) => lines.push(buffer.get(..read).unwrap_or_default(), &mut give),
            Err(error) if error.kind() == std::io::ErrorKind::Interrupted => {}
            Err(_) => break,
        }
    }
    lines.finish(&mut give);
}

fn keep(from: impl Read, limit: u64, send: &SyncSender<Message>) {
    let mut bytes = Vec::new();
    let read = from.take(limit.saturating_add(1)).read_to_end(&mut bytes);
    let message = if read.is_ok() && bytes.len() as u64 <= limit { Message::Kept(bytes) } else { Message::TooMuch };
    let _ = send.send(message);
}

#[cfg(test)]
mod tests;
