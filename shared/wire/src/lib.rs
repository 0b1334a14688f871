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
mod pull_requests;
mod reason;
mod release;
mod reviewer_test;
mod runs;
mod shapes;
mod state;
mod trial;
mod waiting;
mod whoami;
mod workspace_status;

pub use audit::{AnnotateRequest, AnnotationAnswer, AnnotationView, AuditAnswer, EventView};
pub use bundles::{BundleAnswer, BundleRequest, PurgeRequest};
pub use configuration::{
    ChangeAnswer, ChangeChoice, ChangeDecisionRequest, ChangeStatus, ChangeView, ChangedDocumentView, ChangesAnswer,
    ConfigurationAnswer, ConfigurationRequest, DocumentAction, DocumentProblem, DocumentProgress, DocumentResult,
    FOLDER_LIMIT, FolderDocument,
};
pub use confirmation::ConfirmationView;
pub use decisions::{DecisionAnswer, DecisionRequest};
pub use documents::{Document, DocumentAnswer, DocumentDelete, DocumentPut, DocumentsAnswer, TransferRequest};
pub use drift::DriftView;
pub use freezes::{FreezeRequest, GateAnswer};
pub use locks::{AcknowledgeRequest, Evidence, LockView, SuggestedCommand};
pub use logs::LogAnswer;
pub use pull_requests::{MOST_WORKSPACES, PullRequestAnswer, PullRequestReport, ReportedResult, ReportedWorkspace};
pub use reason::{ApiError, ApiErrorBody, Reason};
pub use release::{RELEASE_HEADER, Release};
pub use reviewer_test::ReviewerTest;
pub use runs::{CancelRequest, ProjectionAnswer, ProposeRequest, RunAnswer, RunView, RunsAnswer, WholeProjection};
pub use shapes::{Shapes, Unknown};
pub use state::{AdoptAnswer, AdoptRequest, KnownView, OutsideView};
pub use trial::{NotJudged, TrialAnswer, TrialRequest, TrialResult};
pub use waiting::{ApplyHoursView, FreezeScope, FreezeView, LockHolder, QuarantineView, QueueView};
pub use whoami::WhoamiAnswer;
pub use workspace_status::{LastRun, WorkspaceStatus};
