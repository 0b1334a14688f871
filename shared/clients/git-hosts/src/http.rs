//! What the APIs of both forges share: redirects on the same host, temporary failures and pages.

use std::sync::Arc;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use http::header::{ACCEPT, AUTHORIZATION, CONTENT_TYPE, ETAG, HeaderMap, IF_NONE_MATCH, LINK, LOCATION, RETRY_AFTER};
use http::request::Builder;
use http::{HeaderValue, Method, Uri};
use plangate_http::{Client, Response, SendError, SendErrorKind, Token, WorkstationClient, address};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::Value;

use crate::error::{CallError, ClientError};

/// The most bytes of an answer. A page with a hundred of the longest comments of GitHub is smaller.
const ANSWER_LIMIT: u64 = 32 * 1024 * 1024;

/// The most redirects of a call.
const REDIRECTS: usize = 3;

/// The entries of a page. Both forges allow no more.
pub(crate) const PAGE: usize = 100;

/// The most pages of a list. Longer lists are refused, because a part of them could lead to a wrong decision.
pub(crate) const PAGES: usize = 50;

/// The API of a forge.
#[derive(Debug, Clone)]
pub(crate) struct Api {
    transport: Transport,
    base: String,
    accept: &'static str,
    version: Option<(&'static str, &'static str)>,
}

#[derive(Debug, Clone)]
enum Transport {
    Function(Client),
    /// Has the proxy and the certificate authorities of a CI job's machine.
    Job {
        client: Arc<WorkstationClient>,
        within: Duration,
    },
}

impl Transport {
    fn send(&self, head: Builder, body: Option<String>) -> Result<Response, CallError> {
        let invalid = |_| CallError::never("invalid_request");
        let sent = match (self, body) {
            (Self::Function(client), None) => client.send("forge", head, ()),
            (Self::Function(client), Some(body)) => client.send("forge", head, body),
            (Self::Job { client, within }, None) => client.send_to_any(head.body(()).map_err(invalid)?, None, *within),
            (Self::Job { client, within }, Some(body)) => {
                client.send_to_any(head.body(body).map_err(invalid)?, None, *within)
            }
        };
        sent.map_err(unanswered)
    }
}

/// A request. The path begins with a slash and follows the address of the API.
#[derive(Debug, Clone)]
pub(crate) struct Request {
    method: Method,
    path: String,
    body: Option<Value>,
    /// The tag of an earlier answer. The forge answers 304 if that is still right.
    tag: Option<HeaderValue>,
}

impl Request {
    fn new(method: Method, path: impl Into<String>, body: Option<Value>) -> Self {
        Self { method, path: path.into(), body, tag: None }
    }

    pub(crate) fn get(path: impl Into<String>) -> Self {
        Self::new(Method::GET, path, None)
    }

    pub(crate) fn post(path: impl Into<String>, body: Value) -> Self {
        Self::new(Method::POST, path, Some(body))
    }

    pub(crate) fn empty_post(path: impl Into<String>) -> Self {
        Self::new(Method::POST, path, None)
    }

    pub(crate) fn patch(path: impl Into<String>, body: Value) -> Self {
        Self::new(Method::PATCH, path, Some(body))
    }

    pub(crate) fn put(path: impl Into<String>, body: Value) -> Self {
        Self::new(Method::PUT, path, Some(body))
    }

    /// The same request, with its path below another one.
    pub(crate) fn below(mut self, path: &str) -> Self {
        self.path.insert_str(0, path);
        self
    }

    /// The same request, for an answer that differs from `known`.
    pub(crate) fn unless(mut self, known: Option<&Answer>) -> Self {
        self.tag = known.and_then(|known| known.headers.get(ETAG)).cloned();
        self
    }

    /// Whether sending it twice has the effect of sending it once.
    pub(crate) fn is_idempotent(&self) -> bool {
        self.method != Method::POST
    }

    /// The path, if the request only reads.
    pub(crate) fn read_path(&self) -> Option<&str> {
        (self.method == Method::GET).then_some(&self.path)
    }
}

/// An answer with any status.
#[derive(Debug, Clone)]
pub(crate) struct Answer {
    pub(crate) status: u16,
    pub(crate) body: Vec<u8>,
    /// The address that has answered. It differs from the one of the request after a redirect.
    pub(crate) address: String,
    headers: HeaderMap,
}

impl Api {
    /// The API at `base`. Each call takes at most `within`.
    pub(crate) fn new(
        base: &str,
        accept: &'static str,
        version: Option<(&'static str, &'static str)>,
        within: Duration,
    ) -> Result<Self, ClientError> {
        let has_user = |uri: Uri| uri.authority().is_some_and(|authority| authority.as_str().contains('@'));
        if address::service(base.trim()).is_none_or(has_user) {
            return Err(ClientError::Address(base.to_owned()));
        }
        let base = base.trim().trim_end_matches('/').to_owned();
        Ok(Self { transport: Transport::Function(Client::new(within)), base, accept, version })
    }

    /// The API that a git host names to its own CI job. A server in a private network can be without TLS.
    pub(crate) fn of_job(base: &str, version: Option<(&'static str, &'static str)>, within: Duration) -> Self {
        let transport = Transport::Job { client: Arc::default(), within };
        Self { transport, base: base.to_owned(), accept: "application/json", version }
    }

    /// The method and the URL of a request, without its query.
    pub(crate) fn describe(&self, request: &Request) -> String {
        let line = format!("{} {}{}", request.method, self.base, request.path);
        line.split('?').next().unwrap_or_default().to_owned()
    }

    /// Gets an answer with any status, on a thread of its own, because the client blocks.
    pub(crate) async fn exchange(&self, token: &Token, request: Request) -> Result<Answer, CallError> {
        let (api, token) = (self.clone(), token.clone());
        let answer = tokio::task::spawn_blocking(move || api.follow(Some(&token.bearer()), &request)).await;
        answer.unwrap_or_else(|_| Err(CallError::later("no_answer")))
    }

    /// Repeats the request at the address to which the forge has moved the repository. Both forges want the same method and body there.
    pub(crate) fn follow(&self, authorization: Option<&HeaderValue>, request: &Request) -> Result<Answer, CallError> {
        let mut address = format!("{}{}", self.base, request.path);
        for _ in 0..=REDIRECTS {
            let answer = self.once(authorization, request, &address)?;
            if !matches!(answer.status, 301 | 302 | 307 | 308) {
                return Ok(answer);
            }
            let location = answer.headers.get(LOCATION).and_then(|value| value.to_str().ok());
            address = location
                .and_then(|location| redirected(&address, location))
                .ok_or_else(|| CallError::never("redirected_to_another_host"))?;
        }
        Err(CallError::never("too_many_redirects"))
    }

    fn once(&self, authorization: Option<&HeaderValue>, request: &Request, address: &str) -> Result<Answer, CallError> {
        let mut head = http::Request::builder().method(request.method.clone()).uri(address).header(ACCEPT, self.accept);
        if let Some(authorization) = authorization {
            head = head.header(AUTHORIZATION, authorization);
        }
        if let Some((name, value)) = self.version {
            head = head.header(name, value);
        }
        if let Some(tag) = &request.tag {
            head = head.header(IF_NONE_MATCH, tag);
        }
        if request.body.is_some() {
            head = head.header(CONTENT_TYPE, "application/json");
        }
        let response = self.transport.send(head, request.body.as_ref().map(Value::to_string))?;
        let (status, headers) = (response.status(), response.headers().clone());
        let body = response.read(ANSWER_LIMIT).map_err(unanswered)?;
        Ok(Answer { status, body, address: address.to_owned(), headers })
    }
}

/// The address of a redirect, if it leads to the same scheme, host and port.
fn redirected(from: &str, location: &str) -> Option<String> {
    let from: Uri = from.parse().ok()?;
    let origin = format!("{}://{}", from.scheme_str()?, from.authority()?);
    if location.starts_with('/') && !location.starts_with("//") {
        return Some(format!("{origin}{location}"));
    }
    let to: Uri = location.parse().ok()?;
    let place = |uri: &Uri| {
        let scheme = uri.scheme_str()?.to_ascii_lowercase();
        let port = uri.port_u16().unwrap_or(if scheme == "https" { 443 } else { 80 });
        Some((scheme, uri.host()?.to_ascii_lowercase(), port))
    };
    (place(&from)? == place(&to)?).then(|| format!("{origin}{}", to.path_and_query().map_or("/", |path| path.as_str())))
}

fn unanswered(error: SendError) -> CallError {
    match error.kind {
        SendErrorKind::TooLarge => CallError::never("answer_too_long"),
        SendErrorKind::InvalidRequest => CallError::never("invalid_request"),
        _ => error.into(),
    }
}

impl Answer {
    /// The body of a success.
    pub(crate) fn json<T: DeserializeOwned>(&self) -> Result<T, CallError> {
        self.success()?;
        serde_json::from_slice(&self.body).map_err(|_| CallError::unreadable())
    }

    /// Nothing, if it is a success.
    pub(crate) fn success(&self) -> Result<(), CallError> {
        match self.status {
            200..300 => Ok(()),
            403 => Err(CallError::never("no_permission")),
            status => Err(CallError::never(format!("http_{status}"))),
        }
    }

    /// Whether the answer has a tag, by which the forge tells later whether it has changed.
    pub(crate) fn has_tag(&self) -> bool {
        self.headers.contains_key(ETAG)
    }

    /// Whether the list goes on after this page, which has so many entries. Both forges send a link to the next page. GitHub sends no links if
    /// one page is enough.
    pub(crate) fn has_next(&self, entries: usize) -> bool {
        let links = self.headers.get(LINK).and_then(|links| links.to_str().ok());
        links.map_or(entries >= PAGE, |links| links.contains(r#"rel="next""#))
    }

    /// What the forge says about an error: GitHub a text, and GitLab a text or an object.
    pub(crate) fn message(&self) -> String {
        #[derive(Deserialize)]
        struct Refusal {
            message: Value,
        }
        let refusal = serde_json::from_slice(&self.body);
        refusal.map_or_else(
            |_| String::new(),
            |Refusal { message }| match message {
                Value::String(text) => text,
                other => other.to_string(),
            },
        )
    }

    /// The error of an answer after which the same call may succeed later.
    pub(crate) fn temporary_failure(&self) -> Option<CallError> {
        // A token that is being replaced is refused for a short time. GitLab answers 409 while it handles another status of a commit.
        let is_temporary = matches!(self.status, 401 | 408 | 409 | 425 | 500..=599);
        is_temporary.then(|| CallError::Later {
            code: format!("http_{}", self.status),
            after: self.number(RETRY_AFTER.as_str()).and_then(|seconds| seconds.try_into().ok()),
        })
    }

    pub(crate) fn number(&self, header: &str) -> Option<u64> {
        self.headers.get(header)?.to_str().ok()?.trim().parse().ok()
    }
}

/// Collects the entries of all pages of a list. `entries` takes them out of an answer. After a page with an entry for which `is_enough` holds,
/// no other one is read.
pub(crate) async fn all_pages<A: DeserializeOwned, T, F: Future<Output = Result<Answer, CallError>>>(
    path: &str,
    call: impl Fn(Request) -> F,
    entries: impl Fn(A) -> Vec<T>,
    is_enough: impl Fn(&T) -> bool,
) -> Result<Vec<T>, CallError> {
    let separator = if path.contains('?') { '&' } else { '?' };
    let mut all = Vec::new();
    for number in 1..=PAGES {
        let answer = call(Request::get(format!("{path}{separator}per_page={PAGE}&page={number}"))).await?;
        let page = entries(answer.json()?);
        let is_last = !answer.has_next(page.len()) || page.iter().any(&is_enough);
        all.extend(page);
        if is_last {
            return Ok(all);
        }
    }
    Err(CallError::never("too_many_entries"))
}

/// Seconds since 1970.
pub(crate) fn now() -> u64 {
    SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default().as_secs()
}

/// Repeats a request that gets a 404, because what was created a moment ago may not be found yet.
pub(crate) async fn twice_if_missing<F: Future<Output = Result<Answer, CallError>>>(
    request: Request,
    call: impl Fn(Request) -> F,
) -> Result<Answer, CallError> {
    const PAUSE: Duration = Duration::from_millis(500);
    let answer = call(request.clone()).await?;
    if answer.status != 404 {
        return Ok(answer);
    }
    tokio::time::sleep(PAUSE).await;
    call(request).await
}
