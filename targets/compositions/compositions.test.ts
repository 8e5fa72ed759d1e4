import { existsSync, readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { specification } from '../../test/testing/shared.ts';
import { measureClaims } from '../mechanisms/testing/claims.ts';
import { provePatterns } from '../mechanisms/testing/prove-patterns.ts';
import { asCorrected, levelsAsWritten, template as second } from './cached-service/template.ts';
import { compositions } from './index.ts';
import { amountOf, settingsOfTemplate } from './parts/template.ts';
import { asWritten, template as first } from './replicated-partition/template.ts';

for (const target of Object.values(compositions)) provePatterns(target, [1, 2]);

test('the cascade follows the diagram, except for the two transitions that need a leader before the heal', async () => {
  const measured = Object.entries(await measureClaims(compositions.cascade, 'no-prevention', 'buggy'));
  const others = measured.filter(([, found]) => found?.holds !== true).map(([id, found]) => [id, found?.holds]);
  expect(others).toEqual([
    ['cascade/recovery-new-leader', false],
    ['cascade/recovery-network-last', false],
  ]);
});

describe('templates', () => {
  test.skipIf(!existsSync(specification))('have the keys and values of the specification (needs ../shared)', () => {
    const text = readFileSync(specification, 'utf8');
    const specified = [...text.matchAll(/^### Template \d.*\n```yaml\n([^`]*)/gm)].map(([, yaml = '']) => {
      const { components } = parse(yaml.replace(/- (l\d: .*)/g, '- {$1}')) as {
        components: readonly { mechanism: string; config: unknown }[];
      };
      return Object.fromEntries(components.map(({ mechanism, config }) => [mechanism, config]));
    });
    expect([first, second]).toEqual(specified);
    expect(text.match(/- l\d: .*/g)).toEqual(levelsAsWritten);
  });

  test('map to the expected settings', () => {
    expect(asWritten).toMatchObject({ slots: 16, replicas: 3, mode: 'async', electionTimeoutMs: 150, heartbeatMs: 50 });
    expect(asCorrected).toMatchObject({
      browserMs: 60_000,
      edgeMs: 300_000,
      ttlMs: 3_600_000,
      failureRateThreshold: 0.5,
      rate: 1000,
    });
  });

  test('are rejected if they have an unknown key or value', () => {
    expect(() => settingsOfTemplate(first, {})).toThrow('Partitioning has no setting `partitions`.');
    expect(() => amountOf('resetMs')('3 weeks')).toThrow('is not a valid amount');
  });
});
