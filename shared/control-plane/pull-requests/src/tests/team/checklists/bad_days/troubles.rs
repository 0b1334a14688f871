//! What goes wrong, and the ordinary work that goes on meanwhile.

use super::Day;
use crate::tests::team::shop::{Line, PLACES};
use crate::tests::world::{ANA, APP, BOB, CLEO, NETWORK, name, workspace};

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Kind {
    FailedApply,
    /// It is committed soon, or only if "Next" asks for that, or never.
    Hotfix,
    ChangeByHand,
    ChangedOutputs,
    Rejection,
    StuckLock,
    LostWebhooks,
}

impl Kind {
    pub(super) const ALL: [Self; 7] = [
        Self::FailedApply,
        Self::Hotfix,
        Self::ChangeByHand,
        Self::ChangedOutputs,
        Self::Rejection,
        Self::StuckLock,
        Self::LostWebhooks,
    ];
}

pub(super) struct Begun {
    pub(super) kind: Kind,
    place: u8,
}

/// The resource that people change by hand. No other trouble writes it, so nothing hides that from the next refresh.
pub(super) const EDITED_BY_HAND: &str = "owner";

/// The resources that pull requests and hotfixes change.
fn names(place: u8) -> &'static [&'static str] {
    match place {
        NETWORK => &["size", "subnets", "zones"],
        APP => &["image", "replicas"],
        _ => &["budget"],
    }
}

impl Day {
    pub(super) fn new_value(&mut self) -> String {
        self.values += 1;
        format!("v{}", 100 + self.values)
    }

    /// Most troubles meet in one workspace, or in a workspace and its reader.
    fn place_near(&mut self, focus: u8) -> u8 {
        match self.random.u8(..6) {
            0 => self.random.choice(PLACES).unwrap(),
            1 if focus == NETWORK => APP,
            1 if focus == APP => NETWORK,
            _ => focus,
        }
    }

    pub(super) async fn begins(&mut self, kind: Kind, focus: u8) {
        let mut place = if kind == Kind::ChangedOutputs { NETWORK } else { self.place_near(focus) };
        // No laptop gets the lock of a state that has one.
        if matches!(kind, Kind::Hotfix | Kind::StuckLock) {
            self.finishes_applies().await;
        }
        if matches!(kind, Kind::Hotfix | Kind::StuckLock) && self.team.estate_in(place).lock.is_some() {
            place = PLACES.into_iter().find(|other| self.team.estate_in(*other).lock.is_none()).unwrap();
        }
        let lasting = self.troubles.iter().enumerate().filter(|(_, earlier)| self.lasts(earlier));
        let overlaps: Vec<_> = lasting.map(|(earlier, _)| (earlier, self.troubles.len())).collect();
        self.overlaps.extend(overlaps);
        self.troubles.push(Begun { kind, place });
        self.tell(format!("{kind:?} in {}", name(place)));

        let (resource, value) = (*self.random.choice(names(place)).unwrap(), self.new_value());
        let line = (place, resource, value.as_str());
        match kind {
            Kind::FailedApply => {
                self.team.fails_halfway(place);
                // Either of the two can be the change that is made.
                let added = format!("{}_{value}", self.random.choice(["alarm", "zone_file"]).unwrap());
                self.changes(&[line, (place, &added, "on")]).await;
            }
            Kind::Hotfix => {
                // As often as not, a reviewed change was on its way.
                if self.random.bool() {
                    let number = self.opens(&[(place, &format!("queue_{value}"), "on")]).await;
                    self.team.reviews(number, BOB).await;
                }
                self.tell(format!("a laptop applies {resource} = {value}"));
                self.team.applies_from_laptop(line);
                self.hotfixes.push((place, resource.to_owned(), value.clone()));
            }
            Kind::ChangeByHand => self.team.changes_by_hand((place, EDITED_BY_HAND, &value)),
            Kind::ChangedOutputs => self.changes(&[(NETWORK, "subnets", &value)]).await,
            Kind::Rejection => {
                self.to_reject.insert(place);
                self.changes(&[line]).await;
            }
            Kind::StuckLock => {
                let id = self.team.leaves_lock(place);
                self.tell(format!("the lock {id} stays"));
                self.changes(&[line]).await;
            }
            Kind::LostWebhooks => {
                self.team.loses_webhooks = true;
                self.changes(&[line]).await;
            }
        }
    }

    /// Somebody who has read no advice merges a change, a revert or a hotfix.
    pub(super) async fn works_meanwhile(&mut self, focus: u8) {
        let place = self.place_near(focus);
        match self.random.u8(..8) {
            0 | 1 => {
                let (resource, value) = (*self.random.choice(names(place)).unwrap(), self.new_value());
                self.changes(&[(place, resource, &value)]).await;
            }
            2 => {
                let value = self.new_value();
                self.changes(&[(place, "#provider", &value)]).await;
            }
            3 => {
                let pulls = self.team.host.get().pulls.clone();
                let merged = pulls.values().skip(1).rfind(|pull| pull.facts.merged_as.is_some());
                if let Some(pull) = merged {
                    self.reverts(pull.facts.number).await;
                }
            }
            4..=6 => {
                if let Some((place, resource, value)) = self.hotfixes.last().cloned()
                    && self.team.main_says(place)[&resource] != value
                {
                    self.changes(&[(place, &resource, &value)]).await;
                }
            }
            _ => {}
        }
    }

    pub(super) async fn opens(&mut self, lines: &[Line<'_>]) -> u64 {
        let author = self.random.choice([ANA, CLEO]).unwrap();
        let number = self.team.opens_change(author, lines).await;
        let lines = lines.iter().map(|(place, resource, value)| format!("{}.{resource} = {value}", name(*place)));
        self.tell(format!("account {author} opens #{number}: {}", Vec::from_iter(lines).join(", ")));
        number
    }

    /// Opens a pull request. Most are reviewed and merged at once, and the others as "Next" says.
    async fn changes(&mut self, lines: &[Line<'_>]) {
        let number = self.opens(lines).await;
        if self.random.u8(..4) > 0 {
            self.tell(format!("#{number} is reviewed and merged"));
            self.team.reviews(number, BOB).await;
            self.merges(number, ANA).await;
        }
    }

    /// Opens a pull request that takes back what the main branch still has of a merge. Returns whether it has anything.
    pub(super) async fn reverts(&mut self, number: u64) -> bool {
        let mut lines = Vec::new();
        for place in PLACES {
            let (repository, id) = (self.team.host.get(), workspace(place));
            let pull = &repository.pulls[&number];
            let before = repository.files(&repository.resources(&repository.parents[&pull.landed[0]][0]), &id);
            let present = repository.last_edits(&repository.resources(&repository.tip()), &id);
            for (resource, _) in present.into_iter().filter(|(_, edit)| pull.own.contains(edit)) {
                lines.push((place, before.get(&resource).cloned().unwrap_or_default(), resource));
            }
        }
        if !lines.is_empty() {
            self.tell(format!("#{number} is reverted"));
            self.changes(&Vec::from_iter(lines.iter().map(|(place, value, name)| (*place, &**name, &**value)))).await;
        }
        !lines.is_empty()
    }

    /// Whether the trouble has not come yet, or its workspace has not got over it.
    fn lasts(&self, trouble: &Begun) -> bool {
        let differs = |place| self.team.estate_in(place).cloud != self.team.main_says(place);
        let has_open_change = self.team.host.get().pulls.values().any(|pull| pull.facts.is_open);
        match trouble.kind {
            Kind::FailedApply | Kind::Rejection => differs(trouble.place) || !self.has_happened(trouble),
            Kind::Hotfix | Kind::ChangeByHand => differs(trouble.place),
            Kind::ChangedOutputs => differs(APP) || (has_open_change && !self.has_happened(trouble)),
            Kind::StuckLock => self.team.estate_in(trouble.place).lock.is_some(),
            Kind::LostWebhooks => self.team.loses_webhooks,
        }
    }

    pub(super) fn could_outlast_a_step(&self) -> bool {
        self.troubles.iter().any(|trouble| self.lasts(trouble))
    }

    /// A later revert or rejection can keep a trouble from coming.
    pub(super) fn has_happened(&self, trouble: &Begun) -> bool {
        let (shop, id) = (self.team.shop(), workspace(trouble.place));
        match trouble.kind {
            Kind::FailedApply => self.team.estate_in(trouble.place).next_failure.is_none(),
            Kind::Hotfix => shop.outside.iter().any(|one| one.workspace == id && one.writes_state),
            Kind::ChangeByHand => shop.outside.iter().any(|one| one.workspace == id && !one.writes_state),
            Kind::ChangedOutputs => shop.written.iter().any(|one| one.change.name == "subnets"),
            Kind::Rejection => self.rejected.iter().any(|(place, _)| *place == trouble.place),
            // Only an approved run removes a lock.
            Kind::StuckLock => self.team.estate_in(trouble.place).lock.is_none(),
            Kind::LostWebhooks => self.team.lost_webhooks > 0,
        }
    }
}
