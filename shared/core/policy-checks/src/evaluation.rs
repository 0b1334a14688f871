//! Runs the checks on a plan as the engine has made it, and decides what follows from their findings.

use plangate_findings::{Finding, FindingCode, FindingRecord, PolicyChecksRecord, RuleWarnings};
use plangate_plan::address::type_of_address;
use plangate_plan::document::{DocumentError, PlanDocument, Row};
use plangate_policy::{Policy, useless_patterns};
use plangate_redacted_plan::RedactedPlan;
use plangate_secrets::{PlainCredential, RedactionPolicy, plain_credentials};

use crate::access::{StepBudget, over_budget};
use crate::describe::Descriptions;
use crate::hidden_values::{self, HiddenValues};
use crate::rating::{RatedConsequences, Rater};
use crate::references::OutsideObject;
use crate::selection::Found;
use crate::{
    Checks, Eligible, GuardContext, Outcome, Pass, RuleEngine, SideResults, approvals, check_document, custom_rules,
    forbid, ranking,
};

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Purpose {
    /// The outcome can become the record of a run.
    Gate,
    /// A review by a team that may have no installation.
    Offline,
}

pub(crate) struct Evaluation<'e> {
    pub(crate) purpose: Purpose,
    pub(crate) engine: &'e dyn RuleEngine,
    pub(crate) document: Result<&'e PlanDocument<'e>, &'e DocumentError>,
    /// The redacted plan that people see.
    pub(crate) shown: Option<&'e RedactedPlan>,
    pub(crate) policy: &'e Policy,
    pub(crate) context: &'e GuardContext,
}

/// The outcome, and what was computed for it that an assessment needs too.
pub(crate) struct Evaluated {
    pub(crate) outcome: Outcome,
    pub(crate) descriptions: Descriptions,
    pub(crate) hidden: HiddenValues,
    pub(crate) credentials: Vec<PlainCredential>,
    pub(crate) relies_on: Vec<OutsideObject>,
    /// `None` if the policy is invalid.
    pub(crate) redactions: Option<RedactionPolicy>,
}

impl<'e> Evaluation<'e> {
    pub(crate) fn run(&self) -> Evaluated {
        let Self { policy, context, shown: projection, .. } = *self;
        let withheld = policy.withhold().ok();
        let redactions = &withheld.clone().unwrap_or_default();

        let mut findings = [&context.provider_findings[..], &context.history_findings].concat();
        if context.manages_gate {
            findings.push(Finding::plan(FindingCode::ManagesGate));
        }

        let mut results = SideResults::default();
        let mut credentials = Vec::new();
        let mut hidden = HiddenValues::default();
        match self.document {
            Ok(document) => {
                let pass = Pass { document, projection, policy, redactions, context };
                let checked = StepBudget::run(|budget| check_document(Checks::All, pass, budget, &mut findings));
                results = checked.found;
                credentials = plain_credentials(document, redactions);
                findings.extend(credentials.iter().cloned().map(hidden_values::to_finding));
                if checked.is_over_budget {
                    findings.push(over_budget());
                }
                if let Some(projection) = projection {
                    let account = context.account.as_deref();
                    hidden = HiddenValues::new(document, projection, redactions, &findings, &credentials, account);
                }
            }
            Err(error) => findings.push(Finding::plan(match error {
                DocumentError::Unparseable { .. } | DocumentError::NameTooLong { .. } => FindingCode::PlanUnparseable,
                DocumentError::FormatUnsupported => FindingCode::PlanFormatUnsupported,
                DocumentError::Errored => FindingCode::PlanErrored,
                DocumentError::Inconsistent => FindingCode::PlanInconsistent,
            })),
        }

        let rule_warnings = self.check_policy(&mut findings);
        if self.purpose == Purpose::Offline {
            findings.retain(|finding| !needs_installation(finding, policy));
        }

        let (mut outcome, descriptions) = if findings.is_empty() {
            let warnings = forbid::matches(policy, self.rows(), &[], projection);
            (Outcome::Eligible(Eligible { policy: policy.digest(), warnings, rule_warnings }), Descriptions::default())
        } else {
            self.ineligible(&findings, rule_warnings, &hidden)
        };
        // Without an installation, the caller is whoever applies.
        if self.purpose == Purpose::Gate
            && let Outcome::Ineligible { forbid, .. } = &mut outcome
        {
            forbid.splice(..0, forbid::of_caller_grants(policy, &results.caller_grants, projection));
        }
        Evaluated { outcome, descriptions, hidden, credentials, relies_on: results.relies_on, redactions: withheld }
    }

    fn rows(&self) -> &'e [Row<'e>] {
        self.document.map_or(&[], |document| &document.planned().rows)
    }

    /// Adds the findings about the policy itself, and those of its custom rules.
    fn check_policy(&self, findings: &mut Vec<Finding>) -> RuleWarnings {
        let policy = self.policy;
        let useless = useless_patterns(policy).into_iter();
        findings.extend(useless.map(|one| Finding::plan(FindingCode::PolicyPatternUseless).attribute(&one.field)));
        if policy.validate().is_err() || (self.shown.is_none() && self.document.is_ok()) {
            findings.push(Finding::plan(FindingCode::GuardrailError));
        }

        let size = self.shown.map_or(0, |projection| projection.for_checks().size());
        if u64::try_from(size).is_ok_and(|size| size > policy.projection_budget_bytes) {
            // A redacted plan over budget is not given to the custom rules either.
            findings.push(Finding::plan(FindingCode::ProjectionOverBudget));
        } else if let (Some(rules), Ok(document), Some(shown)) = (&policy.own_rules, self.document, self.shown) {
            return custom_rules::check(self.engine, rules, document, shown, findings);
        }
        RuleWarnings::default()
    }

    /// The outcome with these findings, which have the addresses of the plan JSON.
    fn ineligible(
        &self,
        findings: &[Finding],
        rule_warnings: RuleWarnings,
        hidden: &HiddenValues,
    ) -> (Outcome, Descriptions) {
        let Self { policy, shown: projection, .. } = *self;

        // A finding shows no more than the redacted plan: an address may contain a masked string.
        let displayed = |address: &str| projection.map(|made| made.addresses().displayed(address).to_owned());
        let shown =
            findings.iter().map(|one| Finding { address: one.address.as_deref().and_then(displayed), ..one.clone() });
        let shown: Vec<Finding> = shown.collect();

        let is_graded = !policy.forbid.is_empty() || policy.approvals.iter().any(|rule| !rule.grades.is_empty());
        // A run's record must say if the severities that people will see can be too low.
        let is_recorded = self.purpose == Purpose::Gate;
        // Ranking describes every finding, and only serves a record that must drop some.
        let is_ranked = is_recorded && PolicyChecksRecord::may_cut(&shown);
        let needs_consequences =
            is_ranked || (is_recorded && shown.iter().any(|one| one.reason == FindingCode::DriftPresent));
        let needs_view =
            needs_consequences || ((is_graded || is_recorded) && shown.iter().any(|one| one.reason.is_described()));

        let plan = if needs_view { projection.map(RedactedPlan::for_checks) } else { None };
        let rater = Rater::new(plan, self.context.account.as_deref());
        let has_entries = !(policy.approvals.is_empty() && policy.forbid.is_empty());
        let rated = if needs_view || has_entries { shown.as_slice() } else { &[] };
        let records: Vec<FindingRecord> = rated.iter().map(FindingRecord::with_whole_address).collect();
        let (ratings, descriptions) = rater.rate(&records);
        let mut is_over_budget = ratings.iter().any(|one| one.is_over_budget);
        let mut consequences = RatedConsequences::new();
        if needs_consequences {
            let rated = rater.rate_consequences();
            is_over_budget |= hidden.is_over_budget || rated.is_over_budget;
            consequences = rated.found;
        }
        if is_over_budget && !findings.contains(&over_budget()) {
            return self.ineligible(&[findings, &[over_budget()]].concat(), rule_warnings, hidden);
        }

        let found = if has_entries { Found::all(self.document.ok(), findings, &ratings) } else { Vec::new() };
        let approvals = approvals::required(policy, &found);
        let forbid = forbid::matches(policy, self.rows(), &found, projection);

        let ranks = if is_ranked { ranking::ranks(&records, &ratings, consequences, hidden) } else { Vec::new() };
        let mut ranked: Vec<_> = shown.into_iter().enumerate().map(|(at, one)| (one, ranks.get(at))).collect();
        ranked.sort_unstable();
        ranked.dedup_by(|(one, _), (other, _)| one == other);
        ranked.sort_by_key(|(_, rank)| *rank);
        let findings = ranked.into_iter().map(|(finding, _)| finding).collect();

        let descriptions = if is_over_budget { Descriptions::default() } else { descriptions };
        (Outcome::Ineligible { findings, approvals, forbid, rule_warnings }, descriptions)
    }
}

/// Whether a finding makes no sense without an installation.
fn needs_installation(finding: &Finding, policy: &Policy) -> bool {
    match finding.reason {
        FindingCode::TouchesGate => policy.gate_resources.is_empty(),
        FindingCode::PlanRoleGranted => true,
        // A run reports only the states that belong to no workspace.
        FindingCode::ProgramExecution => {
            finding.address.as_deref().and_then(type_of_address) == Some("terraform_remote_state")
        }
        _ => false,
    }
}
