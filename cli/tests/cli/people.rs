//! `plangate people import`, with an identity store and Slack on this machine.

use std::path::Path;

use plangate_test_support::Server;
use serde_json::{Value, json};

use crate::gate::{Reply, Said, ok, run, write};

const ROLE: &str = "arn:aws:iam::111122223333:role/aws-reserved/sso.amazonaws.com/eu-central-1/AWSReservedSSO_Dev_0123";

/// A store with one user on each page. All are in `Platform Team`. The request with the number `throttled` has to be repeated.
fn store(names: &[&str], throttled: usize) -> Server {
    let user = |name: &&str| {
        let status = if name.starts_with("gone") { "DISABLED" } else { "ENABLED" };
        json!({ "UserId": name, "UserName": name, "UserStatus": status, "Emails": [{ "Value": "old@x" }, { "Value": name, "Primary": true }] })
    };
    let (users, mut requests): (Vec<Value>, usize) = (names.iter().map(user).collect(), 0);
    Server::answering(move |request, _| {
        requests += 1;
        let is_signed = request.header("authorization").unwrap().contains("/eu-central-1/identitystore/aws4_request");
        if requests == throttled || !is_signed || request.json()["IdentityStoreId"] != "d-0123456789" {
            let code = if requests == throttled { "ThrottlingException" } else { "ResourceNotFoundException" };
            return Reply::new(400, json!({ "__type": format!("com.amazonaws.identitystore#{code}") }).to_string());
        }
        let list = request.header("x-amz-target").unwrap().strip_prefix("AWSIdentityStore.List").unwrap().to_owned();
        let all: Vec<Value> = match list.as_str() {
            "Users" => users.clone(),
            "Groups" => vec![
                json!({ "GroupId": "0", "DisplayName": "Sales" }),
                json!({ "GroupId": "1", "DisplayName": "Platform Team" }),
            ],
            _ if request.json()["GroupId"] == "1" => {
                users.iter().map(|user| json!({ "MemberId": { "UserId": user["UserId"] } })).collect()
            }
            _ => Vec::new(),
        };
        let at = request.json()["NextToken"].as_str().map_or(0, |token| token.parse().unwrap());
        ok(
            &json!({ list: Vec::from_iter(all.get(at)), "NextToken": (at + 1 < all.len()).then(|| (at + 1).to_string()) }),
        )
    })
}

fn import(folder: &Path, store: &Server, (id, group): (&str, &str), slack: Option<&Server>) -> Said {
    let (store, api) = (store.address(), slack.map(Server::address));
    let mut variables = vec![("AWS_ENDPOINT_URL_IDENTITYSTORE", store.as_str())];
    variables.extend(api.iter().flat_map(|api| [("SLACK_API_URL", api.as_str()), ("SLACK_BOT_TOKEN", "xoxb-secret")]));
    run(
        None,
        &["--json", "people", "import", folder.to_str().unwrap(), "--store", id, "--group", group, "--role", ROLE],
        &variables,
    )
}

const PLATFORM: (&str, &str) = ("d-0123456789", "Platform Team");

fn written(folder: &Path) -> String {
    std::fs::read_to_string(folder.join("identity-center.yaml")).unwrap()
}

#[test]
fn names_and_slack_users_stay_and_a_newcomer_gets_no_name_of_a_leaver() {
    let folder = tempfile::tempdir().unwrap();
    let mut limited = true;
    let slack = Server::answering(move |request, _| match std::str::from_utf8(&request.body).unwrap() {
        _ if std::mem::take(&mut limited) => Reply::new(429, "").with("retry-after", 0),
        "email=Ana%40example.com" => ok(&json!({ "ok": true, "user": { "id": "U0ANA", "team_id": "T0ACME" } })),
        "email=eve%2Bx%40example.com" => {
            ok(&json!({ "ok": true, "user": { "id": "U0EVE", "team_id": "T0ACME", "is_email_confirmed": false } }))
        }
        _ => ok(&json!({ "ok": false, "error": "users_not_found" })),
    });
    let first = store(&["Ana@example.com", "bob@example.com", "eve+x@example.com", "gone@example.com"], 3);
    let said = import(folder.path(), &first, PLATFORM, Some(&slack)).json();
    assert_eq!((&said["groups"], &said["people"]), (&json!(["platform-team"]), &json!(["ana", "bob", "eve-x"])));
    assert_eq!(said["warnings"].as_array().unwrap().len(), 2, "{said}");
    let text = written(folder.path());
    assert!(text.contains("Ana@example.com") && text.contains("U0ANA") && !text.contains("U0EVE"), "{text}");

    let said = import(folder.path(), &store(&["Ana@example.com", "bob@other.example"], 0), PLATFORM, None).json();
    assert_eq!((&said["people"], &said["removed"]), (&json!(["ana", "bob@other.example"]), &json!(["bob", "eve-x"])));
    assert!(written(folder.path()).contains("U0ANA"));
}

#[test]
fn a_person_of_another_file_gets_no_second_name() {
    let folder = tempfile::tempdir().unwrap();
    for (person, iam) in [("boss", "role: AWSReservedSSO_Admin_1, session: ana@example.com"), ("bob", "role: bob")] {
        let spec = format!("{{person: {person}, iam: [{{account: '111122223333', {iam}}}]}}");
        write(
            folder.path(),
            &format!("{person}.yaml"),
            &format!("kind: principal\nid: {person}\nnamespace: n\nowner: o\nspec: {spec}\n"),
        );
    }
    let said = import(folder.path(), &store(&["ana@example.com", "bob@example.com"], 0), PLATFORM, None).json();
    assert_eq!(said["people"], json!(["boss"]));
    assert!(said["warnings"][0].as_str().unwrap().starts_with("`bob@example.com` is left out"), "{said}");
    assert!(!written(folder.path()).contains("kind: principal"));
}

#[test]
fn after_any_failure_the_file_is_unchanged() {
    let (folder, store) = (tempfile::tempdir().unwrap(), store(&["ana@example.com"], 0));
    import(folder.path(), &store, PLATFORM, None);
    let (before, slack) =
        (written(folder.path()), Server::answering(|_, _| ok(&json!({ "ok": false, "error": "missing_scope" }))));
    for (names, slack, code, message) in [
        (("d-9999999999", "Sales"), None, 1, "ResourceNotFoundException"),
        (("d-0123456789", "Platform Taem"), None, 2, "did you mean `Platform Team`?"),
        (PLATFORM, Some(&slack), 1, "users:read.email"),
    ] {
        let said = import(folder.path(), &store, names, slack);
        assert!(said.code == code && said.err.contains(message) && !said.err.contains("xoxb"), "{said:?}");
        assert_eq!(written(folder.path()), before);
    }
}

#[test]
fn nothing_is_sent_without_credentials_or_without_tls() {
    let (folder, store) = (tempfile::tempdir().unwrap(), store(&["ana@example.com"], 0));
    let folder = folder.path().to_str().unwrap();
    let arguments = ["--json", "people", "import", folder, "--store", PLATFORM.0, "--group", "Sales", "--role", ROLE];
    let failure = |variables: &[(&str, &str)]| run(None, &arguments, variables).err;

    let address = store.address();
    let error = failure(&[("AWS_ENDPOINT_URL", &address), ("AWS_ACCESS_KEY_ID", "")]);
    assert!(error.contains("none were found in the AWS credential chain"), "{error}");
    // This spelling leads to the same server, but does not count as this machine.
    let error = failure(&[("AWS_ENDPOINT_URL", &format!("http://127.1:{}", store.port()))]);
    assert!(error.contains("HTTPS"), "{error}");
    assert!(store.seen().is_empty());
}

#[test]
fn a_user_name_that_iam_cannot_have_is_left_out_with_the_rule() {
    let folder = tempfile::tempdir().unwrap();
    let said = import(folder.path(), &store(&["José.O'Brien+x@example.com"], 0), PLATFORM, None).json();
    assert!(said["warnings"][0].as_str().unwrap().contains("ASCII letters, digits and"), "{said}");
}

/// A store with this many users, of whom each 1,000 are a group.
fn large_store(users: usize) -> Server {
    Server::answering(move |request, _| {
        let name = |number: usize| format!("user{number}@example.com");
        let list = request.header("x-amz-target").unwrap().strip_prefix("AWSIdentityStore.List").unwrap().to_owned();
        let all: Vec<Value> = match list.as_str() {
            "Users" => (0..users).map(|number| json!({ "UserId": name(number), "UserName": name(number) })).collect(),
            "Groups" => (0..11)
                .map(|group| json!({ "GroupId": group.to_string(), "DisplayName": format!("g{group}") }))
                .collect(),
            _ => {
                let group: usize = request.json()["GroupId"].as_str().unwrap().parse().unwrap();
                (0..users)
                    .filter(|number| number / 1000 == group)
                    .map(|number| json!({ "MemberId": { "UserId": name(number) } }))
                    .collect()
            }
        };
        ok(&json!({ list: all }))
    })
}

#[test]
fn the_file_of_the_most_people_can_be_read_and_one_more_is_refused() {
    let folder = tempfile::tempdir().unwrap();
    let groups: Vec<String> = (0..11).map(|group| format!("--group=g{group}")).collect();
    let import = |users| {
        let store = large_store(users);
        let mut arguments =
            vec!["people", "import", folder.path().to_str().unwrap(), "--store", PLATFORM.0, "--role", ROLE];
        arguments.extend(groups.iter().map(String::as_str));
        run(None, &arguments, &[("AWS_ENDPOINT_URL_IDENTITYSTORE", store.address().as_str())])
    };
    let said = import(10_000);
    assert_eq!(said.code, 0, "{said:?}");
    let before = written(folder.path());
    let said = import(10_001);
    assert!(said.code == 2 && said.err.contains("would contain 10001 principals"), "{said:?}");
    assert!(written(folder.path()) == before);
}
