//! Which changes of an attribute are harmful.

use plangate_base::pattern::{Pattern, PatternError};
use plangate_findings::{FindingCode, Severity};
use serde::Deserialize;

/// Some attributes, and the change that is harmful in them.
///
/// Of the rules that name a value and can read its form, the first one decides. The rules for `access-lost` and
/// `service-disrupted` all apply besides it, and only to updates.
#[derive(Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct HarmRule {
    /// In shared rules: the types, if it is not for all.
    #[serde(default)]
    pub types: Vec<Pattern>,
    /// The code of the finding. Only `ignored` and `searched` have none.
    pub reason: Option<FindingCode>,
    /// What people call the thing that is lost, or a whole sentence with `{}` for the object. That is a template of
    /// `plangate_findings::Text`, so it can have plurals (`loses|lose`), and a `~` where a headline may end.
    #[serde(default)]
    pub subject: String,
    /// By default it is high, and medium for `monitoring-reduced` and for access that is widened.
    pub severity: Option<Severity>,
    /// The severity in a type that has `log` or `logging` in its name.
    pub severity_for_logs: Option<Severity>,
    /// Whether the change switches the whole object off, which affects all that use it.
    #[serde(default)]
    pub disables: bool,
    /// Whether any other sentence about the resource makes this one unnecessary.
    #[serde(default)]
    pub is_minor: bool,
    /// Another sentence than the usual one for the change.
    pub wording: Option<Wording>,
    /// The harmful change.
    pub change: Direction,
    /// What the number of `lower` or `sooner` counts, if the name of the attribute does not say it.
    #[serde(default)]
    pub unit: String,
    /// The attributes.
    #[serde(default)]
    pub paths: Vec<PathPattern>,
    /// Like `paths`, for keys inside a value, which no schema has: in a map, a JSON text, or blocks with a name and a value.
    #[serde(default)]
    pub keys: Vec<PathPattern>,
}

impl HarmRule {
    /// Whether the rule is about the value at `path`.
    pub fn names(&self, path: &[&str]) -> bool {
        self.paths.iter().chain(&self.keys).any(|pattern| pattern.matches(path))
    }
}

/// A pattern for each of the last names of a path, or with a leading dot for all of them: `versioning*.enabled`, `.state`.
#[derive(Debug, PartialEq, Eq, Deserialize)]
#[serde(try_from = "String")]
pub struct PathPattern {
    is_from_top: bool,
    names: Vec<Pattern>,
}

impl TryFrom<String> for PathPattern {
    type Error = PatternError;

    fn try_from(text: String) -> Result<Self, PatternError> {
        let from_top = text.strip_prefix('.');
        let names = from_top.unwrap_or(&text).split('.').map(Pattern::new).collect::<Result<_, _>>()?;
        Ok(Self { is_from_top: from_top.is_some(), names })
    }
}

impl PathPattern {
    fn matches(&self, path: &[&str]) -> bool {
        (self.names.len() == path.len() || !self.is_from_top && self.names.len() < path.len())
            && self.names.iter().rev().zip(path.iter().rev()).all(|(pattern, name)| pattern.matches(name))
    }
}

/// A sentence for a special case.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Wording {
    /// That of `resized`.
    Resize,
    /// A number that becomes zero turns the subject off.
    OffAtZero,
}

/// The direction in which a value changes for the worse.
#[derive(Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Direction {
    /// Nothing at or below the path is judged.
    Ignored,
    /// A later rule does not ignore the path.
    Searched,
    /// The resource is destroyed.
    Deleted,
    /// The resource is created. It needs `setting_of`, unless it is an IAM policy or binding of Google.
    Created,
    /// A flag, or a word such as `ENABLED`, goes off. Unset is off.
    TurnedOff,
    /// The same, but unset is on.
    SetOff,
    /// A flag goes on. The subject is what that switches off.
    TurnedOn,
    /// A number falls. Unset is zero, and a negative one is unlimited. `600s` and `P7D` are numbers too.
    Lower,
    /// The same, but zero and unset are unlimited too.
    Sooner,
    /// A number becomes zero.
    Zero,
    /// The same, but unset is not zero.
    SetZero,
    /// A number, `2Gi` or an instance size falls by more than this factor. Zero is unset.
    Falls(u8),
    /// The same, or it becomes zero.
    Steep(u8),
    /// A text, a list or a block is removed.
    Emptied,
    /// A list gets shorter.
    Fewer,
    /// A list gets longer.
    More,
    /// A word moves to a later one of these groups. `-` is unset.
    Down(Vec<Vec<String>>),
    /// The first number of a version rises.
    Major,
    /// Lifecycle rules delete objects sooner. For old versions and snapshots, the default severity applies.
    Expiry,
    /// Lifecycle rules delete images sooner.
    Images,
    /// The name of a policy or a version admits an older TLS.
    Tls,
    /// A policy newly denies ordinary use to everybody, without a condition.
    Lockout,
    /// A string below one of these keys, or any string if there are none, is removed or replaced.
    Loses(Vec<String>),
    /// One of these words appears.
    Gains(Vec<String>),
    /// A text, a list or a block is set for the first time.
    Appears,
    /// A value becomes another one.
    Changes,
    /// The same, and `apply_immediately` says when the server restarts, and so how severe that is.
    Restarts,
    /// An instance size becomes at least four times larger or smaller.
    Resized,
    /// A version rises to another major one, as its engine counts them.
    Upgrade,
}

/// The object of which a type is only a setting.
#[derive(Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SettingOf {
    /// The attribute that names it.
    pub attribute: String,
    /// Its type, if a plan has the `name` of a new one. The setting of a new object does no harm.
    #[serde(rename = "type")]
    pub kind: Option<String>,
}
