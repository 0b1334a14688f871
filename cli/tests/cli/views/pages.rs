//! `--html`: the page of a plan document and of a run.

use plangate_api::{ErrorCode, RunAnswer};
use plangate_records::run::lifecycle::Status;

use crate::gate::{Gate, folder, ok, refuse, run, write};
use crate::offline::document;
use crate::runs::{answer, projection, run_id};

#[test]
fn a_plan_document_becomes_a_page_without_its_secrets() {
    let folder = folder();
    write(folder.path(), "plan.json", &document());
    let (plan, page) = (folder.path().join("plan.json"), folder.path().join("page.html"));
    let (plan, page) = (plan.to_str().unwrap(), page.to_str().unwrap());
    let said = run(None, &["project", plan, "--html", page], &[]);
    assert_eq!((said.code, said.out.as_str()), (0, ""), "{said:?}");
    assert_eq!(said.err, format!("{page} contains the change: Plan: 0 to add, 1 to change, 0 to destroy.\n"));
    let html = std::fs::read_to_string(page).unwrap();
    assert!(html.contains("<h1>plan.json</h1>") && html.contains("terraform_data.db"), "{html}");
    assert!(!html.contains("hunter2"), "{html}");

    let said = run(None, &["project", plan, "--html", "-"], &[]);
    assert_eq!((said.code, said.out, said.err), (0, html, String::new()));
    // A part would look like the whole.
    let said = run(None, &["project", plan, "--html", page, "--only", "destroy"], &[]);
    assert_eq!(said.code, 2, "{said:?}");
    let said = run(None, &["project", plan, "--html", "/nowhere/page.html"], &[]);
    assert!(said.code != 0 && said.err.contains("cannot write `/nowhere/page.html`"), "{said:?}");
}

#[test]
fn a_run_becomes_a_page_as_soon_as_it_is_planned() {
    let gate = Gate::answering(|request, _| {
        if request.target.contains("/projection") { ok(&projection()) } else { ok(&answer(Status::AwaitingApproval)) }
    });
    let said = gate.run(&["show", run_id().as_str(), "--html", "-"]);
    assert_eq!(said.code, 0, "{said:?}");
    assert!(
        said.out.contains(r#"<span class="waits">awaiting approval"#) && said.out.contains("terraform_data.greeting"),
        "{said:?}"
    );

    let gate = Gate::answering(|request, _| {
        if request.target.contains("/projection") {
            refuse(ErrorCode::NotThereYet, "the run is `planning` and has no projection")
        } else {
            ok(&answer(Status::Planning))
        }
    });
    let said = gate.run(&["show", run_id().as_str(), "--html", "-"]);
    assert!(said.code != 0 && said.out.is_empty() && said.err.contains("has no projection"), "{said:?}");
}

#[test]
fn a_comment_links_to_the_page() {
    let comment = |page: &'static str| {
        let gate = Gate::answering(move |request, _| {
            let mut answer: RunAnswer = answer(Status::AwaitingApproval);
            answer.run.page = Some(page.to_owned());
            if request.target.contains("/projection") { ok(&projection()) } else { ok(&answer) }
        });
        gate.run(&["show", run_id().as_str(), "--markdown"]).out
    };
    let page = "https://gate.example/page/run-1?signature=a_b-C";
    assert!(comment(page).contains(&format!("- Page: [the whole change]({page})\n")), "{}", comment(page));
    let text = comment("https://gate.example/)![](https://other.example/picture");
    assert!(!text.contains("other.example"), "{text}");
}
