import { expect, it, vi } from 'vitest';
import { vitess } from '../../targets/systems/vitess/patterns.ts';
import { underFlags } from './contracts.ts';
import { resolveSettings } from './options.ts';
import { refuseInapplicable, testSubject } from './refuse.ts';

const all = vitess.patterns.map((pattern) => ({ target: vitess, pattern }));
const withRate = resolveSettings({ rate: '5' }, {}, {});

it('leaves out the built-in patterns that cannot honour a flag, and says so', () => {
  const log = vi.fn();
  expect(underFlags(all, ['vitess'], resolveSettings({}, {}, {}), log)).toEqual(all);
  expect(underFlags(all, ['vitess'], withRate, log).map(({ pattern }) => pattern.id)).toEqual(['vitess/consistency']);
  expect(log.mock.calls).toEqual([[expect.stringMatching(/--rate.*vitess\/reshard/)]]);
});

it('refuses the flag if such a pattern is named', () => {
  const chosen = underFlags(all, ['vitess', 'vitess/reshard'], withRate, () => {});
  const tests = chosen.map((selected) => testSubject(selected, 'docker'));
  expect(() => refuseInapplicable(tests, withRate)).toThrow('--rate does not apply to `vitess/reshard`');
});
