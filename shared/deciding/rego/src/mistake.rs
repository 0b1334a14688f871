//! Mistakes in custom rules, in words for their author. They can quote the rules, so no record of a run contains them.

use std::fmt;

use plangate_base::display::truncate;
use regorus::unstable::{Module, Ref, Rule, RuleHead};
use serde::{Deserialize, Serialize};

use crate::error::RuleError;
use crate::rule_set::RuleSet;

/// An error can quote a value of any size.
const MAX_MESSAGE_CHARS: usize = 500;

/// Why rules have no result.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Mistake {
    /// The kind of the error.
    pub error: RuleError,
    /// The file and the line, if the engine reports them.
    pub place: Option<(String, u32)>,
    /// What is wrong.
    pub message: String,
}

impl Mistake {
    /// An error of the engine. It has the form `--> FILE:LINE:COLUMN`, then the text of the line, then `error: MESSAGE`.
    pub(crate) fn of_engine(error: RuleError, text: &str) -> Self {
        let place = text.lines().find_map(|line| {
            let mut parts = line.trim_start().strip_prefix("--> ")?.rsplitn(3, ':').skip(1);
            let line = parts.next()?.parse().ok()?;
            Some((parts.next()?.to_owned(), line))
        });
        let message = text.rsplit_once("error: ").map_or(text, |(_, message)| message).trim();
        let message = match message {
            "`if` keyword is required before rule body" | "`contains` keyword is required for partial set rules" => {
                format!("{message}: write `deny contains x if {{ ... }}`, because these rules are Rego version 1")
            }
            message if message.contains("execution exceeded time limit") => {
                "the rules exceed the limit of five million evaluation steps".to_owned()
            }
            message => truncate(message, MAX_MESSAGE_CHARS),
        };
        Self { error, place, message }
    }

    /// Rules without the set that is evaluated in `package main`.
    pub(crate) fn without_set(modules: &[Ref<Module>], set: RuleSet) -> Self {
        let name_of_set = set.name();
        let package = |module: &Module| module.package.refr.span().text().to_owned();
        let place = |span: &regorus::unstable::Span| Some((span.source.file().clone(), span.line));
        let is_set = |rule: &Ref<Rule>| matches!(&**rule, Rule::Spec { head: RuleHead::Set { .. }, .. });
        let (place, message) = match modules.iter().find(|module| package(module) == "main") {
            None => {
                let found = modules.first().map(|module| &module.package);
                let name = found.map_or("", |package| package.refr.span().text());
                let message = format!("the rules of `package {name}` are not evaluated; write `package main`");
                (found.and_then(|package| place(&package.span)), message)
            }
            Some(main) => match main.policy.iter().find(|rule| is_set(rule)) {
                Some(rule) => {
                    let name = rule.span().text().split(|c: char| !(c.is_alphanumeric() || c == '_')).next();
                    let message = format!(
                        "`{}` is not evaluated; `package main` needs the set `{name_of_set}`, as in `{name_of_set} contains x if {{ ... }}`",
                        name.unwrap_or_default()
                    );
                    (place(rule.span()), message)
                }
                None => (
                    place(&main.package.span),
                    format!(
                        "`package main` needs the set `{name_of_set}`, as in `{name_of_set} contains x if {{ ... }}`"
                    ),
                ),
            },
        };
        Self { error: RuleError::Undefined, place, message }
    }
}

impl fmt::Display for Mistake {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let Some((file, line)) = &self.place {
            write!(f, "{file}:{line}: ")?;
        }
        f.write_str(&self.message)
    }
}
