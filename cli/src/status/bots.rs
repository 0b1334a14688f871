//! The question to administrators about each bot whose principal does not say whether it writes on request.

use plangate_api::{Document, Release, WhoamiAnswer};
use plangate_records::settings::DocumentKind;
use plangate_records::settings::grant::Action;
use plangate_records::settings::principal::PrincipalSpec;
use serde::Deserialize as _;

use super::entries::Entry;
use crate::api::Api;
use crate::api::settings::all;

/// The first record format that can store the answer.
const FIRST_FORMAT: u32 = 8;

/// One entry for each unanswered bot, if the caller can answer.
pub(super) fn questions(api: &Api<'_>, me: &WhoamiAnswer) -> Vec<Entry> {
    let can_answer = me.first_administrator || me.grants.iter().any(|grant| grant.allows(Action::Administer, None));
    // An older control plane does not require the two approvers that the question speaks of.
    if !can_answer || api.release() <= Some(Release::V0_7) {
        return Vec::new();
    }

    // An unanswered bot is safe, so the status does not fail for the question.
    let principals = all(api, DocumentKind::Principal).unwrap_or_default();
    let needs_newer_format = me.old_record_format.is_some_and(|format| format < FIRST_FORMAT);
    principals.iter().filter_map(|principal| question(principal, needs_newer_format)).collect()
}

fn question(principal: &Document, needs_newer_format: bool) -> Option<Entry> {
    let bot = PrincipalSpec::deserialize(&principal.spec).ok().filter(PrincipalSpec::is_unanswered_bot)?;
    let first = if needs_newer_format { "upgrade the record format and " } else { "" };
    let (place, command) = match principal.source {
        Some(_) => (" in your configuration directory", None),
        None => ("", Some(format!("plangate principal edit {}", principal.id))),
    };
    let text = format!(
        "Can a person ask this bot to write a change, as with a coding agent? Its pull requests need two approvers \
         for now: to answer, {first}set `writes_on_request` to `true` or `false`{place}."
    );
    let raise_format = needs_newer_format.then(|| "plangate-install --raise-format".to_owned());
    let next = raise_format.into_iter().chain(command).collect();
    Some(Entry { name: bot.person.to_string(), state: "bot-unanswered", text, next, ..Entry::default() })
}
