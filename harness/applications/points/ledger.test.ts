import { expect, test } from 'vitest';
import { passedPointsOf } from '../../core/nights/passed.ts';
import { Ledger } from './ledger.ts';

test('a point with a suspicion from a new stack does not count as passed in the comparison of nights', () => {
  const pointOf = (id: string) => ({ id, action: 'shop.buy', call: 'INSERT', fault: 'race', window: id });
  const [suspected, clean] = [pointOf('suspected'), pointOf('clean')];
  const passed = { holds: true, outcome: 'PASS' } as const;
  const ledger = new Ledger({ isOwn: () => true, status() {} }, undefined, false);
  ledger.choose({ all: [suspected, clean], ordered: [suspected, clean] });
  ledger.emit({ type: 'tried', point: suspected, tried: { ...passed, suspicion: 'Two rows.' }, duration: 0 });
  ledger.emit({ type: 'tried', point: clean, tried: passed, duration: 0 });
  ledger.emit({ type: 'closed', operations: 0, account: { concerns: [], account: [], notes: [], details: {} } });

  expect(ledger.sweep()).toMatchObject({ partial: true, notes: ['Suspicion: Two rows. Point suspected'] });
  expect(passedPointsOf(ledger.sweep())).toEqual(['clean']);
});
