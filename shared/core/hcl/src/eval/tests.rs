//! Differential tests: the engine's result for each generated expression must be one of the evaluator's alternatives.

mod exact;
mod generator;

use std::cell::Cell;
use std::collections::BTreeSet;
use std::io::Write as _;
use std::process::{Command, Stdio};

use serde_json::{Value as Json, json};

use self::generator::{ExpressionGenerator, FUNCTIONS, VARIABLES};
use super::functions::Concatenation;
use super::origin::ValueOrigin;
use super::scope::{EvalContext, EvalLimits, EvalScope, ReferencePrefix, ResolvedPrefix};
use super::string::{Gap, StringPart};
use super::value::{AbstractValue, ValueShape};
use crate::parser::parse;
use crate::syntax::Expression;

/// The fallback that `try` returns when the engine fails.
const FAILED: &str = "the engine failed";

/// Resolves the typed variables, and leaves `local` unknown. `secret` is a known string with an origin. `UNROLL`
/// selects between the two kinds of limits that callers use.
#[derive(Clone)]
struct TestContext<'a, const UNROLL: bool>(&'a Cell<usize>);

impl<const UNROLL: bool> EvalContext for TestContext<'_, UNROLL> {
    const LIMITS: EvalLimits = EvalLimits {
        max_nesting_levels: 96,
        max_loop_iterations: if UNROLL { 256 } else { 0 },
        concatenation: Concatenation { max_bytes: 2048, keeps_alternatives: !UNROLL },
    };

    fn depth(&self) -> &Cell<usize> {
        self.0
    }

    fn resolve(&self, reference: &ReferencePrefix<'_>) -> ResolvedPrefix {
        let scope = EvalScope::new(self.clone());
        let value = match (reference.name, reference.keys) {
            ("var", [name, ..]) => {
                let (_, kind, default) = VARIABLES.iter().find(|(own, ..)| own == name).unwrap();
                let value =
                    scope.convert_to_type(&scope.evaluate(&parse_expression(default)), Some(&parse_expression(kind)));
                return ResolvedPrefix { value, used_keys: 1 };
            }
            ("secret", _) => {
                AbstractValue::from_string("sesame").with_origins([ValueOrigin::Environment("SECRET".to_owned())])
            }
            _ => AbstractValue::unknown(),
        };
        ResolvedPrefix { value, used_keys: 0 }
    }
}

fn parse_expression(expression: &str) -> Expression {
    let body = parse(format!("a = {expression}").as_bytes()).unwrap_or_else(|error| panic!("{expression}: {error}"));
    body.value("a").unwrap().clone()
}

fn evaluate<const UNROLL: bool>(expression: &str) -> AbstractValue {
    EvalScope::new(TestContext::<UNROLL>(&Cell::new(0))).evaluate(&parse_expression(expression))
}

/// `PLANGATE_ENGINE`, else `tofu`, else `terraform`.
fn find_engine() -> String {
    let works = |program: &&str| Command::new(program).arg("version").output().is_ok();
    let on_path = || ["tofu", "terraform"].into_iter().find(works).expect("this test needs `tofu` or `terraform`");
    std::env::var("PLANGATE_ENGINE").unwrap_or_else(|_| on_path().to_owned())
}

/// Evaluates all expressions in one `console` run. `None` is unknown to the engine, as `format("%d", null)` is to some
/// versions.
fn evaluate_with_engine(expressions: &[String]) -> Vec<Option<Json>> {
    let directory = tempfile::tempdir().unwrap();
    let mut configuration = generator::LOCALS.to_owned();
    for (name, kind, default) in VARIABLES {
        configuration += &format!("variable \"{name}\" {{\n type = {kind}\n default = {default}\n}}\n");
    }
    configuration += "locals {\n results = [\n";
    for expression in expressions {
        configuration += &format!("try(jsonencode({expression}), jsonencode(\"{FAILED}\")),\n");
    }
    configuration += "]\n}\n";
    std::fs::write(directory.path().join("main.tf"), configuration).unwrap();

    let mut command = Command::new(find_engine());
    command.args(["console", "-no-color"]).current_dir(&directory).env_clear();
    command.env("PATH", std::env::var_os("PATH").unwrap()).env("HOME", directory.path()).env("CHECKPOINT_DISABLE", "1");
    let mut console = command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();

    // Only ASCII passes the quoting of the console, and its normalization, unchanged.
    let input = "[for result in local.results : urlencode(result)]\n";
    console.stdin.take().unwrap().write_all(input.as_bytes()).unwrap();
    let output = console.wait_with_output().unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));

    let stdout = String::from_utf8(output.stdout).unwrap();
    // Warnings come before the list, which has a line for each item.
    let lines = stdout.lines().skip_while(|line| *line != "[").filter(|line| line.starts_with(' '));
    let decoded = |line: &str| Some(decode_url_json(line.strip_prefix("  \"")?.strip_suffix("\",")?));
    let results: Vec<Option<Json>> = lines.map(decoded).collect();

    assert!(results.iter().flatten().count() * 100 > expressions.len() * 98);
    assert_eq!(results.len(), expressions.len());
    results
}

fn decode_url_json(encoded: &str) -> Json {
    let encoded = encoded.replace('+', " ");
    let mut pieces = encoded.split('%');
    let mut bytes = pieces.next().unwrap().as_bytes().to_vec();
    for piece in pieces {
        bytes.push(u8::from_str_radix(&piece[..2], 16).unwrap());
        bytes.extend(piece[2..].bytes());
    }
    serde_json::from_slice(&bytes).unwrap_or_else(|_| panic!("{encoded}"))
}

/// Whether `actual` is one of the alternatives.
fn covers(value: &AbstractValue, actual: &Json) -> bool {
    value.shapes().iter().any(|shape| match (shape, actual) {
        (ValueShape::Unknown(_), _) | (ValueShape::Null, Json::Null) => true,
        (ValueShape::Bool(flag), Json::Bool(actual)) => flag == actual,
        (ValueShape::Number(number), Json::Number(actual)) => number.as_str() == actual.to_string(),
        (ValueShape::String(text), Json::String(actual)) => string_covers(text.parts(), actual),
        (ValueShape::Tuple(items), Json::Array(actual)) => {
            items.len() == actual.len() && items.iter().zip(actual).all(|(item, actual)| covers(item, actual))
        }
        (ValueShape::Set { is_single: true, .. }, Json::Array(actual)) if actual.len() != 1 => false,
        (ValueShape::List(item) | ValueShape::Set { item, .. }, Json::Array(actual)) => {
            actual.iter().all(|actual| covers(item, actual))
        }
        (ValueShape::Object(object), Json::Object(actual)) => {
            let mut names = object.entries().filter_map(|(key, _)| key.as_exact().map(str::to_owned));
            names.all(|name| actual.contains_key(&name) || !object.is_certain_to_have(&name))
                && actual.iter().all(|(name, actual)| covers(&object.field(name), actual))
        }
        _ => false,
    })
}

fn string_covers(parts: &[StringPart], actual: &str) -> bool {
    match parts {
        [] => actual.is_empty(),
        [StringPart::Known(known), rest @ ..] => {
            actual.strip_prefix(known.as_str()).is_some_and(|actual| string_covers(rest, actual))
        }
        [StringPart::Gap(_), rest @ ..] => {
            (0..=actual.len()).filter_map(|at| actual.get(at..)).any(|actual| string_covers(rest, actual))
        }
    }
}

#[test]
fn the_evaluator_covers_every_result_of_the_engine() {
    let seeds = if std::env::var_os("PLANGATE_DEEP").is_some() { 40 } else { 2 };
    let mut mismatches = Vec::new();
    let mut tested_functions = BTreeSet::new();
    let mut all = 0;
    let mut succeeded = 0;
    let mut known = 0;
    let mut partly_known = 0;

    for seed in 0..seeds {
        let mut generator = ExpressionGenerator::new(seed);
        let mut expressions = if seed == 0 { generator.pairs() } else { Vec::new() };
        expressions.extend((0..2500).map(|_| generator.expression()));
        for (expression, actual) in expressions.iter().zip(evaluate_with_engine(&expressions)) {
            let Some(actual) = actual else { continue };
            // Wrapping the expression in `try` also checks that the evaluator predicts failures.
            let guarded = format!("try({expression}, \"{FAILED}\")");
            if !covers(&evaluate::<true>(&guarded), &actual) || !covers(&evaluate::<false>(&guarded), &actual) {
                mismatches.push(format!("{expression} is {actual}"));
            }

            all += 1;
            if actual == FAILED {
                continue;
            }
            succeeded += 1;
            tested_functions.extend(FUNCTIONS.iter().filter(|name| expression.starts_with(&format!("{name}("))));
            let value = evaluate::<true>(expression);
            if let Some(json) = value.to_json() {
                known += 1;
                if json != actual {
                    mismatches.push(format!("{expression} is {actual}, not {json}"));
                }
            } else if value.to_partial_string().parts().len() > 1 {
                partly_known += 1;
            }
        }
    }

    println!("{all} expressions, {succeeded} with a result, {known} known, {partly_known} partly known texts");
    mismatches.sort_by_key(String::len);
    assert!(
        mismatches.is_empty(),
        "{} are wrong:\n{}",
        mismatches.len(),
        mismatches[..mismatches.len().min(30)].join("\n")
    );
    assert!(succeeded * 2 > all && known * 5 > succeeded * 2 && partly_known * 100 > succeeded);
    assert_eq!(tested_functions, BTreeSet::from_iter(&FUNCTIONS));
}

#[test]
fn a_control_character_is_a_letter_like_any_other() {
    assert_eq!(evaluate::<true>(r#""a\u0000${"\u0001"}""#).to_json(), Some(json!("a\u{0}\u{1}")));
}

#[test]
fn a_text_keeps_its_known_parts() {
    let text = evaluate::<true>(r#"format("%s/%s.yaml", "envs", "${local.a}-${md5("a")}")"#).to_partial_string();
    let known = |text: &str| StringPart::Known(text.to_owned());
    let expected =
        [known("envs/"), StringPart::Gap(Gap::Anything), known("-"), StringPart::Gap(Gap::NoParent), known(".yaml")];
    assert_eq!(text.parts(), expected);
}

#[test]
fn a_result_has_the_origin_of_all_that_can_decide_it() {
    for expression in [
        r#"merge({ a = secret }, local.flag ? { a = 1 } : {}).a"#,
        r#"merge({ a = 1 }, { (local.a) = secret }).a"#,
        r#"merge([for item in local.list : { a = secret }]...).a"#,
        r#"{ a = 1 }[secret]"#,
        r#"[secret, 1][local.number]"#,
        r#"(local.flag ? [secret, 1] : [1, 1])[1]"#,
        r#"(true ? { a = 1 } : { a = secret }).a"#,
        r#"(true ? {} : { a = secret }).a"#,
        r#"[for item in [1] : item if secret == "b"]"#,
        r#"[for key, item in { (secret) = 1 } : key][0]"#,
        r#"[{ a = secret }][*].a"#,
        r#"lookup({ a = 1 }, "a", secret)"#,
        r#"lookup({}, secret, 1)"#,
        r#"try(1, secret)"#,
        r#"try({}[secret], 1)"#,
        r#"false && secret == "a""#,
        r#"coalesce("a", secret)"#,
        r#"concat([], [secret])[0]"#,
        r#""%{ if secret == "b" }a%{ endif }""#,
    ] {
        assert!(!evaluate::<true>(expression).all_origins().is_empty(), "{expression}");
    }
    for expression in ["merge({ a = secret }, { a = 1 }).a", "(local.flag ? { a = secret, b = 1 } : { b = 2 }).b"] {
        assert!(evaluate::<true>(expression).all_origins().is_empty(), "{expression}");
    }
}

/// Neither value of the secret equals another text, so two results differ only if they are made of it.
#[test]
fn a_result_that_is_made_of_a_secret_has_its_origin() {
    let mut generator = ExpressionGenerator::new(7);
    let all = std::iter::repeat_with(|| generator.expression());
    let expressions: Vec<String> = all.filter(|expression| expression.contains("local.a")).take(1000).collect();
    let results = |text: &str| {
        evaluate_with_engine(&Vec::from_iter(expressions.iter().map(|expression| expression.replace("local.a", text))))
    };

    let mut changed = 0;
    for ((expression, one), other) in expressions.iter().zip(results("\"sesame\"")).zip(results("\"so/long\"")) {
        let (Some(one), Some(other)) = (one, other) else { continue };
        if one != other && one != FAILED && other != FAILED {
            changed += 1;
            let value = evaluate::<true>(&expression.replace("local.a", "secret"));
            assert!(!value.all_origins().is_empty(), "{expression}: {one}, {other}");
        }
    }
    assert!(changed > 100, "{changed}");
}

#[test]
fn values_that_share_their_parts_take_no_exponential_time() {
    let depth = Cell::new(0);
    for doubled in ["[a, a]", "concat(a, a)", "local.flag ? { b = a, c = a } : { b = a }", "\"${a}${a}\""] {
        let mut value = evaluate::<true>(if doubled.starts_with('"') { "\"a\"" } else { "[1]" });
        for _ in 0..200 {
            value = EvalScope::new(TestContext::<true>(&depth))
                .with_bindings([("a".to_owned(), value)])
                .evaluate(&parse_expression(doubled));
        }
        assert_eq!(value.to_json(), None, "{doubled}");
    }
}
