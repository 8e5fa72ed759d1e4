/** The setting that governs how long Consul is without a leader. */
import type { Remedy } from '#harness/databases/family';
import { priceOfHaste, remedyIf } from '../parts/family.ts';

export const adviceOnElections = (multiplier: number): Remedy[] =>
  remedyIf(multiplier > 1, {
    setting: { name: 'raft_multiplier', value: String(multiplier) },
    remedy: 'Set it to `1`, under `performance`.',
    price: priceOfHaste,
  });
