//! Slack: what comes from it, what goes to it. All of it is pure but [`client`].
//!
//! Nothing of a request is read before its signature is checked; nothing of a plan is shown before it is made inert.
//! No other crate knows a type of Slack's.

mod buttons;
mod card;
mod checklist;
pub mod client;
mod facts;
mod failed_apply;
mod failure_reason;
mod form;
pub mod interaction;
pub mod manifest;
pub mod message;
pub mod modal;
mod news;
mod on_merge;
mod outcome;
mod proposer;
mod pull_request;
pub mod review_dialog;
mod run_card;
mod settings;
pub mod signature;
mod text;
mod workspace_news;

pub use client::{Client, ClientError, bot_token, is_message_refused, is_outside_channel, is_token_refused};
pub use interaction::{About, Button, Interaction, InteractionError, Pressed, Selection, Sender, Submitted, Target};
pub use message::{ApprovalRoute, Message, Subject, Surroundings};
pub use plangate_http::CallError;
pub use pull_request::{ListedRun, PullRequestMessage, PullRequestRuns};
pub use signature::{Secret, Secrets, SignatureError, Signed, Verified};
