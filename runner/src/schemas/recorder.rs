//! Starts a provider as an engine does, and records its schemas. It gets nothing of the run: no credentials, no settings, an empty folder.

use std::fs::{self, File};
use std::io::{BufRead as _, BufReader, Read as _};
use std::net::SocketAddr;
use std::os::fd::AsRawFd as _;
use std::os::unix::process::CommandExt as _;
use std::path::{Path, PathBuf};
use std::process::{ChildStdout, Command, Stdio};
use std::time::Duration;

use bytes::Bytes;
use h2::client::SendRequest;
use http::{HeaderMap, Request};
use plangate_records::failure::FailureCause;
use rustix::process::{Pid, Signal, kill_process_group};
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::{TcpStream, UnixStream};
use tokio::sync::oneshot;

use crate::engine::{Engine, PATH, leftovers};
use crate::error::{Result, RunnerError, io};
use crate::folder::Folder;
use crate::providers::Package;
use crate::schemas::recording::{BYTES, EMPTY_REQUEST, Protocol, Recording};

/// Tells a provider that an engine has started it. It is the same for all, and no secret.
const COOKIE: (&str, &str) =
    ("TF_PLUGIN_MAGIC_COOKIE", "d602bf8f470bc67ca7faa0386276bbdd4330efaf76d1a219cb4d6991ca9872b2");

/// How long a provider has to start and to answer. Engines wait as long for its start.
const PATIENCE: Duration = Duration::from_secs(60);

/// How often the request to stop is looked at.
const TICK: Duration = Duration::from_millis(100);

/// Records the schemas of a verified package. The provider runs as the user of `engine`, and has ended afterwards.
///
/// # Errors
/// It does not start, does not answer in time, or answers with an error.
pub(crate) fn record(package: &Package, engine: &Engine, folder: &Folder) -> Result<Recording> {
    let program = program(package)?;
    let home = folder.out().join(package.digest.hex());
    fs::create_dir(&home).map_err(io("create a directory for a provider"))?;
    let opened = File::open(&home).map_err(io("open the directory of a provider"))?;
    folder.hand_over(&home)?;

    let mut command = Command::new(program);
    // The path of a socket has at most 107 bytes, so the provider makes a relative one.
    command.env_clear().envs([COOKIE, ("PLUGIN_PROTOCOL_VERSIONS", "5,6"), ("PATH", PATH), ("TMPDIR", ".")]);
    command.env("HOME", &home).current_dir(&home).process_group(0);
    command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::null());
    if let Some(user) = engine.user {
        command.uid(user.uid).gid(user.gid);
    }
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().map_err(io("start a runtime"))?;
    let mut provider = command.spawn().map_err(io("start the provider"))?;
    let short_home = PathBuf::from(format!("/proc/self/fd/{}", opened.as_raw_fd()));
    let recorded = runtime.block_on(async {
        tokio::select! {
            recorded = converse(provider.stdout.take(), &short_home) => recorded,
            () = tokio::time::sleep(PATIENCE) => Err(RunnerError::gate("the provider did not respond in time")),
            () = stopped(engine) => Err(RunnerError::gate("the task was stopped").caused_by(Some(FailureCause::TaskStopped))),
        }
    });
    let _ = kill_process_group(Pid::from_child(&provider), Signal::KILL);
    let _ = provider.kill();
    let _ = provider.wait();
    if engine.end_leftovers {
        leftovers::end_all();
    }
    let _ = fs::remove_dir_all(&home);
    recorded
}

async fn stopped(engine: &Engine) {
    while !engine.stop.requested() {
        tokio::time::sleep(TICK).await;
    }
}

/// The program of a package. Of several, an engine chooses by the provider's address, which the hash of a package does not cover.
fn program(package: &Package) -> Result<PathBuf> {
    let mut programs = Vec::new();
    for entry in fs::read_dir(&package.path).map_err(io("list a provider's package"))? {
        let entry = entry.map_err(io("list a provider's package"))?;
        if entry.file_name().as_encoded_bytes().starts_with(b"terraform-provider-") {
            programs.push(entry.path());
        }
    }
    let [program] = <[PathBuf; 1]>::try_from(programs).map_err(|_| {
        RunnerError::gate("the provider's package does not have exactly one `terraform-provider-*` binary")
    })?;
    Ok(program)
}

/// Where a provider listens.
#[derive(Debug, PartialEq, Eq)]
enum Address {
    Unix(PathBuf),
    Loopback(SocketAddr),
}

/// Reads the first line of a provider, such as `1|5|unix|./plugin123|grpc|`. A certificate at its end would ask for TLS.
fn parse_handshake(line: &str) -> Option<(Protocol, Address)> {
    let fields: Vec<&str> = line.trim_end().split('|').collect();
    let ["1", version, network, address, "grpc", certificate @ ..] = fields.as_slice() else { return None };
    if certificate.first().is_some_and(|certificate| !certificate.is_empty()) {
        return None;
    }
    let protocol = match *version {
        "5" => Protocol::V5,
        "6" => Protocol::V6,
        _ => return None,
    };
    let address = match *network {
        "unix" => Address::Unix(address.into()),
        "tcp" => Address::Loopback(address.parse().ok().filter(|address: &SocketAddr| address.ip().is_loopback())?),
        _ => return None,
    };
    Some((protocol, address))
}

async fn converse(output: Option<ChildStdout>, home: &Path) -> Result<Recording> {
    let (send, first_line) = oneshot::channel();
    std::thread::spawn(move || {
        let mut output = BufReader::new(output?);
        let mut line = String::new();
        output.by_ref().take(4096).read_line(&mut line).ok()?;
        send.send(line).ok()?;
        std::io::copy(&mut output, &mut std::io::sink()).ok()
    });
    let handshake = first_line.await.ok().and_then(|line| parse_handshake(&line));
    let (protocol, address) = handshake.ok_or_else(|| RunnerError::gate("the provider did not start as expected"))?;
    let refused = io("connect to the provider");
    match address {
        Address::Unix(path) => ask(UnixStream::connect(home.join(path)).await.map_err(refused)?, protocol).await,
        Address::Loopback(address) => ask(TcpStream::connect(address).await.map_err(refused)?, protocol).await,
    }
}

async fn ask(stream: impl AsyncRead + AsyncWrite + Unpin + Send + 'static, protocol: Protocol) -> Result<Recording> {
    let (client, connection) = h2::client::handshake(stream).await.map_err(broken)?;
    tokio::spawn(connection);
    let schema = call(client.clone(), protocol.schema_call()).await?;
    let schema = schema.ok_or_else(|| RunnerError::gate("the provider has no schema"))?;
    let identities = call(client, protocol.identities_call()).await?;
    Ok(Recording { protocol, schema, identities })
}

/// The body of the answer to a call without arguments. None if the provider does not have the call.
async fn call(client: SendRequest<Bytes>, path: &str) -> Result<Option<Bytes>> {
    let request = Request::post(format!("http://localhost{path}"));
    let request = request.header("content-type", "application/grpc").header("te", "trailers");
    let request = request.body(()).map_err(RunnerError::gate)?;
    let (response, mut sending) = client.ready().await.map_err(broken)?.send_request(request, false).map_err(broken)?;
    // A provider can refuse the call before it has read this. Its answer says so.
    let _ = sending.send_data(Bytes::from_static(EMPTY_REQUEST), true);
    let (head, mut body) = response.await.map_err(broken)?.into_parts();
    let mut answer = Vec::new();
    let mut status = grpc_status(&head.headers);
    if status.is_none() {
        while let Some(piece) = body.data().await {
            let piece = piece.map_err(broken)?;
            body.flow_control().release_capacity(piece.len()).map_err(broken)?;
            answer.extend_from_slice(&piece);
            if answer.len() as u64 > BYTES {
                return Err(RunnerError::gate(format!("the provider's schema exceeds {BYTES} bytes")));
            }
        }
        status = body.trailers().await.map_err(broken)?.as_ref().and_then(grpc_status);
    }
    match status {
        Some(0) => Ok(Some(answer.into())),
        Some(12) => Ok(None), // UNIMPLEMENTED
        _ => Err(RunnerError::gate(format!("the provider returned an error for `{path}`"))),
    }
}

fn grpc_status(headers: &HeaderMap) -> Option<u8> {
    headers.get("grpc-status")?.to_str().ok()?.parse().ok()
}

/// The error itself can have a text of the provider.
fn broken(_: h2::Error) -> RunnerError {
    RunnerError::gate("the connection to the provider was lost")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_plain_connection_on_this_machine_is_made() {
        let unix = Address::Unix("./plugin1".into());
        assert_eq!(parse_handshake("1|5|unix|./plugin1|grpc|\n"), Some((Protocol::V5, unix)));
        let tcp = Address::Loopback("127.0.0.1:1025".parse().unwrap());
        assert_eq!(parse_handshake("1|6|tcp|127.0.0.1:1025|grpc\n"), Some((Protocol::V6, tcp)));
        for line in [
            "",
            "This binary is a plugin.",
            "1|4|unix|./plugin1|netrpc|",
            "1|7|unix|./plugin1|grpc|",
            "2|5|unix|./plugin1|grpc|",
            "1|5|unix|./plugin1|grpc|MIIC",
            "1|6|tcp|192.0.2.1:80|grpc|",
            "1|6|tcp|example.com:80|grpc|",
        ] {
            assert_eq!(parse_handshake(line), None, "{line}");
        }
    }
}
