//! Comments of a merge request, and emoji on them.

use plangate_base::time::Timestamp;
use serde::Deserialize;
use serde_json::{Value, json};

use super::{GitLab, User};
use crate::error::CallError;
use crate::facts::{Comment, LastEdit, WrittenComment, has_same_beginning};
use crate::http::{Request, all_pages, twice_if_missing};
use crate::moment::Moment;
use crate::written::Written;

/// The REST API does not tell who has edited a note.
const LAST_EDIT: &str =
    "query($note: NoteID!) { note(id: $note) { createdAt lastEditedAt author { id } lastEditedBy { id } } }";

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct EditedNote {
    created_at: Moment,
    last_edited_at: Option<Moment>,
    author: Value,
    /// Null if nobody has edited it, and for a deleted account.
    last_edited_by: Value,
}

#[derive(Deserialize)]
pub(super) struct Note {
    id: u64,
    pub(super) body: String,
    pub(super) author: User,
    pub(super) created_at: Moment,
    updated_at: Moment,
    /// Whether GitLab has written it.
    system: bool,
}

impl GitLab {
    /// Who has done what GitLab's own notes describe with such a text, and when.
    pub(super) async fn noted(
        &self,
        number: u64,
        is_meant: fn(&str) -> bool,
    ) -> Result<Vec<(User, Moment)>, CallError> {
        let notes = self.system_notes(number).await?.into_iter();
        Ok(notes.filter(|note| is_meant(&note.body)).map(|note| (note.author, note.created_at)).collect())
    }

    /// The notes in which GitLab records events. Nobody can edit or delete them, and they are never translated.
    pub(super) async fn system_notes(&self, number: u64) -> Result<Vec<Note>, CallError> {
        let notes: Vec<Note> = self.list(&format!("/merge_requests/{number}/notes")).await?;
        Ok(notes.into_iter().filter(|note| note.system).collect())
    }

    pub(super) async fn read_notes(&self, number: u64, since: Timestamp) -> Result<Vec<Comment>, CallError> {
        // The API has no filter by time, so the newest notes come first.
        let path = format!("/merge_requests/{number}/notes?order_by=created_at&sort=desc");
        let is_old = |note: &Note| note.created_at.timestamp() < since;
        let notes = all_pages(&path, |request| self.call(request), |notes: Vec<Note>| notes, is_old).await?;
        let mut comments: Vec<Comment> = notes
            .into_iter()
            .filter(|note| !note.system && !note.author.is_bot() && !is_old(note))
            .map(|note| Comment {
                id: note.id,
                author: note.author.into(),
                text: note.body,
                at: note.created_at.timestamp(),
                // An emoji also changes the time. Then the author has to repeat the command, which is the harmless mistake.
                is_edited: note.updated_at != note.created_at,
            })
            .collect();
        comments.sort_by_key(|comment| comment.id);
        Ok(comments)
    }

    pub(super) async fn read_last_edit(&self, note: u64) -> Result<Option<LastEdit>, CallError> {
        let variables = json!({ "note": format!("gid://gitlab/Note/{note}") });
        let request = Request::post("/graphql", json!({ "query": LAST_EDIT, "variables": variables }));
        let answer: Value = self.graphql.send(&self.token, request).await?.json()?;
        if answer.get("errors").is_some() {
            return Err(CallError::unreadable());
        }
        let note = answer.pointer("/data/note");
        let note =
            note.and_then(|note| Option::<EditedNote>::deserialize(note).ok()).ok_or_else(CallError::unreadable)?;

        Ok(note.map(|EditedNote { created_at, last_edited_at, author, last_edited_by }| {
            let at = last_edited_at.unwrap_or(created_at);
            let is_untouched = last_edited_by.is_null() && at == created_at;
            LastEdit {
                at: at.timestamp(),
                is_by_author: !author.is_null() && (is_untouched || last_edited_by == author),
            }
        }))
    }

    pub(super) async fn put_note(
        &self,
        number: u64,
        existing: Option<u64>,
        text: &str,
    ) -> Result<WrittenComment, CallError> {
        let (notes, body) = (format!("/merge_requests/{number}/notes"), json!({ "body": text }));
        let existing = match existing {
            Some(id) => Some(id),
            None => self.lost_note(&notes, text).await?,
        };
        if let Some(id) = existing {
            let request = Request::put(format!("{notes}/{id}"), body.clone());
            let answer = twice_if_missing(request, |request| self.call(request)).await?;
            // Somebody has deleted it, or it belongs to the bot of the token that was used before.
            if !matches!(answer.status, 403 | 404) {
                return answer.json::<Written>().map(WrittenComment::from);
            }
        }
        self.call(Request::post(notes, body)).await?.json::<Written>().map(WrittenComment::from)
    }

    async fn lost_note(&self, notes: &str, text: &str) -> Result<Option<u64>, CallError> {
        let mut alike: Vec<Note> = self.list(notes).await?;
        alike.retain(|note| has_same_beginning(&note.body, text));
        if alike.is_empty() {
            return Ok(None);
        }
        let own: User = self.api.send(&self.token, Request::get("/user")).await?.json()?;
        Ok(alike.iter().find(|note| note.author.id == own.id).map(|note| note.id))
    }

    pub(super) async fn put_emoji(&self, number: u64, comment: u64, done: bool) -> Result<(), CallError> {
        let emoji = json!({ "name": if done { "thumbsup" } else { "thumbsdown" } });
        let path = format!("/merge_requests/{number}/notes/{comment}/award_emoji");
        let answer = self.call(Request::post(path, emoji)).await?;
        // The emoji is there already, or somebody has deleted the comment.
        if answer.status == 404 { Ok(()) } else { answer.success() }
    }
}
