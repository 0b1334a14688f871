//! A model of a state that is restored, replaced or deleted, while runs plan from it and apply. The verdicts are those of the real
//! [`StateTracker`]. What is right is judged without it.

use std::hash::{Hash, Hasher};

use plangate_base::digest::Digest;
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::time::Timestamp;
use plangate_base::types::Phase;
use plangate_records::run::state_tracker::{ObservedState, PlanReading, StateTracker, digest_to_accept};
use plangate_records::state::{StateIdentity, StateRelation};

use crate::checker::{Action, Class, Model, Possibility};

/// It would create again what exists.
pub const NOT_BEHIND: &str = "no plan is applied to a state that is older than the known one, foreign or missing";
/// So nobody is asked to approve it.
pub const BEHIND_FAILS: &str =
    "a plan that has overlapped nothing fails for a state that is behind the one at its order";
/// Also if a faster plan has seen a newer one since, or an administrator has accepted it.
pub const ORDINARY_PASSES: &str = "no plan fails for the state that was known at its order, or for a successor of it";
/// Such a finding needs a person.
pub const OWN_WRITE: &str = "an apply of plangate is never reported as a write from outside";

/// A mistake in the code that calls the tracker.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum StateMistake {
    /// `intake` only records its verdict.
    RefusalIsIgnored,
    /// A refused state becomes the recorded one, so only the first plan fails.
    RefusedStateIsRecorded,
    /// `intake` compares with what is recorded by then.
    OrderIsForgotten,
    /// `intake` does not look whether an apply is running.
    OverlapIsCompared,
    /// `authorize` does not compare the plan's state with what has been recorded since.
    AuthorizeTrustsIntake,
    /// The runner does not compare the state with the plan's.
    RunnerTrustsTheState,
    /// An acceptance counts for whichever state was refused last.
    AnyDigestIsAccepted,
    /// An acceptance is answered, and not stored.
    AcceptanceIsLost,
}

/// The protocol within bounds, with a mistake or none.
#[derive(Debug, Clone, Copy)]
pub struct RecordedState {
    /// How many plans are ordered.
    pub plans: u8,
    /// How often somebody else writes the state.
    pub writes: u8,
    /// What is done wrongly.
    pub mistake: Option<StateMistake>,
}

/// A version of the state object.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
struct Version {
    lineage: u8,
    serial: u8,
    id: u8,
}

/// What the bucket has.
type Object = Option<Version>;

fn identity(object: Object) -> StateIdentity {
    object.map_or(StateIdentity::None, |Version { lineage, serial, id }| StateIdentity::Present {
        lineage: lineage.to_string(),
        serial: serial.into(),
        version_id: id.to_string(),
        digest: Digest::of(&[lineage, serial]),
    })
}

/// Whether `object` lacks something that `known` has.
fn is_behind(object: Object, known: Object) -> bool {
    known.is_some_and(|known| object.is_none_or(|one| one.lineage != known.lineage || one.serial < known.serial))
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
enum Stage {
    Ordered,
    Read(Object),
    Planned(Object),
    Applying(Object),
    Wrote(Object),
}

#[derive(Debug, Clone, PartialEq, Eq)]
struct Run {
    stage: Stage,
    /// Its place among the orders, which serves as its time too.
    number: u8,
    revision: u64,
    recorded: Option<StateIdentity>,
    /// What was known at its last work order, of the plan or of the apply. Only the properties read this and the next two.
    known_at_order: Object,
    /// An apply has ended since its order.
    has_overlapped: bool,
    /// A state was accepted since its order.
    precedes_acceptance: bool,
}

impl Run {
    fn observed(&self, object: Object, phase: Phase) -> ObservedState {
        let at = Timestamp::EPOCH.plus_seconds(self.number.into());
        ObservedState { state: identity(object), run: RunId::new(at, [0; 10]), phase, from: at, to: at }
    }
}

/// The place of the run that holds the workspace's lock.
const HOLDER: usize = 0;
/// The place of a run that plans without it, as that of a pull request does.
const PREVIEW: usize = 1;

/// A workspace.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Workspace {
    tracker: StateTracker,
    object: Object,
    versions: u8,
    runs: [Option<Run>; 2],
    plans: u8,
    writes: u8,
    /// The state of the failure that the administrator has read.
    shown: Option<Object>,
    /// The newest state that plangate has seen, or the one that was accepted. Only the properties read this.
    known: Object,
    broken: Option<&'static str>,
}

/// What is left out here is still compared.
impl Hash for Workspace {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        (self.object, self.plans, self.writes, self.shown, self.known, self.tracker.revision).hash(hasher);
        for run in &self.runs {
            run.as_ref().map(|run| (run.stage, run.number, run.revision, run.known_at_order)).hash(hasher);
        }
        let change = self.tracker.external_change.as_ref().map(|change| &change.after);
        for observed in [self.tracker.seen.as_ref(), self.tracker.refused.as_ref(), change] {
            observed.map(|observed| (observed.from, observed.state.digest())).hash(hasher);
        }
    }
}

impl Workspace {
    fn write(&mut self, content: Object) {
        self.versions += 1;
        self.object = content.map(|content| Version { id: self.versions, ..content });
    }

    fn successor(&self) -> Version {
        let first = Version { lineage: self.versions + 1, serial: 1, id: 0 };
        self.object.map_or(first, |present| Version { serial: present.serial + 1, ..present })
    }

    fn set_stage(&mut self, place: usize, stage: Stage) {
        self.runs[place].iter_mut().for_each(|run| run.stage = stage);
    }

    fn is_applying(&self) -> bool {
        self.runs[HOLDER].as_ref().is_some_and(|run| matches!(run.stage, Stage::Applying(_) | Stage::Wrote(_)))
    }

    /// `prepare`.
    fn order(&mut self, place: usize) {
        self.plans += 1;
        self.runs[place] = Some(Run {
            stage: Stage::Ordered,
            number: self.plans,
            revision: self.tracker.revision,
            recorded: self.tracker.expected().map(|expected| expected.state.clone()),
            known_at_order: self.known,
            has_overlapped: false,
            precedes_acceptance: false,
        });
    }

    /// The condition of `authorize`.
    fn may_be_applied(&self, planned: Object) -> bool {
        let relation = self.tracker.expected().map(|expected| identity(planned).relation_to(&expected.state));
        matches!(relation, None | Some(StateRelation::Same | StateRelation::Successor))
    }
}

/// Collects the steps from one state.
struct Steps<'s> {
    model: &'s RecordedState,
    state: &'s Workspace,
    out: &'s mut Vec<(Action, Workspace)>,
}

impl Steps<'_> {
    fn add(&mut self, who: &'static str, what: &'static str, change: impl FnOnce(&mut Workspace)) {
        let mut state = self.state.clone();
        change(&mut state);
        self.out.push((Action { who, run: 0, what, class: Class::Plain }, state));
    }

    fn run(&mut self, place: usize) {
        let (model, state) = (self.model, self.state);
        let who = ["holder", "plan without the lock"][place];
        let Some(run) = &state.runs[place] else {
            if state.plans < model.plans {
                self.add(who, "is ordered", |next| next.order(place));
            }
            return;
        };

        match run.stage {
            Stage::Ordered => self.add(who, "reads the state", |next| next.set_stage(place, Stage::Read(next.object))),
            Stage::Read(object) => self.add(who, "is taken in", |next| model.intake(next, place, run, object)),
            Stage::Planned(object) => {
                self.add(who, "ends", |next| next.runs[place] = None);
                if place == HOLDER {
                    if state.may_be_applied(object) || model.made(StateMistake::AuthorizeTrustsIntake) {
                        self.add(who, "is authorized", |next| {
                            next.runs[place] =
                                Some(Run { stage: Stage::Applying(object), known_at_order: next.known, ..run.clone() });
                        });
                    }
                } else if state.runs[HOLDER].is_none() && state.tracker.is_current(&identity(object)) {
                    self.add(who, "is merged, and gets the lock", |next| next.runs.swap(HOLDER, PREVIEW));
                }
            }
            Stage::Applying(object) if object == state.object || model.made(StateMistake::RunnerTrustsTheState) => {
                self.add(who, "applies", |next| {
                    next.broken = is_behind(next.object, run.known_at_order).then_some(NOT_BEHIND);
                    next.write(Some(next.successor()));
                    next.set_stage(place, Stage::Wrote(next.object));
                });
            }
            Stage::Applying(_) => self.add(who, "finds another state", |next| next.runs[place] = None),
            Stage::Wrote(object) => self.add(who, "is concluded", |next| {
                next.tracker.record_apply(run.observed(object, Phase::Apply));
                next.runs[place] = None;
                next.known = object;
                next.runs.iter_mut().flatten().for_each(|run| run.has_overlapped = true);
            }),
        }
    }

    fn team(&mut self) {
        let state = self.state;
        if state.writes == self.model.writes {
            return;
        }

        let mut write = |what, content| {
            self.add("team", what, |next| {
                next.writes += 1;
                next.write(content);
            });
        };
        write("applies", Some(state.successor()));
        if let Some(present) = state.object {
            write("deletes the state", None);
            write("puts another state there", Some(Version { lineage: state.versions + 1, ..state.successor() }));
            if let Some(serial) = present.serial.checked_sub(1) {
                write("restores the state before", Some(Version { serial, ..present }));
            }
        }
        if is_behind(state.object, state.known) {
            write("puts the right state back", state.known);
        }
    }

    fn administrator(&mut self) {
        let (model, state) = (self.model, self.state);
        let Some(shown) = state.shown else { return };
        self.add("administrator", "accepts the state of the first failure", |next| {
            let refused = state.tracker.refused.as_ref().map(|refused| refused.state.clone());
            let named = if model.made(StateMistake::AnyDigestIsAccepted) { refused } else { Some(identity(shown)) };
            next.shown = None;
            if named.is_some_and(|named| next.tracker.accept(digest_to_accept(&named)).is_some()) {
                next.known = shown;
                next.runs.iter_mut().flatten().for_each(|run| run.precedes_acceptance = true);
            }
            if model.made(StateMistake::AcceptanceIsLost) {
                next.tracker = state.tracker.clone();
            }
        });
    }
}

impl RecordedState {
    fn made(&self, mistake: StateMistake) -> bool {
        self.mistake == Some(mistake)
    }

    /// `compare_state`.
    fn intake(&self, next: &mut Workspace, place: usize, run: &Run, object: Object) {
        let present = || next.tracker.expected().map(|expected| expected.state.clone());
        let reading = PlanReading {
            observed: run.observed(object, Phase::Plan),
            revision: run.revision,
            recorded: if self.made(StateMistake::OrderIsForgotten) { present() } else { run.recorded.clone() },
            is_applying: next.is_applying() && !self.made(StateMistake::OverlapIsCompared),
            unsaved: None,
        };
        let verdict = next.tracker.check_plan(reading);

        if verdict.refusal.is_none() || self.made(StateMistake::RefusalIsIgnored) {
            let is_compared = !run.has_overlapped && !next.is_applying();
            let is_alone = is_compared && !run.precedes_acceptance;
            next.broken = (is_alone && is_behind(object, run.known_at_order)).then_some(BEHIND_FAILS);
            // The known exception: a slow plan brings back the higher serial that an acceptance has given up.
            let is_newer = is_compared && next.known.is_some() && is_behind(next.known, object);
            if (is_alone || is_newer) && !is_behind(object, next.known) {
                next.known = object;
            }
            // Nobody reads the rest any more, so it would only multiply the states.
            let stage = Stage::Planned(object);
            next.runs[place] = Some(Run {
                stage,
                revision: 0,
                recorded: None,
                known_at_order: None,
                has_overlapped: true,
                precedes_acceptance: true,
                ..*run
            });
            return;
        }

        next.runs[place] = None;
        next.shown.get_or_insert(object);
        next.broken = (!is_behind(object, run.known_at_order)).then_some(ORDINARY_PASSES);
        if self.made(StateMistake::RefusedStateIsRecorded) {
            next.tracker.accept(digest_to_accept(&identity(object)));
        }
    }
}

impl Model for RecordedState {
    type State = Workspace;

    fn start(&self) -> Workspace {
        let object = Some(Version { lineage: 0, serial: 2, id: 0 });
        let mut tracker = StateTracker::new(WorkspaceId::new([0; 10]));
        let applied = Run {
            stage: Stage::Wrote(object),
            number: 0,
            revision: 0,
            recorded: None,
            known_at_order: None,
            has_overlapped: false,
            precedes_acceptance: false,
        };
        tracker.record_apply(applied.observed(object, Phase::Apply));
        let runs = [None, None];
        Workspace { tracker, object, versions: 0, runs, plans: 0, writes: 0, shown: None, known: object, broken: None }
    }

    fn steps(&self, state: &Workspace, out: &mut Vec<(Action, Workspace)>) {
        let mut steps = Steps { model: self, state, out };
        steps.run(HOLDER);
        steps.run(PREVIEW);
        steps.team();
        steps.administrator();
    }

    fn broken_by(&self, _: &Workspace, to: &Workspace) -> Option<&'static str> {
        to.broken.or((to.writes == 0 && to.tracker.external_change.is_some()).then_some(OWN_WRITE))
    }

    fn possibilities(&self) -> Vec<Possibility<Workspace>> {
        Vec::new()
    }

    fn show(&self, state: &Workspace) -> String {
        let stages = state.runs.each_ref().map(|run| run.as_ref().map(|run| run.stage));
        let recorded = state.tracker.expected().map(|expected| expected.state.to_string());
        format!("{stages:?}, bucket {:?}, known {:?}, recorded {recorded:?}", state.object, state.known)
    }
}
