//! The conditions of the catalog: terms, which read values, and the tests of those values. `constraints.md` explains them.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::OnceLock;

use regex_lite::Regex;
use serde::de::{self, MapAccess, Visitor};
use serde::{Deserialize, Deserializer};
use serde_json::Value as Json;

/// Terms with their tests, in the order in which they are written. All must hold.
#[derive(Debug, Default, PartialEq)]
pub struct Clauses(pub Vec<(Term, Test)>);

#[derive(Debug, PartialEq, Deserialize)]
#[serde(try_from = "Json")]
pub enum Term {
    Number(f64),
    Values(ValuePath),
    Count(ValuePath),
    Sum(ValuePath),
    /// The characters of the longest text, or of the JSON of a map.
    Length(ValuePath),
    /// The values before the change.
    Former(ValuePath),
    Product(Vec<Term>),
    /// The first, less the others.
    Difference(Vec<Term>),
}

/// `a.b`, or `a.b>TYPE.c` for the `c` of the resource that `a.b` names.
#[derive(Debug, PartialEq, Eq, Deserialize)]
#[serde(from = "String")]
pub struct ValuePath {
    /// Whether it starts at the resource, and not at the block that is judged.
    pub is_from_top: bool,
    pub names: Vec<String>,
    /// Each type, with the names that are read in it.
    pub hops: Vec<(String, Vec<String>)>,
}

#[derive(Debug, PartialEq, Deserialize)]
#[serde(try_from = "Json")]
pub enum Test {
    Set,
    Unset,
    Changed,
    Repeated,
    OneOf(Vec<String>),
    Not(Box<Test>),
    None(Box<Test>),
    All(Vec<Test>),
    Any(Vec<Test>),
    /// The first, the last, and the distance.
    Steps([u32; 3]),
    Matches(Expression),
    Compares(Relation, Term),
    Fault(Fault),
    /// The configuration gives this attribute its value, which is thus not just kept from the state.
    Written(ValuePath),
}

/// How a value relates to the values of another term.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Relation {
    Above,
    Below,
    Among,
    Starts,
    Ends,
    OtherVersion,
    OtherMajor,
    OlderVersion,
}

/// What takes a parser to find.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Fault {
    Cron,
    CronOptionalYear,
    KeyLockout,
    AddressRange,
}

/// A regular expression, which is compiled when it is first used.
#[derive(Debug, Deserialize)]
#[serde(from = "String")]
pub struct Expression {
    pub text: String,
    compiled: OnceLock<Option<Regex>>,
}

impl Expression {
    /// `None` if it is not valid. The tests of each constraint would show that.
    pub fn is_match(&self, text: &str) -> Option<bool> {
        Some(self.regex()?.is_match(text))
    }

    pub(crate) fn regex(&self) -> Option<&Regex> {
        self.compiled.get_or_init(|| Regex::new(&self.text).ok()).as_ref()
    }
}

impl From<String> for Expression {
    fn from(text: String) -> Self {
        Self { text, compiled: OnceLock::new() }
    }
}

impl PartialEq for Expression {
    fn eq(&self, other: &Self) -> bool {
        self.text == other.text
    }
}

impl Clauses {
    /// Iterates over the top-level attributes that they read, in their order.
    pub fn attributes(&self) -> impl Iterator<Item = &str> {
        self.paths().map(|path| path.attribute(None))
    }

    /// Iterates over all that they read.
    pub fn paths(&self) -> impl Iterator<Item = &ValuePath> {
        self.0.iter().flat_map(|(term, test)| [term.paths(), test.paths()].concat())
    }
}

impl Term {
    pub fn paths(&self) -> Vec<&ValuePath> {
        match self {
            Self::Number(_) => Vec::new(),
            Self::Values(path) | Self::Count(path) | Self::Sum(path) | Self::Length(path) | Self::Former(path) => {
                vec![path]
            }
            Self::Product(terms) | Self::Difference(terms) => terms.iter().flat_map(Self::paths).collect(),
        }
    }

    pub fn parse(text: &str) -> Self {
        let argument = |function: &str| Some(text.strip_prefix(function)?.strip_suffix(')')?.to_owned().into());
        if text.contains(" - ") {
            return Self::Difference(text.split(" - ").map(Self::parse).collect());
        }
        if text.contains(" * ") {
            return Self::Product(text.split(" * ").map(Self::parse).collect());
        }
        (argument("count(").map(Self::Count))
            .or_else(|| argument("sum(").map(Self::Sum))
            .or_else(|| argument("length(").map(Self::Length))
            .or_else(|| argument("was(").map(Self::Former))
            .or_else(|| text.parse().ok().map(Self::Number))
            .unwrap_or_else(|| Self::Values(text.to_owned().into()))
    }
}

impl ValuePath {
    /// The attribute of the resource in which it starts, if `each` has the blocks that are judged.
    pub fn attribute<'p>(&'p self, each: Option<&'p Self>) -> &'p str {
        let path = if self.is_from_top { self } else { each.unwrap_or(self) };
        path.names.first().map_or("", String::as_str)
    }
}

impl Test {
    pub fn paths(&self) -> Vec<&ValuePath> {
        match self {
            Self::Not(test) | Self::None(test) => test.paths(),
            Self::All(tests) | Self::Any(tests) => tests.iter().flat_map(Self::paths).collect(),
            Self::Compares(_, term) => term.paths(),
            Self::Written(path) => vec![path],
            _ => Vec::new(),
        }
    }
}

fn word(value: Json) -> Result<String, String> {
    match value {
        Json::String(text) => Ok(text),
        Json::Bool(_) | Json::Number(_) => Ok(value.to_string()),
        _ => Err(format!("{value} is no word or number")),
    }
}

fn read<T: de::DeserializeOwned>(value: Json) -> Result<T, String> {
    serde_json::from_value(value).map_err(|error| error.to_string())
}

impl From<String> for ValuePath {
    fn from(text: String) -> Self {
        let names = |part: &str| Vec::from_iter(part.split('.').filter(|name| !name.is_empty()).map(str::to_owned));
        let hop = |part: &str| {
            let (kind, rest) = part.split_once('.').unwrap_or((part, ""));
            (kind.to_owned(), names(rest))
        };
        let mut parts = text.split('>');
        Self {
            is_from_top: text.starts_with('.'),
            names: names(parts.next().unwrap_or_default()),
            hops: parts.map(hop).collect(),
        }
    }
}

impl TryFrom<Json> for Term {
    type Error = String;

    fn try_from(value: Json) -> Result<Self, String> {
        Ok(Self::parse(&word(value)?))
    }
}

impl TryFrom<Json> for Test {
    type Error = String;

    fn try_from(value: Json) -> Result<Self, String> {
        let fields: BTreeMap<String, Json> = match value {
            Json::Array(values) => return values.into_iter().map(word).collect::<Result<_, _>>().map(Self::OneOf),
            Json::Object(fields) => fields.into_iter().collect(),
            scalar => {
                return Ok(match word(scalar)?.as_str() {
                    "set" => Self::Set,
                    "unset" => Self::Unset,
                    "changed" => Self::Changed,
                    "repeated" => Self::Repeated,
                    other => Self::OneOf(vec![other.to_owned()]),
                });
            }
        };

        let [(name, operand)] = Vec::from_iter(fields).try_into().map_err(|_| "a test has one key")?;
        Ok(match name.as_str() {
            "not" => Self::Not(read(operand)?),
            "none" => Self::None(read(operand)?),
            "all" => Self::All(read(operand)?),
            "any" => Self::Any(read(operand)?),
            "steps" => Self::Steps(read(operand)?),
            "fault" => Self::Fault(read(operand)?),
            "matches" => Self::Matches(word(operand)?.into()),
            "written" => Self::Written(read(operand)?),
            _ => Self::Compares(read(name.into())?, read(operand)?),
        })
    }
}

impl<'de> Deserialize<'de> for Clauses {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_map(ClausesVisitor)
    }
}

struct ClausesVisitor;

impl<'de> Visitor<'de> for ClausesVisitor {
    type Value = Clauses;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a mapping from terms to their tests")
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Clauses, A::Error> {
        let mut clauses = Vec::new();
        while let Some((term, test)) = map.next_entry::<String, Test>()? {
            clauses.push((Term::parse(&term), test));
        }
        Ok(Clauses(clauses))
    }
}
