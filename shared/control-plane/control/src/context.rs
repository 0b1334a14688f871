//! What a step of a run or an action of a person works with.

use plangate_base::time::Timestamp;

use crate::ports::objects::Objects;
use crate::ports::store::Store;
use crate::ports::workflow::Workflow;

/// The interfaces to AWS that every step may use, and the time of the call. What only one step needs, such as the signer of
/// apply orders, is a parameter of that step.
#[derive(Clone, Copy)]
pub struct StepContext<'a> {
    /// The table and the audit table.
    pub store: &'a dyn Store,
    /// The exchange bucket.
    pub objects: &'a dyn Objects,
    /// The executions of the state machine.
    pub workflow: &'a dyn Workflow,
    /// When the function was called.
    pub now: Timestamp,
}
