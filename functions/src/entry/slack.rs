//! The function `slack`. Its code is in `functions/src/slack`.

#[tokio::main(flavor = "current_thread")]
pub async fn main() -> Result<(), lambda_runtime::Error> {
    crate::slack::serve().await
}
