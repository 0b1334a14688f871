//! Lets stopped changes follow the resources that an apply moves.

use plangate_records::run::Run;

use super::Stops;
use super::findings::touched_by;
use crate::context::StepContext;
use crate::error::Error;
use crate::workspaces::plan_comparison::Move;

impl Stops {
    /// Remembers the moves of `run`, whose apply has ended. Also a failed one may have saved them, and an older plan can still be stopped.
    pub(super) async fn follow_moves(&mut self, context: &StepContext<'_>, run: &Run) -> Result<(), Error> {
        if run.apply.is_none() || run.projection.is_none() {
            return Ok(());
        }
        let Some(applied) = Move::in_plan_of(context.objects, run, context.now).await else {
            self.moves.lose(context.now);
            return Ok(());
        };
        self.moves.add(applied);
        if self.moves.fit() {
            return Ok(());
        }

        let mut stopped = self.withdrawn.touched(context).await?;
        for stop in self.open().iter().chain(self.rejected.all()) {
            stopped.push(touched_by(context, stop).await?);
        }
        self.moves.prune(&stopped, context.now);
        Ok(())
    }
}
