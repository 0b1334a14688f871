//! Runs the cases of `vectors/`: V1 to V14 of the specification, and one for each rule of plangate. The cases with
//! custom rules need a rule engine and run in `shared/deciding/rego`.

use std::fs;

use plangate_conformance::CaseFiles;
use plangate_findings::FindingCode;
use plangate_policy_checks::NoRuleEngine;
use plangate_test_inputs::files::cases;

#[test]
fn every_vector_holds() {
    let mut names = Vec::new();
    for path in cases() {
        let name = path.file_name().unwrap().to_string_lossy().into_owned();
        if name.starts_with("own-rules-") {
            continue;
        }
        let read = |file: &str| path.join(file).exists().then(|| fs::read(path.join(file)).unwrap());
        let [document, policy, verdict, projection] =
            ["document.json", "policy.json", "verdict.json", "projection.json"].map(read);
        let files = CaseFiles {
            case: &read("case.json").unwrap(),
            document: document.as_deref(),
            policy: policy.as_deref(),
            verdict: verdict.as_deref(),
            projection: projection.as_deref(),
        };
        println!("{name}: {}", files.run(&NoRuleEngine).unwrap_or_else(|broken| panic!("{name}: {broken}")).title);
        names.push(name);
    }
    for number in 1..=14 {
        let prefix = format!("V{number:02}-");
        assert!(names.iter().any(|name| name.starts_with(&prefix)), "V{number} is missing");
    }
}

#[test]
fn every_reason_has_a_case_that_gives_it() {
    let cases: Vec<serde_json::Value> = cases()
        .iter()
        .map(|path| fs::read(path.join("case.json")).unwrap())
        .map(|bytes| serde_json::from_slice(&bytes).unwrap())
        .collect();
    // These follow from the history of a workspace, which the tests of the control plane have.
    for reason in FindingCode::ALL.iter().filter(|reason| {
        !reason.is_broken_condition()
            && !matches!(reason, FindingCode::Rollback | FindingCode::StoppedChange | FindingCode::MadeCurrent | FindingCode::OutputRemoved)
            && !matches!(reason, FindingCode::EngineChanged | FindingCode::LocksChanged | FindingCode::StateMayExist | FindingCode::RefreshSkipped)
            // A case has no price file.
            && **reason != FindingCode::CostExceeded
    }) {
        let gives = |case: &serde_json::Value| {
            case["expected"]["findings"]
                .as_array()
                .into_iter()
                .flatten()
                .any(|finding| finding["reason"] == reason.code())
        };
        assert!(cases.iter().any(gives), "no case gives `{}`", reason.code());
    }
}
