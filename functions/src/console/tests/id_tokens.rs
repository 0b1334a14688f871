//! Signing in at a provider that makes the tokens which a real one would not.

use std::sync::atomic::{AtomicU8, Ordering};
use std::sync::{Arc, Mutex};

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use plangate_base::digest::Digest;
use plangate_test_support::{Reply, Server};
use ring::signature::{Ed25519KeyPair, KeyPair as _};

use super::*;
use crate::console::provider::OpenIdProvider;
use crate::console::request::Fields;
use crate::runtime::Cached;
use crate::testing::MemoryParameters;

const CLIENT_SECRET: &str = "Vq7Zk2Lw9Xp4Rt8B";

fn key(number: u8) -> Ed25519KeyPair {
    Ed25519KeyPair::from_seed_unchecked(&[number; 32]).unwrap()
}

fn token(algorithm: &str, claims: &Value, sign: impl Fn(&[u8]) -> Vec<u8>) -> String {
    let parts = [&json!({ "alg": algorithm }), claims].map(|part| URL_SAFE_NO_PAD.encode(part.to_string())).join(".");
    format!("{parts}.{}", URL_SAFE_NO_PAD.encode(sign(parts.as_bytes())))
}

pub(super) fn signed(claims: &Value) -> String {
    token("EdDSA", claims, |bytes| key(1).sign(bytes).as_ref().to_vec())
}

/// A world whose provider knows `dan` as `id-dan`, and answers each code with `id_token`.
pub(super) struct Login {
    pub(super) world: World,
    pub(super) server: Server,
    id_token: Arc<Mutex<String>>,
    /// The number of the key that the provider publishes.
    key: Arc<AtomicU8>,
    user_info: Arc<Mutex<Value>>,
}

impl Login {
    pub(super) async fn new() -> Self {
        let id_token = Arc::new(Mutex::new(String::new()));
        let (number, user_info) = (Arc::new(AtomicU8::new(1)), Arc::new(Mutex::new(Value::Null)));
        let (given, published, told) = (Arc::clone(&id_token), Arc::clone(&number), Arc::clone(&user_info));
        let server = Server::answering(move |request, own| {
            let body = match request.path() {
                "/keys" => {
                    json!({ "keys": [{ "kty": "OKP", "crv": "Ed25519", "x": URL_SAFE_NO_PAD.encode(key(published.load(Ordering::SeqCst)).public_key()) }] })
                }
                "/token" => json!({ "access_token": "a", "token_type": "Bearer", "id_token": *given.lock().unwrap() }),
                "/me" => told.lock().unwrap().clone(),
                _ => json!({
                    "issuer": own, "authorization_endpoint": format!("{own}/auth"), "token_endpoint": format!("{own}/token"),
                    "jwks_uri": format!("{own}/keys"), "response_types_supported": ["code"], "subject_types_supported": ["public"],
                    "scopes_supported": ["openid", "profile", "email", "groups"], "userinfo_endpoint": format!("{own}/me"),
                    "id_token_signing_alg_values_supported": ["EdDSA", "HS256", "none"],
                }),
            };
            Reply::new(200, body.to_string()).with("content-type", "application/json")
        });
        let mut world = World::new().await;
        world.provider = Some(Self::provider(server.address(), None));
        let oidc = json!([{ "issuer": server.address(), "subject": "id-dan" }]);
        world.put(DocumentKind::Principal, "dan", json!({ "person": "dan", "oidc": oidc })).await;
        let grant = json!({ "person": "dan", "workspaces": [workspace()], "actions": ["read", "approve"] });
        world.put(DocumentKind::Grant, "dan", grant).await;
        Self { world, server, id_token, key: number, user_info }
    }

    pub(super) fn provider(issuer: String, reader_group: Option<&str>) -> Box<dyn Provider> {
        Box::new(OpenIdProvider {
            issuer,
            client_id: "console".to_owned(),
            secret_parameter: "secret".to_owned(),
            reader_group: reader_group.map(str::to_owned),
            parameters: Box::new(MemoryParameters::holding(&[("secret", CLIENT_SECRET)])),
            metadata: Box::leak(Box::new(Cached::new())),
        })
    }

    /// Goes to the provider. Returns the cookie, and the query that the provider gets.
    pub(super) async fn begin(&self, to: &str) -> (String, Fields) {
        let answer = self.world.send(Request::get("", &format!("/sign-in/provider?to={to}"))).await;
        let query = answer.headers["location"].strip_prefix(&format!("{}/auth?", self.server.address())).unwrap();
        (cookie(&answer, "__Host-plangate-sign-in").unwrap(), Fields::parse(query.as_bytes()))
    }

    /// Signs in with the token that `make` makes of the right claims.
    pub(super) async fn with(&self, to: &str, make: impl FnOnce(Value) -> String) -> BrowserAnswer {
        let (cookie, asked) = self.begin(to).await;
        let now = self.world.now().unix_seconds();
        let claims = json!({ "iss": self.server.address(), "sub": "id-dan", "aud": "console", "iat": now, "exp": now + 60, "nonce": asked.get("nonce") });
        *self.id_token.lock().unwrap() = make(claims);
        self.world.send(Request::get(&cookie, &format!("/sign-in/callback?code=c&state={}", asked.get("state")))).await
    }
}

fn edited(name: &'static str, value: Value) -> impl FnOnce(Value) -> String {
    move |mut claims| {
        claims[name] = value;
        signed(&claims)
    }
}

#[tokio::test]
async fn a_user_of_the_provider_decides_as_the_person_of_the_principal() {
    let login = Login::new().await;
    let run = login.world.waiting(1, &workspace(), |_| ()).await;
    let answer = login.with(&format!("/runs/{run}"), |claims| signed(&claims)).await;
    assert_eq!(answer.headers["location"], format!("{ORIGIN}/runs/{run}"), "{}", content(&answer));
    let session = cookie(&answer, SESSION_COOKIE).unwrap();
    let token = &tokens(&login.world.page(&session, &format!("/runs/{run}")).await)[0];
    login.world.send(Request::post(&session, "/decide", &[("action", "approve"), ("token", token)])).await;
    let by = json!(login.world.record(&run).await.decision.unwrap().by);
    assert_eq!(by, json!({ "kind": "oidc", "person": "dan", "issuer": login.server.address(), "subject": "id-dan" }));
}

/// Makes a token of claims.
type Signer<'a> = Box<dyn FnOnce(Value) -> String + 'a>;

#[tokio::test]
async fn a_token_that_is_not_for_this_sign_in_gives_no_session() {
    let login = Login::new().await;
    let with_secret = |bytes: &[u8]| {
        ring::hmac::sign(&ring::hmac::Key::new(ring::hmac::HMAC_SHA256, CLIENT_SECRET.as_bytes()), bytes)
            .as_ref()
            .to_vec()
    };
    let cases: [(&str, Signer<'_>); 8] = [
        ("an issuer other than", Box::new(edited("iss", json!(ISSUER)))),
        ("an audience other than", Box::new(edited("aud", json!("other")))),
        ("an audience other than", Box::new(edited("aud", json!(["console", "other"])))),
        ("nonce", Box::new(edited("nonce", json!("other")))),
        ("expired", Box::new(edited("exp", json!(login.world.now().unix_seconds())))),
        (
            "no valid signature",
            Box::new(|claims| token("EdDSA", &claims, |bytes| key(2).sign(bytes).as_ref().to_vec())),
        ),
        ("no valid signature", Box::new(|claims| token("none", &claims, |_| Vec::new()))),
        ("no valid signature", Box::new(move |claims| token("HS256", &claims, with_secret))),
    ];
    for (fault, make) in cases {
        let answer = login.with("/", make).await;
        assert!(answer.cookies.is_empty() && content(&answer).contains(fault), "{fault}: {}", content(&answer));
        assert!(!answer.body.contains(CLIENT_SECRET) && !answer.body.contains(&*login.id_token.lock().unwrap()));
    }
}

#[tokio::test]
async fn only_the_subject_identifies_a_user() {
    let login = Login::new().await;
    let stranger = |mut claims: Value| {
        // `id-bob` is a subject of another issuer.
        (claims["sub"], claims["email"], claims["preferred_username"]) =
            (json!("id-bob"), json!("id-dan"), json!("dan"));
        signed(&claims)
    };
    let answer = login.with("/", stranger).await;
    assert_eq!((answer.status_code, answer.cookies.len()), (403, 0));
}

#[tokio::test]
async fn a_code_is_redeemed_only_in_the_browser_that_began_and_with_its_verifier() {
    let login = Login::new().await;
    let ((own, asked), (other, _)) = (login.begin("/").await, login.begin("/").await);
    let callback = format!("/sign-in/callback?code=c&state={}", asked.get("state"));
    assert_eq!((login.world.status(&other, &callback).await, login.world.status("", &callback).await), (401, 401));
    assert!(login.server.seen_at("POST", "/token").is_empty());
    login.world.status(&own, &callback).await;
    let sent = Fields::parse(&login.server.seen_at("POST", "/token")[0].body);
    let challenge = URL_SAFE_NO_PAD.encode(Digest::of(sent.get("code_verifier").as_bytes()).raw());
    assert_eq!((asked.get("code_challenge"), asked.get("code_challenge_method")), (challenge.as_str(), "S256"));
}

#[tokio::test]
async fn a_sign_in_returns_to_the_console_alone() {
    let login = Login::new().await;
    for to in ["https://other.example/", "//other.example", ".other.example", "@other.example", "/%0d%0aset-cookie:a"] {
        let location = login.with(to, |claims| signed(&claims)).await.headers["location"].clone();
        assert!(location.starts_with("https://console.example/") && !location.contains('\n'), "{location}");
    }
}

#[tokio::test]
async fn a_sign_in_returns_to_each_kind_of_page() {
    let login = Login::new().await;
    let routes = include_str!("../routes.rs").split("(\"GET\", [\"").skip(1).filter_map(|rest| rest.split('"').next());
    let needs_session = |area: &&str| !["sign-in", "waiting"].contains(area);
    let pages = Vec::from_iter(routes.filter(needs_session).map(|area| format!("/{area}?q=a.b")));
    assert!(pages.contains(&"/resource?q=a.b".to_owned()));
    for page in pages {
        let answer = login.with(&plangate_http::address::encoded(&page), |claims| signed(&claims)).await;
        assert_eq!(answer.headers["location"], format!("{ORIGIN}{page}"));
    }
}

#[tokio::test]
async fn refused_scopes_are_left_out_until_none_is_optional() {
    for refusal in ["error=invalid_scope", "error=invalid_request&error_description=invalid_scope"] {
        let mut login = Login::new().await;
        login.world.provider = Some(Login::provider(login.server.address(), Some("engineering")));
        let (mut attempt, mut asked) = login.begin("/runs").await;
        let mut scopes = Vec::new();
        let last = loop {
            scopes.push(asked.get("scope").replace("openid profile", ""));
            let callback = format!("/sign-in/callback?{refusal}&state={}", asked.get("state"));
            let answer = login.world.send(Request::get(&attempt, &callback)).await;
            if scopes.len() >= 9 {
                break answer;
            }
            let Some(location) = answer.headers.get("location") else { break answer };
            asked = Fields::parse(location.split_once('?').unwrap().1.as_bytes());
            attempt = cookie(&answer, "__Host-plangate-sign-in").unwrap();
        };
        assert_eq!(scopes, [" email groups", " groups", " email", ""]);
        assert_eq!(last.status_code, 502);
    }
}

#[tokio::test]
async fn the_first_sign_in_with_a_new_key_works_and_the_old_key_no_longer_does() {
    let login = Login::new().await;
    let mut sessions = Vec::new();
    for (published, used) in [(1, 1), (2, 2), (2, 1)] {
        login.key.store(published, Ordering::SeqCst);
        let answer =
            login.with("/", |claims| token("EdDSA", &claims, |bytes| key(used).sign(bytes).as_ref().to_vec())).await;
        sessions.push(cookie(&answer, SESSION_COOKIE).is_some());
    }
    assert_eq!(sessions, [true, true, false]);
}

#[tokio::test]
async fn an_address_outside_of_the_token_counts_if_it_is_verified_for_the_same_subject() {
    for (subject, is_verified, counts) in [("id-eve", true, true), ("id-eve", false, false), ("id-dan", true, false)] {
        let login = Login::new().await;
        *login.user_info.lock().unwrap() =
            json!({ "sub": subject, "email": "eve@example.com", "email_verified": is_verified });
        assert_eq!(login.with("/", edited("sub", json!("id-eve"))).await.status_code, 403);
        let is_stored = format!("{:?}", login.world.store).contains("eve@example.com");
        assert_eq!(is_stored, counts, "{subject} {is_verified}");
    }
}

#[tokio::test]
async fn sessions_end_with_their_provider() {
    let mut login = Login::new().await;
    let session = cookie(&login.with("/", |claims| signed(&claims)).await, SESSION_COOKIE).unwrap();
    assert_eq!(login.world.status(&session, "/").await, 200);
    login.world.provider = Some(Login::provider(ISSUER.to_owned(), None));
    assert_eq!(login.world.status(&session, "/").await, 401);
}
