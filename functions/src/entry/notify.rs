//! The function `notify`. Its code is in `functions/src/notify`.

#[tokio::main(flavor = "current_thread")]
pub async fn main() -> Result<(), lambda_runtime::Error> {
    crate::notify::serve().await
}
