//! The function `page`. Its code is in `functions/src/page`.

#[tokio::main(flavor = "current_thread")]
pub async fn main() -> Result<(), lambda_runtime::Error> {
    crate::page::serve().await
}
