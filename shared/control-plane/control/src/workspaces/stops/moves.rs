//! Lets stopped changes follow the resources that an apply moves.

use plangate_records::run::Run;

use super::Stops;
use super::findings::touched_by;
use crate::context::StepContext;
use crate::error::Error;
use crate::workspaces::plan_comparison::Move;

impl Stops {
    /// Remembers the moves of `run`, whose apply has ended. Also a failed one may have saved them.
    pub(super) async fn follow_moves(&mut self, context: &StepContext<'_>, run: &Run) -> Result<(), Error> {
        let has_any = !self.open().is_empty() || !self.rejected.all().is_empty() || !self.withdrawn.is_empty();
        if !has_any || run.apply.is_none() || run.projection.is_none() {
            return Ok(());
        }
        let Some(applied) = Move::in_plan_of(context.objects, run).await else {
            self.moves.lose(context.now);
            return Ok(());
        };
        if applied.is_empty() {
            return Ok(());
        }

        let mut stopped = self.withdrawn.touched(context).await?;
        for stop in self.open().iter().chain(self.rejected.all()) {
            stopped.push(touched_by(context, stop).await?);
        }
        self.moves.add(applied, &stopped, context.now);
        Ok(())
    }
}
