/** The settings of the reference; those from `outbox` on are the preventions. */
import { readSettings, type SettingsOf } from '../../../harness/core/model/settings.ts';
import type { JsonObject, VariantSettings } from '../../../harness/core/model/types.ts';

export const reference = {
  /** What is not acknowledged is sent again after so long. */
  againMs: 80,
  /** What an event costs its consumer. */
  handleMs: 2,
  /** One event in so many cannot be handled. */
  poisonEvery: 97,
  /** An event is on the producer's disk with the change that it tells of, and stays there until the broker has it. */
  outbox: true,
  /** A consumer acknowledges what it has done, not what it has got. */
  handlesBeforeAck: true,
  /** A consumer knows what it has done already. */
  knowsHandled: true,
  /** Of one key the next event is delivered when the one before is done. */
  keepsOrder: true,
  /** An event that cannot be handled is put aside, and holds up no others. */
  deadLetters: true,
  /** A consumer that has lost its state is given the log from its beginning. */
  replays: true,
} as const satisfies VariantSettings;

export type Settings = SettingsOf<typeof reference>;
export const settingsOf = (variant: JsonObject): Settings => readSettings(reference, variant);
