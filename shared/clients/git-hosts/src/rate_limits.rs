//! Keeps to the rate limits of a forge: <https://docs.github.com/en/rest/using-the-rest-api/rate-limits-for-the-rest-api> and
//! <https://docs.gitlab.com/administration/settings/user_and_ip_rate_limits>.

use std::sync::{Mutex, MutexGuard, PoisonError};

use plangate_http::Token;

use crate::error::CallError;
use crate::http::{Answer, Api, Request, now};

/// The first pause, in seconds, if the forge names none. GitHub asks for a minute, and for more after each further refusal.
const FIRST_PAUSE: u32 = 60;
/// No limit counts for longer than an hour.
const LONGEST_PAUSE: u32 = 3600;
/// One of so many requests is kept for approved applies.
const RESERVE_DIVISOR: u64 = 10;

/// A limit that postpones a call.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RateLimit {
    /// The forge takes no request.
    Requests,
    /// It takes no new content. Reads go on.
    Writes,
    /// The requests that are left are kept for approved applies.
    Reserve,
}

impl RateLimit {
    /// The code of its error.
    pub const fn code(self) -> &'static str {
        match self {
            Self::Requests => "rate_limited",
            Self::Writes => "writes_rate_limited",
            Self::Reserve => "reserved_for_applies",
        }
    }

    /// The error of a call that has to wait for so many seconds.
    pub fn error(self, seconds: u32) -> CallError {
        CallError::Later { code: self.code().to_owned(), after: Some(seconds) }
    }

    /// The limit that caused an error, if any.
    pub fn of(error: &CallError) -> Option<Self> {
        [Self::Requests, Self::Writes, Self::Reserve].into_iter().find(|limit| limit.code() == error.code())
    }
}

/// What a forge has said about the limits of one account.
#[derive(Debug, Default)]
pub(crate) struct RateLimits(Mutex<Seen>);

/// Times are seconds since 1970.
#[derive(Debug, Default)]
struct Seen {
    refused_reads: u32,
    refused_writes: u32,
    writes_wait_until: u64,
    reserved_until: u64,
}

impl RateLimits {
    /// Sends a request, unless it is a write and writes have to wait.
    pub(crate) async fn send(&self, api: &Api, token: &Token, request: Request) -> Result<Answer, CallError> {
        let is_write = request.read_path().is_none();
        if is_write && let Some(left) = seconds_until(self.seen().writes_wait_until, now()) {
            return Err(RateLimit::Writes.error(left));
        }
        let answer = api.exchange(token, request).await?;
        let limited = self.seen().note(&answer, is_write, now());
        limited.or_else(|| answer.temporary_failure()).map_or(Ok(answer), Err)
    }

    /// The seconds until the forge counts anew, if only the reserve is left.
    pub(crate) fn reserved_for(&self) -> Option<u32> {
        seconds_until(self.seen().reserved_until, now())
    }

    fn seen(&self) -> MutexGuard<'_, Seen> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Seen {
    /// Returns the error of an answer that names a limit.
    fn note(&mut self, answer: &Answer, is_write: bool, now: u64) -> Option<CallError> {
        let quota = Quota::of(answer);
        if let Some(quota) = &quota {
            self.reserved_until = if quota.remaining < quota.limit / RESERVE_DIVISOR { quota.reset } else { 0 };
        }

        let refusals = if is_write { &mut self.refused_writes } else { &mut self.refused_reads };
        if !is_limited(answer) {
            *refusals = 0;
            return None;
        }
        let doubled = FIRST_PAUSE.saturating_mul(2_u32.saturating_pow(*refusals)).min(LONGEST_PAUSE);
        *refusals += 1;

        let pause = named_pause(answer, now).and_then(|seconds| seconds.try_into().ok()).unwrap_or(doubled);
        if !is_write || quota.is_some_and(|quota| quota.remaining == 0) {
            return Some(RateLimit::Requests.error(pause));
        }
        self.writes_wait_until = now + u64::from(pause);
        Some(RateLimit::Writes.error(pause))
    }
}

/// The limit for all requests, which each answer names.
struct Quota {
    limit: u64,
    remaining: u64,
    reset: u64,
}

impl Quota {
    fn of(answer: &Answer) -> Option<Self> {
        ["x-ratelimit", "ratelimit"].into_iter().find_map(|prefix| {
            let number = |name| answer.number(&format!("{prefix}-{name}"));
            Some(Self { limit: number("limit")?, remaining: number("remaining")?, reset: number("reset")? })
        })
    }
}

impl Api {
    /// Sends a request that is counted apart from those of a repository. An answer with an error is an answer, too, unless the forge asks
    /// to be called later.
    pub(crate) async fn send(&self, token: &Token, request: Request) -> Result<Answer, CallError> {
        let answer = self.exchange(token, request).await?;
        Seen::default().note(&answer, false, now()).or_else(|| answer.temporary_failure()).map_or(Ok(answer), Err)
    }
}

/// The seconds to wait, if a limit has refused the request.
pub(crate) fn requested_pause(answer: &Answer) -> Option<u64> {
    is_limited(answer).then(|| named_pause(answer, now()).unwrap_or(FIRST_PAUSE.into()))
}

fn is_limited(answer: &Answer) -> bool {
    match answer.status {
        429 => true,
        // GitHub refuses with this status for many reasons.
        403 => {
            answer.number("retry-after").is_some()
                || answer.number("x-ratelimit-remaining") == Some(0)
                || answer.message().to_ascii_lowercase().contains("rate limit")
        }
        _ => false,
    }
}

fn named_pause(answer: &Answer, now: u64) -> Option<u64> {
    let until = |name| answer.number(name).map(|reset| reset.saturating_sub(now).max(1));
    let reset = if answer.number("x-ratelimit-remaining") == Some(0) { until("x-ratelimit-reset") } else { None };
    answer.number("retry-after").or(reset).or_else(|| until("ratelimit-reset"))
}

fn seconds_until(time: u64, now: u64) -> Option<u32> {
    time.checked_sub(now).filter(|left| *left > 0)?.try_into().ok()
}
