//! Compares the access rules with the results that AWS publishes for `CheckNoNewAccess` of IAM Access Analyzer.

use super::*;

fn passes(before: &Value, after: &Value) -> bool {
    let [before, after] = [before, after].map(|side| json!({ "policy": side.to_string() }));
    !judge(&plan([row("iam_policy", before, after)])).findings.concat().contains("access-widened")
}

/// The pages in the folders of a clone. Each has a reference policy, and then candidates under headings with their results.
fn pages(clone: &str) -> Vec<(String, String)> {
    let listed = std::process::Command::new("git").args(["-C", clone, "ls-files", "*/*.md"]).output().unwrap();
    let read = |name: &str| (name.to_owned(), std::fs::read_to_string(format!("{clone}/{name}")).unwrap());
    String::from_utf8(listed.stdout).unwrap().lines().map(read).collect()
}

#[test]
#[ignore = "needs a clone of AWS's samples: `make test-access-analyzer` runs it"]
fn nothing_passes_in_which_access_analyzer_finds_new_access() {
    let (mut wider, mut pairs, mut narrower, mut passed) = (0, 0, 0, 0);
    for (name, page) in pages(&std::env::var("POLICY_SAMPLES").unwrap()) {
        let policies = Vec::from_iter(page.split("#### ").filter_map(|section| {
            Some((section.lines().next()?, parsed(section.split_once("```json")?.1.split_once("```")?.0)))
        }));
        let labelled = |wanted: &'static str| {
            policies.iter().filter(move |(heading, _)| heading.contains(wanted)).map(|(_, policy)| policy)
        };
        let reference = labelled("Reference policy").next().unwrap();
        for candidate in labelled("FAIL") {
            wider += 1;
            // What exceeds the reference also exceeds every policy within it.
            for before in labelled("PASS").chain([reference]) {
                assert!(!passes(before, candidate), "{name}: {before} to {candidate}");
                pairs += 1;
            }
        }
        for candidate in labelled("PASS") {
            narrower += 1;
            passed += u32::from(passes(reference, candidate));
        }
    }
    assert_eq!((wider, pairs, narrower, passed), (115, 359, 92, 41));
}
