//! Bob brings Ana's pull request up to date and then reviews it. His review counts only if he is proven to have added nothing.

use plangate_base::purpose::CommitId;
use plangate_git_hosts::CallError;
use plangate_records::run::lifecycle::Status;
use serde_json::json;

use super::gate::Team;
use super::on_merge::on_merge_team;
use super::repository::{Method, Repository};
use crate::tests::world::{ANA, BOB, CLEO, DAN, RENOVATE};

/// Ana's pull request with two commits, which the main branch has overtaken.
struct Overtaken {
    team: Team,
    number: u64,
    base: CommitId,
    commits: [CommitId; 2],
    tip: CommitId,
}

const FIRST: (u64, usize) = (ANA, 901);
const SECOND: (u64, usize) = (ANA, 902);
const BOBS: (u64, usize) = (BOB, 903);

impl Overtaken {
    async fn new() -> Self {
        Self::opened_by(on_merge_team(true, false).await, ANA).await
    }

    async fn opened_by(mut team: Team, opener: u64) -> Self {
        let base = team.host.get().tip();
        let number = team.host.get().open(opener);
        let first = team.host.get().commit(std::slice::from_ref(&base), [FIRST].into());
        let second = team.host.get().commit(std::slice::from_ref(&first), [SECOND].into());
        team.host.get().push_commit(number, ANA, &second);
        team.host.get().pull(number).own = [FIRST, SECOND].into();
        team.reruns_job(number).await;

        overtake(&mut team).await;
        let tip = team.host.get().tip();
        Self { team, number, base, commits: [first, second], tip }
    }

    fn commit(&self, parents: &[&CommitId], added: &[(u64, usize)]) -> CommitId {
        let parents = Vec::from_iter(parents.iter().copied().cloned());
        self.team.host.get().commit(&parents, added.iter().copied().collect())
    }

    /// A commit that lacks a resource of its parents.
    fn commit_without(&self, parents: &[&CommitId], removed: (u64, usize)) -> CommitId {
        self.team.host.get().removes = Some(removed);
        let commit = self.commit(parents, &[]);
        self.team.host.get().removes = None;
        commit
    }

    fn push(&self, by: u64, commit: &CommitId) {
        self.team.host.get().push_commit(self.number, by, commit);
    }

    fn update_branch(&self, by: u64) -> CommitId {
        self.team.host.get().update_branch(self.number, by)
    }

    fn rebased(&self) -> CommitId {
        self.commit(&[&self.commit(&[&self.tip], &[FIRST])], &[SECOND])
    }

    async fn bob_reviews(&mut self) {
        self.team.reruns_job(self.number).await;
        self.team.reviews(self.number, BOB).await;
    }

    /// Whether Bob's review alone gets the pull request applied. The plan says the same before the merge.
    async fn is_applied_after(&mut self, merger: u64, method: Method) -> bool {
        self.bob_reviews().await;
        let is_approved = self.team.plan_of(self.number).has_enough_approvals();
        if method == Method::FastForward {
            self.team.host.get().pull(self.number).landed.extend(self.commits.clone());
        }
        self.team.merges(&[self.number], merger, method).await;
        let run = self.team.plan_of(self.number);
        assert_eq!(run.status == Status::Applied, is_approved, "{method:?} {:?}", run.findings());
        assert!(!self.team.approves(BOB).await);
        assert_eq!(self.team.estate.contains(&FIRST), is_approved);
        is_approved
    }

    async fn is_applied(&mut self) -> bool {
        self.is_applied_after(ANA, Method::Merge).await
    }
}

async fn overtake(team: &mut Team) {
    team.lands(CLEO, DAN).await;
    while team.approves(DAN).await {}
    assert!(team.has_applied_main());
}

#[tokio::test]
async fn a_reviewer_who_pressed_update_branch_approves_whoever_merges_and_however() {
    for (merger, method) in
        [(ANA, Method::Merge), (BOB, Method::Squash), (ANA, Method::Rebase), (BOB, Method::FastForward)]
    {
        let mut pull = Overtaken::new().await;
        pull.update_branch(BOB);
        assert!(pull.is_applied_after(merger, method).await, "{method:?}");
        assert_eq!(pull.team.plan_of(pull.number).decision.unwrap().by.name(), "bob");
    }
}

#[tokio::test]
async fn so_does_one_who_rebased_or_updated_twice() {
    let mut pull = Overtaken::new().await;
    pull.push(BOB, &pull.rebased());
    assert!(pull.is_applied().await);

    let mut pull = Overtaken::new().await;
    pull.update_branch(BOB);
    overtake(&mut pull.team).await;
    pull.update_branch(BOB);
    assert!(pull.is_applied().await);
}

#[tokio::test]
async fn a_merge_with_anything_of_its_own_is_authorship() {
    let merges: [fn(&Overtaken) -> CommitId; 5] = [
        // The conflict editor adds, drops a part of the pull request, or undoes what the main branch got.
        |pull| pull.commit(&[&pull.commits[1], &pull.tip], &[BOBS]),
        |pull| pull.commit_without(&[&pull.commits[1], &pull.tip], SECOND),
        |pull| pull.commit_without(&[&pull.commits[1], &pull.tip], pull.team.resource_of(pull.number + 1)),
        // The second parent is not on the main branch. A merge by rebase would bring it, even if the merge commit leaves it out.
        |pull| pull.commit(&[&pull.commits[1], &pull.commit(&[&pull.tip], &[BOBS])], &[]),
        |pull| pull.commit_without(&[&pull.commits[1], &pull.commit(&[&pull.tip], &[BOBS])], BOBS),
    ];
    for (index, merge) in merges.into_iter().enumerate() {
        let mut pull = Overtaken::new().await;
        pull.push(BOB, &merge(&pull));
        assert!(!pull.is_applied().await, "{index}");
    }
}

#[tokio::test]
async fn a_rebase_with_anything_of_its_own_is_authorship() {
    let rebases: [fn(&Overtaken) -> CommitId; 4] = [
        |pull| pull.commit(&[&pull.commit(&[&pull.tip], &[FIRST])], &[SECOND, BOBS]),
        |pull| pull.commit(&[&pull.commit(&[&pull.commit(&[&pull.tip], &[BOBS])], &[FIRST])], &[SECOND]),
        // Only the last commit has the right files.
        |pull| pull.commit_without(&[&pull.commit(&[&pull.tip], &[FIRST, SECOND, BOBS])], BOBS),
        // The commits of the pull request stay where they were.
        |pull| pull.commit(&[&pull.commit(&[&pull.base], &[FIRST])], &[SECOND]),
    ];
    for (index, rebase) in rebases.into_iter().enumerate() {
        let mut pull = Overtaken::new().await;
        pull.push(BOB, &rebase(&pull));
        assert!(!pull.is_applied().await, "{index}");
    }
}

#[tokio::test]
async fn an_update_does_not_hide_what_else_the_reviewer_has_done() {
    let mut pull = Overtaken::new().await;
    pull.push(BOB, &pull.commit(&[&pull.commits[1]], &[BOBS]));
    pull.update_branch(BOB);
    assert!(!pull.is_applied().await);

    // Ana has pushed a commit of his, which his rebase gives another author.
    for rebases in [false, true] {
        let mut pull = Overtaken::new().await;
        pull.team.host.get().pull(pull.number).written.insert(pull.commits[0].clone(), BOB);
        match rebases {
            true => pull.push(BOB, &pull.rebased()),
            false => drop(pull.update_branch(BOB)),
        }
        assert!(!pull.is_applied().await, "{rebases}");
    }

    // The record of the branch lacks one of his pushes.
    let mut pull = Overtaken::new().await;
    pull.update_branch(BOB);
    pull.team.host.get().pull(pull.number).other_pushers.push(BOB);
    assert!(!pull.is_applied().await);
}

#[tokio::test]
async fn a_file_that_both_sides_changed_must_have_both_changes_and_no_other() {
    const FILE: &str = "100644";
    for (on_main, merged, is_applied) in [
        ("a\nb\nmain\n", (FILE, "ana\nb\nmain\n"), true),
        ("a\nb\nmain\n", (FILE, "ana\nbob\nmain\n"), false),
        ("a\nb\nmain\n", (FILE, "ana\nb\nc\n"), false),
        ("a\nb\nmain\n", ("120000", "ana\nb\nmain\n"), false),
        ("a\nb\nc\n", ("100755", "ana\nb\nc\n"), false),
        ("main\nb\nc\n", (FILE, "ana\nb\nc\n"), false),
        ("ana\nb\nc\n", (FILE, "ana\nb\nc\n"), false),
    ] {
        let mut pull = Overtaken::new().await;
        let update = pull.update_branch(BOB);
        pull.team.host.get().shared_file.extend([
            (pull.base.clone(), (FILE, "a\nb\nc\n")),
            (pull.commits[1].clone(), (FILE, "ana\nb\nc\n")),
            (pull.tip.clone(), (FILE, on_main)),
            (update, merged),
        ]);
        assert_eq!(pull.is_applied().await, is_applied, "{on_main} {merged:?}");
    }
}

#[tokio::test]
async fn a_merge_of_a_commit_that_lacks_the_former_base_is_authorship() {
    let mut pull = Overtaken::new().await;
    let side = pull.team.host.get().open(CLEO);
    let beside_tip = pull.commit(&[&pull.base], &[(CLEO, 904)]);
    pull.team.host.get().push_commit(side, CLEO, &beside_tip);
    pull.team.reruns_job(side).await;
    pull.team.reviews(side, DAN).await;
    pull.team.merges(&[side], CLEO, Method::Merge).await;
    while pull.team.approves(DAN).await {}

    let anas = pull.commit(&[&pull.commits[1], &pull.tip], &[]);
    pull.push(ANA, &anas);
    // Compared with the second parent alone, this merge adds nothing. But it undoes what overtook the pull request.
    pull.push(BOB, &pull.commit_without(&[&anas, &beside_tip], pull.team.resource_of(pull.number + 1)));
    assert!(!pull.is_applied().await);
}

#[tokio::test]
async fn what_cannot_be_read_or_takes_too_many_requests_is_authorship() {
    let mut pull = Overtaken::new().await;
    pull.update_branch(BOB);
    pull.team.host.get().directory_error = Some(CallError::never("too_many_entries"));
    assert!(!pull.is_applied().await);

    let mut pull = Overtaken::new().await;
    for _ in 0..12 {
        pull.update_branch(BOB);
        overtake(&mut pull.team).await;
    }
    assert!(!pull.is_applied().await);
}

#[tokio::test]
async fn a_reconciliation_reads_each_directory_once() {
    let mut pull = Overtaken::new().await;
    assert_eq!(pull.team.host.get().directory_requests, 0);
    pull.update_branch(BOB);
    pull.bob_reviews().await;

    pull.team.host.get().directory_requests = 0;
    pull.team.webhook(pull.number).await;
    assert_eq!(pull.team.host.get().directory_requests, 8);
}

#[tokio::test]
async fn a_merge_queue_may_merge_another_pull_request_in_the_same_push() {
    let mut pull = Overtaken::new().await;
    pull.update_branch(BOB);
    pull.bob_reviews().await;
    let next = pull.team.reviewed_pull_request(CLEO).await;
    let join = |repository: &mut Repository| {
        repository.merge(pull.number, ANA, Method::Merge);
        repository.merge(next, ANA, Method::Merge);
        let last = repository.updates.pop().unwrap();
        repository.updates.last_mut().unwrap().after = last.after;
    };
    join(&mut pull.team.host.get());

    pull.team.webhook(pull.number).await;
    let record = plangate_control::pull_requests::records::find(
        &pull.team.world.store,
        &pull.team.plan_of(pull.number).on_merge.unwrap().pull_request,
    )
    .await
    .unwrap();
    assert_eq!(Vec::from_iter(record.reviewers), [BOB]);
}

#[tokio::test]
async fn the_change_of_a_bot_belongs_to_the_person_who_pushed_it() {
    let mut team = on_merge_team(true, false).await;
    team.adds_account("renovate", RENOVATE, true).await;
    let mut pull = Overtaken::opened_by(team, RENOVATE).await;
    pull.update_branch(BOB);
    assert!(pull.is_applied_after(BOB, Method::Squash).await);
    assert_eq!(pull.team.plan_of(pull.number).proposer.person.as_str(), "ana");
}

#[tokio::test]
async fn with_a_workspace_in_another_mode_an_update_is_authorship_and_costs_no_request() {
    let after_merge = json!({ "propose_on_merge": true });
    let mut released = Team::new(after_merge.clone()).await;
    overtake(&mut released).await;
    let mut mixed = on_merge_team(true, false).await;
    mixed.adds_staging(after_merge).await;

    for team in [released, mixed] {
        let mut pull = Overtaken::opened_by(team, ANA).await;
        pull.update_branch(BOB);
        pull.bob_reviews().await;
        pull.team.merges(&[pull.number], ANA, Method::Merge).await;
        assert!(!pull.team.approves(BOB).await && !pull.team.estate.contains(&FIRST));
        assert_eq!(pull.team.host.get().directory_requests, 0);
    }
}
