//! Downloads objects from S3 with the person's own credentials.

use std::collections::HashMap;

use aws_sdk_s3::operation::get_object::builders::GetObjectFluentBuilder;

use crate::error::CliError;

/// Downloads an object of `bucket`. One with more than `limit` bytes is invalid, and its first bytes are enough to detect that.
pub(crate) async fn get(request: GetObjectFluentBuilder, bucket: &str, limit: u64) -> Result<String, CliError> {
    get_with_metadata(request, bucket, limit).await.map(|(text, _)| text)
}

/// As [`get`], with what the writer has stored about the object.
pub(crate) async fn get_with_metadata(
    request: GetObjectFluentBuilder,
    bucket: &str,
    limit: u64,
) -> Result<(String, HashMap<String, String>), CliError> {
    let mut answer = request.bucket(bucket).send().await.map_err(|error| CliError::store(bucket, &error))?;
    let mut bytes = Vec::new();
    while let Some(piece) = answer.body.next().await {
        let cut_off = |_| CliError::unusable_response(bucket, "the response was truncated");
        bytes.extend_from_slice(&piece.map_err(cut_off)?);
        if bytes.len() as u64 > limit {
            break;
        }
    }
    Ok((String::from_utf8_lossy(&bytes).into_owned(), answer.metadata.unwrap_or_default()))
}
