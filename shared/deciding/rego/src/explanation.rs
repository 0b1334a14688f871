//! All that is known about rules and their result.

use std::mem::ManuallyDrop;

use plangate_auto_approval::rules::Acceptance;
use plangate_findings::{RuleWarning, code};
use plangate_policy::{CustomRules, RuleEffect, UNNAMED_RULE};
use plangate_policy_checks::{Denial, RuleResult};
use serde::{Deserialize, Serialize};

use crate::defects::{Defect, Problem};
use crate::error::RuleError;
use crate::evaluate::{Member, Rules};
use crate::fields::{MissingField, MissingFields};
use crate::mistake::Mistake;
use crate::rule_set::RuleSet;

/// What the process finds out about rules. A run gets only its [`Explanation::result`].
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Explanation {
    /// The members of `accept`, for the rules of a reviewer. `None` if there is no result.
    pub accepted: Option<Vec<Acceptance>>,
    pub denials: Vec<Member>,
    pub warnings: Vec<Member>,
    /// Fields because of which a rule of `deny` or `accept` can never match.
    pub never_matching: Vec<MissingField>,
    /// The other reasons why a rule cannot work. Unlike these fields, they can be in stored rules.
    pub defects: Vec<Defect>,
    /// What may be an oversight, but keeps no rule from matching.
    pub doubts: Vec<String>,
    /// Why a set has no result. These can quote the input.
    pub mistakes: Vec<Mistake>,
    /// Whether a mistake may hide a denial.
    has_failed: bool,
    /// The sets without a result that hide no denial.
    unusable_sets: Vec<String>,
}

impl Explanation {
    /// Reads the rules in this process, and evaluates them if there is an `input`.
    pub(crate) fn new(rules: &CustomRules, set: RuleSet, input: Option<&[u8]>) -> Self {
        let mut rules = match Rules::read(rules, set) {
            Ok(rules) => rules,
            Err(mistake) => return Self::failed(mistake),
        };
        let MissingFields { decisive, others } = rules.missing_fields();
        let mut found = Self {
            never_matching: decisive,
            defects: rules.diagnostics.defects.iter().cloned().collect(),
            doubts: others.iter().map(ToString::to_string).chain(rules.diagnostics.doubts.iter().cloned()).collect(),
            ..Self::default()
        };

        let evaluated = match (rules.mistake(), input, set) {
            (Some(mistake), ..) => Err(mistake),
            (None, None, _) => Ok(()),
            (None, Some(input), RuleSet::Deny) => found.evaluate(rules, input),
            (None, Some(input), RuleSet::Accept) => rules.accepted(input).map(|all| found.accepted = Some(all)),
        };
        if let Err(mistake) = evaluated {
            found.has_failed = true;
            found.add_mistake(mistake);
        }
        found
    }

    /// Evaluates the rules of a reviewer without analyzing their fields, which takes as long as the evaluation.
    pub(crate) fn only_accepted(rules: &CustomRules, input: &[u8]) -> Self {
        let accepted = Rules::read(rules, RuleSet::Accept).and_then(|rules| {
            // The process ends sooner than the syntax trees could be freed.
            let mut rules = ManuallyDrop::new(rules);
            rules.mistake().map_or_else(|| rules.accepted(input), Err)
        });
        Self { accepted: accepted.ok(), ..Self::default() }
    }

    pub(crate) fn failed(mistake: Mistake) -> Self {
        Self { has_failed: true, mistakes: vec![mistake], ..Self::default() }
    }

    fn evaluate(&mut self, mut rules: Rules, input: &[u8]) -> Result<(), Mistake> {
        rules.set_input(input)?;
        for entry in rules.entry_points.clone() {
            let is_warning = RuleEffect::from_name(&entry.name) == Some(RuleEffect::Warn);
            match rules.members(&entry) {
                Ok(members) if is_warning => self.warnings.extend(members),
                Ok(members) => self.denials.extend(members),
                Err(mistake) => {
                    // A failure blocks the run if the policy forbids a denial. That has always held for `deny`, but a stored policy
                    // can have other sets that never worked.
                    if entry.name == UNNAMED_RULE {
                        self.has_failed = true;
                    } else if self.is_defect(&mistake) {
                        continue;
                    } else if is_warning || mistake.error == RuleError::Undefined {
                        self.unusable_sets.push(entry.name);
                    } else {
                        self.has_failed = true;
                    }
                    self.add_mistake(mistake);
                }
            }
        }
        Ok(())
    }

    /// Whether the evaluation has stopped at a function that is known to be missing.
    fn is_defect(&self, mistake: &Mistake) -> bool {
        let mut calls = self.defects.iter().filter(|defect| matches!(defect.problem, Problem::UnknownFunction(_)));
        calls.any(|call| mistake.place.as_ref().is_some_and(|(file, line)| (file, line) == (&call.file, &call.line)))
    }

    fn add_mistake(&mut self, mistake: Mistake) {
        if !self.mistakes.contains(&mistake) && !self.is_defect(&mistake) {
            self.mistakes.push(mistake);
        }
    }

    /// Says why the result is incomplete. The texts are not escaped.
    pub fn errors(&self) -> Vec<String> {
        let never = self.never_matching.iter().map(|field| format!("{field} (this rule can never match)"));
        let mut errors = Vec::from_iter(self.mistakes.iter().map(ToString::to_string));
        errors.extend(self.defects.iter().map(ToString::to_string).chain(never));
        errors.dedup();
        errors
    }

    /// Applies `redact` to the texts that can quote the input.
    #[must_use]
    pub fn redacted(mut self, redact: impl Fn(&str) -> String) -> Self {
        for Member { rule, address, message } in self.denials.iter_mut().chain(&mut self.warnings) {
            [Some(rule), address.as_mut(), message.as_mut()]
                .into_iter()
                .flatten()
                .for_each(|text| *text = redact(text));
        }
        self.mistakes.iter_mut().for_each(|mistake| mistake.message = redact(&mistake.message));
        self
    }

    /// The result for the guardrails.
    pub fn result(&self) -> RuleResult {
        let sets = self.unusable_sets.iter().map(|name| format!("{} returned no set for this plan", code(name)));
        RuleResult {
            denials: self
                .denials
                .iter()
                .cloned()
                .map(|Member { rule, address, .. }| Denial { rule, address })
                .collect(),
            warnings: self
                .warnings
                .iter()
                .cloned()
                .map(|Member { rule, address, message }| RuleWarning { rule, address, message })
                .collect(),
            missing_fields: self.never_matching.iter().map(|field| field.name.clone()).collect(),
            unusable_rules: self.defects.iter().map(ToString::to_string).chain(sets).collect(),
            has_failed: self.has_failed,
        }
    }
}
