//! Users of the provider without a principal: their codes, and the group that can read.

use super::id_tokens::{Login, signed};
use super::*;

const READERS: &str = "Engineers";

impl Login {
    async fn with_readers() -> Self {
        let mut login = Self::new().await;
        login.world.provider = Some(Self::provider(login.server.address(), Some(READERS)));
        login
    }

    async fn sign_in_with(&self, more: Value) -> BrowserAnswer {
        self.with("/", |mut claims| {
            claims.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
            signed(&claims)
        })
        .await
    }

    async fn guest(&self) -> String {
        cookie(&self.sign_in_with(json!({ "sub": "id-fay", "groups": [READERS] })).await, SESSION_COOKIE).unwrap()
    }

    async fn redeem(&self, role: &str, code: &str, request: u8) -> (u16, Value) {
        let body = json!({ "code": code, "request_id": format!("request-number-{request:04}") });
        let (status, body) = self.world.ask(role, "POST", "/v1/sign-in-codes", Some(body)).await;
        (status, serde_json::from_str(&body).unwrap())
    }
}

fn code(answer: &BrowserAnswer) -> String {
    content(answer).split_once("people link ").unwrap().1.split(' ').next().unwrap().to_owned()
}

#[tokio::test]
async fn a_code_tells_one_administrator_once_who_has_signed_in() {
    let login = Login::new().await;
    let claims = json!({ "sub": "id-fay", "email": "fay@example.com", "email_verified": true, "name": "Fay" });
    let refused = login.sign_in_with(claims).await;
    let code = code(&refused);
    assert_eq!((refused.status_code, refused.cookies.len()), (403, 0));
    let stored = format!("{:?}", login.world.store).to_ascii_uppercase();
    assert!(!stored.contains(&code) && !stored.contains(&code.replace('-', "")));

    assert_eq!(login.redeem("bob", &code, 1).await.0, 403);
    assert_eq!(login.redeem("administrator", "0000-0000-0000-0000", 1).await.0, 404);
    let identity = json!({ "issuer": login.server.address(), "subject": "id-fay" });
    let user = json!({ "identity": identity, "email": "fay@example.com", "name": "Fay" });
    let typed = format!(" {} ", code.to_ascii_lowercase().replace('-', " "));
    assert_eq!(login.redeem("administrator", &typed, 1).await, (200, user.clone()));
    assert_eq!(login.redeem("administrator", &code, 1).await, (200, user), "the answer was lost");
    assert_eq!(login.redeem("administrator", &code, 2).await.0, 404);
    assert_eq!(login.sign_in_with(json!({ "sub": "id-fay" })).await.status_code, 403, "redeeming links nothing");
}

#[tokio::test]
async fn a_code_ends_after_half_an_hour_and_has_no_unverified_address() {
    let login = Login::new().await;
    let claims = json!({ "sub": "id-fay", "email": "bob@example.com" });
    let early = code(&login.sign_in_with(claims.clone()).await);
    let late = code(&login.sign_in_with(claims).await);

    login.world.wait(30 * 60 - 1);
    let (status, user) = login.redeem("administrator", &early, 1).await;
    assert_eq!((status, user.get("email")), (200, None));
    login.world.wait(1);
    assert_eq!(login.redeem("administrator", &late, 2).await.0, 404);
}

#[tokio::test]
async fn only_the_named_group_lets_a_stranger_in() {
    let login = Login::with_readers().await;
    for (claim, value, status) in [
        ("groups", json!(["Sales", READERS]), 303),
        ("groups", json!(READERS), 303),
        ("cognito:groups", json!([READERS]), 303),
        ("groups", json!(["engineers", "Engineers 2", [READERS]]), 403),
        ("name", json!(READERS), 403),
    ] {
        assert_eq!(login.sign_in_with(json!({ "sub": "id-fay", claim: value })).await.status_code, status, "{value}");
    }
    assert_eq!(login.begin("/").await.1.get("scope"), "openid profile email groups");

    let member = json!({ "sub": "id-fay", "groups": [READERS, ""] });
    let unset = Login::new().await;
    assert_eq!(unset.sign_in_with(member).await.status_code, 403);
    assert_eq!(unset.begin("/").await.1.get("scope"), "openid profile email");
}

#[tokio::test]
async fn a_guest_only_reads_even_if_a_person_has_that_name() {
    let login = Login::with_readers().await;
    let world = &login.world;
    let run = world.waiting(1, &workspace(), |_| ()).await;
    let everything = ["read", "read-logs", "read-outputs", "propose", "approve", "administer"];
    world
        .put(DocumentKind::Grant, "guest", json!({ "person": "guest", "workspaces": ["*"], "actions": everything }))
        .await;
    let session = login.guest().await;

    let page = world.page(&session, &format!("/runs/{run}")).await;
    assert!(page.contains("terraform_data.run1") && tokens(&page).is_empty());
    assert!(world.page(&session, &format!("/workspaces/{}/outputs", workspace())).await.contains("read-outputs"));
    for place in ["/decide", "/act"] {
        assert_eq!(world.send(Request::post(&session, place, &[("action", "approve")])).await.status_code, 403);
    }

    assert!(world.page(&session, "/").await.contains("action=\"/sign-in/code\""));
    let asked = world.send(Request::post(&session, "/sign-in/code", &[])).await;
    assert_eq!(login.redeem("administrator", &code(&asked), 1).await.1["identity"]["subject"], "id-fay");
}

#[tokio::test]
async fn a_removed_person_is_no_guest() {
    let login = Login::with_readers().await;
    let session = login.guest().await;
    let oidc = json!([{ "issuer": login.server.address(), "subject": "id-fay" }]);
    login.world.put(DocumentKind::Principal, "fay", json!({ "person": "fay", "oidc": oidc })).await;
    assert_eq!(login.world.status(&session, "/").await, 401);
    let as_person = login.guest().await;
    assert_eq!(login.world.status(&as_person, &format!("/workspaces/{}", workspace())).await, 403);

    let (_, read) = login.world.ask("administrator", "GET", "/v1/principals/fay", None).await;
    let etag = serde_json::from_str::<Value>(&read).unwrap()["document"]["etag"].as_str().unwrap().to_owned();
    let path = format!("/v1/principals/fay?etag={etag}&request_id=remove-the-person-fay");
    let (status, body) = login.world.ask("administrator", "DELETE", &path, None).await;
    assert_eq!(status, 200, "{body}");

    assert_eq!((login.world.status(&session, "/").await, login.world.status(&as_person, "/").await), (401, 401));
    assert_eq!(login.sign_in_with(json!({ "sub": "id-fay", "groups": [READERS] })).await.status_code, 403);
}

#[tokio::test]
async fn the_session_of_a_guest_ends_with_the_setting() {
    for group in [None, Some("Others")] {
        let mut login = Login::with_readers().await;
        let session = login.guest().await;
        assert_eq!(login.world.status(&session, "/").await, 200);
        login.world.provider = Some(Login::provider(login.server.address(), group));
        assert_eq!(login.world.status(&session, "/").await, 401);
    }
}
