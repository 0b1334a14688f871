//! The function `console`. Its code is in `functions/src/console`.

#[tokio::main(flavor = "current_thread")]
pub async fn main() -> Result<(), lambda_runtime::Error> {
    crate::console::serve().await
}
