//! The name of the control plane, for commands that read its stores without the API.

/// The default of `--gate`.
pub(crate) fn name() -> String {
    std::env::var("PLANGATE_GATE").ok().filter(|name| !name.is_empty()).unwrap_or_else(|| "plangate".to_owned())
}
