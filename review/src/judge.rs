//! Redacts and judges one plan. Only the result is kept, so many plans need little more memory than the largest.

use std::collections::BTreeSet;
use std::path::PathBuf;

use plangate_files::FileError;
use plangate_guardrails::forbid::ForbidMatch;
use plangate_guardrails::policy::{MaxChanges, Policy};
use plangate_guardrails::record::FindingRecord;
use plangate_guardrails::{Finding, GuardContext, Guardrails, Reason, providers};
use plangate_overview::{Fact, FactKind, Weight, redaction_notes};
use plangate_plan::document::PlanDocument;
use plangate_plan::provider_target::{ProviderTarget, Setting};
use plangate_projection::{FORMAT, Projection};
use plangate_rules::Sandbox;
use plangate_secrets::{PlanOutline, RedactionNote, RedactionPolicy};

use crate::overwrites::PlanObjects;
use crate::plan_json::PlanJson;
use crate::redaction::ConfigurationGap;
use crate::source_map::SourceMap;
use crate::{configuration, redaction};

const MAX_REDACTION_NOTES: usize = 50;

/// What is the same for all plans of a review.
pub(crate) struct Judge {
    pub(crate) policy: Policy,
    pub(crate) redactions: RedactionPolicy,
    /// Whether the policy is the user's own. Only then does its size budget apply.
    pub(crate) has_own_policy: bool,
    pub(crate) has_configuration_flag: bool,
    pub(crate) has_several_plans: bool,
}

/// A plan without its secrets.
pub(crate) struct JudgedPlan {
    pub(crate) path: PathBuf,
    pub(crate) projection: Vec<u8>,
    pub(crate) records: Vec<FindingRecord>,
    pub(crate) forbid: Vec<ForbidMatch>,
    pub(crate) redactions: Vec<RedactionNote>,
    pub(crate) account: Option<String>,
    pub(crate) facts: Vec<Fact>,
    pub(crate) objects: PlanObjects,
    pub(crate) sources: SourceMap,
}

/// Returns the default policy without the limits that only matter for auto-approval.
pub(crate) fn default_policy() -> Policy {
    let policy = Policy::default();
    Policy {
        allow_revisions: true,
        allow_release_replacements: true,
        max_changes: MaxChanges { total: None, ..policy.max_changes },
        ..policy
    }
}

impl Judge {
    pub(crate) fn judge(&self, json: &PlanJson) -> Result<JudgedPlan, FileError> {
        let mut plan = PlanDocument::parse_untrusted(&json.bytes).map_err(|error| json.explain(&error))?;
        if plan.errored() {
            let detail = "planning failed, so this plan is incomplete; fix the error, and plan again (plan-errored)";
            return Err(FileError::invalid(&json.path, detail));
        }

        let outline = PlanOutline::from_plan(&plan);
        let directory =
            json.configuration.as_ref().and_then(|root| configuration::read_matching(root, &plan, &outline));
        let is_outdated = !self.has_configuration_flag
            && directory.as_ref().is_some_and(|files| configuration::is_newer_than(files, &json.path));
        let redaction = redaction::like_a_run(&mut plan, &self.redactions, directory.as_ref(), is_outdated, &outline);
        drop(outline);

        let projection = Projection::new(&redaction.search, FORMAT, &plan, &self.redactions);
        let account = plan.account().filter(|id| !redaction.search.is_in(id));
        let targets = providers::targets_without(&redaction.search, &plan, account.as_deref());
        let objects =
            self.has_several_plans.then(|| PlanObjects::new(&plan, &projection, &self.redactions, account.as_deref()));

        let account = account.or_else(|| only_account(&targets));
        let context = GuardContext { account: account.clone(), is_standalone: true, ..GuardContext::default() };
        let outcome = Guardrails::evaluate_with(
            &Sandbox::of_this_program(),
            Ok(&plan),
            Some(&projection),
            &self.policy,
            &context,
        );

        let has_files = self.has_configuration_flag || json.configuration.as_deref().is_some_and(configuration::is_in);
        let mut facts = limitations(plan.is_bare() && has_files && directory.is_none(), redaction.gap);
        facts.extend(self.target_facts(&targets));

        // The notes would call a guess "marked as sensitive".
        let note_count = if redaction.gap.is_some() { 0 } else { MAX_REDACTION_NOTES };
        Ok(JudgedPlan {
            path: json.path.clone(),
            records: outcome.findings().iter().filter(|finding| self.applies(finding)).map(to_record).collect(),
            forbid: outcome.forbid().to_vec(),
            redactions: redaction_notes(&projection, &plan, &self.redactions, note_count),
            projection: projection.into_bytes(),
            account,
            facts,
            objects: objects.unwrap_or_default(),
            sources: directory.as_ref().map(SourceMap::new).unwrap_or_default(),
        })
    }

    fn applies(&self, finding: &Finding) -> bool {
        self.has_own_policy || finding.reason != Reason::ProjectionOverBudget
    }

    /// Names the accounts and regions that the plan reveals.
    fn target_facts(&self, targets: &[ProviderTarget]) -> Vec<Fact> {
        let places = targets.iter().filter_map(|target| match (&target.account, &target.region) {
            (Setting::Known(account), Setting::Known(region)) => Some(format!("{account} in {region}")),
            (Setting::Known(account), _) => Some(account.clone()),
            _ if self.has_several_plans => {
                Some("unknown, so overwrites between plans are found only for globally unique names".to_owned())
            }
            _ => None,
        });
        BTreeSet::from_iter(places).into_iter().map(|place| Fact::new("account", place, Weight::Plain)).collect()
    }
}

fn only_account(targets: &[ProviderTarget]) -> Option<String> {
    match &targets.first()?.account {
        first @ Setting::Known(id) if targets.iter().all(|target| target.account == *first) => Some(id.clone()),
        _ => None,
    }
}

fn limitations(has_other_files: bool, gap: Option<ConfigurationGap>) -> Vec<Fact> {
    let ignored = "The configuration files were ignored: they have a syntax error, or are missing a block or a reference that this plan contains";
    let redacted = gap.map(|gap| {
        let remedy = match gap {
            ConfigurationGap::AllFiles => "If you have the files that were planned, passing them with `--configuration DIRECTORY` shows more",
            ConfigurationGap::OutdatedFiles => {
                "The configuration files are newer than the plan. If they are the files that were planned, `--configuration DIRECTORY` shows more"
            }
            ConfigurationGap::SomeModules => {
                "Some modules are missing or have changed. After `init`, `--configuration DIRECTORY` shows more"
            }
            ConfigurationGap::RemovedBlocks => "This concerns only the blocks that were removed from the configuration",
        };
        format!("The plan has unmarked copies of secrets, so values that may depend on them are redacted too. {remedy}")
    });

    let texts = has_other_files.then(|| ignored.to_owned()).into_iter().chain(redacted);
    texts.map(|text| Fact::new("note", text, Weight::Notice).with_kind(FactKind::Limitation)).collect()
}

/// A stored record shortens a long address, which would cost the finding its sentence and its severity.
pub(crate) fn to_record(finding: &Finding) -> FindingRecord {
    FindingRecord { address: finding.address.clone(), ..FindingRecord::from(finding) }
}
