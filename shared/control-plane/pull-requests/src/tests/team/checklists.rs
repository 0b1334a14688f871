//! All interfaces show one checklist, and a team gets on by following it.

mod agreement;
mod bad_days;
mod causes;
mod claims;
mod following;
mod headings;
mod interfaces;
mod layouts;
mod recovery;
mod rejections;
mod state_locks;
