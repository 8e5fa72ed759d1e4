/** Describes the nodes during an outage. Their states often tell its cause, which the failed requests do not. */

import type { History } from '../harness/core/model/types.ts';
import type { Anomaly } from '../harness/core/model/verdict.ts';
import { seenAt } from '../harness/core/search/lead-up.ts';
import { nodeLines } from '../harness/core/search/reproduction.ts';
import { isOutage } from '../harness/core/test/anomalies.ts';
import { visible } from './text.ts';

/** Lists each node's state during an outage, below a title. Empty for other anomalies, and if its steps have the states already. */
export function outageLines(history: History | undefined, anomaly: Anomaly | undefined): string[] {
  if (history === undefined || anomaly === undefined) return [];
  if (!isOutage(anomaly.name) || anomaly.reproduction !== undefined) return [];
  return nodeLines(history, seenAt(history, anomaly), []).map(visible);
}
