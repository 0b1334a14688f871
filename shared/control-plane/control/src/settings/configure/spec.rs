//! What the spec of a document says, and all checks of it that need no other document.

use plangate_api::ErrorCode;
use plangate_base::ids::{DocumentId, WorkspaceId};
use plangate_base::untrusted;
use plangate_policy::{Policy, never_applies, useless_address, useless_patterns};
use plangate_records::settings::grant::GrantSpec;
use plangate_records::settings::group::GroupSpec;
use plangate_records::settings::history::refuse_retired;
use plangate_records::settings::principal::PrincipalSpec;
use plangate_records::settings::profile::{ProfileSpec, ProfileUse};
use plangate_records::settings::workspace::{DEFAULT_PLAN_EXPIRY, WorkspaceSpec};
use plangate_records::settings::{DocumentKind, SPEC_LIMIT, SpecError, plain};
use serde::de::DeserializeOwned;
use serde_json::Value;

use crate::documents::StoredDocument;
use crate::error::{Error, Refusal};
use crate::table::rows;

/// A document's spec after all checks that need no other document.
#[derive(Debug, Clone)]
pub(super) enum Spec {
    Workspace(Box<WorkspaceSpec>),
    Policy(Box<Policy>),
    Grant(GrantSpec),
    Principal(PrincipalSpec),
    Group,
    Profile(Box<ProfileSpec>),
}

/// Makes all checks of a document that need no other document.
pub(super) fn checked(document: &StoredDocument) -> Result<Spec, Error> {
    let StoredDocument { kind, id, namespace, owner, spec, .. } = document;
    let refuse = |message: String| Error::from(Refusal::new(ErrorCode::InvalidDocument, message));
    let field = |error: SpecError| refuse(error.to_string());
    for (name, text) in [("namespace", namespace), ("owner", owner)] {
        if !plain(text, 128) {
            return Err(refuse(format!("`{name}` must have 1 to 128 characters, without control characters")));
        }
    }
    let bytes = rows::write("a document", spec)?;
    let spec = match kind {
        DocumentKind::Workspace => {
            let id: WorkspaceId = id.parse().map_err(|error| refuse(format!("{error}")))?;
            refuse_retired(spec).map_err(field)?;
            let spec: WorkspaceSpec = parse("workspace's spec", &bytes)?;
            spec.validate(&id).map_err(field)?;
            Spec::Workspace(Box::new(spec))
        }
        DocumentKind::Policy => {
            let policy = Policy::parse_untrusted(bytes.as_bytes()).map_err(|error| refuse(error.to_string()))?;
            if let Some(pattern) = useless_patterns(&policy).first() {
                return Err(refuse(pattern.to_string()));
            }
            if let Some(problem) = never_applies(&policy).or_else(|| useless_address(&policy)) {
                return Err(refuse(problem));
            }
            Spec::Policy(Box::new(policy))
        }
        DocumentKind::Grant => {
            let spec: GrantSpec = parse("grant's spec", &bytes)?;
            spec.validate().map_err(field)?;
            Spec::Grant(spec)
        }
        DocumentKind::Principal => {
            let spec: PrincipalSpec = parse("principal's spec", &bytes)?;
            spec.validate().map_err(field)?;
            Spec::Principal(spec)
        }
        DocumentKind::Group => {
            let spec: GroupSpec = parse("group's spec", &bytes)?;
            spec.validate().map_err(field)?;
            Spec::Group
        }
        DocumentKind::Profile => {
            spec.get("workspace").map_or(Ok(()), refuse_retired).map_err(field)?;
            let spec: ProfileSpec = parse("profile's spec", &bytes)?;
            spec.validate().map_err(field)?;
            Spec::Profile(Box::new(spec))
        }
    };
    if *kind != DocumentKind::Workspace {
        id.parse::<DocumentId>().map_err(|error| refuse(format!("{error}")))?;
    }
    Ok(spec)
}

fn parse<T: DeserializeOwned>(what: &'static str, bytes: &str) -> Result<T, Error> {
    untrusted::parse(what, bytes.as_bytes(), SPEC_LIMIT)
        .map_err(|error| Refusal::new(ErrorCode::InvalidDocument, error.to_string()).into())
}

/// The spec as it was stored before, if it still follows its schema.
pub(super) fn parsed<T: DeserializeOwned>(before: Option<&Value>) -> Option<T> {
    before.cloned().and_then(|spec| serde_json::from_value(spec).ok())
}

/// Checks that a workspace, or a profile, does not ask for a longer plan expiry than `longest` seconds, the limit of this installation
/// (`R13`). Workspaces of a profile cannot set it.
///
/// # Errors
/// `invalid-document`. A spec that cannot be parsed passes, because `put` refuses it with a better message.
pub fn check_plan_expiry(kind: DocumentKind, spec: &Value, longest: u32) -> Result<(), Error> {
    let fields = match kind {
        DocumentKind::Workspace => Some(spec).filter(|spec| !matches!(ProfileUse::in_spec(spec), Ok(Some(_)))),
        DocumentKind::Profile => spec.get("workspace"),
        _ => None,
    };
    let default = Some(u64::from(DEFAULT_PLAN_EXPIRY));
    let expiry = fields.map(|fields| fields.get("plan_expiry_seconds").map_or(default, Value::as_u64));
    match expiry.flatten() {
        Some(expiry) if expiry > u64::from(longest) => {
            let message =
                format!("`plan_expiry_seconds` must be between 60 and {longest}, the limit of this installation");
            Err(Refusal::new(ErrorCode::InvalidDocument, message).into())
        }
        _ => Ok(()),
    }
}
