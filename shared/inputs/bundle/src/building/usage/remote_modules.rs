//! The files of the repository that remote modules read, for example through `path.root`. Only their download shows those.

use super::{Usage, UsageReader};
use crate::building::capture::{Fetcher, fetch};
use crate::building::repository::gather_module;
use crate::{BundleError, Dialect, Limits, Source};

/// A root module that calls remote modules, itself or through local ones.
#[derive(Debug, Clone)]
pub struct RemoteCaller(pub(super) Source);

impl RemoteCaller {
    /// Downloads the modules, and returns what the root module uses with them. `engine` is that of the workspace, if it is known.
    ///
    /// # Errors
    ///
    /// What [`crate::capture_modules`] would refuse.
    pub fn read(&self, fetcher: Fetcher<'_>, engine: Option<Dialect>, limits: &Limits) -> Result<Usage, BundleError> {
        let source = self.0.clone().with_top_folder(Some(self.0.own_top_folder()));
        let modules = fetch(&source, gather_module(&source, engine, limits)?, fetcher, engine, limits)?;
        // The modules of another root module have the same paths, so no reader can be shared.
        UsageReader::new(source.top(), limits)?.read_folder(&source, &modules)
    }
}
