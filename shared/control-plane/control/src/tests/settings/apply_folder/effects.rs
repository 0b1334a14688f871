//! What a plan shows of its changes: who can do what afterwards, also in workspaces without infrastructure.

use super::*;

const SECOND_PERSON: ConfigurationRules = ConfigurationRules { second_person: true };

fn grant(id: &str, person: &str, places: &Value, actions: &[&str]) -> FolderDocument {
    let mut spec = places.clone();
    (spec["person"], spec["actions"]) = (person.into(), actions.into());
    document(DocumentKind::Grant, id, "platform", spec)
}

fn with(mut document: FolderDocument, field: &str, value: Value) -> FolderDocument {
    document.spec[field] = value;
    document
}

/// The texts of all effects of a plan, without the versions of policies.
async fn planned(world: &World, documents: Vec<FolderDocument>) -> Vec<String> {
    let request = ConfigurationRequest { validate_only: true, ..request(documents) };
    let (caller, until) = (world.caller("administrator").await, Instant::now() + Duration::from_secs(60));
    let answer =
        apply(&world.context(at(5)), &SECOND_PERSON, &caller, &request, &|_, _| Ok(Vec::new()), until).await.unwrap();
    assert_eq!(answer.problems, []);
    assert!(answer.results.iter().all(|result| !result.waits), "no run was applied, so nothing waits");
    let mut texts: Vec<String> =
        answer.results.into_iter().flat_map(|result| result.effects).map(|effect| effect.text).collect();
    texts.iter_mut().for_each(|text| text.truncate(text.find(", version").unwrap_or(text.len())));
    texts.sort();
    texts
}

#[tokio::test]
async fn a_plan_shows_new_rights_and_weaker_rules_before_the_first_apply() {
    let world = World::new().await;
    let (one, two) = (workspace(1, "strict"), workspace(2, "strict"));
    let strict = with(policy("strict"), "max_changes", json!({ "total": 10 }));
    let group = |members: Value| document(DocumentKind::Group, "security", "platform", json!({ "members": members }));
    let documents = vec![strict, one.clone(), two.clone(), group(json!(["ana"]))];
    assert_eq!(
        planned(&world, documents.clone()).await,
        ["`ana` can use the grants and give the approvals of the group `security`"]
    );
    applied(&world, documents).await;

    let documents = vec![
        with(policy("strict"), "max_changes", json!({ "total": 50 })),
        with(policy("loose"), "max_changes", json!({ "total": 20 })),
        one.clone(),
        with(two, "policy", "loose".into()),
        with(workspace(3, "strict"), "distinct_approver", false.into()),
        group(json!(["bob"])),
        grant("bob-in-one", "bob", &json!({ "workspaces": [one.id] }), &["read", "approve"]),
        grant("team", "eve", &json!({ "namespaces": ["team-1"] }), &["propose", "approve"]),
    ];
    let mut expected = [
        "`ana` can no longer use the grants and give the approvals of the group `security`",
        "`app-1`: the policy `strict` is weaker in `max_changes`",
        "`app-2`: the policy `loose` is weaker than `strict` in `max_changes`",
        "`app-3`: one person alone can propose and approve a run",
        "`bob` can approve runs in `app-1`",
        "`bob` can use the grants and give the approvals of the group `security`",
        "`eve` can propose runs and approve runs in the namespace `team-1`",
    ];
    expected.sort_unstable();
    assert_eq!(planned(&world, documents).await, expected);
}

#[tokio::test]
async fn a_plan_shows_rights_that_end_unless_another_grant_gives_them() {
    let world = World::new().await;
    let person = |role: &str| {
        let iam = json!([{ "account": "111122223333", "role": role }]);
        document(DocumentKind::Principal, "eve", "platform", json!({ "person": "eve", "iam": iam }))
    };
    let (one, two) = (workspace(1, "default"), workspace(2, "default"));
    let named = json!({ "workspaces": [one.id, two.id] });
    let in_team = json!({ "namespaces": ["team-1"] });
    let documents = vec![
        one.clone(),
        two.clone(),
        person("eve"),
        grant("eve", "eve", &named, &["propose", "approve"]),
        grant("frank", "frank", &in_team, &["approve"]),
        grant("frank-too", "frank", &json!({ "workspaces": ["*"] }), &["approve"]),
    ];
    applied(&world, documents).await;
    let moved = FolderDocument { namespace: "team-3".to_owned(), ..two };
    let documents = vec![
        one,
        moved,
        person("eva"),
        grant("eve-in-team", "eve", &in_team, &["approve"]),
        grant("frank", "frank", &in_team, &["approve"]),
    ];
    assert_eq!(
        planned(&world, documents).await,
        [
            "`app-2`: people with permissions in the namespace `team-2` lose them in this workspace",
            "`app-2`: people with rights in the namespace `team-3` get them in this workspace",
            "`eve` can approve runs in the namespace `team-1`",
            "`eve` can no longer propose runs and approve runs in `app-2`",
            "`eve` can no longer propose runs in `app-1`",
            "`frank` can no longer approve runs in all workspaces",
            "the role `eva` in the account 111122223333 can act as `eve`",
            "the role `eve` in the account 111122223333 can no longer act as `eve`",
        ]
    );
}

#[tokio::test]
async fn the_effects_of_many_grants_need_few_requests() {
    let world = World::new().await;
    let workspaces = folder(20, 200);
    let grants = |action: &str| -> Vec<FolderDocument> {
        let grant = |number: usize| {
            let places = json!({ "workspaces": [workspaces[number % 200].id] });
            grant(&format!("grant-{number}"), &format!("person-{}", number % 100), &places, &[action])
        };
        workspaces.iter().cloned().chain((0..1000).map(grant)).collect()
    };
    // Nobody writes more than 1,000 documents in a minute.
    applied(&world, workspaces.clone()).await;
    let meter = Meter::default();
    let store = Counted::new(&world.store, &meter);
    let context = StepContext { store: &store, ..world.context(at(70)) };
    let time = Duration::from_secs(60);
    assert!(send_through(&world, &context, &request(grants("propose")), time).await.unwrap().complete);
    meter.take();
    let request = ConfigurationRequest { validate_only: true, ..request(grants("approve")) };
    let answer = send_through(&world, &context, &request, time).await.unwrap();
    let effects = answer.results.iter().map(|result| result.effects.len()).sum::<usize>();
    assert_eq!((answer.results.len(), effects), (1000, 2000));
    let requests = meter.take().requests;
    assert!(requests < 100, "{requests} requests");
}
