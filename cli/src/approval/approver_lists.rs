//! Reads the list of approvers of a workspace from its SSM parameters, and reads and writes it as files in a folder.

use std::collections::BTreeMap;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use plangate_aws::PARAMETERS_AT_ONCE;
use plangate_base::ids::WorkspaceId;
use plangate_base::time::Timestamp;
use plangate_records::protocol::keys::approvers_parameter;
use plangate_signed_approvals::{Approvers, ApproversError, ApproversList, ApproversParameter, ListProblem};

use crate::api::parameters;
use crate::error::CliError;
use crate::files::text_file::{invalid, read_file};
use crate::format::inert;

/// The maximum size of an advanced parameter, in bytes.
const PARAMETER_LIMIT: usize = 8 * 1024;

/// A parameter with a version of the list.
#[derive(Debug, Clone)]
pub(crate) struct StoredVersion {
    pub(crate) version: u32,
    pub(crate) written_at: Timestamp,
    pub(crate) value: String,
}

/// Reads the parameters of a workspace. A workspace without any requires no signed approvals.
pub(crate) async fn read_parameters(
    client: &aws_sdk_ssm::Client,
    workspace: &WorkspaceId,
) -> Result<Vec<StoredVersion>, CliError> {
    let mut versions = Vec::new();
    for first in (1..).step_by(PARAMETERS_AT_ONCE) {
        let names: Vec<String> =
            (first..).take(PARAMETERS_AT_ONCE).map(|version| approvers_parameter(workspace, version)).collect();
        let answer = parameters::read(client, &names).await?;
        for (version, name) in (first..).zip(&names) {
            let Some(found) = answer.iter().find(|found| found.name() == Some(name)) else { continue };
            let written_at = found.last_modified_date().and_then(|at| Timestamp::from_unix_seconds(at.secs()).ok());
            let (Some(written_at), Some(value)) = (written_at, found.value()) else {
                return Err(parameters::incomplete(&names));
            };
            versions.push(StoredVersion { version, written_at, value: value.to_owned() });
        }
        if answer.len() < PARAMETERS_AT_ONCE {
            break;
        }
    }
    Ok(versions)
}

/// The versions of a list, of which the last one may still need signatures.
#[derive(Debug)]
pub(crate) struct VersionedList {
    pub(crate) workspace: WorkspaceId,
    /// The last version that counts.
    pub(crate) current: Option<Approvers>,
    /// A later version with too few signatures.
    pub(crate) next: Option<NextVersion>,
}

/// A version that people still have to sign.
#[derive(Debug)]
pub(crate) struct NextVersion {
    pub(crate) approvers: Approvers,
    pub(crate) parameter: ApproversParameter,
}

impl VersionedList {
    /// Checks the versions, which are values of parameters.
    ///
    /// # Errors
    /// A version is invalid, or another one than the last one lacks signatures.
    pub(crate) fn check(workspace: WorkspaceId, mut values: BTreeMap<u32, String>) -> Result<Self, ApproversError> {
        let error = match Approvers::of(&workspace, &values) {
            Ok(current) => return Ok(Self { workspace, current, next: None }),
            Err(error) => error,
        };
        let last = values.last_entry().filter(|last| *last.key() == error.version);
        let (Some(last), ListProblem::Signatures(_)) = (last, &error.problem) else { return Err(error) };
        let parameter = serde_json::from_str::<ApproversParameter>(&last.remove());
        let (Some(current), Ok(parameter)) = (Approvers::of(&workspace, &values)?, parameter) else {
            return Err(error);
        };
        let approvers = Approvers::unsigned(&workspace, Some(&current), error.version, &parameter.approvers);
        let approvers = approvers.map_err(|problem| ApproversError { version: error.version, problem })?;
        Ok(Self { workspace, current: Some(current), next: Some(NextVersion { approvers, parameter }) })
    }

    /// The last version, whether it counts or not.
    pub(crate) fn latest(&self) -> Option<&Approvers> {
        self.next.as_ref().map(|next| &next.approvers).or(self.current.as_ref())
    }

    /// Reads the files `1.json`, `2.json` and so on. `None` if the folder has none.
    pub(crate) fn read(folder: &Path) -> Result<Option<Self>, CliError> {
        let mut values = BTreeMap::new();
        for version in 1.. {
            let path = file(folder, version);
            match read_file(&path, PARAMETER_LIMIT as u64) {
                Err(CliError::Read { source, .. }) if source.kind() == ErrorKind::NotFound => break,
                value => drop(values.insert(version, String::from_utf8_lossy(&value?).into_owned())),
            }
        }
        let Some(first) = values.get(&1) else { return Ok(None) };
        let parameter = serde_json::from_str(first).ok();
        let list = parameter.and_then(|first: ApproversParameter| serde_json::from_str(&first.approvers).ok());
        let Some(ApproversList { workspace, .. }) = list else {
            return Err(invalid(&file(folder, 1), "this file is not an approver list"));
        };
        Self::check(workspace, values).map(Some).map_err(|error| match error.problem {
            // After another change was stored, or after the whole list was replaced.
            ListProblem::Previous => invalid(
                &file(folder, error.version),
                "this version of the approver list is based on a different previous version than the one in the directory. Delete this file \
                 and any later versions, and make the change again",
            ),
            _ => invalid(folder, error),
        })
    }
}

/// The file of a version.
pub(crate) fn file(folder: &Path, version: u32) -> PathBuf {
    folder.join(format!("{version}.json"))
}

/// Writes the value of a parameter as a file.
///
/// # Errors
/// No parameter can have this size, or the file cannot be written.
pub(crate) fn write(folder: &Path, version: u32, value: &str) -> Result<PathBuf, CliError> {
    if value.len() > PARAMETER_LIMIT {
        let message = "the approver list and its signatures exceed the size limit of an SSM parameter (8192 bytes)";
        return Err(CliError::Usage(format!("{message}: use Ed25519 or ECDSA keys, which are shorter than RSA keys")));
    }
    let path = file(folder, version);
    let written = std::fs::create_dir_all(folder).and_then(|()| std::fs::write(&path, value));
    written.map_err(|source| CliError::Write { path: inert(&path.to_string_lossy()), source })?;
    Ok(path)
}
