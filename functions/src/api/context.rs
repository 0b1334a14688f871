//! What the routes of the API work with. The console reads through the same code.

use std::sync::LazyLock;

use plangate_api::{DecisionSettings, ErrorCode, RunView};
use plangate_base::ids::RunId;
use plangate_base::time::Timestamp;
use plangate_control::console_urls::ConsoleUrls;
use plangate_control::ports::logs::LiveLogs;
use plangate_control::ports::objects::{Objects, Presigner};
use plangate_control::ports::store::Store;
use plangate_control::ports::trials::Trials;
use plangate_control::ports::workflow::Workflow;
use plangate_control::refused_callers::RefusedCallers;
use plangate_control::runs::page_links::PageLinks;
use plangate_control::settings::document_write::ConfigurationRules;
use plangate_control::{Refusal, StepContext};
use plangate_records::run::{Run, Surface};

use crate::aws::{KmsPageKey, OwnFunction};
use crate::runtime::{Clients, decision_settings, optional_env};

static REFUSED_CALLERS: LazyLock<RefusedCallers> = LazyLock::new(RefusedCallers::new);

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
    /// Makes links to pages, unless this installation has none.
    pub(crate) pages: Option<PageLinks<'a>>,
    /// The address of the console, or an empty text if this installation has none.
    pub(crate) console: &'a str,
    /// Where people can approve, for advice.
    pub(crate) decisions: DecisionSettings<'a>,
    /// Where the request has arrived.
    pub(crate) surface: Surface,
    pub(crate) now: Timestamp,
}

impl<'a> RequestContext<'a> {
    pub(crate) fn console_urls(&self) -> Option<ConsoleUrls<'a>> {
        ConsoleUrls::new(self.console)
    }

    /// Converts the record of a single run for a response.
    pub(crate) fn view(&self, run: Run) -> RunView {
        RunView { console: self.console_urls().map(|urls| urls.run(&run.id)), ..run.into() }
    }

    pub(crate) fn new_run_id(&self) -> Result<RunId, Refusal> {
        let mut randomness = [0; 10];
        getrandom::fill(&mut randomness)
            .map_err(|_| Refusal::new(ErrorCode::Unavailable, "the random number generator of the system failed"))?;
        Ok(RunId::new(self.now, randomness))
    }

    /// What an action gets.
    pub(crate) fn step(&self) -> StepContext<'a> {
        let Self { store, objects, workflow, now, .. } = *self;
        StepContext { store, objects, workflow, now }
    }
}

/// The clients and settings of the running function. It lacks the settings of what its role may not do.
pub(crate) struct Installation {
    clients: &'static Clients,
    trials: OwnFunction,
    link_key: KmsPageKey,
    pages: String,
    console: String,
    engines: String,
    platform: String,
    forges: String,
    issuer: String,
}

impl Installation {
    pub(crate) fn of(clients: &'static Clients) -> Self {
        Self {
            clients,
            trials: clients.guard_function(),
            link_key: clients.page_key(optional_env("PLANGATE_LINK_KEY")),
            pages: optional_env("PLANGATE_PAGES"),
            console: optional_env("PLANGATE_CONSOLE"),
            engines: optional_env("PLANGATE_ENGINES"),
            platform: optional_env("PLANGATE_PLATFORM"),
            forges: optional_env("PLANGATE_FORGES"),
            issuer: optional_env("PLANGATE_CONSOLE_ISSUER"),
        }
    }

    pub(crate) fn context(&self, surface: Surface, now: Timestamp) -> RequestContext<'_> {
        let Self { clients, trials, link_key, pages, console, engines, platform, forges, issuer } = self;
        let Clients { store, objects, workflow, logs, administrator, longest_plan_expiry, .. } = clients;
        RequestContext {
            store,
            objects,
            presigner: objects,
            workflow,
            logs,
            trials,
            refused_callers: &REFUSED_CALLERS,
            bucket: objects.bucket(),
            administrator,
            engines,
            platform,
            forges,
            longest_plan_expiry: *longest_plan_expiry,
            rules: clients.configuration_rules(),
            pages: (!pages.is_empty()).then_some(PageLinks { key: link_key, api: pages }),
            console,
            decisions: decision_settings(issuer),
            surface,
            now,
        }
    }
}
