//! The function `api`. Its code is in `functions/src/api`.

use std::process::ExitCode;

use crate::runtime::run_with_rules;

pub fn main() -> Result<ExitCode, lambda_runtime::Error> {
    run_with_rules(start)
}

#[tokio::main(flavor = "current_thread")]
async fn start() -> Result<(), lambda_runtime::Error> {
    crate::api::serve().await
}
