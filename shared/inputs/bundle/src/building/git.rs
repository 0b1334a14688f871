//! git never reaches a remote repository, and changes only temporary ones. It does not wait for input, and it gets neither hooks nor a pager.

use std::io::Read as _;
use std::path::Path;
use std::process::{Command, Stdio};
use std::sync::mpsc;
use std::time::{Duration, Instant};

/// How long all calls together may take.
const PATIENCE: Duration = Duration::from_secs(10);
/// The maximum size of an answer.
const ANSWER: u64 = 64 * 1024 * 1024;
/// Settings of the user or the repository that would start a program or reach a remote repository.
const SETTINGS: [&str; 4] =
    ["core.fsmonitor=false", "core.hooksPath=/dev/null", "log.showSignature=false", "protocol.allow=never"];

/// git, in a folder.
#[derive(Debug)]
pub struct Git<'a> {
    folder: &'a Path,
    until: Instant,
}

impl<'a> Git<'a> {
    /// git in `folder`, which answers for a limited time.
    pub fn new(folder: &'a Path) -> Self {
        Self::with_patience(folder, PATIENCE)
    }

    /// The same for work that takes longer than a question.
    pub fn with_patience(folder: &'a Path, patience: Duration) -> Self {
        Self { folder, until: Instant::now() + patience }
    }

    /// The answer as text.
    pub fn text(&self, arguments: &[&str]) -> Option<String> {
        self.line(arguments).map(|line| String::from_utf8_lossy(&line).into_owned())
    }

    /// The answer without the end of its line.
    pub fn line(&self, arguments: &[&str]) -> Option<Vec<u8>> {
        let mut line = self.ask(arguments)?;
        line.pop_if(|last| *last == b'\n');
        Some(line)
    }

    /// The answer of git, if it has one.
    pub fn ask(&self, arguments: &[&str]) -> Option<Vec<u8>> {
        let mut command = Command::new("git");
        command.args(["--no-pager", "--no-optional-locks"]).args(SETTINGS.iter().flat_map(|setting| ["-c", setting]));
        command.args(arguments).current_dir(self.folder);
        // A hook of git, in which this program may run, describes its own repository there.
        for name in
            ["GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE", "GIT_PREFIX", "GIT_COMMON_DIR", "GIT_OBJECT_DIRECTORY"]
        {
            command.env_remove(name);
        }
        command.env("GIT_TERMINAL_PROMPT", "0").env("GIT_NO_LAZY_FETCH", "1").env("LC_ALL", "C");
        let mut child = command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::null()).spawn().ok()?;
        let (sender, receiver) = mpsc::channel();
        let answer = child.stdout.take()?.take(ANSWER);
        std::thread::spawn(move || {
            let (mut answer, mut bytes) = (answer, Vec::new());
            // The receiver has gone if git was too slow.
            let _ = sender.send(answer.read_to_end(&mut bytes).map(|_| bytes));
        });
        let answer = receiver.recv_timeout(self.until.saturating_duration_since(Instant::now()));
        if answer.is_err() {
            let _ = child.kill();
        }
        if !child.wait().ok()?.success() {
            return None;
        }
        answer.ok()?.ok()
    }
}
