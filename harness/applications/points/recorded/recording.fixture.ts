import type { Call, Json } from '#harness/core/model/types';
import type { Mark } from '../../changes/rewind.ts';
import type { Exchange } from '../../record/capture/exchange.ts';
import type { Captured, Recorded } from './model.ts';
import { recordingOf } from './roles.ts';

interface Parts extends Partial<Exchange> {
  readonly sends?: Json;
  readonly gets?: Json;
  /** Labels such as `INSERT orders`. */
  readonly calls?: readonly string[];
  /** By table. */
  readonly inserts?: Readonly<Record<string, Json>>;
}

/** @param line such as `POST /orders` */
export function captured(line: string, { sends, gets, calls = [], inserts = {}, ...parts }: Parts = {}): Captured {
  const [method = '', path = ''] = line.split(' ');
  const texts = { body: JSON.stringify(sends) ?? '', response: JSON.stringify(gets) ?? '' };
  const labels = [...calls, ...Object.keys(inserts).map((table) => `INSERT ${table}`)];
  return {
    exchange: { method, path, headers: {}, status: 200, responseHeaders: {}, ...texts, ...parts },
    mark: {} as Mark,
    calls: labels.map(
      (label, sentAt) => ({ from: 'app', to: 'db', protocol: 'postgres', label, request: label, sentAt }) as Call,
    ),
    changes: Object.entries(inserts).map(([table, row]) => ({ table, row, isNew: true })),
    seeded: [],
    answeredAt: labels.length,
  };
}

export const recording = (requests: readonly Captured[]): readonly Recorded[] => recordingOf({ requests, between: [] });

/** The requests of one test, which works on its own cart. */
export const cartTest = (id: number): readonly Captured[] => [
  captured('POST /carts', { gets: { id }, inserts: { carts: { id } } }),
  captured(`POST /carts/${id}/items`, {
    sends: { sku: 'tea' },
    calls: ['SELECT carts'],
    inserts: { items: { cart: id } },
  }),
  captured(`POST /carts/${id}/pay`, { calls: ['SELECT items'], inserts: { payments: { cart: id } } }),
  captured(`GET /carts/${id}`, { calls: ['SELECT carts', 'SELECT items', 'SELECT payments'] }),
];
