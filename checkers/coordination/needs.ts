/**
 * Checks that no operation succeeds while a node that it needs is down, paused, cut off or failing every request, or faster
 * than that node's injected delay allows. This detects errors that are reported as success, and writes that are acknowledged
 * before they are synced. It reads only the clients' results and the injected faults. Simulator only.
 *
 * Anomaly: `impossible-success`.
 */
import type { History, JsonObject, NodeId, Operation } from '../../harness/core/model/types.ts';
import type { Checker } from '../../harness/core/model/verdict.ts';
import { breaches } from '../lib/breaches.ts';
import { type OutageKind, outagesOf } from '../lib/outages.ts';
import { longestStall } from '../lib/stalls.ts';
import { keptTime, whyImpossible } from './self-reports.ts';

/** What a successful operation depends on. */
export interface Need {
  /** The nodes that the operation's own node must have asked. */
  readonly nodes: readonly NodeId[];
  /** How many of them must have answered. Default: all. */
  readonly atLeast?: number;
  /** They must also have synced their disks. Default: false. */
  readonly synced?: boolean;
  /** The operation may use an answer to a request from this long before it, as with a lease or a cache, in ms. Default: 0. */
  readonly reusesMs?: number;
}

export interface NeedsOptions {
  /** Returns what a successful operation depends on, or undefined if nothing. Required. */
  of(operation: Operation, history: History): Need | undefined;
  /** The kinds of outage that do not keep a node from answering. Default: none. */
  readonly despite?: readonly OutageKind[];
}

/** @example needs({ of: ({ action }) => (action === 'write' ? { nodes: ['db'] } : undefined) }) */
export const needs = ({ of, despite = [] }: NeedsOptions): Checker =>
  breaches({
    name: 'needs',
    anomaly: 'impossible-success',
    what: 'successful operations to check against an outage',
    cases(history) {
      const outages = outagesOf(history).filter(({ kind }) => !despite.includes(kind));
      if (outages.length === 0) return [];
      const unrelatedToDisks = outages.filter(({ kind }) => kind !== 'disk-slow');
      return history.operations.flatMap((operation) => {
        const { index, action, node, completion, calledAt, returnedAt: at = calledAt } = operation;
        const need = completion.type === 'ok' ? of(operation, history) : undefined;
        if (need === undefined) return [];
        const { nodes: peers, atLeast = peers.length, synced = false, reusesMs = 0 } = need;
        const interval = { from: calledAt - (reusesMs === 0 ? 0 : reusesMs * 1e6 + 2 * longestStall(history)), to: at };
        const reason = whyImpossible(synced ? outages : unrelatedToDisks, { node, peers, atLeast }, interval);
        const isImpossible = reason !== undefined && (reusesMs === 0 || keptTime(history, node, interval));
        const breach = isImpossible
          ? `Impossible success: \`${action}\` succeeded on ${node} (operation ${index}), but ${reason}.`
          : undefined;
        return [{ at, operations: [index], breach }];
      });
    },
  });

/** For the `calls` workload: a call needs the instance that it names. */
export const needsDependency = (options: Pick<Need, 'synced'> = {}): Checker =>
  needs({ of: ({ input }) => ({ nodes: [String((input as JsonObject).to)], ...options }) });

/** These actions need a sync at the node that they were sent to. */
export const needsSync = (...actions: readonly string[]): Checker =>
  needs({ of: ({ action, node }) => (actions.includes(action) ? { nodes: [node], synced: true } : undefined) });
