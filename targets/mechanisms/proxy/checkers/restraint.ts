/**
 * A proxy adds little to the load: it tries again only what has failed, once, elsewhere and within its budget, and where it sheds, no
 * backend and no queue has more than it may.
 */

import { breaches, type Case } from '../../../../checkers/lib/breaches.ts';
import type { History, NodeId, Observation } from '../../../../harness/core/model/types.ts';
import type { Checker } from '../../../../harness/core/model/verdict.ts';
import { field, numberField } from '../../parts/fields.ts';
import { type Noted, notesOf, settingsHoldUntil } from '../../parts/notes.ts';
import { mostRetries, mostWaiting, retryShare } from '../proxy.ts';
import { settingsOf } from '../settings.ts';

type Retry = { readonly from: NodeId; readonly to: NodeId; readonly outcome: string; readonly attempt: number };

export const restraint = (): Checker =>
  breaches({
    ...{ name: 'restraint', anomaly: 'added-load', what: 'retries and looks at a proxy' },
    cases(history) {
      const retries = notesOf<Retry>(history, 'retry').map((one) => ({ at: one.at, breach: breachOf(one) }));
      return [...retries, ...looks(history)];
    },
  });

function breachOf({ node, from, to, outcome, attempt }: Noted<Retry>): string | undefined {
  if (outcome === 'ok') return `${node} tried a request again that ${from} had served.`;
  if (attempt !== 1) return `${node} tried a request more than twice.`;
  return from === to ? `${node} tried a request again at ${from}, where it had just failed.` : undefined;
}

function looks(history: History): readonly Case[] {
  const { sheds, mostRequests } = settingsOf(history.header.variant);
  const until = settingsHoldUntil(history);
  const breachAt = ({ node, state, metrics }: Observation): string | undefined => {
    const {
      proxy_requests_total: requests = 0,
      proxy_retries_total: retries = 0,
      proxy_queue_length: waiting = 0,
    } = metrics;
    const fullest = numberField(state, 'fullest', 0);
    if (retries > Math.ceil(mostRetries + retryShare * requests))
      return `${node} made ${retries} retries for ${requests} requests, which is beyond its budget.`;
    if (!sheds) return undefined;
    if (waiting > mostWaiting) return `${waiting} requests waited at ${node}, and ${mostWaiting} may.`;
    return fullest > mostRequests
      ? `${node} gave one backend ${fullest} requests at a time, and ${mostRequests} are allowed.`
      : undefined;
  };
  return history.observations
    .filter(({ at, state }) => at < until && field(state, 'role') === 'proxy')
    .map((look) => ({ at: look.at, breach: breachAt(look) }));
}
