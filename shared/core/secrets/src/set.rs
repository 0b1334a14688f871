//! Collects secrets with their causes, and decides which of them, and which of their parts, are searched for.

pub(crate) mod documents;
pub(crate) mod exceptions;
pub(crate) mod parts;
pub(crate) mod vocabulary;

use std::borrow::Cow;
use std::collections::BTreeSet;

use plangate_base::hashing::HashMap;
use plangate_plan::value::Value;

pub use crate::cause::SecretCause;
use crate::search::encodings::is_simple;
use crate::search::{SearchIndex, SecretOrigin, SecretSearch, SensitiveText, layers};
use documents::DocumentValues;
use exceptions::{is_exempt, is_lambda_runtime, is_too_short};
use parts::{is_word, split_parts};
use vocabulary::{is_iam_grammar, is_iam_word, is_key_with_name};

/// The address and the path at which a secret was found. Either can be empty.
pub(crate) type Location<'l> = (&'l str, &'l str);
pub(crate) const NOWHERE: Location<'static> = ("", "");

/// The secrets of a plan or a state.
pub(crate) struct SecretSet<'d> {
    /// Each secret has its first location.
    secrets: HashMap<(Cow<'d, str>, SecretCause), String>,
    public_values: &'d [String],
    /// The names of the AWS resources.
    pub(crate) resource_names: BTreeSet<String>,
    /// The ids of the accounts that are displayed as the run's targets.
    pub(crate) accounts: Vec<&'d str>,
    /// The withheld values and workspace secrets. The exceptions for IAM's grammar, accounts and runtimes cover no part of them.
    pub(crate) protected: BTreeSet<String>,
    /// The images and hosts in marked JSON, and the outputs that other states publish. An apply may have recorded them as secrets.
    pub(crate) readable: BTreeSet<String>,
    /// What Helm renders from secret values. It also has the public ones, so it must never be split into parts.
    pub(crate) rendered: BTreeSet<String>,
    /// The blocks of Helm and of templates that render a secret.
    pub(crate) rendering_blocks: BTreeSet<String>,
}

impl<'d> SecretSet<'d> {
    pub(crate) fn new(public_values: &'d [String]) -> Self {
        Self {
            secrets: HashMap::default(),
            public_values,
            resource_names: BTreeSet::new(),
            accounts: Vec::new(),
            protected: BTreeSet::new(),
            readable: BTreeSet::new(),
            rendered: BTreeSet::new(),
            rendering_blocks: BTreeSet::new(),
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

        let is_marked = matches!(cause, SecretCause::Marked | SecretCause::Contained | SecretCause::RemoteOutput);
        if is_marked && (text.contains("\"image\"") || text.contains("\"host\"")) {
            self.readable.extend(DocumentValues::from_text(text.trim()).names);
        }

        let separator = if path.is_empty() || path.starts_with('[') { "" } else { "." };
        let location = self.secrets.entry((text, cause)).or_default();
        if location.is_empty() {
            *location = [address, separator, path].concat();
        }
    }

    pub(crate) fn is_marked(&self, text: &str) -> bool {
        self.secrets.contains_key(&(Cow::Borrowed(text), SecretCause::Marked))
    }

    /// Whether `text` is a secret, even if it is too short or too common to be searched for.
    pub(crate) fn contains(&self, text: &str) -> bool {
        use SecretCause::{Contained, Former, Marked, RemoteOutput, Withheld};
        [Withheld, Marked, Contained, Former, RemoteOutput]
            .into_iter()
            .any(|cause| self.secrets.contains_key(&(Cow::Borrowed(text), cause)))
    }

    pub(crate) fn has_cause(&self, cause: SecretCause) -> bool {
        self.secrets.keys().any(|(text, own)| *own == cause && self.is_searched(text, cause))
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
            Value::Null | Value::Bool(_) | Value::Unknown | Value::Redacted(_) | Value::Reference(_) => {}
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
            SecretCause::Former => self.is_readable(text),
            _ => false,
        };
        let is_public = self.public_values.iter().any(|value| value.trim() == text);
        let is_evident = (is_iam_grammar(text) || self.accounts.contains(&text)) && self.may_relax(text);

        !(is_ordinary || is_public || is_evident || is_exempt(text))
    }

    /// Whether the exceptions for IAM's grammar, accounts and runtimes can apply to `text`.
    pub(crate) fn may_relax(&self, text: &str) -> bool {
        !self.protected.iter().any(|secret| secret.contains(text))
    }

    fn is_readable(&self, text: &str) -> bool {
        self.readable.contains(text) && self.may_relax(text)
    }

    /// Returns the parts of a secret that are searched for alone.
    fn parts(&self, text: &str, origin: SecretCause) -> Vec<String> {
        let mut parts = split_parts(text);
        let DocumentValues { secrets, mut names, .. } = DocumentValues::from_text(text);
        parts.extend(names.iter().cloned());
        names.retain(|name| origin != SecretCause::Withheld && self.is_readable(name));
        parts.retain(|part| !names.contains(part));
        parts.extend(secrets);
        parts
    }

    /// Visits each secret, and the parts of those that are searched for.
    fn visit(&self, mut visit: impl FnMut(SecretPart<'_>)) {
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
                for part in self.parts(text, *origin) {
                    report(&part, cause);
                }
            }
        }
    }

    /// Lists the texts that are searched for, with their causes and locations.
    pub(crate) fn origins(&self) -> Vec<SecretOrigin> {
        let mut origins = Vec::new();
        self.visit(|part| {
            let is_part_of_marked = part.origin == SecretCause::Marked && !self.is_marked(part.text);
            let cause = if is_part_of_marked { SecretCause::Contained } else { part.origin };
            if part.is_searched {
                origins.push(SecretOrigin { cause, location: part.location.to_owned(), secret: part.to_text() });
            }
        });
        origins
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

        let search = SecretSearch::new(SearchIndex { common, runtimes, ..SearchIndex::new(&texts) });
        (texts, search)
    }
}

/// A secret, or a part of one.
struct SecretPart<'s> {
    text: &'s str,
    cause: SecretCause,
    /// The cause of the whole secret.
    origin: SecretCause,
    location: &'s str,
    is_searched: bool,
}

impl SecretPart<'_> {
    fn to_text(&self) -> SensitiveText {
        SensitiveText { text: self.text.to_owned(), is_word: self.cause != SecretCause::Withheld && is_word(self.text) }
    }
}
