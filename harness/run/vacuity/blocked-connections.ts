/** Names the connections that were not let out of the run. They may explain a failure, or be harmless, like telemetry. */
import { blockedConnectionNote } from '../../core/model/stack/allowed-address.ts';
import type { History } from '../../core/model/types.ts';
import { measured, valid as passed, type Verdict } from '../../core/model/verdict.ts';

export function withBlockedConnections(verdicts: readonly Verdict[], { events }: History): readonly Verdict[] {
  const connections = events
    .filter(({ kind, name }) => kind === 'note' && name === blockedConnectionNote)
    .map(({ node, data }) => `${data} (from ${node})`);
  if (connections.length === 0 || verdicts.every(({ abstained }) => abstained)) return verdicts;
  const summary = `Blocked the connections to ${connections.sort().join(', ')}. Add to the run what the service needs, or name it with \`--allow-address\`.`;
  return [...verdicts, measured(passed('blocked-connections', summary))];
}
