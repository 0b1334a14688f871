//! The HTTP client of the CLI, and of the functions wherever the AWS SDK does not call. It blocks, limits time and size, and follows no redirect.

pub mod address;
mod calls;
mod client;
mod error;
mod resolver;
mod token;
mod workstation;

pub use calls::log_call;
pub use client::{Client, Response, to_call, trust_authorities};
pub use error::{CallError, SendError, SendErrorKind};
pub use token::Token;
pub use ureq::SendBody;
pub use workstation::WorkstationClient;
