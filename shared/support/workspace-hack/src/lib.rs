//! Gives third-party crates the same Cargo features in every build. This technique is known as a workspace hack.
//!
//! Cargo enables only the features that the selected packages and targets ask for. A released binary could then lack a
//! feature that its tests have, and `cargo test -p` would compile dependencies again. This crate has no code: its manifest
//! asks for all of these features. The shipped packages depend on it, and libraries have it as a dev-dependency.
//!
//! `make check` names a crate whose features differ. Add them to this manifest, for example
//! `url = { version = "2", features = ["serde"] }`.
