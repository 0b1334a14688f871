//! Evaluates rules in this process. The result is deterministic, including the limits: the same modules and input
//! always give the same result.

use std::cell::Cell;
use std::collections::BTreeSet;
use std::num::NonZeroU32;
use std::time::Duration;

use plangate_auto_approval::rules::Acceptance;
use plangate_base::display::truncate;
use plangate_policy::{CustomRules, UNNAMED_RULE, is_valid_id};
use regorus::utils::limits::{ExecutionTimerConfig, TimeSource, set_time_source};
use regorus::{Engine, Value};
use serde::{Deserialize, Serialize};

use crate::defects::Diagnostics;
use crate::error::RuleError;
use crate::fields::MissingFields;
use crate::graph::{EntryPoint, RuleGraph};
use crate::mistake::Mistake;
use crate::rule_set::RuleSet;
use crate::{functions, nesting};

/// How often the engine may read the clock. With [`CHECK_INTERVAL`] this limits an evaluation to five million steps.
const MAX_READINGS: u64 = 5_000;
/// The number of steps between two readings.
const CHECK_INTERVAL: NonZeroU32 = NonZeroU32::new(1_000).unwrap();
/// The magic key by which `serde_json` represents a number. An object with this key in the input could be read as a
/// number.
const NUMBER_KEY: &[u8] = b"$serde_json::private";
/// The most members of a set that keep their message, and the most characters of each.
const MAX_MESSAGES: usize = 100;
const MAX_MESSAGE_CHARS: usize = 500;

thread_local! {
    static READINGS: Cell<u64> = const { Cell::new(0) };
}

/// A clock that advances by one with each reading. The engine can only limit time, so this turns its time limit into a
/// limit on steps.
struct StepClock;

impl TimeSource for StepClock {
    fn now(&self) -> Option<Duration> {
        READINGS.with(|readings| {
            readings.set(readings.get().saturating_add(1));
            Some(Duration::from_nanos(readings.get()))
        })
    }
}

/// A member of a set such as `deny` or `warn`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Member {
    /// Its `id`, or else the name of the set.
    pub rule: String,
    pub address: Option<String>,
    /// It can quote the input.
    pub message: Option<String>,
}

/// Rules that the engine has read.
#[derive(Clone)]
pub(crate) struct Rules {
    engine: Engine,
    set: RuleSet,
    pub entry_points: BTreeSet<EntryPoint>,
    pub diagnostics: Diagnostics,
    /// All sets share one limit on steps.
    readings_left: u64,
}

impl Rules {
    /// Reads the modules.
    ///
    /// # Errors
    /// A module is not valid Rego.
    pub(crate) fn read(rules: &CustomRules, set: RuleSet) -> Result<Self, Mistake> {
        // This sets the clock for the whole process. Later calls find the same clock, so their error is ignored.
        let _ = set_time_source(&StepClock);
        let mut engine = Engine::new();
        functions::add_to(&mut engine).map_err(|error| Mistake::of_engine(RuleError::Module, &error.to_string()))?;
        engine.set_strict_builtin_errors(true);
        for (name, text) in &rules.modules {
            // A stored policy can have a byte order mark, because the API takes its text as it is.
            let text = text.trim_start_matches('\u{feff}').to_owned();
            if let Some(line) = nesting::too_deep(&text) {
                let message = format!("brackets are nested more than {} levels deep", nesting::MAX_NESTING);
                return Err(Mistake { error: RuleError::Module, place: Some((name.clone(), line)), message });
            }
            let read = engine.add_policy(name.clone(), text);
            read.map_err(|error| Mistake::of_engine(RuleError::Module, &error.to_string()))?;
        }

        let modules = engine.get_modules();
        let graph = RuleGraph::new(modules, set);
        let diagnostics = Diagnostics::new(modules, &graph, set);
        let entry_points = graph.entry_points;
        Ok(Self { engine, set, entry_points, diagnostics, readings_left: MAX_READINGS })
    }

    /// The fields that the rules name and no input has.
    pub(crate) fn missing_fields(&mut self) -> MissingFields {
        MissingFields::of_set(self.engine.get_modules(), self.set, ("main", self.set.name()))
    }

    /// Why the rules have no result for any input, if that is certain.
    pub(crate) fn mistake(&mut self) -> Option<Mistake> {
        self.entry_points.is_empty().then(|| Mistake::without_set(self.engine.get_modules(), self.set))
    }

    /// Evaluates one set of a policy, after [`Self::set_input`].
    ///
    /// # Errors
    /// There is no result. The guardrails then find the plan ineligible.
    pub(crate) fn members(&mut self, entry: &EntryPoint) -> Result<Vec<Member>, Mistake> {
        let mut members = Vec::from_iter(self.elements(entry)?.iter().map(|element| member(&entry.name, element)));
        // The first message of each id is kept too.
        let mut ids = BTreeSet::new();
        for (position, member) in members.iter_mut().enumerate() {
            let is_first = ids.len() < MAX_MESSAGES && ids.insert(member.rule.clone());
            if position >= MAX_MESSAGES && !is_first {
                member.message = None;
            }
        }
        Ok(members)
    }

    /// Evaluates the rules for `input`, a JSON text, and returns the members of `accept`.
    ///
    /// # Errors
    /// There is no result. The reviewer then asks a person.
    pub(crate) fn accepted(&mut self, input: &[u8]) -> Result<Vec<Acceptance>, Mistake> {
        // A defect can make a rule accept more, as in `not data.blocked[type]`.
        if let Some(defect) = self.diagnostics.defects.first() {
            return Err(Mistake { error: RuleError::Module, place: None, message: defect.to_string() });
        }
        self.set_input(input)?;
        let entry = EntryPoint { name: self.set.name().to_owned(), is_read: false };
        Ok(self.elements(&entry)?.iter().map(acceptance).collect())
    }

    pub(crate) fn set_input(&mut self, input: &[u8]) -> Result<(), Mistake> {
        let invalid = || Mistake { error: RuleError::Input, place: None, message: RuleError::Input.to_string() };
        let input = std::str::from_utf8(input).map_err(|_| invalid())?;
        if input.as_bytes().windows(NUMBER_KEY.len()).any(|window| window == NUMBER_KEY) {
            return Err(invalid());
        }
        self.engine.set_input_json(input).map_err(|_| invalid())
    }

    fn elements(&mut self, EntryPoint { name, is_read }: &EntryPoint) -> Result<Vec<Value>, Mistake> {
        // An error leaves the engine in the middle of a rule, so each set gets a copy.
        let mut engine = self.engine.clone();
        let limit = Duration::from_nanos(self.readings_left);
        engine.set_execution_timer_config(ExecutionTimerConfig { limit, check_interval: CHECK_INTERVAL });
        let start = READINGS.get();
        let answer = engine.eval_rule(format!("data.main.{name}"));
        self.readings_left = self.readings_left.saturating_sub(READINGS.get().saturating_sub(start));

        let answer = answer.map_err(|error| {
            // The engine has no error type for a missing rule.
            match error.to_string().as_str() {
                "not a valid rule path" => Mistake::without_set(self.engine.get_modules(), self.set),
                text => Mistake::of_engine(RuleError::Evaluation, text),
            }
        })?;
        // The copy has analyzed the modules, which the next set need not repeat.
        self.engine = engine;

        match answer {
            Value::Set(elements) => Ok(elements.iter().cloned().collect()),
            Value::Array(elements) => Ok(elements.iter().cloned().collect()),
            Value::Undefined if name != self.set.name() => Ok(Vec::new()),
            _ if *is_read => Ok(Vec::new()),
            _ => Err(Mistake {
                error: RuleError::Undefined,
                place: None,
                message: format!("`{name}` is not a set; write `{name} contains x if {{ ... }}`"),
            }),
        }
    }
}

/// The text in a field of an object.
fn text(element: &Value, key: &str) -> Option<String> {
    Some(element.as_object().ok()?.get(&Value::from(key))?.as_string().ok()?.to_string())
}

/// Converts one element of `accept`. A field that is no text is an empty one, which names nothing.
fn acceptance(element: &Value) -> Acceptance {
    let field = |key: &str| {
        let value = element.as_object().ok()?.get(&Value::from(key))?;
        Some(value.as_string().map(|text| text.to_string()).unwrap_or_default())
    };
    Acceptance {
        rule: field("rule"),
        address: field("address"),
        path: field("path"),
        output: field("output"),
        revision: field("revision"),
    }
}

/// Converts one element of a policy's set: a string, or an object with `id`, `address` and `msg`.
fn member(set: &str, element: &Value) -> Member {
    let id = text(element, "id").into_iter().chain([set.to_owned()]).find(|id| is_valid_id(id));
    let message = element.as_string().ok().map(|text| text.to_string()).or_else(|| text(element, "msg"));
    Member {
        rule: id.unwrap_or_else(|| UNNAMED_RULE.to_owned()),
        address: text(element, "address"),
        message: message.map(|message| truncate(&message, MAX_MESSAGE_CHARS)),
    }
}

#[cfg(test)]
mod tests {
    use plangate_policy_checks::Denial;

    use super::*;

    const INPUT: &str = r#"{"resource_changes":[{"address":"a.b","type":"a","change":{"after":{"size":3,"big":12345678901234567890}}}]}"#;

    fn run(module: &str) -> Result<Vec<Denial>, RuleError> {
        evaluate(&format!("package main\nimport rego.v1\n{module}"), INPUT)
    }

    fn members(module: &str, input: &str) -> Result<Vec<Member>, Mistake> {
        let rules = CustomRules { modules: [("own.rego".to_owned(), module.to_owned())].into() };
        let mut rules = Rules::read(&rules, RuleSet::Deny)?;
        rules.mistake().map_or(Ok(()), Err)?;
        rules.set_input(input.as_bytes())?;
        let sets: Result<Vec<_>, _> = rules.entry_points.clone().iter().map(|entry| rules.members(entry)).collect();
        Ok(sets?.concat())
    }

    fn evaluate(module: &str, input: &str) -> Result<Vec<Denial>, RuleError> {
        let members = members(module, input);
        members
            .map_err(|mistake| mistake.error)
            .map(|members| members.into_iter().map(|Member { rule, address, .. }| Denial { rule, address }).collect())
    }

    #[test]
    fn a_denial_has_the_id_and_the_address_and_not_the_message() {
        let plain = run(
            r#"deny contains msg if { some r in input.resource_changes; r.change.after.size > 2; msg := sprintf("%s is %d", [r.address, r.change.after.size]) }"#,
        );
        assert_eq!(plain, Ok(vec![Denial { rule: "deny".to_owned(), address: None }]));
        let with_id = run(
            r#"deny contains {"id": "size", "msg": "too large", "address": r.address} if { some r in input.resource_changes; r.change.after.size > 2 }"#,
        );
        assert_eq!(with_id, Ok(vec![Denial { rule: "size".to_owned(), address: Some("a.b".to_owned()) }]));
        assert_eq!(
            run("deny contains msg if { input.resource_changes[0].change.after.size > 3; msg := 1 }"),
            Ok(Vec::new())
        );
        assert_eq!(
            run("deny contains 1 if { input.resource_changes[0].change.after.big != 12345678901234567890 }"),
            Ok(Vec::new())
        );
    }

    #[test]
    fn rules_without_a_result_are_an_error() {
        assert_eq!(run("allow := true"), Err(RuleError::Undefined));
        assert_eq!(run("deny if { 1 == 2 }"), Err(RuleError::Undefined), "not defined for this input");
        assert_eq!(run("deny := true"), Err(RuleError::Undefined), "no set");
        assert_eq!(run("deny contains 1 if { to_number(\"x\") == 1 }"), Err(RuleError::Evaluation));
        assert_eq!(run("deny contains"), Err(RuleError::Module));
        let never = "package main\ndeny contains 1 if false";
        assert_eq!(evaluate(never, r#"{"a":{"$serde_json::private::Number":"7"}}"#), Err(RuleError::Input));
        assert_eq!(evaluate(never, "{"), Err(RuleError::Input));
        assert_eq!(evaluate(never, "{}"), Ok(Vec::new()));
        assert_eq!(evaluate(&format!("\u{feff}{}", never.replace('\n', "\r\n")), "{}"), Ok(Vec::new()));
    }

    #[test]
    fn there_is_no_network_no_time_and_no_randomness() {
        for call in [
            "http.send({})",
            "time.now_ns()",
            "rand.intn(\"a\", 5)",
            "opa.runtime()",
            "uuid.rfc4122(\"a\")",
            "net.lookup_ip_addr(\"a\")",
        ] {
            assert!(run(&format!("deny contains x if {{ x := {call} }}")).is_err(), "{call}");
        }
    }

    #[test]
    fn all_sets_share_the_step_limit() {
        let module = "package main\ndeny contains 1 if { some a in numbers.range(1, 2000); a < 0 }";
        let rules = CustomRules { modules: [("own.rego".to_owned(), module.to_owned())].into() };
        let mut rules = Rules { readings_left: 100, ..Rules::read(&rules, RuleSet::Deny).unwrap() };
        let entry = rules.entry_points.first().unwrap().clone();
        let passed = (0..100).filter(|_| rules.members(&entry).is_ok()).count();
        assert!((1..50).contains(&passed), "{passed}");
    }

    #[test]
    fn the_step_limit_is_deterministic() {
        let products = |n: u32| {
            let module = format!(
                "package main\ndeny contains 1 if {{ some a in numbers.range(1, {n}); some b in numbers.range(1, {n}); a * b == -1 }}"
            );
            members(&module, INPUT).map(|members| members.len()).map_err(|mistake| mistake.message)
        };
        for _ in 0..2 {
            assert_eq!(products(50), Ok(0));
            assert_eq!(products(20_000), Err("the rules exceed the limit of five million evaluation steps".to_owned()));
        }
    }
}
