//! Requests are signed (SigV4) as another implementation of the rules would sign them.

use hmac::{Hmac, KeyInit as _, Mac as _};
use plangate_api::RunsAnswer;
use sha2::{Digest as _, Sha256};

use crate::gate::{ACCESS_KEY, Gate, Reply, Request, SECRET_KEY, ok, run};
use crate::runs::workspace_id;

fn hmac(key: &[u8], text: &str) -> Vec<u8> {
    let mut mac = Hmac::<Sha256>::new_from_slice(key).unwrap();
    mac.update(text.as_bytes());
    mac.finalize().into_bytes().to_vec()
}

fn hex_of(bytes: &[u8]) -> String {
    hex::encode(Sha256::digest(bytes))
}

/// The `authorization` header that `request` must have; its path has nothing that would be encoded.
fn expected(request: &Request) -> String {
    let given = request.header("authorization").unwrap();
    let signed = given.split("SignedHeaders=").nth(1).unwrap().split(',').next().unwrap();
    let moment = request.header("x-amz-date").unwrap();
    let scope = format!("{}/eu-central-1/execute-api/aws4_request", &moment[..8]);
    let (path, query) = request.target.split_once('?').unwrap_or((&request.target, ""));
    let mut query: Vec<&str> = query.split('&').collect();
    query.sort_unstable();
    let headers: String = signed.split(';').map(|name| format!("{name}:{}\n", request.header(name).unwrap())).collect();
    let canonical =
        format!("{}\n{path}\n{}\n{headers}\n{signed}\n{}", request.method, query.join("&"), hex_of(&request.body));
    let text = format!("AWS4-HMAC-SHA256\n{moment}\n{scope}\n{}", hex_of(canonical.as_bytes()));
    let key = scope.split('/').fold(format!("AWS4{SECRET_KEY}").into_bytes(), |key, part| hmac(&key, part));
    let signature = hex::encode(hmac(&key, &text));
    format!("AWS4-HMAC-SHA256 Credential={ACCESS_KEY}/{scope}, SignedHeaders={signed}, Signature={signature}")
}

#[test]
fn path_query_host_and_body_are_signed() {
    let gate = Gate::answering(|request, _| {
        let cursor = (!request.target.contains("cursor")).then(|| "next/page+of=1".to_owned());
        ok(&RunsAnswer { runs: Vec::new(), cursor })
    });
    let said = gate.run(&["runs", "--workspace", workspace_id().as_str()]);
    assert_eq!(said.code, 0, "{said:?}");
    let seen = gate.seen();
    assert_eq!(seen.len(), 2);
    assert!(seen[1].target.ends_with("&cursor=next%2Fpage%2Bof%3D1"), "{}", seen[1].target);
    for request in &seen {
        assert_eq!(request.header("authorization").unwrap(), expected(request));
        assert_eq!(request.header("host"), Some(format!("127.0.0.1:{}", gate.port()).as_str()));
    }
}

#[test]
fn a_name_below_localhost_is_this_machine_and_keeps_its_name() {
    let gate = Gate::answering(|_, _| ok(&RunsAnswer { runs: Vec::new(), cursor: None }));
    let host = format!("abc123.execute-api.localhost:{}", gate.port());
    let said = run(Some(&format!("http://{host}/")), &["runs"], &[]);
    assert_eq!(said.code, 0, "{said:?}");
    assert_eq!(gate.seen()[0].header("host"), Some(host.as_str()));
    assert_eq!(gate.seen()[0].header("authorization").unwrap(), expected(&gate.seen()[0]));
}

#[test]
fn without_credentials_nothing_is_sent_and_it_is_said_what_to_do() {
    let gate = Gate::answering(|_, _| Reply::HangUp);
    let none = [("AWS_ACCESS_KEY_ID", ""), ("AWS_SECRET_ACCESS_KEY", "")];
    let said = run(Some(&gate.address()), &["runs"], &none);
    assert_eq!(said.code, 1, "{said:?}");
    assert!(said.err.contains("no AWS credentials") && said.err.contains("aws sso login"), "{said:?}");
    let said = run(Some(&gate.address()), &["runs"], &[&none[..], &[("AWS_PROFILE", "shpo")]].concat());
    assert!(said.err.contains("no AWS configuration file has the profile `shpo`"), "{said:?}");
    assert!(gate.seen().is_empty());
}

#[test]
fn the_session_of_aws_login_is_used_or_asked_for() {
    let gate = Gate::answering(|_, _| ok(&RunsAnswer { runs: Vec::new(), cursor: None }));
    let folder = tempfile::tempdir().unwrap();
    let (config, session) = (folder.path().join("config"), "arn:aws:sts::111122223333:assumed-role/people/ana");
    std::fs::write(&config, format!("[default]\nregion = eu-central-1\nlogin_session = {session}\n")).unwrap();
    let variables = [
        ("AWS_ACCESS_KEY_ID", ""),
        ("AWS_SECRET_ACCESS_KEY", ""),
        ("AWS_CONFIG_FILE", config.to_str().unwrap()),
        ("AWS_LOGIN_CACHE_DIRECTORY", folder.path().to_str().unwrap()),
        ("AWS_ENDPOINT_URL", &gate.address()),
    ];
    let said = run(Some(&gate.address()), &["runs"], &variables);
    assert!(said.err.contains("`aws login`") && !said.err.contains("file has an error"), "{said:?}");
    let token = serde_json::json!({
        "accessToken": {
            "accessKeyId": "ASIALOGIN", "secretAccessKey": "s", "sessionToken": "t", "accountId": "111122223333",
            "expiresAt": "2999-01-01T00:00:00Z",
        },
        "tokenType": "aws_sigv4", "refreshToken": "r", "idToken": "i", "clientId": "c", "dpopKey": "k",
    });
    let name = format!("{}.json", plangate_base::digest::Digest::of(session.as_bytes()).hex());
    std::fs::write(folder.path().join(name), token.to_string()).unwrap();
    let said = run(Some(&gate.address()), &["runs"], &variables);
    assert_eq!(said.code, 0, "{said:?}");
    assert!(gate.seen()[0].header("authorization").unwrap().contains("Credential=ASIALOGIN/"));
}

#[test]
fn no_credential_is_ever_printed() {
    let gate = Gate::answering(|_, _| Reply::new(403, r#"{"message":"Forbidden"}"#));
    let token = [("AWS_SESSION_TOKEN", "session-token-of-ana")];
    let said = run(Some(&gate.address()), &["runs", "--json"], &token);
    assert_eq!(said.code, 3, "{said:?}");
    assert!(said.err.contains("status 403 (`Forbidden`)"), "{said:?}");
    assert_eq!(gate.seen()[0].header("x-amz-security-token"), Some("session-token-of-ana"));
    for secret in [SECRET_KEY, "session-token-of-ana", ACCESS_KEY] {
        assert!(!said.out.contains(secret) && !said.err.contains(secret), "{said:?}");
    }
}

#[test]
fn a_refusal_of_the_gateway_keeps_its_cause_and_no_other_text() {
    let denial = format!(
        "User: {} is not authorized to perform: execute-api:Invoke on resource: arn:aws:execute-api:::a with an explicit deny in a service control policy",
        "hunter2".repeat(30)
    );
    let cases = [
        (denial.as_str(), "action=execute-api:Invoke", "service control policy"),
        ("Signature expired: hunter2", "code=RequestTimeTooSkewed", "clock"),
        ("The request signature we calculated does not match: hunter2", "code=SignatureDoesNotMatch", "credentials"),
        ("Value hunter2 is invalid", "code=403", "403"),
    ];
    for (message, in_call, in_error) in cases {
        let body = serde_json::json!({ "message": message }).to_string();
        let gate = Gate::answering(move |_, _| Reply::new(403, body.clone()));
        let said = run(Some(&gate.address()), &["runs", "--verbose"], &[]);
        let (calls, error) = said.err.split_once("error: ").unwrap();
        assert!(calls.contains(in_call) && error.contains(in_error) && !said.err.contains("hunter2"), "{said:?}");
    }
}

#[test]
fn a_json_error_has_the_fields_of_the_denied_call() {
    let message = "User: hunter2 is not authorized to perform: execute-api:Invoke on resource: arn:aws:execute-api:::a with an explicit deny in a service control policy";
    let body = serde_json::json!({ "message": message }).to_string();
    let gate = Gate::answering(move |_, _| Reply::new(403, body.clone()).with("x-amzn-requestid", "R1"));
    let expected = serde_json::json!({
        "operation": "plangate:GET:whoami", "code": "403", "action": "execute-api:Invoke",
        "resource": "arn:aws:execute-api:::a", "policy": "service control policy", "request": "R1",
    });
    assert_eq!(gate.run(&["--json", "whoami"]).json()["error"]["call"], expected);
}
