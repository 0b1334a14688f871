//! Makes the calls that the catalog describes. Nothing of a response leaves this module but an [`Answer`].

mod request;
mod response;

use std::time::Duration;

use aws_config::identity::IdentityCache;
use aws_config::retry::RetryConfig;
use aws_config::timeout::TimeoutConfig;
use aws_config::{Region, SdkConfig};
use aws_smithy_runtime_api::client::orchestrator::HttpResponse;
use futures_util::{StreamExt as _, stream};
use plangate_plan::document::{Answer, Lookup};
use plangate_plan::provider_target::partition_of;
use tokio::time::{Instant, timeout_at};

use crate::endpoint::{global_config, is_global};
use crate::service::{Names, Service, error_code};
use request::Variables;

/// IAM and Route 53 allow few calls a second, and the plans of other workspaces share them.
const AT_ONCE: usize = 8;
const ATTEMPTS: u32 = 3;
const ATTEMPT_TIMEOUT: Duration = Duration::from_secs(5);

/// Answers each lookup with the credentials of `config`, in their order. An error is a code or a few fixed words, for a log.
pub async fn look_up(config: &SdkConfig, lookups: &[&Lookup], time_limit: Duration) -> Vec<Result<Answer, String>> {
    let deadline = Instant::now() + time_limit;
    let config = config
        .to_builder()
        .identity_cache(IdentityCache::lazy().build())
        .retry_config(RetryConfig::standard().with_max_attempts(ATTEMPTS))
        .timeout_config(TimeoutConfig::builder().operation_attempt_timeout(ATTEMPT_TIMEOUT).build())
        .build();

    // Without an order, a service that is out of reach holds up no other.
    let calls = lookups.iter().enumerate().map(async |(position, lookup)| {
        let answer =
            if Instant::now() < deadline { timeout_at(deadline, ask(&config, lookup)).await.ok() } else { None };
        (position, answer.unwrap_or_else(|| Err("the time limit has passed".to_owned())))
    });
    let mut answers: Vec<_> = stream::iter(calls).buffer_unordered(AT_ONCE).collect().await;
    answers.sort_by_key(|(position, _)| *position);
    answers.into_iter().map(|(_, answer)| answer).collect()
}

async fn ask(config: &SdkConfig, lookup: &Lookup) -> Result<Answer, String> {
    let (region, account) = lookup.region.as_ref().zip(lookup.account.as_ref()).ok_or("its region is unknown")?;
    let (name, api) =
        plangate_catalog::lookups().services.get_key_value(&lookup.call.service).ok_or("no such service")?;
    let host = api.host.as_deref().unwrap_or(name);
    let config = if is_global(host) {
        global_config(config, host, partition_of(region)).ok_or("its endpoint is unknown")?
    } else {
        config.to_builder().region(Region::new(region.clone())).build()
    };

    let variables = Variables::new(lookup, account, region);
    let (method, request) = request::build(lookup.call, api, &variables).ok_or("its name is incomplete")?;
    let service = Service::new(&config, Names { id: &api.id, host, target: "" });
    let region_of =
        |response: &HttpResponse| Some(response.headers().get(lookup.call.region_header.as_ref()?)?.to_owned());
    match service.send_as(method, &lookup.call.operation, request, keep).await {
        Ok(kept) => response::read(lookup, &variables, &kept, region_of(&kept))
            .ok_or_else(|| "the response does not tell".to_owned()),
        Err(error) => {
            let response = error.raw_response().ok_or("no response")?;
            let status = response.status().as_u16().to_string();
            // A code can be any text of a proxy.
            let is_code = |code: &String| {
                code.len() <= 64 && code.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'.')
            };
            let code = error_code(response).filter(is_code);
            if lookup.call.missing.iter().any(|missing| *missing == status || Some(missing) == code.as_ref()) {
                return Ok(Answer::Missing);
            }
            region_of(response).map(response::in_region).ok_or(code.unwrap_or(status))
        }
    }
}

fn keep(response: &HttpResponse) -> Option<HttpResponse> {
    let mut kept = HttpResponse::new(response.status(), response.body().try_clone()?);
    *kept.headers_mut() = response.headers().clone();
    Some(kept)
}
