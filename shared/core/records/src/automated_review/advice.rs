//! What an administrator can do if a reviewer gives no verdict.

use crate::automated_review::Cause;
use crate::settings::reviewer::ReviewerBinding;

/// What the messages of providers contain, in lower case, and what to do then. The first match counts.
const BEDROCK: [(&str, &str); 9] = [
    ("aws-marketplace", SUBSCRIBE),
    ("use case details", SUBSCRIBE),
    ("access to the model", SUBSCRIBE),
    (
        "on-demand throughput",
        "set `reviewer.model` to an inference profile for this model, and add the ARNs of both to the stack parameter \
         `ReviewModelArns`",
    ),
    (
        "not authorized to perform",
        "add the ARN of the model to the stack parameter `ReviewModelArns`, and run `plangate-install`",
    ),
    ("identifier is invalid", WRONG_MODEL),
    ("not found", WRONG_MODEL),
    ("end of its life", WRONG_MODEL),
    ("resourcenotfound", WRONG_MODEL),
];
const SUBSCRIBE: &str = "call the model once in the Bedrock console, as a user who is allowed to subscribe to it \
         (docs/guides/language-model.md)";
const WRONG_MODEL: &str = "set `reviewer.model` to a model that exists in the region where plangate is installed";

const OTHERS: [(&str, &str); 13] = [
    ("api key", KEY),
    ("api-key", KEY),
    ("authenticat", KEY),
    ("unauthorized", KEY),
    ("credential", KEY),
    ("credit", BALANCE),
    ("billing", BALANCE),
    ("quota", BALANCE),
    ("model not found", MODEL),
    ("model:", MODEL),
    ("does not exist", MODEL),
    ("not_found", MODEL),
    ("no such model", MODEL),
];
const KEY: &str = "store a valid API key in the SSM parameter that `reviewer.key_parameter` specifies";
const BALANCE: &str = "check the balance and the limits of your account with the model's provider";
const MODEL: &str = "set `reviewer.model` to a model that the provider offers";

/// The next step after a test of the reviewer that ended with `cause`. `said` is the message of the model's provider. There
/// is none if the reviewer works.
pub fn next_step(binding: &ReviewerBinding, cause: Cause, said: &str) -> Option<String> {
    let step = match cause {
        Cause::AlwaysEscalate => "set `reviewer` in the workspace settings, for example to `{\"binding\": \"rules\"}`",
        Cause::RulesFailed => "try the rules with `plangate reviewer try PLAN --rules FILE`, which shows what is wrong",
        Cause::KeyUnavailable => {
            "store the API key in the SSM parameter that `reviewer.key_parameter` specifies, encrypted with the KMS \
             key in the output `SealedKeyArn` of the workspace's stack"
        }
        Cause::AddressForbidden => {
            "set `reviewer.base_url` to a public URL, or connect the workspace's review function to your private \
             network (docs/guides/language-model.md)"
        }
        Cause::Unavailable if matches!(binding, ReviewerBinding::Bedrock { .. }) => {
            "test again; if the model remains unavailable, choose one that runs in the region where plangate is \
             installed"
        }
        Cause::Unavailable => {
            "check `reviewer.base_url`, the server's certificate, and that the workspace's review function can reach \
             the server; a model in a private network needs `ReviewerSubnetIds`"
        }
        Cause::TimedOut => {
            "test again, because some servers load the model on the first request; a test waits for 20 seconds, and a \
             real review for `reviewer.budgets.seconds`"
        }
        Cause::Throttled => "test again later, or ask the model's provider to raise your account's rate limit",
        Cause::TokenBudget => "raise `reviewer.budgets.tokens`, or shorten `review_policy`",
        Cause::FunctionUnavailable => "run `plangate-install`, which creates the review function of the workspace",
        Cause::FunctionFailed | Cause::FunctionMalformed | Cause::PromptDiffers | Cause::ProjectionDiffers => {
            "run `plangate-install`, which updates the workspace's review function to the installed release"
        }
        Cause::RequestRefused => refused(binding, said),
        Cause::PromptCut => {
            "give the model a context window of 65,536 tokens (Ollama: `OLLAMA_CONTEXT_LENGTH`), and use a server \
             that reports `usage`"
        }
        Cause::Refused => {
            "the model's provider refused the content: read its message, then reword `review_policy` or choose \
             another model"
        }
        Cause::CutOff => {
            "raise `reviewer.budgets.tokens` and the model's context window, or choose a model that uses fewer \
             reasoning tokens"
        }
        Cause::AnswerTooLarge
        | Cause::AnswerMalformed
        | Cause::NoCall
        | Cause::SeveralCalls
        | Cause::OtherCall
        | Cause::TextBesideCall
        | Cause::VerdictMalformed
        | Cause::VerdictTooLong
        | Cause::VerdictUnknownAddress
        | Cause::VerdictContradictory => {
            "choose a model that supports structured output (JSON schema) or tool calls; small models often do not"
        }
        // The model works, or a test does not come to this.
        Cause::Escalated
        | Cause::BoundaryInContent
        | Cause::SubmissionMalformed
        | Cause::Frozen
        | Cause::ConfigurationChanged
        | Cause::AutomaticApprovalOff
        | Cause::BudgetUsed
        | Cause::Paused
        | Cause::PlanExpired
        | Cause::Interrupted => return None,
    };
    Some(step.to_owned())
}

fn refused(binding: &ReviewerBinding, said: &str) -> &'static str {
    let said = said.to_lowercase();
    let known: &[(&str, &'static str)] =
        if matches!(binding, ReviewerBinding::Bedrock { .. }) { &BEDROCK } else { &OTHERS };
    let found = known.iter().find(|(part, _)| said.contains(part));
    found.map_or(
        "read the message from the model's provider, and correct `reviewer` in the workspace settings",
        |(_, step)| *step,
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The messages are those of the providers.
    #[test]
    fn a_refusal_leads_to_the_setting_that_is_wrong() {
        let bedrock: ReviewerBinding = serde_json::from_str(r#"{"binding":"bedrock","model":"m"}"#).unwrap();
        let openai: ReviewerBinding =
            serde_json::from_str(r#"{"binding":"openai-compatible","model":"m","base_url":"https://a.example"}"#)
                .unwrap();
        for (binding, said, step) in [
            (
                &bedrock,
                "AccessDeniedException: User: arn:aws:sts::1:assumed-role/a/b is not authorized to perform: bedrock:InvokeModel on resource: x",
                "ReviewModelArns",
            ),
            (
                &bedrock,
                "AccessDeniedException: Model access is denied due to IAM user or service role is not authorized to perform the required AWS Marketplace actions (aws-marketplace:ViewSubscriptions, aws-marketplace:Subscribe) to enable access to this model.",
                "Bedrock console",
            ),
            (
                &bedrock,
                "ResourceNotFoundException: Model use case details have not been submitted for this account.",
                "Bedrock console",
            ),
            (
                &bedrock,
                "ValidationException: Invocation of model ID m with on-demand throughput isn\u{2019}t supported. Retry your request with the ID or ARN of an inference profile that contains this model.",
                "inference profile",
            ),
            (
                &bedrock,
                "ValidationException: The provided model identifier is invalid.",
                "region where plangate is installed",
            ),
            (&openai, "Incorrect API key provided: [hidden].", "key_parameter"),
            (&openai, "invalid x-api-key", "key_parameter"),
            (&openai, "Your credit balance is too low to access the Anthropic API.", "balance"),
            (&openai, "The model `m` does not exist or you do not have access to it.", "`reviewer.model`"),
            (&openai, "model: m", "`reviewer.model`"),
            (&openai, "Something else.", "read the message"),
        ] {
            let told = next_step(binding, Cause::RequestRefused, said).unwrap();
            assert!(told.contains(step), "{said}: {told}");
        }
    }

    #[test]
    fn a_refusal_and_a_cut_are_not_blamed_on_the_form_of_the_answer() {
        for cause in [Cause::Refused, Cause::CutOff, Cause::PromptCut] {
            assert!(!next_step(&ReviewerBinding::AlwaysEscalate, cause, "").unwrap().contains("schema"), "{cause}");
        }
    }

    #[test]
    fn a_reviewer_that_asks_for_a_person_works() {
        assert_eq!(next_step(&ReviewerBinding::AlwaysEscalate, Cause::Escalated, ""), None);
        assert!(next_step(&ReviewerBinding::AlwaysEscalate, Cause::AlwaysEscalate, "").unwrap().contains("rules"));
    }
}
