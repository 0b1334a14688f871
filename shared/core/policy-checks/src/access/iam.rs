//! IAM policies, compared by what they permit and not by their text.

mod allowed_actions;
mod compare;
mod condition;
mod gains;
mod glob;
mod losses;
mod metadata;
mod name_set;
mod policy;
mod principal;
mod reductions;
mod requests;
mod resource;
mod sentences;
mod severity;

pub(crate) use allowed_actions::AllowedActions;
pub(super) use compare::{beyond, widens};
pub(super) use gains::{gains, lockout, new_callers};
pub(super) use losses::{LossContext, allows_all, ends_full_access, is_person, losses, new_denials};
pub(super) use name_set::Unclear;
pub(super) use policy::Effect;
pub(crate) use policy::IamPolicy;
pub(super) use reductions::reductions;
pub(crate) use requests::{Caller, Request, Ruling};
pub use sentences::action_rank;
pub(super) use sentences::lost_policy;
pub(super) use severity::UNKNOWN_ACCOUNT;
