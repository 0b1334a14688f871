//! Comments of a pull request, which GitHub keeps like those of an issue.

use std::collections::BTreeSet;

use plangate_base::time::Timestamp;
use plangate_records::pull_request::command::command_line;
use serde::Deserialize;
use serde_json::{Value, json};

use super::{GitHub, User};
use crate::error::CallError;
use crate::facts::{Comment, LastEdit, WrittenComment, has_same_beginning};
use crate::http::{PAGE, Request, twice_if_missing};
use crate::moment::Moment;
use crate::written::Written;

/// Asks whether comments were edited.
const EDITS: &str = "query($ids: [ID!]!) { nodes(ids: $ids) { id ... on IssueComment { lastEditedAt } } }";

/// An App and a person can have the same login, so the type counts too.
const LAST_EDIT: &str = "query($id: ID!) { node(id: $id) { ... on IssueComment \
                         { lastEditedAt isMinimized author { __typename login } editor { __typename login } } } }";

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct EditedComment {
    last_edited_at: Option<Moment>,
    is_minimized: bool,
    /// Null for a deleted account.
    author: Value,
    editor: Value,
}

#[derive(Deserialize)]
struct IssueComment {
    id: u64,
    /// The id in GraphQL.
    #[serde(default)]
    node_id: String,
    user: Option<User>,
    #[serde(default)]
    body: Option<String>,
    created_at: Moment,
    updated_at: Moment,
    performed_via_github_app: Option<App>,
}

#[derive(Deserialize)]
struct Edits {
    data: Nodes,
}

#[derive(Deserialize)]
struct Nodes {
    /// None instead of a deleted comment.
    nodes: Vec<Option<Node>>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Node {
    id: String,
    last_edited_at: Option<String>,
}

#[derive(Deserialize)]
struct App {
    id: u64,
}

impl GitHub {
    pub(super) async fn read_comments(&self, number: u64, since: Timestamp) -> Result<Vec<Comment>, CallError> {
        // An ETag holds for one URL, so that must not move with the clock.
        let path = format!("/issues/{number}/comments?since={}T00:00:00Z", since.day());
        let mut comments = self.list(&path, |page: Vec<IssueComment>| page).await?;
        // GitHub also returns older comments that were changed since then.
        comments.retain(|comment| comment.created_at.timestamp() >= since);
        let is_command = |comment: &&IssueComment| {
            comment.created_at == comment.updated_at && comment.body.as_deref().and_then(command_line).is_some()
        };
        let commands: Vec<&str> = comments.iter().filter(is_command).map(|comment| comment.node_id.as_str()).collect();
        let untouched = self.untouched(&commands).await?;
        let mut comments: Vec<Comment> = comments
            .into_iter()
            .filter_map(|comment| {
                let is_touched = is_command(&&comment) && !untouched.contains(&comment.node_id);
                let author = comment.user.filter(|user| !user.is_bot())?;
                Some(Comment {
                    id: comment.id,
                    author: author.into(),
                    text: comment.body.unwrap_or_default(),
                    at: comment.created_at.timestamp(),
                    is_edited: is_touched || comment.updated_at != comment.created_at,
                })
            })
            .collect();
        comments.sort_by_key(|comment| comment.id);
        Ok(comments)
    }

    /// Those of the comments that nobody has edited. The times of the REST API have whole seconds, so they do not show an edit in the same
    /// second.
    async fn untouched(&self, comments: &[&str]) -> Result<BTreeSet<String>, CallError> {
        let mut untouched = BTreeSet::new();
        for ids in comments.chunks(PAGE) {
            let body = json!({ "query": EDITS, "variables": { "ids": ids } });
            let answer = self.app.graphql.send(&self.token().await?, Request::post("/graphql", body)).await?;
            let Edits { data: Nodes { nodes } } = answer.json()?;
            untouched
                .extend(nodes.into_iter().flatten().filter(|node| node.last_edited_at.is_none()).map(|node| node.id));
        }
        Ok(untouched)
    }

    pub(super) async fn read_last_edit(&self, comment: u64) -> Result<Option<LastEdit>, CallError> {
        let answer = self.call(Request::get(format!("/issues/comments/{comment}"))).await?;
        if answer.status == 404 {
            return Ok(None);
        }
        let IssueComment { node_id, created_at, .. } = answer.json()?;

        let request = Request::post("/graphql", json!({ "query": LAST_EDIT, "variables": { "id": node_id } }));
        let answer: Value = self.app.graphql.send(&self.token().await?, request).await?.json()?;
        if answer.get("errors").is_some() {
            return Err(CallError::unreadable());
        }
        let node = answer.pointer("/data/node").and_then(|node| EditedComment::deserialize(node).ok());
        let EditedComment { last_edited_at, is_minimized, author, editor } = node.ok_or_else(CallError::unreadable)?;
        let is_by_author = !is_minimized && !author.is_null() && (last_edited_at.is_none() || editor == author);
        Ok(Some(LastEdit { at: last_edited_at.unwrap_or(created_at).timestamp(), is_by_author }))
    }

    pub(super) async fn put_comment(
        &self,
        number: u64,
        existing: Option<u64>,
        text: &str,
    ) -> Result<WrittenComment, CallError> {
        let body = json!({ "body": text });
        let existing = match existing {
            Some(id) => Some(id),
            None => self.lost_comment(number, text).await?,
        };
        if let Some(id) = existing {
            let request = Request::patch(format!("/issues/comments/{id}"), body.clone());
            let answer = twice_if_missing(request, |request| self.call(request)).await?;
            // Somebody has deleted it, or it belongs to the App that was used before.
            if !matches!(answer.status, 403 | 404 | 410) {
                return answer.json::<Written>().map(WrittenComment::from);
            }
        }
        self.call(Request::post(format!("/issues/{number}/comments"), body))
            .await?
            .json::<Written>()
            .map(WrittenComment::from)
    }

    async fn lost_comment(&self, number: u64, text: &str) -> Result<Option<u64>, CallError> {
        let comments = self.list(&format!("/issues/{number}/comments"), |page: Vec<IssueComment>| page).await?;
        let is_own = |comment: &IssueComment| {
            comment.performed_via_github_app.as_ref().is_some_and(|app| app.id == self.app.id)
                && has_same_beginning(comment.body.as_deref().unwrap_or_default(), text)
        };
        Ok(comments.into_iter().find(is_own).map(|comment| comment.id))
    }

    pub(super) async fn put_reaction(&self, comment: u64, done: bool) -> Result<(), CallError> {
        let reaction = json!({ "content": if done { "+1" } else { "-1" } });
        let answer = self.call(Request::post(format!("/issues/comments/{comment}/reactions"), reaction)).await?;
        // Somebody may have deleted the comment.
        if answer.status == 404 { Ok(()) } else { answer.success() }
    }
}
