//! Answers an engine in place of its providers, from their recordings.

use std::ffi::OsString;
use std::os::linux::net::SocketAddrExt as _;
use std::os::unix::net::{SocketAddr, UnixListener};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use bytes::Bytes;
use h2::RecvStream;
use h2::server::SendResponse;
use http::{HeaderMap, HeaderValue, Request, Response};
use plangate_base::digest::Digest;
use ring::rand::{SecureRandom as _, SystemRandom};
use serde_json::{Map, Value, json};
use tokio::net::UnixStream;
use tokio::sync::oneshot;

use crate::error::{Result, RunnerError, io};
use crate::schemas::Recordings;
use crate::schemas::recording::{EMPTY_REQUEST, Recording};

/// Calls of the engines' library for plugins. They are about the process, and an engine goes on without an answer.
const ABOUT_THE_PROCESS: [&str; 3] =
    ["/plugin.GRPCBroker/StartStream", "/plugin.GRPCStdio/StreamStdio", "/plugin.GRPCController/Shutdown"];

/// Serves `recordings` during `work`, which gets the variable that leads an engine to them. Gives nothing if a call came that they cannot
/// answer, because the engine may have gone on without the answer.
///
/// # Errors
/// A socket cannot be made.
pub(crate) fn during<T>(recordings: &Recordings, work: impl FnOnce((OsString, OsString)) -> T) -> Result<Option<T>> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_io().build().map_err(io("start a runtime"))?;
    let has_unknown_call = Arc::new(AtomicBool::new(false));
    let mut providers = Map::new();
    for (source, recording) in recordings {
        let _inside = runtime.enter();
        let (name, listener) = listen()?;
        let address = json!({"Network": "unix", "String": format!("@{name}")});
        // With `Test`, the engine does not try to end the process.
        let (version, pid) = (recording.protocol as u8, std::process::id());
        let entry = json!({"Protocol": "grpc", "ProtocolVersion": version, "Pid": pid, "Test": true, "Addr": address});
        providers.insert(source.clone(), entry);
        let server = Server { recording: recording.clone(), has_unknown_call: Arc::clone(&has_unknown_call) };
        runtime.spawn(server.accept(listener));
    }
    let variable = ("TF_REATTACH_PROVIDERS".into(), Value::Object(providers).to_string().into());
    let done = std::thread::scope(|scope| {
        let (working, ended) = oneshot::channel::<()>();
        scope.spawn(move || runtime.block_on(ended));
        let done = work(variable);
        drop(working);
        done
    });
    Ok((!has_unknown_call.load(Ordering::SeqCst)).then_some(done))
}

/// A socket in Linux's abstract namespace, and its name. It has no file that could be replaced, and no path that could be too long.
fn listen() -> Result<(String, tokio::net::UnixListener)> {
    let mut random = [0; 32];
    SystemRandom::new()
        .fill(&mut random)
        .map_err(|_| RunnerError::gate("the system's random number generator failed"))?;
    let name = format!("plangate-{}", Digest::from_raw(random).hex());
    let listener = SocketAddr::from_abstract_name(&name).and_then(|address| {
        let listener = UnixListener::bind_addr(&address)?;
        listener.set_nonblocking(true)?;
        tokio::net::UnixListener::from_std(listener)
    });
    Ok((name, listener.map_err(io("create a socket"))?))
}

#[derive(Clone)]
struct Server {
    recording: Recording,
    has_unknown_call: Arc<AtomicBool>,
}

impl Server {
    async fn accept(self, listener: tokio::net::UnixListener) {
        while let Ok((stream, _)) = listener.accept().await {
            tokio::spawn(self.clone().serve(stream));
        }
    }

    /// An engine whose connection breaks fails, so errors need no handling here.
    async fn serve(self, stream: UnixStream) -> std::result::Result<(), h2::Error> {
        let mut connection = h2::server::handshake(stream).await?;
        while let Some(call) = connection.accept().await {
            let (request, response) = call?;
            tokio::spawn(self.clone().answer(request, response));
        }
        Ok(())
    }

    async fn answer(
        self,
        request: Request<RecvStream>,
        response: SendResponse<Bytes>,
    ) -> std::result::Result<(), h2::Error> {
        let (head, mut body) = request.into_parts();
        let (path, Recording { protocol, schema, identities }) = (head.uri.path(), self.recording);
        let recorded = if ABOUT_THE_PROCESS.contains(&path) {
            None
        } else if path == protocol.schema_call() && has_no_arguments(&mut body).await {
            Some(schema)
        } else if path == protocol.identities_call() && has_no_arguments(&mut body).await {
            identities
        } else {
            self.has_unknown_call.store(true, Ordering::SeqCst);
            None
        };
        respond(response, recorded)
    }
}

async fn has_no_arguments(body: &mut RecvStream) -> bool {
    let mut received = Vec::new();
    while let Some(Ok(piece)) = body.data().await {
        received.extend_from_slice(&piece);
        if received.len() > EMPTY_REQUEST.len() {
            break;
        }
    }
    received == EMPTY_REQUEST
}

/// Sends an answer, or else the status UNIMPLEMENTED.
fn respond(mut response: SendResponse<Bytes>, answer: Option<Bytes>) -> std::result::Result<(), h2::Error> {
    let mut head = Response::new(());
    head.headers_mut().insert("content-type", HeaderValue::from_static("application/grpc"));
    let Some(answer) = answer else {
        head.headers_mut().insert("grpc-status", HeaderValue::from_static("12"));
        return response.send_response(head, true).map(drop);
    };
    let mut body = response.send_response(head, false)?;
    body.send_data(answer, false)?;
    let mut trailers = HeaderMap::new();
    trailers.insert("grpc-status", HeaderValue::from_static("0"));
    body.send_trailers(trailers)
}
