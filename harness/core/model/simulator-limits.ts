/** The worst that the simulator does by default without a fault. Checkers of exact timing derive their slack from these. */
import type { Nanos } from './types.ts';

export const maxMessageDelay: Nanos = 80_000_000;
export const maxSyncTime: Nanos = 60_000_000;
export const maxClockOffset: Nanos = 2_000_000;
export const maxClockDriftPpm = 50;
