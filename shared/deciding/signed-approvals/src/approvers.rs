//! The checked list of approvers, and the check of signed approvals.

use std::collections::BTreeMap;

use plangate_base::digest::Digest;
use plangate_base::ids::{Person, RunId, WorkspaceId};
use plangate_base::time::Timestamp;
use plangate_base::untrusted;
use plangate_records::protocol::approvers::{ApproverKey, ApproversSummary, SIGNATURES, SignedApproval};

use crate::error::{ApprovalError, ApproversError, FOR_A_CHANGE, KEYS, ListProblem, Missing};
use crate::key::PublicKey;
use crate::list::{ApproversList, ApproversParameter, LIST_LIMIT, ListSchema, PARAMETER_LIMIT};
use crate::revocation::{REVOCATION_NAMESPACE, SignedRevocation, revocation_statement};
use crate::signature::{Signature, SignatureError};
use crate::statement::{Expected, Statement};
use crate::{APPROVAL_NAMESPACE, APPROVERS_NAMESPACE};

/// How many seconds the clock of an approver may be ahead.
const CLOCK_TOLERANCE: u32 = 300;

/// A key of an approver.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Approver {
    /// The person.
    pub person: Person,
    /// The key.
    pub key: PublicKey,
}

/// The list of the people who can sign approvals of a workspace. Each instance was checked.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Approvers {
    version: u32,
    digest: Digest,
    required: u8,
    people: Vec<Approver>,
}

/// A person who has signed an approval. Only a successful check creates one.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Signer {
    person: Person,
    fingerprint: String,
    signed_at: Timestamp,
}

impl Signer {
    /// The person.
    pub const fn person(&self) -> &Person {
        &self.person
    }

    /// The fingerprint of the key: `SHA256:…`.
    pub fn fingerprint(&self) -> &str {
        &self.fingerprint
    }

    /// The time of the signature, by the clock of the approver.
    pub const fn signed_at(&self) -> Timestamp {
        self.signed_at
    }
}

impl Approvers {
    /// Checks the versions of a workspace's list, from the first to the last one, and returns the last one. Without any version, the workspace
    /// requires no signatures.
    ///
    /// # Errors
    /// A version does not count. No other version replaces it.
    pub fn of(workspace: &WorkspaceId, parameters: &BTreeMap<u32, String>) -> Result<Option<Self>, ApproversError> {
        let mut last: Option<Self> = None;
        for (expected, (&version, parameter)) in (1..).zip(parameters) {
            if version != expected {
                return Err(ApproversError { version: expected, problem: ListProblem::Missing });
            }
            let next = Self::next(workspace, last.as_ref(), version, parameter);
            last = Some(next.map_err(|problem| ApproversError { version, problem })?);
        }
        Ok(last)
    }

    /// The list that a receipt or a record contains. Its signatures were checked by the runner that wrote the receipt, so a runner never uses this.
    ///
    /// # Errors
    /// The list does not follow the rules.
    pub fn of_summary(summary: &ApproversSummary) -> Result<Self, ApproversError> {
        let people = people(&summary.approvers, summary.required, 1);
        let people = people.map_err(|problem| ApproversError { version: summary.version, problem })?;
        Ok(Self { version: summary.version, digest: summary.digest, required: summary.required, people })
    }

    fn next(
        workspace: &WorkspaceId,
        previous: Option<&Self>,
        version: u32,
        parameter: &str,
    ) -> Result<Self, ListProblem> {
        let parameter: ApproversParameter = untrusted::parse("parameter", parameter.as_bytes(), PARAMETER_LIMIT)
            .map_err(|error| ListProblem::Malformed(error.to_string()))?;
        let list = Self::unsigned(workspace, previous, version, &parameter.approvers)?;
        if let Some(previous) = previous {
            previous.check_next(&parameter)?;
        }
        Ok(list)
    }

    /// Checks everything of a version but its signatures.
    ///
    /// # Errors
    /// The version is invalid with any signatures.
    pub fn unsigned(
        workspace: &WorkspaceId,
        previous: Option<&Self>,
        version: u32,
        text: &str,
    ) -> Result<Self, ListProblem> {
        let list: ApproversList = untrusted::parse("list of approvers", text.as_bytes(), LIST_LIMIT)
            .map_err(|error| ListProblem::Malformed(error.to_string()))?;
        if list.workspace != *workspace || list.version != version {
            return Err(ListProblem::Misplaced);
        }
        if list.previous != previous.map(Self::digest) {
            return Err(ListProblem::Previous);
        }
        // A first version that requires nothing would have no purpose.
        let people = people(&list.approvers, list.required, u8::from(previous.is_none()))?;
        Ok(Self { version, digest: Digest::of(text.as_bytes()), required: list.required, people })
    }

    /// Checks that enough people of this version have signed the next one.
    fn check_next(&self, next: &ApproversParameter) -> Result<(), ListProblem> {
        let required = self.required_for_change();
        if next.signatures.len() > SIGNATURES {
            let problem = Some(Box::new(ApprovalError::TooMany));
            return Err(ListProblem::Signatures(Missing { required, signed: 0, problem }));
        }
        let signed = next.signatures.iter().map(|signature| {
            let approver = self.owner(signature, APPROVERS_NAMESPACE, &next.approvers)?;
            Ok((approver.person.clone(), ()))
        });
        by_person(signed, required).map(drop).map_err(ListProblem::Signatures)
    }

    /// The people of this version who have signed the next one.
    pub fn signers_of_next(&self, next: &ApproversParameter) -> Vec<Person> {
        let owner = |signature: &String| self.owner(signature, APPROVERS_NAMESPACE, &next.approvers).ok();
        let mut people: Vec<_> = next.signatures.iter().filter_map(owner).map(|one| one.person.clone()).collect();
        people.sort_unstable();
        people.dedup();
        people
    }

    /// How many people must sign an approval. With 0, the workspace requires no signatures until these people change the list again.
    pub const fn required(&self) -> u8 {
        self.required
    }

    /// How many people must sign the next version of the list: two, or as many as an approval needs. So no smaller group can lower that number.
    pub fn required_for_change(&self) -> usize {
        usize::from(self.required).max(FOR_A_CHANGE)
    }

    /// The keys with their owners.
    pub fn people(&self) -> &[Approver] {
        &self.people
    }

    /// The version.
    pub const fn version(&self) -> u32 {
        self.version
    }

    /// The digest of the text.
    pub const fn digest(&self) -> Digest {
        self.digest
    }

    /// The list, as receipts and records contain it.
    pub fn summary(&self) -> ApproversSummary {
        let key = |one: &Approver| ApproverKey { person: one.person.clone(), key: one.key.to_string() };
        ApproversSummary {
            version: self.version,
            digest: self.digest,
            required: self.required,
            approvers: self.people.iter().map(key).collect(),
        }
    }

    /// The owner of the key that has signed `text`.
    fn owner(&self, signature: &str, namespace: &'static str, text: &str) -> Result<&Approver, SignatureError> {
        let keys = self.people.iter().map(|approver| (&approver.key, approver));
        Signature::parse(signature)?.verify(namespace, text, keys)
    }

    /// Checks a signed approval at the time `now`. The signature is checked before the statement is read.
    ///
    /// # Errors
    /// The approval does not count.
    pub fn verify(
        &self,
        approval: &SignedApproval,
        expected: &Expected<'_>,
        now: Timestamp,
    ) -> Result<Signer, ApprovalError> {
        let approver = self.owner(&approval.signature, APPROVAL_NAMESPACE, &approval.statement)?;
        let statement = Statement::parse(&approval.statement)?;
        let fields = [
            (statement.workspace == *expected.workspace, "workspace"),
            (statement.run == *expected.run, "run"),
            (statement.bundle == *expected.bundle, "configuration"),
            (statement.artifact == *expected.artifact, "plan file"),
            (statement.projection == *expected.projection, "projection"),
        ];
        if let Some((_, field)) = fields.iter().find(|(fits, _)| !fits) {
            return Err(ApprovalError::Other(field));
        }
        if statement.signed_at > now.plus_seconds(CLOCK_TOLERANCE) {
            return Err(ApprovalError::Future(statement.signed_at));
        }
        if now >= statement.expires_at {
            return Err(ApprovalError::Expired(statement.expires_at));
        }
        let (person, fingerprint) = (approver.person.clone(), approver.key.fingerprint());
        Ok(Signer { person, fingerprint, signed_at: statement.signed_at })
    }

    /// Returns who has signed the revocation of this run.
    ///
    /// # Errors
    /// Nobody of this list has.
    pub fn revoker(
        &self,
        revocation: &SignedRevocation,
        workspace: &WorkspaceId,
        run: &RunId,
    ) -> Result<&Approver, SignatureError> {
        self.owner(&revocation.signature, REVOCATION_NAMESPACE, &revocation_statement(workspace, run))
    }

    /// Checks that enough different people have signed, and returns them. Approvals that do not count are ignored.
    ///
    /// # Errors
    /// Fewer people than required have signed.
    pub fn enough(
        &self,
        approvals: &[SignedApproval],
        expected: &Expected<'_>,
        now: Timestamp,
    ) -> Result<Vec<Signer>, ApprovalError> {
        if approvals.len() > SIGNATURES {
            return Err(ApprovalError::TooMany);
        }
        let signers = approvals.iter().map(|approval| {
            let signer = self.verify(approval, expected, now)?;
            Ok((signer.person.clone(), signer))
        });
        let signers = by_person(signers, usize::from(self.required)).map_err(ApprovalError::NotEnough)?;
        Ok(signers.into_values().collect())
    }
}

/// The text of the version that follows `previous`, or of the first one. People of the previous version have to sign it.
///
/// # Errors
/// The list would not count, whoever signs it.
pub fn next_version(
    workspace: &WorkspaceId,
    previous: Option<&Approvers>,
    required: u8,
    approvers: &[Approver],
) -> Result<String, ApproversError> {
    let version = previous.map_or(1, |previous| previous.version() + 1);
    let keys = approvers.iter().map(|one| ApproverKey { person: one.person.clone(), key: one.key.to_string() });
    let list = ApproversList {
        schema: ListSchema::V1,
        workspace: workspace.clone(),
        version,
        previous: previous.map(Approvers::digest),
        required,
        approvers: keys.collect(),
    };
    let problem = |problem| ApproversError { version, problem };
    let text = serde_json::to_string(&list).map_err(|error| problem(ListProblem::Malformed(error.to_string())))?;
    Approvers::unsigned(workspace, previous, version, &text).map_err(problem)?;
    Ok(text)
}

/// What counts, by person, if that is from at least `required` people.
fn by_person<T>(
    checked: impl Iterator<Item = Result<(Person, T), ApprovalError>>,
    required: usize,
) -> Result<BTreeMap<Person, T>, Missing> {
    let mut people = BTreeMap::new();
    let mut problem = None;
    for one in checked {
        match one {
            Ok((person, value)) => drop(people.entry(person).or_insert(value)),
            Err(error) => problem = problem.or_else(|| Some(Box::new(error))),
        }
    }
    let signed = people.len();
    if signed >= required { Ok(people) } else { Err(Missing { required, signed, problem }) }
}

/// Checks the keys of a list, and that enough people have one. `least` is the least number that can be required.
fn people(keys: &[ApproverKey], required: u8, least: u8) -> Result<Vec<Approver>, ListProblem> {
    let mut people: Vec<Approver> = Vec::new();
    for ApproverKey { person, key } in keys {
        let key: PublicKey = key.parse().map_err(|error| ListProblem::Key { person: person.clone(), error })?;
        if people.iter().any(|other| other.key == key) {
            return Err(ListProblem::RepeatedKey(key.fingerprint()));
        }
        people.push(Approver { person: person.clone(), key });
    }
    let persons = people.iter().map(|one| &one.person).collect::<std::collections::BTreeSet<_>>().len();
    if persons < FOR_A_CHANGE || people.len() > KEYS {
        Err(ListProblem::Size)
    } else if (usize::from(least)..=persons.min(SIGNATURES)).contains(&usize::from(required)) {
        Ok(people)
    } else {
        Err(ListProblem::Required)
    }
}
