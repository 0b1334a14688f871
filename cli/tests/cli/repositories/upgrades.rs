//! A job during an upgrade of the installation.

use plangate_base::ids::RunId;
use plangate_base::types::Kind;
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use serde_json::json;

use super::{answer, id_of, plan, pull_request, shop, widen};
use crate::gate::{Gate, ok};
use crate::runs::{now, run};
use crate::upgrades::{ended_by_upgrade, upgrading};

#[test]
fn a_job_waits_and_has_the_result_of_the_fresh_plan() {
    let repository = shop();
    let job = pull_request(&repository, widen);
    let [old, fresh] = [1, 9].map(|number| RunId::new(now(), [number; 10]));
    let preview = |id: &RunId, status| Run {
        id: id.clone(),
        workspace: id_of("production"),
        kind: Kind::PlanOnly,
        ..run(status)
    };
    let ended = ended_by_upgrade(preview(&old, Status::Planning), &fresh);

    for (last, code) in [(Status::Planned, 0), (Status::Failed, 4)] {
        let mut later = vec![preview(&fresh, last), preview(&fresh, Status::Proposed)];
        let (ended, fresh_path) = (ended.clone(), format!("/v1/runs/{fresh}"));
        let mut refusals = 3;
        let gate = Gate::answering(move |request, _| match request.path() {
            path if path.starts_with("/v1/runs/") && refusals > 0 => {
                refusals -= 1;
                upgrading()
            }
            path if path.ends_with(ended.id.as_str()) => ok(&json!({ "run": ended })),
            path if path == fresh_path => ok(&json!({ "run": later.pop().unwrap() })),
            _ => answer(request, Some(true)),
        });

        let said = plan(&gate, &repository, &["--json"], &job.variables());
        let production = said.json()["workspaces"][0].take();
        assert_eq!((said.code, &production["run"], &production["status"]), (code, &json!(fresh), &json!(last)));
        assert!(said.err.contains("being upgraded"), "{said:?}");
        assert_eq!(gate.seen_at("POST", "/v1/runs").len(), 2, "one for each workspace");
    }
}
