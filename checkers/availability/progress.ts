/**
 * Checks liveness: a connected majority must make progress, regardless of earlier faults and of the other nodes. It checks
 * the phase that `Scenario.liveness` adds to a run, which is modeled on the second phase of TigerBeetle's VOPR.
 *
 * One success in time is enough. Use `slo` or `recovery` to check rates and times.
 *
 * Anomaly: `no-progress`, with the leaders and the last state of each node.
 */
import { formatCount, formatDuration } from '../../harness/core/measure/format.ts';
import { succeeded } from '../../harness/core/measure/outcomes.ts';
import { coreFault, type History, type Nanos, type NodeId, type Observation } from '../../harness/core/model/types.ts';
import { type Checker, invalid, unknown, valid } from '../../harness/core/model/verdict.ts';

const name = 'progress';

export const progress = (): Checker => ({
  name,
  check(history) {
    const fault = history.faults.find(({ nemesis }) => nemesis === coreFault);
    if (fault === undefined) return unknown(name, 'nothing to check: the scenario does not set `liveness`');
    const quorum = history.header.nodes.filter((node) => !fault.nodes.includes(node));
    const members = quorum.join(', ');
    const { from, until = history.endedAt } = fault;
    const calls = history.operations.filter(
      ({ node, calledAt }) => quorum.includes(node) && calledAt >= from && calledAt < until,
    );
    if (calls.length === 0) return unknown(name, `no operations were sent to ${members} after ${formatDuration(from)}`);
    const firstSuccess = calls
      .filter(succeeded)
      .reduce((earliest, { returnedAt = Infinity }) => Math.min(earliest, returnedAt), Infinity);
    if (firstSuccess <= until) {
      return valid(name, `${members} made progress ${formatDuration(firstSuccess - from)} into the liveness phase`);
    }
    const because = `No progress: ${members} were connected from ${formatDuration(from)}, but none of ${formatCount(calls.length)} operations succeeded within ${formatDuration(until - from)}. ${diagnosis(history, quorum, from, until)}`;
    const operations = calls.map(({ index }) => index);
    return invalid(name, [{ name: 'no-progress', because: `${because}.`, operations, at: until }], because);
  },
});

function diagnosis({ observations }: History, quorum: readonly NodeId[], from: Nanos, until: Nanos): string {
  const seen = observations.filter(({ at, node }) => at >= from && at <= until && quorum.includes(node));
  const leaders = new Set(
    seen.flatMap(({ node, leads }) =>
      leads === undefined ? [] : [leads.termless ? node : `${node} (term ${leads.term})`],
    ),
  );
  const states = quorum.map((node) => {
    const last = seen.findLast((observation) => observation.node === node);
    return `${node} ${last === undefined ? 'did not respond' : describeState(last)}`;
  });
  return `Leader: ${[...leaders].join(', then ') || 'none'}. Last state: ${states.join('; ')}`;
}

/** The fields of a node's state that show where a consensus protocol is stuck. */
const protocolFields = ['role', 'term', 'epoch', 'leader', 'vote', 'commit', 'lastIndex'];

function describeState({ state }: Observation): string {
  if (typeof state !== 'object' || state === null || Array.isArray(state)) return `was ${JSON.stringify(state)}`;
  const fields = Object.entries(state).filter(([field]) => protocolFields.includes(field));
  if (fields.length === 0) return 'reported no protocol state';
  return `had ${fields.map(([field, value]) => `${field} ${typeof value === 'string' ? value : JSON.stringify(value)}`).join(', ')}`;
}
