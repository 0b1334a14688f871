//! The buttons for canceling, interrupting, retrying and dismissing.

use plangate_control::ports::objects::Objects as _;
use plangate_records::audit::Chain;
use plangate_records::protocol::keys::{claim_key, interruption_key};

use super::*;

impl World {
    /// The request that the button `name` on a page would send, if `role` gets one.
    pub(super) async fn button(&self, role: &str, place: &str, name: &str) -> Option<Request> {
        let session = self.sign_in(role).await;
        let page = self.page(&session, place).await;
        let token =
            page.split("name=\"act\" value=\"").skip(1).find(|rest| rest.starts_with(name))?.split('"').next()?;
        Some(Request::post(&session, "/act", &[("act", token), ("reason", "a good reason")]))
    }

    pub(super) async fn allow(&self, person: &str, actions: &[&str]) {
        self.change(DocumentKind::Grant, person, |spec| spec["actions"] = json!(actions)).await;
    }

    /// A run of `ana` for which `bob` gets the button `name`, and the page with that button.
    async fn with_button(name: &str) -> (Self, RunId, String) {
        let world = Self::new().await;
        world.allow("bob", &["read", "propose", "approve"]).await;
        let run = world
            .waiting(1, &workspace(), |run| match name {
                "interrupt" => begin_apply(run),
                "retry" => fail(run, "plan-errored"),
                _ => {}
            })
            .await;

        if name == "interrupt" {
            let claim = json!({ "schema": "plangate.claim.v1", "run": run, "workspace": workspace(), "holder": "runner", "fence": 1,
                                "at": "2026-11-30T05:00:00Z" });
            world.objects.put_new(&claim_key(&workspace(), &run, 1), claim.to_string().into_bytes()).await.unwrap();
        }

        let mut place = format!("/runs/{run}");
        if name == "dismiss" {
            world.decide_as("cleo", &run, "reject", "no").await;
            place = "/workspaces/payments".to_owned();
        }
        (world, run, place)
    }

    async fn events(&self, run: &RunId) -> Vec<String> {
        let mut events = self.store.events(&Chain::Run(run.clone()), 1, 100).await.unwrap();
        events.extend(self.store.events(&Chain::Workspace(workspace()), 1, 100).await.unwrap());
        events.into_iter().map(|event| event.bytes).collect()
    }
}

const BUTTONS: [&str; 4] = ["cancel", "interrupt", "retry", "dismiss"];

#[tokio::test]
async fn each_button_works_once_and_leaves_an_event_with_its_person() {
    for name in BUTTONS {
        let (world, run, place) = World::with_button(name).await;
        let before = world.events(&run).await;
        let request = world.button("bob", &place, name).await.expect(name);

        let answer = world.send(request.clone()).await;
        assert_eq!(answer.status_code, 303, "{name}: {}", content(&answer));
        let after = world.events(&run).await;
        assert!(after.iter().any(|event| !before.contains(event) && event.contains("assumed-role/bob")), "{name}");
        assert!(world.button("bob", &place, name).await.is_none(), "{name}");
        assert_eq!(world.record(&run).await.status == Status::Canceled, name == "cancel");
        assert_eq!(
            world.objects.head(&interruption_key(&workspace(), &run)).await.unwrap().is_some(),
            name == "interrupt"
        );

        assert!(content(&world.send(request).await).contains("already submitted"), "{name}");
        assert_eq!(world.events(&run).await, after);
    }
}

#[tokio::test]
async fn a_button_needs_its_origin_its_session_the_parameter_and_the_current_permission() {
    for name in BUTTONS {
        let (mut world, run, place) = World::with_button(name).await;
        let request = world.button("bob", &place, name).await.expect(name);
        let before = world.events(&run).await;

        let other_action =
            request.form.as_ref().map(|form| form.replace(name, if name == "cancel" { "retry" } else { "cancel" }));
        let as_decision = request.form.as_ref().map(|form| form.replace("act=", "action=approve&token="));
        for (forged, status) in [
            (Request { origin: Some("https://other.example"), ..request.clone() }, 403),
            (Request { cookies: vec![world.sign_in("cleo").await], ..request.clone() }, 400),
            (Request { form: other_action, ..request.clone() }, 400),
            (Request { form: as_decision, place: "/decide".to_owned(), ..request.clone() }, 400),
        ] {
            assert_eq!(world.send(forged).await.status_code, status, "{name}");
        }

        world.enabled.actions = false;
        assert!(world.button("bob", &place, name).await.is_none());
        assert_eq!(world.send(request.clone()).await.status_code, 403, "{name}");

        world.enabled.actions = true;
        world.allow("bob", &["read"]).await;
        assert!(world.button("bob", &place, name).await.is_none());
        assert_eq!(world.send(request).await.status_code, 403, "{name}");
        assert_eq!(world.events(&run).await, before);
    }
}

#[tokio::test]
async fn a_retry_has_the_first_proposer_and_whoever_retries() {
    let (world, run, place) = World::with_button("retry").await;
    let answer = world.send(world.button("bob", &place, "retry").await.unwrap()).await;

    let mut new = world.record(&answer.headers["location"].rsplit('/').next().unwrap().parse().unwrap()).await;
    assert_eq!(Vec::from_iter(new.proposer.people().map(ToString::to_string)), ["bob", "ana"]);
    assert_eq!((&new.bundle, &new.repeats().unwrap().run), (&world.record(&run).await.bundle, &run));

    // Some identity providers number their users, as forges do.
    new.proposer.arn = format!("42@{ISSUER}");
    assert!(!new.is_from_forge());
}

#[tokio::test]
async fn a_retry_is_refused_as_the_api_refuses_the_same_proposal() {
    for case in ["destroy", "target", "only"] {
        let (world, run, place) = World::with_button("retry").await;
        let request = world.button("bob", &place, "retry").await.unwrap();
        let only = json!({ "repository": "github.com/acme/shop", "only": true });
        match case {
            "destroy" => _ = edit_run(&world.store, &run, |run| run.options.destroy = true).await,
            "target" => {
                _ = edit_run(&world.store, &run, |run| {
                    run.options.target = serde_json::from_value(json!(["a.b"])).unwrap()
                })
                .await
            }
            _ => world.change(DocumentKind::Workspace, workspace().as_str(), |spec| spec["pull_requests"] = only).await,
        }

        let mut proposal = world.proposal(2, workspace(), b"bundle");
        (proposal.options, proposal.derived_from) = (world.record(&run).await.options, Some(run));
        let (status, _) = world.ask("bob", "POST", "/v1/runs", Some(json!(proposal))).await;
        assert!(status >= 400 && world.send(request).await.status_code == status, "{case}");
    }
}

#[tokio::test]
async fn the_last_possible_approver_is_told_to_leave_the_retry_to_others() {
    let (mut world, run, place) = World::with_button("retry").await;
    world.allow("cleo", &["read"]).await;
    let session = world.sign_in("bob").await;

    assert!(world.button("bob", &place, "retry").await.is_none());
    assert!(world.page(&session, &place).await.contains("has to come from somebody other than bob"));

    world.enabled.actions = false;
    assert!(world.page(&session, &place).await.contains(&format!(">plangate propose --again {run}</code>")));
}
