import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { nemesesOf } from '../../harness/core/faults/fault-plan.ts';
import type { FaultPlan } from '../../harness/core/model/target.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { presets } from '../../nemeses/presets.ts';
import { nemeses } from '../../targets/catalogue.ts';
import { faultPlanText, readFaultPlan } from './fault-plan.ts';

const folder = mkdtempSync(join(tmpdir(), 'pitchpole-fault-plan-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const read = (value: unknown) => readFaultPlan(JSON.stringify(value), '--fault-plan');

function refused(text: string): string {
  try {
    readFaultPlan(text, '--fault-plan');
  } catch (error) {
    if (error instanceof HarnessError) return `${error.code}: ${error.message} ${error.hint}`;
    throw error;
  }
  return 'accepted';
}

describe('readFaultPlan', () => {
  it('reads the name of a preset, and every preset uses only known nemeses', () => {
    for (const [name, plan] of Object.entries(presets)) {
      expect(readFaultPlan(name, '--fault-plan')).toBe(plan);
      for (const nemesis of plan.flatMap(nemesesOf)) expect(Object.keys(nemeses)).toContain(nemesis);
    }
  });

  it('reads one plan or a list, with durations as text', () => {
    const kill = { nemesis: 'kill', lasts: '500ms' };
    expect(read(kill)).toEqual([{ nemesis: 'kill', lasts: 500_000_000 }]);
    expect(read([{ every: ['2s', '5s'], of: { ...kill, lasts: '10%' } }])).toEqual([
      { every: [2e9, 5e9], of: { nemesis: 'kill', lasts: { share: [0.1, 0.1] } } },
    ]);
    expect(
      read({
        mix: [
          [3, kill],
          [1, { swarm: [kill], keep: 0.2 }],
        ],
      }),
    ).toHaveLength(1);
  });

  it('reads a preset that is given as JSON', () => {
    for (const plan of Object.values(presets)) expect(read(plan)).toEqual(plan);
  });

  it('reads what faultPlanText prints', () => {
    for (const [name, plan] of Object.entries(presets)) expect(faultPlanText(plan)).toBe(name);
    const own: readonly FaultPlan[] = [{ at: 1, of: { nemesis: 'kill', first: 0, lasts: [500_000, 1e9] } }];
    expect(readFaultPlan(faultPlanText(own), '--fault-plan')).toEqual(own);
  });

  it('converts durations in options', () => {
    expect(read({ nemesis: 'slow', lasts: '1s', options: { meanMs: '0.2s' } })).toMatchObject([
      { options: { meanMs: 200 } },
    ]);
  });

  it.each<[string, (text: string) => string | Buffer]>([
    ['UTF-8', (text) => text],
    ['UTF-8 with a BOM and CRLF', (text) => `\uFEFF${text.replaceAll('\n', '\r\n')}`],
    ['UTF-16LE', (text) => Buffer.from(`\uFEFF${text}`, 'utf16le')],
    ['UTF-16BE', (text) => Buffer.from(`\uFEFF${text}`, 'utf16le').swap16()],
  ])('reads a file in %s', (_, encode) => {
    const file = join(folder, 'plan.json');
    writeFileSync(file, encode('{ "at": "1s",\n  "of": { "nemesis": "pause", "lasts": ["1s", "2s"] } }\n'));
    expect(readFaultPlan(file, '--fault-plan')).toEqual([{ at: 1e9, of: { nemesis: 'pause', lasts: [1e9, 2e9] } }]);
  });

  it.each([
    ['sever', /bad-usage: .*`sever` is neither a preset nor a readable file.*`severe`/],
    ['{"nemesis": "kill", "lasts": 500}', /`0\.lasts`: 500 has no unit/],
    ['{"every": [0, 999999], "of": {"nemesis": "kill", "lasts": "1s"}}', /`0\.every`: 999999 has no unit/],
    ['{"during": [0.5, "2s"], "of": {"nemesis": "kill", "lasts": "1s"}}', /`0\.during\.0`: 0.5 has no unit/],
    ['[{"every": "2x", "of": {"nemesis": "kill", "lasts": "1s"}}]', /`0\.every`: `"2x"` is not a time/],
    ['{"nemesis": "kill", "last": "1s"}', /`0\.lasts`/],
    ['{"sometimes": 1}', /expected one of nemesis, at, every/],
    ['{"every": "1s", "of": {"mix": [["1s", 2]]}}', /`0\.of\.mix\.0\.0`/],
    ['[{', /is not JSON/],
  ])('refuses %s and names the invalid part', (text, message) => {
    expect(refused(text)).toMatch(message);
  });
});
