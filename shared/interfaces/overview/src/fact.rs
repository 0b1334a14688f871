//! One line of a first screen.

use plangate_base::display::count;
use plangate_base::time::Timestamp;
use plangate_findings::{ForbidMatch, RuleWarnings, Severity, SeverityCounts};

/// The label of changes that are neither a finding nor routine.
pub const NOT_CHECKED: &str = "NOT CHECKED";

/// How much a fact matters for the decision.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Weight {
    /// It tells what the decision is about.
    Plain,
    /// It is a reason to look closely.
    Notice,
    /// Something is lost or fails.
    Danger,
}

/// The facts that some surface places or marks in a way of its own. Labels are only for display.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum FactKind {
    /// A finding, or a deletion that the policy allows.
    Finding(Severity),
    /// Changes that are neither a finding nor routine.
    Unchecked,
    /// Something that is good to know, and no part of the summary.
    Background,
    /// The objects outside the workspace that the change names.
    ReliesOn,
    /// A language model guesses that a resource will fail.
    ModelWarning,
    /// The workspaces that read the outputs.
    Readers,
    /// An entry of the policy's `forbid` matches, or may.
    Forbidden,
    /// A custom rule warns.
    RuleWarning,
    /// How the plan compares with those of other workspaces.
    Comparison,
    /// A line that says what changes. It comes before all other facts.
    Summary,
    /// How the monthly cost changes. Its detail has the largest items.
    Cost,
    /// The plan covers only a part of the configuration.
    Partial,
    /// Running instances are replaced.
    InstanceRefresh,
    /// Something is unknown until apply or redacted, and cannot be reviewed.
    Unreviewable,
    /// What limits a review, and how to lift that.
    Limitation,
    /// Where an apply acts.
    Account,
    /// Who has approved a run that needs more approvals.
    Agreed,
    /// Who proposed the run.
    Proposer,
    /// The proposer's message.
    Purpose,
    /// The commit or the pull request.
    Source,
    /// What waits for the workspace's lock.
    Lock,
    /// When the plan expires.
    Expiry,
    /// What an approval does.
    Approval,
    /// What becomes of the plan of a pull request, and of its reviews, at the merge.
    Merge,
    /// Anything else.
    Other,
}

/// One fact: a label and a text.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Fact {
    /// What it is about.
    pub kind: FactKind,
    /// The label.
    pub label: &'static str,
    /// The text.
    pub text: String,
    /// The addresses that it is about, unless the text names them.
    pub resources: String,
    /// The whole addresses of a finding, the main one first, for links to the diff.
    pub addresses: Vec<String>,
    /// The files and lines in `resources` that have a URL, in their order.
    pub links: Vec<(String, String)>,
    /// Further sentences, with names in backticks.
    pub detail: String,
    /// The start of `detail` that must not be folded.
    pub open_detail: String,
    /// What stays where the rest is folded: the one place of a finding, or a warning without its addresses.
    pub place: String,
    /// The workspaces that it holds for, in a summary of several runs.
    pub workspaces: String,
    /// How many findings it stands for.
    pub finding_count: u64,
    /// How much it matters.
    pub weight: Weight,
    /// A time behind the text. Each surface writes it in its own way.
    pub at: Option<Timestamp>,
    /// Whether the text is a web address.
    pub is_link: bool,
}

impl Fact {
    /// A fact that is only a text.
    pub fn new(label: &'static str, text: impl Into<String>, weight: Weight) -> Self {
        Self {
            kind: FactKind::Other,
            label,
            text: text.into(),
            resources: String::new(),
            addresses: Vec::new(),
            links: Vec::new(),
            detail: String::new(),
            open_detail: String::new(),
            place: String::new(),
            workspaces: String::new(),
            finding_count: 0,
            weight,
            at: None,
            is_link: false,
        }
    }

    /// One note for each warning of a custom rule.
    pub fn from_rule_warnings(warnings: &RuleWarnings) -> impl Iterator<Item = Self> {
        warnings
            .to_sentences()
            .into_iter()
            .map(|text| Self::new("note", text, Weight::Notice).with_kind(FactKind::RuleWarning))
    }

    #[must_use]
    pub fn with_kind(self, kind: FactKind) -> Self {
        Self { kind, ..self }
    }

    /// Whether it is a finding of any severity.
    pub const fn is_finding(&self) -> bool {
        matches!(self.kind, FactKind::Finding(_))
    }

    /// Whether it is a critical or high finding.
    pub const fn is_severe(&self) -> bool {
        matches!(self.kind, FactKind::Finding(Severity::Critical | Severity::High))
    }

    /// Returns it without what an interface may fold: details, and lists of addresses.
    pub fn to_brief(&self) -> Self {
        let mut brief = self.clone();
        match self.kind {
            FactKind::Finding(_) => (brief.resources, brief.detail) = (self.place.clone(), self.open_detail.clone()),
            FactKind::Cost => brief.detail.clear(),
            FactKind::Unreviewable if !self.place.is_empty() => {
                (brief.text, brief.detail) = (self.place.clone(), String::new())
            }
            _ => {}
        }
        brief
    }

    /// Splits `detail` into what stays open, and what is folded.
    pub fn split_detail(&self) -> (&str, &str) {
        match self.detail.strip_prefix(&self.open_detail) {
            Some(rest) if self.is_finding() => (&self.open_detail, rest.trim_start()),
            _ => (&self.detail, ""),
        }
    }

    /// Whether it belongs to the summary, and so must not be folded away.
    pub fn needs_attention(&self) -> bool {
        match self.kind {
            FactKind::Summary | FactKind::ReliesOn => false,
            FactKind::Background | FactKind::Readers => self.weight == Weight::Danger,
            FactKind::Comparison => self.weight != Weight::Plain,
            _ => self.weight != Weight::Plain || self.is_prose(),
        }
    }

    /// Whether the text is a sentence with names in backticks. Other texts are shown exactly as they are.
    pub const fn is_prose(&self) -> bool {
        matches!(
            self.kind,
            FactKind::Finding(_)
                | FactKind::Summary
                | FactKind::ReliesOn
                | FactKind::Cost
                | FactKind::Unchecked
                | FactKind::Forbidden
                | FactKind::RuleWarning
                | FactKind::Comparison
                | FactKind::Unreviewable
                | FactKind::Limitation
        )
    }

    /// Returns the workspaces and the resources on one line.
    pub fn location(&self) -> String {
        match (self.workspaces.as_str(), self.resources.as_str()) {
            ("", resources) => resources.to_owned(),
            (workspaces, "") => format!("in {workspaces}"),
            (workspaces, resources) => format!("in {workspaces}: {resources}"),
        }
    }

    /// Splits `text`, which has some of `resources`, into pieces with and without a URL.
    pub fn with_links<'f>(&'f self, mut text: &'f str) -> Vec<(&'f str, Option<&'f str>)> {
        let mut pieces = Vec::new();
        for (place, url) in &self.links {
            let is_whole = |(before, after): &(&str, &str)| {
                (before.is_empty() || before.ends_with(' ')) && !after.starts_with(|c: char| c.is_ascii_digit())
            };
            if let Some((before, after)) = text.split_once(place.as_str()).filter(is_whole) {
                pieces.extend([(before, None), (place.as_str(), Some(url.as_str()))]);
                text = after;
            }
        }
        pieces.push((text, None));
        pieces.retain(|(text, _)| !text.is_empty());
        pieces
    }

    /// Whether it is a finding whose sign says as much as its label.
    pub fn is_named_by_sign(&self) -> bool {
        matches!(self.kind, FactKind::Finding(severity) if self.label.eq_ignore_ascii_case(severity.code()))
    }

    /// The sign before the label, with a space, for interfaces without colored text.
    pub const fn sign(&self) -> &'static str {
        match (self.kind, self.weight) {
            (FactKind::Finding(severity), _) => severity_sign(severity),
            (FactKind::Forbidden, Weight::Danger) => "⛔ ",
            (_, Weight::Danger)
            | (FactKind::Forbidden | FactKind::InstanceRefresh | FactKind::Unreviewable, Weight::Notice) => "⚠️ ",
            _ => "",
        }
    }
}

impl From<&ForbidMatch> for Fact {
    fn from(entry: &ForbidMatch) -> Self {
        let (label, weight) =
            if entry.is_blocking() { ("forbidden", Weight::Danger) } else { ("policy", Weight::Notice) };
        Self::new(label, entry.to_string(), weight).with_kind(FactKind::Forbidden)
    }
}

/// Counts the findings that rows stand for.
fn count_findings<'f>(facts: impl IntoIterator<Item = &'f Fact>) -> SeverityCounts {
    let severities = facts.into_iter().filter_map(|fact| match fact.kind {
        FactKind::Finding(severity) => Some((0..fact.finding_count).map(move |_| severity)),
        _ => None,
    });
    severities.flatten().collect()
}

/// Says what a comment or a message is missing without these rows: `12 findings (3 critical, 9 high) and 2 other lines`.
pub fn describe_omitted(facts: &[&Fact]) -> String {
    let findings = count_findings(facts.iter().copied());
    let others = facts.iter().filter(|fact| fact.finding_count == 0).count() as u64;

    match (findings.total(), others) {
        (0, _) => count(others, "line"),
        (total, 0) => format!("{} ({findings})", count(total, "finding")),
        (total, _) => format!("{} ({findings}) and {}", count(total, "finding"), count(others, "other line")),
    }
}

/// Returns a colored dot and a space.
pub const fn severity_sign(severity: Severity) -> &'static str {
    match severity {
        Severity::Critical => "🔴 ",
        Severity::High => "🟠 ",
        Severity::Medium => "🟡 ",
        Severity::Low => "⚪ ",
    }
}
