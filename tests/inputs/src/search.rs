//! The size of random searches.

/// `quick`, or `deep` in `make test-deep`, which sets `PLANGATE_DEEP`.
pub fn size<T>(quick: T, deep: T) -> T {
    if std::env::var_os("PLANGATE_DEEP").is_some() { deep } else { quick }
}
