//! Which releases of clients the API serves, and that all of them get the same answers.

use plangate_api::{RELEASE_HEADER, Release};
use serde_json::{Value, json};

use super::{World, event};
use crate::api::routes;

async fn ask(world: &World, release: Option<&str>, method: &str, path: &str) -> (u16, String) {
    let mut event = event("ana", method, path, (method == "POST").then(|| json!({})));
    if let Some(release) = release {
        event["headers"] = json!({ RELEASE_HEADER: release });
    }
    let step = world.context();
    let answer = routes::answer(&world.request_context(&step), &serde_json::from_value(event).unwrap()).await;
    (answer.status_code, answer.body)
}

#[tokio::test]
async fn a_client_before_release_0_8_gets_one_refusal_and_changes_nothing() {
    let world = World::new().await;
    let run = format!("/v1/runs/{}", world.run(1).await.id);
    let (cancel, before) = (format!("{run}/cancel"), ask(&world, None, "GET", &run).await);

    for release in ["0.3", "0.7", "0.7.9"] {
        let (status, body) = ask(&world, Some(release), "GET", "/v1/whoami").await;
        let error = serde_json::from_str::<Value>(&body).unwrap()["error"].take();
        assert_eq!((status, &error["reason"]), (400, &json!("invalid-request")));
        assert!(error["message"].as_str().unwrap().contains(&Release::OLDEST_CLIENT.to_string()), "{error}");
        for (method, path) in [("GET", &run), ("POST", &cancel)] {
            assert_eq!(ask(&world, Some(release), method, path).await, (status, body.clone()));
        }
    }
    assert_eq!(ask(&world, None, "GET", &run).await, before);
    assert!(ask(&world, Some("0.8"), "POST", &cancel).await.0 < 300);
}

#[tokio::test]
async fn release_0_8_a_later_one_and_none_get_the_same_answers() {
    let world = World::new().await;
    let run = format!("/v1/runs/{}", world.run(1).await.id);

    for path in ["/v1/whoami", "/v1/workspaces?status=true", &run, &format!("{run}/audit")] {
        let current = ask(&world, Some(&Release::CURRENT.to_string()), "GET", path).await;
        assert_eq!(current.0, 200, "{path}");
        for release in [None, Some("0.8"), Some("0.10")] {
            assert_eq!(ask(&world, release, "GET", path).await, current, "{path} {release:?}");
        }
    }
}
