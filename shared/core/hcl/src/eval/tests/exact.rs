//! Whatever the exact evaluator claims to know must be the engine's result.

use std::cell::Cell;

use serde_json::Value as Json;

use super::generator::{ExpressionGenerator, LOCALS, VARIABLES};
use super::{FAILED, evaluate_with_engine, parse_expression};
use crate::exact::{Budget, ExactContext, ExactScope, ExactValue, ScalarKind, hole, hole_number};
use crate::parser::parse;
use crate::syntax::Body;

/// `local.a` is a hole, which the engine fills with `a`.
struct TestContext {
    budget: Budget,
    locals: Body,
}

impl ExactContext for TestContext {
    fn budget(&self) -> &Budget {
        &self.budget
    }

    fn resolve(&self, name: &str, keys: &[&str]) -> (ExactValue, usize) {
        let scope = ExactScope::new(self);
        let value = match (name, keys) {
            ("var", [name, ..]) => {
                let (_, kind, default) = VARIABLES.iter().find(|(own, ..)| own == name).unwrap();
                scope.convert(&scope.evaluate(&parse_expression(default)), &parse_expression(kind))
            }
            ("local", ["a", ..]) => ExactValue::with_holes(hole(0).unwrap().into(), false),
            ("local", [name, ..]) => scope.evaluate(self.locals.value(name).unwrap()),
            _ => ExactValue::Unknown,
        };
        (value, 1)
    }
}

fn context() -> TestContext {
    let context =
        TestContext { budget: Budget::default(), locals: parse(LOCALS.as_bytes()).unwrap().blocks.remove(0).body };
    context.budget.steps.set(100_000);
    context
}

fn evaluate(expression: &str) -> ExactValue {
    ExactScope::new(&context()).evaluate(&parse_expression(expression))
}

fn filled(text: &str, filling: &str) -> String {
    text.replace(|character| hole_number(character).is_some(), filling)
}

/// `known` counts the scalars that were compared.
fn agrees(value: &ExactValue, actual: &Json, known: &Cell<usize>) -> bool {
    match (value, actual) {
        (ExactValue::Unknown, _) | (ExactValue::Null { .. }, Json::Null) => true,
        (ExactValue::Scalar(scalar), Json::String(_)) if scalar.is_loose && scalar.kind == ScalarKind::String => true,
        (ExactValue::Scalar(scalar), Json::String(_) | Json::Number(_) | Json::Bool(_)) => {
            known.set(known.get() + 1);
            let has_type = scalar.is_loose || (scalar.kind == ScalarKind::String) == actual.is_string();
            has_type
                && match actual {
                    // The engine composes an accent with the letter before it, which a hole does not show.
                    Json::String(text) => crate::eval::normalize_nfc(filled(&scalar.text, "a")) == *text,
                    Json::Number(number) => scalar.text.parse().ok() == number.as_f64(),
                    flag => scalar.text.parse().ok().map(Json::Bool).as_ref() == Some(flag),
                }
        }
        (ExactValue::List(list), Json::Array(items)) if list.is_ordered => {
            list.items.len() == items.len() && list.items.iter().zip(items).all(|(one, item)| agrees(one, item, known))
        }
        (ExactValue::List(list), Json::Array(items)) => {
            list.items.iter().all(|one| items.iter().any(|item| agrees(one, item, known)))
                && items.iter().all(|item| list.items.iter().any(|one| agrees(one, item, known)))
        }
        (ExactValue::Map(_), Json::Object(actual)) => {
            let fields = value.as_map().unwrap();
            fields.len() == actual.len()
                && fields.iter().all(|(key, field)| actual.get(key).is_some_and(|one| agrees(field, one, known)))
        }
        _ => false,
    }
}

#[test]
fn what_it_knows_is_the_result_of_the_engine() {
    let seeds = if std::env::var_os("PLANGATE_DEEP").is_some() { 40 } else { 2 };
    let (mut mismatches, mut succeeded, mut with_value) = (Vec::new(), 0, 0);
    for seed in 0..seeds {
        let mut generator = ExpressionGenerator::new(100 + seed);
        let mut expressions = if seed == 0 { generator.pairs() } else { Vec::new() };
        expressions.extend((0..2500).map(|_| generator.expression()));
        for (expression, actual) in expressions.iter().zip(evaluate_with_engine(&expressions)) {
            let Some(actual) = actual else { continue };
            let known = Cell::new(0);
            let guarded = evaluate(&format!("try({expression}, \"{FAILED}\")"));
            if !agrees(&guarded, &actual, &Cell::new(0))
                || actual != FAILED && !agrees(&evaluate(expression), &actual, &known)
            {
                mismatches.push(format!("{expression} is {actual}"));
            }
            succeeded += usize::from(actual != FAILED);
            with_value += usize::from(known.get() > 0);
        }
    }

    println!("{succeeded} expressions with a result, {with_value} known");
    mismatches.sort_by_key(String::len);
    assert!(
        mismatches.is_empty(),
        "{} are wrong:\n{}",
        mismatches.len(),
        mismatches[..mismatches.len().min(30)].join("\n")
    );
    assert!(with_value * 2 > succeeded);
}

#[test]
fn a_hole_is_moved_and_never_inspected() {
    let text = |expression: &str| evaluate(expression).scalar().map(|scalar| filled(&scalar.text, "?"));
    for (expression, expected) in [
        (r#"format("%s/*", local.a)"#, "?/*"),
        (r#"jsonencode({ a = compact([local.a, ""]) })"#, r#"{"a":["?"]}"#),
        (r#"try(coalesce(local.a, "b"), "c")"#, "?"),
        (r#"local.a != null && local.a != "" ? "x" : "y""#, "x"),
        (r#"replace("_ID_/${local.a}", "_ID_", local.a)"#, "?/?"),
        (r#"replace("%ID%/${local.a}", "%ID%", "b")"#, "b/?"),
    ] {
        assert_eq!(text(expression).as_deref(), Some(expected), "{expression}");
    }

    for inspection in [
        r#"local.a == "a""#,
        r#"split("a", local.a)[0]"#,
        r#"replace(local.a, "a", "*")"#,
        r#"replace("_${local.a}_", "_a_", "*")"#,
        r#"upper(local.a)"#,
        r#"length(local.a)"#,
        r#"{ a = "x" }[local.a]"#,
        r#"lookup({ a = "x" }, local.a, "y")"#,
        r#"{ (local.a) = "x" }.a"#,
        r#"sort([local.a, "b"])[0]"#,
        r#"tolist(toset([local.a, "b"]))[0]"#,
        r#"contains(["a"], local.a)"#,
        r#"tonumber(local.a)"#,
        r#"format(local.a, "b")"#,
        r#"jsondecode("\"\\udbc0\\udc00\"")"#,
        r#""\U00100000""#,
    ] {
        for expression in [inspection.to_owned(), format!("try({inspection}, \"z\")"), format!("can({inspection})")] {
            assert!(matches!(evaluate(&expression), ExactValue::Unknown), "{expression}");
        }
    }
}

#[test]
fn a_value_that_doubles_ends_as_unknown() {
    for doubled in ["[a, a]", "concat(a, a)", "[for x in a : [for y in a : [x, y, a]]]", "\"${a}${a}\""] {
        let context = context();
        let mut value = evaluate(if doubled.starts_with('"') { "\"a\"" } else { "[1, 2]" });
        for _ in 0..200 {
            value =
                ExactScope::new(&context).with_bindings([("a".to_owned(), value)]).evaluate(&parse_expression(doubled));
        }
        assert!(value.to_json().is_none(), "{doubled}");
    }
}

/// Gives every input a secret, or a secret part. The two contexts differ only in those.
struct SecretContext {
    plain: TestContext,
    is_other: bool,
}

impl ExactContext for SecretContext {
    fn budget(&self) -> &Budget {
        &self.plain.budget
    }

    fn resolve(&self, name: &str, keys: &[&str]) -> (ExactValue, usize) {
        let [one, other] = match (name, keys) {
            ("local", ["a", ..]) => [r#"sensitive("a")"#, r#"sensitive("c/d")"#],
            ("local", ["path", ..]) => [r#""../${sensitive("x")}/""#, r#""../${sensitive("")}/""#],
            ("local", ["empty", ..]) => [r#"sensitive("")"#, r#"sensitive("b")"#],
            ("local", ["number", ..]) => ["sensitive(1)", "sensitive(0)"],
            ("local", ["flag", ..]) => ["sensitive(true)", "sensitive(false)"],
            ("local", ["none", ..]) => ["sensitive(null)", r#"sensitive("a")"#],
            ("local", ["list", ..]) => [r#"["b", sensitive("a")]"#, r#"["b", sensitive("b")]"#],
            ("local", ["set", ..]) => [r#"toset(["b", sensitive("a")])"#, r#"toset(["b", sensitive("c")])"#],
            ("local", ["map", ..]) => [r#"{ a = "x", c = sensitive("y") }"#, r#"{ a = "x", c = sensitive("") }"#],
            ("var", ["texts", ..]) => [r#"sensitive(["b", "a"])"#, "sensitive([])"],
            ("var", ["map", ..]) => ["sensitive({ a = 1 })", "sensitive({ b = 1, c = 2 })"],
            _ => return self.plain.resolve(name, keys),
        };
        (ExactScope::new(self).evaluate(&parse_expression(if self.is_other { other } else { one })), 1)
    }
}

/// The JSON of what is shown, if the expression has a value.
fn shown(expression: &str, is_other: bool) -> Option<String> {
    let context = SecretContext { plain: context(), is_other };
    let value = ExactScope::new(&context).evaluate(&parse_expression(expression));
    value.to_json()?;
    Some(filled(&value.masked().to_json()?.0, "?"))
}

#[test]
fn what_is_not_masked_is_the_same_for_every_secret() {
    let mut generator = ExpressionGenerator::new(7);
    let (mut leaks, mut partly_shown) = (Vec::new(), 0);
    for expression in (0..15_000).map(|_| generator.expression()) {
        for expression in [format!("try({expression}, \"fallback\")"), expression] {
            let Some((one, other)) = shown(&expression, false).zip(shown(&expression, true)) else { continue };
            partly_shown += usize::from(one.contains('?') && one != "\"?\"");
            leaks.extend((one != other).then(|| format!("{expression} is {one} or {other}")));
        }
    }
    leaks.sort_by_key(String::len);
    assert!(leaks.is_empty(), "{} differ:\n{}", leaks.len(), leaks[..leaks.len().min(30)].join("\n"));
    assert!(partly_shown > 300, "{partly_shown}");
}

#[test]
fn the_neighbors_of_a_secret_stay_readable() {
    for (expression, expected) in [
        ("local.map.a", r#""x""#),
        (r#"try(merge(local.map, { d = "z" }).a, "none")"#, r#""x""#),
        (r#"lookup(local.map, "a", local.a)"#, r#""x""#),
        ("[for key, value in local.map : key]", r#"["a","c"]"#),
        (r#"flatten([{ a = local.a }, ["b"]])"#, r#"[{"a":"?"},"b"]"#),
        (r#"local.map != null ? "set" : local.a"#, r#""set""#),
        (r#"jsondecode(trimspace(jsonencode({ a = "b", c = format("%s/d", local.a) })))"#, r#"{"a":"b","c":"?/d"}"#),
        (r#"{ (local.a) = "b" }"#, r#""?""#),
        (r#"[for one in ["a", "b"] : one if one != local.a]"#, r#""?""#),
    ] {
        assert_eq!(shown(expression, false).as_deref(), Some(expected), "{expression}");
    }
}
