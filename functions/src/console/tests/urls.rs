//! Permanent URLs, and the way back to them after a sign-in.

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use plangate_http::address::encoded;

use super::*;

#[tokio::test]
async fn the_api_names_urls_that_the_console_opens() {
    let world = World::new().await;
    let run = world.waiting(1, &workspace(), |_| ()).await;
    let session = world.sign_in("ana").await;

    for (route, pointer) in
        [(format!("/v1/runs/{run}"), "/run/console"), (format!("/v1/workspaces/{}", workspace()), "/console")]
    {
        let answer: Value = serde_json::from_str(&world.ask("ana", "GET", &route, None).await.1).unwrap();
        let place = answer.pointer(pointer).unwrap().as_str().unwrap().strip_prefix(ORIGIN).unwrap();
        assert!(world.page(&session, place).await.contains(run.as_str()));
    }
}

#[tokio::test]
async fn a_workspace_opens_by_name_and_a_forbidden_name_looks_like_an_unknown_one() {
    let world = World::new().await;
    let (bob, cleo) = (world.sign_in("bob").await, world.sign_in("cleo").await);
    let unknown = world.send(Request::get(&cleo, "/workspaces/unknown")).await;

    for (number, name) in (11..).zip(["shop", "Müller 100%", "envs/prod", "settings", "order"]) {
        let id = world.further_workspace(number, name, "bob", &["read"]).await;
        for (path, tab) in [(encoded(name), ""), (encoded(name).replace("%2F", "/"), "/settings")] {
            let place = format!("/workspaces/{path}{tab}");
            assert_eq!(world.page(&bob, &place).await, world.page(&bob, &format!("/workspaces/{id}{tab}")).await);

            let forbidden = world.send(Request::get(&cleo, &place)).await;
            let expected = (403, content(&unknown));
            assert_eq!((forbidden.status_code, content(&forbidden)), expected, "{place}");
        }
    }
}

#[tokio::test]
async fn a_sign_in_link_returns_to_the_page_that_asked_for_it_and_only_to_a_page() {
    let world = World::new().await;
    let arrival = async |cookie: &str| {
        world.send(Request::get(cookie, &world.link("bob").await)).await.headers["location"].clone()
    };

    let asked = world.send(Request::get("", PULL_REQUEST)).await;
    assert_eq!(arrival(&cookie(&asked, "__Host-plangate-return").unwrap()).await, format!("{ORIGIN}{PULL_REQUEST}"));

    for place in [
        "//other.example",
        "@other.example",
        "https://other.example",
        "/sign-in?link=1",
        "/runs/../sign-in",
        "/runs/%2E./sign-in",
        "/runs/..\\sign-in",
        "/runs/\r\nx: y",
    ] {
        let cookie = format!("__Host-plangate-return={}", URL_SAFE_NO_PAD.encode(place));
        assert_eq!(arrival(&cookie).await, format!("{ORIGIN}/"), "{place}");
    }
}

#[tokio::test]
async fn the_help_that_comments_link_to_needs_no_session_and_has_every_step() {
    let world = World::new().await;
    let page = world.page("", &plangate_control::console_urls::ConsoleUrls::RELATIVE.help()).await;
    for code in plangate_api::StepCode::ALL {
        assert!(page.contains(&format!(r#"id="{code}""#)), "{code}");
    }
    assert_ne!(world.status("", "/runs").await, 200);
}
