//! Colours of the output: other modules name what a text means, and this one decides how that looks.

use std::io::IsTerminal;

use plangate_overview::Weight;
use plangate_records::run::lifecycle::Status;

/// What a piece of text means.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Tone {
    /// Success.
    Good,
    /// Failure.
    Bad,
    /// Somebody has to act.
    Wait,
    /// In progress.
    Busy,
    /// Less important.
    Dim,
    /// More important.
    Strong,
}

impl Tone {
    /// The tone of a run's status.
    pub const fn of(status: Status) -> Self {
        match status {
            Status::Applied | Status::NoChanges | Status::Planned => Self::Good,
            Status::Failed | Status::Rejected | Status::Expired => Self::Bad,
            Status::AwaitingApproval => Self::Wait,
            Status::Canceled => Self::Dim,
            _ => Self::Busy,
        }
    }

    const fn code(self) -> &'static str {
        match self {
            Self::Good => "\x1b[32m",
            Self::Bad => "\x1b[31m",
            Self::Wait => "\x1b[33m",
            Self::Busy => "\x1b[36m",
            Self::Dim => "\x1b[2m",
            Self::Strong => "\x1b[1m",
        }
    }
}

/// Whether an output stream shows colours.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Paint(pub bool);

impl Paint {
    /// Uses colors only on a terminal that supports them, and without `NO_COLOR`.
    pub fn for_stream(stream: &impl IsTerminal) -> Self {
        let is_plain = std::env::var_os("NO_COLOR").is_some_and(|value| !value.is_empty());
        let is_dumb = std::env::var_os("TERM").is_none_or(|term| term == "dumb");
        Self(stream.is_terminal() && !is_plain && !is_dumb)
    }

    /// The text in the colour of its tone, or unchanged if the stream shows no colours.
    pub fn tone(self, tone: Tone, text: &str) -> String {
        if self.0 { format!("{}{text}\x1b[0m", tone.code()) } else { text.to_owned() }
    }

    /// The text of a fact in the colour of its weight.
    pub fn weighted(self, weight: Weight, text: &str) -> String {
        match weight {
            Weight::Plain => text.to_owned(),
            Weight::Notice => self.tone(Tone::Wait, text),
            Weight::Danger => self.tone(Tone::Bad, text),
        }
    }
}
