//! What the routes of the API work with.

use plangate_base::record_format::RecordFormat;
use plangate_base::time::Timestamp;
use plangate_control::StepContext;
use plangate_control::configuration::document_write::ConfigurationRules;
use plangate_control::ports::logs::LiveLogs;
use plangate_control::ports::objects::{Objects, Presigner};
use plangate_control::ports::store::Store;
use plangate_control::ports::trials::Trials;
use plangate_control::ports::workflow::Workflow;
use plangate_control::refused_callers::RefusedCallers;
use plangate_control::runs::page_links::PageLinks;
use plangate_wire::Release;

/// The interfaces to AWS, the settings of this installation, and the time of the request.
#[derive(Clone, Copy)]
pub(crate) struct RequestContext<'a> {
    pub(crate) store: &'a dyn Store,
    pub(crate) objects: &'a dyn Objects,
    pub(crate) presigner: &'a dyn Presigner,
    pub(crate) workflow: &'a dyn Workflow,
    pub(crate) logs: &'a dyn LiveLogs,
    /// Tries policies on past runs.
    pub(crate) trials: &'a dyn Trials,
    /// Records the requests of unauthorized callers.
    pub(crate) refused_callers: &'a RefusedCallers,
    /// The name of the exchange bucket.
    pub(crate) bucket: &'a str,
    /// The ARN of the role that administers before there are any principals.
    pub(crate) administrator: &'a str,
    /// The engines in the runner's image, separated by commas, or an empty text if the gate does not know them.
    pub(crate) engines: &'a str,
    /// The platform of the runner, such as `linux_arm64`, or an empty text if the gate does not know it.
    pub(crate) platform: &'a str,
    /// The hosts of the forges in whose pull requests plangate itself shows reports, separated by commas.
    pub(crate) forges: &'a str,
    /// The longest plan expiry that a workspace may have, in seconds (`R13`).
    pub(crate) longest_plan_expiry: u32,
    /// The rules for changes of the configuration.
    pub(crate) rules: ConfigurationRules,
    /// What may be written.
    pub(crate) format: RecordFormat,
    /// The release of clients that state none.
    pub(crate) oldest_client: Release,
    /// Makes links to pages, unless this installation has none.
    pub(crate) pages: Option<PageLinks<'a>>,
    pub(crate) now: Timestamp,
}

impl<'a> RequestContext<'a> {
    /// What an action gets.
    pub(crate) fn step(&self) -> StepContext<'a> {
        let Self { store, objects, workflow, format, now, .. } = *self;
        StepContext { store, objects, workflow, format, now }
    }
}
