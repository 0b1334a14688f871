//! The question to administrators about each bot whose principal does not say whether it writes on request.

use plangate_api::{Document, WhoamiAnswer};
use plangate_records::settings::DocumentKind;
use plangate_records::settings::grant::Action;
use plangate_records::settings::principal::PrincipalSpec;
use serde::Deserialize as _;

use super::entries::Entry;
use crate::api::Api;
use crate::api::settings::all;

/// One entry for each unanswered bot, if the caller can answer.
pub(super) fn questions(api: &Api<'_>, me: &WhoamiAnswer) -> Vec<Entry> {
    let can_answer = me.first_administrator || me.grants.iter().any(|grant| grant.allows(Action::Administer, None));
    if !can_answer {
        return Vec::new();
    }

    // An unanswered bot is safe, so the status does not fail for the question.
    let principals = all(api, DocumentKind::Principal).unwrap_or_default();
    principals.iter().filter_map(question).collect()
}

fn question(principal: &Document) -> Option<Entry> {
    let bot = PrincipalSpec::deserialize(&principal.spec).ok().filter(PrincipalSpec::is_unanswered_bot)?;
    let (place, command) = match principal.source {
        Some(_) => (" in your configuration directory", None),
        None => ("", Some(format!("plangate principal edit {}", principal.id))),
    };
    let text = format!(
        "Can a person ask this bot to write a change, as with a coding agent? Its pull requests need two approvers \
         for now: to answer, set `writes_on_request` to `true` or `false`{place}."
    );
    let next = command.into_iter().collect();
    Some(Entry { name: bot.person.to_string(), state: "bot-unanswered", text, next, ..Entry::default() })
}
