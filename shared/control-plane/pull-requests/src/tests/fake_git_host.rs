//! A forge in memory with one pull request.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard};

use async_trait::async_trait;
use plangate_base::purpose::{CommitId, RepositoryName};
use plangate_base::time::Timestamp;
use plangate_git_hosts::{
    Account, BranchUpdate, CallError, Check, CheckState, Checks, Comment, CommitNode, Contributors, Directory, GitHost,
    LastEdit, PullRequestFacts, Readiness, ShownStatus, State, Status, TreeEntry, WrittenComment,
};

use super::fuse::{Fate, Fuse};
use crate::git_hosts::GitHosts;
use plangate_control::Pause;

/// What people and plangate have written there.
#[derive(Debug)]
pub(super) struct Page {
    pub(super) facts: PullRequestFacts,
    pub(super) comments: Vec<Comment>,
    /// The comments of plangate, by their numbers.
    pub(super) own_comments: BTreeMap<u64, String>,
    /// Whether each command was done.
    pub(super) reactions: BTreeMap<u64, bool>,
    /// The statuses of each commit, by name.
    pub(super) statuses: BTreeMap<(CommitId, String), ShownStatus>,
    pub(super) readiness: Readiness,
    /// The names of the calls.
    pub(super) calls: Vec<&'static str>,
    /// Errors of the next calls.
    pub(super) errors: Vec<CallError>,
    /// After so many statuses, the forge wants to be left alone.
    pub(super) room: usize,
    /// What people do right after the next call of this name.
    pub(super) meanwhile: Option<(&'static str, Activity)>,
    ids: u64,
}

type Activity = fn(&mut Page);

/// The forge, shared with the clients that are made of it.
#[derive(Debug, Clone)]
pub(super) struct FakeGitHost {
    page: Arc<Mutex<Page>>,
    /// Another one is that of another process, or of the same one later.
    pub(super) pause: Arc<Pause>,
    fuse: Fuse,
}

pub(super) fn commit(letter: char) -> CommitId {
    letter.to_string().repeat(40).parse().unwrap()
}

impl FakeGitHost {
    pub(super) fn new(fuse: Fuse) -> Self {
        let facts = PullRequestFacts {
            number: 42,
            title: "Open port 443".to_owned(),
            is_open: true,
            is_draft: false,
            address: None,
            merged_as: None,
            is_merge_unknown: false,
            stacked_on: None,
            head: commit('a'),
            branch: "https".to_owned(),
            target_branch: "main".to_owned(),
            is_from_fork: false,
            author: Account { id: 1, login: "ana".to_owned() },
            merged_by: None,
            pipeline: None,
        };
        let readiness =
            Readiness { approved_by: vec![Account { id: 2, login: "bob".to_owned() }], ..Readiness::default() };
        let page = Page {
            facts,
            comments: Vec::new(),
            own_comments: BTreeMap::new(),
            reactions: BTreeMap::new(),
            statuses: BTreeMap::new(),
            readiness,
            calls: Vec::new(),
            errors: Vec::new(),
            room: usize::MAX,
            meanwhile: None,
            ids: 100,
        };
        Self { page: Arc::new(Mutex::new(page)), pause: Arc::default(), fuse }
    }

    pub(super) fn page(&self) -> MutexGuard<'_, Page> {
        self.page.lock().unwrap()
    }

    /// The names of the calls since the last time.
    pub(super) fn calls(&self) -> Vec<&'static str> {
        std::mem::take(&mut self.page().calls)
    }

    /// A person writes a comment. Returns its number.
    pub(super) fn says(&self, account: u64, text: &str, at: Timestamp) -> u64 {
        let mut page = self.page();
        let id = page.next_id();
        let author = Account { id: account, login: format!("account-{account}") };
        page.comments.push(Comment { id, author, text: text.to_owned(), at, is_edited: false });
        id
    }

    /// The states of the statuses of a commit, by name.
    pub(super) fn states(&self, commit: &CommitId) -> BTreeMap<String, State> {
        let page = self.page();
        let of_commit = page.statuses.iter().filter(|((shown, _), _)| shown == commit);
        of_commit.map(|((_, name), status)| (name.clone(), status.state)).collect()
    }

    /// The line of a status.
    pub(super) fn summary(&self, commit: &CommitId, name: &str) -> String {
        self.page()
            .statuses
            .get(&(commit.clone(), name.to_owned()))
            .map(|status| status.summary.clone())
            .unwrap_or_default()
    }

    fn call<T>(&self, name: &'static str, call: impl FnOnce(&mut Page) -> T) -> Result<T, CallError> {
        let lost = || CallError::later("dead");
        let fate = self.fuse.call();
        if fate == Fate::Lost {
            return Err(lost());
        }
        let mut page = self.page();
        page.calls.push(name);
        if let Some(error) = page.errors.pop() {
            return Err(error);
        }
        let answer = call(&mut page);
        if let Some((_, activity)) = page.meanwhile.take_if(|(after, _)| *after == name) {
            activity(&mut page);
        }
        if fate == Fate::Unanswered { Err(lost()) } else { Ok(answer) }
    }
}

impl Page {
    fn next_id(&mut self) -> u64 {
        self.ids += 1;
        self.ids
    }
}

#[async_trait]
impl GitHosts for FakeGitHost {
    async fn client(&self, _repository: &RepositoryName) -> Result<Option<Arc<dyn GitHost>>, CallError> {
        Ok(Some(Arc::new(self.clone())))
    }

    fn pause(&self, _repository: &RepositoryName) -> &Pause {
        &self.pause
    }
}

#[async_trait]
impl GitHost for FakeGitHost {
    async fn pull_request(&self, number: u64) -> Result<Option<PullRequestFacts>, CallError> {
        self.call("pull request", |page| (page.facts.number == number).then(|| page.facts.clone()))
    }

    async fn changed_pull_requests(&self, _: Timestamp) -> Result<Vec<u64>, CallError> {
        self.call("changed pull requests", |_| Vec::new())
    }

    async fn readiness(&self, _pull_request: &PullRequestFacts) -> Result<Readiness, CallError> {
        self.call("readiness", |page| page.readiness.clone())
    }

    async fn last_edit(&self, _: u64) -> Result<Option<LastEdit>, CallError> {
        self.call("last edit", |_| None)
    }

    async fn merge_checks(&self, _: &PullRequestFacts, _: &CommitId) -> Result<Vec<Check>, CallError> {
        self.call("merge checks", |_| Vec::new())
    }

    async fn commits_between(&self, _: &CommitId, _: &CommitId) -> Result<Option<Vec<CommitNode>>, CallError> {
        self.call("commits between", |_| None)
    }

    async fn recent_commits(&self, _: &CommitId) -> Result<Vec<CommitNode>, CallError> {
        self.call("recent commits", |_| Vec::new())
    }

    async fn branch_updates(&self, _: &str) -> Result<Vec<BranchUpdate>, CallError> {
        self.call("branch updates", |_| Vec::new())
    }

    async fn merges_with(&self, _: &CommitId) -> Result<Vec<u64>, CallError> {
        self.call("merges with", |_| Vec::new())
    }

    async fn commit_author(&self, _: &CommitId) -> Result<Option<Account>, CallError> {
        self.call("commit author", |_| None)
    }

    async fn contributors(&self, _pull_request: &PullRequestFacts) -> Result<Contributors, CallError> {
        self.call("contributors", |_| Contributors::default())
    }

    async fn directory(&self, _: &CommitId, _: &str, _: &TreeEntry) -> Result<Directory, CallError> {
        self.call("directory", |_| Directory::new())
    }

    async fn contains(&self, _commit: &CommitId, _ancestor: &CommitId) -> Result<bool, CallError> {
        self.call("contains", |_| false)
    }

    async fn branch_head(&self, _branch: &str) -> Result<Option<CommitId>, CallError> {
        self.call("branch head", |_| None)
    }

    async fn default_branch(&self) -> Result<String, CallError> {
        self.call("default branch", |_| "main".to_owned())
    }

    async fn queued_as(&self, _pull_request: &PullRequestFacts) -> Result<Vec<CommitId>, CallError> {
        self.call("queue", |_| Vec::new())
    }

    async fn file(&self, _path: &str, _at: &str) -> Result<Option<Vec<u8>>, CallError> {
        self.call("file", |_| None)
    }

    async fn comments(&self, _number: u64, since: Timestamp) -> Result<Vec<Comment>, CallError> {
        self.call("comments", |page| page.comments.iter().filter(|comment| comment.at >= since).cloned().collect())
    }

    async fn write_comment(
        &self,
        _number: u64,
        existing: Option<u64>,
        text: &str,
    ) -> Result<WrittenComment, CallError> {
        self.call("write comment", |page| {
            // As the clients do, it finds the comment that an earlier process has written.
            let marker = text.lines().next();
            let own = page.own_comments.iter().find(|(_, own)| own.lines().next() == marker).map(|(id, _)| *id);
            let known = existing.filter(|id| page.own_comments.contains_key(id));
            let id = known.or(own).unwrap_or_else(|| page.next_id());
            page.own_comments.insert(id, text.to_owned());
            WrittenComment { id, at: Timestamp::EPOCH }
        })
    }

    async fn react(&self, _number: u64, comment: u64, done: bool) -> Result<(), CallError> {
        self.call("react", |page| {
            page.reactions.insert(comment, done);
        })
    }

    async fn statuses(&self, pull_request: &PullRequestFacts) -> Result<Vec<ShownStatus>, CallError> {
        self.call("statuses", |page| {
            let of_head = page.statuses.iter().filter(|((commit, _), _)| *commit == pull_request.head);
            of_head.map(|(_, status)| status.clone()).collect()
        })
    }

    async fn set_status(
        &self,
        pull_request: &PullRequestFacts,
        status: &Status,
        _shown: Option<&ShownStatus>,
    ) -> Result<(), CallError> {
        self.call("set status", |page| {
            if page.room == 0 {
                return Err(CallError::Later { code: "rate_limited".to_owned(), after: Some(600) });
            }
            page.room -= 1;
            let (id, name) = (page.next_id(), status.name.clone());
            let shown = ShownStatus { id, name: name.clone(), state: status.state, summary: status.summary.clone() };
            page.statuses.insert((pull_request.head.clone(), name), shown);
            Ok(())
        })?
    }
}

/// Checks with this result.
pub(super) fn checks_that(result: &Checks) -> Vec<Check> {
    let (names, state) = match result {
        Checks::Passed => return Vec::new(),
        Checks::Pending(names) => (names, CheckState::Pending),
        Checks::Failed(names) => (names, CheckState::Failed),
    };
    names.iter().map(|name| Check { name: name.clone(), state }).collect()
}
