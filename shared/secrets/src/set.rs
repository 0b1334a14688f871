//! Collects secrets with their causes, and decides which of them, and which of their parts, are searched for.

pub(crate) mod exceptions;
pub(crate) mod parts;
mod vocabulary;

use std::borrow::Cow;
use std::collections::{BTreeSet, HashMap};

use foldhash::fast::RandomState;
use plangate_plan::value::Value;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::rules::RulesVersion;
use crate::search::encodings::is_simple;
use crate::search::{SearchIndex, SecretSearch, SensitiveText, layers};
use exceptions::{is_exempt, is_lambda_runtime, is_too_short};
use parts::{is_word, split_parts};
use vocabulary::{is_iam_grammar, is_iam_word, is_key_with_name};

/// The reason why a text is a secret.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[schemars(inline)]
pub enum SecretCause {
    /// The policy withholds it, or it is a workspace secret. Only the minimum length applies as an exception.
    Withheld,
    /// It is marked as sensitive.
    Marked,
    /// It is part of a set, an object or a document that is marked as a whole.
    Contained,
    /// It was redacted at the last apply, or a secret replaces it.
    Former,
    /// It has the form or the name of a credential.
    Credential,
    /// It has a name such as `DB_SECRET`, which can also mean where a secret is stored.
    CredentialOrName,
    /// It belongs to a `random_*` resource that generates a secret.
    Random,
    /// A provider computes it from a secret.
    Computed,
    /// It exceeds the limits of decoding.
    Undecodable,
    /// It may have been redacted at the last apply, of which there is no record.
    Unrecorded,
}

impl SecretCause {
    /// Whether the lines and JSON strings of such a text are also searched for alone.
    fn has_parts(self, text: &str) -> bool {
        match self {
            Self::Withheld | Self::Marked | Self::Contained | Self::Former => true,
            Self::Credential | Self::CredentialOrName => text.starts_with("-----"),
            Self::Random | Self::Computed | Self::Undecodable | Self::Unrecorded => false,
        }
    }
}

/// The address and the path at which a secret was found. Either can be empty.
pub(crate) type Location<'l> = (&'l str, &'l str);
pub(crate) const NOWHERE: Location<'static> = ("", "");

/// The secrets of a plan or a state, by rules 4 and later.
pub(crate) struct SecretSet<'d> {
    pub(crate) rules: RulesVersion,
    /// Each secret has its first location, if `keeps_locations` is set.
    secrets: HashMap<(Cow<'d, str>, SecretCause), String, RandomState>,
    pub(crate) keeps_locations: bool,
    public_values: &'d [String],
    /// The names of the AWS resources.
    pub(crate) resource_names: BTreeSet<String>,
    /// The ids of the accounts that are displayed as the run's targets.
    pub(crate) accounts: Vec<&'d str>,
    /// The withheld values and workspace secrets. The exceptions of rules 5 cover no part of them.
    pub(crate) protected: BTreeSet<String>,
}

impl<'d> SecretSet<'d> {
    pub(crate) fn new(rules: RulesVersion, public_values: &'d [String]) -> Self {
        Self {
            rules,
            secrets: HashMap::default(),
            keeps_locations: false,
            public_values,
            resource_names: BTreeSet::new(),
            accounts: Vec::new(),
            protected: BTreeSet::new(),
        }
    }

    pub(crate) fn len(&self) -> usize {
        self.secrets.len()
    }

    /// Whether [`Self::resource_names`] could make a difference.
    pub(crate) fn needs_resource_names(&self) -> bool {
        self.secrets.keys().any(|(text, cause)| {
            matches!(cause, SecretCause::Contained | SecretCause::CredentialOrName)
                || (cause.has_parts(text) && !is_simple(text))
        })
    }

    pub(crate) fn add(&mut self, (address, path): Location<'_>, text: impl Into<Cow<'d, str>>, cause: SecretCause) {
        let text = text.into();
        if cause == SecretCause::Withheld {
            self.protected.insert(text.to_string());
        }

        let separator = if path.is_empty() || path.starts_with('[') { "" } else { "." };
        let location = || if self.keeps_locations { [address, separator, path].concat() } else { String::new() };
        self.secrets.entry((text, cause)).or_insert_with(location);
    }

    pub(crate) fn is_marked(&self, text: &str) -> bool {
        self.secrets.contains_key(&(Cow::Borrowed(text), SecretCause::Marked))
    }

    /// Adds the texts that no mark has added already.
    pub(crate) fn add_unmarked(&mut self, address: &str, texts: impl IntoIterator<Item = String>, cause: SecretCause) {
        for text in texts {
            if !self.is_marked(&text) {
                self.add((address, ""), text, cause);
            }
        }
    }

    /// Adds the strings and numbers of `value`. Keys are its structure, and no secrets.
    pub(crate) fn add_value(&mut self, location: Location<'_>, value: &Value<'d>, cause: SecretCause) {
        let inner = if cause == SecretCause::Marked { SecretCause::Contained } else { cause };
        match value {
            Value::Null | Value::Bool(_) => {}
            Value::String(text) => self.add(location, text.clone(), cause),
            Value::Number(digits) => self.add(location, *digits, cause),
            Value::Array(items) => items.iter().for_each(|item| self.add_value(location, item, inner)),
            Value::Object(fields) => {
                let is_iam_condition = inner == SecretCause::Contained && value.field("test").is_some();
                for (name, field) in fields {
                    match name.as_ref() {
                        "variable" if is_iam_condition && field.text().is_some_and(is_key_with_name) => {}
                        "values" if is_iam_condition => {
                            field
                                .leaves()
                                .into_iter()
                                .for_each(|leaf| self.add_value(location, leaf, SecretCause::Marked));
                        }
                        _ => self.add_value(location, field, inner),
                    }
                }
            }
        }
    }

    /// Whether unmarked copies of a text with this cause are redacted.
    pub(crate) fn is_searched(&self, text: &str, cause: SecretCause) -> bool {
        let is_ordinary = match cause {
            SecretCause::Withheld => return !is_too_short(text),
            SecretCause::Contained => self.resource_names.contains(text) || is_iam_word(text),
            SecretCause::CredentialOrName => self.resource_names.contains(text),
            _ => false,
        };
        let is_public = self.public_values.iter().any(|value| value.trim() == text);
        let is_evident = (is_iam_grammar(text) || self.accounts.contains(&text)) && self.may_relax(text);

        !(is_ordinary || is_public || is_evident || is_exempt(text))
    }

    /// Whether the exceptions of rules 5 can apply to `text`.
    pub(crate) fn may_relax(&self, text: &str) -> bool {
        self.rules >= RulesVersion::V5 && !self.protected.iter().any(|secret| secret.contains(text))
    }

    /// Visits each secret, and the parts of those that are searched for.
    pub(crate) fn visit(&self, mut visit: impl FnMut(SecretPart<'_>)) {
        for ((text, origin), location) in &self.secrets {
            let mut report = |text: &str, cause| {
                let is_searched = self.is_searched(text, cause);
                visit(SecretPart { text, cause, origin: *origin, location, is_searched });
                is_searched
            };

            // A secret that was read from a file ends in a newline, and a copy of it often does not.
            let text = text.trim();
            if !report(text, *origin) || !origin.has_parts(text) {
                continue;
            }
            if let Some(decoded) = layers::decode_whole(text) {
                report(decoded.trim(), *origin);
            }
            if !is_simple(text) {
                let cause = match origin {
                    SecretCause::Withheld => SecretCause::Withheld,
                    // The parts of a policy are the values of its conditions.
                    _ if text.contains("\"Statement\"") => SecretCause::Marked,
                    _ => SecretCause::Contained,
                };
                for part in split_parts(text) {
                    report(&part, cause);
                }
            }
        }
    }

    /// Returns the texts that are searched for, sorted, and the search for them.
    pub(crate) fn compile(&self) -> (Vec<SensitiveText>, SecretSearch) {
        let mut texts = Vec::new();
        let mut common = BTreeSet::new();
        let mut runtimes = BTreeSet::new();
        self.visit(|part| {
            if part.is_searched {
                texts.push(part.to_text());
            } else if !part.text.is_empty() {
                common.insert(part.text.to_owned());
            }
            if part.cause == SecretCause::Contained && is_lambda_runtime(part.text) && self.may_relax(part.text) {
                runtimes.insert(part.text.to_owned());
            }
        });
        texts.sort_unstable();
        texts.dedup();

        // Release 0.4 has recorded such runtimes as former secrets.
        if !runtimes.is_empty() {
            self.visit(|part| {
                let is_runtime =
                    matches!(part.cause, SecretCause::Contained | SecretCause::Former) && is_lambda_runtime(part.text);
                runtimes.retain(|runtime| is_runtime || !part.is_searched || !runtime.contains(part.text));
            });
        }

        let search = SecretSearch::new(self.rules, SearchIndex { common, runtimes, ..SearchIndex::new(&texts) });
        (texts, search)
    }
}

/// A secret, or a part of one.
pub(crate) struct SecretPart<'s> {
    pub(crate) text: &'s str,
    pub(crate) cause: SecretCause,
    /// The cause of the whole secret.
    pub(crate) origin: SecretCause,
    pub(crate) location: &'s str,
    pub(crate) is_searched: bool,
}

impl SecretPart<'_> {
    pub(crate) fn to_text(&self) -> SensitiveText {
        SensitiveText { text: self.text.to_owned(), is_word: self.cause != SecretCause::Withheld && is_word(self.text) }
    }
}
