//! The buttons for canceling, interrupting, retrying and dismissing.

use plangate_control::ports::objects::Objects as _;
use plangate_control::presses::Press;
use plangate_records::audit::Chain;
use plangate_records::protocol::keys::{claim_key, interruption_key};

use super::*;
use crate::console::press::press_id;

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

    pub(super) async fn runner_claims(&self, run: &RunId) {
        let claim = json!({ "schema": "plangate.claim.v1", "run": run, "workspace": workspace(), "holder": "runner", "fence": 1,
                            "at": "2026-11-30T05:00:00Z" });
        self.objects.put_new(&claim_key(&workspace(), run, 1), claim.to_string().into_bytes()).await.unwrap();
    }

    /// Sends a form, and returns the run that it leads to.
    pub(super) async fn press(&self, request: Request) -> Run {
        let answer = self.send(request).await;
        assert_eq!(answer.status_code, 303, "{}", content(&answer));
        self.record(&answer.headers["location"].rsplit('/').next().unwrap().parse().unwrap()).await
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
            world.runner_claims(&run).await;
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

        // Carrying the action out again would now be refused.
        edit_run(&world.store, &run, |run| run.status = Status::Applied).await;
        assert_eq!(world.send(request).await.headers.get("location"), answer.headers.get("location"), "{name}");
        assert_eq!(world.events(&run).await, after);
    }
}

/// Claims the press of `request`, as a request does that has not finished yet.
async fn begin_press(world: &World, request: &Request) -> Press {
    let token = request.form.as_ref().unwrap().strip_prefix("act=").unwrap().rsplit_once('.').unwrap().0;
    let id = press_id(&Digest::of(token.as_bytes()), &["a good reason"]);
    let press = Press { id, attempt: Digest::of(b"first"), at: world.now() };
    press.claim(&world.store).await.unwrap();
    press
}

#[tokio::test]
async fn a_second_press_waits_for_the_result_of_the_first() {
    let (world, run, place) = World::with_button("retry").await;
    let request = world.button("bob", &place, "retry").await.unwrap();
    let first = begin_press(&world, &request).await;
    let before = world.events(&run).await;

    let finish = first.finish(&world.store, Some(Ok("/runs/first".to_owned())));
    let (answer, finished) = futures_util::future::join(Box::pin(world.send(request)), finish).await;
    finished.unwrap();
    assert_eq!(answer.headers["location"], format!("{ORIGIN}/runs/first"));
    assert_eq!(world.events(&run).await, before);
}

#[tokio::test]
async fn a_press_that_has_crashed_or_met_an_outage_can_be_repeated() {
    for has_crashed in [true, false] {
        let (world, run, place) = World::with_button("retry").await;
        let request = world.button("bob", &place, "retry").await.unwrap();
        let first = begin_press(&world, &request).await;
        if has_crashed {
            world.wait(60);
        } else {
            first.finish(&world.store, None).await.unwrap();
        }
        assert_eq!(world.press(request).await.derived_from, Some(run));
    }
}

#[tokio::test]
async fn a_refused_form_works_with_a_corrected_reason() {
    let (world, _, place) = World::with_button("dismiss").await;
    let request = world.button("bob", &place, "dismiss").await.unwrap();
    let form = request.form.as_ref().map(|form| form.replace("a+good+reason", "+"));
    for _ in 0..2 {
        assert_eq!(world.send(Request { form: form.clone(), ..request.clone() }).await.status_code, 400);
    }
    assert_eq!(world.send(request).await.status_code, 303);
}

#[tokio::test]
async fn a_retry_from_another_page_leads_to_the_open_one() {
    let (world, _, place) = World::with_button("retry").await;
    let mut forms = Vec::new();
    for role in ["ana", "bob", "ana"] {
        forms.push(world.button(role, &place, "retry").await.unwrap());
    }

    let first = world.press(forms.remove(0)).await.id;
    assert_eq!(world.press(forms.remove(0)).await.id, first);
    edit_run(&world.store, &first, |run| fail(run, "plan-errored")).await;
    assert_ne!(world.press(forms.remove(0)).await.id, first);
}

#[tokio::test]
async fn a_retry_that_would_be_refused_is_not_offered() {
    let (world, run, place) = World::with_button("retry").await;
    edit_run(&world.store, &run, |run| run.options.destroy = true).await;
    assert!(world.button("bob", &place, "retry").await.is_none());

    world.allow("bob", &["read", "propose", "approve", "destroy"]).await;
    assert!(world.button("bob", &place, "retry").await.is_some());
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
