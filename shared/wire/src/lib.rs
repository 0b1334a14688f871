//! The words of the API: requests, answers and refusals, as the command line sends and the gate reads them.
//!
//! Requests deny unknown fields; [`Shapes`] lets programs of other releases read the answers.

mod audit;
mod bundles;
mod configuration;
mod confirmation;
mod decisions;
mod documents;
mod drift;
mod freezes;
mod locks;
mod logs;
mod problems;
mod published;
mod pull_requests;
mod reason;
mod release;
mod reviewer_test;
mod routes;
mod runs;
mod shapes;
mod state;
mod stops;
mod trial;
mod waiting;
mod whoami;
mod workspace_status;

pub use audit::*;
pub use bundles::*;
pub use configuration::*;
pub use confirmation::*;
pub use decisions::*;
pub use documents::*;
pub use drift::*;
pub use freezes::*;
pub use locks::*;
pub use logs::*;
pub use problems::*;
pub use published::*;
pub use pull_requests::*;
pub use reason::*;
pub use release::*;
pub use reviewer_test::*;
pub use routes::*;
pub use runs::*;
pub use shapes::*;
pub use state::*;
pub use stops::*;
pub use trial::*;
pub use waiting::*;
pub use whoami::*;
pub use workspace_status::*;
