//! Mistakes that the model can be made with, one at a time: each breaks the property that it is there for.

/// A mistake.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum Mistake {
    /// `admit` takes the lock although it changed since it was read.
    AdmitIgnoresLockVersion,
    /// `admit` takes a lock that nobody holds, also one that is quarantined.
    AdmitTakesQuarantined,
    /// Whoever ends gives the lock to the last in the line.
    PassOnTakesTheLast,
    /// Whoever ends only frees the lock, whoever waits.
    PassOnForgetsTheLine,
    /// A second conclusion makes sure that the lock is released, whoever holds it.
    ReleaseIgnoresFence,
    /// Leaving the line leaves the place in it.
    CancelLeavesThePlace,
    /// `decide` writes although the run changed since it was read.
    DecideIgnoresVersion,
    /// `decide` does not look at the digest.
    DecideIgnoresDigest,
    /// `decide` counts approvals, not the people who gave them.
    DecideCountsApprovals,
    /// `review` approves what the guardrails found ineligible.
    ReviewIgnoresGuardrails,
    /// Neither `decide` nor `authorize` nor the runner looks at the clock.
    NobodyLooksAtTheClock,
    /// Whoever completes the approval's token has approved.
    TokenIsAuthority,
    /// The runner applies without a claim.
    NoClaim,
    /// A task that meets a claim applies all the same.
    ClaimIsOverwritten,
    /// A task takes a claim that another task of the same run has left for its own.
    ClaimOfTheSameRun,
    /// `conclude` puts no tombstone where there is no claim.
    NoTombstone,
    /// `conclude` believes a receipt that says that nothing was done, before it looks at the claim.
    RefusalIsBelieved,
    /// `conclude` writes although the run changed since it was read.
    ConcludeIgnoresVersion,
    /// `conclude` takes a claim without a result for an apply that never began.
    ClaimCountsForNothing,
    /// `conclude` takes a claim and a stopped task for an apply that succeeded.
    ClaimCountsForApplied,
    /// `conclude` does not wait for the task to stop.
    ConcludeDoesNotWait,
    /// A run whose outcome nobody knows passes its lock on.
    UnknownPassesOn,
    /// Withdrawing a run frees its lock while it is planned.
    CancelDoesNotWait,
    /// `intake` does not look whether the run was withdrawn.
    IntakeIgnoresCancel,
    /// `cancel` ends an `applying` run without writing its claim.
    CancelWhileApplying,
    /// `interrupt` ends the run, as `cancel` does.
    InterruptEndsTheRun,
    /// `interrupt` writes the object for the runner, and records nothing.
    InterruptIsNotRecorded,
    /// `interrupt` takes each `applying` run for one that a runner has claimed.
    InterruptSkipsTheClaim,
    /// The runner signals its engine for each reason that it finds.
    RunnerSignalsAgain,
    /// The sweeper wakes nobody.
    SweeperWakesNobody,
    /// The sweeper concludes nothing.
    SweeperConcludesNothing,
    /// The sweeper starts nothing.
    SweeperStartsNothing,
    /// The sweeper concludes runs whose execution is alive.
    SweeperGuesses,
    /// Who freezes the gate answers without having written the locks again.
    FreezeLeavesTheLocks,
    /// `authorize` does not hold its transaction against the lock that it read.
    AuthorizeIgnoresLockVersion,
    /// Whoever ends gives the lock to the head of the line, also while a freeze stands.
    PassOnIgnoresFreeze,
    /// `decide` does not look whether anything is frozen.
    DecideIgnoresFreeze,
    /// The sweeper does not look whether a lift has left a line behind.
    SweeperLeavesTheLine,
    /// `intake` takes in the receipt of a run that has ended.
    IntakeRevives,
    /// A function that was given up puts its token over that of its successor.
    OldTokenWins,
    /// An approved run of a pull request does not wait for its forge.
    NobodyAsksTheForge,
    /// An urgent run queues like any other.
    UrgentQueuesLast,
    /// `admit` gives an urgent run a free lock, although another urgent one is queued.
    UrgentOvertakesUrgent,
    /// `admit` gives an urgent run the lock, whoever holds it.
    UrgentTakesTheLock,
    /// A freeze lets urgent runs through, as the hours do.
    UrgentPassesFreeze,
    /// An urgent run that ends outside of the hours passes its lock to any run.
    UrgentOpensTheHours,
    /// An urgent run gets the lock outside of the hours, and the later steps wait for them.
    UrgentKeepsTheHours,
    /// `guard` sends an urgent run to the reviewer.
    UrgentIsReviewed,
    /// The sweeper lets no line go on outside of the hours.
    SweeperSleepsAtNight,
    /// `cancel_waiting` cancels a holder that is being planned or judged.
    CancelWaitingIgnoresStatus,
    /// `cancel_waiting` cancels although the holder changed since it was read.
    CancelWaitingIgnoresVersion,
    /// `cancel_waiting` cancels an urgent holder.
    CancelWaitingTakesUrgent,
    /// A run is renewed however it has ended.
    RenewIgnoresStatus,
    /// A run is renewed although a newer one was proposed.
    RenewIgnoresNewer,
    /// A renewal is stored although the ledger changed since it was read.
    RenewIgnoresLedgerVersion,
    /// The renewal of an urgent run is urgent.
    RenewalStaysUrgent,
    /// `guard` sends a renewal to the reviewer.
    RenewalIsReviewed,
    /// `decide` also counts the approvals of the expired run.
    RenewalKeepsApprovals,
    /// The proposal cancels the holder, whether or not its urgent run is queued yet.
    ProposalCancelsAtOnce,
    /// `cancel_waiting` does not look whether an urgent run would get the lock.
    CancelWaitingIgnoresTheLine,
    /// `cancel` writes the claim and answers, without ending the run.
    CancelOnlyRecalls,
    /// A freeze leaves the claim of an `applying` run alone.
    FreezeLeavesTheClaim,
    /// A freeze that finds the workspace frozen answers at once.
    SecondFreezeLeavesTheClaim,
    /// The runner takes any claim whose earlier ones are recalled.
    NoTicket,
    /// The runner takes whichever claim it was started with.
    NumberIsTrusted,
    /// Whoever recalls does not look at the holder of a claim that exists.
    RecallIgnoresTheRunner,
    /// A recalled run keeps its number.
    RecallKeepsTheNumber,
    /// A task whose claim is recalled writes a receipt.
    RecalledTaskReports,
    /// A task that finds a colleague's lock ends without writing its claim.
    LockedTaskOnlyEnds,
    /// `conclude` ends a run whose claim is recalled.
    ConcludeResumesNothing,
    /// A repeated `conclude` ends the run that the first call has made `approved`.
    ConcludeEndsARecalledRun,
    /// `conclude` acts on the run's present claim, whichever its task had.
    ConcludeTakesAnyClaim,
    /// `request-approval` fails if a call of `authorize` that was given up has ordered the apply.
    OrderSurprisesTheWait,
    /// After a wait for a task, `authorize` skips the conditions that make a run wait.
    RepeatedOrderAsksLess,
    /// After a wait for a task, `authorize` does not look at the expiry.
    OnlyTheRunnerSeesTheExpiry,
    /// `authorize` ends an `applying` run without writing its claim.
    AuthorizeEndsWithoutTheClaim,
}
