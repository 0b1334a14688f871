//! What a summary says of a run that comes from no pull request.

use plangate_findings::{Detail, Finding, FindingCode, FindingRecord};
use plangate_overview::{Waiting, facts};
use serde_json::json;

use crate::planned_run::PlannedRun;

#[test]
fn only_the_run_that_confirms_a_migrated_state_is_no_bypass() {
    for (makes_current, is_migrated, is_bypass) in [(true, true, false), (true, false, true), (false, true, true)] {
        let mut run = PlannedRun::from_resources("shop", &[]).run;
        let rules = json!({ "repository": "github.com/acme/shop" });
        run.pinned.as_mut().unwrap().spec.pull_requests = serde_json::from_value(rules).unwrap();
        run.provenance = serde_json::from_value(json!({ "makes_current": makes_current })).unwrap();
        let migrated = Finding::at(FindingCode::StateWrittenOutside, "state").with(Detail::UnknownStateOrigin);
        run.guardrails.as_mut().unwrap().findings.extend(is_migrated.then(|| FindingRecord::from(&migrated)));

        let facts = facts(&run, None, &Default::default(), Waiting::default());
        assert_eq!(facts.iter().any(|fact| fact.label == "unreviewed"), is_bypass, "{facts:?}");
    }
}
