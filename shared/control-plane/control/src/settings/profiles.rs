//! Workspaces that are made from a profile.

use plangate_api::ErrorCode;
use plangate_base::ids::WorkspaceId;
use plangate_records::settings::profile::{ProfileSpec, ProfileUse};
use plangate_records::settings::{DocumentKind, SpecError};
use serde_json::Value;

use crate::documents::{StoredDocument, parse_spec};
use crate::error::{Error, Refusal};
use crate::ports::store::{Store, Write};
use crate::settings::defaults;
use crate::settings::document_write::Content;
use crate::table::keys::config_key;
use crate::table::rows;

/// The whole spec of a document.
pub(crate) struct Expanded {
    /// The spec.
    pub(crate) spec: Value,
    /// What it was made from, if it has a profile.
    pub(crate) profile: Option<ProfileUse>,
    /// The condition that the profile has not changed, or why there can be no such workspace. Only callers who may write the document may see
    /// this.
    pub(crate) unchanged: Result<Option<Write>, Refusal>,
}

/// Adds the fixed fields of its profile, and then the defaults, to the spec of the workspace `id`. Other specs stay as they are.
pub(crate) async fn expand(
    store: &dyn Store,
    kind: DocumentKind,
    id: &str,
    content: &Content,
) -> Result<Expanded, Error> {
    let as_written = |profile, unchanged| Expanded { spec: content.spec.clone(), profile, unchanged };
    let invalid = |error: SpecError| Refusal::new(ErrorCode::InvalidDocument, error.to_string());
    // An invalid id is refused later, for every workspace.
    let (DocumentKind::Workspace, Ok(id)) = (kind, id.parse::<WorkspaceId>()) else {
        return Ok(as_written(None, Ok(None)));
    };
    let before = store.get(&config_key(DocumentKind::Workspace, id.as_str())).await?;
    let before: Option<StoredDocument> = before.as_ref().map(rows::read).transpose()?;
    let made = match ProfileUse::in_spec(&content.spec) {
        Ok(Some(made)) => made,
        Ok(None) => return Ok(without_profile(&id, content, before)),
        Err(error) => return Ok(as_written(None, Err(invalid(error)))),
    };
    let key = config_key(DocumentKind::Profile, made.profile.as_str());
    let Some(item) = store.get(&key).await? else {
        let missing = Refusal::new(ErrorCode::MissingReference, format!("there is no profile `{}`", made.profile));
        return Ok(as_written(Some(made), Err(missing)));
    };
    let profile: ProfileSpec = parse_spec("a profile", rows::read::<StoredDocument>(&item)?.spec)?;
    match profile.workspace(&id, &made.set) {
        Ok(mut spec) => {
            defaults::fill_in(&mut spec, before.as_ref().map(|before| &before.spec), Some(&profile));
            Ok(Expanded { spec, profile: Some(made), unchanged: Ok(Some(Write::Check(key, item.version))) })
        }
        Err(error) => Ok(as_written(Some(made), Err(invalid(error)))),
    }
}

/// A spec that names no profile. A workspace that has one leaves it only with `profile: null`, so that nobody who writes back a whole spec does
/// this by accident.
fn without_profile(id: &WorkspaceId, content: &Content, before: Option<StoredDocument>) -> Expanded {
    let mut spec = content.spec.clone();
    let leaves = spec.as_object_mut().is_some_and(|fields| fields.remove("profile").is_some());
    defaults::fill_in(&mut spec, before.as_ref().map(|before| &before.spec), None);
    let before = before.filter(|before| !leaves && !before.retired);
    let Some((before, made)) = before.and_then(|before| Some((before.spec, before.profile?))) else {
        return Expanded { spec, profile: None, unchanged: Ok(None) };
    };
    let message = format!(
        "`{id}` uses the profile `{0}`: specify `profile: {0}` with only the fields that the workspace sets itself, \
         or `profile: null` to stop using the profile",
        made.profile
    );
    let unchanged = if before == spec { Ok(None) } else { Err(Refusal::new(ErrorCode::InvalidDocument, message)) };
    Expanded { spec, profile: Some(made), unchanged }
}
