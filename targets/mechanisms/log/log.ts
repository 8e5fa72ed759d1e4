/**
 * The durable log (M3, P3) as one node with a disk: a log for each key, and how far consumers have come. It speaks as Kafka-like
 * programs do (workload `kafka`). A record that is damaged is reported as such, and never served as if it were whole.
 */
import type { NodeFactory } from '../../../harness/core/model/node.ts';
import { readSettings, type SettingsOf } from '../../../harness/core/model/settings.ts';
import type { Json, JsonObject, VariantSettings } from '../../../harness/core/model/types.ts';
import { field, numberField } from '../parts/fields.ts';
import { type KeptValue, openKeptValue } from '../parts/kept-value.ts';
import { type Log, openLog } from './segments.ts';

/** Those from `syncBeforeAck` on are the preventions. */
export const reference = {
  /** In one segment, and in the answer to one poll of a key. */
  segmentRecords: 16,
  pollRecords: 50,
  /** So many of the newest records are always kept, and older segments go; 0: all are kept. */
  retainRecords: 0,
  /** A record is acknowledged when it is on the disk, not when it is written. */
  syncBeforeAck: true,
  /** A record is compared with its checksum before it is served. */
  checksum: true,
  /** A bad record costs itself alone, and not all that stands behind it. */
  readBehindDamage: true,
  /** An offset that may have been given is never given again. */
  keepsOffsets: true,
  /** A message that its producer sends again is answered again, and not added again. */
  knowsProducers: true,
  /** Whoever asks for messages that are no longer kept is told so. */
  saysExpired: true,
} as const satisfies VariantSettings;

export type Settings = SettingsOf<typeof reference>;
type Offsets = Readonly<Record<string, number>>;

export const logNode: NodeFactory = ({ disk, metrics }, variant) => {
  const settings = readSettings(reference, variant);
  const logs = new Map<string, Log>();
  let committed: Offsets = {};
  let commits: KeptValue | undefined;
  let opening = 0;

  const logOf = (key: string): Log => {
    const known = logs.get(key);
    if (known !== undefined) return known;
    opening++;
    const log = openLog(disk, key, settings, () => opening--);
    metrics.add('log_damaged_records_total', log.damaged);
    logs.set(key, log);
    return log;
  };

  return {
    start() {
      const kept = openKeptValue(disk, 'commits', () => {
        commits = kept;
      });
      committed = (kept.found ?? {}) as Offsets;
      for (const file of disk.list()) if (/-\d+$/.test(file)) logOf(file.slice(0, file.lastIndexOf('-')));
    },
    onMessage() {},
    onRequest(body, reply) {
      const request = body as JsonObject & { readonly type: string };
      const answer = (more: JsonObject = {}): void => reply({ type: `${request.type}_ok`, ...more });
      if (commits === undefined || opening > 0) reply({ type: 'error', code: 11, text: 'starting' });
      else if (request.type === 'send') {
        metrics.add('log_appends_total');
        const message = [field(request, 'msg'), field(request, 'producer'), numberField(request, 'number', 0)] as const;
        const log = logOf(String(request.key));
        log.append(message, (offset) => answer({ offset }));
        metrics.set('log_records', log.length());
        metrics.set('log_files', disk.list().length);
      } else if (request.type === 'poll') {
        const read = Object.entries(request.offsets as Offsets).map(([key, from]): [string, Json] => [
          key,
          logs.get(key)?.read(from) ?? [],
        ]);
        answer({ msgs: Object.fromEntries(read) });
      } else if (request.type === 'commit_offsets') {
        committed = { ...committed, ...(request.offsets as Offsets) };
        commits.save(committed, answer);
      } else answer({ offsets: committed });
    },
    inspect: () => ({ role: 'log', logs: logs.size }),
  };
};
