/**
 * A stored run must replay as it was, although later releases run a service differently. So its header records a revision, and
 * each change to a run applies from one revision on. A header without a revision has 0.
 */
import type { HistoryHeader } from './types.ts';

export const currentRevision = 5;

const firstRevisionWith = {
  /** The steps of a contract's scenario vary with the seed. */
  variation: 1,
  /** The run ends with the recovery phase. */
  recoveryPhase: 1,
  /** The simulator matches a file by its path in the data folder, as containers do. */
  dataFolderPaths: 1,
  /** In the simulator, no call is recorded in the nanosecond of an earlier return. */
  distinctTimes: 1,
  /** The load may end in silence, before its last fault is healed. */
  finalSilence: 1,
  /** An error says that a node is down, in place of the address that stands for that. */
  namedOutages: 1,
  /** The simulator can tear the write of a program. */
  tornPrograms: 1,
  /** The note of a request to a stub has the names of its headers and its fault, and a contract records more requests. */
  stubDetails: 1,
  /** A stub decompresses a request, and keeps all values of a repeated field. */
  wholeStubRequests: 2,
  /** `crash-point` and `crash-loop` are injected on containers and into simulated programs, and no longer skipped. */
  programCrashPoints: 3,
  /** A long generated history consists of episodes, and its faults have their own random stream. */
  episodes: 3,
  /** A contract of a library draws its situations whatever is promised, and the simulator waits for production times. */
  drawnSituations: 3,
  /** A contract's completions have the notes `status`, `declined` and `otherFields`. */
  answerNotes: 3,
  /** The evidence of a fault has `torn`. */
  tornEvidence: 3,
  /** The final reads ask every node again for a write that is missing. */
  rereadsMissing: 4,
  /** The recovery check waits for a transaction that writes. */
  writesRecover: 4,
  /** A client of steps is closed as soon as an unknown outcome retires it. */
  closesRetired: 4,
  /** The scenarios of a lock go on after a late grant, and ask until they have evidence. */
  lockEvidence: 4,
  /** A long generated history plays rounds of steps, which it stores. */
  storedRounds: 4,
  /** In the simulator, an `inspect` path is requested without `fetch`. */
  plainStatus: 4,
  /** Only a refused connection of pitchpole's own requests shows that an operation had no effect. */
  provenRefusals: 4,
  /** The notes of a key-value store's scenarios do not speak of an index. */
  keyValueWords: 4,
  /** A simulated node that needs too much memory or disk ends the run. */
  nodeLimits: 5,
  /** An HTTP error such as 401 closes a driver's session, as other errors do. */
  closesRejectedSessions: 5,
  /** The search times no outage on slow links, resets connections and spares `*.pid` files less often, and waits longer for a workload. */
  narrowExemptions: 5,
  /** Each test of a service with `survives` reads the missing writes again, also those of registers, whose last write it keeps. */
  keptWrites: 5,
  /** The search cuts the power at crash sites without `repairsTornWrites` too. */
  powerAtSites: 5,
  /** The drivers of simulated clients get no real timer and wait for no real file, and their own counters are not hashed. */
  confinedDrivers: 5,
  /** A gap of the simulator makes a pass partial. */
  namedGaps: 5,
  /** Simulated nodes have private addresses if one of them is a Linux program. */
  privateAddresses: 5,
  /** The simulator starts each JVM with `-Xbatch`. */
  jvmFlag: 5,
  /** Programs are told where to write their assertions, which count, as do the reports of their sanitizers. */
  selfChecks: 5,
  /** A round ends only when its group has settled. */
  settling: 5,
  /** In the search, the holder of a lock renews it again after an error. */
  repeatedRenewals: 5,
  /** A search is partial if it never called one of its hooks. */
  uncalledHooks: 5,
  /** The search stops nodes gracefully, lets disks hang, sends floods of writes, and tells later trials which crash sites it has tried. */
  operatorMoves: 5,
  /** The history has each new leader that a step of the search has waited for, even if no periodic sample shows it. */
  awaitedLeaders: 5,
  /** A node that has not answered an audit gets another when TCP's backoff is over. */
  auditsAfterBackoff: 5,
  /** The search of a key-value store writes long texts too, and may rebuild or compact a table in a trial's first round. */
  variedKeyValues: 5,
  /** The search of a bank with opening balances overdraws no account. */
  limitedFunds: 5,
};

export const runsWith = (
  change: keyof typeof firstRevisionWith,
  { revision = 0 }: Pick<HistoryHeader, 'revision'>,
): boolean => revision >= firstRevisionWith[change];
