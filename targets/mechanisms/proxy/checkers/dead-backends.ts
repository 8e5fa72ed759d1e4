/**
 * A backend that is dead gets no more requests once the checks must have told. Judged where nothing else went wrong meanwhile, and most
 * backends were up: else a proxy may well try all.
 */
import { milliseconds } from '../../../../harness/core/model/define.ts';
import type { Fault, History, Json, Nanos, NodeId } from '../../../../harness/core/model/types.ts';
import { type Anomaly, abstained, type Checker, invalid, valid } from '../../../../harness/core/model/verdict.ts';
import { field, numberField } from '../../parts/fields.ts';
import { settingsOf } from '../settings.ts';

const name = 'dead-backends';
const deadly = ['kill', 'stop', 'power'];

/** For timers that are late, and checks that were under way. */
const slackMs = 500;

export const deadBackends = (): Checker => ({
  name,
  check(history) {
    const { checkEveryMs, checkTimeoutMs, fall } = settingsOf(history.header.variant);
    const detected = milliseconds(fall * Math.max(checkEveryMs, checkTimeoutMs) + checkEveryMs + slackMs);
    const deaths = history.faults.flatMap(({ nemesis, skipped, nodes, from, until = history.endedAt }) =>
      deadly.includes(nemesis) && skipped === undefined && until > from + detected
        ? nodes.map((backend) => ({ backend, from: from + detected, until }))
        : [],
    );
    const judged = deaths.flatMap((death) => looksAt(history, death));
    if (judged.length === 0) return abstained(name, 'not judged: no backend was dead for long enough');
    const anomalies = judged.flatMap(({ anomaly }) => anomaly ?? []);
    const text = `${judged.length} looks at a proxy while a backend was dead for more than ${Math.round(detected / 1e6)} ms`;
    if (anomalies.length === 0) return valid(name, text);
    return invalid(name, anomalies.slice(0, 20), `${text}. ${anomalies[0]?.because}`);
  },
});

type Death = Pick<Fault, 'from'> & { readonly backend: NodeId; readonly until: number };

interface Look {
  readonly at: Nanos;
  readonly sent: number;
}

/** Each time that a proxy was seen twice within a death, and had learned nothing new of any backend in between. */
function looksAt({ observations, events, faults }: History, { backend, from, until }: Death) {
  const meanwhile = faults.filter(
    (fault) => fault.skipped === undefined && fault.from <= until && (fault.until ?? until) >= from,
  );
  if (meanwhile.length > 1) return [];
  const changes = events.filter(({ kind, name: what }) => kind === 'note' && what === 'backend').map(({ at }) => at);
  const last = new Map<NodeId, Look>();
  return observations
    .filter(({ at, state }) => at >= from && at <= until && isUsual(state))
    .flatMap(({ at, node, state }): readonly { readonly anomaly?: Anomaly }[] => {
      const sent = numberField(field(state, 'sent'), backend, 0);
      const before = last.get(node);
      last.set(node, { at, sent });
      if (before === undefined || changes.some((change) => change >= before.at && change <= at)) return [];
      if (sent === before.sent) return [{}];
      const because = `${node} sent requests to ${backend}, which had been dead for long: ${sent - before.sent} in all.`;
      return [{ anomaly: { name: 'dead-backend', because, operations: [], at } }];
    });
}

/** A proxy that sees most of its backends up. */
function isUsual(state: Json): boolean {
  const [up, sent] = [field(state, 'up'), field(state, 'sent')];
  return Array.isArray(up) && sent !== null && 2 * up.length >= Object.keys(sent).length;
}
