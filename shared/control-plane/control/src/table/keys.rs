//! Every key of the table. The IAM policies of the functions name these partitions, so a change here changes who may write
//! what.

use plangate_base::digest::Digest;
use plangate_base::ids::{ChangeId, Person, RequestId, RunId, WorkspaceId};
use plangate_base::purpose::{CommitId, RepositoryName};
use plangate_base::time::Timestamp;
use plangate_records::audit::Chain;
use plangate_records::pull_request::PullRequestId;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Actor, Run};
use plangate_records::settings::DocumentKind;
use plangate_records::settings::source::Source;
use plangate_records::settings::workspace::StateLocation;

use crate::ports::store::Key;

/// The key of a run.
pub fn run_key(run: &RunId) -> Key {
    Key::new(format!("RUN#{run}"), "RUN")
}

/// The run that has this key, if it is the key of one.
pub fn run_of_key(key: &Key) -> Option<RunId> {
    key.pk.strip_prefix("RUN#")?.parse().ok()
}

/// The partition of the listing index that has a workspace's runs.
pub fn runs_list(workspace: &WorkspaceId) -> String {
    format!("RUNS#{workspace}")
}

/// The partition of the index `open` that has the open runs, by the time of their last change.
pub const OPEN_RUNS: &str = "OPEN";

/// What the partitions of the index `open` begin with that have runs by status.
const RUNS_BY_STATUS: &str = "STATUS#";

/// The partition of the index `open` that has the runs of all workspaces with this status, by their ids. Some statuses share one,
/// because a list of all runs reads every partition.
pub fn status_list(status: Status) -> String {
    let name = match status {
        Status::Queued => "queued",
        Status::AwaitingApproval => "waiting",
        Status::Proposed | Status::Planning | Status::Evaluating => "working",
        Status::Reviewing | Status::Approved | Status::Applying => "working",
        Status::NoChanges | Status::Planned | Status::Applied => "completed",
        Status::Rejected | Status::Expired | Status::Failed | Status::Canceled => "stopped",
    };
    format!("{RUNS_BY_STATUS}{name}")
}

/// The index that has a list.
pub fn index_of(list: &str) -> &'static str {
    if list == OPEN_RUNS || list.starts_with(RUNS_BY_STATUS) { "open" } else { "lists" }
}

/// The key of the time from which on the lists by status have all runs. It is beside the head of a chain, where `api` may write.
pub(crate) fn status_lists_key() -> Key {
    Key::new(format!("CHAIN#{}", Chain::Gate), "LISTS")
}

/// The key of a run's decision. People's decisions and automatic approvals have partitions of their own: IAM allows only
/// the functions in which people decide to write the first, and only `review` to write the second.
pub fn decision_key(run: &RunId, by: &Actor) -> Key {
    match by {
        Actor::Automatic => Key::new(format!("AUTO#{run}"), "DEC"),
        Actor::Person { .. } | Actor::Slack { .. } | Actor::Forge { .. } | Actor::Oidc { .. } | Actor::Gate { .. } => {
            Key::new(format!("DEC#{run}"), "DEC")
        }
    }
}

/// The key of a person's approval that was not the decision. It is in the partition of the decision, so the same functions can
/// write it.
pub(crate) fn agreement_key(run: &RunId, person: &Person) -> Key {
    Key::new(format!("DEC#{run}"), format!("BY#{person}"))
}

/// The key of a person's review of the pull request that counts as an approval. It is in the same partition.
pub(crate) fn review_key(run: &RunId, person: &Person) -> Key {
    Key::new(format!("DEC#{run}"), format!("REVIEW#{person}"))
}

/// The key of the runs in a workspace that await the merge of a pull request.
pub(crate) fn unmerged_runs_key(workspace: &WorkspaceId, id: &PullRequestId) -> Key {
    Key::new(workspace_partition(workspace), pull_request_partition("UNMERGED#", id))
}

/// The key of a person's signed approval. It is in the same partition, beside the record of that approval.
pub(crate) fn signed_approval_key(run: &RunId, person: &Person) -> Key {
    Key::new(format!("DEC#{run}"), format!("SIGNED#{person}"))
}

/// The key of the question to the reviewer about a run. Only `review` can write it.
pub(crate) fn question_key(run: &RunId) -> Key {
    Key::new(format!("AUTO#{run}"), "ASKED")
}

/// The key of the question what will fail in a run. Only `review` can write it.
pub(crate) fn warning_question_key(run: &RunId) -> Key {
    Key::new(format!("AUTO#{run}"), "ASKED#WARNING")
}

/// The key of the last event of an audit chain.
pub(crate) fn chain_head_key(chain: &Chain) -> Key {
    Key::new(format!("CHAIN#{chain}"), "HEAD")
}

/// The chain whose last event has this partition key, if it is one.
pub(crate) fn chain_of_head(pk: &str) -> Option<Chain> {
    pk.strip_prefix("CHAIN#")?.parse().ok()
}

/// The partition of the listing index that has the chains with an event on the day of `at`.
pub(crate) fn changed_chains_list(at: Timestamp) -> String {
    format!("HEADS#{}", at.day())
}

/// The key of a workspace's lock.
pub fn lock_key(workspace: &WorkspaceId) -> Key {
    Key::new(workspace_partition(workspace), "LOCK")
}

/// The partition of a workspace: its lock, its queue, its last recorded state, its drift.
pub(crate) fn workspace_partition(workspace: &WorkspaceId) -> String {
    format!("WS#{workspace}")
}

/// What the sort keys of queue entries begin with.
pub(crate) const QUEUE: &str = "Q#";

/// What those of urgent runs begin with. They sort first.
pub(crate) const URGENT: &str = "Q#-";

/// The key of the entry of a run in its workspace's queue.
pub(crate) fn queue_key_of(run: &Run, position: u64) -> Key {
    match run.urgent() {
        Some(_) => Key::new(workspace_partition(&run.workspace), format!("{URGENT}{position:020}")),
        None => queue_entry_key(&run.workspace, position),
    }
}

/// The key of the entry of a run that is not urgent.
pub fn queue_entry_key(workspace: &WorkspaceId, position: u64) -> Key {
    Key::new(workspace_partition(workspace), format!("{QUEUE}{position:020}"))
}

/// The key of a workspace's last recorded state.
pub(crate) fn state_tracker_key(workspace: &WorkspaceId) -> Key {
    Key::new(workspace_partition(workspace), "KNOWN")
}

/// The key of the mark that everything was destroyed in a workspace.
pub(crate) fn destroyed_key(workspace: &WorkspaceId) -> Key {
    Key::new(workspace_partition(workspace), "DESTROYED")
}

/// The key of the last applies of a workspace, and of its reservation.
pub(crate) fn apply_history_key(workspace: &WorkspaceId) -> Key {
    Key::new(workspace_partition(workspace), "APPLIES")
}

/// The key of the stops of a workspace.
pub(crate) fn stops_key(workspace: &WorkspaceId) -> Key {
    Key::new(workspace_partition(workspace), "STOPS")
}

/// The key of what pauses auto-approval in a workspace.
pub(crate) fn pause_key(workspace: &WorkspaceId) -> Key {
    Key::new(workspace_partition(workspace), "PAUSE")
}

/// The key of how many dismissals a workspace has had.
pub(crate) fn dismissals_key(workspace: &WorkspaceId) -> Key {
    Key::new(workspace_partition(workspace), "DISMISSALS")
}

/// The key of one dismissal, by its number in the workspace.
pub(crate) fn dismissal_key(workspace: &WorkspaceId, number: u64) -> Key {
    Key::new(workspace_partition(workspace), format!("DISMISSAL#{number}"))
}

/// The key of the status of a workspace's migration.
pub(crate) fn migration_key(workspace: &WorkspaceId) -> Key {
    Key::new(workspace_partition(workspace), "MIGRATION")
}

/// The key of what the newest push says about a workspace's own backend.
pub(crate) fn branch_backend_key(workspace: &WorkspaceId) -> Key {
    Key::new(workspace_partition(workspace), "BACKEND")
}

/// What the sort keys of news for Slack begin with. `notify` follows the table's stream and posts them.
pub const NEWS: &str = "NEWS#";

/// The key of news that begin in a workspace. Every function that ends runs may write there.
pub(crate) fn news_key(workspace: &WorkspaceId, name: &str) -> Key {
    Key::new(workspace_partition(workspace), format!("{NEWS}{name}"))
}

/// The key of the upstream runs that have to stand for the runs of a commit.
pub(crate) fn upstream_changes_key(workspace: &WorkspaceId, commit: &CommitId) -> Key {
    Key::new(workspace_partition(workspace), format!("UPSTREAM#{}", commit.as_str()))
}

/// The key of the release that created a workspace, which 0.5 to 0.8 wrote. Only the upgrade reads it.
pub(crate) fn creation_key(workspace: &WorkspaceId) -> Key {
    Key::new(workspace_partition(workspace), "CREATED")
}

/// The key of what is known about the branch around a commit.
pub(crate) fn branch_facts_key(workspace: &WorkspaceId, commit: &CommitId) -> Key {
    Key::new(workspace_partition(workspace), format!("BRANCH#{}", commit.as_str()))
}

/// The key of the newest files of a workspace on its branch.
pub(crate) fn branch_files_key(workspace: &WorkspaceId) -> Key {
    Key::new(workspace_partition(workspace), "FILES")
}

/// The key of the stops and broken conditions that a run shows.
pub(crate) fn shown_reasons_key(run: &RunId) -> Key {
    Key::new(format!("CHAIN#{}", Chain::Run(run.clone())), "SHOWN")
}

/// The key of the newest check before the apply of a run.
pub(crate) fn apply_check_key(run: &RunId) -> Key {
    Key::new(format!("CHAIN#{}", Chain::Run(run.clone())), "CHECK")
}

/// The key of the findings that each decision on a run records.
pub(crate) fn shown_findings_key(run: &RunId) -> Key {
    Key::new(format!("CHAIN#{}", Chain::Run(run.clone())), "FINDINGS")
}

/// The key of the drift that was found in a workspace.
pub(crate) fn drift_key(workspace: &WorkspaceId) -> Key {
    Key::new(workspace_partition(workspace), "DRIFT")
}

/// The key of the outside changes that refreshes have found, and that no apply has written into the state yet.
pub(crate) fn outside_changes_key(workspace: &WorkspaceId) -> Key {
    Key::new(workspace_partition(workspace), "REFRESHED")
}

/// The key of a workspace's last drift check.
pub(crate) fn drift_check_key(workspace: &WorkspaceId) -> Key {
    Key::new(format!("DRIFT#{workspace}"), "LOOK")
}

/// The key of the runs that check an apply. It is beside the head of the chain of the applied run, where every function may write that ends
/// or proposes runs.
pub(crate) fn confirmation_key(applied: &RunId) -> Key {
    Key::new(format!("CHAIN#{}", Chain::Run(applied.clone())), "CONFIRMATION")
}

/// The partition of the listing index that has the applies for which a check may have to be proposed.
pub(crate) const OPEN_CONFIRMATIONS: &str = "CONFIRMATIONS";

/// The key of the mark that what an apply has published has to be indexed, and its readers checked. It is beside the confirmation.
pub(crate) fn readers_key(applied: &RunId) -> Key {
    Key::new(format!("CHAIN#{}", Chain::Run(applied.clone())), "READERS")
}

/// The key of a workspace's last run that has found no changes. Every function that ends runs may write there.
pub(crate) fn last_match_key(workspace: &WorkspaceId) -> Key {
    Key::new(format!("CHAIN#{}", Chain::Workspace(workspace.clone())), "MATCHED")
}

/// The partition of the listing index that has the applies whose readers are not checked yet.
pub(crate) const UNCHECKED_READERS: &str = "READERS";

/// The key of the owners of an object of AWS. IAM allows only `drift` to write it.
pub(crate) fn object_key(object: &Digest) -> Key {
    Key::new(format!("OBJECT#{}", object.hex()), "OWNERS")
}

/// The key of the run with the last list of objects that the index has whole. It is beside the drift check, where `drift` may write.
pub(crate) fn indexed_objects_key(workspace: &WorkspaceId) -> Key {
    Key::new(drift_check_key(workspace).pk, "OBJECTS")
}

/// The key of the workspaces that use an object of AWS. IAM allows only `drift` to write it.
pub(crate) fn object_users_key(identifier: &Digest) -> Key {
    Key::new(object_key(identifier).pk, "USERS")
}

/// Like [`indexed_objects_key`], for the list of what a workspace uses.
pub(crate) fn indexed_uses_key(workspace: &WorkspaceId) -> Key {
    Key::new(drift_check_key(workspace).pk, "USES")
}

/// The key of one part of a workspace's searchable resources.
pub(crate) fn catalog_key(workspace: &WorkspaceId, part: usize) -> Key {
    Key::new(drift_check_key(workspace).pk, format!("RESOURCES#{part}"))
}

/// The key of the other workspaces that use objects which a run takes away.
pub(crate) fn users_of_run_key(run: &RunId) -> Key {
    Key::new(format!("CHAIN#{}", Chain::Run(run.clone())), "USERS")
}

/// The key of a run's comparisons with upstream workspaces.
pub(crate) fn upstream_comparisons_key(run: &RunId) -> Key {
    Key::new(format!("CHAIN#{}", Chain::Run(run.clone())), "UPSTREAM")
}

/// The key of the other workspaces that own objects of a run. It is beside the confirmation.
pub(crate) fn matches_key(run: &RunId) -> Key {
    Key::new(format!("CHAIN#{}", Chain::Run(run.clone())), "OWNERS")
}

/// The key of the runs that wait for a run.
pub(crate) fn later_runs_key(earlier: &RunId) -> Key {
    Key::new(format!("CHAIN#{}", Chain::Run(earlier.clone())), "LATER")
}

/// The key of a run's review in shadow mode. IAM allows only `review` to write it.
pub(crate) fn shadow_review_key(run: &RunId) -> Key {
    Key::new(format!("AUTO#{run}"), "SHADOW")
}

/// The partition of the listing index that has a workspace's reviews in shadow mode.
pub(crate) fn shadow_reviews_list(workspace: &WorkspaceId) -> String {
    format!("SHADOWS#{workspace}")
}

/// The key of what a workspace has spent of its budget of automatic approvals. IAM allows only `review` to write it.
pub(crate) fn approval_budget_key(workspace: &WorkspaceId) -> Key {
    Key::new(format!("AUTO#{workspace}"), "BUDGET")
}

/// The same for all workspaces together.
pub(crate) fn global_approval_budget_key() -> Key {
    Key::new("AUTO#gate", "BUDGET")
}

/// The key of the format of the stored data. IAM allows only `configure` to write it.
pub(crate) fn format_key() -> Key {
    Key::new("FORMAT", "FORMAT")
}

/// The key of the freeze of all workspaces.
pub(crate) fn global_freeze_key() -> Key {
    Key::new("FREEZE#gate", "FREEZE")
}

/// The item that says whether an apply waits for Fargate.
pub(crate) fn capacity_key() -> Key {
    Key::new("CAPACITY", "APPLY")
}

/// The item with the time at which Fargate has last refused any task.
pub(crate) fn shortage_key() -> Key {
    Key::new("CAPACITY", "SHORT")
}

/// The partition that lists every workspace. It is read consistently; an index may lag.
pub(crate) const WORKSPACES: &str = "WORKSPACES";

/// The key of a configuration document.
pub fn config_key(kind: DocumentKind, id: &str) -> Key {
    Key::new(format!("DOC#{}#{id}", kind.as_str()), "DOC")
}

/// The partition of the listing index that has all documents of a kind.
pub fn config_list(kind: DocumentKind) -> String {
    format!("DOCS#{}", kind.as_str())
}

/// The key of the revision of the configuration.
pub(crate) fn revision_key() -> Key {
    Key::new("DOC#revision", "REVISION")
}

/// The partition that has the changes of the configuration that needed a second person. It is read consistently.
pub const CHANGES: &str = "CHANGES";

/// The key of a change of the configuration that needed a second person.
pub(crate) fn change_key(id: &ChangeId) -> Key {
    Key::new(CHANGES, id.as_str())
}

/// The change that has this key, if it is the key of one or of a decision about it.
pub fn change_of_key(key: &Key) -> Option<ChangeId> {
    if key.pk == CHANGES { key.sk.parse().ok() } else { key.pk.strip_prefix("DEC#")?.parse().ok() }
}

/// The key of a part of the documents of a change. They can be larger than an item. `round` tells changes with the same id apart.
pub(crate) fn change_part_key(id: &ChangeId, round: &str, part: usize) -> Key {
    Key::new(format!("CHANGE#{id}"), format!("{round}#PART#{part:04}"))
}

/// The key of the answer that a change got when it wrote its document with this number.
pub(crate) fn change_written_key(id: &ChangeId, round: &str, document: usize) -> Key {
    Key::new(format!("CHANGE#{id}"), format!("{round}#WRITTEN#{document:04}"))
}

/// The key of the decision about a change. As for runs, IAM allows only functions to write it in which people decide.
pub(crate) fn change_decision_key(id: &ChangeId) -> Key {
    Key::new(format!("DEC#{id}"), "DEC")
}

/// The partition with former administrators (`configuration/administrators.rs`).
pub(crate) const ADMINISTRATORS: &str = "ADMINISTRATORS";

/// The key of the mark that a live workspace was deleted.
pub(crate) fn live_key() -> Key {
    Key::new("DOC#live", "LIVE")
}

/// The key of a former administrator.
pub(crate) fn administrator_key(person: &Person) -> Key {
    Key::new(ADMINISTRATORS, person.as_str())
}

/// The key of the record of a purged bundle. IAM allows only `purge` to write it.
pub(crate) fn purged_bundle_key(workspace: &WorkspaceId, bundle: &Digest) -> Key {
    Key::new(format!("PURGED#{workspace}"), bundle.hex())
}

/// The partition that lists the documents of a folder that is applied.
pub(crate) fn source_partition(source: &Source) -> String {
    format!("DOC#source/{}", source.name)
}

/// The key of a policy that was pinned under its digest.
pub fn policy_key(digest: &Digest) -> Key {
    Key::new(format!("POLICY#{digest}"), "POLICY")
}

/// The key that reserves a value for one workspace.
pub(crate) fn unique_key(name: &str, value: &str) -> Key {
    Key::new(format!("UNIQUE#{name}#{value}"), "UNIQUE")
}

/// The value that reserves a state.
pub(crate) fn state_value(state: &StateLocation) -> String {
    format!("{}/{}", state.bucket, state.key)
}

/// The key of the mark that a workspace has given up a state with infrastructure. It is beside the reservation of the state.
pub(crate) fn applied_state_key(state: &StateLocation) -> Key {
    Key::new(unique_key("state", &state_value(state)).pk, "APPLIED")
}

/// The key of an IAM identity: one session of a role, or all of them.
pub(crate) fn identity_key(account: &str, role: &str, session: Option<&str>) -> Key {
    Key::new(format!("IDENTITY#{account}/{role}"), session.map_or("ROLE".to_owned(), |name| format!("SESSION#{name}")))
}

/// The key of a Slack user. An AWS account is digits, so no IAM identity has this key.
pub(crate) fn slack_identity_key(team: &str, user: &str) -> Key {
    Key::new(format!("IDENTITY#slack/{team}/{user}"), "USER")
}

/// The key of an account of GitHub or GitLab. Hosts are written in small letters.
pub(crate) fn forge_identity_key(host: &str, user: u64) -> Key {
    Key::new(format!("IDENTITY#forge/{}/{user}", host.to_ascii_lowercase()), "USER")
}

/// The key of the person who had such an account until it left their principal.
pub(crate) fn former_forge_identity_key(host: &str, user: u64) -> Key {
    Key::new(forge_identity_key(host, user).pk, "FORMER")
}

/// The key of a user of an OpenID Connect provider. An issuer has no space, so no two users share a key.
pub(crate) fn oidc_identity_key(issuer: &str, subject: &str) -> Key {
    Key::new(format!("IDENTITY#oidc/{issuer} {subject}"), "USER")
}

/// The key of the person who had such a user until it left their principal.
pub(crate) fn former_oidc_identity_key(issuer: &str, subject: &str) -> Key {
    Key::new(oidc_identity_key(issuer, subject).pk, "FORMER")
}

/// The key of a user without a principal, by the digest of their sign-in code. IAM allows only `console` to write it.
pub(crate) fn sign_in_code_key(code: &Digest) -> Key {
    Key::new(session_key(code).pk, "CODE")
}

/// The key of the mark that a sign-in code was redeemed. IAM allows only `api` to write it.
pub(crate) fn redeemed_code_key(code: &Digest) -> Key {
    Key::new(sign_in_link_key(code).pk, "REDEEMED")
}

/// The key of a link that signs in to the console, by the digest of its secret. IAM allows only `api` to write it.
pub(crate) fn sign_in_link_key(secret: &Digest) -> Key {
    Key::new(format!("SIGNIN#{}", secret.hex()), "LINK")
}

/// The key of a link from Slack's Review button, by the digest of its secret. IAM allows only `slack` to write it.
pub(crate) fn review_link_key(secret: &Digest) -> Key {
    Key::new(format!("REVIEW#{}", secret.hex()), "LINK")
}

/// The key of the mark that its person has pressed the button of such a link. IAM allows only `slack` to write it.
pub(crate) fn link_press_key(secret: &Digest) -> Key {
    Key::new(review_link_key(secret).pk, "PRESSED")
}

/// The key of what such a link has shown of a run. IAM allows only `console` to write it.
pub(crate) fn shown_plan_key(secret: &Digest, run: &RunId) -> Key {
    Key::new(used_key(secret).pk, format!("SHOWN#{run}"))
}

/// The key of a session of the console, by the digest of its secret. IAM allows only `console` to write it.
pub(crate) fn session_key(secret: &Digest) -> Key {
    Key::new(format!("SESSION#{}", secret.hex()), "SESSION")
}

/// The key of the mark that a link or a token of the console was used. IAM allows only `console` to write it.
pub(crate) fn used_key(secret: &Digest) -> Key {
    Key::new(format!("USED#{}", secret.hex()), "USED")
}

/// The partition with the grants of a person.
pub(crate) fn grants_partition(person: &Person) -> String {
    format!("GRANTED#{person}")
}

/// The partition with the grants of all groups. A group has more members than a transaction has items, so they cannot be indexed by member.
pub(crate) const GROUP_GRANTS: &str = "GRANTED#groups/all";

/// The key of a grant in the partition of its person, or in that of the groups.
pub(crate) fn grant_key(id: &str, person: Option<&Person>) -> Key {
    Key::new(person.map_or_else(|| GROUP_GRANTS.to_owned(), grants_partition), id)
}

/// The partition that lists the documents of a namespace, for grants that name it. The name of a person has no `/`.
pub(crate) fn namespace_partition(namespace: &str) -> String {
    format!("GRANTED#namespace/{namespace}")
}

/// The key of an answered API request.
pub(crate) fn request_key(caller: &Person, id: &RequestId) -> Key {
    Key::new(format!("REQ#{caller}"), id.as_str())
}

/// The key of the number of a person's writes. It is shorter than the ids of requests, which are beside it.
pub(crate) fn written_key(person: &Person) -> Key {
    Key::new(format!("REQ#{person}"), "WRITTEN")
}

/// The key of a signed message that was received.
pub(crate) fn message_key(mac: &[u8; 32]) -> Key {
    Key::new(format!("MAC#{}", Digest::from_raw(*mac).hex()), "MAC")
}

/// The key of an action in Slack.
pub(crate) fn action_key(action: &Digest) -> Key {
    Key::new(format!("ACT#{}", action.hex()), "ACT")
}

/// What the partitions of replies to Slack users begin with. `notify` follows the table's stream and sends them.
pub const REPLIES: &str = "WORD#";

/// The key of the reply to an action in Slack.
pub(crate) fn reply_key(action: &str) -> Key {
    Key::new(format!("{REPLIES}{action}"), "WORD")
}

/// The key of a message in Slack about the run or the change with this id.
pub(crate) fn notice_key(id: &str, topic: &str) -> Key {
    Key::new(format!("{NOTICES}{id}"), topic)
}

const NOTICES: &str = "NOTICE#";

/// The key of the event that Slack has the card of a pull request's failure. `notify` writes it, and `pull-requests` follows it.
pub(crate) fn posted_failure_key(id: &PullRequestId) -> Key {
    Key::new(pull_request_partition(NOTICES, id), "FAILURE#POSTED")
}

/// What the partitions of reports about pull requests begin with. `pull-requests` follows the table's stream.
pub const REPORTS: &str = "REPORT#";

/// What the partitions of events of pull requests begin with. `pull-requests` follows the table's stream.
pub const PULL_REQUEST_EVENTS: &str = "EVENT#";

/// What the partitions of the records of pull requests begin with.
const PULL_REQUESTS: &str = "PULL#";

/// The partition of a pull request. Pipelines, webhooks and people write the name of a repository with different letter cases.
fn pull_request_partition(kind: &str, id: &PullRequestId) -> String {
    format!("{kind}{}", id.to_string().to_ascii_lowercase())
}

/// The pull request that has this key, if it is the key of a report, an event, a record or a card.
pub fn pull_request_of_key(key: &Key) -> Option<PullRequestId> {
    let id =
        [REPORTS, PULL_REQUEST_EVENTS, PULL_REQUESTS, NOTICES].iter().find_map(|kind| key.pk.strip_prefix(kind))?;
    let (repository, number) = id.rsplit_once('#')?;
    Some(PullRequestId { repository: repository.parse().ok()?, number: number.parse().ok()? })
}

/// The key of the dependency order of a repository. IAM allows only `api` to write it.
pub(crate) fn dependency_order_key(repository: &RepositoryName) -> Key {
    Key::new(format!("{REPORTS}{}", repository.as_str().to_ascii_lowercase()), "ORDER")
}

/// The key of the report about a commit of a pull request. IAM allows only `api` to write it.
pub(crate) fn report_key(id: &PullRequestId, commit: &CommitId) -> Key {
    Key::new(pull_request_partition(REPORTS, id), commit.as_str())
}

/// The key of the workspaces for which CI jobs have reported.
pub(crate) fn ci_jobs_key() -> Key {
    Key::new(format!("{REPORTS}jobs"), "WORKSPACES")
}

/// The key of the report about the push that has brought a commit to a branch.
pub(crate) fn push_report_key(repository: &RepositoryName, branch: &str, commit: &CommitId) -> Key {
    Key::new(format!("{REPORTS}{}@{}", repository.as_str().to_ascii_lowercase(), commit.as_str()), branch)
}

/// The repository and the commit, if this is such a key.
pub fn pushed_commit_of_key(key: &Key) -> Option<(RepositoryName, CommitId)> {
    let (repository, commit) = key.pk.strip_prefix(REPORTS)?.rsplit_once('@')?;
    Some((repository.parse().ok()?, commit.parse().ok()?))
}

/// The key of how a commit came to a branch. IAM allows only `pull-requests` to write it.
pub(crate) fn push_record_key(repository: &RepositoryName, branch: &str, commit: &CommitId) -> Key {
    Key::new(format!("{PULL_REQUESTS}{}@{}", repository.as_str().to_ascii_lowercase(), commit.as_str()), branch)
}

/// The partition of the listing index that has the pushes on which the schedule has to work.
pub(crate) const UNFINISHED_PUSHES: &str = "PUSHES";

/// The key of the last event of a pull request. IAM allows only `webhook` and `console` to write it.
pub(crate) fn pull_request_event_key(id: &PullRequestId) -> Key {
    Key::new(pull_request_partition(PULL_REQUEST_EVENTS, id), "LAST")
}

/// The key of the event that a check of a commit has ended. IAM allows only `webhook` and `console` to write it.
pub(crate) fn check_event_key(commit: &CommitId) -> Key {
    Key::new(format!("{PULL_REQUEST_EVENTS}@{}", commit.as_str()), "LAST")
}

/// The commit, if this is such a key.
pub fn checked_commit_of_key(key: &Key) -> Option<CommitId> {
    key.pk.strip_prefix(PULL_REQUEST_EVENTS)?.strip_prefix('@')?.parse().ok()
}

/// What the sort keys of pressed buttons begin with.
pub(crate) const PRESSES: &str = "PRESS#";

/// The key of a pressed button, beside the last event. `delivery` can be any text.
pub(crate) fn press_key(id: &PullRequestId, delivery: &str) -> Key {
    let delivery = Digest::of(delivery.as_bytes()).hex();
    Key::new(pull_request_partition(PULL_REQUEST_EVENTS, id), format!("{PRESSES}{delivery}"))
}

/// What the sort keys of retries from the console begin with.
pub(crate) const RETRIES: &str = "RETRY#";

/// The key of such a retry, beside the last event. `request` can be any text.
pub(crate) fn retry_key(id: &PullRequestId, request: &str) -> Key {
    let request = Digest::of(request.as_bytes()).hex();
    Key::new(pull_request_partition(PULL_REQUEST_EVENTS, id), format!("{RETRIES}{request}"))
}

/// The key of the record of a pull request. IAM allows only `pull-requests` and the migration to write it.
pub fn pull_request_key(id: &PullRequestId) -> Key {
    Key::new(pull_request_partition(PULL_REQUESTS, id), "PULL")
}

/// The sort key of a pull request's checklists. `notify` follows the table's stream.
pub const CHECKLISTS: &str = "CHECKLISTS";

pub(crate) fn checklists_key(id: &PullRequestId) -> Key {
    Key::new(pull_request_partition(PULL_REQUESTS, id), CHECKLISTS)
}

/// The partition of the listing index that has the pull requests with work to do, by its time.
pub(crate) const DUE_PULL_REQUESTS: &str = "PULLS";

/// The key of Slack's refusal of the bot token. IAM allows only `notify` to write it.
pub(crate) fn slack_credential_key() -> Key {
    notice_key("slack", "CREDENTIAL")
}

/// The key of the repositories that refuse plangate's credential. IAM allows only `pull-requests` to write it.
pub(crate) fn forge_credentials_key() -> Key {
    Key::new(format!("{PULL_REQUESTS}repositories"), "CREDENTIAL")
}

/// The key of the repositories that have reached a rate limit. IAM allows only `pull-requests` to write it.
pub(crate) fn rate_limits_key() -> Key {
    Key::new(format!("{PULL_REQUESTS}repositories"), "LIMITS")
}

/// The key of something that was read from a repository. IAM allows only `pull-requests` to write it.
pub(crate) fn memo_key(repository: &RepositoryName, name: &str) -> Key {
    Key::new(format!("{PULL_REQUESTS}{}", repository.as_str().to_ascii_lowercase()), name)
}

/// The key of the count of refused callers.
pub(crate) fn refused_callers_key() -> Key {
    Key::new(format!("CHAIN#{}", Chain::RefusedCallers), "WINDOW")
}
