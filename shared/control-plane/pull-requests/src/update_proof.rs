//! Proves that an account has only brought a pull request up to date with its target branch, by a merge or a rebase.
//!
//! What a forge says about such a commit proves nothing. GitHub signs the commits of its conflict editor, which can have any content,
//! like those of *Update branch*, and a rebase looks like any force push. So the merge is repeated here: each commit that the account
//! has pushed must have exactly the files that result from the commit before the push and a newer commit of the target branch.
//! Git's object ids decide that wherever only one side has changed, so that only the paths which both have changed are read.

mod lines;

use std::collections::{BTreeMap, BTreeSet};

use plangate_base::purpose::CommitId;
use plangate_git_hosts::{BranchUpdate, CallError, CommitNode, Contributors, Directory, GitHost, TreeEntry};

/// The most reads for one pull request. An update by merge takes about 7, and 4 more for each path that both sides have changed.
const MAX_READS: usize = 60;

/// The common base, the pull request, the target branch, and what is said to be their merge.
type Sides<T> = [T; 4];

/// The commits up to a head that the target branch lacks.
#[derive(Clone)]
struct OwnCommits(Vec<CommitNode>);

impl OwnCommits {
    fn parents(&self, commit: &CommitId) -> Option<&[CommitId]> {
        self.0.iter().find(|node| node.id == *commit).map(|node| node.parents.as_slice())
    }

    /// Their parents on the target branch, newest first.
    fn boundary(&self) -> impl Iterator<Item = &CommitId> {
        self.0.iter().flat_map(|node| &node.parents).filter(|parent| self.parents(parent).is_none())
    }

    /// All of them from `head` back, if none is a merge.
    fn linear<'c>(&'c self, head: &'c CommitId) -> Option<Vec<&'c CommitId>> {
        let (mut commits, mut next) = (Vec::new(), head);
        for _ in &self.0 {
            let [parent] = self.parents(next)? else { return None };
            commits.push(next);
            next = parent;
        }
        Some(commits)
    }
}

/// The reads for one pull request.
pub(crate) struct UpdateProof<'a> {
    forge: &'a dyn GitHost,
    /// The target branch without the pull request.
    target: CommitId,
    reads: usize,
    ranges: BTreeMap<CommitId, OwnCommits>,
    ancestors: BTreeSet<(CommitId, CommitId)>,
    directories: BTreeMap<String, Directory>,
    files: BTreeMap<String, Vec<u8>>,
}

impl<'a> UpdateProof<'a> {
    pub(crate) fn new(forge: &'a dyn GitHost, target: CommitId) -> Self {
        let (ranges, ancestors, directories, files) = Default::default();
        Self { forge, target, reads: 0, ranges, ancestors, directories, files }
    }

    /// Whether all that an account has done is such updates. `pushes` are all that the branch ever got.
    pub(crate) async fn has_only_updated(
        &mut self,
        account: u64,
        pushes: &[BranchUpdate],
        contributors: &Contributors,
    ) -> Result<bool, CallError> {
        let pushes = Vec::from_iter(pushes.iter().filter(|push| push.by.id == account));
        // GitLab also reports the pushes to a branch of the same name that was deleted.
        if pushes.len() < contributors.pushers.iter().filter(|pusher| pusher.id == account).count() {
            return Ok(false);
        }

        let mut written = BTreeSet::new();
        written
            .extend(contributors.authors.iter().filter(|(_, author)| author.id == account).map(|(commit, _)| commit));
        for push in pushes {
            let Some(before) = &push.before else { return Ok(false) };
            let own = self.own_commits(&push.after).await?;
            let is_update = match own.parents(&push.after) {
                Some([first, second]) if first == before && own.parents(second).is_none() => {
                    written.remove(&push.after);
                    self.is_merge(before, second, &push.after).await?
                }
                _ => own.parents(before).is_none() && self.is_rebase(account, before, &push.after).await?,
            };
            if !is_update {
                return Ok(false);
            }
        }
        Ok(written.is_empty())
    }

    async fn is_merge(&mut self, before: &CommitId, new_base: &CommitId, after: &CommitId) -> Result<bool, CallError> {
        let Some(base) = self.base(before).await? else { return Ok(false) };
        Ok(self.is_newer(new_base, &base).await? && self.has_merged_files([&base, before, new_base, after]).await?)
    }

    /// Each commit is compared, because a merge by rebase replays them one by one.
    async fn is_rebase(&mut self, account: u64, before: &CommitId, after: &CommitId) -> Result<bool, CallError> {
        let (old, new) = (self.own_commits(before).await?, self.own_commits(after).await?);
        let Some((base, new_base)) = old.boundary().next().zip(new.boundary().next()) else { return Ok(false) };
        let Some((old, new)) = old.linear(before).zip(new.linear(after)) else { return Ok(false) };
        if old.len() != new.len() || !self.is_newer(new_base, base).await? {
            return Ok(false);
        }

        for (old, new) in old.into_iter().zip(new) {
            // A rebase can give the account's own commit another author.
            let is_own = self.read()?.commit_author(old).await?.is_some_and(|author| author.id == account);
            if is_own || !self.has_merged_files([base, old, new_base, new]).await? {
                return Ok(false);
            }
        }
        Ok(true)
    }

    /// The merge base of a head and the target branch. `None` if there are several: a merge can then undo changes that no diff shows.
    async fn base(&mut self, head: &CommitId) -> Result<Option<CommitId>, CallError> {
        let own = self.own_commits(head).await?;
        let Some(newest) = own.boundary().next() else { return Ok(None) };
        for other in BTreeSet::from_iter(own.boundary()) {
            if other != newest && !self.is_newer(newest, other).await? {
                return Ok(None);
            }
        }
        Ok(Some(newest.clone()))
    }

    async fn has_merged_files(&mut self, commits: Sides<&CommitId>) -> Result<bool, CallError> {
        let mut worklist = vec![(String::new(), commits.map(|commit| Some(TreeEntry::root(commit))))];
        while let Some((path, entries)) = worklist.pop() {
            let is_merged = match &entries {
                [base, own, target, result] if own == base => result == target,
                [base, own, target, result] if target == base => result == own,
                // The change would leave the pull request, even if the target branch has reverted it since.
                [_, own, target, _] if own == target => false,
                _ if entries.iter().flatten().all(TreeEntry::is_directory) => {
                    worklist.extend(self.children(commits, &path, &entries).await?);
                    true
                }
                _ => self.has_merged_lines(commits, &path, &entries).await?,
            };
            if !is_merged {
                return Ok(false);
            }
        }
        Ok(true)
    }

    /// The path and the entries of each name that one of the directories has.
    async fn children(
        &mut self,
        commits: Sides<&CommitId>,
        path: &str,
        entries: &Sides<Option<TreeEntry>>,
    ) -> Result<Vec<(String, Sides<Option<TreeEntry>>)>, CallError> {
        for (commit, entry) in commits.into_iter().zip(entries) {
            if let Some(entry) = entry.as_ref().filter(|entry| !self.directories.contains_key(&entry.id)) {
                let directory = self.read()?.directory(commit, path, entry).await?;
                self.directories.insert(entry.id.clone(), directory);
            }
        }

        let directories = entries.each_ref().map(|entry| self.directories.get(&entry.as_ref()?.id));
        let names = BTreeSet::from_iter(directories.into_iter().flatten().flat_map(Directory::keys));
        let children = names.into_iter().map(|name| {
            let below = if path.is_empty() { name.clone() } else { format!("{path}/{name}") };
            (below, directories.map(|directory| directory?.get(name).cloned()))
        });
        Ok(children.collect())
    }

    async fn has_merged_lines(
        &mut self,
        commits: Sides<&CommitId>,
        path: &str,
        entries: &Sides<Option<TreeEntry>>,
    ) -> Result<bool, CallError> {
        let [Some(base), Some(own), Some(target), Some(result)] = entries else { return Ok(false) };
        let entries = [base, own, target, result];
        if !entries.iter().all(|entry| entry.is_file() && entry.mode == base.mode) {
            return Ok(false);
        }

        for (commit, entry) in commits.into_iter().zip(entries) {
            if !self.files.contains_key(&entry.id) {
                let content = self.read()?.file(path, commit.as_str()).await?.ok_or_else(CallError::unreadable)?;
                self.files.insert(entry.id.clone(), content);
            }
        }
        Ok(match entries.map(|entry| self.files.get(&entry.id)) {
            [Some(base), Some(own), Some(target), Some(result)] => {
                lines::merge(base, own, target).as_ref() == Some(result)
            }
            _ => false,
        })
    }

    async fn own_commits(&mut self, head: &CommitId) -> Result<OwnCommits, CallError> {
        if let Some(known) = self.ranges.get(head) {
            return Ok(known.clone());
        }
        let commits = self.read()?.commits_between(&self.target, head).await?.ok_or_else(CallError::unreadable)?;
        Ok(self.ranges.entry(head.clone()).or_insert(OwnCommits(commits)).clone())
    }

    async fn is_newer(&mut self, commit: &CommitId, ancestor: &CommitId) -> Result<bool, CallError> {
        let pair = (commit.clone(), ancestor.clone());
        let is_newer =
            self.ancestors.contains(&pair) || commit != ancestor && self.read()?.contains(commit, ancestor).await?;
        self.ancestors.extend(is_newer.then_some(pair));
        Ok(is_newer)
    }

    /// The forge, for one more read.
    fn read(&mut self) -> Result<&'a dyn GitHost, CallError> {
        self.reads += 1;
        if self.reads <= MAX_READS { Ok(self.forge) } else { Err(CallError::never("too_many_entries")) }
    }
}
