//! Decides whether a review fails `--fail-on`, and names the resource that makes it fail.

use plangate_findings::{Detail, code};
use plangate_overview::{Finding, PlanSummary, ReviewSummary, Severity};

pub(crate) const UNCHECKED: &str = "unchecked";

/// The value of `--fail-on`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Threshold {
    Severity(Severity),
    /// Everything that is not routine.
    Unchecked,
}

impl Threshold {
    /// Returns why the review fails, if it does.
    pub(crate) fn why_failed(self, review: &ReviewSummary<'_>, allows_unknown: bool) -> Option<String> {
        let (name, level) = match self {
            Self::Severity(level) => (level.code(), level),
            Self::Unchecked => (UNCHECKED, Severity::Low),
        };
        // A record without a sentence counts as medium, although people see it as "not checked".
        let findings = review.plans.iter().flat_map(|plan| plan.all_findings().map(move |finding| (plan, finding)));
        let reaching = findings.filter(|(plan, one)| one.severity.is_at_least(level) && !plan.is_accepted(one));
        let gravest = reaching.min_by_key(|(_, one)| (one.severity.sort_key(), one.is_vague));

        let first =
            |why: fn(&PlanSummary<'_>) -> Option<String>| review.plans.iter().find_map(|plan| Some((plan, why(plan)?)));
        let (plan, why) = gravest.map(|(plan, finding)| (plan, describe(finding))).or_else(|| match self {
            Self::Unchecked => first(not_routine),
            Self::Severity(_) if allows_unknown => None,
            Self::Severity(_) => first(unreviewable),
        })?;

        let place = if review.plans.len() > 1 { format!(" in `{}`", plan.name) } else { String::new() };
        Some(format!("--fail-on {name}{place}: {why}"))
    }
}

fn describe(finding: &Finding) -> String {
    let severity = finding.severity;
    match finding.subjects.first() {
        Some(one) if one.path.as_deref() == Some(&*Detail::UnknownName.to_path()) => {
            format!("{} may overwrite an existing object, because a name is unknown or redacted", code(&one.address))
        }
        Some(one) if finding.is_vague => {
            format!(
                "{} was not checked, and may affect access or a safeguard",
                place(&one.address, one.path.as_deref())
            )
        }
        Some(one) => format!("there is a {severity} finding about {}", code(&one.address)),
        None => format!("there is a {severity} finding about the whole plan"),
    }
}

fn unreviewable(plan: &PlanSummary<'_>) -> Option<String> {
    let mut changes =
        plan.unreviewable_access().into_iter().filter_map(|place| Some((place, plan.unreviewable.get(place.0)?)));
    let ((address, path), change) = changes.find(|(_, change)| change.acceptance.is_none())?;
    let remedy =
        change.id.as_ref().map(|id| format!("; once somebody has read its configuration, `--accept {id}` accepts it"));
    Some(format!(
        "{} is an access change that cannot be reviewed{}",
        place(address, Some(path)),
        remedy.as_deref().unwrap_or(", and has no id for `--accept`")
    ))
}

fn not_routine(plan: &PlanSummary<'_>) -> Option<String> {
    let why = match plan.verdicts.unchecked.first() {
        Some(first) => format!("{} was not checked", place(&first.address, first.path.as_deref())),
        None => "the rule sets do not accept the plan as a whole".to_owned(),
    };
    (!plan.is_routine).then_some(why)
}

fn place(address: &str, path: Option<&str>) -> String {
    path.filter(|path| !path.is_empty())
        .map_or_else(|| code(address), |path| format!("{} of {}", code(path), code(address)))
}
