//! Names the commit that was planned.

use std::path::Path;

use serde_json::Value;

use crate::pipeline::{Host, Pipeline};
use crate::variables::Variables;
use crate::{environment, program};

/// For the merge of a pull request, it names the head, which the author knows.
pub(super) fn describe(pipeline: &Pipeline<'_>) -> Option<String> {
    let head = head(pipeline);
    let named = match (Checkout::read(pipeline.variables), &pipeline.host) {
        (Some(checkout), _) if head.as_ref().is_some_and(|head| checkout.merges(head)) => head.clone()?,
        (Some(checkout), _) => checkout.commit,
        // After a comment, the job's own commit is that of the default branch, whatever it has planned.
        (None, Host::GitHub { event, .. }) if event.get("issue").is_some() => return None,
        (None, _) => head.clone().or_else(|| pipeline.variables.trimmed("GITHUB_SHA"))?,
    };
    if !(7..=64).contains(&named.len()) || !named.chars().all(|c| matches!(c, '0'..='9' | 'a'..='f')) {
        return None;
    }

    let is_outdated = head.is_some_and(|head| head != named);
    Some(format!("commit {named:.12}{}", if is_outdated { ", **not the last one of this request**" } else { "" }))
}

/// The last commit of the pull request, if that is known.
fn head(pipeline: &Pipeline<'_>) -> Option<String> {
    let variables = pipeline.variables;
    let Host::GitHub { event, .. } = &pipeline.host else {
        return variables.trimmed("CI_MERGE_REQUEST_SOURCE_BRANCH_SHA").or_else(|| variables.trimmed("CI_COMMIT_SHA"));
    };

    let pull_request = pipeline.pull_request()?;
    if event.get("pull_request").is_some_and(Value::is_object) {
        event.pointer("/pull_request/head/sha")?.as_str().map(str::to_owned)
    } else {
        pull_request.head().ok()
    }
}

struct Checkout {
    commit: String,
    parents: Vec<String>,
}

impl Checkout {
    fn read(variables: &Variables) -> Option<Self> {
        // A shallow clone hides the parents from other commands.
        let object = git(variables, &["cat-file", "commit", "HEAD"])?;
        let headers = object.lines().take_while(|line| !line.is_empty());
        let parents = headers.filter_map(|line| line.strip_prefix("parent ")).map(str::to_owned).collect();
        Some(Self { commit: git(variables, &["rev-parse", "HEAD"])?.trim().to_owned(), parents })
    }

    fn merges(&self, head: &str) -> bool {
        self.parents.iter().skip(1).any(|parent| parent == head)
    }
}

fn git(variables: &Variables, arguments: &[&str]) -> Option<String> {
    let mut command = program::command(Path::new("git"), &environment::for_review(variables));
    let finished = program::finish(command.args(arguments).current_dir(variables.directory())).ok()?;
    (finished.code == 0).then_some(finished.stdout)
}
