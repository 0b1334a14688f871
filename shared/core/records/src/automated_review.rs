//! The record of a review (`R42`): the verdict, the model, the exact bytes that it examined, and why a person is asked.
//!
//! A model's text is untrusted. The record limits its length and escapes all characters that could control a terminal.
//! The raw messages are not stored.

pub mod advice;
pub mod reviewed_plan;
pub mod verdict;
pub mod warning;

use plangate_base::coded_enum;
use plangate_base::digest::Digest;
use plangate_base::display::inert;
use plangate_base::time::Timestamp;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::automated_review::reviewed_plan::{Doubt, ReviewedPlan};
use crate::automated_review::verdict::{Judgement, LONGEST_NOTE, LONGEST_REASONING, Remark, Verdict, VerdictError};

/// The maximum size of the findings in a record, in bytes of JSON.
const RECORDED_BYTES: usize = 64 * 1024;
/// The maximum length of a provider's message, in characters.
pub const LONGEST_PROVIDER_MESSAGE: usize = 600;
/// The maximum length of a model's name in a record, in characters.
const LONGEST_NAME: usize = 256;

coded_enum! {
    /// Why a run without findings still requires manual approval. The codes are stable.
    #[derive(JsonSchema)]
    #[schemars(rename = "common.v1.review_cause")]
    pub enum Cause {
        /// The workspace has no automated reviewer, so every run requires manual approval.
        AlwaysEscalate = "always-escalate",
        /// The automated reviewer asked for manual approval.
        Escalated = "escalated",
        /// The model could not be reached, or it returned an error.
        Unavailable = "unavailable",
        /// The model's provider is rate-limiting requests.
        Throttled = "throttled",
        /// The model did not respond within the time budget.
        TimedOut = "timed-out",
        /// The model's provider refused the API key, the model id or the request.
        RequestRefused = "request-refused",
        /// The model's API key cannot be read, or is not valid.
        KeyUnavailable = "key-unavailable",
        /// The automated review would need, or has used, more tokens than `reviewer.budgets.tokens` allows.
        TokenBudget = "token-budget",
        /// The automated review was skipped, because plangate could not generate a random prompt delimiter that does
        /// not occur in the plan.
        BoundaryInContent = "boundary-in-content",
        /// The redacted plan is not valid text, so it was not sent to the model.
        SubmissionMalformed = "submission-malformed",
        /// The model refused to answer, or a content filter blocked the response.
        Refused = "refused",
        /// The model's response was truncated.
        CutOff = "cut-off",
        /// The model's response exceeds the size limit.
        AnswerTooLarge = "answer-too-large",
        /// The model's response does not match the provider's API format.
        AnswerMalformed = "answer-malformed",
        /// The model answered without a verdict.
        NoCall = "no-call",
        /// The model returned more than one verdict.
        SeveralCalls = "several-calls",
        /// The model called a tool other than the one for its verdict.
        OtherCall = "other-call",
        /// The model wrote text in addition to its verdict.
        TextBesideCall = "text-beside-call",
        /// The automated reviewer's verdict has an unknown decision, an unknown field or a missing field.
        VerdictMalformed = "verdict-malformed",
        /// A string or a list in the automated reviewer's verdict is too long.
        VerdictTooLong = "verdict-too-long",
        /// The automated reviewer's verdict refers to a resource that is not in the redacted plan.
        VerdictUnknownAddress = "verdict-unknown-address",
        /// The automated reviewer's verdict approves the plan but reports a critical finding.
        VerdictContradictory = "verdict-contradictory",
        /// The Lambda function that runs this workspace's automated reviewer cannot be invoked.
        FunctionUnavailable = "function-unavailable",
        /// The Lambda function that runs this workspace's automated reviewer failed.
        FunctionFailed = "function-failed",
        /// The Lambda function that runs this workspace's automated reviewer returned an invalid response.
        FunctionMalformed = "function-malformed",
        /// The Lambda function that runs this workspace's automated reviewer is from another plangate release, and uses
        /// a different prompt.
        PromptDiffers = "prompt-differs",
        /// The Lambda function that runs this workspace's automated reviewer reviewed a different redacted plan.
        ProjectionDiffers = "projection-differs",
        /// The automated reviewer had no objection, but a freeze blocks all approvals until it is lifted.
        Frozen = "frozen",
        /// The automated reviewer had no objection, but the workspace's configuration has changed since the plan was made.
        ConfigurationChanged = "configuration-changed",
        /// The automated reviewer had no objection, but automatic approval is off in this workspace.
        AutomaticApprovalOff = "automatic-approval-off",
        /// The automated reviewer had no objection, but the plan has expired.
        PlanExpired = "plan-expired",
        /// The automated reviewer had no objection, but today's (UTC) auto-approval budget is used up: the workspace's, or the
        /// installation's `AutomaticApprovalsPerDay`.
        BudgetUsed = "budget-used",
        /// The automated reviewer had no objection, but auto-approval was paused in the workspace during the review.
        Paused = "paused",
        /// The automated review was interrupted after the request was sent to the model, and plangate does not send it
        /// twice.
        Interrupted = "interrupted",
        /// The automated reviewer's rules could not be evaluated.
        RulesFailed = "rules-failed",
        /// plangate is not allowed to connect to the model's URL.
        AddressForbidden = "address-forbidden",
        /// The model may not have read the whole plan: the server's token count is missing, or shows that the prompt
        /// was truncated.
        PromptCut = "prompt-cut",
    }
}

impl From<&VerdictError> for Cause {
    fn from(error: &VerdictError) -> Self {
        match error {
            VerdictError::Schema(_) => Self::VerdictMalformed,
            VerdictError::TooLong(_) => Self::VerdictTooLong,
            VerdictError::UnknownAddress => Self::VerdictUnknownAddress,
            VerdictError::Contradiction => Self::VerdictContradictory,
        }
    }
}

/// The model that was requested, and the one that answered.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ModelRecord {
    /// The model id in the workspace settings.
    pub requested: String,
    /// The model id in the response, if there is one.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub answered: Option<String>,
}

impl ModelRecord {
    /// The names, escaped and limited in length, because the answer is untrusted.
    #[must_use]
    pub fn bounded(self) -> Self {
        let name = |text: String| line(&text, LONGEST_NAME);
        Self { requested: name(self.requested), answered: self.answered.map(name) }
    }
}

/// The built-in prompt that the model received.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct PromptRecord {
    /// The version.
    pub version: u32,
    /// The digest.
    pub digest: Digest,
}

/// The number of tokens of a review, as the model reports it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Tokens {
    /// Tokens read.
    pub input: u64,
    /// Tokens written.
    pub output: u64,
}

impl Tokens {
    /// The sum.
    pub const fn total(self) -> u64 {
        self.input.saturating_add(self.output)
    }

    /// Adds the tokens of another attempt.
    #[must_use]
    pub const fn and(self, other: Self) -> Self {
        let input = self.input.saturating_add(other.input);
        Self { input, output: self.output.saturating_add(other.output) }
    }
}

/// The result of an automated review.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "run.v1.review")]
pub struct ReviewRecord {
    /// The kind of automated reviewer (`reviewer.binding`).
    pub binding: String,
    /// The verdict. Every error counts as `escalate`.
    pub decision: Judgement,
    /// Why the run requires manual approval, if it does.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub cause: Option<Cause>,
    /// The error message from the model's provider, escaped. Absent before record format 2.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(length(max = LONGEST_PROVIDER_MESSAGE))]
    pub provider_message: Option<String>,
    /// The digest of the exact redacted plan bytes that the automated reviewer got.
    pub projection: Digest,
    /// The digest of the workspace's instructions to the automated reviewer.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub policy: Option<Digest>,
    /// The digest of the Rego rules, if the automated reviewer is `rules`.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub rules: Option<Digest>,
    /// The model, if the automated reviewer uses one.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub model: Option<ModelRecord>,
    /// The built-in prompt that the model received.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub prompt: Option<PromptRecord>,
    /// The number of requests.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub attempts: Option<u32>,
    /// The tokens of all requests.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub tokens: Option<Tokens>,
    /// The duration in milliseconds.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub milliseconds: Option<u64>,
    /// The automated reviewer's reasoning, escaped. It is advisory.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(length(max = LONGEST_REASONING))]
    pub reasoning: Option<String>,
    /// The automated reviewer's findings, escaped, as many as fit in the record. They are advisory.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    #[schemars(length(max = verdict::MOST_FINDINGS))]
    pub findings: Vec<Remark>,
    /// The reviewed plan and its reviews, if the run was accepted because of them. Only in runs from before release 0.9.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub reviewed_plan: Option<Box<ReviewedPlan>>,
    /// Why the reviews of the pull request did not count. Only in runs from before release 0.9.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub doubt: Option<Doubt>,
    /// The time.
    pub at: Timestamp,
}

impl ReviewRecord {
    /// A record of a review that asks for a person because of `cause`.
    pub fn escalated(binding: &str, cause: Cause, projection: Digest, at: Timestamp) -> Self {
        Self {
            binding: binding.to_owned(),
            decision: Judgement::Escalate,
            cause: Some(cause),
            provider_message: None,
            projection,
            policy: None,
            rules: None,
            model: None,
            prompt: None,
            attempts: None,
            tokens: None,
            milliseconds: None,
            reasoning: None,
            findings: Vec::new(),
            reviewed_plan: None,
            doubt: None,
            at,
        }
    }

    /// Adds what the provider said, escaped and limited in length.
    pub fn add_provider_message(&mut self, message: &str) {
        self.provider_message = Some(line(message, LONGEST_PROVIDER_MESSAGE));
    }

    /// Adds a verdict, escaped and limited in length. An approval removes the cause; a caller that withholds the
    /// approval must set another one.
    pub fn take(&mut self, verdict: &Verdict) {
        self.decision = verdict.decision();
        self.cause = (verdict.decision() == Judgement::Escalate).then_some(Cause::Escalated);
        let reasoning = line(verdict.reasoning(), LONGEST_REASONING);
        self.reasoning = (!reasoning.trim().is_empty()).then_some(reasoning);
        let mut bytes = 0;
        let remark = |remark: &Remark| Remark { note: line(&remark.note, LONGEST_NOTE), ..remark.clone() };
        let fits = |remark: &Remark| {
            bytes += serde_json::to_string(remark).map_or(RECORDED_BYTES, |text| text.len());
            bytes <= RECORDED_BYTES
        };
        self.findings = verdict.findings().iter().map(remark).take_while(fits).collect();
    }
}

/// Untrusted text on one line, escaped, of at most `most` characters.
fn line(text: &str, most: usize) -> String {
    cut(&inert(&text.replace(['\n', '\r', '\t'], " ")), most)
}

/// At most `most` characters of `text`. A shortened text ends with `…`.
pub(crate) fn cut(text: &str, most: usize) -> String {
    if text.chars().nth(most).is_none() {
        return text.to_owned();
    }
    text.chars().take(most.saturating_sub(1)).chain(['…']).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn digest() -> Digest {
        Digest::of(b"projection")
    }

    fn now() -> Timestamp {
        "2026-11-30T05:00:00Z".parse().unwrap()
    }

    #[test]
    fn a_record_of_the_first_release_is_written_unchanged() {
        let old = format!(
            r#"{{"binding":"always-escalate","decision":"escalate","cause":"always-escalate","projection":"{}","at":"2026-11-30T05:00:00Z"}}"#,
            digest()
        );
        let record: ReviewRecord = serde_json::from_str(&old).unwrap();
        assert_eq!(record.cause, Some(Cause::AlwaysEscalate));
        assert_eq!(serde_json::to_string(&record).unwrap(), old, "its event keeps its digest");
    }

    #[test]
    fn every_cause_is_stored_as_its_own_code() {
        let codes: std::collections::BTreeSet<&str> = Cause::ALL.iter().map(|cause| cause.code()).collect();
        assert_eq!(codes.len(), Cause::ALL.len());
        for cause in Cause::ALL {
            assert_eq!(serde_json::to_string(cause).unwrap(), format!("\"{cause}\""));
            assert!(cause.meaning().trim().ends_with('.'), "{cause}");
        }
    }

    #[test]
    fn the_text_of_a_reviewer_is_escaped_and_bounded() {
        let note = "\u{1b}[2J\u{202e}\u{7f}".repeat(150);
        let finding = serde_json::json!({ "severity": "warning", "address": "a.b", "note": note });
        let text = serde_json::json!({
            "decision": "escalate", "reasoning": "\u{1b}]0;x\u{7}".repeat(400),
            "findings": vec![finding; 20],
        })
        .to_string();
        let verdict = Verdict::parse_untrusted(text.as_bytes(), ["a.b"]).unwrap();
        let mut record = ReviewRecord::escalated("anthropic", Cause::Unavailable, digest(), now());
        record.take(&verdict);
        assert_eq!((record.decision, record.cause), (Judgement::Escalate, Some(Cause::Escalated)));
        let texts = record.findings.iter().map(|remark| &remark.note).chain(&record.reasoning);
        for text in texts {
            assert!(text.chars().count() <= LONGEST_REASONING && !text.chars().any(char::is_control), "{text}");
        }
        assert_eq!(record.findings.len(), 20);
        assert!(serde_json::to_string(&record).unwrap().len() < RECORDED_BYTES + 16 * 1024);
    }

    #[test]
    fn findings_that_do_not_fit_are_left_out() {
        let note = "\u{7f}".repeat(1000);
        let finding = serde_json::json!({ "severity": "info", "note": note });
        let text = serde_json::json!({ "decision": "approve", "reasoning": "", "findings": vec![finding; 50] });
        let bytes = text.to_string();
        let verdict = Verdict::parse_untrusted(bytes.as_bytes(), []).unwrap();
        let mut record = ReviewRecord::escalated("bedrock", Cause::Unavailable, digest(), now());
        record.take(&verdict);
        assert_eq!((record.decision, record.cause), (Judgement::Approve, None));
        assert!(serde_json::to_string(&record).unwrap().len() <= RECORDED_BYTES + 4096);
        assert!(record.reasoning.is_none());
    }
}
