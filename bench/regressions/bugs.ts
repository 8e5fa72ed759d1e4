/** The bugs that the search has found before, and must keep finding. */
import { build, libraries } from '../planted/build.ts';
import { readCases } from '../published/case.ts';
import { install } from '../published/install.ts';

export interface Regression {
  /** A case of `bench/planted` or `bench/published`. */
  readonly name: string;
  /** What the search must do to show the bug. */
  readonly needs: string;
  /** The one of the pattern `generated` that is searched. Default: `generated`. */
  readonly scenario?: string;
  /** The bug is lost if this many trials have not shown it. */
  readonly trials: number;
  /** Gets the name of an anomaly, or the ID of a crash. */
  readonly isSymptom: (anomaly: string) => boolean;
  /** Builds the server, and returns the folder of its config. */
  readonly prepare: () => string;
}

const wrongData = /^(lost-write|stale-read|nonlinearizable|diverged-replicas)$/;
/** The ID is that of the panic "tocommit is out of range", in a member that has lost entries which its leader knows it had. */
const wrongDataOrLostEntries = new RegExp(`${wrongData.source}|^crash/8388f0bd$`);
const outage = /^(unavailable|no-recovery)$/;
const builtLibraries = new Map<string, string>();

/** The slowest come first, so that the workers end together. Each budget was set to at least six times the trials that its bug then took. */
export const regressions: readonly Regression[] = [
  published('etcd-future-watch', 'a watch, and an absence with many writes', 300),
  { ...published('etcd-stalled-leader-leases', 'a disk that hangs', 150), scenario: 'failover' },
  planted('etcd', 'etcd-03', 'a power cut that tears a write, and a restart', 4000, wrongDataOrLostEntries),
  planted('hashicorp', 'truncate-always', 'stalled connections', 3000, wrongData),
  published('etcd-learner-upgrade', 'a new member, and an upgrade', 400),
  published('etcd-paused-read', 'a pause, with delayed messages', 600),
  published('etcd-single-member', 'crash sites', 400),
  published('raft-failed-handover', 'a handover that fails', 400),
  planted('hashicorp', 'vote-longest-log', 'partitions', 600, wrongData),
  planted('hashicorp', 'ack-before-disk', 'a crash of all nodes', 600, wrongData),
  planted('hashicorp', 'restore-merges', 'a snapshot, and an audit of each leader', 600, wrongData),
  planted('hashicorp', 'config-survives-truncation', 'a change of members in a partition', 600, outage),
  planted('hashicorp', 'election-not-retried', 'the loss of a majority', 600, outage),
  planted('etcd', 'etcd-05', 'a client that waits at a deposed leader', 600, wrongData),
  planted('etcd', 'etcd-07', 'a restart after catching up', 600, /^(node-crashed|no-recovery)$/),
  planted('etcd', 'etcd-09', 'a partition of two members', 600, wrongData),
];

function planted(library: string, name: string, needs: string, trials: number, symptom: RegExp): Regression {
  function prepare(): string {
    const project = builtLibraries.get(library) ?? build(named(libraries, library));
    builtLibraries.set(library, project);
    return project;
  }
  return { name, needs, trials, isSymptom: (anomaly) => symptom.test(anomaly), prepare };
}

function published(name: string, needs: string, trials: number): Regression {
  const one = named(readCases(), name);
  return {
    name,
    needs,
    trials,
    isSymptom: (anomaly) => one.SYMPTOM?.test(`generated:${anomaly}`) === true,
    prepare: () => install(one, 'affected').project,
  };
}

function named<Item extends { readonly name: string }>(items: readonly Item[], wanted: string): Item {
  const item = items.find(({ name }) => name === wanted);
  if (item === undefined) throw new Error(`The regression list names \`${wanted}\`, which does not exist.`);
  return item;
}
