//! `plangate people link`: adds the single sign-on account behind a sign-in code to a person's principal.

use http::Method;
use plangate_api::{Document, DocumentAnswer, DocumentPut, SignInCodeRequest, SignedInUser};
use plangate_base::ids::Person;
use plangate_records::settings::DocumentKind;
use plangate_records::settings::principal::OidcMatch;
use serde_json::{Value, json};

use super::remove::names;
use crate::api::settings::all;
use crate::api::{Api, RetryPolicy, random_ids};
use crate::error::CliError;
use crate::exit::Exit;
use crate::format::inert;
use crate::output::console::Console;
use crate::settings::document_write::report;

/// Shows who is behind the code, asks, and writes the principal like any other change of it.
///
/// # Errors
/// The person is unknown, the code is not valid, or the API refuses.
pub(crate) fn link(
    api: &Api<'_>,
    console: &Console,
    code: String,
    person: &Person,
    yes: bool,
) -> Result<Exit, CliError> {
    // The code works once, so everything else is checked first.
    if !yes && !console.can_ask() {
        return Err(CliError::Usage("confirm the link with --yes".to_owned()));
    }
    let principals = all(api, DocumentKind::Principal)?;
    require_person(api, &principals, person)?;

    let request = SignInCodeRequest { code, request_id: random_ids::request_id()? };
    let user: SignedInUser = api.send(&Method::POST, &["v1", "sign-in-codes"], &request, RetryPolicy::Idempotent)?;
    describe(console, &user);
    if !yes && !console.ask(&format!("Did `{person}` send you this code? This account will act as `{person}`."))? {
        console.note("nothing was linked, and the code is used up");
        return Ok(Exit::Canceled);
    }

    let (id, put) = principal_with(&principals, person, &user.identity)?;
    let answer: DocumentAnswer = api.send(&Method::PUT, &["v1", "principals", &id], &put, RetryPolicy::Idempotent)?;
    report(console, &answer, "has the account now")
}

/// Refuses a mistyped name, a removed person and a bot.
fn require_person(api: &Api<'_>, principals: &[Document], person: &Person) -> Result<(), CliError> {
    let own: Vec<&Document> = principals.iter().filter(|one| names(&one.spec, person)).collect();
    if own.iter().any(|one| one.spec.get("bot") == Some(&Value::Bool(true))) {
        return Err(CliError::Usage(format!("`{person}` is a bot, and only people can sign in to the console")));
    }

    let is_named_in = |kind| all(api, kind).map(|documents| documents.iter().any(|one| names(&one.spec, person)));
    if own.is_empty() && !is_named_in(DocumentKind::Grant)? && !is_named_in(DocumentKind::Group)? {
        return Err(CliError::Usage(format!(
            "no principal, grant or group that you can read mentions `{person}`: first add the person under `people` in \
             `deploy.json`, and run `plangate-install`. Linking requires the `administer` permission on all workspaces"
        )));
    }
    Ok(())
}

fn describe(console: &Console, user: &SignedInUser) {
    console.note(&format!("issuer   {}", inert(&user.identity.issuer)));
    console.note(&format!("subject  {}", inert(&user.identity.subject)));
    if let Some(email) = &user.email {
        console.note(&format!("email    {} (verified by the issuer)", inert(email)));
    }
    if let Some(name) = &user.name {
        console.note(&format!("name     {} (the user may have chosen it)", inert(name)));
    }
}

/// The id and the new content of the person's principal. One that a directory manages stays, and the person gets another.
fn principal_with(
    principals: &[Document],
    person: &Person,
    identity: &OidcMatch,
) -> Result<(String, DocumentPut), CliError> {
    let is_editable = |one: &&Document| one.source.as_ref().is_none_or(|source| source.is_default());
    let own = principals.iter().filter(|one| names(&one.spec, person)).filter(is_editable);
    // The installer deletes the principal with the person's name when the person leaves.
    let existing = own.min_by_key(|one| one.id != person.as_str());

    let mut spec = existing.map_or_else(|| json!({ "person": person }), |one| one.spec.clone());
    let mut accounts = spec.get("oidc").and_then(Value::as_array).cloned().unwrap_or_default();
    if !accounts.contains(&json!(identity)) {
        accounts.push(json!(identity));
    }
    if let Some(fields) = spec.as_object_mut() {
        fields.insert("oidc".to_owned(), accounts.into());
    }

    let put = DocumentPut {
        etag: existing.map(|one| one.etag.clone()),
        request_id: random_ids::request_id()?,
        validate_only: false,
        namespace: existing.map_or("platform", |one| &one.namespace).to_owned(),
        owner: existing.map_or("platform", |one| &one.owner).to_owned(),
        spec,
    };
    Ok((existing.map_or_else(|| free_id(principals, person), |one| one.id.clone()), put))
}

fn free_id(principals: &[Document], person: &Person) -> String {
    let plain = person.as_str().replace(['.', '_', '@'], "-");
    if principals.iter().any(|one| one.id == plain) { format!("{plain:.60}-sso") } else { plain }
}
