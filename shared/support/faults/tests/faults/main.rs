//! Injected faults, and their absence from a release.

mod layer;
mod release;
