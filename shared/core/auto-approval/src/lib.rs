//! Decides whether a run can be applied without a person. This is where the result of `policy-checks` meets the
//! automated reviewer's verdict (`records`). Neither of those crates knows the other.

mod acceptance;
mod assessment;
pub mod changes;
mod proof;
pub mod routine;
pub mod rules;
pub mod sample;

pub use proof::{AutomaticApproval, is_auto_approved};
