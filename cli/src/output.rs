//! Writes to the terminal: streams, interrupts and the pager.

pub(crate) mod console;
pub(crate) mod interrupt;
pub(crate) mod pager;
