//! Reads users and groups from the identity store of IAM Identity Center.

use std::error::Error;
use std::time::Duration;

use aws_config::retry::RetryConfig;
use aws_config::timeout::TimeoutConfig;
use aws_credential_types::provider::error::CredentialsError;
use aws_smithy_runtime_api::client::result::SdkError;
use plangate_aws::{CallError, Names, Service, configured_endpoint};
use plangate_http::address::is_protected;
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};
use tokio::runtime::Runtime;

use crate::api::sdk_connector::network_cause;
use crate::api::{ATTEMPTS, credentials};
use crate::error::CliError;
use crate::format::inert;

const IDENTITY_STORE: Names = Names { id: "identitystore", host: "identitystore", target: "AWSIdentityStore" };
const TIMEOUT: Duration = Duration::from_secs(30);
const UNREADABLE: &str = "an unreadable response";

#[derive(Debug, Deserialize)]
#[serde(rename_all = "PascalCase")]
pub(super) struct User {
    pub(super) user_id: String,
    /// It is also the name of the user's sessions.
    #[serde(default)]
    pub(super) user_name: String,
    user_status: Option<String>,
    emails: Option<Vec<Email>>,
}

#[derive(Debug, Deserialize)]
#[serde(rename_all = "PascalCase")]
struct Email {
    value: Option<String>,
    primary: Option<bool>,
}

impl User {
    pub(super) fn is_disabled(&self) -> bool {
        self.user_status.as_deref() == Some("DISABLED")
    }

    /// The primary address, or else the first.
    pub(super) fn email(&self) -> Option<&str> {
        self.emails.as_ref()?.iter().min_by_key(|email| email.primary != Some(true))?.value.as_deref()
    }
}

#[derive(Debug, Deserialize)]
#[serde(rename_all = "PascalCase")]
pub(super) struct Group {
    pub(super) group_id: String,
    #[serde(default)]
    pub(super) display_name: String,
}

/// One identity store, read with the caller's credentials.
pub(super) struct IdentityStore<'a> {
    id: &'a str,
    region: String,
    runtime: Runtime,
    service: Service,
}

impl<'a> IdentityStore<'a> {
    /// The store in the region of the credential chain, or at the endpoint that the settings of the AWS CLI name.
    pub(super) fn new(id: &'a str) -> Result<Self, CliError> {
        let (runtime, config) = credentials::load(None)?;
        let region = config.region().ok_or(CliError::NoRegion)?.to_string();
        // The SDK would also use plain HTTP, on which anyone could add people to a group.
        if let Some(url) = configured_endpoint(&config, IDENTITY_STORE.id)
            && !url.parse().is_ok_and(|url| is_protected(&url))
        {
            return Err(CliError::Usage(format!("`{}` is not a valid HTTPS URL", inert(&url))));
        }

        let retries = RetryConfig::standard().with_max_attempts(ATTEMPTS);
        let timeouts = TimeoutConfig::builder().read_timeout(TIMEOUT).build();
        let config = config.into_builder().retry_config(retries).timeout_config(timeouts).build();
        Ok(Self { id, region, runtime, service: Service::new(&config, IDENTITY_STORE) })
    }

    pub(super) fn users(&self) -> Result<Vec<User>, CliError> {
        self.list("ListUsers", None)
    }

    pub(super) fn groups(&self) -> Result<Vec<Group>, CliError> {
        self.list("ListGroups", None)
    }

    /// The ids of the users in a group.
    pub(super) fn members(&self, group: &Group) -> Result<Vec<String>, CliError> {
        let memberships: Vec<Value> = self.list("ListGroupMemberships", Some(&group.group_id))?;
        Ok(memberships.iter().filter_map(|one| Some(one.pointer("/MemberId/UserId")?.as_str()?.to_owned())).collect())
    }

    /// All pages of a list. A missing page would remove people, so every doubt is an error.
    fn list<T: DeserializeOwned>(&self, action: &'static str, group: Option<&str>) -> Result<Vec<T>, CliError> {
        let field = action.trim_start_matches("List");
        let (mut found, mut token) = (Vec::new(), None::<String>);
        loop {
            let optional = [("GroupId", group), ("NextToken", token.as_deref())];
            let mut request = serde_json::Map::from_iter([
                ("IdentityStoreId".to_owned(), json!(self.id)),
                ("MaxResults".to_owned(), json!(100)),
            ]);
            request.extend(optional.into_iter().filter_map(|(name, value)| Some((name.to_owned(), json!(value?)))));
            let page = self.runtime.block_on(self.service.call(action, &request));
            let page: Value = page.map_err(|error| self.explain(action, &error))?;
            let items = page.get(field).and_then(|items| Vec::<T>::deserialize(items).ok());
            found.extend(items.ok_or_else(|| self.failed(action, UNREADABLE))?);
            token = page.get("NextToken").and_then(Value::as_str).filter(|token| !token.is_empty()).map(str::to_owned);
            if token.is_none() {
                return Ok(found);
            }
        }
    }

    fn explain(&self, action: &str, error: &CallError) -> CliError {
        let mut causes = std::iter::successors(error.source(), |cause| (*cause).source());
        if let Some(cause) = causes.find_map(|cause| cause.downcast_ref::<CredentialsError>()) {
            return CliError::Credentials { detail: credentials::explain(&self.runtime, cause) };
        }

        let problem = match error {
            SdkError::ServiceError(refusal) => match refusal.err().code() {
                Some(code) => code.to_owned(),
                None if refusal.raw().status().is_success() => UNREADABLE.to_owned(),
                None => format!("status {}", refusal.raw().status()),
            },
            _ => network_cause(error).unwrap_or_else(|| error.to_string()),
        };
        self.failed(action, &problem)
    }

    fn failed(&self, action: &str, problem: &str) -> CliError {
        CliError::Directory(inert(&format!(
            "the identity store `{}` in {} cannot be read: {problem}; check its id, the region, and your permission identitystore:{action}",
            self.id, self.region
        )))
    }
}
