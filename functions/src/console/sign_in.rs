//! Signing in with a link or at the team's provider, and signing out.

use askama::Template;
use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use plangate_api::SignedInUser;
use plangate_base::display::inert;
use plangate_control::access::Caller;
use plangate_control::sessions::{self, Opened, SESSION_SECONDS, Session, SignedInAs};
use plangate_control::{Error, sign_in_codes};
use plangate_http::address::encoded;

use super::answers::{Answer, Area, Page};
use super::provider::{Attempt, Provider, ProviderError, VerifiedToken};
use super::visit::Console;
use crate::events::api_gateway::HttpRequest;
use crate::secret::Secret;

/// With this prefix, a browser takes the cookie from no other host.
pub(super) const SESSION_COOKIE: &str = "__Host-plangate-session";
/// The cookie of a sign-in at the provider: its secret, the page to return to, and how often its scopes were refused.
const ATTEMPT_COOKIE: &str = "__Host-plangate-sign-in";
/// The page to return to after a sign-in with `plangate console`.
const RETURN_COOKIE: &str = "__Host-plangate-return";
/// How long a person may take at the provider.
const ATTEMPT_SECONDS: u32 = 900;
/// The most bytes of the page to return to. A cookie has 4096.
const PLACE_LIMIT: usize = 2000;
/// The first segments of the pages in `routes`.
const AREAS: [&str; 10] = [
    "decisions",
    "decisions.csv",
    "dependencies",
    "people",
    "policies",
    "pull-request",
    "resource",
    "runs",
    "search",
    "workspaces",
];

#[derive(Template)]
#[template(path = "sign_in.html")]
struct SignIn {
    /// Why the person is not signed in.
    problem: Option<String>,
    /// The host of the provider, and the path that leads there.
    provider: Option<(String, String)>,
    has_review_links: bool,
}

/// The page for a user without a principal.
#[derive(Template)]
#[template(path = "sign_in_code.html")]
struct SignInCode {
    code: String,
    minutes: u32,
    /// The path that signs in again.
    again: String,
}

impl SignIn {
    fn new(console: &Console<'_>, problem: Option<&str>, place: &str) -> Self {
        let provider = console.provider.map(|provider| {
            let host = provider.issuer().split('/').nth(2).unwrap_or_default();
            (host.to_owned(), format!("/sign-in/provider?to={}", encoded(place)))
        });
        Self { problem: problem.map(inert), provider, has_review_links: console.api.decisions.slack_review_links }
    }

    fn answer(&self, status: u16) -> Result<Answer, Error> {
        let mut page = Page::of("Sign in", Area::None, self)?;
        page.status = status;
        Ok(page.into())
    }
}

/// `Lax` lets a link in a message, and the return from the provider, arrive with the cookie.
pub(super) fn cookie(name: &str, value: &str, seconds: u32) -> String {
    format!("{name}={value}; Max-Age={seconds}; Path=/; Secure; HttpOnly; SameSite=Lax")
}

fn session_of(request: &HttpRequest) -> Option<Secret> {
    Secret::parse(request.cookie(SESSION_COOKIE)?)
}

pub(super) struct SignedIn {
    pub(super) secret: Secret,
    pub(super) session: Session,
    pub(super) caller: Caller,
}

/// The session of a request and its person, unless it has ended or its identity has lost the principal.
pub(super) async fn signed_in(console: &Console<'_>, request: &HttpRequest) -> Result<Option<SignedIn>, Error> {
    let api = &console.api;
    let Some(secret) = session_of(request) else { return Ok(None) };
    let Some(session) = sessions::find(api.store, &secret.digest(), api.now).await? else { return Ok(None) };
    let is_issuer = |issuer: &str| console.provider.is_some_and(|provider| provider.issuer() == issuer);
    let is_still_accepted = match &session.identity {
        SignedInAs::Iam(_) => true,
        SignedInAs::Oidc(user) => is_issuer(&user.issuer),
        SignedInAs::Guest { user, group } => is_issuer(&user.identity.issuer) && reader_group(console) == Some(group),
    };
    if !is_still_accepted {
        return Ok(None);
    }
    Ok(session.caller(api.store, api.administrator, api.now).await?.map(|caller| SignedIn { secret, session, caller }))
}

fn reader_group<'a>(console: &Console<'a>) -> Option<&'a str> {
    console.provider?.reader_group()
}

/// The page for a request without a session.
pub(super) fn ask(console: &Console<'_>, request: &HttpRequest) -> Result<Answer, Error> {
    if request.method() != "GET" {
        return SignIn::new(console, Some("Your session has ended, so nothing was done."), "/").answer(401);
    }
    let problem = session_of(request).map(|_| "Your session has ended.");
    let place = request.place();

    let mut page = Page::of("Sign in", Area::None, &SignIn::new(console, problem, &place))?;
    page.status = 401;
    page.cookies
        .extend(is_page(&place).then(|| cookie(RETURN_COOKIE, &URL_SAFE_NO_PAD.encode(&place), ATTEMPT_SECONDS)));
    Ok(page.into())
}

/// Whether an untrusted path with its query names a page. It must not lead to `/sign-in`, with the link of another person.
fn is_page(place: &str) -> bool {
    let path = place.split(['?', '#']).next().unwrap_or_default().to_ascii_lowercase().replace("%2e", ".");
    let is_plain = place.len() <= PLACE_LIMIT && place.bytes().all(|byte| byte.is_ascii_graphic());
    let has_parent = path.split(['/', '\\']).any(|segment| segment == "..");
    let area = path.strip_prefix('/').and_then(|path| path.split('/').next());
    let is_known = path == "/" || area.is_some_and(|area| AREAS.contains(&area));
    is_plain && is_known && !has_parent
}

fn decode_place(encoded: &str) -> Option<String> {
    String::from_utf8(URL_SAFE_NO_PAD.decode(encoded).ok()?).ok()
}

/// The redirect to a page of the console. `place` is untrusted, and cannot lead elsewhere behind the console's own address.
fn go_to(console: &Console<'_>, place: &str, cookies: Vec<String>) -> Answer {
    Answer::Redirect {
        address: format!("{}{}", console.api.console, if is_page(place) { place } else { "/" }),
        cookies,
    }
}

/// `GET /sign-in?link=SECRET`.
pub(super) async fn with_link(console: &Console<'_>, request: &HttpRequest) -> Result<Answer, Error> {
    let api = &console.api;
    let new = Secret::random()?;
    let opened = match Secret::parse(request.query_fields().get("link")) {
        Some(link) => sessions::open_link(api.store, &link.digest(), &new.digest(), api.now).await?,
        None => Opened::Invalid,
    };
    let problem = match opened {
        Opened::Began => {
            let place = request.cookie(RETURN_COOKIE).and_then(decode_place);
            let mut cookies = vec![cookie(SESSION_COOKIE, &new.reveal(), SESSION_SECONDS)];
            cookies.extend(place.is_some().then(|| cookie(RETURN_COOKIE, "", 0)));
            return Ok(go_to(console, &place.unwrap_or_default(), cookies));
        }
        Opened::Used(first) if session_of(request).is_some_and(|own| own.digest() == first) => {
            return Ok(go_to(console, "/", Vec::new()));
        }
        // One of the two browsers may be a thief's, and it is unknown which.
        Opened::Used(first) => {
            sessions::end(api.store, &first).await?;
            "This sign-in link was already used. As a precaution, the session that it started has been signed out."
        }
        Opened::Invalid => "This sign-in link has expired or is incomplete. A link works for one minute.",
    };
    SignIn::new(console, Some(problem), "/").answer(401)
}

/// `GET /sign-in/provider?to=PLACE`.
pub(super) async fn go_to_provider(console: &Console<'_>, request: &HttpRequest) -> Result<Answer, Error> {
    let Some(provider) = console.provider else { return SignIn::new(console, None, "/").answer(404) };
    let query = request.query_fields();
    let place = Some(query.get("to")).filter(|place| place.len() <= PLACE_LIMIT).unwrap_or("/");
    begin_attempt(console, provider, place, 0).await
}

async fn begin_attempt(
    console: &Console<'_>,
    provider: &dyn Provider,
    place: &str,
    refusals: u8,
) -> Result<Answer, Error> {
    let secret = Secret::random()?;
    match provider.address(&Attempt::of(&secret, console.api.console), refusals).await {
        Ok(address) => {
            let value = format!("{}.{}.{refusals}", secret.reveal(), URL_SAFE_NO_PAD.encode(place));
            Ok(Answer::Redirect { address, cookies: vec![cookie(ATTEMPT_COOKIE, &value, ATTEMPT_SECONDS)] })
        }
        Err(error) => failed(console, &error, place),
    }
}

struct AttemptCookie {
    secret: Secret,
    /// The page to return to.
    place: String,
    /// How often the provider has refused the scopes.
    refusals: u8,
}

fn attempt_of(request: &HttpRequest) -> Option<AttemptCookie> {
    let mut parts = request.cookie(ATTEMPT_COOKIE)?.split('.');
    let secret = Secret::parse(parts.next()?)?;
    let place = decode_place(parts.next()?)?;
    let refusals = parts.next().unwrap_or("0").parse().ok()?;
    Some(AttemptCookie { secret, place, refusals })
}

/// `GET /sign-in/callback?code=CODE&state=STATE`.
pub(super) async fn return_from_provider(console: &Console<'_>, request: &HttpRequest) -> Result<Answer, Error> {
    let (api, query) = (&console.api, request.query_fields());
    let begun = attempt_of(request).filter(|cookie| Attempt::is_state_of(&cookie.secret, query.get("state")));
    let (Some(provider), Some(AttemptCookie { secret, place, refusals })) = (console.provider, begun) else {
        return SignIn::new(console, Some("This sign-in took too long, or was started in another browser."), "/")
            .answer(401);
    };
    // Cognito has the code in the description.
    if [query.get("error"), query.get("error_description")].contains(&"invalid_scope") {
        return begin_attempt(console, provider, &place, refusals.saturating_add(1)).await;
    }
    if query.get("code").is_empty() {
        let problem =
            format!("The identity provider did not sign you in: {}.", ProviderError::code(query.get("error")));
        return SignIn::new(console, Some(&problem), &place).answer(401);
    }
    let attempt = Attempt::of(&secret, api.console);
    let VerifiedToken { user, groups } = match provider.token(&attempt, query.get("code"), api.now).await {
        Ok(token) => token,
        Err(error) => return failed(console, &error, &place),
    };

    let group = reader_group(console).filter(|readers| groups.iter().any(|group| group == readers));
    let new = Secret::random()?;
    match sessions::begin(api.store, &user, group, &new.digest(), api.now).await {
        Ok(()) => {
            let cookies = vec![cookie(SESSION_COOKIE, &new.reveal(), SESSION_SECONDS), cookie(ATTEMPT_COOKIE, "", 0)];
            Ok(go_to(console, &place, cookies))
        }
        Err(Error::Refused(_)) => {
            console.record_refusal(&format!("{}@{}", user.identity.subject, user.identity.issuer), request).await;
            let mut page = code_page(console, &user, &place).await?;
            page.status = 403;
            Ok(page.into())
        }
        Err(error) => Err(error),
    }
}

/// Shows a new code with which an administrator links the user to a person. `place` is the page to return to afterwards.
pub(super) async fn code_page(console: &Console<'_>, user: &SignedInUser, place: &str) -> Result<Page, Error> {
    let code = sign_in_codes::issue(console.api.store, user, &Secret::random()?.digest(), console.api.now).await?;
    let again = format!("/sign-in/provider?to={}", encoded(place));
    Page::of("Ask for access", Area::None, &SignInCode { code, minutes: sign_in_codes::CODE_MINUTES, again })
}

fn failed(console: &Console<'_>, error: &ProviderError, place: &str) -> Result<Answer, Error> {
    tracing::warn!(%error, "a sign-in has failed");
    SignIn::new(console, Some(&format!("Sign-in failed: {error}.")), place).answer(502)
}

/// `POST /sign-out`.
pub(super) async fn sign_out(console: &Console<'_>, request: &HttpRequest) -> Result<Answer, Error> {
    if let Some(session) = session_of(request) {
        sessions::end(console.api.store, &session.digest()).await?;
    }
    Ok(go_to(console, "/", vec![cookie(SESSION_COOKIE, "", 0)]))
}
