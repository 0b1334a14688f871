//! Explores every order of the migration commands, their interruptions, applies by both tools, and the ways to give up a workspace.
//!
//! The commands and the record are the real ones. Buckets and engines are in memory. The oracle knows only which resources exist.

use std::cell::{Cell, RefCell};
use std::collections::{BTreeSet, HashSet, VecDeque};

use plangate_records::migration::FinishedApply;
use serde_json::json;

use super::*;

/// How many commands the advice may take.
const MAX_ADVISED_COMMANDS: usize = 8;

const LOCATION: &str = "s3://old/state";

#[derive(Debug, Clone, PartialEq, Eq, Hash)]
struct Stored {
    lineage: &'static str,
    serial: u64,
    /// An engine rewrites the state of another version also without changes.
    writer: &'static str,
    resources: BTreeSet<usize>,
}

impl Stored {
    fn bytes(&self) -> Vec<u8> {
        let resource = |id| json!({ "mode": "managed", "type": "t", "name": format!("r{id}"), "instances": [{ "attributes": {} }] });
        let resources = Vec::from_iter(self.resources.iter().map(resource));
        let Self { lineage, serial, writer, .. } = self;
        let state = json!({ "version": 4, "terraform_version": writer, "lineage": lineage, "serial": serial, "resources": resources });
        state.to_string().into_bytes()
    }

    fn digest(&self) -> Digest {
        Digest::of(&self.bytes())
    }

    fn after_apply(&self, writer: &'static str, added: impl IntoIterator<Item = usize>) -> Self {
        let applied = Self { writer, resources: self.resources.iter().copied().chain(added).collect(), ..self.clone() };
        Self { serial: self.serial + u64::from(applied != *self), ..applied }
    }
}

#[derive(Debug, Clone)]
struct Situation {
    record: MigrationRecord,
    is_beside: bool,
    /// A deleted workspace keeps its record and its bucket.
    is_deleted: bool,
    /// Without a control plane, only the installer and the old tool do anything.
    is_gone: bool,
    is_frozen: bool,
    has_seen_state: bool,
    own: Option<Stored>,
    /// `None` is the marker.
    old: Option<Stored>,
    /// The resources for which the configuration has `import` blocks.
    imports: BTreeSet<usize>,
    /// The serial in the last `--by-hand` that somebody has typed.
    reconciled: Option<u64>,
    /// The resources `0..existing` exist.
    existing: usize,
    /// How often the two tools together apply a change.
    max_changes: usize,
    /// Whether the team was last told that its own tool has the state.
    belongs_to_old_tool: bool,
}

impl Situation {
    /// A workspace without a record, next to the old tool's state.
    fn new(old: Option<Stored>, existing: usize, max_changes: usize) -> Self {
        Self {
            record: MigrationRecord::default(),
            is_beside: false,
            is_deleted: false,
            is_gone: false,
            is_frozen: false,
            has_seen_state: false,
            own: None,
            old,
            imports: BTreeSet::new(),
            reconciled: None,
            existing,
            max_changes,
            belongs_to_old_tool: false,
        }
    }

    /// Drops plangate's side, for a workspace that `repo init` and the installer have just created.
    fn start_over(&mut self) {
        *self = Self { belongs_to_old_tool: true, ..Self::new(self.old.clone(), self.existing, self.max_changes) };
        self.record.await_state(LOCATION.to_owned(), false);
    }

    /// What the control plane asks before it lets go of a state.
    fn require_other_copy(&self) -> Result<(), Obstacle> {
        if self.record.holds_only_copy(!self.has_seen_state) {
            return Err(Obstacle::NotGivenBack);
        }
        assert!(self.has_everything(self.old.as_ref()), "the only current copy is given up");
        Ok(())
    }

    /// What the installer asks if the control plane is gone. deploy/tests/test_migrated_states.py holds it to this rule.
    fn require_other_copy_by_record(&self) -> Result<(), Obstacle> {
        let is_back = self.old.is_some() && self.old == self.own;
        if self.record.holds_only_copy(false) && !is_back {
            return Err(Obstacle::NotGivenBack);
        }
        assert!(self.has_everything(self.old.as_ref()), "the only current copy is deleted");
        Ok(())
    }

    /// Whether plangate has created a state of its own, as only a workspace without `old_state` can. That is no migrated state.
    const fn has_unmigrated_state(&self) -> bool {
        self.record.status.is_none() && self.own.is_some()
    }

    fn can_apply(&self) -> bool {
        !self.is_beside && !self.is_frozen && self.record.permit_apply(self.own.as_ref().map(Stored::digest)).is_ok()
    }

    fn has_everything(&self, state: Option<&Stored>) -> bool {
        state.is_some_and(|state| state.resources.len() == self.existing)
    }

    fn only_plangate_is_live(&self) -> bool {
        self.old.is_none() && self.can_apply() && self.has_everything(self.own.as_ref())
    }

    fn only_the_old_tool_is_live(&self) -> bool {
        self.has_everything(self.old.as_ref()) && !Self { is_frozen: false, ..self.clone() }.can_apply()
    }
}

/// Both sides. The command dies when `writes_left` is used up.
struct World {
    now: RefCell<Situation>,
    writes_left: Cell<usize>,
}

impl World {
    fn write<T>(&self, change: impl FnOnce(&mut Situation) -> Result<T, Obstacle>) -> Result<T, Obstacle> {
        self.writes_left.set(self.writes_left.get().checked_sub(1).ok_or("interrupted".to_owned())?);
        change(&mut self.now.borrow_mut())
    }

    /// What the control plane does with an adoption.
    fn announce(&self, digest: Digest, replaces: Option<Digest>) -> Result<(), Obstacle> {
        self.write(|now| {
            assert!(replaces.is_some() || !now.has_seen_state, "the control plane would refuse");
            now.record.adopt(digest, replaces).expect("the control plane would refuse");
            (now.is_frozen, now.has_seen_state, now.belongs_to_old_tool) = (false, false, false);
            Ok(())
        })
    }

    fn copy_old_state(&self) -> Result<(), Obstacle> {
        self.write(|now| {
            now.own.clone_from(&now.old);
            Ok(())
        })
    }
}

impl NewHolder for World {
    fn migration(&self) -> Result<MigrationRecord, Obstacle> {
        let now = self.now.borrow();
        let status = if now.is_beside { Some(MigrationStatus::Beside) } else { now.record.status };
        Ok(MigrationRecord { status, ..now.record.clone() })
    }

    fn record(&self, step: MigrationStep) -> Result<(), Obstacle> {
        self.write(|now| {
            now.record.record(step, now.has_seen_state).expect("the control plane would refuse");
            now.is_frozen |= matches!(step, MigrationStep::Leave { .. });
            Ok(())
        })
    }

    fn has_state(&self) -> bool {
        self.now.borrow().has_seen_state
    }

    fn read(&self) -> Result<Option<Vec<u8>>, Obstacle> {
        Ok(self.now.borrow().own.as_ref().map(Stored::bytes))
    }

    fn create(&self, state: &StateFile) -> Result<bool, Obstacle> {
        self.announce(Digest::of(&state.bytes), None)?;
        let is_missing = self.now.borrow().own.is_none();
        if is_missing { self.copy_old_state().map(|()| true) } else { Ok(false) }
    }

    fn replace(&self, state: &StateFile, present: Option<&[u8]>) -> Result<(), Obstacle> {
        self.announce(Digest::of(&state.bytes), present.map(Digest::of))?;
        self.copy_old_state()
    }

    fn record_by_hand(&self, state: &StateFile) -> Result<(), Obstacle> {
        self.write(|now| {
            now.record.adopt_by_hand(Digest::of(&state.bytes));
            (now.is_frozen, now.belongs_to_old_tool) = (false, false);
            Ok(())
        })
    }

    fn wait_for_apply(&self) -> Result<(), Obstacle> {
        Ok(())
    }
}

impl OldHolder for World {
    fn read(&self) -> Result<OldState, Obstacle> {
        let old = self.now.borrow().old.as_ref().map(|old| StateFile::parse(old.bytes(), false).unwrap());
        Ok(old.map_or(OldState::Marker, OldState::Present))
    }

    fn has_digest(&self, state: &StateFile, digest: Option<Digest>) -> bool {
        digest == Some(Digest::of(&state.bytes))
    }

    fn update(&self, decide: &dyn Fn(&OldState) -> Result<OldWrite, Obstacle>) -> Result<(), Obstacle> {
        let content = decide(&OldHolder::read(self)?)?;
        self.write(|now| {
            match content {
                OldWrite::Nothing => {}
                OldWrite::Marker => now.old = None,
                OldWrite::State(bytes) => now.old = Some(now.own.clone().filter(|own| own.bytes() == bytes).unwrap()),
            }
            Ok(())
        })
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Step {
    EndBeside,
    SetBeside,
    Delete,
    /// A deleted workspace comes back.
    Restore,
    /// The team later installs plangate again.
    Uninstall,
    /// The stacks are deleted, and the states kept.
    Destroy,
    /// It breaks, or somebody deletes its stack.
    LoseControlPlane,
    /// The steps that `destroy` prints, and an upload to the old location.
    CopyBack,
    /// The directory is moved, and a second workspace for its state is asked for.
    MoveDirectory,
    Adopt,
    Replace,
    /// The steps that are printed for diverged states, up to the verifying run.
    Reconcile,
    /// Their command is typed again.
    RepeatByHand,
    /// The verifying run is approved, and the command reads the old state again.
    Verify,
    Retire,
    Leave,
    Unfreeze,
    PlangateApplies,
    OldToolApplies,
}

const STEPS: [Step; 19] = {
    use Step::*;
    [
        EndBeside,
        SetBeside,
        Delete,
        Restore,
        Uninstall,
        Destroy,
        LoseControlPlane,
        CopyBack,
        MoveDirectory,
        Adopt,
        Replace,
        Reconcile,
        RepeatByHand,
        Verify,
        Retire,
        Leave,
        Unfreeze,
        PlangateApplies,
        OldToolApplies,
    ]
};

impl World {
    fn new(situation: &Situation, writes: usize) -> Self {
        Self { now: RefCell::new(situation.clone()), writes_left: Cell::new(writes) }
    }

    /// Takes a step, and checks what it reports against the resources that exist.
    fn take(&self, step: Step) -> Result<(), Obstacle> {
        let (is_deleted, is_unmigrated) = (self.now.borrow().is_deleted, self.now.borrow().has_unmigrated_state());
        let is_gone = self.now.borrow().is_gone;
        match step {
            Step::SetBeside | Step::Delete | Step::Uninstall | Step::Destroy if is_unmigrated => Ok(()),
            Step::LoseControlPlane if is_unmigrated => Ok(()),
            Step::Uninstall if is_gone => {
                self.write(|now| now.require_other_copy_by_record().map(|()| now.start_over()))
            }
            // Whoever uploads a state checks first that the old tool has applied nothing of its own.
            Step::CopyBack => self.write(|now| {
                if is_gone && now.has_everything(now.own.as_ref()) {
                    now.old.clone_from(&now.own);
                }
                Ok(())
            }),
            _ if is_gone && step != Step::OldToolApplies => Ok(()),
            Step::Destroy => self.write(|now| now.require_other_copy().map(|()| now.is_gone = true)),
            Step::LoseControlPlane => self.write(|now| {
                now.is_gone = true;
                Ok(())
            }),
            Step::Restore => self.write(|now| {
                now.is_deleted = false;
                Ok(())
            }),
            Step::Uninstall => self.write(|now| now.require_other_copy().map(|()| now.start_over())),
            Step::MoveDirectory => self.write(|now| {
                if now.is_deleted {
                    now.start_over();
                } else if now.record.source.is_some() || now.is_beside {
                    // Also after `old_state` has left the settings.
                    assert!(
                        now.record.claims(now.is_beside.then_some(LOCATION), LOCATION),
                        "two workspaces have one state"
                    );
                }
                Ok(())
            }),
            _ if is_deleted && step != Step::OldToolApplies => Ok(()),
            Step::Delete => self.write(|now| now.require_other_copy().map(|()| now.is_deleted = true)),
            Step::SetBeside => self.write(|now| {
                now.require_other_copy()?;
                (now.is_beside, now.belongs_to_old_tool) = (true, true);
                Ok(())
            }),
            Step::EndBeside => self.write(|now| {
                if std::mem::take(&mut now.is_beside) {
                    now.record.end_beside(LOCATION.to_owned());
                }
                Ok(())
            }),
            Step::Adopt => self.adopt(Mode::Create),
            Step::Replace => self.adopt(Mode::Replace),
            Step::Reconcile => self.reconcile(),
            Step::RepeatByHand => {
                let serial = self.now.borrow().reconciled;
                serial.map_or(Ok(()), |serial| self.adopt(Mode::ByHand { serial }))
            }
            Step::Verify => self.verify(),
            Step::Retire => retire(self, self).map(|()| assert!(self.now.borrow().only_plangate_is_live())),
            Step::Leave => {
                begin_leave(self, self)?;
                finish_leave(self, self)?;
                self.now.borrow_mut().belongs_to_old_tool = true;
                assert!(self.now.borrow().only_the_old_tool_is_live());
                Ok(())
            }
            Step::Unfreeze => {
                self.now.borrow_mut().is_frozen = false;
                Ok(())
            }
            Step::PlangateApplies => self.plangate_applies(true),
            Step::OldToolApplies => self.write(|now| {
                if now.existing <= now.max_changes
                    && let Some(old) = &mut now.old
                {
                    *old = old.after_apply("1.9.0", [now.existing]);
                    now.existing += 1;
                }
                Ok(())
            }),
        }
    }

    fn adopt(&self, mode: Mode) -> Result<(), Obstacle> {
        if matches!(adopt(self, self, mode)?, Adoption::Verified { .. }) {
            self.assert_verified();
        }
        Ok(())
    }

    fn reconcile(&self) -> Result<(), Obstacle> {
        let unchanged = World::new(&self.now.borrow(), usize::MAX);
        let refusals = [adopt(&unchanged, &unchanged, Mode::Replace).err(), begin_leave(&unchanged, &unchanged).err()];
        let diverged =
            refusals.into_iter().find_map(|one| if let Some(Obstacle::Diverged(all)) = one { Some(all) } else { None });
        let Some(differences) = diverged else { return Ok(()) };

        // People import exactly what the command has listed.
        let listed = differences.only_in_old_state.iter().map(|address| address["t.r".len()..].parse().unwrap());
        self.now.borrow_mut().imports = listed.collect();
        self.now.borrow_mut().reconciled = Some(differences.old_serial);
        self.adopt(Mode::ByHand { serial: differences.old_serial })
    }

    fn verify(&self) -> Result<(), Obstacle> {
        if self.migration()?.is(MigrationStatus::Adopted) {
            self.plangate_applies(false)?;
        }
        assert_eq!(confirm(self, self)?, None);
        self.assert_verified();
        Ok(())
    }

    fn assert_verified(&self) {
        let now = self.now.borrow();
        assert!(now.has_everything(now.own.as_ref()), "reported as verified");
    }

    fn plangate_applies(&self, adds_resource: bool) -> Result<(), Obstacle> {
        self.write(|now| {
            if !now.can_apply() || adds_resource && now.existing > now.max_changes {
                // The run has still planned, unless it was refused before.
                now.has_seen_state |= now.own.is_some() && !now.is_beside && now.record.admit().is_ok();
                return Err(Obstacle::OutOfDate);
            }
            assert!(!now.belongs_to_old_tool, "plangate applies next to the old tool's live state");

            let empty = Stored { lineage: "plangate", serial: 0, writer: "", resources: BTreeSet::new() };
            let added = std::mem::take(&mut now.imports).into_iter().chain(adds_resource.then_some(now.existing));
            let before = now.own.clone();
            let after = before.as_ref().unwrap_or(&empty).after_apply("1.11.0", added);
            now.record.record_apply(FinishedApply {
                before: before.as_ref().map(Stored::digest),
                after: Some(after.digest()),
                has_changes: before.is_none_or(|before| before.resources != after.resources),
                is_complete: true,
            });
            now.existing += usize::from(adds_resource);
            (now.own, now.has_seen_state) = (Some(after), true);
            Ok(())
        })
    }

    /// Takes the `goal`'s steps. After a refusal, it first does what `advice::message` says.
    fn follow_advice(&self, goal: &[Step]) {
        let mut open = VecDeque::from_iter(goal.iter().copied());
        let mut refusals = Vec::new();
        while let Some(step) = open.pop_front() {
            let Err(obstacle) = self.take(step) else { continue };
            let advised: &[Step] = match &obstacle {
                Obstacle::Beside => &[Step::EndBeside],
                Obstacle::NotVerified => &[Step::Adopt, Step::Verify],
                Obstacle::OutOfDate | Obstacle::HasLeft => &[Step::Replace, Step::Verify],
                Obstacle::NotGivenBack => &[Step::Leave, Step::Replace, Step::Verify],
                Obstacle::Diverged(_) => &[Step::Reconcile, Step::Verify, Step::Retire],
                other => panic!("{step:?} has no way out of {other:?}"),
            };
            refusals.push((step, obstacle));
            assert!(refusals.len() <= MAX_ADVISED_COMMANDS, "the advice goes in a circle: {refusals:?}");
            open = advised.iter().chain(goal).copied().collect();
        }
    }
}

fn check(situation: &Situation) {
    let stored = BTreeSet::from_iter(situation.own.iter().chain(&situation.old).flat_map(|state| &state.resources));
    assert_eq!(stored.len(), situation.existing, "a resource is in no state");
    if situation.is_deleted {
        assert!(situation.has_everything(situation.old.as_ref()), "only a deleted workspace has a resource");
        return;
    }

    if situation.is_gone {
        let world = World::new(situation, usize::MAX);
        let is_removed = [Step::CopyBack, Step::Uninstall].into_iter().all(|step| world.take(step).is_ok());
        assert!(
            is_removed || !situation.has_everything(situation.own.as_ref()),
            "copying the state back is the advice"
        );
        return;
    }

    for goal in [&[Step::Retire][..], &[Step::Adopt, Step::Verify, Step::Retire]] {
        let world = World::new(situation, usize::MAX);
        world.follow_advice(goal);
        assert!(world.now.borrow().only_plangate_is_live());
    }
    let world = World::new(situation, usize::MAX);
    world.follow_advice(&[Step::Leave]);
    assert!(world.now.borrow().only_the_old_tool_is_live());
    assert_eq!(world.now.borrow().require_other_copy(), Ok(()), "`repo leave` is the advice");
}

/// Names the steps that have led to a failure.
struct Path<'a>(&'a [(Step, usize)], Option<(Step, usize)>);

impl Drop for Path<'_> {
    fn drop(&mut self) {
        if std::thread::panicking() {
            eprintln!("after these steps, each with its most writes: {:?} {:?}", self.0, self.1);
        }
    }
}

/// The steps that give up a workspace multiply the situations. Unless `gives_up`, they only lead to the different beginnings.
fn explore(max_changes: usize, gives_up: bool) {
    let old = Stored { lineage: "old", serial: 1, writer: "1.9.0", resources: BTreeSet::from([0]) };
    let start = Situation::new(Some(old), 1, max_changes);
    let mut known = HashSet::from([format!("{start:?}")]);
    let mut open = VecDeque::from([(start, Vec::new())]);
    let mut statuses = HashSet::new();

    while let Some((situation, steps)) = open.pop_front() {
        let mut path = Path(&steps, None);
        check(&situation);
        statuses.insert(situation.record.status);

        let is_giving_up = |step: &Step| {
            matches!(
                step,
                Step::SetBeside
                    | Step::Delete
                    | Step::Uninstall
                    | Step::Destroy
                    | Step::LoseControlPlane
                    | Step::MoveDirectory
            )
        };
        for step in STEPS.into_iter().filter(|step| gives_up || steps.is_empty() || !is_giving_up(step)) {
            for writes in 1.. {
                path.1 = Some((step, writes));
                let world = World::new(&situation, writes);
                let is_interrupted = world.take(step) == Err(Obstacle::Failed("interrupted".to_owned()));
                let next = world.now.into_inner();
                if known.insert(format!("{next:?}")) {
                    open.push_back((next, [&steps[..], &[(step, writes)]].concat()));
                }
                if !is_interrupted {
                    break;
                }
            }
        }
    }
    println!("{} situations", known.len());
    assert_eq!(statuses.len(), 6, "a status was not reached: {statuses:?}");
}

#[test]
fn no_order_of_steps_loses_a_state_and_the_advice_leads_to_one_live_state() {
    explore(2, false);
    explore(1, true);
}

#[test]
fn with_a_third_change_no_order_of_steps_loses_a_state_either() {
    explore(3, false);
    explore(2, true);
}

/// The installer has the rule in Python, and its tests read this snapshot.
#[test]
fn the_records_of_an_only_copy() {
    use MigrationStatus::*;
    let mut lines = Vec::new();
    for status in [None, Some(Beside), Some(AwaitingState), Some(Adopted), Some(Verified), Some(Retired), Some(Left)] {
        for bits in 0..16 {
            let [adopted, replaceable, has_changes, awaits_export] = [1, 2, 4, 8].map(|bit| bits & bit != 0);
            let [adopted, replaceable] = [adopted, replaceable].map(|is_set| is_set.then(|| Digest::of(b"")));
            let replaceable = Vec::from_iter(replaceable);
            let record =
                MigrationRecord { status, adopted, replaceable, has_changes, awaits_export, ..Default::default() };
            let short = json!([record.holds_only_copy(false), record]).to_string();
            lines.push(short.replace(&Digest::of(b"").to_string(), "digest"));
        }
    }
    insta::assert_snapshot!(lines.join("\n"));
}
