//! The policy checks: deterministic rules over plan JSON and a policy. Only they decide whether a run is eligible for
//! automatic approval (`R30`-`R35`).
//!
//! A rule can only add a reason against eligibility. A plan without any reason results in an [`Eligible`], a proof that
//! no other code can create. A rule that cannot be evaluated is a reason too (`R32`).

#![allow(clippy::disallowed_methods, reason = "rules judge the values of a plan, and report only addresses and paths")]

mod access;
mod approvals;
mod blocking_rules;
mod breakage;
mod change_limits;
pub mod consequences;
pub mod cost;
mod custom_rules;
mod default_region;
mod describe;
mod description;
mod empty_blocks;
mod evaluation;
pub mod forbid;
mod frozen_values;
mod harm;
mod hidden_denials;
mod hidden_values;
pub mod index;
mod judge;
mod metric_writers;
mod object_name;
pub mod objects;
pub mod permissions;
mod plan_rules;
mod plangate_resources;
pub mod policy_preview;
pub mod predictions;
pub mod prices;
pub mod providers;
mod ranking;
mod rating;
pub mod recurring;
mod reference_types;
pub mod references;
pub mod refreshed;
mod resolved_policies;
pub mod revisions;
mod selection;
mod sentence;
pub mod shared_objects;
mod sides;
mod subject;
mod terragrunt_role;
pub mod timeouts;
pub mod unknown_values;
pub mod unset_values;
pub mod users;
mod withheld;
mod workspace;

use std::sync::LazyLock;

use plangate_base::digest::Digest;
use plangate_findings::{
    Finding, FindingCode, ForbidMatch, PolicyChecksRecord, RequiredApproval, RuleSetRecord, RuleWarnings,
};
use plangate_plan::document::{DocumentError, PlanDocument, Row};
use plangate_policy::Policy;
use plangate_redacted_plan::RedactedPlan;
use plangate_secrets::RedactionPolicy;

use crate::access::StepBudget;
use crate::evaluation::{Evaluation, Purpose};
use crate::references::OutsideObject;
use crate::resolved_policies::ResolvedPolicies;
use crate::selection::Found;
use crate::workspace::Workspace;

pub use access::tags::DESCRIBING_TAGS;
pub use access::{Budgeted, action_rank, is_about_access, over_budget};
pub use approvals::{add_required_approvals, are_recorded};
pub use change_limits::{ExceededLimit, kept_replacements};
pub use custom_rules::{Denial, NoRuleEngine, RuleEngine, RuleResult};
pub use describe::{Described, Descriptions, describe};
pub use description::Description;
pub use hidden_values::HiddenValues;
pub use judge::{Assessment, OfflineContext, ParsedPlan, judge, judge_offline};
pub use object_name::name_target;
pub use plan_rules::option_findings;
pub use plangate_resources::{GuardContext, Installation};
pub use sentence::Sentence;
pub use subject::{SubjectKey, subject_key};

const RULE_SET_ID: &str = "plangate.guardrails";
/// The version of the rules. Each release has its own, so a change between two releases only changes the digest.
const VERSION: &str = "14";

/// The identity of the built-in rules. The record of a run names the rules that evaluated it (`R33`).
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RuleSet {
    /// The name.
    pub id: &'static str,
    /// The version.
    pub version: &'static str,
    /// The digest of name, version, reason codes, tables and catalog.
    pub digest: Digest,
}

/// The result of the guardrails.
#[derive(Debug, PartialEq, Eq)]
pub enum Outcome {
    /// The run may be considered for automatic approval. This is not an approval.
    Eligible(Eligible),
    /// A person must decide.
    Ineligible {
        /// Why: at least one finding.
        findings: Vec<Finding>,
        /// Who must approve, if the policy names more than one person or a group for these findings.
        approvals: Vec<RequiredApproval>,
        /// The entries of `forbid` that match.
        forbid: Vec<ForbidMatch>,
        /// The notes of custom rules.
        rule_warnings: RuleWarnings,
    },
}

/// Proof that the guardrails found a run eligible. Only the guardrails create it. The reviewer cannot be called without
/// it (`R36`), and the answer of a reviewer cannot create it (`R37`, `R44`).
#[derive(Debug, PartialEq, Eq)]
pub struct Eligible {
    policy: Digest,
    /// Matches in warn mode. Any other match has a finding.
    warnings: Vec<ForbidMatch>,
    rule_warnings: RuleWarnings,
}

impl Eligible {
    /// The digest of the policy that the run was evaluated with.
    pub const fn policy(&self) -> Digest {
        self.policy
    }

    /// Restores the proof from the record of the run, for a later step. Other crates can only get such a record from
    /// [`Outcome::record`] or from the table.
    ///
    /// `None` unless the record is eligible, has no finding, and was made by exactly the current rules.
    pub fn recorded(record: &PolicyChecksRecord) -> Option<Self> {
        let clean = record.eligible && record.findings.is_empty() && record.findings_total == 0;
        (clean && record.rule_set == PolicyChecks::rule_set().into()).then(|| Self {
            policy: record.policy,
            warnings: record.forbid.clone(),
            rule_warnings: record.rule_warnings.clone(),
        })
    }
}

#[derive(Clone, Copy)]
enum Checks<'c> {
    All,
    /// For a further pass, which only needs the findings about the values of the selected resources. It has hidden values, so needs,
    /// constraints and costs are left out: their results would reveal them.
    OfValues(&'c dyn Fn(&Row<'_>) -> bool),
}

/// What one pass of the checks reads.
#[derive(Clone, Copy)]
struct Pass<'p> {
    document: &'p PlanDocument<'p>,
    projection: Option<&'p RedactedPlan>,
    policy: &'p Policy,
    redactions: &'p RedactionPolicy,
    context: &'p GuardContext,
}

/// The guardrails.
#[derive(Debug)]
pub struct PolicyChecks;

impl PolicyChecks {
    /// The current built-in rules.
    ///
    /// A new digest ends the eligibility of the runs in progress, and a person decides on them. It does not depend on
    /// comments, or on the names of functions, modules and types.
    pub fn rule_set() -> RuleSet {
        static RULES: LazyLock<RuleSet> = LazyLock::new(PolicyChecks::compute_rule_set);
        RULES.clone()
    }

    fn compute_rule_set() -> RuleSet {
        let text = format!("{}{}", Self::rules_in_code(), plangate_catalog::digest());
        RuleSet { id: RULE_SET_ID, version: VERSION, digest: Digest::of(text.as_bytes()) }
    }

    /// What the digest covers besides the catalog.
    fn rules_in_code() -> String {
        let reasons = FindingCode::ALL.iter().map(|reason| reason.code());
        let mut access = access::digest_lines();
        access.push(reference_types::digest_line());
        let programs = plan_rules::PROGRAM_TYPES.iter().copied();
        let tables = access.iter().map(String::as_str).chain(programs).chain(permissions::digest_lines());
        [RULE_SET_ID, VERSION].into_iter().chain(reasons).chain(tables).flat_map(|line| [line, "\n"]).collect()
    }

    /// Evaluates a plan with the built-in rules. `document` is the result of the reader. A readable document needs its
    /// `projection`.
    ///
    /// A policy with custom rules is never satisfied here, because they need an engine: see
    /// [`PolicyChecks::evaluate_with`].
    #[must_use]
    pub fn evaluate(
        document: Result<&PlanDocument<'_>, &DocumentError>,
        projection: Option<&RedactedPlan>,
        policy: &Policy,
        context: &GuardContext,
    ) -> Outcome {
        Self::evaluate_with(&NoRuleEngine, document, projection, policy, context)
    }

    /// Like [`PolicyChecks::evaluate`], with an engine for the custom rules of the policy. To show the findings, use [`judge`].
    #[must_use]
    pub fn evaluate_with(
        engine: &dyn RuleEngine,
        document: Result<&PlanDocument<'_>, &DocumentError>,
        projection: Option<&RedactedPlan>,
        policy: &Policy,
        context: &GuardContext,
    ) -> Outcome {
        Evaluation { purpose: Purpose::Gate, engine, document, shown: projection, policy, context }.run().outcome
    }
}

/// What a pass finds besides findings.
#[derive(Default)]
struct SideResults<'p> {
    /// The rows that newly grant access to the plan's caller.
    caller_grants: Vec<&'p Row<'p>>,
    relies_on: Vec<OutsideObject>,
}

/// Adds the findings of the built-in checks that read the plan.
fn check_document<'p>(
    checks: Checks<'_>,
    pass: Pass<'p>,
    budget: &StepBudget,
    findings: &mut Vec<Finding>,
) -> SideResults<'p> {
    let Pass { document, projection, policy, redactions, context } = pass;
    let mut rows: Vec<_> = document.planned().rows.iter().collect();
    if let Checks::OfValues(is_selected) = checks {
        rows.retain(|row| is_selected(row));
    }

    plan_rules::check(document, policy, context.applied_exec_blocks, findings);
    plangate_resources::check(document, policy, context, findings);
    let workspace = projection.map(|projection| Workspace::new(document, projection, redactions));
    let mut policies = workspace.as_ref().map(ResolvedPolicies::new).unwrap_or_default();
    if policy.allow_release_replacements {
        policies.follow_next_versions(document);
    }
    let caller_grants = access::check(document, &rows, &policies, policy, context, budget, findings);
    access::contents::check(document, &rows, policy, redactions, context.account.as_deref(), findings);
    let disabled = harm::check(document, &rows, &policies, policy, redactions, budget, findings);
    default_region::check(document, findings);
    terragrunt_role::check(document, context.workspace_account.as_deref(), findings);
    permissions::check(document, budget, findings);
    frozen_values::check(document, findings);
    hidden_denials::check(document, findings);

    let mut results = SideResults { caller_grants, relies_on: Vec::new() };
    let Some(workspace) = workspace else { return results };
    // Losses are compared across all resources, and depend on the findings before them, but arise only at those that give access.
    if matches!(checks, Checks::All) || rows.iter().any(|row| access::losses::gives_access(&row.kind)) {
        objects::check_workspace(&workspace, context.workspace_account.as_deref(), findings);
        if policy.deny_harm {
            access::losses::check(&workspace, budget, findings);
        }
    }
    if policy.deny_harm {
        metric_writers::check(&workspace, findings);
    }

    if let Checks::All = checks {
        if policy.deny_harm {
            users::check(&workspace, &disabled, findings);
        }
        breakage::check(&workspace, policy, budget, findings);
        // Offline, only the plan tells its account.
        let account = context.workspace_account.as_deref().or(context.account.as_deref());
        results.relies_on = references::check(&workspace, account, &context.earlier, findings);
        if let Some(limit) = policy.max_monthly_increase {
            cost::check(workspace, context.prices.as_deref(), limit, findings);
        }
    }
    results
}

impl Outcome {
    /// The result if the guardrails cannot run at all: a person must decide (`R32`), and all approvals are necessary that the
    /// policy can ask for. Nothing is applied if the policy cannot be read.
    pub fn not_judged(policy: Option<&Policy>) -> Self {
        let findings = vec![Finding::plan(FindingCode::GuardrailError)];
        let found = Found::all(None, &findings, &[]);
        let approvals = policy.map_or(Vec::new(), |policy| approvals::required(policy, &found));
        let forbid = policy.map_or(Vec::new(), |policy| forbid::matches(policy, &[], &found, None));
        Self::Ineligible { findings, approvals, forbid, rule_warnings: RuleWarnings::default() }
    }

    /// The entries of `forbid` that match, the gravest first.
    pub fn forbid(&self) -> &[ForbidMatch] {
        match self {
            Self::Eligible(eligible) => &eligible.warnings,
            Self::Ineligible { forbid, .. } => forbid,
        }
    }

    /// The notes of the policy's `warn` rules.
    pub const fn rule_warnings(&self) -> &RuleWarnings {
        match self {
            Self::Eligible(Eligible { rule_warnings, .. }) | Self::Ineligible { rule_warnings, .. } => rule_warnings,
        }
    }

    /// Whether the run may be considered for automatic approval.
    pub const fn is_eligible(&self) -> bool {
        matches!(self, Self::Eligible(_))
    }

    /// The reasons against eligibility. Empty if the run is eligible.
    pub fn findings(&self) -> &[Finding] {
        match self {
            Self::Eligible(_) => &[],
            Self::Ineligible { findings, .. } => findings,
        }
    }

    /// The approvals that the plan needs, if one person is not enough.
    pub fn approvals(&self) -> &[RequiredApproval] {
        match self {
            Self::Eligible(_) => &[],
            Self::Ineligible { approvals, .. } => approvals,
        }
    }

    /// The record that the run keeps. `policy` is the digest of the policy, `own_rules` that of its custom rules.
    pub fn record(&self, policy: Digest, own_rules: Option<Digest>) -> PolicyChecksRecord {
        let rule_set = PolicyChecks::rule_set().into();
        let mut record =
            PolicyChecksRecord::new(rule_set, policy, own_rules, self.is_eligible(), self.findings(), self.forbid());
        record.rule_warnings = self.rule_warnings().clone();
        record
    }
}

impl From<RuleSet> for RuleSetRecord {
    fn from(rules: RuleSet) -> Self {
        Self { id: rules.id.to_owned(), version: rules.version.to_owned(), digest: rules.digest }
    }
}

#[cfg(test)]
mod tests;
