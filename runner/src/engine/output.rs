//! The engine's output, rendered for people: of its machine-readable lines only the fields that carry no attribute
//! values, of everything else the text, and all of it through the masker.

use plangate_plan::setup::EngineWarnings;
use plangate_secrets::log::{Masker, ScriptOutput, StreamMasker, is_fixed_headline, redact_new_id};
use serde_json::Value;

use crate::engine::denials;
use crate::engine::lines::Piece;
use crate::engine::missing::Missing;
use crate::engine::refreshes::OpenRefreshes;
use crate::log::Log;

/// The words in every error of Terraform and OpenTofu about that file.
const LOCK_FILE: &str = "lock file";
/// The error of `plan` for a locked version outside the constraints.
const LOCK_INCONSISTENT: &str = r#""summary":"Inconsistent dependency lock file""#;

/// How providers and AWS say that a name is taken, in lower case.
const NAME_TAKEN: [&str; 3] = ["already exists", "alreadyexists", "alreadyownedbyyou"];

/// The most errors whose places are kept.
const MAX_ERRORS: usize = 100;

/// The errors of an apply that has not begun, because of another run.
const REFUSALS: [(&str, Refusal); 3] = [
    ("Error acquiring the state lock", Refusal::Locked),
    ("Saved plan is stale", Refusal::StalePlan),
    ("Saved plan does not match the given state", Refusal::StalePlan),
];

/// Why an apply has not begun.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Refusal {
    /// It did not get the state's lock.
    Locked,
    /// The state has changed since the plan.
    StalePlan,
}

/// What they report if S3 refuses them an object.
const S3_ERROR: &str = "operation error S3: ";
const DENIED: &str = "StatusCode: 403";

/// What they print instead of a state that they could save neither where it belongs nor in a file.
const STATE_DUMP: &str = "Emergency state dump";

/// The field of each line about the work on one resource.
const HOOK: &str = r#""hook":{"#;

/// Which of the engine's streams.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Stream {
    /// Standard output: JSON lines.
    Out,
    /// Standard error: text, where something went wrong early.
    Err,
}

/// Renders the pieces of both streams into a log.
#[derive(Default)]
pub(crate) struct Renderer {
    out: PartialLine,
    err: PartialLine,
    scripts: ScriptOutput,
    lock_error: bool,
    pub(super) lock_inconsistent: bool,
    state_dumped: bool,
    pub(super) refusal: Option<Refusal>,
    /// Whether the engine has begun to work on a resource.
    pub(super) has_begun: bool,
    remote_state_denied: bool,
    provider_denied: bool,
    denied_action: Option<String>,
    /// The places of the errors that name one, in their order.
    pub(super) errors: Vec<ErrorPlace>,
    pub(super) warnings: EngineWarnings,
    pub(super) missing: Missing,
    pub(super) refreshes: OpenRefreshes,
}

/// Where an error is. It has none of the error's text, which can contain values.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct ErrorPlace {
    /// The file, line and resource, for people.
    pub(crate) text: String,
    pub(crate) file: Option<String>,
    /// Whether AWS has denied a call there.
    pub(crate) is_denial: bool,
}

/// A line of a stream that comes in parts.
#[derive(Default)]
struct PartialLine {
    bytes: usize,
    seam: StreamMasker,
    json: bool,
    /// What was printable and has not filled a line yet.
    line: Vec<u8>,
}

/// How wide an over-long line is printed.
const PRINTED_LINE: usize = 8 * 1024;

impl Renderer {
    /// Whether an error was about the lock file.
    pub(crate) const fn saw_lock_error(&self) -> bool {
        self.lock_error
    }

    /// Whether the configuration may not read the state of another one.
    pub(crate) const fn saw_remote_state_denied(&self) -> bool {
        self.remote_state_denied
    }

    /// Whether AWS refused a call for want of a permission.
    pub(crate) const fn saw_provider_denied(&self) -> bool {
        self.provider_denied
    }

    /// The first action that AWS denied, if it named one.
    pub(crate) fn denied_action(&self) -> Option<&str> {
        self.denied_action.as_deref()
    }

    /// Whether the engine had nowhere to put its state but here. It is not shown.
    pub(crate) const fn saw_state_dump(&self) -> bool {
        self.state_dumped
    }

    /// Prints one piece.
    pub(crate) fn piece(&mut self, stream: Stream, piece: Piece, log: &mut Log) {
        let long = match stream {
            Stream::Out => &mut self.out,
            Stream::Err => &mut self.err,
        };
        match piece {
            Piece::Line(line) => {
                let text = String::from_utf8_lossy(&line);
                self.lock_error |= text.contains(LOCK_FILE) && is_error(&text);
                self.lock_inconsistent |= text.contains(LOCK_INCONSISTENT);
                self.state_dumped |= text.contains(STATE_DUMP);
                self.has_begun |= text.contains(HOOK);
                self.refreshes.learn(&text);
                let refusal = REFUSALS.iter().find(|(summary, _)| text.contains(summary) && is_error(&text));
                self.refusal = self.refusal.or(refusal.map(|(_, refusal)| *refusal));
                self.remote_state_denied |= is_remote_state_denied(&text);
                if self.denied_action.is_none() && denials::is_reported(&text) {
                    self.provider_denied = true;
                    self.denied_action = denials::read(&text, "", log.masker()).map(|denial| denial.action);
                }
                if is_error(&text) {
                    self.missing.learn(&text);
                }
                count_warning(&text, log.masker(), &mut self.warnings);
                let Some(shown) = log.filter.apply(&text, log.masker()) else { return };
                if self.errors.len() < MAX_ERRORS
                    && is_error(&text)
                    && let Some(place) = place_of_error(&shown, log.masker())
                {
                    let is_denial = denials::is_reported(&text);
                    let place = ErrorPlace { text: place.text + &cause_of_error(&shown), is_denial, ..place };
                    self.errors.extend((!self.errors.contains(&place)).then_some(place));
                }
                if log.holds_diagnostics() && is_diagnostic(&text) {
                    log.hold(text.into_owned());
                } else {
                    let (lines, is_taken) = self.scripts.take(&shown, log.masker());
                    print_lines(lines, log);
                    if !is_taken {
                        print(&text, &render(&shown, log.masker()), log);
                    }
                }
            }
            Piece::Part(part) => {
                if long.bytes == 0 {
                    long.json = stream == Stream::Out && part.starts_with(b"{");
                    // Such a line is not read, so it can be about a resource.
                    self.has_begun |= long.json;
                    self.state_dumped |= part.windows(STATE_DUMP.len()).any(|text| text == STATE_DUMP.as_bytes());
                }
                long.bytes += part.len();
                if !long.json {
                    let safe = long.seam.push(log.masker(), &part);
                    long.print(&safe, false, log);
                }
            }
            Piece::PartsEnd => {
                if long.json {
                    // Cut JSON cannot be read, and unread JSON may hold values.
                    log.text(&format!("(a JSON log line of {} bytes was omitted, because it is too long)", long.bytes));
                } else {
                    let safe = long.seam.finish(log.masker());
                    long.print(&safe, true, log);
                }
                *long = PartialLine::default();
            }
        }
    }

    /// Prints what is held back, when the engine has ended.
    pub(crate) fn end(&mut self, log: &mut Log) {
        let lines = self.scripts.end(log.masker());
        print_lines(lines, log);
    }
}

fn print_lines(lines: Vec<String>, log: &mut Log) {
    for line in lines {
        log.text(&plain(&line));
    }
}

/// How much is printed of the errors and warnings that a log holds back.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum HeldText {
    /// The log knows every sensitive value that they can repeat.
    Shown,
    /// Only their places are printed.
    Omitted,
}

/// Prints the errors and warnings that `log` holds back, and holds back none from now on.
pub(crate) fn print_held(log: &mut Log, text: HeldText) {
    for held in log.take_held() {
        let Some(line) = log.filter.apply(&held, log.masker()) else { continue };
        let shown = if text == HeldText::Shown {
            render(&line, log.masker())
        } else {
            let place = place_of_error(&line, log.masker()).map_or_else(|| "no file".to_owned(), |place| place.text);
            format!(
                "Error or warning in {place} (its text was omitted, because it may repeat a sensitive value from the state)"
            )
        };
        print(&held, &shown, log);
    }
}

/// Prints what is `shown` of a line, and keeps the denial that it reports.
fn print(line: &str, shown: &str, log: &mut Log) {
    log.text(shown);
    if let Some(denial) = denials::read(line, shown, log.masker()) {
        log.note_denial(denial);
    }
}

/// Whether a line is an error or a warning that can repeat what a provider said.
fn is_diagnostic(line: &str) -> bool {
    serde_json::from_str::<Value>(line).is_ok_and(|message| message.get("diagnostic").is_some())
}

impl PartialLine {
    fn print(&mut self, safe: &[u8], end: bool, log: &mut Log) {
        self.line.extend_from_slice(safe);
        while self.line.len() > PRINTED_LINE || (end && !self.line.is_empty()) {
            let mut cut = self.line.len().min(PRINTED_LINE);
            while cut > 0 && self.line.get(cut).is_some_and(|byte| byte & 0b1100_0000 == 0b1000_0000) {
                cut -= 1;
            }
            // Bytes that are no text at all have no boundary; then any cut is as good.
            let cut = if cut == 0 { self.line.len().min(PRINTED_LINE) } else { cut };
            let rest = self.line.split_off(cut);
            log.text(&plain(&String::from_utf8_lossy(&self.line)));
            self.line = rest;
        }
    }
}

/// Whether a line reports an error. Lines that are no JSON are errors from before the engine has read its arguments.
fn is_error(line: &str) -> bool {
    match serde_json::from_str::<Value>(line) {
        Ok(message) => message.get("@level").and_then(Value::as_str) == Some("error"),
        Err(_) => true,
    }
}

/// Whether S3 refused the state of another configuration. The engines name no resource in this error, unlike in those of providers.
fn is_remote_state_denied(line: &str) -> bool {
    line.contains(S3_ERROR)
        && line.contains(DENIED)
        && serde_json::from_str::<Value>(line).is_ok_and(|message| message.pointer("/diagnostic/address").is_none())
        && is_error(line)
}

/// Keeps only the file and the line: the key in an address can be a value.
fn count_warning(line: &str, masker: &Masker, warnings: &mut EngineWarnings) {
    let message: Value =
        line.contains("\"warning\"").then(|| serde_json::from_str(line).ok()).flatten().unwrap_or_default();
    if message.pointer("/diagnostic/severity").is_some_and(|severity| severity == "warning") {
        let file = message.pointer("/diagnostic/range/filename").and_then(Value::as_str);
        let line = message.pointer("/diagnostic/range/start/line").and_then(Value::as_u64).unwrap_or_default();
        warnings.add(file.map(|file| format!("{:.200} line {line}", plain(&masker.mask(file)))));
    }
}

/// The cause of an error in brackets: its headline, if that is a fixed text of the engines, or that a name is taken.
fn cause_of_error(line: &str) -> String {
    let message: Value = serde_json::from_str(line).unwrap_or_default();
    let summary = message.pointer("/diagnostic/summary").and_then(Value::as_str);
    let is_taken = summary.map(str::to_lowercase).is_some_and(|text| NAME_TAKEN.iter().any(|sign| text.contains(sign)));
    let cause = summary.filter(|summary| is_fixed_headline(summary)).or(is_taken.then_some("already exists"));
    cause.map_or_else(String::new, |cause| format!(" ({cause})"))
}

fn place_of_error(line: &str, masker: &Masker) -> Option<ErrorPlace> {
    const SHOWN: usize = 200;
    let message: Value = serde_json::from_str(line).ok()?;
    let text = |pointer: &str| message.pointer(pointer).and_then(Value::as_str).map(|text| plain(&masker.mask(text)));
    let file = text("/diagnostic/range/filename");
    let position = file.as_ref().map(|file| {
        let line = message.pointer("/diagnostic/range/start/line").and_then(Value::as_u64).unwrap_or_default();
        format!("{file} line {line}")
    });
    // A failed condition has no address, but the head of its block.
    let mut resource = ["/diagnostic/address", "/diagnostic/snippet/context"].into_iter().filter_map(text);
    let places: Vec<String> = position.into_iter().chain(resource.find(|text| !text.is_empty())).collect();
    let shown: String = places.join(", ").replace('\n', " ").chars().take(SHOWN).collect();
    // A name that the text cuts or alters is not recorded either.
    let file = file.filter(|file| shown.starts_with(file));
    (!places.is_empty()).then_some(ErrorPlace { text: shown, file, is_denial: false })
}

/// One line of the engine as people read it. Secrets are hidden before anything is laid out anew, since that could
/// break them into pieces that no longer look like secrets.
fn render(line: &str, masker: &Masker) -> String {
    match serde_json::from_str::<Value>(line) {
        Ok(Value::Object(message)) if message.contains_key("@message") => match message.get("diagnostic") {
            Some(diagnostic) => render_diagnostic(diagnostic, masker),
            None => plain(&masker.mask(&redact_new_id(&message))),
        },
        Ok(Value::Object(_)) => "(a JSON log line in an unknown format was omitted)".to_owned(),
        _ => plain(&masker.mask(line)),
    }
}

/// A diagnostic: what, where, and why. The quoted source and the values of its expressions are left out.
fn render_diagnostic(diagnostic: &Value, masker: &Masker) -> String {
    let text =
        |pointer: &str| plain(&masker.mask(diagnostic.pointer(pointer).and_then(Value::as_str).unwrap_or_default()));
    let severity = if text("/severity") == "warning" { "Warning" } else { "Error" };
    let mut out = format!("{severity}: {}", text("/summary"));
    let address = text("/address");
    if !address.is_empty() {
        out.push_str(&format!("\n  with {address}"));
    }
    let file = text("/range/filename");
    if !file.is_empty() {
        let line = diagnostic.pointer("/range/start/line").and_then(Value::as_u64).unwrap_or_default();
        out.push_str(&format!("\n  in {file} line {line}"));
    }
    for line in text("/detail").lines() {
        out.push_str(&format!("\n  {line}"));
    }
    out
}

/// Text without terminal sequences and other control characters; line ends stay.
fn plain(text: &str) -> String {
    let mut out = String::with_capacity(text.len());
    let mut chars = text.chars().peekable();
    while let Some(c) = chars.next() {
        match c {
            '\u{1b}' if chars.peek() == Some(&'[') => {
                chars.next();
                while chars.next().is_some_and(|c| !('@'..='~').contains(&c)) {}
            }
            '\n' | '\t' => out.push(c),
            '\r' => {}
            c if c.is_control() => out.push('\u{fffd}'),
            c => out.push(c),
        }
    }
    out
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cloud::Secret;
    use crate::engine::lines::LONGEST_LINE;

    fn rendered(pieces: Vec<(Stream, Piece)>, secret: &str) -> String {
        let mut log = Log::new(Box::new(std::io::sink()), 64 * 1024 * 1024);
        log.learn([&Secret::new(secret.to_owned())]);
        let mut renderer = Renderer::default();
        for (stream, piece) in pieces {
            renderer.piece(stream, piece, &mut log);
        }
        log.all()
    }

    fn line(text: &str) -> (Stream, Piece) {
        (Stream::Out, Piece::Line(text.as_bytes().to_vec()))
    }

    #[test]
    fn a_line_is_shown_without_values_snippets_and_secrets() {
        let progress = r#"{"@level":"info","@message":"x: (local-exec): token hunter2<&","hook":{"output":"raw"},"type":"provision_progress"}"#;
        let outputs = r#"{"@message":"Outputs: 1","outputs":{"o":{"value":"not-for-the-log"}},"type":"outputs"}"#;
        let diagnostic = r#"{"@message":"Error: Bad","diagnostic":{"severity":"error","summary":"Bad","detail":"It is\n\u001b[31mhunter2\u003c\u0026\u001b[0m","address":"a.b","range":{"filename":"main.tf","start":{"line":3}},"snippet":{"code":"x = quoted","values":[{"traversal":"var.x","statement":"is quoted"}]}},"type":"diagnostic"}"#;
        let odd = r#"{"value":"not-for-the-log"}"#;
        let shown = rendered(vec![line(progress), line(outputs), line(diagnostic), line(odd)], "hunter2<&");
        assert_eq!(
            shown,
            "x: (local-exec): token (secret)\nOutputs: 1\nError: Bad\n  with a.b\n  in main.tf line 3\n  It is\n  (secret)\n(a JSON log line in an unknown format was omitted)\n"
        );
    }

    #[test]
    fn a_secret_of_several_short_lines_is_hidden_where_it_is_indented() {
        let detail = r#"{"@message":"Error: Bad","diagnostic":{"severity":"error","summary":"Bad","detail":"It is ab12\r\ncd34\nend"}}"#;
        assert_eq!(rendered(vec![line(detail)], "ab12\r\ncd34"), "Error: Bad\n  It is (secret)\n  end\n");
    }

    #[test]
    fn text_that_is_no_json_is_masked_as_it_stands() {
        let shown = rendered(vec![line("panic: hunter2\u{1b}[0m {\"k\":\"hunter2\"}")], "hunter2");
        assert_eq!(shown, "panic: (secret) {\"k\":\"(secret)\"}\n");
    }

    #[test]
    fn a_secret_on_the_seam_of_an_over_long_line_is_hidden() {
        let mut first = vec![b'x'; LONGEST_LINE];
        first.extend_from_slice(b"hunt");
        let parts = vec![
            (Stream::Err, Piece::Part(first)),
            (Stream::Err, Piece::Part(b"er2 end".to_vec())),
            (Stream::Err, Piece::PartsEnd),
        ];
        let shown = rendered(parts, "hunter2");
        assert!(!shown.contains("hunt") && shown.ends_with("(secret) end\n"));
    }

    #[test]
    fn errors_are_held_back_until_their_secrets_are_known() {
        let mut log = Log::new(Box::new(std::io::sink()), 1000);
        let mut renderer = Renderer::default();
        log.hold_diagnostics();
        for text in [
            r#"{"@level":"error","@message":"Error: Bad","diagnostic":{"severity":"error","summary":"Bad","detail":"PASSWORD 'made-by-apply'"}}"#,
            r#"{"@level":"info","@message":"a.b: Creating..."}"#,
        ] {
            renderer.piece(Stream::Out, Piece::Line(text.as_bytes().to_vec()), &mut log);
        }
        log.learn([&Secret::new("made-by-apply".to_owned())]);
        print_held(&mut log, HeldText::Shown);
        log.text("end");
        let shown = log.all();
        assert_eq!(shown, "a.b: Creating...\nError: Bad\n  PASSWORD '(secret)'\nend\n");
    }

    #[test]
    fn over_long_json_is_not_shown_at_all() {
        let parts = vec![
            (Stream::Out, Piece::Part(b"{\"outputs\":\"value".to_vec())),
            (Stream::Out, Piece::Part(b"more".to_vec())),
            (Stream::Out, Piece::PartsEnd),
        ];
        assert_eq!(rendered(parts, "hunter2"), "(a JSON log line of 21 bytes was omitted, because it is too long)\n");
    }

    #[test]
    fn the_places_of_errors_are_kept_without_their_texts() {
        let mut log = Log::new(Box::new(std::io::sink()), 1024);
        let mut renderer = Renderer::default();
        for line in [
            r#"{"@level":"warn","diagnostic":{"severity":"warning","range":{"filename":"a.tf","start":{"line":1}}}}"#,
            r#"{"@level":"error","diagnostic":{"summary":"Bad","detail":"x","address":"a.b","range":{"filename":"main.tf","start":{"line":3}}}}"#,
            r#"{"@level":"error","diagnostic":{"summary":"creating Table (t): Table already exists: t","address":"c.d"}}"#,
            r#"{"@level":"error","diagnostic":{"summary":"api error AccessDenied","address":"e.f"}}"#,
        ] {
            renderer.piece(Stream::Out, Piece::Line(line.as_bytes().to_vec()), &mut log);
        }
        let places = renderer.errors.iter().map(|one| (one.text.as_str(), one.file.as_deref(), one.is_denial));
        let expected = [
            ("main.tf line 3, a.b", Some("main.tf"), false),
            ("c.d (already exists)", None, false),
            ("e.f", None, true),
        ];
        assert_eq!(Vec::from_iter(places), expected);
        let condition = r#"{"diagnostic":{"range":{"filename":"main.tf","start":{"line":3}},"snippet":{"context":"resource \"a\" \"b\""}}}"#;
        let place = place_of_error(condition, log.masker()).unwrap();
        assert_eq!(place.text, r#"main.tf line 3, resource "a" "b""#);
    }

    #[test]
    fn a_refused_state_of_another_configuration_is_recognised() {
        for (line, expected) in [
            (
                r#"{"@level":"error","diagnostic":{"summary":"Unable to access object \"k\" in S3 bucket \"b\": operation error S3: HeadObject, https response error StatusCode: 403, api error Forbidden"}}"#,
                true,
            ),
            (
                r#"{"@level":"error","diagnostic":{"summary":"operation error S3: HeadObject, https response error StatusCode: 403, api error Forbidden"}}"#,
                true,
            ),
            (
                r#"{"@level":"error","diagnostic":{"summary":"operation error S3: HeadObject, https response error StatusCode: 404"}}"#,
                false,
            ),
            (
                r#"{"@level":"error","diagnostic":{"summary":"operation error S3: PutObject, StatusCode: 403","address":"aws_s3_object.x"}}"#,
                false,
            ),
        ] {
            let mut log = Log::new(Box::new(std::io::sink()), 1024);
            let mut renderer = Renderer::default();
            renderer.piece(Stream::Out, Piece::Line(line.as_bytes().to_vec()), &mut log);
            assert_eq!(renderer.saw_remote_state_denied(), expected, "{line}");
        }
    }

    #[test]
    fn only_errors_are_about_the_lock_file() {
        for (line, expected) in [
            (r#"{"@level":"info","@message":"Reusing previous version of x from the dependency lock file"}"#, false),
            (r#"{"@level":"warn","@message":"Warning: Provider lock file not updated"}"#, false),
            (r#"{"@level":"error","@message":"Error: Inconsistent dependency lock file"}"#, true),
            (r#"{"@level":"error","@message":"Error: Failed to query available provider packages"}"#, false),
        ] {
            let mut log = Log::new(Box::new(std::io::sink()), 1024);
            let mut renderer = Renderer::default();
            renderer.piece(Stream::Out, Piece::Line(line.as_bytes().to_vec()), &mut log);
            assert_eq!(renderer.saw_lock_error(), expected, "{line}");
        }
    }
}
