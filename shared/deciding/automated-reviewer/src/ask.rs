//! Asking a model: how often, how long, for how many tokens; and what is done about each way in which it fails (`R41`).

use std::time::{Duration, Instant};

use async_trait::async_trait;
use plangate_policy_checks::Eligible;
use plangate_records::automated_review::{Cause, ModelRecord, Tokens};
use plangate_records::settings::reviewer::Budgets;

use crate::answer::Answer;
use crate::failure::Failure;
use crate::network::Network;
use crate::prompt::{Prompt, prompt_record};
use crate::terms::{Form, Terms};
use crate::{Report, Reviewer, Submission};

/// With fewer than this a verdict would be cut off.
const LEAST_OUTPUT: u64 = 512;
/// With less time than this nothing is asked.
const LEAST_TIME: Duration = Duration::from_secs(1);
/// How long it waits before the second attempt; twice as long before each further one.
const PAUSE: Duration = Duration::from_millis(500);

/// A model behind a provider's interface: what a binding implements, and all that it implements.
#[async_trait]
pub trait Model: Send + Sync {
    /// The binding's name.
    fn binding(&self) -> &'static str;

    /// The model's id, as it is asked for.
    fn id(&self) -> &str;

    /// The forms in which the provider's models return a verdict. The first one is tried first. The next one is tried if
    /// the provider refuses a parameter of the one before.
    fn forms(&self) -> [Form; 3];

    /// Asks once, on these terms, and ends `within` that time.
    async fn call(&self, prompt: &Prompt, terms: Terms, within: Duration) -> Result<Answer, Failure>;
}

/// What a review has of the world around it besides its model.
#[async_trait]
pub trait Surroundings: Send + Sync {
    /// How long this has been going on, from any moment on.
    fn elapsed(&self) -> Duration;

    /// Waits.
    async fn pause(&self, length: Duration);

    /// Draws 16 random bytes; none where there is no randomness.
    fn random(&self) -> Option<[u8; 16]>;

    /// The network that the function is connected to.
    fn network(&self) -> Network {
        Network::Internet
    }
}

/// The real surroundings.
#[derive(Debug)]
pub struct Live {
    begun: Instant,
    random: fn() -> Option<[u8; 16]>,
    network: Network,
}

impl Live {
    /// This process's clock, and a source of randomness.
    pub fn new(random: fn() -> Option<[u8; 16]>) -> Self {
        Self { begun: Instant::now(), random, network: Network::Internet }
    }

    /// The same, in a function that is connected to this network.
    #[must_use]
    pub fn within(self, network: Network) -> Self {
        Self { network, ..self }
    }
}

#[async_trait]
impl Surroundings for Live {
    fn elapsed(&self) -> Duration {
        self.begun.elapsed()
    }

    async fn pause(&self, length: Duration) {
        tokio::time::sleep(length).await;
    }

    fn random(&self) -> Option<[u8; 16]> {
        (self.random)()
    }

    fn network(&self) -> Network {
        self.network
    }
}

/// A model as a reviewer.
#[derive(Debug)]
pub struct Modelled<M, S> {
    /// The model.
    pub model: M,
    /// What a review may cost.
    pub budgets: Budgets,
    /// What is around it.
    pub surroundings: S,
}

#[async_trait]
impl<M: Model, S: Surroundings> Reviewer for Modelled<M, S> {
    fn binding(&self) -> &'static str {
        self.model.binding()
    }

    async fn review(&self, _eligible: &Eligible, submission: Submission<'_>) -> Report {
        ask(&self.model, &submission, &self.budgets, &self.surroundings).await
    }
}

/// Asks `model`, within `budgets`.
///
/// Only what was never answered is asked again: if the model is away, overloaded, or too slow, or if its provider refuses
/// a parameter of the request. What it has said it has said; whoever proposes a change gets no second throw of the dice.
pub async fn ask(
    model: &dyn Model,
    submission: &Submission<'_>,
    budgets: &Budgets,
    surroundings: &dyn Surroundings,
) -> Report {
    let begun = surroundings.elapsed();
    let passed = || surroundings.elapsed().saturating_sub(begun);
    let within = Duration::from_secs(budgets.seconds.into());
    let mut report = Report {
        model: Some(ModelRecord { requested: model.id().to_owned(), answered: None }),
        prompt: Some(prompt_record(submission.question)),
        ..Report::escalated(Cause::TimedOut)
    };
    let forms = model.forms();
    let [first, ..] = forms;
    let (mut terms, mut attempts, mut spent) = (Terms::first(first), 0, 0);
    report.answer = loop {
        let prompt = match Prompt::new(submission, &|| surroundings.random()) {
            Ok(prompt) => prompt,
            Err(cause) => break Err(cause),
        };
        terms = terms.within(u64::from(budgets.tokens).saturating_sub(spent).saturating_sub(prompt.tokens()));
        let left = within.saturating_sub(passed());
        if terms.tokens < LEAST_OUTPUT {
            break Err(Cause::TokenBudget);
        }
        if left < LEAST_TIME {
            break Err(Cause::TimedOut);
        }
        report.attempts += 1;
        // A binding that forgets the time is left behind.
        let called = tokio::time::timeout(left + LEAST_TIME, model.call(&prompt, terms, left)).await;
        let failure = match called.unwrap_or_else(|_| Err(Cause::TimedOut.into())) {
            Ok(Answer { verdict, model: told, tokens, remark }) => {
                if let (Some(told), Some(record)) = (told, &mut report.model) {
                    record.answered = Some(told);
                }
                report.tokens = tokens;
                report.provider_message =
                    remark.and_then(|remark| Failure::from(Cause::Refused).saying(&remark, None).message);
                // Without a count, nothing shows that the model has read the policy and the first resources.
                let is_whole = tokens.is_some_and(|tokens| prompt.was_read_whole(tokens.input));
                let used = tokens.map_or(0, Tokens::total).saturating_add(spent);
                break match verdict {
                    Ok(_) if used > u64::from(budgets.tokens) => Err(Cause::TokenBudget),
                    Ok(_) if passed() > within => Err(Cause::TimedOut),
                    Ok(_) | Err(Cause::CutOff) if !is_whole => Err(Cause::PromptCut),
                    verdict => verdict,
                };
            }
            Err(failure) => failure,
        };
        let Failure { cause, message, retry_after } = failure;
        let provider = message.as_deref().unwrap_or_default();
        if cause == Cause::RequestRefused
            && let Some(next) = terms.after(provider, &forms)
        {
            // The model has not read this request, so it is neither an attempt nor tokens.
            tracing::info!(model = model.id(), provider, "the provider refuses a parameter, so the request changes");
            terms = next;
            continue;
        }
        tracing::warn!(model = model.id(), cause = %cause, provider, "the model did not answer");
        report.provider_message = message;
        attempts += 1;
        // What nobody counted may have been used all the same.
        spent += prompt.tokens() + terms.tokens;
        let again = matches!(cause, Cause::Unavailable | Cause::Throttled | Cause::TimedOut);
        let left = within.saturating_sub(passed());
        let asked = retry_after.unwrap_or_default();
        // Before the time that the provider names, it refuses every request.
        if !again || attempts >= budgets.attempts || asked > left.saturating_sub(LEAST_TIME) {
            break Err(cause);
        }
        surroundings.pause(asked.max(PAUSE * 2u32.saturating_pow(attempts - 1)).min(left)).await;
    };
    report.milliseconds = u64::try_from(passed().as_millis()).unwrap_or(u64::MAX);
    report
}
