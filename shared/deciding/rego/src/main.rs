//! The evaluator as a program of its own, for tests. The `guard` function and the command line start themselves
//! instead.

use std::process::ExitCode;

fn main() -> ExitCode {
    plangate_rego::serve().unwrap_or(ExitCode::FAILURE)
}
