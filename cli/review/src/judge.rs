//! Redacts and judges one plan. Only the result is kept, so many plans need little more memory than the largest.

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::sync::Arc;

use plangate_auto_approval::routine;
use plangate_auto_approval::rules::Acceptance;
use plangate_bundle::WorkingDirectory;
use plangate_files::FileError;
use plangate_findings::{Detail, FindingCode, FindingRecord, ForbidMatch, filter_path};
use plangate_overview::{Fact, FactKind, KnownSeverity, UnreviewableWarning, Weight, redaction_notes};
use plangate_plan::document::PlanDocument;
use plangate_plan::provider_target::{ProviderTarget, Setting};
use plangate_policy::{MaxChanges, Policy};
use plangate_policy_checks::prices::Prices;
use plangate_policy_checks::users::PlanUsage;
use plangate_policy_checks::{Assessment, NoRuleEngine, OfflineContext, ParsedPlan, judge_offline, providers};
use plangate_records::rule_sets::NamedSet;
use plangate_redacted_plan::{RedactedBytes, RedactedPlan, RedactedPlanView, own_account};
use plangate_rego::{ExplainingEngine, Explanation, Sandbox};
use plangate_secrets::{CheckMessages, PlanOutline, RedactionNote, RedactionPolicy};

use crate::checks::FailedCheck;
use crate::fingerprints::Fingerprints;
use crate::overwrites::PlanObjects;
use crate::plan_json::PlanJson;
use crate::redaction::{ConfigurationGap, Guesses, Redaction};
use crate::shared_outputs::SharedOutputs;
use crate::source_map::SourceMap;
use crate::unguessed::UnguessedResult;
use crate::{checks, configuration, fingerprints, redaction, repository};

const MAX_REDACTION_NOTES: usize = 50;

/// What is the same for all plans of a review.
pub(crate) struct Judge {
    pub(crate) policy: Policy,
    pub(crate) redactions: RedactionPolicy,
    pub(crate) prices: Option<Arc<Prices>>,
    /// Whether the policy is the user's own. Only then does its size budget apply.
    pub(crate) has_own_policy: bool,
    pub(crate) has_configuration_flag: bool,
    pub(crate) has_several_plans: bool,
    pub(crate) outputs: SharedOutputs,
    /// The rule sets that decide which changes are routine.
    pub(crate) routine_sets: Vec<NamedSet>,
}

/// A plan without its secrets.
pub(crate) struct JudgedPlan {
    pub(crate) path: PathBuf,
    /// As in [`PlanJson`].
    pub(crate) number: Option<usize>,
    pub(crate) projection: RedactedBytes,
    pub(crate) assessment: Assessment,
    /// Those of the assessment, and those that a guess has hidden or that other plans lead to.
    pub(crate) records: Vec<FindingRecord>,
    pub(crate) severities: Vec<KnownSeverity>,
    pub(crate) redactions: Vec<RedactionNote>,
    /// The account for the rule sets, as `reviewer try` infers it.
    rules_account: Option<String>,
    /// Such files can have what plan JSON leaves out, so nothing is routine.
    pub(crate) has_ignored_files: bool,
    /// For the unreviewable values whose sources are known, by their addresses and attributes.
    pub(crate) fingerprints: Fingerprints,
    pub(crate) facts: Vec<Fact>,
    pub(crate) objects: PlanObjects,
    pub(crate) usage: PlanUsage,
    pub(crate) sources: SourceMap,
    pub(crate) custom_rules: Explanation,
    pub(crate) checks: BTreeMap<String, FailedCheck>,
}

impl JudgedPlan {
    /// Adds the matches that are new, or more severe.
    pub(crate) fn add_forbid(&mut self, mut matches: Vec<ForbidMatch>) {
        let forbid = &mut self.assessment.forbid;
        matches.retain(|new| !forbid.iter().any(|old| old.name == new.name && old.effect <= new.effect));
        forbid.extend(matches);
    }

    fn add_unguessed(&mut self, result: UnguessedResult) {
        // A path that was left out must not repeat a finding that has it. A possible overwrite does not stand for a certain one.
        let certain = self.records.iter().filter(|one| one.detail() != Some(Detail::UnknownName));
        let without_path =
            certain.map(|one| FindingRecord { path: filter_path(one.path.as_deref(), |_| false), ..one.clone() });
        let mut known = BTreeSet::from_iter(without_path.chain(self.records.iter().cloned()));
        self.records.extend(result.records.into_iter().filter(|record| known.insert(record.clone())));
        self.assessment.hidden.add_guessed_credentials(result.guessed_credentials);
        self.severities = result.severities;
        self.objects = result.objects;
        self.add_forbid(result.forbid);
    }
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
            return Err(json.error(detail));
        }

        self.outputs.declare_in(&mut plan);
        json.configuration.iter().for_each(|root| repository::add_origins(&mut plan, root));
        let outline = PlanOutline::from_plan(&plan);
        let (directory, why_ignored) = json
            .configuration
            .as_ref()
            .map(|root| configuration::read_matching(root, &plan, &outline))
            .unwrap_or_default();
        let is_outdated = !self.has_configuration_flag
            && directory.as_ref().is_some_and(|files| configuration::is_newer_than(files, &json.path));
        let redaction =
            redaction::redact(&mut plan, &self.redactions, directory.as_ref(), is_outdated, &outline, Guesses::Redact);
        drop(outline);

        let projection = RedactedPlan::new(&redaction.secrets.search, &plan, &self.redactions);
        let unredacted_account = plan.account();
        let account = unredacted_account.clone().or_else(|| plan.allowed_account());
        let account = account.filter(|id| !redaction.secrets.search.is_in(id));
        let targets = providers::targets_without(&redaction.secrets.search, &plan, account.as_deref());
        let objects = self.has_several_plans.then(|| {
            PlanObjects::new(&plan, &projection, projection.addresses(), &self.redactions, account.as_deref())
        });

        let account = account.or_else(|| only_account(&targets));
        let context = OfflineContext { account: account.clone(), prices: self.prices.clone() };
        let engine = ExplainingEngine::default();
        let parsed = ParsedPlan { document: &plan, redacted: &projection };
        let mut assessment = judge_offline(&engine, parsed, &self.policy, context);
        if !self.has_own_policy {
            assessment.findings.retain(|finding| finding.reason != FindingCode::ProjectionOverBudget);
        }

        let has_files = self.has_configuration_flag || json.configuration.as_deref().is_some_and(configuration::is_in);
        let mut facts =
            limitations(why_ignored.as_deref(), plan.is_bare() && has_files && directory.is_none(), &redaction);
        if is_outdated && projection.view().is_ok_and(|view| UnreviewableWarning::from_plan(view).is_some()) {
            let text = "The configuration files are newer than the plan, so nothing is predicted. If they are the files that were planned, pass `--configuration DIRECTORY`";
            facts.push(Fact::new("note", text, Weight::Notice).with_kind(FactKind::Limitation));
        }
        facts.extend(Fact::from_rule_warnings(&assessment.rule_warnings));
        facts.extend(self.target_facts(&providers::targets_in_use(&targets, &plan, &projection)));

        // The notes would call a guess "marked as sensitive".
        let note_count = if redaction.gap.is_some() { 0 } else { MAX_REDACTION_NOTES };
        // A value can equal another plan's output by chance, as `0.0.0.0/0` does.
        let may_hide_output = !plan.foreign_outputs().is_empty() && !projection.redacted_changes().is_empty();
        let unguessed = if may_hide_output || redaction.gap.is_some() || redaction.secrets.has_unchecked_outputs {
            Some(self.judge_unguessed(json, directory.as_ref(), is_outdated, account.clone(), &projection)?)
        } else {
            None
        };

        let fingerprints = if redaction.has_all_files
            && let Some(files) = &directory
        {
            fingerprints::of_unknown_values(parsed, &assessment, files, &self.redactions)
        } else {
            Fingerprints::default()
        };

        let usage =
            self.has_several_plans.then(|| PlanUsage::new(&plan, &projection, &self.policy, account.as_deref()));
        let mut judged = JudgedPlan {
            path: json.path.clone(),
            number: json.number,
            custom_rules: engine.into_explanation().redacted(|text| projection.redact_message(text)),
            checks: self.failed_checks(json, &plan, directory.as_ref(), &redaction),
            records: assessment.records(),
            assessment,
            severities: Vec::new(),
            rules_account: unredacted_account.or_else(|| own_account::from_plan(&plan, projection.view().ok()?)),
            has_ignored_files: why_ignored.is_some(),
            fingerprints,
            redactions: redaction_notes(&projection, &plan, &self.redactions, note_count),
            projection: projection.into_shown(),
            facts,
            objects: objects.unwrap_or_default(),
            usage: usage.unwrap_or_default(),
            sources: directory.as_ref().map(SourceMap::new).unwrap_or_default(),
        };
        if let Some(result) = unguessed {
            judged.add_unguessed(result);
        }
        Ok(judged)
    }

    fn failed_checks(
        &self,
        json: &PlanJson,
        plan: &PlanDocument<'_>,
        directory: Option<&WorkingDirectory>,
        redaction: &Redaction,
    ) -> BTreeMap<String, FailedCheck> {
        #[allow(clippy::disallowed_methods, reason = "only whether a check has failed is read")]
        if plan.facts().failed_checks.is_empty() {
            return BTreeMap::new();
        }
        let known = if redaction.has_all_files
            && let Some(directory) = directory
        {
            let files = directory.to_configuration(Vec::new());
            Some(CheckMessages::new(plan, &self.redactions, files, &redaction.secrets))
        } else {
            None
        };
        checks::read(&json.bytes, known.as_ref())
    }

    /// Returns what the rule sets accept of a plan: nothing, if they fail.
    pub(crate) fn accepted(&self, plan: &JudgedPlan, view: &RedactedPlanView<'_>) -> Vec<Acceptance> {
        routine::accepted(
            &Sandbox::of_this_program(),
            &self.routine_sets,
            view,
            plan.rules_account.as_deref().unwrap_or_default(),
        )
    }

    /// Judges the plan with only its known secrets redacted. Custom rules and the cost limit are left out, because their findings can reveal a value.
    fn judge_unguessed(
        &self,
        json: &PlanJson,
        directory: Option<&WorkingDirectory>,
        is_outdated: bool,
        account: Option<String>,
        displayed: &RedactedPlan,
    ) -> Result<UnguessedResult, FileError> {
        let mut plan = PlanDocument::parse_untrusted(&json.bytes).map_err(|error| json.explain(&error))?;
        let outline = PlanOutline::from_plan(&plan);
        let redaction = redaction::redact(&mut plan, &self.redactions, directory, is_outdated, &outline, Guesses::Keep);
        let projection = RedactedPlan::new(&redaction.secrets.search, &plan, &self.redactions);

        let policy = Policy { own_rules: None, max_monthly_increase: None, ..self.policy.clone() };
        let parsed = ParsedPlan { document: &plan, redacted: &projection };
        let assessment = judge_offline(&NoRuleEngine, parsed, &policy, OfflineContext { account, prices: None });

        let account = plan.account().filter(|id| !redaction.secrets.search.is_in(id));
        let objects = self
            .has_several_plans
            .then(|| PlanObjects::new(&plan, &projection, displayed.addresses(), &self.redactions, account.as_deref()));

        let [view, displayed] =
            [&projection, displayed].map(|one| one.view().map_err(|error| FileError::invalid(&json.path, error)));
        Ok(UnguessedResult::new(&assessment, objects.unwrap_or_default(), view?, displayed?))
    }

    /// Names the accounts and regions that the plan reveals.
    fn target_facts(&self, targets: &[ProviderTarget]) -> Vec<Fact> {
        let places = targets.iter().filter_map(|target| match (&target.account, &target.region) {
            (Setting::Known(account), Setting::Known(region)) => Some(format!("{account} in {region}")),
            (Setting::Known(account), _) if targets.len() > 1 => {
                Some(format!("{account} in a region that the plan does not show"))
            }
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

fn limitations(why_ignored: Option<&str>, lacks_files: bool, redaction: &Redaction) -> Vec<Fact> {
    let ignored = why_ignored.map(|why| format!("Nothing is routine, because configuration files were ignored: {why}"));
    let ignored =
        ignored.or_else(|| lacks_files.then(|| "The configuration files of this plan were not found".to_owned()));
    let redacted = redaction.gap.map(|gap| {
        let remedy = match gap {
            ConfigurationGap::AllFiles => "With the planned files, `--configuration DIRECTORY` shows more",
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

    // Without a gap, the notes below the diff say this.
    let remote = "`terraform_remote_state` drops sensitive marks, so its outputs are redacted unless their form is public, like that of an ARN. \
        To show others, list them in the policy's `public_values`";
    let remote = (redaction.gap.is_some() && redaction.secrets.has_unchecked_outputs).then(|| remote.to_owned());

    let texts = ignored.into_iter().chain(redacted).chain(remote);
    texts.map(|text| Fact::new("note", text, Weight::Notice).with_kind(FactKind::Limitation)).collect()
}
