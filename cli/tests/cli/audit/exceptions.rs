//! The exceptions of a period, in the report and in the evidence.

use std::fs;

use plangate_base::digest::Digest;
use plangate_overview::{Finding, Severity};
use serde_json::{Value, json};

use super::export::{Export, WORKSPACE, person, resource, run_id, with};
use crate::gate::write;

const REASON: &str = "=1+1,\"<img src=x>\"";
const OCTOBER: [&str; 4] = ["--from", "2026-10-01", "--to", "2026-10-31"];
const NOVEMBER: [&str; 4] = ["--from", "2026-11-01", "--to", "2026-11-30"];

fn judgement_file(number: u8) -> String {
    format!("projections/{WORKSPACE}/{}.judgement.json", run_id(number))
}

impl Export {
    fn installed(settings: Value) -> Self {
        let mut export = Self::new();
        export.on("09-01").policy("default", json!({}));
        export.settings(settings);
        export
    }

    fn on(&mut self, day: &str) -> &mut Self {
        self.at = format!("2026-{day}T09:00:00Z");
        self
    }

    fn policy(&mut self, id: &str, more: Value) {
        let strict = json!({"schema": "plangate.policy.v1", "approvals": [{"people": 3}]});
        self.document("policy", id, with(strict, more), json!({}));
    }

    fn settings(&mut self, more: Value) {
        let examples: Value =
            serde_json::from_str(include_str!("../../../../docs/schemas/examples/workspace.v1.json")).unwrap();
        let strict = json!({"name": "shop", "policy": "default", "distinct_approver": true, "automatic_approval": false, "pull_requests": null, "beside": null});
        self.document("workspace", WORKSPACE, with(with(examples[0].clone(), strict), more), json!({}));
    }

    /// Records a run with one finding, and stores its judgement.
    fn judged(&mut self, number: u8, status: &str, severity: Severity, decision: Value, proposal: Value) {
        let mut finding = Finding::new(severity, "Port 22 of `<i>` opens");
        finding.reasons.push("access-widened".into());
        let judgement = json!({"effects": [finding]}).to_string();
        write(&self.file(""), &judgement_file(number), &judgement);
        self.shown = json!({
            "judgement": Digest::of(judgement.as_bytes()),
            "severities": with(json!({"critical": 0, "high": 0, "medium": 0, "low": 0}), json!({severity.code(): 1})),
            "findings": [{"severity": severity, "codes": finding.reasons, "addresses": ["a.one"]}],
        });
        self.decision = decision;
        self.run(number, status, &[resource("a.one", &["create"], None)], proposal);
    }

    fn ordinary(&mut self, number: u8) {
        self.judged(number, "applied", Severity::Medium, json!({}), json!({}));
    }

    /// Each exception as its kind and its run, or its control with days and runs.
    fn exceptions(&self, period: &[&str]) -> Value {
        let said = self.audit("report", &[period, &["--json"]].concat());
        assert_eq!(said.code, 0, "{said:?}");
        let day = |switch: &Value| switch["at"].as_str().map(|at| at[5..10].to_owned());
        let brief = |one: &Value| match one.get("control") {
            Some(control) => json!([control, day(&one["relaxed"]), day(&one["restored"]), one["runs"]]),
            None => json!([one["kind"], one.get("run").unwrap_or(&one["found_by"])]),
        };
        said.json()["exceptions"].as_array().unwrap().iter().map(brief).collect()
    }

    fn index(&self, period: &[&str]) -> String {
        let said = self.audit("evidence", &[period, &["--sample", "1", "--seed", "a"]].concat());
        assert_eq!(said.code, 0, "{said:?}");
        fs::read_to_string(self.file("index.html")).unwrap()
    }
}

/// October has one exception of each kind, and November has none.
fn two_months() -> Export {
    let mut export = Export::installed(json!({}));
    export.on("10-02").ordinary(0);
    export.on("10-03").judged(1, "applied", Severity::Critical, json!({"reason": REASON}), json!({}));
    export.on("10-10").settings(json!({"distinct_approver": false}));
    export.on("10-11").judged(2, "applied", Severity::Low, json!({"by": person("ana")}), json!({}));
    export.on("10-12").settings(json!({}));
    export.on("10-15").judged(3, "applied", Severity::Low, json!({}), json!({"urgent": "the shop is down"}));
    let drift =
        json!({"type": "resources-changed-outside", "run": run_id(3), "resources": ["aws_sqs_queue.jobs"], "total": 1});
    export.on("10-20").event(&format!("ws/{WORKSPACE}"), person("ana"), drift);

    export.on("11-02").ordinary(4);
    export.on("11-03").judged(5, "rejected", Severity::Critical, json!({"by": person("ana")}), json!({}));
    export.on("11-04").settings(json!({"name": "store", "plan_expiry_seconds": 600}));
    export.on("11-05").policy("default", json!({"approvals": [{"people": 4}]}));
    export
}

#[test]
fn a_month_has_exactly_its_exceptions_and_a_clean_one_has_none() {
    let expected = json!([
        ["accepted-findings", run_id(1)],
        ["self-approval", run_id(2)],
        ["urgent-run", run_id(3)],
        ["outside-change", run_id(3)],
        ["distinct-approver", "10-10", "10-12", [run_id(2)]],
    ]);
    for (period, expected) in [(OCTOBER, expected), (NOVEMBER, json!([]))] {
        let export = two_months();
        assert_eq!(export.exceptions(&period), expected);
        assert_eq!(
            export.index(&period).matches("<h3>").count(),
            expected.as_array().unwrap().len() + 1,
            "and the sampled run"
        );
    }
}

#[test]
fn a_relaxed_control_has_the_titles_of_its_runs() {
    let mut export = Export::installed(json!({}));
    export.on("10-10").settings(json!({"distinct_approver": false}));
    export.on("10-11").judged(1, "applied", Severity::Low, json!({}), json!({"purpose": {"message": "A test"}}));
    assert!(export.index(&OCTOBER).contains(&format!("{}: A test", run_id(1))));
}

#[test]
fn reasons_and_headlines_stay_text() {
    let export = two_months();
    let index = export.index(&OCTOBER);
    assert!(index.contains("Port 22 of") && index.contains("&#60;img src=x&#62;"), "{index}");
    assert!(!index.contains("<img") && !index.contains("<i>"));
    let csv = export.audit("report", &OCTOBER).out;
    for cells in [
        r#""'=1+1,""<img src=x>""","#,
        r#""1","0","critical: access-widened in a.one""#,
        r#""ana","","distinct-approver""#,
    ] {
        assert!(csv.contains(cells), "{cells}: {csv}");
    }
}

#[test]
fn a_changed_judgement_fails_even_with_a_matching_manifest() {
    let export = two_months();
    export.index(&OCTOBER);
    let [judgement, manifest] = [judgement_file(1).as_str(), "evidence.json"].map(|file| export.file(file));
    let old = fs::read_to_string(&judgement).unwrap();
    let new = old.replace("Port 22", "Port 80");
    let digest = |text: &str| Digest::of(text.as_bytes()).to_string();
    fs::write(&manifest, fs::read_to_string(&manifest).unwrap().replace(&digest(&old), &digest(&new))).unwrap();
    fs::write(judgement, new).unwrap();

    let said = export.audit("verify", &["--json"]);
    assert_eq!((said.code, &said.json()["findings"][0]["chain"]), (1, &json!(judgement_file(1))));
}

#[test]
fn the_severities_of_an_older_run_are_not_guessed() {
    let mut export = Export::installed(json!({}));
    export.on("10-02").run(1, "applied", &[], json!({}));
    assert_eq!(export.exceptions(&OCTOBER), json!([["not-recorded", run_id(1)]]));
    assert!(export.audit("report", &[]).out.contains(r#""not recorded","not recorded""#));
}

#[test]
fn a_control_that_was_never_on_is_an_exception_of_each_month() {
    let mut export = Export::installed(json!({"distinct_approver": false}));
    export.on("10-02").ordinary(1);
    export.on("11-02").ordinary(2);
    assert_eq!(export.exceptions(&NOVEMBER), json!([["distinct-approver", "09-01", null, [run_id(2)]]]));
}

#[test]
fn a_policy_is_relaxed_until_it_is_as_strict_as_before() {
    let mut export = Export::installed(json!({}));
    export.on("10-02").policy("lax", json!({"approvals": []}));
    export.on("10-03").settings(json!({"policy": "lax"}));
    export.on("10-04").policy("lax", json!({"approvals": [{"people": 2}]}));
    export.on("10-05").settings(json!({}));
    export.on("10-06").policy("lax", json!({"approvals": []}));
    export.on("10-07").policy("default", json!({"approvals": []}));
    export.policy("default", json!({}));
    assert_eq!(
        export.exceptions(&OCTOBER),
        json!([["policy.approvals", "10-03", "10-05", []], ["policy.approvals", "10-07", "10-07", []]])
    );
}

#[test]
fn rules_for_pull_requests_cannot_be_relaxed_by_a_detour() {
    let rules = |name, require: &[&str]| json!({"pull_requests": {"repository": format!("github.com/acme/{name}"), "require": require}});
    let mut export = Export::installed(rules("a", &["approved-review"]));
    export.on("10-02").settings(json!({}));
    export.on("10-03").settings(rules("b", &[]));
    assert_eq!(export.exceptions(&OCTOBER), json!([["pull_requests.require", "10-03", null, []]]));
}
