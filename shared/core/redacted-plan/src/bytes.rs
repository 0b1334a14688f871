//! Keeps the bytes of a redacted plan together with their view, so that all readers share one.

use std::sync::OnceLock;

use crate::view::{RedactedPlanView, ViewError};

type LazyView<'a> = OnceLock<Result<RedactedPlanView<'a>, ViewError>>;

self_cell::self_cell!(
    struct Cell {
        owner: Vec<u8>,
        #[not_covariant]
        dependent: LazyView,
    }
);

/// The canonical bytes of a redacted plan that this process has made. They are parsed at most once.
pub struct RedactedBytes(Cell);

impl RedactedBytes {
    pub(crate) fn new(bytes: Vec<u8>) -> Self {
        Self(Cell::new(bytes, |_| OnceLock::new()))
    }

    /// The bytes.
    pub fn as_slice(&self) -> &[u8] {
        self.0.borrow_owner()
    }

    pub(crate) fn into_vec(self) -> Vec<u8> {
        self.0.into_owner()
    }

    /// Returns their content. Unlike [`RedactedPlanView::parse`], it need not check that they are canonical.
    ///
    /// # Errors
    /// A value is nested too deeply to be read back.
    pub fn view(&self) -> Result<&RedactedPlanView<'_>, ViewError> {
        self.0.with_dependent(|bytes, view| match view.get_or_init(|| RedactedPlanView::read(bytes)) {
            Ok(view) => Ok(view),
            Err(error) => Err(error.clone()),
        })
    }
}

impl Clone for RedactedBytes {
    fn clone(&self) -> Self {
        Self::new(self.as_slice().to_vec())
    }
}
