//! Evaluates rules in this process. The result is deterministic, including the limits: the same modules and input
//! always give the same result.

use std::cell::Cell;
use std::num::NonZeroU32;
use std::time::Duration;

use plangate_auto_approval::rules::Acceptance;
use plangate_guardrails::Denial;
use plangate_policy::CustomRules;
use regorus::unstable::{Module, Ref, Rule};
use regorus::utils::limits::{ExecutionTimerConfig, TimeSource, set_time_source};
use regorus::{Engine, Value};

use crate::error::RuleError;
use crate::fields::MissingFields;
use crate::mistake::Mistake;
use crate::rule_set::RuleSet;
use crate::{fields, nesting};

/// How often the engine may read the clock. With [`CHECK_INTERVAL`] this limits an evaluation to five million steps.
const MAX_READINGS: u64 = 5_000;
/// The number of steps between two readings.
const CHECK_INTERVAL: NonZeroU32 = NonZeroU32::new(1_000).unwrap();
/// The magic key by which `serde_json` represents a number. An object with this key in the input could be read as a
/// number.
const NUMBER_KEY: &[u8] = b"$serde_json::private";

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

/// A member of `deny`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Member {
    /// What a finding contains.
    pub denial: Denial,
    /// The text of the member. Only the author of the rules sees it, because it may contain values.
    pub text: Option<String>,
}

/// Rules that the engine has read.
#[derive(Clone)]
pub(crate) struct Rules {
    engine: Engine,
    set: RuleSet,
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
        let limit = Duration::from_nanos(MAX_READINGS);
        engine.set_execution_timer_config(ExecutionTimerConfig { limit, check_interval: CHECK_INTERVAL });
        engine.set_strict_builtin_errors(true);
        for (name, text) in &rules.modules {
            // Editors on Windows save a byte order mark.
            let text = text.trim_start_matches('\u{feff}').to_owned();
            if let Some(line) = nesting::too_deep(&text) {
                let message = format!("brackets are nested more than {} levels deep", nesting::MAX_NESTING);
                return Err(Mistake { error: RuleError::Module, place: Some((name.clone(), line)), message });
            }
            let read = engine.add_policy(name.clone(), text);
            read.map_err(|error| Mistake::of_engine(RuleError::Module, &error.to_string()))?;
        }
        Ok(Self { engine, set })
    }

    /// The fields that the rules name and no input has.
    pub(crate) fn missing_fields(&mut self) -> MissingFields {
        MissingFields::of(self.engine.get_modules(), self.set)
    }

    /// Why the rules have no result for any input, if that is certain.
    pub(crate) fn mistake(&mut self) -> Option<Mistake> {
        let set = self.set;
        let modules = self.engine.get_modules();
        (!has_set(modules, set)).then(|| Mistake::without_set(modules, set))
    }

    /// Evaluates the rules for `input`, a JSON text, and returns the members of `deny`.
    ///
    /// # Errors
    /// There is no result. The guardrails then find the plan ineligible.
    pub(crate) fn evaluate(self, input: &[u8]) -> Result<Vec<Member>, Mistake> {
        Ok(self.elements(input)?.iter().map(member).collect())
    }

    /// Evaluates the rules for `input`, a JSON text, and returns the members of `accept`.
    ///
    /// # Errors
    /// There is no result. The reviewer then asks a person.
    pub(crate) fn accepted(self, input: &[u8]) -> Result<Vec<Acceptance>, Mistake> {
        Ok(self.elements(input)?.iter().map(acceptance).collect())
    }

    fn elements(mut self, input: &[u8]) -> Result<Vec<Value>, Mistake> {
        let invalid = || Mistake { error: RuleError::Input, place: None, message: RuleError::Input.to_string() };
        let input = std::str::from_utf8(input).map_err(|_| invalid())?;
        if input.as_bytes().windows(NUMBER_KEY.len()).any(|window| window == NUMBER_KEY) {
            return Err(invalid());
        }
        self.engine.set_input_json(input).map_err(|_| invalid())?;
        let answer = self.engine.eval_rule(self.set.path().to_owned()).map_err(|error| {
            // The engine has no error type for a missing rule.
            match error.to_string().as_str() {
                "not a valid rule path" => Mistake::without_set(self.engine.get_modules(), self.set),
                text => Mistake::of_engine(RuleError::Evaluation, text),
            }
        })?;
        match answer {
            Value::Set(elements) => Ok(elements.iter().cloned().collect()),
            Value::Array(elements) => Ok(elements.iter().cloned().collect()),
            _ => Err(Mistake {
                error: RuleError::Undefined,
                place: None,
                message: format!("`{0}` is not a set; write `{0} contains x if {{ ... }}`", self.set.name()),
            }),
        }
    }
}

fn has_set(modules: &[Ref<Module>], set: RuleSet) -> bool {
    let is_set = |rule: &Ref<Rule>| fields::rule_name(rule) == Some(set.name());
    modules.iter().any(|module| fields::package(module) == "main" && module.policy.iter().any(is_set))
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

/// Converts one element of `deny`: a string, or an object with `id`, `address` and `msg`.
fn member(element: &Value) -> Member {
    let denial =
        Denial { rule: text(element, "id").unwrap_or_else(|| "deny".to_owned()), address: text(element, "address") };
    Member { denial, text: element.as_string().ok().map(|text| text.to_string()).or_else(|| text(element, "msg")) }
}

#[cfg(test)]
mod tests {
    use super::*;

    const INPUT: &str = r#"{"resource_changes":[{"address":"a.b","type":"a","change":{"after":{"size":3,"big":12345678901234567890}}}]}"#;

    fn run(module: &str) -> Result<Vec<Denial>, RuleError> {
        evaluate(&format!("package main\nimport rego.v1\n{module}"), INPUT)
    }

    fn members(module: &str, input: &str) -> Result<Vec<Member>, Mistake> {
        let rules = CustomRules { modules: [("own.rego".to_owned(), module.to_owned())].into() };
        Rules::read(&rules, RuleSet::Deny)?.evaluate(input.as_bytes())
    }

    fn evaluate(module: &str, input: &str) -> Result<Vec<Denial>, RuleError> {
        let members = members(module, input);
        members.map_err(|mistake| mistake.error).map(|members| members.into_iter().map(|each| each.denial).collect())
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
