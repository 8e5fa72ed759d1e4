// Register anomalies that show in a single read or key, without a cycle of transactions. A value that was never written
// is a garbage read, although Elle treats it as an initial state. Use `initialValue` to declare one.
import { failed, ok } from '../append/indexing.ts';
import type { Findings } from '../result.ts';
import type { RegisterOp, Transaction } from '../types.ts';
import type { RegisterIndex } from './indexing.ts';
import type { VersionOrder } from './versions.ts';

export function registerAnomalies(
  index: RegisterIndex,
  order: VersionOrder,
  transactions: readonly Transaction<unknown>[],
  found: Findings,
): void {
  internalReads(index, transactions, found);
  badReads(index, found);
  lostUpdates(index, found);
  cyclicVersions(index, order, found);
}

function internalReads(
  { internal }: RegisterIndex,
  transactions: readonly Transaction<unknown>[],
  found: Findings,
): void {
  for (const { transaction, op } of internal) {
    found.add('internal', () => {
      const ops = transactions[transaction]!.ops as readonly RegisterOp[];
      const [, key, value] = ops[op]!;
      const [, , expected] = ops.slice(0, op).findLast((earlier) => earlier[1] === key)!;
      const message = `T${transaction} read ${show(key)} = ${show(value)}, which contradicts its own earlier operations on that key: it should be ${show(expected)}.`;
      return { type: 'internal', transactions: [transaction], key, message };
    });
  }
}

/** Reads of aborted, intermediate or never-written values. */
function badReads({ reads, versions, keys, outcome, initial }: RegisterIndex, found: Findings): void {
  for (let r = 0; r < reads.count; r++) {
    const version = reads.version[r]!;
    const k = versions.key[version]!;
    if (version === initial[k]) continue;
    const t = reads.transaction[r]!;
    const writer = versions.writer[version]!;
    if (writer === t) continue;
    const key = keys[k]!;
    const describeRead = () => `T${t} read ${show(key)} = ${show(versions.value[version])}`;
    if (writer < 0) {
      found.add('garbage-read', () => {
        return {
          type: 'garbage-read',
          transactions: [t],
          key,
          message: `${describeRead()}, which no transaction wrote.`,
        };
      });
      continue;
    }
    if (outcome[writer] === failed) {
      found.add('G1a', () => {
        const message = `${describeRead()}, which T${writer} wrote, but T${writer} failed.`;
        return { type: 'G1a', transactions: [t, writer], key, message };
      });
    }
    if (versions.intermediate[version] === 1) {
      found.add('G1b', () => {
        const message = `${describeRead()}, which T${writer} wrote and then overwrote in the same transaction.`;
        return { type: 'G1b', transactions: [t, writer], key, message };
      });
    }
  }
}

/** Committed transactions that read the same version of a key and then wrote the key. */
function lostUpdates({ accesses, versions, keys, outcome }: RegisterIndex, found: Findings): void {
  const updaters = new Map<number, number[]>();
  for (let a = 0; a < accesses.count; a++) {
    const read = accesses.read[a]!;
    if (read < 0 || accesses.write[a]! < 0 || outcome[accesses.transaction[a]!] !== ok) continue;
    const others = updaters.get(read);
    if (others === undefined) updaters.set(read, [accesses.transaction[a]!]);
    else others.push(accesses.transaction[a]!);
  }
  for (const [version, all] of updaters) {
    if (all.length < 2) continue;
    found.add('lost-update', () => {
      const key = keys[versions.key[version]!]!;
      const message = `${all.map((t) => `T${t}`).join(', ')} all read ${show(key)} = ${show(versions.value[version])} and then wrote it, so at least one update was based on a stale read.`;
      return { type: 'lost-update', transactions: all, key, message };
    });
  }
}

function cyclicVersions({ versions, keys }: RegisterIndex, { cycles }: VersionOrder, found: Findings): void {
  for (const { key: k, versions: members, sources } of cycles) {
    found.add('cyclic-versions', () => {
      const key = keys[k]!;
      const writers = members.map((version) => versions.writer[version]!).filter((writer) => writer >= 0);
      const values = members.map((version) => show(versions.value[version])).join(', ');
      const message = `The version order of ${show(key)} has a cycle among ${values} (inferred from ${sources.join(' and ')}).`;
      return { type: 'cyclic-versions', transactions: [...new Set(writers)], key, message };
    });
  }
}

const show = (value: unknown) => JSON.stringify(value);
