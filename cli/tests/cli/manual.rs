//! `plangate docs`, and the line that leads from a message to it.

use plangate_records::run::lifecycle::Status;

use crate::gate::{Gate, ok, refuse, run};
use crate::runs::{answer, projection, run_id};

#[test]
fn a_page_is_found_by_its_path_or_its_name_and_the_index_by_none() {
    let page = run(None, &["docs", "docs/guides/approving.md"], &[]);
    assert_eq!((page.code, page.out.starts_with("# Approve a run"), page.err.as_str()), (0, true, ""), "{page:?}");
    for name in ["approving", "guides/approving.md", "docs/guides/approving.html", "(docs/guides/approving.md)."] {
        assert_eq!(run(None, &["docs", name], &[]).out, page.out, "{name}");
    }
    assert!(run(None, &["docs"], &[]).out.contains("](docs/guides/approving.md)"));
    let json: serde_json::Value = serde_json::from_str(&run(None, &["docs", "approving", "--json"], &[]).out).unwrap();
    assert_eq!(json, serde_json::json!({"page": "docs/guides/approving.md", "text": page.out}));
}

#[test]
fn a_page_is_found_by_its_title_in_the_index_or_its_heading() {
    let page = |name: &str| run(None, &["docs", name, "--json"], &[]).json()["page"].take();
    for (name, path) in [
        ("secrets", "docs/guides/masking.md"),
        ("Auto-approval", "docs/guides/reviewer.md"),
        ("aws access", "docs/guides/permissions.md"),
        ("Keep secrets out of plans and logs", "docs/guides/masking.md"),
        ("changelog", "CHANGELOG.md"),
        ("spacelift", "docs/guides/comparison.md"),
        ("second", "docs/guides/second-administrator.md"),
    ] {
        assert_eq!(page(name), path);
    }
    assert_eq!(page("and"), serde_json::Value::Null, "several titles have this word");
    assert_eq!(run(None, &["docs", "Read", "a", "review", "--json"], &[]).json()["page"], "docs/guides/findings.md");
}

#[test]
fn an_unknown_section_gives_the_whole_page_and_an_unknown_page_an_error() {
    let said = run(None, &["docs", "approving#nothing"], &[]);
    assert!(
        said.code == 0 && said.out.starts_with("# Approve a run") && said.err.contains("no section `nothing`"),
        "{said:?}"
    );
    for name in ["nothing", "docs/../local/README.md", ""] {
        let said = run(None, &["docs", name], &[]);
        assert_eq!((said.code, said.err.contains("`plangate docs` lists the pages")), (2, true), "{said:?}");
    }
}

#[test]
fn a_message_that_cites_a_page_is_followed_by_the_command_that_prints_it() {
    let reason = plangate_api::ErrorCode::NotPermitted;
    let citing = Gate::answering(move |_, _| refuse(reason, "no (docs/operate/settings.md#settings)"));
    for (arguments, heading) in [(&["whoami"][..], "Settings"), (&["untaint", "a.b"], "Keep a tainted resource")] {
        let said = citing.run(arguments);
        let cited = said.err.lines().find_map(|line| line.strip_prefix("to read the page: plangate docs "));
        let section = run(None, &["docs", cited.unwrap()], &[]).out;
        assert!(section.lines().next().unwrap().ends_with(&format!("## {heading}")), "{section}");
    }
    let silent = Gate::answering(move |_, _| refuse(reason, "no"));
    assert!(!silent.run(&["whoami"]).err.contains("plangate docs"));
    assert_eq!(run(None, &["schema", "workspace"], &[]).err, "", "a document for a program is no message");
}

#[test]
fn so_is_the_failure_of_a_run_in_the_log_of_a_job() {
    let gate = Gate::answering(|request, _| {
        if request.target.ends_with("/projection") {
            return ok(&projection());
        }
        let mut failed = serde_json::to_value(answer(Status::Failed)).unwrap();
        failed["run"]["failure"]["detail"] = "no state (docs/guides/workspaces.md)".into();
        ok(&failed)
    });
    let said = gate.run(&["watch", run_id().as_str()]);
    assert!(said.err.ends_with("to read the page: plangate docs docs/guides/workspaces.md\n"), "{said:?}");
}
