//! Stacked branches, changed targets, and cancels just before a merge.

use super::Day;
use crate::tests::team::repository::Method;
use crate::tests::world::{ANA, DAN};

impl Day {
    pub(super) async fn stack_event(&mut self) {
        let method = [Method::Merge, Method::Squash, Method::Rebase][self.random.usize(..3)];
        let event = self.random.u8(..4);
        let team = &mut self.team;
        let bottom = team.opens(ANA).await;
        let resource = team.resource_of(bottom);

        let last = match event {
            // The top is reviewed against its bottom, which is either reviewed and merged first, or never.
            0 | 1 => {
                let top = team.stacks_on(bottom, true).await;
                team.reviews(top, DAN).await;
                if event == 0 {
                    team.reviews(bottom, DAN).await;
                    team.merges(&[bottom], ANA, method).await;
                } else {
                    self.unreviewed.insert(resource);
                }
                team.retargets(top, "main").await;
                top
            }
            // The bottom is merged, withdrawn and reverted, and the top still has it.
            2 => {
                let top = team.stacks_on(bottom, false).await;
                team.reviews(bottom, DAN).await;
                team.reviews(top, DAN).await;
                team.says(bottom, ANA, "cancel").await;
                self.withdrawn_since_review.insert(resource);
                team.merges(&[bottom], ANA, Method::Squash).await;
                team.merges_revert_of(bottom).await;
                self.reverted_bottoms.insert(resource);
                top
            }
            _ => {
                team.reviews(bottom, DAN).await;
                team.says(bottom, ANA, "cancel").await;
                self.withdrawn_since_review.insert(resource);
                bottom
            }
        };
        team.merges(&[last], ANA, method).await;
    }
}
