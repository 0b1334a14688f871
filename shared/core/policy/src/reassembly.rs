//! Reassembly: a plan with findings is made again with other values of its variables, until it has none. The command line does that for
//! the proposer. The control plane judges each of these plans like any other, and sets no variable.
//!
//! [`next`] decides after each plan how it goes on. It depends on the plans so far and on nothing else.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use plangate_findings::{FindingRecord, PolicyChecksRecord};
use serde_json::Value;

use crate::toggles::{ReassemblyRules, Toggle};

/// The most plans that a reassembly makes. The proposer's own plan does not count.
pub const MOST_PLANS: usize = 3;

/// A judged plan.
#[derive(Debug, Clone, Copy)]
pub struct Pass<'a> {
    /// The toggles that this plan has and the one before had not, by their place in the policy. None for the proposer's own plan.
    pub new: &'a [usize],
    /// How the guardrails judged it.
    pub judged: &'a PolicyChecksRecord,
}

/// How a reassembly goes on.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Next {
    /// The newest plan has no findings.
    Passed,
    /// The next plan has these toggles, too.
    Plan(Vec<Chosen>),
    /// It has failed.
    Stop(Stop),
}

/// A toggle for the next plan.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Chosen {
    /// Its place in the policy.
    pub toggle: usize,
    /// The findings that it should avoid.
    pub findings: Vec<FindingRecord>,
}

/// Why a reassembly has failed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Stop {
    /// No toggle is about these findings. A part of the findings is never resolved alone.
    NoToggle(Vec<FindingRecord>),
    /// The record has only the first findings of the plan.
    TooManyFindings,
    /// A toggle was set already, and its finding is still there.
    WithoutEffect(usize),
    /// The newest plan has more findings than the one before.
    MoreFindings {
        /// The findings before.
        before: u64,
        /// The findings now.
        now: u64,
    },
    /// Two toggles set the variable to different values.
    Contradiction(String),
    /// More variables would be changed than the policy allows.
    TooManyVariables {
        /// How many.
        needed: usize,
        /// How many are allowed.
        allowed: u8,
    },
    /// The last plan still has findings.
    TooManyPlans,
    /// These toggles are tried only if the proposer agrees.
    Asks(Vec<Chosen>),
}

impl fmt::Display for Stop {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NoToggle(findings) if findings.len() == 1 => {
                f.write_str("the policy has no toggle (a set of variable values to try) for one of the findings")
            }
            Self::NoToggle(findings) => {
                write!(f, "the policy has no toggle (a set of variable values to try) for {} findings", findings.len())
            }
            Self::TooManyFindings => f.write_str("the plan has more findings than a run can record"),
            Self::WithoutEffect(_) => {
                f.write_str("a toggle's variable values were tried, but the finding is still there")
            }
            Self::MoreFindings { before, now } => {
                write!(
                    f,
                    "the last attempt made the plan worse: it has {now} findings, and the previous plan had {before}"
                )
            }
            Self::Contradiction(variable) => {
                write!(f, "two of the policy's toggles set `{variable}` to different values")
            }
            Self::TooManyVariables { needed, allowed } => {
                write!(f, "{needed} variables would have to change, and the policy allows {allowed}")
            }
            Self::TooManyPlans => write!(f, "the plan still has findings after {MOST_PLANS} attempts"),
            Self::Asks(_) => {
                f.write_str("the policy requires your confirmation before these variable values are tried")
            }
        }
    }
}

/// Decides how a reassembly goes on. `passes` begins with the proposer's own plan. `declared` are the variables of the configuration, and
/// `agreed` tells whether the proposer agrees to toggles that are not automatic.
pub fn next(rules: &ReassemblyRules, passes: &[Pass<'_>], declared: &BTreeSet<String>, agreed: bool) -> Next {
    match choose(rules, passes, declared, agreed) {
        Ok(chosen) if chosen.is_empty() => Next::Passed,
        Ok(chosen) => Next::Plan(chosen),
        Err(stop) => Next::Stop(stop),
    }
}

/// The toggles for the next plan. None if the newest plan has no findings.
fn choose(
    rules: &ReassemblyRules,
    passes: &[Pass<'_>],
    declared: &BTreeSet<String>,
    agreed: bool,
) -> Result<Vec<Chosen>, Stop> {
    let Some((newest, earlier)) = passes.split_last() else { return Err(Stop::TooManyFindings) };
    let judged = newest.judged;
    if judged.eligible {
        return Ok(Vec::new());
    }
    if judged.findings.is_empty() || judged.findings_total != judged.findings.len() as u64 {
        return Err(Stop::TooManyFindings);
    }
    if let Some(before) = earlier.last().map(|pass| pass.judged.findings_total)
        && before < judged.findings_total
    {
        return Err(Stop::MoreFindings { before, now: judged.findings_total });
    }
    let is_about =
        |toggle: &Toggle, finding| toggle.avoids(finding) && toggle.set.keys().all(|name| declared.contains(name));
    let mut found: BTreeMap<usize, Vec<FindingRecord>> = BTreeMap::new();
    let mut without = Vec::new();
    for finding in &judged.findings {
        match rules.toggles.iter().position(|toggle| is_about(toggle, finding)) {
            Some(toggle) => found.entry(toggle).or_default().push(finding.clone()),
            None => without.push(finding.clone()),
        }
    }
    if !without.is_empty() {
        return Err(Stop::NoToggle(without));
    }
    let set: BTreeSet<usize> = passes.iter().flat_map(|pass| pass.new).copied().collect();
    if let Some(again) = found.keys().find(|toggle| set.contains(toggle)) {
        return Err(Stop::WithoutEffect(*again));
    }
    if passes.len() > MOST_PLANS {
        return Err(Stop::TooManyPlans);
    }
    let variables = variables(rules, set.iter().chain(found.keys()).copied())?;
    if variables.len() > usize::from(rules.max_variables) {
        return Err(Stop::TooManyVariables { needed: variables.len(), allowed: rules.max_variables });
    }
    let is_automatic = |toggle: &usize| rules.toggles.get(*toggle).is_some_and(|toggle| toggle.automatic);
    let may_try = agreed || found.keys().all(is_automatic);
    let chosen = found.into_iter().map(|(toggle, findings)| Chosen { toggle, findings }).collect();
    if may_try { Ok(chosen) } else { Err(Stop::Asks(chosen)) }
}

/// The values that these toggles set together.
///
/// # Errors
/// Two of them contradict each other.
pub fn variables(
    rules: &ReassemblyRules,
    toggles: impl IntoIterator<Item = usize>,
) -> Result<BTreeMap<&str, &Value>, Stop> {
    let mut values = BTreeMap::new();
    for (name, value) in toggles.into_iter().filter_map(|place| rules.toggles.get(place)).flat_map(|toggle| &toggle.set)
    {
        if values.insert(name.as_str(), value).is_some_and(|other| other != value) {
            return Err(Stop::Contradiction(name.clone()));
        }
    }
    Ok(values)
}

#[cfg(test)]
mod tests;
