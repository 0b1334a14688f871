//! The signed approvals of runs in an export, and their check with the lists of approvers. Both were stored outside the audit trail.
//!
//! An approval counts with a version of the list that was valid while the run was applied. So it stays valid when a person leaves the list later.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use plangate_base::digest::Digest;
use plangate_base::ids::{Person, RunId, WorkspaceId};
use plangate_base::time::Timestamp;
use plangate_records::audit::history::{Fault, Finding, Source};
use plangate_records::audit::{AuditEvent, Chain, EventKind};
use plangate_records::protocol::approvers::APPROVALS_LIMIT;
use plangate_records::protocol::keys::approvals_key;
use plangate_records::run::lifecycle::Status;
use plangate_signed_approvals::{Approvers, Expected, SignedApproval, Signer};
use schemars::JsonSchema;
use serde::Serialize;

use super::export_folder::{ExportFolder, ListVersion, RunApprovals};
use super::objects::{self, CONCURRENCY};
use crate::approval::approver_lists::read_parameters;
use crate::error::CliError;

/// How many lists are read at the same time. SSM answers 40 requests a second.
const LISTS: usize = 10;

/// An applied run with the signatures of its approval.
#[derive(Debug, Serialize, JsonSchema)]
pub(super) struct SignedRun {
    pub(super) run: RunId,
    pub(super) workspace: WorkspaceId,
    /// The version of the list that contains the keys.
    #[schemars(with = "u64")]
    pub(super) approvers: u32,
    pub(super) signed_by: Vec<SignedBy>,
}

/// A signature of an approval.
#[derive(Debug, Serialize, JsonSchema)]
pub(super) struct SignedBy {
    pub(super) person: Person,
    /// The fingerprint of the key.
    pub(super) key: String,
    /// By the clock of the person's machine.
    pub(super) signed_at: Timestamp,
}

impl From<&Signer> for SignedBy {
    fn from(signer: &Signer) -> Self {
        let (person, key) = (signer.person().clone(), signer.fingerprint().to_owned());
        Self { person, key, signed_at: signer.signed_at() }
    }
}

/// Exports the lists of all workspaces, and the signed approvals of those that have one. `archive` is the archive of the control
/// plane `gate`.
pub(super) async fn export(
    folder: &ExportFolder,
    config: &aws_config::SdkConfig,
    (gate, archive): (&str, &str),
) -> Result<(), CliError> {
    let client = aws_sdk_ssm::Client::new(config);
    let mut versions = Vec::new();
    for piece in folder.workspaces()?.chunks(LISTS) {
        let read = |workspace: WorkspaceId| {
            let client = client.clone();
            tokio::spawn(async move { read_parameters(&client, &workspace).await })
        };
        let reads: Vec<_> = piece.iter().cloned().map(read).collect();
        for (workspace, read) in piece.iter().zip(reads) {
            let stored = read.await.map_err(|error| CliError::Machine(error.to_string()))??;
            versions.extend(stored.into_iter().map(|stored| ListVersion {
                workspace: workspace.clone(),
                version: stored.version,
                written_at: stored.written_at,
                value: stored.value,
            }));
        }
    }
    let former = folder.former_approvers()?.concat();
    let signing: BTreeSet<&WorkspaceId> = versions.iter().chain(&former).map(|version| &version.workspace).collect();
    if !signing.is_empty() {
        let (client, bucket) = (aws_sdk_s3::Client::new(config), objects::exchange_bucket(gate, archive)?);
        for workspace in signing {
            export_approvals(folder, &client, &bucket, workspace).await?;
        }
    }
    folder.append("approvers.jsonl", &versions)
}

/// Exports the signed approvals of a workspace.
async fn export_approvals(
    folder: &ExportFolder,
    client: &aws_sdk_s3::Client,
    bucket: &str,
    workspace: &WorkspaceId,
) -> Result<(), CliError> {
    let prefix = format!("orders/{workspace}/");
    let mut pages = client.list_objects_v2().bucket(bucket).prefix(&prefix).into_paginator().send();
    while let Some(page) = pages.next().await {
        let page = page.map_err(|error| CliError::store(bucket, &error))?;
        // Other objects there are orders and their signatures.
        let run = |key: &str| key.strip_prefix(&prefix)?.split_once('/')?.0.parse().ok();
        let runs = page.contents().iter().filter_map(|object| {
            let run: RunId = run(object.key()?)?;
            (object.key()? == approvals_key(workspace, &run)).then_some(run)
        });
        for piece in runs.collect::<Vec<_>>().chunks(CONCURRENCY) {
            let get = |run: &RunId| {
                let (request, bucket) = (client.get_object().key(approvals_key(workspace, run)), bucket.to_owned());
                tokio::spawn(async move { objects::get(request, &bucket, APPROVALS_LIMIT as u64).await })
            };
            let objects: Vec<_> = piece.iter().map(get).collect();
            let mut lines = Vec::new();
            for (run, object) in piece.iter().zip(objects) {
                let approvals = object.await.map_err(|error| CliError::Machine(error.to_string()))??;
                lines.push(RunApprovals { workspace: workspace.clone(), run: run.clone(), approvals });
            }
            folder.append("approvals.jsonl", &lines)?;
        }
    }
    Ok(())
}

/// The result of [`check`].
pub(super) struct ApprovalCheck {
    /// The applied runs with valid signatures.
    pub(super) runs: Vec<SignedRun>,
    pub(super) findings: Vec<Finding>,
}

/// The digest of the list of approvers that the runner has read for a plan, if `event` has one.
pub(super) fn list_of(event: &str) -> Option<Digest> {
    // Few events need to be parsed.
    let event = event.contains("\"approvers\"").then(|| serde_json::from_str::<AuditEvent>(event).ok())??;
    let EventKind::PlanReceived { plan } = event.what else { return None };
    plan.approvers.map(|approvers| approvers.digest)
}

/// Checks the signed approvals of an export. `None` if the export has no lists of approvers. `signing` are the runs that needed signatures, with
/// the digests of their lists. `previous` is an earlier export.
pub(super) fn check(
    folder: &ExportFolder,
    signing: &BTreeMap<RunId, Digest>,
    previous: Option<&Path>,
) -> Result<Option<ApprovalCheck>, CliError> {
    let Some(versions) = folder.approvers()? else { return Ok(None) };
    let mut stored: BTreeMap<WorkspaceId, Vec<ListVersion>> = BTreeMap::new();
    for version in versions {
        let version = version?;
        stored.entry(version.workspace.clone()).or_default().push(version);
    }
    let (mut runs, mut findings, mut lists) = (Vec::new(), Vec::new(), BTreeMap::new());
    for (workspace, versions) in &stored {
        match List::check(workspace, versions) {
            Ok(list) => drop(lists.insert(workspace.clone(), list)),
            Err(why) => findings.push(finding(&Chain::Workspace(workspace.clone()), Fault::ApproversInvalid { why })),
        }
    }
    let mut former: BTreeMap<WorkspaceId, Vec<List>> = BTreeMap::new();
    let earlier = previous.map(ExportFolder::earlier_approvers).transpose()?.unwrap_or_default();
    for versions in earlier.into_iter().chain(folder.former_approvers()?) {
        let Some(ListVersion { workspace, .. }) = versions.first() else { continue };
        // The versions before an invalid one have counted.
        let valid = |end| List::check(workspace, versions.get(..end)?).ok();
        if let Some(list) = (1..=versions.len()).rev().find_map(valid) {
            former.entry(workspace.clone()).or_default().push(list);
        }
    }
    for workspace in former.keys().filter(|workspace| !stored.contains_key(*workspace)) {
        lists.insert(workspace.clone(), List(Vec::new()));
    }
    if !signing.is_empty() {
        for workspace in folder.workspaces()? {
            let is_known = stored.contains_key(&workspace) || former.contains_key(&workspace);
            let known = || lists.get(&workspace).into_iter().chain(former.get(&workspace).into_iter().flatten());
            let needs_signatures = |run: &RunId, before: Digest| {
                let apply = Apply::read(folder, run)?;
                Ok(apply.has_run && !known().any(|list| list.requires_none(&apply, before)))
            };
            if let Some(why) = deleted(folder, &workspace, is_known, signing, needs_signatures)? {
                findings.push(finding(&Chain::Workspace(workspace), Fault::ApproversInvalid { why }));
            }
        }
    }
    let mut examine = |workspace: &WorkspaceId, list: &List, run: &RunId, approvals: Option<&str>| {
        let apply = Apply::read(folder, run)?;
        // The runner has refused an approval itself if it has not started the engine.
        if !apply.has_run {
            return Ok(());
        }
        let former = former.get(workspace).map_or(&[][..], Vec::as_slice);
        match list.signers(former, workspace, run, &apply, approvals) {
            Ok(signed) => runs.extend(signed),
            Err(why) => findings.push(finding(&Chain::Run(run.clone()), Fault::ApprovalNotSigned { why })),
        }
        Ok::<(), CliError>(())
    };
    let mut signed = BTreeSet::new();
    for line in folder.approvals()? {
        let RunApprovals { workspace, run, approvals } = line?;
        if let Some(list) = lists.get(&workspace) {
            examine(&workspace, list, &run, Some(&approvals))?;
            signed.insert(run);
        }
    }
    for (workspace, list) in &lists {
        for line in folder.table(&Chain::Workspace(workspace.clone()))? {
            match serde_json::from_str::<AuditEvent>(&line?.event).map(|event| event.what) {
                Ok(EventKind::RunClosed { run, status: Status::Applied | Status::Failed, .. })
                    if !signed.contains(&run) =>
                {
                    examine(workspace, list, &run, None)?;
                }
                _ => {}
            }
        }
    }
    runs.sort_by(|one, other| one.run.cmp(&other.run));
    Ok(Some(ApprovalCheck { runs, findings }))
}

/// The runs that show that the list of a workspace was deleted. `is_known` is whether the export has a list of the workspace.
fn deleted(
    folder: &ExportFolder,
    workspace: &WorkspaceId,
    is_known: bool,
    signing: &BTreeMap<RunId, Digest>,
    needs_signatures: impl Fn(&RunId, Digest) -> Result<bool, CliError>,
) -> Result<Option<String>, CliError> {
    let mut signed = None;
    for line in folder.table(&Chain::Workspace(workspace.clone()))? {
        let event = serde_json::from_str::<AuditEvent>(&line?.event).map(|event| event.what);
        let Ok(EventKind::RunClosed { run, status: Status::Applied | Status::Failed, .. }) = event else { continue };
        if let Some(list) = signing.get(&run) {
            signed = Some((run, *list));
        } else if let Some((signed, list)) = &signed
            && needs_signatures(&run, *list)?
        {
            return Ok(Some(format!(
                "`{run}` was applied without an approver list, although the earlier run `{signed}` needed signatures"
            )));
        }
    }
    if is_known {
        return Ok(None);
    }
    Ok(signed.map(|(run, _)| format!("the approver list no longer exists, although `{run}` needed signatures")))
}

fn finding(chain: &Chain, fault: Fault) -> Finding {
    Finding { chain: chain.to_string(), seq: 0, source: Source::Approvals, fault }
}

/// What the events of a run contain about its apply.
#[derive(Debug, Default)]
struct Apply {
    bundle: Option<Digest>,
    /// The digest of the list that the runner read for the plan.
    list: Option<Digest>,
    ordered: Option<ApplyOrder>,
    ended_at: Option<Timestamp>,
    /// Whether the engine was started.
    has_run: bool,
}

/// When the apply was ordered, and the digests of its plan file and its redacted plan.
#[derive(Debug)]
struct ApplyOrder {
    at: Timestamp,
    artifact: Digest,
    projection: Digest,
}

impl Apply {
    fn read(folder: &ExportFolder, run: &RunId) -> Result<Self, CliError> {
        let mut apply = Self::default();
        for line in folder.table(&Chain::Run(run.clone()))? {
            let Ok(event) = serde_json::from_str::<AuditEvent>(&line?.event) else { continue };
            match event.what {
                EventKind::RunProposed { bundle, .. } => apply.bundle = Some(bundle),
                EventKind::PlanReceived { plan } => apply.list = plan.approvers.map(|approvers| approvers.digest),
                EventKind::ApplyOrdered { artifact, projection, .. } => {
                    apply.ordered = Some(ApplyOrder { at: event.at, artifact, projection });
                }
                EventKind::ApplyReceived { apply: record } => apply.has_run |= record.exit_code.is_some(),
                EventKind::RunEnded { status, .. } => {
                    apply.has_run |= status == Status::Applied;
                    apply.ended_at = Some(event.at);
                }
                _ => {}
            }
        }
        Ok(apply)
    }
}

/// The versions of a list that count, with the times at which they were written.
struct List(Vec<(Timestamp, Approvers)>);

impl List {
    fn check(workspace: &WorkspaceId, versions: &[ListVersion]) -> Result<Self, String> {
        let mut values = BTreeMap::new();
        let mut list = Vec::new();
        for version in versions {
            values.insert(version.version, version.value.clone());
            let approvers = Approvers::of(workspace, &values).map_err(|error| error.to_string())?;
            list.extend(approvers.map(|approvers| (version.written_at, approvers)));
        }
        Ok(Self(list))
    }

    /// The versions that were the last one at some time of the apply.
    fn during(&self, apply: &Apply, ordered_at: Timestamp) -> &[(Timestamp, Approvers)] {
        let at = |time| self.0.iter().rposition(|(written_at, _)| *written_at <= time);
        // A parameter that was stored again is younger than the runs before that.
        let recorded = self.0.iter().position(|(_, approvers)| Some(approvers.digest()) == apply.list);
        let Some(first) = at(ordered_at).max(recorded) else { return &[] };
        let last = apply.ended_at.and_then(at).unwrap_or(first).max(first);
        self.0.get(first..=last).unwrap_or_default()
    }

    /// Whether people had ended the requirement at some time of the apply, in a later version than `before`.
    fn requires_none(&self, apply: &Apply, before: Digest) -> bool {
        let Some((_, before)) = self.0.iter().find(|(_, approvers)| approvers.digest() == before) else {
            return false;
        };
        let during = apply.ordered.as_ref().map_or(&[][..], |order| self.during(apply, order.at));
        during.iter().any(|(_, approvers)| approvers.required() == 0 && approvers.version() > before.version())
    }

    /// The run with the signatures that count. `None` if it needed no signature. `former` are the lists that this one has replaced.
    ///
    /// # Errors
    /// Too few people have signed.
    fn signers(
        &self,
        former: &[Self],
        workspace: &WorkspaceId,
        run: &RunId,
        apply: &Apply,
        approvals: Option<&str>,
    ) -> Result<Option<SignedRun>, String> {
        let (Some(bundle), Some(ApplyOrder { at: ordered_at, artifact, projection })) = (&apply.bundle, &apply.ordered)
        else {
            return Ok(None);
        };
        // A run without a list was planned after the deletion of the list, which `deleted` reports.
        let former = if apply.list.is_some() { former } else { &[] };
        let lists = std::iter::once(self).chain(former.iter().rev());
        let versions = lists.map(|list| list.during(apply, *ordered_at)).find(|versions| !versions.is_empty());
        let versions = versions.unwrap_or_default();
        if versions.is_empty() && apply.list.is_none() {
            return Ok(None);
        }
        let approvals = match approvals {
            None if apply.list.is_none() && versions.iter().any(|(_, approvers)| approvers.required() == 0) => {
                return Ok(None);
            }
            approvals => approvals.ok_or("the signed approvals are missing")?,
        };
        let approvals = SignedApproval::parse_list(approvals.as_bytes()).map_err(|error| error.to_string())?;
        let expected = Expected { workspace, run, bundle, artifact, projection };
        let mut why = "the approver list that was in effect when the run was planned has been replaced; pass an earlier export that contains that \
         list with `--previous`".to_owned();
        for (_, approvers) in versions.iter().rev() {
            match approvers.enough(&approvals, &expected, *ordered_at) {
                Ok(signers) => {
                    let signed_by = signers.iter().map(SignedBy::from).collect();
                    let (run, workspace, approvers) = (run.clone(), workspace.clone(), approvers.version());
                    return Ok(Some(SignedRun { run, workspace, approvers, signed_by }));
                }
                Err(error) => why = error.to_string(),
            }
        }
        Err(why)
    }
}

#[cfg(test)]
mod tests {
    use plangate_signed_approvals::{Approver, next_version};

    use super::*;

    const PEOPLE: [(&str, &str); 2] = [
        ("ana", "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOtiRcMPvfNV9SJdDkUkw1Odkw5X5xJdPP054eyBF6YR"),
        ("ben", "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIIDHNOfjvp26Q2Z3B5IfmvoDPdgJQ5nR/kUmH9FEbtjE"),
    ];

    fn at(day: u8) -> Timestamp {
        format!("2026-11-{day:02}T00:00:00Z").parse().unwrap()
    }

    /// The version after `previous`, which requires so many signatures.
    fn next(previous: Option<&Approvers>, required: u8) -> Approvers {
        let workspace = "ws-0000000000000001".parse().unwrap();
        let people =
            PEOPLE.map(|(person, key)| Approver { person: person.parse().unwrap(), key: key.parse().unwrap() });
        let text = next_version(&workspace, previous, required, &people).unwrap();
        let version = previous.map_or(1, |previous| previous.version() + 1);
        Approvers::unsigned(&workspace, previous, version, &text).unwrap()
    }

    #[test]
    fn a_list_that_was_stored_again_after_the_apply_still_counts() {
        let (earlier, later) = (next(None, 1), next(None, 2));
        let digests = [earlier.digest(), later.digest()];
        let versions = List(vec![(at(1), earlier), (at(9), later)]);
        for (recorded, last) in [(Some(digests[1]), digests[1]), (Some(digests[0]), digests[0]), (None, digests[0])] {
            let apply = Apply { list: recorded, ended_at: Some(at(5)), ..Apply::default() };
            let found = versions.during(&apply, at(5)).last().unwrap();
            assert_eq!(found.1.digest(), last, "{recorded:?}");
        }
    }

    #[test]
    fn an_end_of_the_requirement_excuses_no_deletion_of_a_later_version() {
        let first = next(None, 1);
        let ended = next(Some(&first), 0);
        let renewed = next(Some(&ended), 1);
        let [before, after] = [&first, &renewed].map(Approvers::digest);
        let apply = Apply {
            ordered: Some(ApplyOrder { at: at(5), artifact: Digest::of(b""), projection: Digest::of(b"") }),
            ended_at: Some(at(5)),
            ..Apply::default()
        };
        let without_last = List(vec![(at(1), first.clone()), (at(2), ended.clone())]);
        assert_eq!([before, after].map(|signed| without_last.requires_none(&apply, signed)), [true, false]);
        // The last version was stored again after the apply.
        let restored = List(vec![(at(1), first), (at(2), ended), (at(9), renewed)]);
        assert_eq!([before, after].map(|signed| restored.requires_none(&apply, signed)), [true, false]);
    }
}
