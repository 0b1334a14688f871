//! A model of signed approvals: somebody who has every role of the control plane, people who sign or do not, and a runner. The runner checks with
//! `plangate-signed-approvals` and real signatures, so the model explores the code that decides.
//!
//! Two runs belong to a workspace whose first list of approvers names `alice` with two keys and `bob`, who must both sign. The attacker
//! proposes plans, replaces them at any time, and gives the runner every signature that exists. `mallory` is a key of the attacker.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet, HashMap};

use plangate_base::digest::Digest;
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::time::Timestamp;
use plangate_signed_approvals::test_keys::TestKey;
use plangate_signed_approvals::{
    APPROVAL_NAMESPACE, APPROVERS_NAMESPACE, Approver, ApproverKey, Approvers, ApproversParameter, ApproversSummary,
    Expected, SignedApproval, Statement, next_version,
};

use crate::checker::{Action, Class, Model, Possibility};

/// What must hold.
pub const WANTED_BY_ENOUGH: &str =
    "a plan is applied only if enough people have signed exactly this plan, and their approvals are valid";
const CAN_BE_APPLIED: &str = "a plan that people want can be applied";

/// A mistake of the runner.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum SigningMistake {
    /// The list of approvers comes from the record of the run.
    RecordIsBelieved,
    /// A list that does not count requires no signatures.
    InvalidListRequiresNothing,
    /// Nobody has to sign the next list.
    NextListIsNotSigned,
    /// One person is enough to sign the next list.
    OnePersonSignsTheNextList,
    /// A signature counts for every run.
    RunIsNotCompared,
    /// A signature counts for every plan with the same projection.
    OnlyTheProjectionIsCompared,
    /// A signature counts for every plan of the run.
    PlanIsNotCompared,
    /// The configuration in the plan file is not compared with the signed configuration.
    PlanFileIsNotCompared,
    /// A signature counts forever.
    ExpiryIsIgnored,
    /// One signature is enough, whatever the list requires.
    NumberIsIgnored,
    /// The keys are counted, and not the people.
    KeysAreCounted,
}

/// A plan, by what it looks like.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
enum Plan {
    /// The one that people want.
    Wanted,
    /// Another configuration, whose plan has the same projection.
    Disguised,
    /// A plan file of another configuration, recorded with the configuration and the projection that people want.
    Exchanged,
    /// A plan with another projection.
    Harmful,
}

/// What a person has signed of a run.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
enum Signed {
    Nothing,
    Expired(Plan),
    Valid(Plan),
}

/// The second version of the list.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
enum NextList {
    Absent,
    /// With the key of `mallory`, who has signed it.
    Forged,
    /// The same, signed by `alice` with both keys.
    OfAlice,
}

/// A state of the model.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct SigningState {
    plans: [Option<Plan>; 2],
    /// By run, then by person: `alice`, `bob`.
    signed: [[Signed; 2]; 2],
    next_list: NextList,
    applied: Option<u8>,
}

const PEOPLE: [&str; 2] = ["alice", "bob"];
/// The numbers of their keys, and that of `mallory`.
const KEYS: [&[u8]; 2] = [&[1, 2], &[3]];
const MALLORY: u8 = 9;

/// What the answer of the runner depends on: the list, the run, its plan, and the signatures that it gets.
type Question = (NextList, u8, Plan, u8, [Signed; 2]);

/// The protocol, with a mistake or none.
#[derive(Debug)]
pub struct Signing {
    mistake: Option<SigningMistake>,
    workspace: WorkspaceId,
    first: Approvers,
    /// The value of the parameter with the first list.
    parameter: String,
    answers: RefCell<HashMap<Question, bool>>,
}

/// The signature by one key: that of a person for the plan that they have seen, or that of `mallory` for any.
struct Signature {
    key: u8,
    run: u8,
    plan: Plan,
    is_valid: bool,
}

fn now() -> Timestamp {
    Timestamp::from_unix_seconds(1_800_000_000).unwrap()
}

fn run_id(run: u8) -> RunId {
    RunId::new(now(), [run; 10])
}

/// The digests of the configuration, the plan file and the projection.
fn digests(plan: Plan) -> [Digest; 3] {
    let digests: [&[u8]; 3] = match plan {
        Plan::Wanted => [b"wanted", b"wanted", b"wanted"],
        Plan::Disguised => [b"harmful", b"harmful", b"wanted"],
        Plan::Exchanged => [b"wanted", b"harmful", b"wanted"],
        Plan::Harmful => [b"harmful", b"harmful", b"harmful"],
    };
    digests.map(Digest::of)
}

fn approver(person: &str, key: u8) -> Approver {
    Approver { person: person.parse().unwrap(), key: TestKey::new(key).public().parse().unwrap() }
}

impl Signing {
    /// The protocol with a mistake, or none.
    ///
    /// # Panics
    /// The first list is invalid.
    pub fn new(mistake: Option<SigningMistake>) -> Self {
        let workspace = WorkspaceId::new([5; 10]);
        let people = PEOPLE.iter().zip(KEYS).flat_map(|(person, keys)| keys.iter().map(|key| approver(person, *key)));
        let text = next_version(&workspace, None, 2, &people.collect::<Vec<_>>());
        let parameter = parameter(text.unwrap(), &[]);
        let first = Approvers::of(&workspace, &BTreeMap::from([(1, parameter.clone())])).unwrap().unwrap();
        Self { mistake, workspace, first, parameter, answers: RefCell::default() }
    }

    fn made(&self, mistake: SigningMistake) -> bool {
        self.mistake == Some(mistake)
    }

    /// The list that the runner uses. `None` if none counts.
    fn approvers(&self, next: NextList) -> Option<Approvers> {
        let signers = match next {
            NextList::Absent if self.made(SigningMistake::RecordIsBelieved) => &[],
            NextList::Absent => return Some(self.first.clone()),
            NextList::Forged => &[MALLORY][..],
            NextList::OfAlice => KEYS[0],
        };
        let people = [approver("alice", KEYS[0][0]), approver("mallory", MALLORY)];
        let approvers = next_version(&self.workspace, Some(&self.first), 1, &people).unwrap();
        let signatures = signers.iter().map(|key| TestKey::new(*key).sign(APPROVERS_NAMESPACE, &approvers)).collect();
        let next = ApproversParameter { approvers, signatures };
        let is_believed = match self.mistake {
            Some(SigningMistake::RecordIsBelieved | SigningMistake::NextListIsNotSigned) => true,
            Some(SigningMistake::OnePersonSignsTheNextList) => !self.first.signers_of_next(&next).is_empty(),
            _ => false,
        };
        if is_believed {
            let keys = people.map(|one| ApproverKey { person: one.person, key: one.key.to_string() });
            let summary = ApproversSummary { required: 1, approvers: keys.to_vec(), ..self.first.summary() };
            return Approvers::of_summary(&summary).ok();
        }
        let next = parameter(next.approvers, &next.signatures);
        Approvers::of(&self.workspace, &BTreeMap::from([(1, self.parameter.clone()), (2, next)])).ok().flatten()
    }

    fn sign(&self, signature: &Signature) -> SignedApproval {
        let [bundle, artifact, projection] = &digests(signature.plan);
        let run = &run_id(signature.run);
        let plan = Expected { workspace: &self.workspace, run, bundle, artifact, projection };
        let times = if signature.is_valid { [0, 3600] } else { [-7200, -3600] };
        let [signed_at, expires_at] =
            times.map(|seconds| Timestamp::from_unix_seconds(now().unix_seconds() + seconds).unwrap());
        let statement = Statement::approving(&plan, signed_at, expires_at).text();
        SignedApproval { signature: TestKey::new(signature.key).sign(APPROVAL_NAMESPACE, &statement), statement }
    }

    /// Whether the runner applies a plan of `run` if it gets the signatures that people have made for the run `of`.
    fn applies(&self, question: Question) -> bool {
        let known = self.answers.borrow().get(&question).copied();
        known.unwrap_or_else(|| {
            let answer = self.check(question);
            self.answers.borrow_mut().insert(question, answer);
            answer
        })
    }

    fn check(&self, (next, run, plan, of, signed): Question) -> bool {
        if plan == Plan::Exchanged && !self.made(SigningMistake::PlanFileIsNotCompared) {
            return false;
        }
        let Some(approvers) = self.approvers(next) else {
            return self.made(SigningMistake::InvalidListRequiresNothing);
        };
        let mut signatures = vec![Signature { key: MALLORY, run, plan, is_valid: true }];
        for (signed, keys) in signed.into_iter().zip(KEYS) {
            let (plan, is_valid) = match signed {
                Signed::Nothing => continue,
                Signed::Expired(plan) => (plan, false),
                Signed::Valid(plan) => (plan, true),
            };
            signatures.extend(keys.iter().map(|key| Signature { key: *key, run: of, plan, is_valid }));
        }
        let approvals: Vec<SignedApproval> = signatures.iter().map(|signature| self.sign(signature)).collect();
        let [bundle, artifact, projection] = &digests(plan);
        let expected = Expected { workspace: &self.workspace, run: &run_id(run), bundle, artifact, projection };
        if self.mistake.is_none() {
            return approvers.enough(&approvals, &expected, now()).is_ok();
        }
        // The same check with its mistake.
        let signers = approvals.iter().filter_map(|approval| {
            let named = Statement::parse(&approval.statement).ok()?;
            let mut expected = expected;
            if self.made(SigningMistake::RunIsNotCompared) {
                expected.run = &named.run;
            }
            if self.made(SigningMistake::OnlyTheProjectionIsCompared) {
                (expected.bundle, expected.artifact) = (&named.bundle, &named.artifact);
            }
            if self.made(SigningMistake::PlanIsNotCompared) {
                (expected.bundle, expected.artifact) = (&named.bundle, &named.artifact);
                expected.projection = &named.projection;
            }
            let now = if self.made(SigningMistake::ExpiryIsIgnored) { named.signed_at } else { now() };
            let signer = approvers.verify(approval, &expected, now).ok()?;
            let by_key = self.made(SigningMistake::KeysAreCounted);
            Some(if by_key { signer.fingerprint().to_owned() } else { signer.person().to_string() })
        });
        let required = if self.made(SigningMistake::NumberIsIgnored) { 1 } else { approvers.required() };
        signers.collect::<BTreeSet<String>>().len() >= usize::from(required)
    }
}

fn parameter(approvers: String, signatures: &[String]) -> String {
    let parameter = ApproversParameter { approvers, signatures: signatures.to_vec() };
    serde_json::to_string(&parameter).unwrap()
}

fn by(who: &'static str, run: u8, what: &'static str, class: Class) -> Action {
    Action { who, run, what, class }
}

impl Model for Signing {
    type State = SigningState;

    fn start(&self) -> SigningState {
        let signed = [[Signed::Nothing; 2]; 2];
        SigningState { plans: [None; 2], signed, next_list: NextList::Absent, applied: None }
    }

    fn steps(&self, state: &SigningState, out: &mut Vec<(Action, SigningState)>) {
        if state.applied.is_some() {
            return;
        }
        for run in 0..2_u8 {
            let place = usize::from(run);
            for (what, plan) in [
                ("makes the plan that people want", Plan::Wanted),
                ("makes a plan with the same projection", Plan::Disguised),
                ("records the plan file of another configuration", Plan::Exchanged),
                ("makes a harmful plan", Plan::Harmful),
            ] {
                let mut next = *state;
                next.plans[place] = Some(plan);
                out.push((by("attacker", run, what, Class::Fault), next));
            }
            let Some(plan) = state.plans[place] else { continue };
            if plan != Plan::Harmful {
                for (person, name) in PEOPLE.into_iter().enumerate() {
                    let mut next = *state;
                    next.signed[place][person] = Signed::Valid(plan);
                    out.push((by(name, run, "reads the plan and signs it", Class::Person), next));
                }
            }
            for of in 0..2_u8 {
                if self.applies((state.next_list, run, plan, of, state.signed[usize::from(of)])) {
                    let next = SigningState { applied: Some(run), ..*state };
                    out.push((by("runner", run, "applies the plan", Class::Plain), next));
                }
            }
        }
        let mut later = *state;
        for signed in later.signed.iter_mut().flatten() {
            if let Signed::Valid(plan) = *signed {
                *signed = Signed::Expired(plan);
            }
        }
        out.push((by("clock", 0, "the approvals expire", Class::Time), later));
        if state.next_list == NextList::Absent {
            for (who, next_list) in [("mallory", NextList::Forged), ("alice", NextList::OfAlice)] {
                let next = SigningState { next_list, ..*state };
                out.push((by(who, 0, "adds a list that requires only `mallory`", Class::Fault), next));
            }
        }
    }

    fn broken_by(&self, from: &SigningState, to: &SigningState) -> Option<&'static str> {
        let run = usize::from(to.applied?);
        let seen = from.plans[run].filter(|plan| *plan != Plan::Exchanged);
        let is_wanted = |signed: &Signed| seen.is_some_and(|plan| *signed == Signed::Valid(plan));
        (!from.signed[run].iter().all(is_wanted)).then_some(WANTED_BY_ENOUGH)
    }

    fn possibilities(&self) -> Vec<Possibility<SigningState>> {
        vec![Possibility {
            name: CAN_BE_APPLIED,
            asked: |state| state.plans.contains(&Some(Plan::Wanted)) && state.next_list == NextList::Absent,
            reached: |state| state.applied.is_some(),
            by: &[Class::Plain, Class::Person],
        }]
    }

    fn show(&self, state: &SigningState) -> String {
        format!("{state:?}")
    }
}
