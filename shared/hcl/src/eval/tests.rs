//! The engine judges the evaluator: its result for each generated expression is one that the evaluator has foreseen.

mod generator;

use std::cell::Cell;
use std::collections::BTreeSet;
use std::io::Write as _;
use std::process::{Command, Stdio};

use serde_json::{Value as Json, json};

use self::generator::{FUNCTIONS, Generator, VARIABLES};
use super::functions::Concatenation;
use super::origin::ValueOrigin;
use super::scope::{EvalContext, EvalLimits, EvalScope, ReferencePrefix, ResolvedPrefix};
use super::string::{Gap, StringPart};
use super::value::{AbstractValue, ValueShape};
use crate::parser::parse;
use crate::syntax::Expression;

/// What the engine gives in place of an error.
const FAILED: &str = "the engine failed";

/// Knows the typed variables, and nothing of `local`. `secret` is a known text with an origin. The two values of `BY_PASS` have the
/// two kinds of bounds that the users have.
#[derive(Clone)]
struct Names<'a, const BY_PASS: bool>(&'a Cell<usize>);

impl<const BY_PASS: bool> EvalContext for Names<'_, BY_PASS> {
    const LIMITS: EvalLimits = EvalLimits {
        max_nesting_levels: 96,
        max_loop_iterations: if BY_PASS { 256 } else { 0 },
        concatenation: Concatenation { max_bytes: 2048, keeps_alternatives: !BY_PASS },
    };

    fn depth(&self) -> &Cell<usize> {
        self.0
    }

    fn resolve(&self, reference: &ReferencePrefix<'_>) -> ResolvedPrefix {
        let scope = EvalScope::new(self.clone());
        let value = match (reference.name, reference.keys) {
            ("var", [name, ..]) => {
                let (_, kind, default) = VARIABLES.iter().find(|(own, ..)| own == name).unwrap();
                let value = scope.convert_to_type(&scope.evaluate(&parsed(default)), Some(&parsed(kind)));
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

fn parsed(expression: &str) -> Expression {
    let body = parse(format!("a = {expression}").as_bytes()).unwrap_or_else(|error| panic!("{expression}: {error}"));
    body.value("a").unwrap().clone()
}

fn evaluated<const BY_PASS: bool>(expression: &str) -> AbstractValue {
    EvalScope::new(Names::<BY_PASS>(&Cell::new(0))).evaluate(&parsed(expression))
}

/// `PLANGATE_ENGINE`, else `tofu`, else `terraform`.
fn engine() -> String {
    let works = |program: &&str| Command::new(program).arg("version").output().is_ok();
    let on_path = || ["tofu", "terraform"].into_iter().find(works).expect("this test needs `tofu` or `terraform`");
    std::env::var("PLANGATE_ENGINE").unwrap_or_else(|_| on_path().to_owned())
}

/// The results of one `console`. `None` is unknown to the engine, as `format("%d", null)` is to some versions.
fn results_of_engine(expressions: &[String]) -> Vec<Option<Json>> {
    let folder = tempfile::tempdir().unwrap();
    let mut configuration = generator::LOCALS.to_owned();
    for (name, kind, default) in VARIABLES {
        configuration += &format!("variable \"{name}\" {{\n type = {kind}\n default = {default}\n}}\n");
    }
    configuration += "locals {\n results = [\n";
    for expression in expressions {
        configuration += &format!("try(jsonencode({expression}), jsonencode(\"{FAILED}\")),\n");
    }
    configuration += "]\n}\n";
    std::fs::write(folder.path().join("main.tf"), configuration).unwrap();

    let mut command = Command::new(engine());
    command.args(["console", "-no-color"]).current_dir(&folder).env_clear();
    command.env("PATH", std::env::var_os("PATH").unwrap()).env("HOME", folder.path()).env("CHECKPOINT_DISABLE", "1");
    let mut console = command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
    // Only ASCII passes the quoting of the console, and its normalization, unchanged.
    let question = "[for result in local.results : urlencode(result)]\n";
    console.stdin.take().unwrap().write_all(question.as_bytes()).unwrap();
    let output = console.wait_with_output().unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let answer = String::from_utf8(output.stdout).unwrap();
    // Warnings come before the list, which has a line for each item.
    let lines = answer.lines().skip_while(|line| *line != "[").filter(|line| line.starts_with(' '));
    let decoded = |line: &str| Some(url_decoded(line.strip_prefix("  \"")?.strip_suffix("\",")?));
    let results: Vec<Option<Json>> = lines.map(decoded).collect();
    assert!(results.iter().flatten().count() * 100 > expressions.len() * 98);
    assert_eq!(results.len(), expressions.len());
    results
}

fn url_decoded(encoded: &str) -> Json {
    let encoded = encoded.replace('+', " ");
    let mut pieces = encoded.split('%');
    let mut bytes = pieces.next().unwrap().as_bytes().to_vec();
    for piece in pieces {
        bytes.push(u8::from_str_radix(&piece[..2], 16).unwrap());
        bytes.extend(piece[2..].bytes());
    }
    serde_json::from_slice(&bytes).unwrap_or_else(|_| panic!("{encoded}"))
}

/// Whether `real` is one of the alternatives.
fn fits(value: &AbstractValue, real: &Json) -> bool {
    value.shapes().iter().any(|shape| match (shape, real) {
        (ValueShape::Unknown(_), _) | (ValueShape::Null, Json::Null) => true,
        (ValueShape::Bool(flag), Json::Bool(real)) => flag == real,
        (ValueShape::Number(number), Json::Number(real)) => number.as_str() == real.to_string(),
        (ValueShape::String(text), Json::String(real)) => text_fits(text.parts(), real),
        (ValueShape::Tuple(items), Json::Array(real)) => {
            items.len() == real.len() && items.iter().zip(real).all(|(item, real)| fits(item, real))
        }
        (ValueShape::Set { is_single: true, .. }, Json::Array(real)) if real.len() != 1 => false,
        (ValueShape::List(item) | ValueShape::Set { item, .. }, Json::Array(real)) => {
            real.iter().all(|real| fits(item, real))
        }
        (ValueShape::Object(object), Json::Object(real)) => {
            let mut names = object.entries().filter_map(|(key, _)| key.as_exact().map(str::to_owned));
            names.all(|name| real.contains_key(&name) || !object.is_certain_to_have(&name))
                && real.iter().all(|(name, real)| fits(&object.field(name), real))
        }
        _ => false,
    })
}

fn text_fits(parts: &[StringPart], real: &str) -> bool {
    match parts {
        [] => real.is_empty(),
        [StringPart::Known(known), rest @ ..] => {
            real.strip_prefix(known.as_str()).is_some_and(|real| text_fits(rest, real))
        }
        [StringPart::Gap(_), rest @ ..] => {
            (0..=real.len()).filter_map(|at| real.get(at..)).any(|real| text_fits(rest, real))
        }
    }
}

#[test]
fn the_result_of_the_engine_is_one_that_the_evaluator_has_foreseen() {
    let seeds = if std::env::var_os("PLANGATE_DEEP").is_some() { 40 } else { 2 };
    let mut wrong = Vec::new();
    let mut judged_functions = BTreeSet::new();
    let [mut all, mut succeeded, mut known, mut partly_known] = [0; 4];
    for seed in 0..seeds {
        let mut generator = Generator::new(seed);
        let mut expressions = if seed == 0 { generator.pairs() } else { Vec::new() };
        expressions.extend((0..2500).map(|_| generator.expression()));
        for (expression, real) in expressions.iter().zip(results_of_engine(&expressions)) {
            let Some(real) = real else { continue };
            // With `try`, the engine also judges whether a failure is foreseen.
            let guarded = format!("try({expression}, \"{FAILED}\")");
            if !fits(&evaluated::<true>(&guarded), &real) || !fits(&evaluated::<false>(&guarded), &real) {
                wrong.push(format!("{expression} is {real}"));
            }
            all += 1;
            if real == FAILED {
                continue;
            }
            succeeded += 1;
            judged_functions.extend(FUNCTIONS.iter().filter(|name| expression.starts_with(&format!("{name}("))));
            let value = evaluated::<true>(expression);
            if let Some(json) = value.to_json() {
                known += 1;
                if json != real {
                    wrong.push(format!("{expression} is {real}, not {json}"));
                }
            } else if value.to_partial_string().parts().len() > 1 {
                partly_known += 1;
            }
        }
    }
    println!("{all} expressions, {succeeded} with a result, {known} known, {partly_known} partly known texts");
    wrong.sort_by_key(String::len);
    assert!(wrong.is_empty(), "{} are wrong:\n{}", wrong.len(), wrong[..wrong.len().min(30)].join("\n"));
    assert!(succeeded * 2 > all && known * 5 > succeeded * 2 && partly_known * 100 > succeeded);
    assert_eq!(judged_functions, BTreeSet::from_iter(&FUNCTIONS));
}

#[test]
fn a_control_character_is_a_letter_like_any_other() {
    assert_eq!(evaluated::<true>(r#""a\u0000${"\u0001"}""#).to_json(), Some(json!("a\u{0}\u{1}")));
}

#[test]
fn a_text_keeps_its_known_parts() {
    let text = evaluated::<true>(r#"format("%s/%s.yaml", "envs", "${local.a}-${md5("a")}")"#).to_partial_string();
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
        assert!(!evaluated::<true>(expression).all_origins().is_empty(), "{expression}");
    }
    for expression in ["merge({ a = secret }, { a = 1 }).a", "(local.flag ? { a = secret, b = 1 } : { b = 2 }).b"] {
        assert!(evaluated::<true>(expression).all_origins().is_empty(), "{expression}");
    }
}

/// Neither value of the secret equals another text, so two results differ only if they are made of it.
#[test]
fn a_result_that_is_made_of_a_secret_has_its_origin() {
    let mut generator = Generator::new(7);
    let all = std::iter::repeat_with(|| generator.expression());
    let expressions: Vec<String> = all.filter(|expression| expression.contains("local.a")).take(1000).collect();
    let results = |text: &str| {
        results_of_engine(&Vec::from_iter(expressions.iter().map(|expression| expression.replace("local.a", text))))
    };
    let mut changed = 0;
    for ((expression, one), other) in expressions.iter().zip(results("\"sesame\"")).zip(results("\"so/long\"")) {
        let (Some(one), Some(other)) = (one, other) else { continue };
        if one != other && one != FAILED && other != FAILED {
            changed += 1;
            let value = evaluated::<true>(&expression.replace("local.a", "secret"));
            assert!(!value.all_origins().is_empty(), "{expression}: {one}, {other}");
        }
    }
    assert!(changed > 100, "{changed}");
}

#[test]
fn values_that_share_their_parts_take_no_exponential_time() {
    let depth = Cell::new(0);
    for doubled in ["[a, a]", "concat(a, a)", "local.flag ? { b = a, c = a } : { b = a }", "\"${a}${a}\""] {
        let mut value = evaluated::<true>(if doubled.starts_with('"') { "\"a\"" } else { "[1]" });
        for _ in 0..200 {
            value = EvalScope::new(Names::<true>(&depth))
                .with_bindings([("a".to_owned(), value)])
                .evaluate(&parsed(doubled));
        }
        assert_eq!(value.to_json(), None, "{doubled}");
    }
}
