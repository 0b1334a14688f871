//! Conditions of a statement: whether one condition holds in every request in which another one holds.

use plangate_plan::network::AddressRange;
use plangate_plan::value::Value;

use crate::access::iam::glob::Glob;
use crate::access::iam::name_set::{NamePattern as _, Unclear, strings};
use crate::access::iam::principal::account_of;
use crate::access::iam::resource::Resource;
use crate::access::step_budget::StepBudget;

/// How an operator compares its values with those of a request.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Comparison {
    /// As the operator of this name does. The rules know nothing else about it, so only equal values can be compared.
    Opaque(&'static str),
    /// Equal text.
    Equal,
    /// Equal text, not case-sensitive.
    EqualIgnoreCase,
    /// Patterns.
    Like,
    /// ARN patterns, part by part.
    Arn,
    /// Address ranges.
    Address,
}

/// The operators: name, comparison, and whether the operator is negated.
const OPERATORS: [(&str, Comparison, bool); 27] = [
    ("StringEquals", Comparison::Equal, false),
    ("StringNotEquals", Comparison::Equal, true),
    ("StringEqualsIgnoreCase", Comparison::EqualIgnoreCase, false),
    ("StringNotEqualsIgnoreCase", Comparison::EqualIgnoreCase, true),
    ("StringLike", Comparison::Like, false),
    ("StringNotLike", Comparison::Like, true),
    ("ArnEquals", Comparison::Arn, false),
    ("ArnLike", Comparison::Arn, false),
    ("ArnNotEquals", Comparison::Arn, true),
    ("ArnNotLike", Comparison::Arn, true),
    ("IpAddress", Comparison::Address, false),
    ("NotIpAddress", Comparison::Address, true),
    ("NumericEquals", Comparison::Opaque("NumericEquals"), false),
    ("NumericNotEquals", Comparison::Opaque("NumericEquals"), true),
    ("NumericLessThan", Comparison::Opaque("NumericLessThan"), false),
    ("NumericLessThanEquals", Comparison::Opaque("NumericLessThanEquals"), false),
    ("NumericGreaterThan", Comparison::Opaque("NumericGreaterThan"), false),
    ("NumericGreaterThanEquals", Comparison::Opaque("NumericGreaterThanEquals"), false),
    ("DateEquals", Comparison::Opaque("DateEquals"), false),
    ("DateNotEquals", Comparison::Opaque("DateEquals"), true),
    ("DateLessThan", Comparison::Opaque("DateLessThan"), false),
    ("DateLessThanEquals", Comparison::Opaque("DateLessThanEquals"), false),
    ("DateGreaterThan", Comparison::Opaque("DateGreaterThan"), false),
    ("DateGreaterThanEquals", Comparison::Opaque("DateGreaterThanEquals"), false),
    ("Bool", Comparison::Opaque("Bool"), false),
    ("BinaryEquals", Comparison::Opaque("BinaryEquals"), false),
    ("Null", Comparison::Opaque("Null"), false),
];

/// Keys whose values a stranger cannot choose.
const CONFINING: &str = "aws:principalaccount aws:principalarn aws:principalorgid aws:principalorgpaths aws:sourceaccount \
    aws:sourcearn aws:sourceip aws:sourceorgid aws:sourceowner aws:sourcevpc aws:sourcevpce kms:calleraccount \
    s3:dataaccesspointaccount";

/// A value that an operator compares with.
#[derive(Debug, Clone, PartialEq, Eq)]
enum Operand {
    Text(Glob),
    Arn(Resource),
    Address(AddressRange),
}

/// One operator on one key.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Condition {
    /// `ForAllValues` or `ForAnyValue`.
    quantifier: Option<&'static str>,
    comparison: Comparison,
    negated: bool,
    /// Whether the condition also holds if the request does not have the key.
    if_exists: bool,
    /// In lower case, because keys are not case-sensitive.
    pub(super) key: String,
    values: Vec<Operand>,
    /// The values as they are written.
    texts: Vec<String>,
}

impl Condition {
    /// Reads the value of `Condition`.
    pub(super) fn read_all(value: Option<&Value<'_>>, variables: bool) -> Result<Vec<Self>, Unclear> {
        let Some(value) = value else { return Ok(Vec::new()) };
        let Value::Object(operators) = value else { return Err(Unclear) };
        let mut conditions: Vec<Self> = Vec::new();
        for (operator, keys) in operators {
            let Value::Object(keys) = keys else { return Err(Unclear) };
            let from = conditions.len();
            for (key, values) in keys {
                let condition = Self::read(operator, key, values, variables)?;
                // Keys that differ only in case are the same key. It is not documented which of the two AWS uses.
                if conditions.iter().skip(from).any(|known| known.key == condition.key) {
                    return Err(Unclear);
                }
                conditions.push(condition);
            }
        }
        Ok(conditions)
    }

    fn read(operator: &str, key: &str, values: &Value<'_>, variables: bool) -> Result<Self, Unclear> {
        let (quantifier, operator) = match operator.split_once(':') {
            Some(("ForAllValues", rest)) => (Some("ForAllValues"), rest),
            Some(("ForAnyValue", rest)) => (Some("ForAnyValue"), rest),
            Some(_) => return Err(Unclear),
            None => (None, operator),
        };
        let find = |name: &str| OPERATORS.into_iter().find(|(known, ..)| *known == name);
        let (found, if_exists) = match (find(operator), operator.strip_suffix("IfExists").and_then(find)) {
            (Some(found), _) => (found, false),
            (None, Some(found)) => (found, true),
            (None, None) => return Err(Unclear),
        };
        let (_, comparison, negated) = found;
        if if_exists && comparison == Comparison::Opaque("Null") {
            return Err(Unclear);
        }
        let texts = values.texts().map(str::to_owned).collect();
        let values: Vec<Operand> = match values {
            Value::Bool(flag) => vec![Operand::Text(Glob::literal(if *flag { "true" } else { "false" }, false))],
            Value::Number(number) => vec![Operand::Text(Glob::literal(number, false))],
            values => {
                let parse = |text: &str| operand(comparison, text, variables);
                strings(values)?.into_iter().map(parse).collect::<Result<_, _>>()?
            }
        };
        Ok(Self { quantifier, comparison, negated, if_exists, key: key.to_ascii_lowercase(), values, texts })
    }

    /// A condition that the value of `key` equals `text`. If `arn` is set, `text` is an ARN pattern.
    pub(super) fn equals(key: &str, text: &str, arn: bool) -> Result<Self, Unclear> {
        let comparison = if arn { Comparison::Arn } else { Comparison::Equal };
        let values = vec![operand(comparison, text, false)?];
        let key = key.to_ascii_lowercase();
        Ok(Self {
            quantifier: None,
            comparison,
            negated: false,
            if_exists: false,
            key,
            values,
            texts: vec![text.to_owned()],
        })
    }

    /// The values of which each request has to match one, if the condition is about `key`.
    pub(super) fn required(&self, key: &str) -> &[String] {
        let is_optional = self.negated || self.if_exists || self.quantifier == Some("ForAllValues");
        if self.key != key || is_optional || matches!(self.comparison, Comparison::Opaque(_)) {
            &[]
        } else {
            &self.texts
        }
    }

    /// The accounts to which the condition confines callers, or in their place organizations and networks. `None` if anybody
    /// can meet it.
    pub(super) fn accounts(&self) -> Option<Vec<&str>> {
        let values = CONFINING.split(' ').map(|key| self.required(key)).find(|values| !values.is_empty())?;
        let owners = values.iter().map(|value| {
            let owner = account_of(value).or(value.split('/').next())?;
            let is_vast = AddressRange::parse(value).is_some_and(|range| range.is_vast());
            (!is_vast && !owner.contains(['*', '?', '$'])).then_some(owner)
        });
        owners.collect()
    }

    /// Whether the condition chooses among the users of an identity provider, as `repo:acme/*` does and `repo:*` does not.
    pub(super) fn names_subject(&self) -> bool {
        let values = self.required(&self.key);
        let is_narrow = |value: &String| {
            value.split_once(['*', '?', '$']).is_none_or(|(start, _)| start.matches([':', '/']).count() > 1)
        };
        self.key.ends_with(":sub") && !values.is_empty() && values.iter().all(is_narrow)
    }

    /// Whether it selects the requests that lack TLS, a recent version of it, or encryption at rest.
    pub(super) fn holds_only_without_encryption(&self) -> bool {
        let is = |word: &str| {
            self.values == [Operand::Text(Glob::literal(word, false))]
                || matches!(self.texts.as_slice(), [only] if only.eq_ignore_ascii_case(word))
        };
        let is_about_encryption =
            self.key == "aws:securetransport" || self.key.contains("encrypt") && !self.key.contains("context");
        match self.comparison {
            Comparison::Opaque(operator) if self.key.ends_with(":tlsversion") => {
                operator.starts_with("NumericLessThan") && ["1.1", "1.2", "1.3"].into_iter().any(is)
            }
            Comparison::Opaque("Null") => is_about_encryption && is("true"),
            _ => is_about_encryption && self.negated != is("false"),
        }
    }

    /// Whether this condition holds in every request in which `other` holds.
    pub(super) fn holds_where(&self, other: &Self, budget: &StepBudget) -> bool {
        // A pattern can cover an exact text.
        let pattern_and_text =
            other.comparison == Comparison::Equal && self.comparison == Comparison::Like && !self.negated;
        if self.key != other.key
            || self.quantifier != other.quantifier
            || self.negated != other.negated
            || (other.if_exists && !self.if_exists)
            || (self.comparison != other.comparison && !pattern_and_text)
        {
            return false;
        }
        let all_covered = |inner: &[Operand], outer: &[Operand]| {
            inner.iter().all(|one| outer.iter().any(|other| covers(other, one, budget)))
        };
        // An operator holds if one of its values matches. A negated operator holds if none does.
        if self.negated { all_covered(&self.values, &other.values) } else { all_covered(&other.values, &self.values) }
    }
}

fn operand(comparison: Comparison, text: &str, variables: bool) -> Result<Operand, Unclear> {
    Ok(match comparison {
        Comparison::Opaque(_) | Comparison::Equal => Operand::Text(Glob::literal(text, variables)),
        // Keep the case of a text with a variable, so that the names of variables are compared as written.
        Comparison::EqualIgnoreCase if text.contains("${") => Operand::Text(Glob::literal(text, variables)),
        Comparison::EqualIgnoreCase => Operand::Text(Glob::literal(&text.to_ascii_lowercase(), variables)),
        Comparison::Like => Operand::Text(Glob::pattern(text, variables)),
        // An incomplete ARN covers only the same text.
        Comparison::Arn => {
            Resource::arn(text, variables).map_or_else(|| Operand::Text(Glob::literal(text, variables)), Operand::Arn)
        }
        Comparison::Address => Operand::Address(AddressRange::parse(text).ok_or(Unclear)?),
    })
}

fn covers(wide: &Operand, narrow: &Operand, budget: &StepBudget) -> bool {
    match (wide, narrow) {
        (Operand::Text(wide), Operand::Text(narrow)) => wide.covers(narrow, budget),
        (Operand::Arn(wide), Operand::Arn(narrow)) => wide.covers(narrow, budget),
        (Operand::Address(wide), Operand::Address(narrow)) => wide.covers(narrow),
        _ => false,
    }
}
