//! Reads the variables in which GitHub Actions and GitLab CI describe the change that a job checks out.

use std::path::{Path, PathBuf};

use plangate_base::purpose::{CommitId, Label, Message, PullRequest, Purpose};
use serde::Deserialize;

use crate::files::text_file::read_text;
use crate::repository::commit_message::CommitMessage;

/// The maximum size of the description of an event. GitHub allows 25 MB.
const EVENT_LIMIT: u64 = 32 * 1024 * 1024;

/// A CI system.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum System {
    /// GitHub Actions.
    GitHub,
    /// GitLab CI.
    GitLab,
}

/// What the change of a job is compared with.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Comparison {
    /// The branch into which the pull request is to be merged.
    Target(String),
    /// The commit that the branch had before the push, if the system knows it.
    Before(Option<CommitId>),
}

/// A job of a CI system.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Job {
    /// The system.
    pub(crate) system: System,
    /// The commit that the system checks out for the job. For a pull request, it can be a merge that exists only there.
    pub(crate) checkout: CommitId,
    /// The folder in which the system checks it out.
    pub(crate) folder: PathBuf,
    /// The purpose of a run that plans this commit. Its `commit` is the one that people know.
    pub(crate) purpose: Purpose,
    /// What the change is compared with.
    pub(crate) comparison: Comparison,
    /// Whether a change of the pull request's target has started the job.
    pub(crate) is_retargeted: bool,
    /// Whether the pull request is a part of one of GitHub's stacks, and not its lowest one.
    pub(crate) is_stacked: bool,
    /// Whether the system says that the pull request is a draft. GitLab does since 17.10.
    pub(crate) is_draft: bool,
    /// The default branch of the repository.
    pub(crate) default_branch: Option<String>,
}

impl Job {
    /// The job in which this program runs, if it is one.
    pub(crate) fn of_process() -> Option<Self> {
        Self::of(&|name| std::env::var(name).ok())
    }

    /// Whether the job describes this commit. It can also check out another repository, which its variables do not describe.
    pub(crate) fn is_about(&self, commit: &CommitId) -> bool {
        self.checkout == *commit || self.purpose.commit.as_ref() == Some(commit)
    }

    /// The job that the environment describes. `variable` reads it.
    fn of(variable: &dyn Fn(&str) -> Option<String>) -> Option<Self> {
        let is_set = |name: &str| variable(name).is_some_and(|value| value == "true");
        let text = |name: &str| variable(name).filter(|value| !value.is_empty());
        if is_set("GITHUB_ACTIONS") {
            github(&text)
        } else if is_set("GITLAB_CI") {
            gitlab(&text)
        } else {
            None
        }
    }
}

/// The part of GitHub's description of an event that is read. Which fields there are depends on the event.
#[derive(Debug, Default, Deserialize)]
#[serde(default)]
struct Event {
    pull_request: Option<Request>,
    head_commit: Option<HeadCommit>,
    before: Option<CommitId>,
    changes: Option<Changes>,
    repository: Option<EventRepository>,
}

#[derive(Debug, Deserialize)]
struct EventRepository {
    default_branch: Option<String>,
}

#[derive(Debug, Deserialize)]
struct Changes {
    base: Option<serde::de::IgnoredAny>,
}

#[derive(Debug, Deserialize)]
struct Request {
    number: u64,
    title: String,
    head: Head,
    base: Option<Base>,
    stack: Option<Stack>,
    draft: Option<bool>,
    user: Option<User>,
}

#[derive(Debug, Deserialize)]
struct Head {
    sha: CommitId,
    #[serde(rename = "ref")]
    branch: String,
}

#[derive(Debug, Deserialize)]
struct Stack {
    base: Base,
}

#[derive(Debug, PartialEq, Eq, Deserialize)]
struct Base {
    #[serde(rename = "ref")]
    branch: String,
}

#[derive(Debug, Deserialize)]
struct User {
    login: String,
}

#[derive(Debug, Deserialize)]
struct HeadCommit {
    message: String,
    author: Option<Author>,
}

#[derive(Debug, Deserialize)]
struct Author {
    name: String,
}

fn github(text: &dyn Fn(&str) -> Option<String>) -> Option<Job> {
    let checkout: CommitId = text("GITHUB_SHA")?.parse().ok()?;
    let repository = format!("{}/{}", text("GITHUB_SERVER_URL")?, text("GITHUB_REPOSITORY")?);
    let event = text("GITHUB_EVENT_PATH").and_then(|path| read_text(Path::new(&path), EVENT_LIMIT).ok());
    let event: Event = event.and_then(|event| serde_json::from_slice(&event).ok()).unwrap_or_default();
    let reference = text("GITHUB_REF").unwrap_or_default();
    let mut purpose = Purpose { repository: repository.parse().ok(), ..Purpose::default() };
    let mut comparison = Comparison::Before(event.before.filter(is_commit));
    let is_retargeted = event.changes.is_some_and(|changes| changes.base.is_some());
    let is_stacked = event
        .pull_request
        .as_ref()
        .is_some_and(|request| request.stack.as_ref().is_some_and(|stack| request.base.as_ref() != Some(&stack.base)));
    let is_draft = event.pull_request.as_ref().is_some_and(|request| request.draft == Some(true));
    // Other events with a pull request, such as `pull_request_target`, check out the target branch.
    if reference.starts_with("refs/pull/")
        && let Some(request) = event.pull_request
    {
        purpose.message = Message::shortened(&request.title);
        purpose.commit = Some(request.head.sha);
        purpose.branch = Label::shortened(&request.head.branch);
        purpose.author = request.user.and_then(|user| Label::shortened(&user.login));
        purpose.pull_request = format!("{repository}/pull/{}", request.number).parse().ok();
        comparison = Comparison::Target(request.base.map(|base| base.branch).unwrap_or_default());
    } else {
        let (message, author) = event.head_commit.map_or((None, None), |commit| (Some(commit.message), commit.author));
        let message = CommitMessage::read(&message.unwrap_or_default(), purpose.repository.as_ref());
        (purpose.message, purpose.pull_request) = (message.title, message.pull_request);
        purpose.commit = Some(checkout.clone());
        purpose.branch = reference.strip_prefix("refs/heads/").and_then(Label::shortened);
        purpose.author = author.and_then(|author| Label::shortened(&author.name));
    }
    let folder = text("GITHUB_WORKSPACE")?.into();
    let default_branch = event.repository.and_then(|repository| repository.default_branch);
    Some(Job {
        system: System::GitHub,
        checkout,
        folder,
        purpose,
        comparison,
        is_retargeted,
        is_stacked,
        is_draft,
        default_branch,
    })
}

/// Whether this is a commit. A new branch has none before, and both systems then name a hash of zeros.
fn is_commit(commit: &CommitId) -> bool {
    commit.as_str().bytes().any(|digit| digit != b'0')
}

fn gitlab(text: &dyn Fn(&str) -> Option<String>) -> Option<Job> {
    let checkout: CommitId = text("CI_COMMIT_SHA")?.parse().ok()?;
    let request = |number| -> Option<PullRequest> {
        format!("{}/-/merge_requests/{number}", text("CI_MERGE_REQUEST_PROJECT_URL")?).parse().ok()
    };
    let label = |name: &str| Label::shortened(&text(name)?);
    // Only a pipeline for merged results has the commit of the source branch. There, the job's own commit is a merge.
    let source = text("CI_MERGE_REQUEST_SOURCE_BRANCH_SHA").and_then(|commit| commit.parse().ok());
    let author = text("CI_COMMIT_AUTHOR");
    let repository = text("CI_PROJECT_URL").and_then(|address| address.parse().ok());
    let message = CommitMessage::read(&text("CI_COMMIT_MESSAGE").unwrap_or_default(), repository.as_ref());
    let purpose = Purpose {
        message: text("CI_MERGE_REQUEST_TITLE").and_then(|title| Message::shortened(&title)).or(message.title),
        repository,
        commit: Some(source.unwrap_or_else(|| checkout.clone())),
        uncommitted: false,
        branch: label("CI_MERGE_REQUEST_SOURCE_BRANCH_NAME").or_else(|| label("CI_COMMIT_BRANCH")),
        author: author.and_then(|author| Label::shortened(author.rsplit_once(" <").map_or(&*author, |(name, _)| name))),
        pull_request: text("CI_MERGE_REQUEST_IID").and_then(request).or(message.pull_request),
    };
    let before = text("CI_COMMIT_BEFORE_SHA").and_then(|commit| commit.parse().ok()).filter(is_commit);
    let comparison = text("CI_MERGE_REQUEST_TARGET_BRANCH_NAME").map_or(Comparison::Before(before), Comparison::Target);
    let folder = text("CI_PROJECT_DIR")?.into();
    Some(Job {
        system: System::GitLab,
        checkout,
        folder,
        purpose,
        comparison,
        is_retargeted: false,
        is_stacked: false,
        is_draft: text("CI_MERGE_REQUEST_DRAFT").is_some_and(|value| value == "true"),
        default_branch: text("CI_DEFAULT_BRANCH"),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    const MERGE: &str = "1111111111111111111111111111111111111111";
    const HEAD: &str = "2222222222222222222222222222222222222222";

    fn job(variables: &[(&str, &str)]) -> Option<Job> {
        Job::of(&|name| variables.iter().find(|(other, _)| *other == name).map(|(_, value)| (*value).to_owned()))
    }

    fn on_github(reference: &str, event: &serde_json::Value) -> Job {
        let file = tempfile::NamedTempFile::new().unwrap();
        std::fs::write(file.path(), event.to_string()).unwrap();
        job(&[
            ("GITHUB_ACTIONS", "true"),
            ("GITHUB_SHA", MERGE),
            ("GITHUB_REF", reference),
            ("GITHUB_SERVER_URL", "https://github.com"),
            ("GITHUB_REPOSITORY", "acme/infra"),
            ("GITHUB_WORKSPACE", "/home/runner/work/infra/infra"),
            ("GITHUB_EVENT_PATH", file.path().to_str().unwrap()),
        ])
        .unwrap()
    }

    fn request() -> serde_json::Value {
        serde_json::json!({ "pull_request": {
            "number": 42, "title": "Open port 443", "head": { "sha": HEAD, "ref": "shop-https", "repo": {} },
            "base": { "sha": MERGE, "ref": "main" },
            "user": { "login": "ana" }, "body": null,
        }})
    }

    #[test]
    fn a_pull_request_on_github_has_its_own_commit_and_not_the_merge() {
        let job = on_github("refs/pull/42/merge", &request());
        assert_eq!(job.checkout.as_str(), MERGE);
        assert_eq!(job.comparison, Comparison::Target("main".to_owned()));
        let purpose = serde_json::to_value(job.purpose).unwrap();
        let expected = serde_json::json!({
            "message": "Open port 443", "repository": "github.com/acme/infra", "commit": HEAD, "branch": "shop-https",
            "author": "ana", "pull_request": "https://github.com/acme/infra/pull/42",
        });
        assert_eq!(purpose, expected);
        let target = on_github("refs/heads/main", &request()).purpose;
        assert_eq!((target.commit.unwrap().as_str(), target.pull_request), (MERGE, None), "the target branch");
    }

    #[test]
    fn a_push_to_github_has_its_last_commit() {
        let event = serde_json::json!({ "head_commit": { "message": "Add a queue\n\nFor mail.", "author": { "name": "Ana" } } });
        let job = on_github("refs/heads/release/1", &event);
        assert_eq!(job.comparison, Comparison::Before(None));
        let purpose = job.purpose;
        assert_eq!(purpose.message.unwrap().as_str(), "Add a queue");
        assert_eq!((purpose.branch.unwrap().as_str(), purpose.author.unwrap().as_str()), ("release/1", "Ana"));
        assert_eq!(on_github("refs/tags/v1", &serde_json::json!([])).purpose.branch, None);
        for (before, expected) in [(HEAD, HEAD.parse().ok()), ("0000000000000000000000000000000000000000", None)] {
            let job = on_github("refs/heads/main", &serde_json::json!({ "before": before }));
            assert_eq!(job.comparison, Comparison::Before(expected));
        }
    }

    #[test]
    fn a_merge_request_on_gitlab_has_the_commit_of_its_branch() {
        let common = [
            ("GITLAB_CI", "true"),
            ("CI_PROJECT_URL", "https://gitlab.com/acme/infra"),
            ("CI_PROJECT_DIR", "/builds/acme/infra"),
            ("CI_COMMIT_SHA", MERGE),
            ("CI_COMMIT_MESSAGE", "Merge"),
            ("CI_COMMIT_AUTHOR", "Ana <ana@example.com>"),
        ];
        let request = [
            ("CI_MERGE_REQUEST_IID", "7"),
            ("CI_MERGE_REQUEST_TITLE", "Open port 443"),
            ("CI_MERGE_REQUEST_PROJECT_URL", "https://gitlab.com/acme/infra"),
            ("CI_MERGE_REQUEST_SOURCE_BRANCH_NAME", "shop-https"),
            ("CI_MERGE_REQUEST_SOURCE_BRANCH_SHA", HEAD),
            ("CI_MERGE_REQUEST_TARGET_BRANCH_NAME", "main"),
        ];
        let expected = serde_json::json!({
            "message": "Open port 443", "repository": "gitlab.com/acme/infra", "commit": HEAD, "branch": "shop-https",
            "author": "Ana", "pull_request": "https://gitlab.com/acme/infra/-/merge_requests/7",
        });
        let merge = job(&[&common[..], &request].concat()).unwrap();
        assert_eq!(serde_json::to_value(&merge.purpose).unwrap(), expected);
        assert_eq!(merge.comparison, Comparison::Target("main".to_owned()));
        let branch = [("CI_COMMIT_BRANCH", "main"), ("CI_COMMIT_BEFORE_SHA", HEAD)];
        let branch = job(&[&common[..], &branch].concat()).unwrap();
        assert_eq!(branch.comparison, Comparison::Before(HEAD.parse().ok()));
        let branch = branch.purpose;
        assert_eq!((branch.commit.unwrap().as_str(), branch.branch.unwrap().as_str()), (MERGE, "main"));
    }

    #[test]
    fn outside_of_a_job_and_in_other_systems_there_is_none() {
        assert_eq!(job(&[]), None);
        assert_eq!(job(&[("CI", "true"), ("GITHUB_ACTIONS", "false")]), None);
    }
}
