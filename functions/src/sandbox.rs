//! Every function in one program, because one is linked and loaded much faster than twenty. The laptop stack starts it with
//! the name of a function. On AWS each function is a program of its own, in `src/bin`.

use std::process::ExitCode;

use plangate_functions::entry;

fn main() -> Result<ExitCode, lambda_runtime::Error> {
    // The sandbox for custom Rego rules is this program too, started by `api`, `guard`, `review` and `test-reviewer` with an
    // argument of its own.
    if let Some(exit) = plangate_rego::serve() {
        return Ok(exit);
    }
    let name = std::env::args().nth(1);
    match name.as_deref() {
        Some("admit") => entry::admit::main(),
        Some("announce") => entry::announce::main(),
        Some("archive") => entry::archive::main(),
        Some("authorize") => entry::authorize::main(),
        Some("conclude") => entry::conclude::main(),
        Some("configure") => entry::configure::main(),
        Some("console") => entry::console::main(),
        Some("drift") => entry::drift::main(),
        Some("intake") => entry::intake::main(),
        Some("notify") => entry::notify::main(),
        Some("page") => entry::page::main(),
        Some("prepare") => entry::prepare::main(),
        Some("project") => entry::project::main(),
        Some("pull-requests") => entry::pull_requests::main(),
        Some("purge") => entry::purge::main(),
        Some("request-approval") => entry::request_approval::main(),
        Some("review-workspace") => entry::review_workspace::main(),
        Some("slack") => entry::slack::main(),
        Some("sweep") => entry::sweep::main(),
        Some("webhook") => entry::webhook::main(),
        Some("witness") => entry::witness::main(),
        Some("api") => return entry::api::main(),
        Some("guard") => return entry::guard::main(),
        Some("review") => return entry::review::main(),
        Some("test-reviewer") => return entry::test_reviewer::main(),
        _ => Err("usage: plangate-functions FUNCTION".into()),
    }?;
    Ok(ExitCode::SUCCESS)
}
