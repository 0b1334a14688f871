//! Warnings about documents that are valid and will not work as written.

use plangate_api::Document;
use plangate_base::arn;
use plangate_records::settings::DocumentKind;
use plangate_records::settings::principal::PrincipalSpec;
use plangate_records::settings::workspace::WorkspaceSpec;

use crate::settings::configure::spec::parsed;

/// Warns of a workspace whose engine is not among `engines`, those in the runner's image: its runs will fail. The text is empty
/// if the gate does not know them.
pub fn engine_warning(document: &Document, engines: &str) -> Option<String> {
    let spec: WorkspaceSpec = parsed((document.kind == DocumentKind::Workspace).then_some(&document.spec))?;
    let engine = spec.engine.to_string();
    let missing = !engines.is_empty() && engines.split(',').all(|known| known.trim() != engine);
    let known = engines.split(',').map(str::trim).collect::<Vec<_>>().join(", ");
    missing.then(|| format!("the runner image does not include {engine}, so runs will fail; it includes {known}"))
}

/// Warns of a workspace that allows automatic approval and has a reviewer that never approves.
pub fn reviewer_warning(document: &Document) -> Option<String> {
    let spec: WorkspaceSpec = parsed((document.kind == DocumentKind::Workspace).then_some(&document.spec))?;
    let without_effect = spec.approves_automatically() && !spec.reviewer.can_approve();
    without_effect.then(|| {
        format!(
            "`automatic_approval` has no effect, because the reviewer `{}` never approves; set `reviewer`, for example to {{\"binding\": \"rules\"}}",
            spec.reviewer.name()
        )
    })
}

/// Warns of a principal with a role in another account than that of `administrator`, the ARN of the administrator role.
pub fn account_warning(document: &Document, administrator: &str) -> Option<String> {
    let spec: PrincipalSpec = parsed((document.kind == DocumentKind::Principal).then_some(&document.spec))?;
    let own = arn::account(administrator)?;
    let other = spec.iam.iter().find(|identity| identity.account.as_str() != own)?;
    Some(format!(
        "API Gateway rejects roles from the account {}; specify a role in the account {own} that the person can assume",
        other.account
    ))
}
