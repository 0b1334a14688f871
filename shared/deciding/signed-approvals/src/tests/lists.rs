//! Which lists of approvers count.

use std::collections::BTreeMap;

use plangate_base::digest::Digest;

use super::{approver, first, parameter, person, workspace};
use crate::test_keys::TestKey;
use crate::{
    APPROVAL_NAMESPACE, APPROVERS_NAMESPACE, Approvers, ApproversError, ApproversParameter, ListProblem, next_version,
};

/// The versions of a list, as a workspace has them.
#[derive(Default, Clone)]
struct Chain(BTreeMap<u32, String>);

impl Chain {
    fn read(&self) -> Result<Option<Approvers>, ApproversError> {
        Approvers::of(&workspace(), &self.0)
    }

    fn last(&self) -> Option<Approvers> {
        self.read().unwrap()
    }

    /// Adds a version with these people, signed by these keys.
    fn add(&mut self, required: u8, people: &[(&str, &TestKey)], signers: &[&TestKey]) {
        let people: Vec<_> = people.iter().copied().map(approver).collect();
        let text = next_version(&workspace(), self.last().as_ref(), required, &people).unwrap();
        let signatures: Vec<String> = signers.iter().map(|key| key.sign(APPROVERS_NAMESPACE, &text)).collect();
        self.0.insert(u32::try_from(self.0.len()).unwrap() + 1, parameter(&text, &signatures));
    }

    fn problem(&self) -> (u32, ListProblem) {
        let error = self.read().unwrap_err();
        (error.version, error.problem)
    }
}

#[test]
fn without_a_list_a_workspace_requires_no_signatures() {
    assert_eq!(Chain::default().read(), Ok(None));
}

#[test]
fn a_new_version_counts_if_enough_people_of_the_previous_one_have_signed_it() {
    let [ana, ben, eva, second] = [1, 2, 3, 4].map(TestKey::new);
    let mut start = Chain::default();
    start.add(1, &[("ana", &ana), ("ana", &second), ("ben", &ben)], &[]);
    let next = [("ben", &ben), ("eva", &eva)];
    for (signers, counts) in [
        (vec![&ana, &ben], true),
        (vec![&eva, &ben, &second], true),
        (vec![&ana, &second], false),
        (vec![&ben, &eva], false),
        (vec![&ben, &ben], false),
        (vec![], false),
    ] {
        let mut chain = start.clone();
        chain.add(1, &next, &signers);
        if counts {
            let last = chain.last().unwrap();
            assert_eq!((last.version(), last.people().len()), (2, 2));
        } else {
            assert!(matches!(chain.problem(), (2, ListProblem::Signatures(_))));
        }
        // A broken version is never replaced by the one before it.
        chain.0.insert(3, "{}".to_owned());
        assert_eq!(chain.problem().0, if counts { 3 } else { 2 });
    }
}

#[test]
fn fewer_people_than_an_approval_needs_cannot_change_the_list() {
    let [ana, ben, eva] = [1, 2, 3].map(TestKey::new);
    let people = [("ana", &ana), ("ben", &ben), ("eva", &eva)];
    let mut chain = Chain::default();
    chain.add(3, &people, &[]);
    assert_eq!(chain.last().unwrap().required_for_change(), 3);
    let mut two = chain.clone();
    two.add(1, &people, &[&ana, &ben]);
    let (version, problem) = two.problem();
    assert_eq!(version, 2);
    assert!(problem.to_string().ends_with("3 must sign, but 2 did"), "{problem}");
    chain.add(1, &people, &[&ana, &ben, &eva]);
    assert_eq!(chain.last().unwrap().required(), 1);
}

#[test]
fn enough_people_can_end_the_requirement_and_renew_it() {
    let [ana, ben] = [1, 2].map(TestKey::new);
    let people = [("ana", &ana), ("ben", &ben)];
    let mut chain = Chain::default();
    chain.add(1, &people, &[]);
    let mut alone = chain.clone();
    alone.add(0, &people, &[&ana]);
    assert!(matches!(alone.problem(), (2, ListProblem::Signatures(_))));
    chain.add(0, &people, &[&ana, &ben]);
    assert_eq!(chain.last().unwrap().required(), 0);
    chain.add(1, &people, &[&ana, &ben]);
    assert_eq!(chain.last().unwrap().required(), 1);
}

#[test]
fn a_version_counts_only_in_its_place_of_its_chain() {
    let [ana, ben] = [1, 2].map(TestKey::new);
    let people = [("ana", &ana), ("ben", &ben)];
    let mut chain = Chain::default();
    chain.add(1, &people, &[]);
    chain.add(2, &people, &[&ana, &ben]);
    chain.add(1, &people, &[&ana, &ben]);

    let mut gap = chain.clone();
    gap.0.remove(&1);
    assert_eq!(gap.problem(), (1, ListProblem::Missing));
    let mut gap = chain.clone();
    gap.0.remove(&2);
    assert_eq!(gap.problem(), (2, ListProblem::Missing));

    let mut repeated = chain.clone();
    repeated.0.insert(3, chain.0[&2].clone());
    assert_eq!(repeated.problem(), (3, ListProblem::Misplaced));
    assert!(Approvers::of(&"ws-0000000000000002".parse().unwrap(), &chain.0).is_err(), "another workspace");

    let mut replaced = Chain::default();
    replaced.add(2, &people, &[]);
    replaced.0.extend(chain.0.range(2..).map(|(version, parameter)| (*version, parameter.clone())));
    assert_eq!(replaced.problem(), (2, ListProblem::Previous));
}

#[test]
fn a_signature_of_an_approval_does_not_change_a_list() {
    let [ana, ben] = [1, 2].map(TestKey::new);
    let people = [approver(("ana", &ana)), approver(("ben", &ben))];
    let approvers = first(1, &[("ana", &ana), ("ben", &ben)]).unwrap();
    let text = next_version(&workspace(), Some(&approvers), 1, &people).unwrap();
    let signatures = vec![ana.sign(APPROVERS_NAMESPACE, &text), ben.sign(APPROVAL_NAMESPACE, &text)];
    let next = ApproversParameter { approvers: text, signatures };
    assert_eq!(approvers.signers_of_next(&next), [person("ana")]);
}

#[test]
fn a_list_needs_two_people_with_keys_of_their_own() {
    let [ana, ben] = [1, 2].map(TestKey::new);
    let problem = |required, people: &[(&str, &TestKey)]| first(required, people).unwrap_err().problem;
    assert_eq!(problem(1, &[("ana", &ana)]), ListProblem::Size);
    assert_eq!(problem(1, &[("ana", &ana), ("ana", &ben)]), ListProblem::Size);
    assert_eq!(problem(0, &[("ana", &ana), ("ben", &ben)]), ListProblem::Required);
    assert_eq!(problem(3, &[("ana", &ana), ("ben", &ben)]), ListProblem::Required);
    assert!(matches!(problem(1, &[("ana", &ana), ("ben", &ana)]), ListProblem::RepeatedKey(_)));
    let many: Vec<TestKey> = (0..65).map(TestKey::new).collect();
    let many: Vec<(&str, &TestKey)> = ["ana", "ben"].into_iter().cycle().zip(&many).collect();
    assert!(first(1, &many[..64]).is_ok());
    assert_eq!(problem(1, &many), ListProblem::Size);
    // The runner checks at most 16 signatures.
    let names: Vec<String> = (0..17).map(|number| format!("person-{number}")).collect();
    let people: Vec<(&str, &TestKey)> =
        names.iter().map(String::as_str).zip(many.iter().map(|(_, key)| *key)).collect();
    assert!(first(16, &people).is_ok());
    assert_eq!(problem(17, &people), ListProblem::Required);
}

#[test]
fn an_unreadable_parameter_is_an_error() {
    let key = TestKey::new(1).public();
    let list = format!(
        r#"{{"schema":"plangate.approvers.v1","workspace":"{}","version":1,"required":1,"approvers":[{{"person":"ana","key":"{key}"}},{{"person":"ben","key":"ssh-dss AAAA"}}]}}"#,
        workspace()
    );
    let problem = |parameter: &str| Chain(BTreeMap::from([(1, parameter.to_owned())])).problem().1;
    assert!(problem(&parameter(&list, &[])).to_string().starts_with("has an unusable SSH key for ben: "));
    let previous = list.replace(r#""required""#, &format!(r#""previous":"{}","required""#, Digest::of(b"")));
    assert_eq!(problem(&parameter(&previous, &[])), ListProblem::Previous);
    for bad in ["", " ", "none", &list, &parameter(&list.replace("\"version\":1,", ""), &[])] {
        assert!(matches!(problem(bad), ListProblem::Malformed(_)), "{bad}");
    }
}
