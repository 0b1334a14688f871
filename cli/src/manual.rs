//! The manual that the program carries.

pub(crate) mod citations;
pub(crate) mod markdown;
pub(crate) mod pages;
