//! Evaluates rules in a separate process. The program starts itself again, with limited memory, an empty environment
//! and a timeout.

use std::io::{Read, Write};
use std::path::PathBuf;
use std::process::{Child, Command, ExitCode, Stdio};
use std::sync::mpsc;
use std::time::Duration;
use std::{io, thread};

use plangate_auto_approval::rules::{Acceptance, AcceptanceEngine};
use plangate_guardrails::{Denial, RuleEngine, RuleResult};
use plangate_policy::CustomRules;
use rustix::process::{Resource, Rlimit, setrlimit};
use serde::{Deserialize, Serialize};

use crate::evaluate::Rules;
use crate::fields::{MissingField, MissingFields};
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

/// The most texts of members that [`Explanation`] has, and the most characters of each.
const MAX_TEXTS: usize = 100;
const MAX_TEXT_CHARS: usize = 500;

/// The request to the process.
#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct EvaluationRequest {
    set: RuleSet,
    rules: CustomRules,
    /// Without an input, the rules are only read.
    input: Option<String>,
    /// Whether the response may quote the rules and their texts.
    for_author: bool,
}

/// What the process finds out about rules. Texts for people are only included for the author of the rules.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Explanation {
    /// The members of `accept`, for the rules of a reviewer. `None` if there is no result.
    pub accepted: Option<Vec<Acceptance>>,
    /// The id of the rule and the address of each denial. `None` if there is no result.
    pub denials: Option<Vec<(String, Option<String>)>>,
    /// Fields because of which a rule can never match.
    pub never_matching: Vec<MissingField>,
    /// Other fields that no input has.
    pub doubtful: Vec<MissingField>,
    /// Why there is no result.
    pub mistake: Option<Mistake>,
    /// The texts of the members of `deny`.
    pub texts: Vec<String>,
}

impl Explanation {
    /// Whether a member of `deny` is only a text.
    #[must_use]
    pub fn has_bare_texts(&self) -> bool {
        let is_bare = |(rule, address): &(String, Option<String>)| rule == "deny" && address.is_none();
        !self.texts.is_empty() && self.denials.iter().flatten().any(is_bare)
    }

    /// The result for the guardrails.
    #[must_use]
    pub fn result(&self) -> Option<RuleResult> {
        let denial =
            |(rule, address): &(String, Option<String>)| Denial { rule: rule.clone(), address: address.clone() };
        let denials = self.denials.as_ref()?.iter().map(denial).collect();
        Some(RuleResult {
            denials,
            missing_fields: self.never_matching.iter().map(|field| field.name.clone()).collect(),
        })
    }
}

/// A rule engine that starts a process for each evaluation.
#[derive(Debug, Clone)]
pub struct Sandbox {
    /// `None` if the system cannot determine the path of this program. The engine then never returns a result.
    program: Option<PathBuf>,
}

impl Sandbox {
    /// Starts the current program again. It must call [`serve`] first of all.
    #[must_use]
    pub fn of_this_program() -> Self {
        Self { program: std::env::current_exe().ok() }
    }

    /// Starts `program`. It must call [`serve`] first of all.
    #[must_use]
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
    ///
    /// # Errors
    /// As [`Sandbox::explain`].
    pub fn explain_review(&self, rules: &CustomRules, input: Option<&[u8]>) -> io::Result<Explanation> {
        self.explain_set(RuleSet::Accept, rules, input)
    }

    fn explain_set(&self, set: RuleSet, rules: &CustomRules, input: Option<&[u8]>) -> io::Result<Explanation> {
        let input = input.map(|input| String::from_utf8(input.to_vec())).transpose().map_err(io::Error::other)?;
        self.run(&EvaluationRequest { set, rules: rules.clone(), input, for_author: true })
    }

    fn run(&self, request: &EvaluationRequest) -> io::Result<Explanation> {
        let program = self
            .program
            .as_ref()
            .ok_or_else(|| io::Error::other("the path of the running binary cannot be determined"))?;
        let mut child = Command::new(program)
            .arg(ARGUMENT)
            .env_clear()
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::null())
            .spawn()?;
        let response = exchange(&mut child, request);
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
fn exchange(child: &mut Child, request: &EvaluationRequest) -> io::Result<Vec<u8>> {
    let bytes = serde_json::to_vec(request)?;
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
    drop(input);
    receiver.recv_timeout(TIMEOUT).map_err(io::Error::other)?
}

impl RuleEngine for Sandbox {
    fn evaluate(&self, rules: &CustomRules, input: &[u8]) -> Option<RuleResult> {
        let input = Some(String::from_utf8(input.to_vec()).ok()?);
        let request = EvaluationRequest { set: RuleSet::Deny, rules: rules.clone(), input, for_author: false };
        self.run(&request).ok()?.result()
    }
}

impl AcceptanceEngine for Sandbox {
    fn accepted(&self, rules: &CustomRules, input: &[u8]) -> Option<Vec<Acceptance>> {
        let input = Some(String::from_utf8(input.to_vec()).ok()?);
        let request = EvaluationRequest { set: RuleSet::Accept, rules: rules.clone(), input, for_author: false };
        self.run(&request).ok()?.accepted
    }
}

/// Evaluates rules if the program was started for that purpose, and returns `None` otherwise. Each program with a
/// [`Sandbox`] must call this first of all.
#[must_use]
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
    io::stdin().lock().take(MESSAGE_LIMIT).read_to_end(&mut bytes).ok()?;
    let request: EvaluationRequest = serde_json::from_slice(&bytes).ok()?;
    io::stdout().lock().write_all(&serde_json::to_vec(&answer(&request)).ok()?).ok()
}

fn answer(request: &EvaluationRequest) -> Explanation {
    let mut answer = Explanation::default();
    let mut explain = |mistake| answer.mistake = Some(mistake).filter(|_| request.for_author);
    let mut rules = match Rules::read(&request.rules, request.set) {
        Ok(rules) => rules,
        Err(mistake) => {
            explain(mistake);
            return answer;
        }
    };
    let MissingFields { decisive, others } = rules.missing_fields();
    let result = match (request.set, &request.input) {
        (RuleSet::Deny, Some(input)) => rules.evaluate(input.as_bytes()),
        (RuleSet::Accept, Some(input)) => rules.accepted(input.as_bytes()).map(|accepted| {
            answer.accepted = Some(accepted);
            Vec::new()
        }),
        (_, None) => rules.mistake().map_or(Ok(Vec::new()), Err),
    };
    match result {
        Ok(members) => {
            if request.for_author {
                let texts = members.iter().filter_map(|member| member.text.as_deref()).take(MAX_TEXTS);
                answer.texts = texts.map(|text| text.chars().take(MAX_TEXT_CHARS).collect()).collect();
            }
            let denials = members.into_iter().map(|member| (member.denial.rule, member.denial.address));
            answer.denials = Some(denials.collect());
        }
        Err(mistake) => explain(mistake),
    }
    answer.never_matching = decisive;
    if request.for_author {
        answer.doubtful = others;
    }
    answer
}
