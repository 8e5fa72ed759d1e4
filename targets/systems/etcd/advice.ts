/** The setting that governs what etcd loses. */
import type { Remedy } from '#harness/databases/family';
import { priceOfSync, remedyIf } from '../parts/family.ts';

/** @param value that of `unsafe-no-fsync` */
export const adviceOnSync = (value = 'false'): Remedy[] =>
  remedyIf(/^(true|t|1)$/i.test(value), {
    setting: { name: 'unsafe-no-fsync', value: 'true' },
    remedy: 'Remove it.',
    price: priceOfSync,
  });
