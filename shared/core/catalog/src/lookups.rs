//! The kinds of object that resources refer to: how a text names one, and which call finds it. `references.md` explains the fields.

use std::collections::BTreeMap;

use plangate_base::arn::Arn;
use plangate_base::pattern::Pattern;
use serde::Deserialize;
use serde_json::Value as Json;

use crate::terms::{Clauses, Expression};

/// The longest ARN.
const MAX_TEXT_BYTES: usize = 2048;
/// What is recorded for a fact of which only the presence matters.
pub const SET: &str = "set";

#[derive(Debug, Default, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Lookups {
    /// By their names in botocore.
    pub services: BTreeMap<String, Api>,
    pub kinds: BTreeMap<String, Kind>,
    /// The resource types that can create and remove objects which no plan shows.
    pub opaque_types: Vec<Pattern>,
}

#[derive(Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Api {
    /// Its id in the SDK's configuration.
    pub id: String,
    /// The start of its host name, unless that is its name.
    pub host: Option<String>,
    pub protocol: Protocol,
}

#[derive(Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Protocol {
    /// With the prefix of its targets.
    Json(String),
    #[serde(rename = "json-1-0")]
    OlderJson(String),
    /// With its version.
    Query(String),
    Rest,
}

#[derive(Debug, Default, PartialEq, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Kind {
    /// Its key in the file.
    #[serde(skip)]
    pub key: String,
    pub noun: String,
    /// The forms of a name that is no ARN.
    pub text: Vec<Form>,
    /// The forms of `SERVICE:RESOURCE` in an ARN.
    pub arn: Vec<Form>,
    /// The template of an ARN, if the call needs one.
    pub id: Option<String>,
    /// The names that exist in every account.
    pub built_in: Option<Expression>,
    /// The names of which a lookup can be wrong, for example because AWS creates the object when it is first used.
    pub only_listed: Option<Expression>,
    /// Whether AWS offers such objects, and no account has its own.
    pub is_offered: bool,
    /// The types that manage such an object, each with the attributes of its name.
    pub made_by: BTreeMap<String, Vec<String>>,
    /// Whether a creation can find its name taken.
    pub has_chosen_name: bool,
    /// Whether one resource can create it in several regions.
    pub can_have_replicas: bool,
    /// When several objects can have one name.
    pub may_repeat_if: Option<Clauses>,
    pub call: Option<Call>,
    pub facts: BTreeMap<String, Fact>,
    pub users: Option<Users>,
}

/// A regular expression for a whole text, with the group `name`.
#[derive(Debug, PartialEq, Deserialize)]
#[serde(from = "String")]
pub struct Form {
    /// What an ARN's form has before its first colon.
    service: String,
    whole: Expression,
}

#[derive(Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Call {
    pub service: String,
    pub operation: String,
    pub input: Json,
    /// The method and the path, for a REST API.
    pub request: Option<String>,
    /// The errors, or statuses, which say that the object does not exist.
    pub missing: Vec<String>,
    /// What a response must have at each path, or else the object does not exist.
    pub found: BTreeMap<String, Json>,
    /// Where a response says that it has another page.
    pub next: Option<String>,
    /// The header with the object's region, which even an error has if the object exists.
    pub region_header: Option<String>,
}

/// A part of a response that is recorded.
#[derive(Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Fact {
    pub at: String,
    /// The values with which nothing can use the object, each in words.
    pub unusable: BTreeMap<String, String>,
    /// What a list says about the object if the fact is set.
    pub remark: Option<String>,
}

/// How to find what keeps an object from being deleted.
#[derive(Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Users {
    /// The type whose deletion needs that.
    pub of: String,
    pub call: Call,
    /// Where the response lists them.
    pub at: String,
    /// The types that can name the object, each with the attributes by which its entries in the response are recognized.
    pub shown_by: BTreeMap<String, Vec<String>>,
}

/// An object of AWS, as a text names it.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ObjectId {
    pub name: String,
    /// The ARN up to the end of the name, if the text is one.
    pub arn: Option<String>,
    pub account: Option<String>,
    pub region: Option<String>,
    /// The other groups of its form, and as `1` and `2` the values that complete the name.
    pub parts: BTreeMap<String, String>,
}

impl Lookups {
    pub(crate) fn with_ids(mut self) -> Self {
        self.kinds.iter_mut().for_each(|(key, kind)| kind.key.clone_from(key));
        self
    }

    /// Whether resources of a type can create and remove objects that no plan shows.
    pub fn is_opaque(&self, kind: &str) -> bool {
        self.opaque_types.iter().any(|pattern| pattern.matches(kind))
    }
}

impl Kind {
    /// Returns `None` unless `text` has one of the forms. Those admit nothing that could lead a call elsewhere.
    pub fn parse(&self, text: &str) -> Option<ObjectId> {
        if text.len() > MAX_TEXT_BYTES {
            return None;
        }
        if !text.starts_with("arn:") {
            return self.text.iter().find_map(|form| Some(form.parse(text)?.0));
        }

        let Arn { service, region, account, resource, .. } = Arn::parse(text)?;
        if [region, account].iter().any(|field| field.contains(['*', '?', '$'])) {
            return None;
        }
        let mut forms = self.arn.iter().filter(|form| form.service == service);
        let (id, after_name) = forms.find_map(|form| form.parse(&format!("{service}:{resource}")))?;
        let given = |field: &str| (!field.is_empty()).then(|| field.to_owned());
        let arn = text.get(..text.len().checked_sub(after_name)?)?.to_owned();
        Some(ObjectId { arn: Some(arn), account: given(account), region: given(region), ..id })
    }

    pub fn is_built_in(&self, name: &str) -> bool {
        self.built_in.as_ref().is_some_and(|names| names.is_match(name) == Some(true))
    }

    pub fn is_only_listed(&self, name: &str) -> bool {
        self.only_listed.as_ref().is_some_and(|names| names.is_match(name) != Some(false))
    }
}

impl Form {
    /// Also returns the number of bytes after the name.
    fn parse(&self, text: &str) -> Option<(ObjectId, usize)> {
        let regex = self.whole.regex()?;
        let found = regex.captures(text)?;
        let groups = regex.capture_names().flatten();
        let groups = groups.filter_map(|group| Some((group.to_owned(), found.name(group)?.as_str().to_owned())));
        let mut parts: BTreeMap<_, _> = groups.collect();

        let id = ObjectId {
            name: parts.remove("name")?,
            arn: None,
            account: parts.remove("account"),
            region: parts.remove("region"),
            parts,
        };
        Some((id, text.len() - found.name("name")?.end()))
    }

    /// Whether it is a valid expression with the group `name`.
    pub fn is_valid(&self) -> bool {
        self.whole.regex().is_some_and(|regex| regex.capture_names().any(|group| group == Some("name")))
    }
}

impl From<String> for Form {
    fn from(text: String) -> Self {
        let service = text.split(':').next().unwrap_or_default().to_owned();
        Self { service, whole: format!("^(?:{text})$").into() }
    }
}

impl Fact {
    /// Whether only [`SET`] is recorded, and not its value.
    pub fn is_flag(&self) -> bool {
        self.remark.is_some() || self.unusable.contains_key(SET)
    }
}
