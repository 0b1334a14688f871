//! The account and the region in which a resource is.

use std::collections::BTreeMap;

use plangate_base::arn;
use plangate_plan::address::{block_of_address, steps_of_address, type_of_address};
use plangate_plan::document::PlanDocument;
use plangate_plan::provider_target::{ProviderTarget, Setting, account_of};
use plangate_secrets::SecretSearch;

use crate::providers::targets_without;

/// An account or a region.
pub(crate) enum Place<'p> {
    /// Its id or name.
    Known(&'p str),
    /// A text that is equal for the same place within this plan only.
    OfPlan(String),
}

/// Where the providers of a plan act.
pub(crate) struct Places<'m> {
    targets: Vec<ProviderTarget>,
    of_blocks: &'m BTreeMap<String, String>,
    /// For each type, the address of the first resource that the plan creates or imports.
    first_new: BTreeMap<&'m str, &'m str>,
    account: Option<&'m str>,
}

impl<'m> Places<'m> {
    /// `account` is that of the workspace's own roles.
    pub(crate) fn of(document: &'m PlanDocument<'_>, secrets: &SecretSearch, account: Option<&'m str>) -> Self {
        let new = document.planned().rows.iter().rev().filter(|row| row.actions.creates() || row.is_imported());
        Self {
            targets: targets_without(secrets, document, account),
            of_blocks: &document.facts().aws.of_blocks,
            first_new: new.map(|row| (row.kind.as_ref(), row.address.as_ref())).collect(),
            account,
        }
    }

    /// The account of the resource at `address`, which has this `arn` if it exists.
    pub(crate) fn account<'p>(&'p self, address: &str, arn: Option<&'p str>) -> Option<Place<'p>> {
        if let (Some(account), []) = (self.account, self.targets.as_slice()) {
            return Some(Place::Known(account));
        }
        self.place(address, |target| &target.account, arn.and_then(account_of))
    }

    /// The region of its provider.
    pub(crate) fn region<'p>(&'p self, address: &str, arn: Option<&'p str>) -> Option<Place<'p>> {
        let region = arn.and_then(arn::region);
        self.place(address, |target| &target.region, region)
    }

    fn place<'p>(
        &'p self,
        address: &str,
        setting: fn(&ProviderTarget) -> &Setting,
        of_arn: Option<&'p str>,
    ) -> Option<Place<'p>> {
        let Some(first) = self.targets.first() else { return Some(Place::OfPlan(String::new())) };
        let is_common =
            *setting(first) != Setting::Unknown && self.targets.iter().all(|one| setting(one) == setting(first));
        let target = if is_common { Some(first) } else { self.target_of(address) };
        let target = target.or_else(|| self.former_target(address, setting, of_arn));
        let Some(target) = target else { return of_arn.map(Place::Known) };
        Some(match setting(target) {
            Setting::Known(place) => Place::Known(place),
            Setting::Workspace => Place::OfPlan(String::new()),
            // A provider with `for_each` has one configuration for several places, and the instance keys choose among them.
            Setting::Unknown => {
                let keys: String = steps_of_address(address).into_iter().map(|(_, key)| key).collect();
                Place::OfPlan(format!("{}{keys}", target.provider))
            }
        })
    }

    /// The provider of a resource of which the block is gone. Without an ARN, it is taken for that of a new resource of its type, because
    /// such a pair is nearly always a new name.
    fn former_target(
        &self,
        address: &str,
        setting: fn(&ProviderTarget) -> &Setting,
        of_arn: Option<&str>,
    ) -> Option<&ProviderTarget> {
        let Some(place) = of_arn else { return self.target_of(self.first_new.get(type_of_address(address)?)?) };
        let with = |wanted: Setting| self.targets.iter().find(|target| *setting(target) == wanted);
        with(Setting::Known(place.to_owned())).or_else(|| with(Setting::Workspace))
    }

    fn target_of(&self, address: &str) -> Option<&ProviderTarget> {
        let provider = self.of_blocks.get(&block_of_address(address))?;
        self.targets.iter().find(|target| target.provider == *provider)
    }
}
