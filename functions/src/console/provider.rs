//! The team's OpenID Connect provider: the code flow with PKCE. The crate `openidconnect` verifies the token.

use std::time::{Duration, UNIX_EPOCH};

use async_trait::async_trait;
use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use openidconnect::core::{
    CoreAuthenticationFlow, CoreClient, CoreClientAuthMethod, CoreIdToken, CoreIdTokenClaims, CoreJwsSigningAlgorithm,
    CoreProviderMetadata, CoreUserInfoClaims,
};
use openidconnect::{
    AuthType, AuthorizationCode, ClaimsVerificationError, ClientId, ClientSecret, CsrfToken, DiscoveryError,
    EndUserEmail, IssuerUrl, Nonce, OAuth2TokenResponse as _, PkceCodeChallenge, PkceCodeVerifier, RedirectUrl,
    RequestTokenError, Scope, TokenResponse as _,
};
use plangate_api::SignedInUser;
use plangate_base::time::Timestamp;
use plangate_control::ports::parameters::Parameters;
use plangate_http::Client;
use plangate_http::address::is_protected;
use plangate_records::settings::principal::OidcMatch;
use serde_json::Value;

use crate::runtime::{Cached, Clients, optional_env};
use crate::secret::Secret;

/// How long a request to the provider may take. A sign-in usually makes up to four.
const PATIENCE: Duration = Duration::from_secs(8);
/// The most bytes of an answer.
const ANSWER_LIMIT: u64 = 1_000_000;
/// How long the provider's addresses and keys are kept. Anybody can begin a sign-in, and must not flood the provider by that.
const KEPT: Duration = Duration::from_secs(300);
/// The signatures that are accepted. Those with the client's secret are not, because the provider is not alone in knowing it.
const ALGORITHMS: [CoreJwsSigningAlgorithm; 5] = [
    CoreJwsSigningAlgorithm::RsaSsaPkcs1V15Sha256,
    CoreJwsSigningAlgorithm::RsaSsaPssSha256,
    CoreJwsSigningAlgorithm::EcdsaP256Sha256,
    CoreJwsSigningAlgorithm::EcdsaP384Sha384,
    CoreJwsSigningAlgorithm::EdDsa,
];

/// The claims in which providers list a user's groups.
const GROUP_CLAIMS: [&str; 2] = ["groups", "cognito:groups"];
const MAX_NAME_CHARACTERS: usize = 254;

static METADATA: Cached<CoreProviderMetadata> = Cached::new();

/// One sign-in. Its random values come from the secret in the browser's cookie, so nothing is stored for a stranger.
pub(super) struct Attempt {
    pub(super) state: String,
    nonce: String,
    verifier: String,
    callback: String,
}

impl Attempt {
    pub(super) fn of(secret: &Secret, console: &str) -> Self {
        let callback = format!("{console}/sign-in/callback");
        Self { state: secret.sign("state"), nonce: secret.sign("nonce"), verifier: secret.sign("verifier"), callback }
    }

    pub(super) fn is_state_of(secret: &Secret, state: &str) -> bool {
        secret.has_signed("state", state)
    }

    fn callback(&self) -> Result<RedirectUrl, ProviderError> {
        RedirectUrl::new(self.callback.clone()).map_err(|_| ProviderError::new("the console's URL is invalid"))
    }
}

/// Why a sign-in has failed. It has no text of the provider but the code of an error, because an answer can contain tokens.
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
pub(super) struct ProviderError(String);

impl ProviderError {
    fn new(text: impl Into<String>) -> Self {
        Self(text.into())
    }

    /// The code of an error of OAuth, such as `access_denied`, if the text looks like one.
    pub(super) fn code(text: &str) -> &str {
        let is_code =
            (1..=40).contains(&text.len()) && text.bytes().all(|byte| byte.is_ascii_lowercase() || byte == b'_');
        if is_code { text } else { "an unknown error" }
    }
}

/// What a verified ID token says.
pub(super) struct VerifiedToken {
    pub(super) user: SignedInUser,
    pub(super) groups: Vec<String>,
}

#[async_trait]
pub(super) trait Provider: Sync {
    fn issuer(&self) -> &str;

    /// The group whose members can read without a principal, if there is one.
    fn reader_group(&self) -> Option<&str>;

    /// The address at which the person signs in, after the provider has refused the scopes of so many earlier ones.
    async fn address(&self, attempt: &Attempt, refusals: u8) -> Result<String, ProviderError>;

    /// The token for which the provider has made `code` in this attempt.
    async fn token(&self, attempt: &Attempt, code: &str, now: Timestamp) -> Result<VerifiedToken, ProviderError>;
}

pub(super) struct OpenIdProvider<'a> {
    pub(super) issuer: String,
    pub(super) client_id: String,
    /// The name of the parameter with the client's secret. It is empty for a public client.
    pub(super) secret_parameter: String,
    pub(super) reader_group: Option<String>,
    pub(super) parameters: Box<dyn Parameters>,
    pub(super) metadata: &'a Cached<CoreProviderMetadata>,
}

impl OpenIdProvider<'_> {
    pub(super) fn of_environment(clients: &Clients) -> Option<Self> {
        let issuer = Some(optional_env("PLANGATE_CONSOLE_ISSUER")).filter(|issuer| !issuer.is_empty())?;
        Some(Self {
            issuer,
            client_id: optional_env("PLANGATE_CONSOLE_CLIENT"),
            secret_parameter: optional_env("PLANGATE_CONSOLE_SECRET"),
            reader_group: Some(optional_env("PLANGATE_CONSOLE_READERS")).filter(|group| !group.is_empty()),
            parameters: Box::new(clients.parameters()),
            metadata: &METADATA,
        })
    }

    async fn discover(&self) -> Result<CoreProviderMetadata, ProviderError> {
        let read = async || {
            let issuer = IssuerUrl::new(self.issuer.clone())
                .map_err(|_| ProviderError::new("ConsoleIssuer is not a valid URL"))?;
            CoreProviderMetadata::discover(&issuer, &send).map_err(|error| match error {
                DiscoveryError::Request(error) => error,
                DiscoveryError::Validation(_) => {
                    ProviderError::new("ConsoleIssuer differs from the `issuer` of the identity provider")
                }
                _ => ProviderError::new("ConsoleIssuer has no valid /.well-known/openid-configuration, or no keys"),
            })
        };
        self.metadata.get_or_read(KEPT, read).await
    }

    async fn verify<'t>(
        &self,
        token: &'t CoreIdToken,
        attempt: &Attempt,
        now: Timestamp,
    ) -> Result<&'t CoreIdTokenClaims, ProviderError> {
        let now = UNIX_EPOCH + Duration::from_secs(now.unix_seconds().unsigned_abs());
        let with_keys_of = |metadata| {
            let client = CoreClient::from_provider_metadata(metadata, ClientId::new(self.client_id.clone()), None);
            let verifier = client.id_token_verifier().set_allowed_algs(ALGORITHMS).set_time_fn(move || now.into());
            token.claims(&verifier, &Nonce::new(attempt.nonce.clone()))
        };

        let mut claims = with_keys_of(self.discover().await?);
        // The provider may have a new key. The token came from the provider itself, so no stranger can cause this reading.
        if matches!(claims, Err(ClaimsVerificationError::SignatureVerification(_))) {
            self.metadata.forget();
            claims = with_keys_of(self.discover().await?);
        }
        claims.map_err(|error| ProviderError::new(format!("the ID token has {}", fault(&error))))
    }

    async fn secret(&self) -> Result<Option<ClientSecret>, ProviderError> {
        if self.secret_parameter.is_empty() {
            return Ok(None);
        }
        match self.parameters.secret(&self.secret_parameter).await {
            Ok(Some(secret)) => Ok(Some(ClientSecret::new(secret.trim().to_owned()))),
            Ok(None) | Err(_) => Err(ProviderError::new("the secret in ConsoleClientSecretParameter cannot be read")),
        }
    }
}

#[async_trait]
impl Provider for OpenIdProvider<'_> {
    fn issuer(&self) -> &str {
        &self.issuer
    }

    fn reader_group(&self) -> Option<&str> {
        self.reader_group.as_deref()
    }

    async fn address(&self, attempt: &Attempt, refusals: u8) -> Result<String, ProviderError> {
        let metadata = self.discover().await?;
        let scopes = optional_scopes(&metadata, self.reader_group.is_some()).into_iter().nth(refusals.into());
        let scopes = scopes
            .ok_or_else(|| ProviderError::new("the identity provider refuses the scope `openid` or `profile`"))?;

        let client = CoreClient::from_provider_metadata(metadata, ClientId::new(self.client_id.clone()), None)
            .set_redirect_uri(attempt.callback()?);
        let (state, nonce) = (CsrfToken::new(attempt.state.clone()), Nonce::new(attempt.nonce.clone()));
        let challenge = PkceCodeChallenge::from_code_verifier_sha256(&PkceCodeVerifier::new(attempt.verifier.clone()));
        let (address, ..) = client
            .authorize_url(CoreAuthenticationFlow::AuthorizationCode, || state, || nonce)
            // Google requires a second scope.
            .add_scope(Scope::new("profile".to_owned()))
            .add_scopes(scopes)
            .set_pkce_challenge(challenge)
            .url();
        Ok(address.into())
    }

    async fn token(&self, attempt: &Attempt, code: &str, now: Timestamp) -> Result<VerifiedToken, ProviderError> {
        let metadata = self.discover().await?;
        let methods = metadata.token_endpoint_auth_methods_supported();
        let takes_header = methods.is_none_or(|methods| methods.contains(&CoreClientAuthMethod::ClientSecretBasic));
        let client =
            CoreClient::from_provider_metadata(metadata, ClientId::new(self.client_id.clone()), self.secret().await?)
                .set_auth_type(if takes_header { AuthType::BasicAuth } else { AuthType::RequestBody })
                .set_redirect_uri(attempt.callback()?);
        let exchange = client.exchange_code(AuthorizationCode::new(code.to_owned()));
        let exchange = exchange.map_err(|_| ProviderError::new("the identity provider has no token endpoint"))?;
        let tokens = exchange.set_pkce_verifier(PkceCodeVerifier::new(attempt.verifier.clone())).request(&send);
        let tokens = tokens.map_err(|error| match error {
            RequestTokenError::Request(error) => error,
            RequestTokenError::ServerResponse(answer) => ProviderError::new(format!(
                "the identity provider responded with {}",
                ProviderError::code(answer.error().as_ref())
            )),
            _ => ProviderError::new("the identity provider's response has no valid token"),
        })?;
        let token =
            tokens.id_token().ok_or_else(|| ProviderError::new("the identity provider's response has no ID token"))?;
        let claims = self.verify(token, attempt, now).await?;

        let mut user = user(&self.issuer, claims);
        // The standard lets a provider keep the address out of the token. Signing in works without it.
        if claims.email().is_none()
            && let Ok(request) = client.user_info(tokens.access_token().clone(), Some(claims.subject().clone()))
        {
            let answer: Result<CoreUserInfoClaims, _> = request.request(&send);
            user.email = answer.ok().and_then(|claims| verified_email(claims.email(), claims.email_verified()));
        }
        Ok(VerifiedToken { user, groups: groups(token).unwrap_or_default() })
    }
}

/// The scopes to ask for beside `openid` and `profile`, in the order of the tries. A provider can list a scope, and refuse it to
/// this client without saying which.
fn optional_scopes(metadata: &CoreProviderMetadata, has_reader_group: bool) -> Vec<Vec<Scope>> {
    let wanted = ["email"].into_iter().chain(has_reader_group.then_some("groups"));
    let listed = wanted
        .map(|name| Scope::new(name.to_owned()))
        .filter(|scope| metadata.scopes_supported().is_some_and(|scopes| scopes.contains(scope)));
    listed.fold(vec![Vec::new()], |without, scope| {
        let with = without.iter().map(|others| [others.as_slice(), std::slice::from_ref(&scope)].concat());
        Vec::from_iter(with.chain(without.iter().cloned()))
    })
}

fn verified_email(email: Option<&EndUserEmail>, is_verified: Option<bool>) -> Option<String> {
    // A cut address could be that of somebody else.
    let email = email.filter(|email| is_verified == Some(true) && email.len() <= MAX_NAME_CHARACTERS)?;
    Some(email.as_str().to_owned())
}

fn user(issuer: &str, claims: &CoreIdTokenClaims) -> SignedInUser {
    let shortened = |text: &str| text.chars().take(MAX_NAME_CHARACTERS).collect();
    let user_name = claims.preferred_username().map(|name| name.as_str());
    let name = user_name.or_else(|| Some(claims.name()?.get(None)?.as_str()));

    SignedInUser {
        identity: OidcMatch { issuer: issuer.to_owned(), subject: claims.subject().to_string() },
        email: verified_email(claims.email(), claims.email_verified()),
        name: name.map(shortened),
    }
}

/// The groups in a token that was verified. `CoreIdTokenClaims` has only the standard claims.
fn groups(token: &CoreIdToken) -> Option<Vec<String>> {
    let payload = URL_SAFE_NO_PAD.decode(token.to_string().split('.').nth(1)?).ok()?;
    let claims: Value = serde_json::from_slice(&payload).ok()?;

    let values = GROUP_CLAIMS.iter().filter_map(|name| claims.get(name));
    // Some providers write a single group without a list.
    let names = values.flat_map(|value| value.as_array().map_or(std::slice::from_ref(value), Vec::as_slice));
    Some(names.filter_map(Value::as_str).map(str::to_owned).collect())
}

const fn fault(error: &ClaimsVerificationError) -> &'static str {
    match error {
        ClaimsVerificationError::Expired(_) => "expired",
        ClaimsVerificationError::InvalidAudience(_) => "an audience other than ConsoleClientId",
        ClaimsVerificationError::InvalidIssuer(_) => "an issuer other than ConsoleIssuer",
        ClaimsVerificationError::InvalidNonce(_) => "the nonce of another sign-in",
        ClaimsVerificationError::SignatureVerification(_) => "no valid signature",
        _ => "a format that plangate does not accept",
    }
}

/// Sends a request of `openidconnect`.
fn send(request: http::Request<Vec<u8>>) -> Result<http::Response<Vec<u8>>, ProviderError> {
    let (head, body) = request.into_parts();
    if !is_protected(&head.uri) {
        return Err(ProviderError::new("a URL of the identity provider does not use HTTPS"));
    }
    let mut copy = http::Request::builder().method(&head.method).uri(head.uri);
    for (name, value) in &head.headers {
        copy = copy.header(name, value);
    }
    let client = Client::new(PATIENCE);
    let silent = |error: plangate_http::SendError| match error.is_untrusted_certificate() {
        true => ProviderError::new(
            "the identity provider's TLS certificate is invalid, or its authority is not in `TrustedAuthoritiesParameter`",
        ),
        false => ProviderError::new("the identity provider does not respond"),
    };
    let answer = if body.is_empty() {
        client.send("identity-provider", copy, ())
    } else {
        client.send("identity-provider", copy, body)
    }
    .map_err(silent)?;
    let mut response = http::Response::builder().status(answer.status());
    for (name, value) in answer.headers() {
        response = response.header(name, value);
    }
    let body = answer.read(ANSWER_LIMIT).map_err(silent)?;
    response.body(body).map_err(|_| ProviderError::new("the identity provider's response is invalid"))
}
