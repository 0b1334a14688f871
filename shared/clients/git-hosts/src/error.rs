//! Why a call of a forge failed.

pub use plangate_http::CallError;

/// Why there is no client.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ClientError {
    /// The address is invalid, or a token would travel unprotected.
    #[error("`{0}` is not a valid URL: expected `https://HOST`, with a path if your GitHub or GitLab server has one")]
    Address(String),
    /// The repository cannot be one of this forge.
    #[error(
        "`{0}` is not a repository on this GitHub or GitLab server: expected a name such as `github.com/acme/infrastructure`"
    )]
    Repository(String),
}

/// Whether a call failed because the token or the GitHub App is missing, expired, revoked or lacks a permission, or because
/// the server's certificate is not trusted. An administrator has to act in each case.
pub fn is_credential_refused(error: &CallError) -> bool {
    matches!(
        error.code(),
        CallError::UNTRUSTED_CERTIFICATE
            | "http_401"
            | "no_token"
            | "no_permission"
            | "no_such_project_or_no_permission"
            | "app_key_refused"
            | "app_not_installed"
            | "app_lacks_permissions"
    )
}
