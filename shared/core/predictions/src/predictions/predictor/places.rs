//! The account, the region and the partition in which a provider creates a resource.

use plangate_hcl::exact::ExactValue;
use plangate_plan::address::block_of_address;
use plangate_plan::document::{OWN_ACCOUNT_HOLE, REGION_HOLE};
use plangate_plan::provider_target::{Setting, account_of};

use super::Predictor;
use super::holes::Hole;

/// The beginnings of regions, each with its partition and its DNS suffix. The isolated partitions are not predicted.
const PARTITIONS: [(&str, &str, &str); 2] =
    [("cn-", "aws-cn", "amazonaws.com.cn"), ("us-gov-", "aws-us-gov", "amazonaws.com")];

/// The role or the region of a resource's provider.
struct ProviderSetting<'p> {
    provider: &'p str,
    setting: &'p Setting,
    /// Whether all providers have it.
    is_common: bool,
}

impl Predictor<'_> {
    pub(in crate::predictions) fn account(&self, address: &str) -> Option<ExactValue> {
        let plan = self.sources.plan;
        let ProviderSetting { provider, setting: role, is_common } = self.setting(address, |(role, _)| role)?;
        let known = match role {
            Setting::Known(role) => account_of(role).map(str::to_owned),
            Setting::Workspace => plan.setup().and_then(|setup| setup.account.clone()),
            Setting::Unknown => None,
        };
        let common = || if is_common { self.common_account.get_or_init(|| plan.account()).clone() } else { None };
        Some(match known.or_else(common) {
            Some(account) => self.text_of_plan(&account),
            None if is_common => self.place_hole(OWN_ACCOUNT_HOLE, ""),
            None => self.place_hole("other-account", provider),
        })
    }

    pub(in crate::predictions) fn region(&self, address: &str) -> Option<ExactValue> {
        let own = self.objects.get(address)?.values(|name| name == "region").0;
        if own.get("region").text().is_some() {
            return self.planned_value(address, "region");
        }
        // With an argument that is unknown, the region is not that of the provider.
        self.is_unset(address, "region").then_some(())?;

        let ProviderSetting { provider, setting: region, is_common } = self.setting(address, |(_, region)| region)?;
        let region = match (region, &self.sources.plan.facts().aws.default_region) {
            (Setting::Workspace, Some(default)) => default,
            _ => region,
        };
        Some(match region {
            Setting::Known(region) => self.text_of_plan(region),
            _ => self.place_hole(REGION_HOLE, if is_common { "" } else { provider }),
        })
    }

    /// The partition and its DNS suffix. An unknown region counts as an ordinary one.
    pub(in crate::predictions) fn partition(&self, address: &str) -> Option<(&'static str, &'static str)> {
        let region = self.region(address)?;
        let region = region.plain().unwrap_or_default();
        let other = PARTITIONS.iter().find(|(start, ..)| region.starts_with(start));
        let is_isolated = region.contains("-iso") || region.starts_with("eusc-");
        (!is_isolated).then(|| other.map_or(("aws", "amazonaws.com"), |(_, partition, suffix)| (*partition, *suffix)))
    }

    /// A plan does not name the provider of a data source.
    fn setting(&self, address: &str, pick: fn(&(Setting, Setting)) -> &Setting) -> Option<ProviderSetting<'_>> {
        let aws = &self.sources.plan.facts().aws;
        let Some(first) = aws.configured.values().next().map(pick) else {
            return Some(ProviderSetting { provider: "", setting: &Setting::Workspace, is_common: true });
        };
        let are_equal = aws.configured.values().all(|one| pick(one) == first);
        if are_equal && (*first != Setting::Unknown || aws.configured.len() == 1 && !self.has_repeated_provider) {
            return Some(ProviderSetting { provider: "", setting: first, is_common: true });
        }

        let provider = aws.of_blocks.get(&block_of_address(address))?;
        let setting = pick(aws.configured.get(provider)?);
        if *setting == Setting::Unknown && self.has_repeated_provider {
            return None;
        }
        Some(ProviderSetting { provider, setting, is_common: false })
    }

    fn place_hole(&self, name: &str, provider: &str) -> ExactValue {
        self.holes.value(Hole::Generated { name: name.to_owned(), owner: provider.to_owned() })
    }
}
