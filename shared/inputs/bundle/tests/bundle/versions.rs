//! Which engine versions fit a `required_version`.

use plangate_bundle::engine_fits;

use super::folder;
use super::modules::{engine, run_engine};

#[test]
fn constraints_allow_the_versions_that_the_engine_accepts() {
    let empty = folder(&[]);
    let answer = run_engine(empty.path(), empty.path(), &["version", "-json"]);
    let answer: serde_json::Value = serde_json::from_slice(&answer.stdout).unwrap();
    let version = answer["terraform_version"].as_str().unwrap();
    let minor: u32 = version.split('.').nth(1).unwrap().parse().unwrap();
    // From 1.12 on, OpenTofu reads constraints only in its own files.
    let name = if engine().1.program() == "tofu" { "main.tofu" } else { "main.tf" };
    let bounds = [
        version.to_owned(),
        "1".to_owned(),
        format!("1.{minor}"),
        format!("1.{}", minor - 1),
        format!("1.{}.0", minor - 1),
    ];
    for operator in ["", "!= ", "<", "<= ", "> ", ">= 0.13, >=", "~> "] {
        for bound in &bounds {
            let required = format!("{operator}{bound}");
            let top = folder(&[(name, &format!("terraform {{ required_version = \"{required}\" }}"))]);
            let is_accepted = run_engine(top.path(), top.path(), &["get"]).status.success();
            assert_eq!(engine_fits(version, &required), is_accepted, "{version} and {required}");
        }
    }
    assert!(!engine_fits("1.8.5", ""), "plangate runs no such engine");
}
