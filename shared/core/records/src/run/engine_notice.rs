//! The sentence about a version file that asks for another engine.

use plangate_base::display::inert;
use plangate_plan::setup::RequestedEngine;

use crate::run::Run;
use crate::settings::workspace::EngineName;

impl Run {
    /// Says that the files ask for another engine than the one that planned. The text is safe to print, and has names in backticks.
    pub fn engine_notice(&self) -> Option<String> {
        let RequestedEngine { name, version, file } = self.configuration_notes.requested_engine.as_ref()?;
        let engine = &self.plan.as_ref()?.engine;
        let requested = [EngineName::Opentofu, EngineName::Terraform].into_iter().find(|one| one.as_str() == name)?;
        Some(format!(
            "Planned with {} {}, but `{}` asks for {} {}. To change the version, set the workspace's `engine` in `deploy.json`",
            engine.name.product(),
            inert(&engine.version),
            inert(file).replace('`', "'"),
            requested.product(),
            inert(version),
        ))
    }
}
