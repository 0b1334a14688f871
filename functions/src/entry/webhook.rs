//! The function `webhook`. Its code is in `functions/src/webhook`.

#[tokio::main(flavor = "current_thread")]
pub async fn main() -> Result<(), lambda_runtime::Error> {
    crate::webhook::serve().await
}
