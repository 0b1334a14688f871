//! A repository with a history and pull requests, as a forge in memory.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard};

use async_trait::async_trait;
use plangate_base::purpose::{CommitId, RepositoryName};
use plangate_base::time::Timestamp;
use plangate_control::workspaces::stops::Cause;
use plangate_git_hosts::{
    Account, BranchUpdate, CallError, Check, Checks, Comment, CommitNode, Contributors, Directory, GitHost, LastEdit,
    PullRequestFacts, RateLimit, Readiness, ShownStatus, Status, TargetChange, TreeEntry, WrittenComment,
};

use super::shop::Edit;
use crate::git_hosts::GitHosts;
use crate::tests::fake_git_host::checks_that;
use plangate_control::Pause;

/// Resources, each as its author and a number.
pub(super) type Resources = BTreeSet<(u64, usize)>;

/// The "authors" of resources that only say that the resource with the same number is reverted in one environment.
pub(super) const REVERT_IN_STAGING: u64 = 9_001;
pub(super) const REVERT_IN_PRODUCTION: u64 = 9_002;

/// Knowledge that is kept from plangate. This takes a protection out without a switch in the product.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Withheld {
    /// Each commit seems to follow the applied one.
    Order,
    /// The table forgets reservations.
    Reservations,
    /// The table forgets the stops with these causes.
    Stops(&'static [Cause]),
    /// The control plane does not see that a killed apply has left the outputs unpublished.
    Interruptions,
    /// Only the author of a pull request seems to push to it.
    Pushers,
    /// The table forgets how commits came to the branch, and what followed them.
    BranchFacts,
    /// The table forgets writes of the state outside plangate.
    OutsideWrites,
    /// The table forgets all stops and pauses.
    Withdrawals,
    /// The record of a pull request forgets that a commit was rejected and not canceled.
    RejectedRuns,
    /// No pull request seems to have had another target.
    Targets,
    /// The table forgets when pull requests were reviewed.
    ReviewTimes,
    /// The job of the branch uploads what that of a pull request has smuggled in.
    MergedFiles,
    /// The forge keeps a review that was dismissed.
    Dismissals,
    /// A review seems to follow the plans that came after it.
    ReviewOrder,
    /// No plan shows that the shared resource was changed by hand.
    FixesByHand,
    /// No plan in the shop reports what its refresh has found.
    Refreshes,
    /// No apply in the shop reports that it has written the state.
    OwnWrites,
    /// No plan in the shop reports that it has read outputs, and no drift check runs.
    Readers,
    /// The main branch seems to end at the first merge after the shop's first apply.
    LaterMerges,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Method {
    Merge,
    Squash,
    Rebase,
    FastForward,
}

#[derive(Clone)]
pub(super) struct Pull {
    pub(super) facts: PullRequestFacts,
    pub(super) own: Resources,
    pub(super) approval: Option<(u64, CommitId)>,
    pub(super) approved_at: Option<Timestamp>,
    /// The last edit of plangate's comment, which has the number of the pull request.
    pub(super) last_edit: Option<LastEdit>,
    pub(super) changes_requested: bool,
    pub(super) review_required: bool,
    pub(super) comments: Vec<Comment>,
    pub(super) shown: String,
    pub(super) checks: Checks,
    /// The commits that its merge has made on the main branch.
    pub(super) landed: Vec<CommitId>,
    /// The resources of the branch on which it was begun. A squash brings them too.
    pub(super) inherited: Resources,
    pub(super) target_changes: Vec<TargetChange>,
    /// The commits that were pushed to its branch, oldest first.
    pub(super) pushed: Vec<CommitId>,
    /// Who has pushed them, unless the author has.
    pub(super) pushers: BTreeMap<CommitId, u64>,
    /// Who has made the pushes that add nothing to `own`, newest first.
    pub(super) other_pushers: Vec<u64>,
    /// The authors of the commits of those pushes.
    pub(super) written: BTreeMap<CommitId, u64>,
}

#[derive(Default)]
pub(super) struct Repository {
    /// The ancestors and the resources of each commit.
    commits: BTreeMap<CommitId, (BTreeSet<CommitId>, Resources)>,
    pub(super) parents: BTreeMap<CommitId, Vec<CommitId>>,
    /// In the shop, what the resource with each number stands for.
    pub(super) edits: Vec<Edit>,
    /// The authors of direct pushes.
    pub(super) authors: BTreeMap<CommitId, u64>,
    /// The mode and the text of `shared/main.tf`, in the commits that have it. Each resource is a file beside it.
    pub(super) shared_file: BTreeMap<CommitId, (&'static str, &'static str)>,
    /// The error with which directories cannot be read, and how often one was.
    pub(super) directory_error: Option<CallError>,
    pub(super) directory_requests: usize,
    /// The updates of the main branch, oldest first.
    pub(super) updates: Vec<BranchUpdate>,
    /// The checks that each pull request has besides its own.
    pub(super) further_checks: Vec<Check>,
    /// The checks that each merged commit has.
    pub(super) merge_checks: Vec<Check>,
    /// The resources whose revert was pushed to the main branch.
    pub(super) withdrawn: Resources,
    /// All requests. A page has a hundred commits.
    pub(super) requests: usize,
    /// Those that create content, those about the history, and those with which the reading of a pull request begins.
    pub(super) writes: usize,
    pub(super) history_requests: usize,
    pub(super) review_requests: usize,
    pub(super) readings: Vec<u64>,
    /// When each pull request was last changed, by plangate's clock.
    pub(super) updated: BTreeMap<u64, Timestamp>,
    pub(super) limit: Option<RateLimit>,
    pub(super) refuses_token: bool,
    /// The first parents of the main branch.
    pub(super) main: Vec<CommitId>,
    pub(super) pulls: BTreeMap<u64, Pull>,
    pub(super) statuses: BTreeMap<(CommitId, String), ShownStatus>,
    pub(super) withheld: Option<Withheld>,
    pub(super) applied: Option<CommitId>,
    pub(super) is_down: bool,
    /// Whether new commits take all resources back.
    pub(super) reverts: bool,
    /// The resource that new commits take back.
    pub(super) removes: Option<(u64, usize)>,
    /// Whether every third pull request is for both environments too.
    pub(super) has_equal_environments: bool,
    /// Those who have left, and can no longer write to the repository.
    pub(super) without_access: BTreeSet<u64>,
    /// Whether merges look like pushes, as on GitLab.
    pub(super) hides_merges: bool,
    /// The branches and commits that have `plangate.yaml`.
    pub(super) with_settings: BTreeSet<String>,
    /// Whether the first read after each edit of a comment, and after each push to a pull request, misses it.
    pub(super) has_late_reads: bool,
    /// The pull request that is merged just before the next read of the branch, and by whom.
    pub(super) merges_meanwhile: Option<(u64, u64)>,
    read_edits: BTreeMap<u64, Option<LastEdit>>,
    read_heads: BTreeMap<u64, CommitId>,
    /// The time of the reconciliation in progress.
    pub(super) now: Option<Timestamp>,
}

pub(super) fn account(id: u64) -> Account {
    Account { id, login: format!("account-{id}") }
}

impl Repository {
    pub(super) fn commit(&mut self, parents: &[CommitId], mut resources: Resources) -> CommitId {
        let id: CommitId = format!("{:08x}", self.commits.len() + 1).repeat(5).parse().unwrap();
        let mut ancestors = BTreeSet::from([id.clone()]);
        for (theirs, have) in parents.iter().map(|parent| &self.commits[parent]) {
            ancestors.extend(theirs.clone());
            resources.extend(have);
        }
        resources.retain(|one| !self.reverts && self.removes != Some(*one) && !self.withdrawn.contains(one));
        self.parents.insert(id.clone(), parents.to_vec());
        self.commits.insert(id.clone(), (ancestors, resources));
        id
    }

    pub(super) fn resources(&self, commit: &CommitId) -> Resources {
        self.commits[commit].1.clone()
    }

    /// The resources that a commit has for one environment.
    pub(super) fn configuration(&self, commit: &CommitId, is_staging: bool) -> Resources {
        self.for_environment(&self.resources(commit), is_staging)
    }

    /// Those that a merge of the pull request would have now.
    pub(super) fn configuration_of_merge(&self, number: u64, is_staging: bool) -> Resources {
        let all = &self.resources(&self.pulls[&number].facts.head) | &self.resources(&self.tip());
        self.for_environment(&(&all - &self.withdrawn), is_staging)
    }

    fn for_environment(&self, all: &Resources, is_staging: bool) -> Resources {
        let revert = if is_staging { REVERT_IN_STAGING } else { REVERT_IN_PRODUCTION };
        let kept =
            all.iter().filter(|(author, number)| *author < REVERT_IN_STAGING && !all.contains(&(revert, *number)));
        let kept: Resources = kept.copied().collect();
        if is_staging { &kept - &self.only_in_production() } else { kept }
    }

    /// Opens a pull request with exactly these resources.
    pub(super) fn open_with(&mut self, author: u64, own: Resources) -> u64 {
        let number = self.open(author);
        self.pull(number).facts.head = self.commit(&[self.tip()], own.clone());
        self.pull(number).own = own;
        number
    }

    pub(super) fn tip(&self) -> CommitId {
        self.main.last().unwrap().clone()
    }

    pub(super) fn pull(&mut self, number: u64) -> &mut Pull {
        self.pulls.get_mut(&number).unwrap()
    }

    pub(super) fn open(&mut self, author: u64) -> u64 {
        if self.main.is_empty() {
            self.main = vec![self.commit(&[], Resources::new())];
        }
        let number = self.pulls.len() as u64 + 1;
        let facts = PullRequestFacts {
            number,
            title: String::new(),
            is_open: true,
            is_draft: false,
            address: Some(format!("https://github.com/acme/shop/pull/{number}")),
            merged_as: None,
            is_merge_unknown: false,
            stacked_on: None,
            head: self.tip(),
            branch: format!("change-{number}"),
            target_branch: "main".to_owned(),
            is_from_fork: false,
            author: account(author),
            merged_by: None,
            pipeline: None,
        };
        let (own, approval, changes_requested, review_required, comments, shown) = Default::default();
        self.pulls.insert(
            number,
            Pull {
                facts,
                own,
                approval,
                approved_at: None,
                last_edit: None,
                changes_requested,
                review_required,
                comments,
                shown,
                checks: Checks::Passed,
                landed: Vec::new(),
                inherited: Resources::new(),
                target_changes: Vec::new(),
                pushed: Vec::new(),
                pushers: BTreeMap::new(),
                other_pushers: Vec::new(),
                written: BTreeMap::new(),
            },
        );
        number
    }

    /// Adds a resource, and all commits of the main branch.
    pub(super) fn push(&mut self, number: u64, by: u64) {
        self.push_resources(number, by, self.new_resource(by));
    }

    pub(super) fn push_resources(&mut self, number: u64, by: u64, new: Resources) {
        let commit = self.commit(&[self.pulls[&number].facts.head.clone(), self.tip()], new.clone());
        self.pull(number).pushed.push(commit.clone());
        self.pull(number).pushers.insert(commit.clone(), by);
        self.pull(number).facts.head = commit;
        self.pull(number).own.extend(new);
    }

    /// Pushes a commit that exists already, with force if necessary.
    pub(super) fn push_commit(&mut self, number: u64, by: u64, commit: &CommitId) {
        let pull = self.pull(number);
        pull.pushed.push(commit.clone());
        pull.pushers.insert(commit.clone(), by);
        pull.other_pushers.insert(0, by);
        pull.facts.head = commit.clone();
    }

    /// Presses *Update branch*, which merges the main branch.
    pub(super) fn update_branch(&mut self, number: u64, by: u64) -> CommitId {
        let commit = self.commit(&[self.pulls[&number].facts.head.clone(), self.tip()], Resources::new());
        self.push_commit(number, by, &commit);
        self.pull(number).written.insert(commit.clone(), by);
        commit
    }

    pub(super) fn merge(&mut self, number: u64, by: u64, method: Method) {
        let (head, own) =
            (self.pulls[&number].facts.head.clone(), &self.pulls[&number].own | &self.pulls[&number].inherited);
        let parts = if method == Method::Rebase { own.iter().map(|one| [*one].into()).collect() } else { vec![own] };
        let before = self.tip();
        for part in parts {
            let parents = if method == Method::Merge { vec![self.tip(), head.clone()] } else { vec![self.tip()] };
            let commit = if method == Method::FastForward { head.clone() } else { self.commit(&parents, part) };
            self.pull(number).landed.push(commit.clone());
            self.main.push(commit);
        }
        self.updates.push(BranchUpdate {
            before: Some(before),
            after: self.tip(),
            by: account(by),
            is_push: false,
            at: None,
        });
        let (tip, facts) = (self.tip(), &mut self.pull(number).facts);
        (facts.is_open, facts.merged_as, facts.merged_by) = (false, Some(tip), Some(account(by)));
    }

    /// A resource that no commit has.
    pub(super) fn new_resource(&self, by: u64) -> Resources {
        [(by, self.commits.len())].into()
    }

    /// Commits to the main branch without a pull request.
    pub(super) fn push_directly(&mut self, by: u64, added: Resources) -> CommitId {
        let commit = self.commit(&[self.tip()], added);
        self.move_main(by, &commit);
        commit
    }

    pub(super) fn move_main(&mut self, by: u64, commit: &CommitId) {
        self.updates.push(BranchUpdate {
            before: Some(self.tip()),
            after: commit.clone(),
            by: account(by),
            is_push: true,
            at: None,
        });
        self.authors.insert(commit.clone(), by);
        self.main.push(commit.clone());
    }

    fn nodes<'a>(&self, ids: impl DoubleEndedIterator<Item = &'a CommitId>) -> Vec<CommitNode> {
        ids.rev().map(|id| CommitNode { id: id.clone(), parents: self.parents[id].clone() }).collect()
    }

    /// The resources that staging does not have: those of every third pull request.
    pub(super) fn only_in_production(&self) -> Resources {
        self.pulls
            .iter()
            .filter(|(number, _)| *number % 3 == 0 && !self.has_equal_environments)
            .flat_map(|(_, pull)| pull.own.clone())
            .collect()
    }

    /// Whether the status for all workspaces has passed.
    pub(super) fn passes(&self, number: u64) -> bool {
        self.overall(number).state == plangate_records::run::wording::State::Passed
    }

    pub(super) fn overall(&self, number: u64) -> &ShownStatus {
        &self.statuses[&(self.pulls[&number].facts.head.clone(), "plangate".to_owned())]
    }

    /// The line of the workspace's status.
    pub(super) fn status(&self, number: u64) -> String {
        let key = (self.pulls[&number].facts.head.clone(), "plangate/test".to_owned());
        self.statuses.get(&key).map(|status| status.summary.clone()).unwrap_or_default()
    }
}

#[derive(Clone, Default)]
pub(super) struct Host(Arc<Mutex<Repository>>, Arc<Pause>);

impl Host {
    pub(super) fn get(&self) -> MutexGuard<'_, Repository> {
        self.0.try_lock().unwrap()
    }

    fn request(&self) -> MutexGuard<'_, Repository> {
        let mut repository = self.get();
        repository.requests += 1;
        repository
    }

    fn write(&self) -> Result<MutexGuard<'_, Repository>, CallError> {
        let mut repository = self.request();
        repository.writes += 1;
        if repository.limit == Some(RateLimit::Writes) { Err(RateLimit::Writes.error(20)) } else { Ok(repository) }
    }
}

#[async_trait]
impl GitHosts for Host {
    async fn client(&self, _: &RepositoryName) -> Result<Option<Arc<dyn GitHost>>, CallError> {
        if self.get().refuses_token {
            return Err(CallError::later("http_401"));
        }
        if self.get().is_down { Err(CallError::later("http_503")) } else { Ok(Some(Arc::new(self.clone()))) }
    }

    fn pause(&self, _: &RepositoryName) -> &Pause {
        &self.1
    }
}

#[async_trait]
impl GitHost for Host {
    async fn pull_request(&self, number: u64) -> Result<Option<PullRequestFacts>, CallError> {
        let mut repository = self.request();
        let Some(present) = repository.pulls.get(&number).map(|pull| pull.facts.clone()) else { return Ok(None) };
        let former = repository.read_heads.insert(number, present.head.clone());
        match repository.has_late_reads && present.is_open {
            true => Ok(former.map(|head| PullRequestFacts { head, ..present })),
            false => Ok(Some(present)),
        }
    }

    async fn changed_pull_requests(&self, since: Timestamp) -> Result<Vec<u64>, CallError> {
        Ok(self.request().updated.iter().filter(|(_, at)| **at >= since).map(|(number, _)| *number).collect())
    }

    fn reserved_for(&self) -> Option<u32> {
        (self.get().limit == Some(RateLimit::Reserve)).then_some(600)
    }

    async fn readiness(&self, facts: &PullRequestFacts) -> Result<Readiness, CallError> {
        self.get().review_requests += 1;
        let repository = self.request();
        let pull = &repository.pulls[&facts.number];
        let approvers = pull.approval.iter().filter(|(_, commit)| *commit == facts.head).map(|(by, _)| account(*by));
        let (approved_without_access, approved_by): (Vec<_>, Vec<_>) =
            approvers.partition(|by| repository.without_access.contains(&by.id));
        Ok(Readiness {
            approved_at: approved_by
                .iter()
                .chain(&approved_without_access)
                .map(|by| by.id)
                .zip(pull.approved_at)
                .collect(),
            target_changes: match repository.withheld {
                Some(Withheld::Targets) => Vec::new(),
                _ => pull.target_changes.clone(),
            },
            approved_by,
            approved_without_access,
            changes_requested: pull.changes_requested,
            review_required: pull.review_required,
            reviewers_unknown: false,
            is_behind: facts.is_open && !repository.commits[&facts.head].0.contains(&repository.tip()),
            checks: [checks_that(&pull.checks), repository.further_checks.clone()].concat(),
        })
    }

    async fn merge_checks(&self, _: &PullRequestFacts, _: &CommitId) -> Result<Vec<Check>, CallError> {
        Ok(self.request().merge_checks.clone())
    }

    async fn commits_between(&self, base: &CommitId, head: &CommitId) -> Result<Option<Vec<CommitNode>>, CallError> {
        let mut repository = self.get();
        let ends = repository.commits.get(base).zip(repository.commits.get(head));
        let commits = ends.map(|(base, head)| repository.nodes((&head.0 - &base.0).iter()));
        let pages = commits.as_ref().map_or(1, |commits| commits.len().div_ceil(100).max(1));
        repository.requests += pages;
        repository.history_requests += pages;
        Ok(commits)
    }

    async fn recent_commits(&self, head: &CommitId) -> Result<Vec<CommitNode>, CallError> {
        let repository = self.request();
        Ok(repository.nodes(repository.commits[head].0.iter()).into_iter().take(100).collect())
    }

    async fn branch_updates(&self, branch: &str) -> Result<Vec<BranchUpdate>, CallError> {
        let repository = self.request();
        let Some(pull) = repository.pulls.values().find(|pull| pull.facts.branch == branch) else {
            return Ok(repository.updates.iter().rev().take(100).cloned().collect());
        };
        let updates = pull.pushed.iter().enumerate().rev().map(|(index, after)| BranchUpdate {
            before: pull.pushed[..index].last().cloned(),
            after: after.clone(),
            by: pull.pushers.get(after).map_or_else(|| pull.facts.author.clone(), |by| account(*by)),
            is_push: true,
            at: Some(Timestamp::EPOCH),
        });
        Ok(updates.collect())
    }

    async fn merges_with(&self, commit: &CommitId) -> Result<Vec<u64>, CallError> {
        self.get().history_requests += 1;
        Ok(self
            .request()
            .pulls
            .values()
            .filter(|pull| pull.landed.contains(commit) || !pull.landed.is_empty() && pull.facts.head == *commit)
            .map(|pull| pull.facts.number)
            .collect())
    }

    async fn commit_author(&self, commit: &CommitId) -> Result<Option<Account>, CallError> {
        let repository = self.request();
        let in_pull_request = || repository.pulls.values().find_map(|pull| pull.written.get(commit));
        Ok(repository.authors.get(commit).or_else(in_pull_request).copied().map(account))
    }

    async fn contributors(&self, facts: &PullRequestFacts) -> Result<Contributors, CallError> {
        let repository = self.request();
        let pull = &repository.pulls[&facts.number];
        let added = pull.own.iter().map(|(by, _)| by).filter(|by| **by < REVERT_IN_STAGING);
        let pushers = match repository.withheld {
            Some(Withheld::Pushers) => Vec::new(),
            _ => pull.other_pushers.iter().chain(added).copied().map(account).collect(),
        };
        let written = pull.written.iter().filter(|(commit, _)| repository.commits[&facts.head].0.contains(commit));
        Ok(Contributors { authors: written.map(|(commit, by)| (commit.clone(), account(*by))).collect(), pushers })
    }

    async fn directory(&self, commit: &CommitId, path: &str, _: &TreeEntry) -> Result<Directory, CallError> {
        let mut repository = self.request();
        repository.directory_requests += 1;
        if let Some(error) = &repository.directory_error {
            return Err(error.clone());
        }

        let entry = |mode: &str, id: String| TreeEntry { mode: mode.to_owned(), id };
        let resources = repository.resources(commit).into_iter().map(|one| format!("{one:?}"));
        let mut files = Directory::from_iter(resources.map(|name| (name.clone(), entry("100644", name))));
        let shared = repository.shared_file.get(commit);
        files.extend(shared.map(|(mode, text)| ("main.tf".to_owned(), entry(mode, (*text).to_owned()))));
        Ok(if path.is_empty() { [("shared".to_owned(), entry("040000", format!("{files:?}")))].into() } else { files })
    }

    async fn contains(&self, commit: &CommitId, ancestor: &CommitId) -> Result<bool, CallError> {
        let repository = self.request();
        let is_applied = |one| repository.withheld == Some(Withheld::Order) && repository.applied.as_ref() == Some(one);
        Ok(is_applied(ancestor)
            || !is_applied(commit) && repository.commits.get(commit).is_some_and(|known| known.0.contains(ancestor)))
    }

    async fn branch_head(&self, branch: &str) -> Result<Option<CommitId>, CallError> {
        let meanwhile = self.get().merges_meanwhile.take();
        if let Some((number, by)) = meanwhile {
            self.get().merge(number, by, Method::Squash);
        }
        let head = |repository: &Repository| match repository.main.get(2) {
            Some(stale) if repository.withheld == Some(Withheld::LaterMerges) => stale.clone(),
            _ => repository.tip(),
        };
        Ok((branch == "main").then(|| head(&self.request())))
    }

    async fn default_branch(&self) -> Result<String, CallError> {
        Ok("main".to_owned())
    }

    async fn queued_as(&self, _: &PullRequestFacts) -> Result<Vec<CommitId>, CallError> {
        Ok(Vec::new())
    }

    async fn file(&self, path: &str, at: &str) -> Result<Option<Vec<u8>>, CallError> {
        if path == "shared/main.tf" {
            return Ok(self
                .request()
                .shared_file
                .get(&at.parse::<CommitId>().unwrap())
                .map(|(_, text)| text.as_bytes().to_vec()));
        }
        Ok((path == "plangate.yaml" && self.request().with_settings.contains(at)).then(Vec::new))
    }

    async fn comments(&self, number: u64, since: Timestamp) -> Result<Vec<Comment>, CallError> {
        self.get().readings.push(number);
        Ok(self.request().pull(number).comments.iter().filter(|comment| comment.at >= since).cloned().collect())
    }

    async fn write_comment(&self, number: u64, _: Option<u64>, text: &str) -> Result<WrittenComment, CallError> {
        let mut repository = self.write()?;
        repository.pull(number).last_edit = Some(LastEdit { at: repository.now.unwrap(), is_by_author: true });
        repository.pull(number).shown = text.replace('\\', "");
        Ok(WrittenComment { id: number, at: repository.now.unwrap() })
    }

    async fn last_edit(&self, comment: u64) -> Result<Option<LastEdit>, CallError> {
        let mut repository = self.request();
        let present = repository.pull(comment).last_edit;
        let former = repository.read_edits.insert(comment, present).flatten();
        Ok(if repository.has_late_reads { former } else { present })
    }

    async fn pushers(&self, facts: &PullRequestFacts) -> Result<Vec<Account>, CallError> {
        Ok(self.contributors(facts).await?.pushers)
    }

    fn tells_merges_from_pushes(&self) -> bool {
        !self.get().hides_merges
    }

    async fn react(&self, _: u64, _: u64, _: bool) -> Result<(), CallError> {
        Ok(())
    }

    async fn statuses(&self, facts: &PullRequestFacts) -> Result<Vec<ShownStatus>, CallError> {
        Ok(self
            .request()
            .statuses
            .iter()
            .filter(|((commit, _), _)| *commit == facts.head)
            .map(|(_, one)| one.clone())
            .collect())
    }

    async fn set_status(
        &self,
        facts: &PullRequestFacts,
        status: &Status,
        _: Option<&ShownStatus>,
    ) -> Result<(), CallError> {
        let Status { name, state, summary, .. } = status.clone();
        self.write()?.statuses.insert((facts.head.clone(), name.clone()), ShownStatus { id: 1, name, state, summary });
        Ok(())
    }
}

impl Pull {
    /// Whether a diff of its comment has the resource with this address.
    pub(super) fn shows(&self, address: &str) -> bool {
        let diffs = self.shown.split("```").filter(|block| block.starts_with("diff"));
        diffs.flat_map(|diff| diff.split([' ', '\n', ':'])).any(|word| word == address)
    }
}
