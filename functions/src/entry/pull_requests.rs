//! The function `pull-requests`. Its code is in `functions/src/pull_requests`.

#[tokio::main(flavor = "current_thread")]
pub async fn main() -> Result<(), lambda_runtime::Error> {
    crate::pull_requests::serve().await
}
