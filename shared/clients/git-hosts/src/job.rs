//! GitHub and GitLab as a CI job calls them: with the job's own tokens, blocking, and waiting for rate limits.

use std::time::Duration;

use http::HeaderValue;
use plangate_http::address::encoded;
use serde::Deserialize;
use serde::de::{DeserializeOwned, IgnoredAny};
use serde_json::json;

use crate::error::CallError;
use crate::http::{Answer, Api, PAGE, PAGES, Request};
use crate::rate_limits::requested_pause;

const TIMEOUT: Duration = Duration::from_secs(30);
const MAX_ATTEMPTS: u32 = 4;
/// A job gives up if a rate limit lasts longer.
const MAX_PAUSE_SECONDS: u64 = 120;

/// A request has failed. The message has no token, and nothing of the response but its status.
#[derive(Debug, thiserror::Error)]
#[error("{request}: {cause}")]
pub struct JobCallError {
    request: String,
    cause: Cause,
}

#[derive(Debug, thiserror::Error)]
enum Cause {
    #[error("status {0}")]
    Status(u16),
    #[error("status {status}, rate limited for {seconds} seconds")]
    RateLimited { status: u16, seconds: u64 },
    #[error("the response has an unexpected format")]
    Unreadable,
    #[error("the token has a character that no token has")]
    InvalidToken,
    #[error("{}", .0.code().replace('_', " "))]
    Unanswered(CallError),
}

impl JobCallError {
    /// Whether the git host refuses the token, or hides from it what it may not see.
    pub fn is_denied(&self) -> bool {
        matches!(self.cause, Cause::Status(401 | 403 | 404))
    }
}

/// An API with a token. Without one, only what is public can be read.
struct Session {
    api: Api,
    token: String,
}

impl Session {
    fn new(api: Api, token: &str) -> Self {
        Self { api, token: token.trim().to_owned() }
    }

    fn json<T: DeserializeOwned>(&self, request: &Request) -> Result<T, JobCallError> {
        self.parse(request, &self.send(request)?)
    }

    fn parse<T: DeserializeOwned>(&self, request: &Request, answer: &Answer) -> Result<T, JobCallError> {
        answer.json().map_err(|_| JobCallError { request: self.api.describe(request), cause: Cause::Unreadable })
    }

    fn send(&self, request: &Request) -> Result<Answer, JobCallError> {
        let mut attempt = 1;
        loop {
            let cause = match self.send_once(request) {
                Ok(answer) => return Ok(answer),
                Err(cause) => cause,
            };
            let pause = match cause {
                Cause::RateLimited { seconds, .. } => Some(seconds),
                // The request may have had its effect.
                _ if !request.is_idempotent() => None,
                Cause::Status(500..) | Cause::Unanswered(CallError::Later { .. }) => Some(2_u64.pow(attempt)),
                _ => None,
            };
            match pause {
                Some(seconds) if attempt < MAX_ATTEMPTS && seconds <= MAX_PAUSE_SECONDS => {
                    std::thread::sleep(Duration::from_secs(seconds));
                }
                _ => return Err(JobCallError { request: self.api.describe(request), cause }),
            }
            attempt += 1;
        }
    }

    fn send_once(&self, request: &Request) -> Result<Answer, Cause> {
        let answer = self.api.follow(self.authorization()?.as_ref(), request).map_err(Cause::Unanswered)?;
        if let Some(seconds) = requested_pause(&answer) {
            return Err(Cause::RateLimited { status: answer.status, seconds });
        }
        answer.success().map_err(|_| Cause::Status(answer.status))?;
        Ok(answer)
    }

    /// `Token` has a limit of length, and GitHub documents none for a job's tokens.
    fn authorization(&self) -> Result<Option<HeaderValue>, Cause> {
        if self.token.is_empty() {
            return Ok(None);
        }
        let mut value = HeaderValue::try_from(format!("Bearer {}", self.token)).map_err(|_| Cause::InvalidToken)?;
        value.set_sensitive(true);
        Ok(Some(value))
    }
}

/// Fetches an OIDC token of a GitHub Actions job from the URL that the job was given.
pub fn github_identity_token(url: &str, request_token: &str, audience: &str) -> Result<String, JobCallError> {
    #[derive(Deserialize)]
    struct Issued {
        value: String,
    }

    let separator = if url.contains('?') { '&' } else { '?' };
    let request = Request::get(format!("{separator}audience={}", encoded(audience)));
    Session::new(Api::of_job(url, None, TIMEOUT), request_token).json(&request).map(|Issued { value }| value)
}

/// The pull request that a job runs for.
pub struct JobPullRequest {
    session: Session,
    number: u64,
    host: Host,
}

enum Host {
    /// A job's token cannot ask whose it is, so the job names the `author` of its comments.
    GitHub {
        repository: String,
        author: String,
    },
    GitLab {
        project: String,
    },
}

/// What to do if the job has no earlier comment to replace.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum IfMissing {
    /// Post a new one.
    Create,
    /// Post none.
    Skip,
}

#[derive(Deserialize)]
struct Id {
    id: u64,
}

#[derive(Deserialize)]
struct Login {
    login: String,
}

#[derive(Deserialize)]
struct ListedComment {
    id: u64,
    body: Option<String>,
    /// On GitHub.
    user: Option<Login>,
    /// On GitLab.
    author: Option<Id>,
}

impl JobPullRequest {
    /// A pull request of `repository`, such as `acme/shop`. `author` is the login that `token` belongs to.
    pub fn on_github(api: &str, token: &str, repository: &str, number: u64, author: &str) -> Self {
        let api = Api::of_job(api.trim_end_matches('/'), Some(("x-github-api-version", "2022-11-28")), TIMEOUT);
        let host = Host::GitHub { repository: format!("/repos/{repository}"), author: author.to_owned() };
        Self { session: Session::new(api, token), number, host }
    }

    /// A merge request of the project with this ID or path.
    pub fn on_gitlab(api: &str, token: &str, project: &str, number: u64) -> Self {
        let api = Api::of_job(api.trim_end_matches('/'), None, TIMEOUT);
        let host = Host::GitLab { project: format!("/projects/{}", encoded(project)) };
        Self { session: Session::new(api, token), number, host }
    }

    /// Its current description.
    pub fn description(&self) -> Result<String, JobCallError> {
        #[derive(Deserialize)]
        struct Described {
            #[serde(alias = "body")]
            description: Option<String>,
        }

        self.session.json(&Request::get(self.path())).map(|Described { description }| description.unwrap_or_default())
    }

    /// Its newest commit.
    pub fn head(&self) -> Result<String, JobCallError> {
        #[derive(Deserialize)]
        struct Commit {
            sha: String,
        }
        #[derive(Deserialize)]
        struct Headed {
            head: Commit,
        }

        let request = Request::get(self.path());
        let commit: Commit = match self.host {
            Host::GitHub { .. } => self.session.json::<Headed>(&request)?.head,
            Host::GitLab { .. } => self.session.json(&request)?,
        };
        Ok(commit.sha)
    }

    /// Replaces the job's comment that begins with the first line of `text`.
    pub fn write_comment(&self, text: &str, if_missing: IfMissing) -> Result<(), JobCallError> {
        let comments = match &self.host {
            Host::GitHub { repository, .. } => format!("{repository}/issues/{}/comments", self.number),
            Host::GitLab { .. } => format!("{}/notes", self.path()),
        };
        let earlier = self.own_comment(&comments, text.lines().next().unwrap_or_default())?;

        let body = json!({ "body": text });
        let request = match (earlier, &self.host) {
            (Some(id), Host::GitHub { repository, .. }) => {
                Request::patch(format!("{repository}/issues/comments/{id}"), body)
            }
            (Some(id), Host::GitLab { .. }) => Request::put(format!("{comments}/{id}"), body),
            (None, _) if if_missing == IfMissing::Skip => return Ok(()),
            (None, _) => Request::post(comments, body),
        };
        self.session.json::<IgnoredAny>(&request).map(drop)
    }

    fn path(&self) -> String {
        match &self.host {
            Host::GitHub { repository, .. } => format!("{repository}/pulls/{}", self.number),
            Host::GitLab { project } => format!("{project}/merge_requests/{}", self.number),
        }
    }

    /// Anybody can write the marker, so the author counts too.
    fn own_comment(&self, comments: &str, marker: &str) -> Result<Option<u64>, JobCallError> {
        match &self.host {
            Host::GitHub { author, .. } => self.find_comment(comments, marker, |comment| {
                comment.user.as_ref().is_some_and(|user| user.login == *author)
            }),
            Host::GitLab { .. } => {
                let own: Id = self.session.json(&Request::get("/user"))?;
                self.find_comment(comments, marker, |comment| {
                    comment.author.as_ref().is_some_and(|author| author.id == own.id)
                })
            }
        }
    }

    fn find_comment(
        &self,
        comments: &str,
        marker: &str,
        is_own: impl Fn(&ListedComment) -> bool,
    ) -> Result<Option<u64>, JobCallError> {
        let has_marker = |comment: &ListedComment| comment.body.as_ref().is_some_and(|body| body.starts_with(marker));
        for number in 1..=PAGES {
            let request = Request::get(format!("{comments}?per_page={PAGE}&page={number}"));
            let answer = self.session.send(&request)?;
            let page: Vec<ListedComment> = self.session.parse(&request, &answer)?;
            if let Some(comment) = page.iter().find(|comment| has_marker(comment) && is_own(comment)) {
                return Ok(Some(comment.id));
            }
            if !answer.has_next(page.len()) {
                break;
            }
        }
        Ok(None)
    }
}
