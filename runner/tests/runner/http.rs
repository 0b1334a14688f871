//! A small S3, STS, SSM and KMS over HTTP, for the engine's own client and for the runner's: the memory behind an address.

use std::collections::BTreeSet;
use std::sync::Arc;

use percent_encoding::percent_decode_str;
use plangate_base::digest::Digest;
use plangate_base::time::Timestamp;
use plangate_runner::cloud::{LargeObjects, Place};
use plangate_test_support::{Reply, Request, Server};

use crate::memory::Memory;

/// What keys hold in their name whose first request is carried out and never answered.
pub(crate) const LOST_ANSWER: &str = "lost-answer";

/// What keys hold in their name that nobody may read.
pub(crate) const NOT_TO_BE_READ: &str = "not-to-be-read";

/// What keys hold in their name that get other content just before they are deleted.
pub(crate) const REPLACED_MEANWHILE: &str = "replaced-meanwhile";

/// The header with the name of a writer.
const WRITER: &str = "x-amz-meta-plangate-writer";

/// The header with the signature of a receipt.
const SIGNATURE: &str = "x-amz-meta-plangate-signature";

/// Starts serving and gives the address. It serves as long as the process lives.
pub(crate) fn serve(memory: &Arc<Memory>) -> String {
    let (memory, mut lost) = (Arc::clone(memory), BTreeSet::new());
    let server = Server::answering(move |request, _| {
        let reply = answer(&memory, request).with("x-amz-request-id", 1);
        let is_lost = request.path().contains(LOST_ANSWER) && lost.insert(request.path().to_owned());
        if is_lost { Reply::HangUp } else { reply }
    });
    Box::leak(Box::new(server)).address()
}

/// The content of a body in signed chunks: each begins with its length in hex, and the last has none.
fn unchunk(mut body: &[u8]) -> Option<Vec<u8>> {
    let mut out = Vec::new();
    loop {
        let end = body.windows(2).position(|window| window == b"\r\n")?;
        let head = std::str::from_utf8(&body[..end]).ok()?;
        let length = usize::from_str_radix(head.split(';').next()?, 16).ok()?;
        if length == 0 {
            return Some(out);
        }
        out.extend_from_slice(&body[end + 2..end + 2 + length]);
        body = &body[end + 4 + length..];
    }
}

fn error(status: u16, code: &str) -> Reply {
    Reply::new(status, format!("<?xml version=\"1.0\"?><Error><Code>{code}</Code><Message>{code}</Message></Error>"))
}

fn etag(bytes: &[u8]) -> String {
    format!("\"{}\"", &Digest::of(bytes).hex()[..32])
}

fn answer(memory: &Memory, request: &Request) -> Reply {
    if let Some(target) = request.header("x-amz-target") {
        return match target {
            "AmazonSSM.GetParameters" => parameters(memory, &request.body),
            "TrentService.Sign" => signature(&request.body),
            _ => panic!("{target}"),
        };
    }
    if request.method == "POST" && request.body.starts_with(b"Action=GetCallerIdentity") {
        let arn = memory.caller.lock().unwrap().clone();
        return Reply::new(
            200,
            format!(
                "<GetCallerIdentityResponse xmlns=\"https://sts.amazonaws.com/doc/2011-06-15/\"><GetCallerIdentityResult>\
                 <Arn>{arn}</Arn><UserId>AROA:x</UserId><Account>123456789012</Account></GetCallerIdentityResult>\
                 <ResponseMetadata><RequestId>1</RequestId></ResponseMetadata></GetCallerIdentityResponse>"
            ),
        );
    }
    if request.path() == "/container/credentials" {
        assert_eq!(request.header("authorization"), Some("container-token"));
        let session = serde_json::json!({"AccessKeyId": "ASIAEXAMPLE", "SecretAccessKey": "session", "Token": "token",
                                         "Expiration": "2100-01-01T00:00:00Z"});
        return Reply::new(200, session.to_string());
    }
    let path = percent_decode_str(request.path()).decode_utf8().unwrap();
    let (bucket, key) = path.trim_start_matches('/').split_once('/').unwrap_or((&path[1..], ""));
    match (request.method.as_str(), key) {
        ("GET", "") if request.target.contains("list-type=2") => {
            let prefix = request.parameter("prefix").unwrap_or_default();
            let listed = memory.list(Place { bucket, key: &prefix }).unwrap();
            let keys = listed.iter().map(|object| {
                let written = Timestamp::from_unix_seconds(object.written).unwrap();
                format!(
                    "<Contents><Key>{}</Key><Size>{}</Size><LastModified>{written}</LastModified></Contents>",
                    object.key, object.bytes
                )
            });
            let keys: Vec<String> = keys.collect();
            let (count, keys) = (keys.len(), keys.concat());
            Reply::new(
                200,
                format!(
                    "<ListBucketResult><Name>{bucket}</Name><KeyCount>{count}</KeyCount><IsTruncated>false</IsTruncated>{keys}</ListBucketResult>"
                ),
            )
        }
        ("HEAD", "") => Reply::new(200, ""),
        ("GET" | "HEAD", key) if key.contains(NOT_TO_BE_READ) => error(403, "AccessDenied"),
        ("GET" | "HEAD", key) => match memory.get(bucket, key) {
            Some(version) => {
                let reply = Reply::new(200, version.bytes.clone())
                    .with("content-length", version.bytes.len())
                    .with("x-amz-version-id", version.id)
                    .with("etag", etag(&version.bytes))
                    .with("last-modified", "Mon, 30 Nov 2026 05:00:00 GMT");
                let optional =
                    [(WRITER, version.writer), ("x-amz-server-side-encryption-aws-kms-key-id", version.key_arn)];
                let present = optional.into_iter().filter_map(|(name, value)| Some((name, value?)));
                present.fold(reply, |reply, (name, value)| reply.with(name, value))
            }
            None => error(404, "NoSuchKey"),
        },
        ("PUT", key) if memory.check("put", key).is_err() => error(403, "AccessDenied"),
        ("PUT", key) if request.header("x-amz-copy-source").is_some() => {
            assert_eq!(request.header("x-amz-copy-source"), Some(format!("{bucket}/{key}").as_str()));
            assert_eq!(
                request.header("x-amz-metadata-directive"),
                Some("REPLACE"),
                "S3 refuses a copy without a change"
            );
            memory.renew(Place { bucket, key }).unwrap();
            Reply::new(200, "<CopyObjectResult></CopyObjectResult>")
        }
        ("PUT", key) => {
            if request.header("if-none-match") == Some("*") && memory.get(bucket, key).is_some() {
                return error(412, "PreconditionFailed");
            }
            let key_arn = request.header("x-amz-server-side-encryption-aws-kms-key-id");
            let signature = request.header(SIGNATURE).map(|signature| (key.to_owned(), signature.to_owned()));
            memory.signatures.lock().unwrap().extend(signature);
            let is_chunked = request.header("content-encoding").is_some_and(|name| name.contains("aws-chunked"));
            let body = if is_chunked { unchunk(&request.body).unwrap() } else { request.body.clone() };
            let id = memory.put_by(bucket, key, &body, key_arn, request.header(WRITER));
            Reply::new(200, "").with("x-amz-version-id", id).with("etag", etag(&body))
        }
        ("DELETE", key) => {
            if key.contains(REPLACED_MEANWHILE) {
                memory.put(bucket, key, b"another", None);
            }
            let current = memory.get(bucket, key).map(|version| etag(&version.bytes));
            if request.header("if-match").is_some_and(|expected| Some(expected) != current.as_deref()) {
                return error(412, "PreconditionFailed");
            }
            memory.delete(bucket, key);
            Reply::new(204, "")
        }
        _ => error(501, "NotImplemented"),
    }
}

/// The message itself as its signature.
fn signature(body: &[u8]) -> Reply {
    let asked: serde_json::Value = serde_json::from_slice(body).unwrap();
    assert_eq!((&asked["MessageType"], &asked["SigningAlgorithm"]), (&"DIGEST".into(), &"ECDSA_SHA_256".into()));
    if asked["KeyId"] == NOT_TO_BE_READ {
        return Reply::new(400, r#"{"__type": "AccessDeniedException"}"#);
    }
    Reply::new(200, serde_json::json!({"KeyId": asked["KeyId"], "Signature": asked["Message"]}).to_string())
}

fn parameters(memory: &Memory, body: &[u8]) -> Reply {
    let asked: serde_json::Value = serde_json::from_slice(body).unwrap();
    assert_eq!(asked["WithDecryption"], true);
    assert!(asked["Names"].as_array().unwrap().len() <= 10, "the service takes ten names at most");
    let known = memory.parameters.lock().unwrap();
    let names = asked["Names"].as_array().unwrap().iter().filter_map(serde_json::Value::as_str);
    let (found, unknown): (Vec<_>, Vec<_>) = names.partition(|name| known.contains_key(*name));
    let found: Vec<_> = found
        .iter()
        .map(|name| serde_json::json!({"Name": name, "Type": "SecureString", "Value": known[*name]}))
        .collect();
    let answer = serde_json::json!({"Parameters": found, "InvalidParameters": unknown});
    Reply::new(200, answer.to_string()).with("content-type", "application/x-amz-json-1.1")
}
