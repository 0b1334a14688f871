//! Evaluates rules in a separate process. The program starts itself again, with limited memory, none of its own
//! environment, and a timeout. Our own rule sets need that too, because the engine expands a number such as `1e999999999` in a plan.

use std::io::{Read, Write};
use std::path::PathBuf;
use std::process::{Child, Command, ExitCode, Stdio};
use std::sync::{Mutex, PoisonError, mpsc};
use std::time::Duration;
use std::{io, thread};

use plangate_auto_approval::rules::{Acceptance, AcceptanceEngine};
use plangate_policy::CustomRules;
use plangate_policy_checks::{RuleEngine, RuleResult};
use rustix::process::{Resource, Rlimit, setrlimit};
use serde::{Deserialize, Serialize};

use crate::error::RuleError;
use crate::explanation::Explanation;
use crate::mistake::Mistake;
use crate::rule_set::RuleSet;

/// The argument that makes a program evaluate rules.
const ARGUMENT: &str = "evaluate-own-rules";
/// The memory limit of the process, in bytes of address space. The program itself needs a part of it.
const MAX_MEMORY: u64 = 256 * 1024 * 1024;
/// The largest input and output, in bytes.
const MESSAGE_LIMIT: u64 = 4 * 1024 * 1024;
/// The process is killed after this time. On a working machine it reaches the limits on steps and memory long before.
const TIMEOUT: Duration = Duration::from_secs(20);

/// The first line of the request to the process. The input follows it as it is.
#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct EvaluationRequest {
    set: RuleSet,
    rules: CustomRules,
    /// Without an input, the rules are only read.
    has_input: bool,
    /// Whether to leave out what only the author of a reviewer's rules needs.
    only_accepted: bool,
}

/// A rule engine that starts a process for each evaluation.
#[derive(Debug, Clone)]
pub struct Sandbox {
    /// `None` if the system cannot determine the path of this program. The engine then never returns a result.
    program: Option<PathBuf>,
}

impl Sandbox {
    /// Starts the current program again. It must call [`serve`] first of all.
    pub fn of_this_program() -> Self {
        Self { program: std::env::current_exe().ok() }
    }

    /// Starts `program`. It must call [`serve`] first of all.
    pub const fn of(program: PathBuf) -> Self {
        Self { program: Some(program) }
    }

    /// Reads the rules, and evaluates them if there is an `input`. The explanation is for the author of the rules.
    ///
    /// # Errors
    /// The process ended without a response, for example because the rules need too much memory.
    pub fn explain(&self, rules: &CustomRules, input: Option<&[u8]>) -> io::Result<Explanation> {
        self.explain_set(RuleSet::Deny, rules, input)
    }

    /// The same for the rules of a reviewer.
    pub fn explain_review(&self, rules: &CustomRules, input: Option<&[u8]>) -> io::Result<Explanation> {
        self.explain_set(RuleSet::Accept, rules, input)
    }

    fn explain_set(&self, set: RuleSet, rules: &CustomRules, input: Option<&[u8]>) -> io::Result<Explanation> {
        self.run(
            &EvaluationRequest { set, rules: rules.clone(), has_input: input.is_some(), only_accepted: false },
            input,
        )
    }

    fn run(&self, request: &EvaluationRequest, input: Option<&[u8]>) -> io::Result<Explanation> {
        let program = self
            .program
            .as_ref()
            .ok_or_else(|| io::Error::other("the path of the running binary cannot be determined"))?;
        let mut child = Command::new(program)
            .arg(ARGUMENT)
            .env_clear()
            // The allocator of `plangate-review` would reserve 1 GiB before the process can limit its memory.
            .env("MIMALLOC_ARENA_RESERVE", "32MiB")
            // The kernel would clear huge pages of which this short process uses little.
            .env("MIMALLOC_ALLOW_THP", "0")
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::null())
            .spawn()?;
        let response = exchange(&mut child, request, input.unwrap_or_default());
        // Always kill the process, so that none is left behind.
        let _ = child.kill();
        let status = child.wait()?;
        let bytes = response?;
        if bytes.is_empty() {
            return Err(io::Error::other(format!(
                "the process that evaluates the Rego rules exited without a result ({status})"
            )));
        }
        Ok(serde_json::from_slice(&bytes)?)
    }
}

/// Sends the request and returns the response, unless the timeout expires.
fn exchange(child: &mut Child, request: &EvaluationRequest, document: &[u8]) -> io::Result<Vec<u8>> {
    let mut bytes = serde_json::to_vec(request)?;
    bytes.push(b'\n');
    let (Some(mut input), Some(output)) = (child.stdin.take(), child.stdout.take()) else {
        return Err(io::Error::other("the process that evaluates the Rego rules has no standard input or output"));
    };
    let (sender, receiver) = mpsc::channel();
    // A second thread reads the output while this one writes the input. It ends with the process, because the stream
    // then ends.
    thread::spawn(move || {
        let mut response = Vec::new();
        let read = output.take(MESSAGE_LIMIT).read_to_end(&mut response).map(|_| response);
        // The receiver is gone if the timeout expired.
        let _ = sender.send(read);
    });
    input.write_all(&bytes)?;
    input.write_all(document)?;
    drop(input);
    receiver.recv_timeout(TIMEOUT).map_err(io::Error::other)?
}

impl RuleEngine for Sandbox {
    fn evaluate(&self, rules: &CustomRules, input: &[u8]) -> Option<RuleResult> {
        Some(self.explain(rules, Some(input)).ok()?.result())
    }
}

impl AcceptanceEngine for Sandbox {
    fn accepted(&self, rules: &CustomRules, input: &[u8]) -> Option<Vec<Acceptance>> {
        let input = Some(input).filter(|input| input.len() as u64 <= MESSAGE_LIMIT)?;
        let request =
            EvaluationRequest { set: RuleSet::Accept, rules: rules.clone(), has_input: true, only_accepted: true };
        self.run(&request, Some(input)).ok()?.accepted
    }
}

/// The [`Sandbox`] of this program, which also keeps the messages and errors of its last evaluation.
#[derive(Debug, Default)]
pub struct ExplainingEngine(Mutex<Explanation>);

impl ExplainingEngine {
    pub fn into_explanation(self) -> Explanation {
        self.0.into_inner().unwrap_or_else(PoisonError::into_inner)
    }
}

impl RuleEngine for ExplainingEngine {
    fn evaluate(&self, rules: &CustomRules, input: &[u8]) -> Option<RuleResult> {
        let explanation = Sandbox::of_this_program().explain(rules, Some(input)).unwrap_or_else(|_| {
            let message =
                "the custom rules need too much memory or time; see docs/reference/limits.md#policies-and-custom-rules"
                    .to_owned();
            Explanation::failed(Mistake { error: RuleError::Evaluation, place: None, message })
        });
        let result = explanation.result();
        *self.0.lock().unwrap_or_else(PoisonError::into_inner) = explanation;
        Some(result)
    }
}

/// Evaluates rules if the program was started for that purpose, and returns `None` otherwise. Each program with a
/// [`Sandbox`] must call this first of all.
pub fn serve() -> Option<ExitCode> {
    let mut arguments = std::env::args_os().skip(1);
    if arguments.next()? != ARGUMENT || arguments.next().is_some() {
        return None;
    }
    Some(if respond().is_some() { ExitCode::SUCCESS } else { ExitCode::FAILURE })
}

fn respond() -> Option<()> {
    // macOS refuses to limit the address space. The parent's time limit holds there too.
    let memory = (!cfg!(target_os = "macos")).then_some((Resource::As, MAX_MEMORY));
    for (resource, most) in memory.into_iter().chain([(Resource::Core, 0), (Resource::Fsize, 0)]) {
        setrlimit(resource, Rlimit { current: Some(most), maximum: Some(most) }).ok()?;
    }
    let mut bytes = Vec::new();
    if io::stdin().lock().take(MESSAGE_LIMIT + 1).read_to_end(&mut bytes).ok()? as u64 > MESSAGE_LIMIT {
        return None;
    }
    let (first_line, input) = bytes.split_at(bytes.iter().position(|byte| *byte == b'\n')?);
    let request: EvaluationRequest = serde_json::from_slice(first_line).ok()?;
    let explanation = match request.has_input.then_some(input) {
        Some(input) if request.only_accepted => Explanation::only_accepted(&request.rules, input),
        input => Explanation::new(&request.rules, request.set, input),
    };
    io::stdout().lock().write_all(&serde_json::to_vec(&explanation).ok()?).ok()
}
