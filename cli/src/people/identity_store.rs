//! Reads users and groups from the identity store of IAM Identity Center.

use std::time::{Duration, SystemTime};

use http::{Method, Request, Uri};
use plangate_http::WorkstationClient;
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

use crate::api::signer::Signer;
use crate::api::verbose::observe;
use crate::api::{ATTEMPTS, pause};
use crate::error::CliError;
use crate::format::inert;

const TIMEOUT: Duration = Duration::from_secs(30);
const PAGE_BYTES: u64 = 16 * 1024 * 1024;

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
    address: Uri,
    signer: Signer,
    client: WorkstationClient,
}

impl<'a> IdentityStore<'a> {
    /// The store in the region of the credential chain, or at the endpoint that the variables of the AWS CLI name.
    pub(super) fn new(id: &'a str) -> Result<Self, CliError> {
        let signer = Signer::from_chain("identitystore", None)?;
        let domain = if signer.region.starts_with("cn-") { "amazonaws.com.cn" } else { "amazonaws.com" };
        let named = ["AWS_ENDPOINT_URL_IDENTITYSTORE", "AWS_ENDPOINT_URL"]
            .iter()
            .find_map(|name| std::env::var(name).ok().filter(|url| !url.is_empty()));
        let address = named.unwrap_or_else(|| format!("https://identitystore.{}.{domain}/", signer.region));
        let address =
            address.parse().map_err(|_| CliError::Usage(format!("`{}` is not a valid URL", inert(&address))))?;
        Ok(Self { id, address, signer, client: WorkstationClient::default() })
    }

    pub(super) fn users(&self) -> Result<Vec<User>, CliError> {
        self.list("Users", None)
    }

    pub(super) fn groups(&self) -> Result<Vec<Group>, CliError> {
        self.list("Groups", None)
    }

    /// The ids of the users in a group.
    pub(super) fn members(&self, group: &Group) -> Result<Vec<String>, CliError> {
        let memberships: Vec<Value> = self.list("GroupMemberships", Some(&group.group_id))?;
        Ok(memberships.iter().filter_map(|one| Some(one.pointer("/MemberId/UserId")?.as_str()?.to_owned())).collect())
    }

    /// All pages of a list. A missing page would remove people, so every doubt is an error.
    fn list<T: DeserializeOwned>(&self, name: &str, group: Option<&str>) -> Result<Vec<T>, CliError> {
        let (mut found, mut token) = (Vec::new(), None::<String>);
        loop {
            let optional = [("GroupId", group), ("NextToken", token.as_deref())];
            let mut request = serde_json::Map::from_iter([
                ("IdentityStoreId".to_owned(), json!(self.id)),
                ("MaxResults".to_owned(), json!(100)),
            ]);
            request.extend(optional.into_iter().filter_map(|(name, value)| Some((name.to_owned(), json!(value?)))));
            let page = self.call(&format!("List{name}"), &Value::from(request).to_string())?;
            let items = page.get(name).and_then(|items| Vec::<T>::deserialize(items).ok());
            found.extend(items.ok_or_else(|| self.failed(&format!("List{name}"), "an unreadable response"))?);
            token = page.get("NextToken").and_then(Value::as_str).filter(|token| !token.is_empty()).map(str::to_owned);
            if token.is_none() {
                return Ok(found);
            }
        }
    }

    fn call(&self, action: &str, body: &str) -> Result<Value, CliError> {
        let target = format!("AWSIdentityStore.{action}");
        let headers = [("content-type", "application/x-amz-json-1.1"), ("x-amz-target", target.as_str())];
        let mut problem = String::new();
        for attempt in 1..=ATTEMPTS {
            if attempt > 1 {
                std::thread::sleep(pause(attempt));
            }
            let signed =
                self.signer.headers(&Method::POST, &self.address, &headers, body.as_bytes(), SystemTime::now())?;
            let all = signed.iter().map(|(name, value)| (name.as_str(), value.as_str())).chain(headers);
            let head = all.fold(Request::post(&self.address), |head, (name, value)| head.header(name, value));
            let answer = observe("identitystore:POST", || self.client.send(head, body.as_bytes(), TIMEOUT))
                .and_then(|response| Ok((response.status(), response.read(PAGE_BYTES)?)));
            let (status, answer): (u16, Value) = match answer {
                Ok((status, bytes)) => (status, serde_json::from_slice(&bytes).unwrap_or_default()),
                Err(error) => {
                    problem = error.detail;
                    continue;
                }
            };
            if status == 200 {
                return Ok(answer);
            }
            let code = answer.get("__type").and_then(Value::as_str).and_then(|name| name.rsplit('#').next());
            problem = code.map_or_else(|| format!("status {status}"), str::to_owned);
            if status < 500 && status != 429 && problem != "ThrottlingException" {
                break;
            }
        }
        Err(self.failed(action, &problem))
    }

    fn failed(&self, action: &str, problem: &str) -> CliError {
        CliError::Directory(inert(&format!(
            "the identity store `{}` in {} cannot be read: {problem}; check its id, the region, and your permission identitystore:{action}",
            self.id, self.signer.region
        )))
    }
}
