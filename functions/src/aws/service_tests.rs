//! The services without an SDK crate against a scripted server: requests, retries and the results of answers.

use std::time::Duration;

use aws_config::retry::RetryConfig;
use aws_config::{BehaviorVersion, Region, SdkConfig};
use aws_sdk_dynamodb::config::{Credentials, SharedCredentialsProvider};
use aws_smithy_runtime_api::client::endpoint::{EndpointResolverParams, ResolveEndpoint as _};
use plangate_aws::{Iam, Service, ServiceEndpoint, get_parameters};
use plangate_base::digest::Digest;
use plangate_base::ids::RunId;
use plangate_base::types::Phase;
use plangate_control::ports::logs::{LiveLogs as _, LogPage};
use plangate_control::ports::parameters::Parameters as _;
use plangate_control::ports::signer::Signer as _;
use plangate_control::ports::tasks::{TaskState, Tasks as _};
use plangate_records::automated_review::Cause;
use plangate_records::settings::reviewer::ReviewerBinding;
use plangate_test_support::{Reply, Server};
use serde_json::{Value, json};

use super::review_function::InFunction;
use super::{CloudWatchLogs, EcsTasks, KmsSigner, SsmParameters};

fn config(address: &str) -> SdkConfig {
    SdkConfig::builder()
        .behavior_version(BehaviorVersion::latest())
        .region(Region::new("eu-central-1"))
        .credentials_provider(SharedCredentialsProvider::new(Credentials::new("AKIA", "secret", None, None, "test")))
        .retry_config(RetryConfig::standard().with_initial_backoff(Duration::from_millis(1)))
        .http_client(aws_smithy_http_client::Builder::new().build_http())
        .endpoint_url(address)
        .build()
}

fn answers(bodies: &[Value]) -> Server {
    Server::scripted(&bodies.iter().map(|body| Reply::new(200, body.to_string())).collect::<Vec<_>>())
}

fn fails(status: u16, name: &str) -> Reply {
    Reply::new(status, json!({"__type": format!("com.amazonaws#{name}"), "message": "no"}).to_string())
}

fn run() -> RunId {
    RunId::new("2026-11-30T05:00:00Z".parse().unwrap(), [1; 10])
}

fn task(name: &str, phase: &str, status: &str) -> Value {
    let environment = json!([{"name": "PLANGATE_RUN", "value": run()}, {"name": "PLANGATE_PHASE", "value": phase}]);
    let overrides = json!({"containerOverrides": [{"name": "runner", "environment": environment}]});
    let arn = format!("arn:aws:ecs:eu-central-1:1:task/c/{name}");
    json!({"taskArn": arn, "lastStatus": status, "overrides": overrides})
}

#[tokio::test]
async fn a_call_is_signed_for_its_service_and_names_its_operation() {
    let server = answers(&[json!({"KeyId": "key", "Signature": "c2lnbmVk", "SigningAlgorithm": "ECDSA_SHA_256"})]);
    let signer = KmsSigner::new(&config(&server.address()), "key".to_owned());
    let digest = Digest::of(b"an order");
    assert_eq!(signer.sign(&digest).await.unwrap().signature, "c2lnbmVk");
    let [request] = server.seen().try_into().unwrap();
    assert_eq!(request.line(), "POST /");
    for (name, part) in [
        ("x-amz-target", "TrentService.Sign"),
        ("content-type", "application/x-amz-json-1.1"),
        ("authorization", "Credential=AKIA/"),
        ("authorization", "/eu-central-1/kms/aws4_request"),
        ("user-agent", "aws-sdk-rust/"),
    ] {
        assert!(request.headers[name].contains(part), "{part}: {:?}", request.headers);
    }
    assert_eq!(request.json()["MessageType"], "DIGEST");
}

#[tokio::test]
async fn what_may_pass_is_sent_again_and_a_refusal_is_not() {
    let signed = || Reply::new(200, json!({"Signature": "c2lnbmVk"}).to_string());
    let refused = || fails(400, "DisabledException");
    let by_header = Reply::new(400, "{}").with("x-amzn-errortype", "Refused:http://x/");
    let cases = [
        (vec![fails(400, "ThrottlingException"), signed()], Ok(()), 2),
        (vec![Reply::new(503, "busy"), Reply::HangUp, signed()], Ok(()), 3),
        (vec![fails(500, "KMSInternalException")], Err("KMSInternalException"), 3),
        (vec![refused()], Err("DisabledException"), 1),
        (vec![by_header], Err("Refused"), 1),
        (vec![Reply::new(200, "no JSON")], Err("an error without a code"), 1),
        (vec![Reply::new(200, "{}")], Err("the response has no signature"), 1),
    ];
    for (script, expected, requests) in cases {
        let server = Server::scripted(&script);
        let signer = KmsSigner::new(&config(&server.address()), "key".to_owned());
        let signed = signer.sign(&Digest::of(b"")).await.map(|_| ()).map_err(|error| error.error);
        assert_eq!(signed, expected.map_err(str::to_owned), "{script:?}");
        assert_eq!(server.seen().len(), requests, "{script:?}");
    }
}

#[tokio::test]
async fn every_page_of_tasks_is_read_and_what_runs_is_stopped() {
    let server = answers(&[
        json!({"taskArns": ["a"], "nextToken": "more"}),
        json!({"tasks": [task("a", "plan", "RUNNING")], "failures": []}),
        json!({"taskArns": ["b"], "nextToken": null}),
        json!({"tasks": [task("b", "apply", "RUNNING")]}),
        json!({"taskArns": []}),
        json!({"task": task("b", "apply", "RUNNING")}),
    ]);
    let tasks = EcsTasks::new(&config(&server.address()), "cluster".to_owned());
    assert_eq!(tasks.stop(&run(), Phase::Apply).await.unwrap(), TaskState::Stopping);
    let bodies: Vec<Value> = server.seen().into_iter().map(|request| request.json()).collect();
    assert_eq!(bodies[0], json!({"cluster": "cluster", "desiredStatus": "RUNNING"}));
    assert_eq!(bodies[1], json!({"cluster": "cluster", "tasks": ["a"]}));
    assert_eq!(bodies[2], json!({"cluster": "cluster", "desiredStatus": "RUNNING", "nextToken": "more"}));
    assert_eq!(bodies[4], json!({"cluster": "cluster", "desiredStatus": "STOPPED"}));
    assert_eq!(bodies[5]["task"], "arn:aws:ecs:eu-central-1:1:task/c/b");
    assert_eq!(bodies.len(), 6);
}

#[tokio::test]
async fn a_task_that_has_logged_nothing_has_an_empty_page() {
    let found = || {
        let bodies = [json!({"taskArns": ["a"]}), json!({"tasks": [task("a", "plan", "RUNNING")]}), json!({})];
        bodies.map(|body| Reply::new(200, body.to_string())).to_vec()
    };
    let events = json!({"events": [{"timestamp": 1, "message": "Planning"}], "nextForwardToken": "f/1"}).to_string();
    let logged = LogPage { lines: vec!["Planning".to_owned()], next: Some("f/1~a".to_owned()) };
    let absent = fails(400, "ResourceNotFoundException");
    let events = Reply::new(200, events);
    for (last, page, from, token) in [
        (events.clone(), logged.clone(), "f/0~a", Some("f/0")),
        (events, logged, "f/0~another-task", None),
        (absent, LogPage::default(), "f/0", Some("f/0")),
    ] {
        let server = Server::scripted(&[found(), vec![last]].concat());
        let config = config(&server.address());
        let tasks = EcsTasks::new(&config, "cluster".to_owned());
        let logs = CloudWatchLogs::new(&config, tasks, "group".to_owned());
        assert_eq!(logs.page(&run(), Phase::Plan, Some(from)).await.unwrap(), page);
        let request = server.seen().pop().unwrap().json();
        let mut expected = json!({"logGroupName": "group", "logStreamName": "runner/runner/a", "startFromHead": true});
        if let Some(token) = token {
            expected["nextToken"] = json!(token);
        }
        assert_eq!(request, expected);
    }
}

#[tokio::test]
async fn ecs_is_searched_again_only_if_the_log_is_silent_or_the_position_names_another_task() {
    let search = |id| vec![json!({"taskArns": [id]}), json!({"tasks": [task(id, "plan", "RUNNING")]}), json!({})];
    let lines = || vec![json!({"events": [{"timestamp": 1, "message": "Planning"}], "nextForwardToken": "f/1"})];
    let silence = || vec![json!({"nextForwardToken": "f/1"})];
    let steps = [
        (None, [search("a"), lines()].concat(), "f/1~a"),
        (Some("f/1~a"), lines(), "f/1~a"),
        (Some("f/1~of-another-run"), [search("a"), lines()].concat(), "f/1~a"),
        (Some("f/1~a"), [silence(), search("b"), lines()].concat(), "f/1~b"),
    ];
    let replies = steps.iter().flat_map(|(_, bodies, _)| bodies).map(|body| Reply::new(200, body.to_string()));
    let replies = Vec::from_iter(replies);
    let server = Server::scripted(&replies);
    let config = config(&server.address());
    let logs = CloudWatchLogs::new(&config, EcsTasks::new(&config, "cluster".to_owned()), "group".to_owned());

    for (from, _, next) in steps {
        let page = logs.page(&run(), Phase::Plan, from).await.unwrap();
        assert_eq!((page.lines.len(), page.next.as_deref()), (1, Some(next)), "{from:?}");
    }
    assert_eq!(server.seen().len(), replies.len());
}

#[tokio::test]
async fn a_function_is_called_once_and_its_own_failure_is_recognized() {
    let broken = Reply::new(200, "{}").with("x-amz-function-error", "Unhandled");
    let cases = [
        (Reply::new(200, "\"an answer\"".to_owned()), Ok(b"\"an answer\"".to_vec())),
        (broken, Err(Cause::FunctionFailed)),
        (fails(429, "TooManyRequestsException"), Err(Cause::FunctionUnavailable)),
        (Reply::Silence, Err(Cause::TimedOut)),
    ];
    let workspace = "ws-0123456789abcdef".parse().unwrap();
    for (says, expected) in cases {
        let server = Server::scripted(&[says]);
        let once = config(&server.address()).into_builder().retry_config(RetryConfig::disabled()).build();
        let lambda = Service::new(&once, plangate_aws::LAMBDA);
        let function = InFunction::new(&lambda, &workspace, &run(), &ReviewerBinding::AlwaysEscalate);
        assert_eq!(function.call(b"{}".to_vec(), Duration::from_millis(500)).await, expected);
        let [request] = server.seen().try_into().unwrap();
        let path = "POST /2015-03-31/functions/plangate-review-ws-0123456789abcdef/invocations";
        assert_eq!(request.line(), path);
    }
}

#[tokio::test]
async fn endpoints_follow_region_and_settings() {
    let cases = [
        ("ecs", "eu-central-1", false, false, "https://ecs.eu-central-1.amazonaws.com"),
        ("kms", "cn-north-1", false, false, "https://kms.cn-north-1.amazonaws.com.cn"),
        ("kms", "us-gov-west-1", true, false, "https://kms-fips.us-gov-west-1.amazonaws.com"),
        ("logs", "us-gov-west-1", true, false, "https://logs.us-gov-west-1.amazonaws.com"),
        ("identitystore", "us-gov-west-1", true, false, "https://identitystore.us-gov-west-1.amazonaws.com"),
        ("logs", "us-east-1", true, true, "https://logs-fips.us-east-1.api.aws"),
        ("lambda", "eu-west-1", false, true, "https://lambda.eu-west-1.api.aws"),
        ("events", "us-iso-east-1", false, false, "https://events.us-iso-east-1.c2s.ic.gov"),
    ];
    for (host, region, fips, dual_stack, url) in cases {
        let config = SdkConfig::builder().region(Region::new(region)).use_fips(fips).use_dual_stack(dual_stack).build();
        let endpoint = ServiceEndpoint::new(&config, "", host);
        assert_eq!(endpoint.resolve_endpoint(&EndpointResolverParams::new(())).await.unwrap().url(), url);
    }
}

#[tokio::test]
async fn a_call_that_stalls_is_sent_again_unless_it_waits_for_a_function() {
    let server = Server::scripted(&[Reply::Silence, Reply::new(200, json!({"Signature": "c2lnbmVk"}).to_string())]);
    let usual = super::timeouts::usual();
    let shorter = usual.to_builder().read_timeout(usual.read_timeout().unwrap() / 10).build();
    let config = config(&server.address()).to_builder().timeout_config(shorter).build();
    assert!(KmsSigner::new(&config, "key".to_owned()).sign(&Digest::of(b"")).await.is_ok());
    assert_eq!(super::timeouts::patient(&config).timeout_config().unwrap().read_timeout(), None);
}

#[tokio::test]
async fn a_parameter_is_missing_only_if_ssm_names_it_so() {
    let found = json!({"Name": "a", "Value": "1", "LastModifiedDate": 1_700_000_000.75});
    let script = [
        Reply::new(200, json!({"Parameters": [found], "InvalidParameters": ["b"]}).to_string()),
        Reply::new(200, json!({"Parameters": [found]}).to_string()),
        Reply::new(200, json!({"Parameters": [found, {"Name": "b"}]}).to_string()),
        fails(400, "ParameterNotFound"),
        fails(400, "AccessDeniedException"),
        Reply::new(200, "{}"),
    ];
    let server = Server::scripted(&script);
    let client = aws_sdk_ssm::Client::new(&config(&server.address()));
    let ssm = SsmParameters::new(&config(&server.address()));
    let names = ["a", "b"].map(str::to_owned);
    let [parameter] = get_parameters(&client, &names, true).await.unwrap().unwrap().try_into().unwrap();
    assert_eq!(parameter.value(), Some("1"));
    assert!(get_parameters(&client, &names, true).await.unwrap().is_none());
    assert!(get_parameters(&client, &names, true).await.unwrap().is_none(), "a parameter without a value");
    assert!(ssm.secret("b").await.unwrap().is_none());
    assert!(ssm.secret("b").await.is_err(), "refused");
    assert!(ssm.secret("b").await.is_err(), "an answer without a parameter");
    let request = server.seen().remove(0);
    assert_eq!(request.headers["x-amz-target"], "AmazonSSM.GetParameters");
    assert_eq!(request.json(), json!({"Names": ["a", "b"], "WithDecryption": true}));
}

#[tokio::test]
async fn the_most_detailed_log_lacks_the_value_of_a_parameter() {
    let log = tempfile::NamedTempFile::new().unwrap();
    let subscriber = tracing_subscriber::fmt().with_max_level(tracing::Level::TRACE).with_writer(log.reopen().unwrap());
    // With a single subscriber, a test in another thread could switch the lines off for all.
    let _second = tracing::Dispatch::new(tracing_subscriber::registry());
    let _logging = tracing::subscriber::set_default(subscriber.finish());
    let server = answers(&[json!({"Parameter": {"Name": "/slack/token", "Value": "open-sesame"}})]);
    let ssm = SsmParameters::new(&config(&server.address()));
    assert_eq!(ssm.secret("/slack/token").await.unwrap().unwrap(), "open-sesame");
    let logged = std::fs::read_to_string(log.path()).unwrap();
    assert!(logged.contains("GetParameter") && !logged.contains("open-sesame"), "{logged}");
}

#[tokio::test]
async fn the_policies_of_a_role_are_read_from_every_page_and_never_from_another_answer() {
    let xml =
        |operation: &str, body: &str| Reply::new(200, format!("<{operation}Response>{body}</{operation}Response>\n"));
    let server = Server::scripted(&[
        Reply::new(400, "<ErrorResponse><Error><Code>Throttling</Code></Error></ErrorResponse>"),
        xml("ListRolePolicies", "<PolicyNames/><IsTruncated>true</IsTruncated><Marker>a&amp;b</Marker>"),
        xml("ListRolePolicies", "<PolicyNames><member>a+b</member></PolicyNames><IsTruncated>false</IsTruncated>"),
        xml("GetRolePolicy", "<PolicyDocument>%7B%22Id%22%3A%20%22inline%22%7D</PolicyDocument>"),
        xml("ListAttachedRolePolicies", "<member><PolicyName>p</PolicyName><PolicyArn>arn:p</PolicyArn></member>"),
        xml("GetPolicy", "<DefaultVersionId>v7</DefaultVersionId>"),
        xml("GetPolicyVersion", "<Document>%7B%7D</Document>"),
        Reply::new(200, "<html>Sign in to the proxy</html>"),
    ]);
    let iam = Iam::new(&config(&server.address()), "aws").unwrap();

    assert_eq!(iam.policies("apply").await.unwrap(), [json!({ "Id": "inline" }), json!({})]);
    let seen = server.seen();
    assert!(seen[0].headers["authorization"].contains("/us-east-1/iam/aws4_request"));
    for (index, end) in [(2, "&Marker=a%26b"), (3, "&PolicyName=a%2Bb"), (6, "&VersionId=v7")] {
        assert!(seen[index].body.ends_with(end.as_bytes()), "{end}");
    }
    assert!(iam.policies("apply").await.is_err());
}
