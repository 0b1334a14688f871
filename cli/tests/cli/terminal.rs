//! Runs the binary at a terminal of 80 columns, as a person does.

use std::fs::File;
use std::io::{Read, Write};
use std::process::{Child, Command, Stdio};

use rustix::pty::{OpenptFlags, grantpt, openpt, ptsname, unlockpt};
use rustix::termios::{Winsize, tcsetwinsize};

use crate::gate::{Gate, prepared};

/// The binary at a terminal.
pub(crate) struct Terminal {
    keyboard: File,
    pub(crate) program: Child,
    /// Bytes, because a character can come in two parts.
    shown: Vec<u8>,
}

impl Terminal {
    /// Starts the binary against a gate.
    pub(crate) fn start(gate: &Gate, arguments: &[&str]) -> Self {
        Self::start_with(gate, arguments, &[])
    }

    /// The same with further variables.
    pub(crate) fn start_with(gate: &Gate, arguments: &[&str], variables: &[(&str, &str)]) -> Self {
        let home = tempfile::tempdir().unwrap();
        let variables = [&[("TERM", "xterm"), ("NO_COLOR", "1")], variables].concat();
        Self::of(prepared(Some(&gate.address()), arguments, &variables, home.path()))
    }

    /// Starts a program whose own programs ask at the terminal too: `ssh-keygen` opens `/dev/tty`.
    pub(crate) fn controlling(command: Command) -> Self {
        let mut session = Command::new("setsid");
        session.args(["--ctty", "--wait"]).arg(command.get_program()).args(command.get_args()).env_clear();
        session.envs(command.get_envs().filter_map(|(name, value)| Some((name, value?))));
        Self::of(session)
    }

    pub(crate) fn of(mut command: Command) -> Self {
        let screen = openpt(OpenptFlags::RDWR | OpenptFlags::NOCTTY).unwrap();
        grantpt(&screen).unwrap();
        unlockpt(&screen).unwrap();
        tcsetwinsize(&screen, Winsize { ws_row: 24, ws_col: 80, ws_xpixel: 0, ws_ypixel: 0 }).unwrap();
        let name = ptsname(&screen, Vec::new()).unwrap();
        let other = || Stdio::from(File::options().read(true).write(true).open(name.to_str().unwrap()).unwrap());
        let program = command.stdin(other()).stdout(other()).stderr(other()).spawn().unwrap();
        // The command keeps its ends of the terminal open, and a reader would wait for them.
        drop(command);
        Self { keyboard: File::from(screen), program, shown: Vec::new() }
    }

    /// Reads until the screen has shown `text`.
    pub(crate) fn wait_for(&mut self, text: &str) {
        while !String::from_utf8_lossy(&self.shown).contains(text) {
            assert!(self.read(), "`{text}` was not shown: {}", String::from_utf8_lossy(&self.shown));
        }
    }

    /// Types a line.
    pub(crate) fn enter(&mut self, line: &str) {
        writeln!(self.keyboard, "{line}").unwrap();
    }

    /// Reads to the end of the program. Returns all that was shown, with simple line ends, and the exit code.
    pub(crate) fn end(mut self) -> (String, Option<i32>) {
        while self.read() {}
        (String::from_utf8_lossy(&self.shown).replace('\r', ""), self.program.wait().unwrap().code())
    }

    /// Reads what there is. The terminal fails at its end, when no program has it open any more.
    fn read(&mut self) -> bool {
        let mut bytes = [0; 4096];
        let count = self.keyboard.read(&mut bytes).unwrap_or(0);
        self.shown.extend_from_slice(&bytes[..count]);
        count > 0
    }
}
