/** The settings of the reference; those from `savesOffsetWithState` on are the preventions. */
import { readSettings, type SettingsOf } from '../../../harness/core/model/settings.ts';
import type { JsonObject, VariantSettings } from '../../../harness/core/model/types.ts';

export const reference = {
  /** The length of a window in event time, and how often one begins: tumbling windows where both are equal, else sliding. */
  windowMs: 500,
  slideMs: 500,
  /** In place of those: session windows, which end where no event happens for so long. */
  sessionGapMs: 0,
  /** How far events may come out of order before their window is given out. */
  latenessMs: 200,
  /** A source has so many events between two barriers at most, and there is a checkpoint after so many barriers. */
  fetch: 20,
  checkpointEvery: 10,
  /** A checkpoint holds the windows, and the offset up to which they have counted. */
  savesOffsetWithState: true,
  savesWindows: true,
  /** It is taken when its barrier has come from all sources. */
  alignsBarriers: true,
  /** It also holds which windows are still to be given out. */
  savesTimers: true,
  /** A window that is given out again takes the place of the earlier one. */
  replacesResults: true,
  /** An event that comes after its window was given out corrects it. */
  correctsForLateEvents: true,
} as const satisfies VariantSettings;

export type Settings = SettingsOf<typeof reference>;
export const settingsOf = (variant: JsonObject): Settings => readSettings(reference, variant);
