//! Finds Slack users by their e-mail addresses.

use std::time::Duration;

use http::Request;
use plangate_http::{Token, WorkstationClient, address};
use plangate_records::settings::principal::SlackMatch;
use serde_json::Value;

use crate::api::verbose::observe;
use crate::api::{ATTEMPTS, pause};
use crate::error::CliError;
use crate::format::inert;

const TIMEOUT: Duration = Duration::from_secs(30);
const ANSWER_BYTES: u64 = 1024 * 1024;
/// Slack counts calls by the minute.
const LONGEST_PAUSE: u64 = 120;

/// The users of the team that has installed the app.
pub(super) struct SlackUsers {
    address: String,
    token: Token,
    client: WorkstationClient,
}

impl SlackUsers {
    /// `None` without `SLACK_BOT_TOKEN`.
    pub(super) fn of_process() -> Result<Option<Self>, CliError> {
        let variable = |name| std::env::var(name).ok().filter(|text| !text.trim().is_empty());
        let Some(token) = variable("SLACK_BOT_TOKEN") else { return Ok(None) };
        let token = plangate_slack::bot_token(&token)
            .ok_or_else(|| CliError::Usage("SLACK_BOT_TOKEN is not a valid Slack bot token".to_owned()))?;
        let api = variable("SLACK_API_URL").unwrap_or_else(|| "https://slack.com/api".to_owned());
        address::service(&api)
            .ok_or_else(|| CliError::Usage("SLACK_API_URL must be like https://HOST/PATH".to_owned()))?;
        let address = format!("{}/users.lookupByEmail", api.trim_end_matches('/'));
        Ok(Some(Self { address, token, client: WorkstationClient::default() }))
    }

    /// The user with this address. One with an unconfirmed address may be another person, and does not count.
    pub(super) fn find(&self, email: &str) -> Result<Option<SlackMatch>, CliError> {
        let answer = self.call(&format!("email={}", address::encoded(email)))?;
        let text = |pointer| answer.pointer(pointer).and_then(Value::as_str);
        match (text("/error"), text("/user/team_id"), text("/user/id")) {
            (Some("users_not_found"), ..) => Ok(None),
            (None, Some(team), Some(user)) => {
                let is = |field, value| answer.pointer(field).and_then(Value::as_bool) == Some(value);
                let is_other =
                    is("/user/is_email_confirmed", false) || is("/user/deleted", true) || is("/user/is_bot", true);
                Ok((!is_other).then(|| SlackMatch { team: team.to_owned(), user: user.to_owned() }))
            }
            (error, ..) => Err(failed(error.unwrap_or("an unreadable response"))),
        }
    }

    fn call(&self, form: &str) -> Result<Value, CliError> {
        let (mut problem, mut wait) = (String::new(), Duration::ZERO);
        for attempt in 1..=ATTEMPTS {
            std::thread::sleep(wait);
            wait = pause(attempt + 1);
            let head = Request::post(&self.address)
                .header("authorization", self.token.bearer())
                .header("content-type", "application/x-www-form-urlencoded");
            problem = match observe("slack:POST", || self.client.send(head, form.as_bytes(), TIMEOUT)) {
                Ok(response) if response.status() == 200 => match response.read(ANSWER_BYTES) {
                    Ok(bytes) => return Ok(serde_json::from_slice(&bytes).unwrap_or_default()),
                    Err(error) => error.detail,
                },
                Ok(response) => {
                    let asked = response.header("retry-after").and_then(|seconds| seconds.parse::<u64>().ok());
                    wait = asked.map_or(wait, |seconds| Duration::from_secs(seconds.min(LONGEST_PAUSE)));
                    format!("status {}", response.status())
                }
                Err(error) => error.detail,
            };
        }
        Err(failed(&problem))
    }
}

fn failed(problem: &str) -> CliError {
    let next = "check SLACK_BOT_TOKEN, and that the app has the scopes users:read and users:read.email";
    CliError::Directory(format!("Slack's users cannot be read: {}; {next}", inert(problem)))
}
