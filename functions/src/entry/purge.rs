//! The function `purge`. Its code is in `functions/src/purge`.

#[tokio::main(flavor = "current_thread")]
pub async fn main() -> Result<(), lambda_runtime::Error> {
    crate::purge::serve().await
}
