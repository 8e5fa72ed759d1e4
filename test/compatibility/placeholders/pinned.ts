/**
 * A large suite stores a passing history as a placeholder, and regenerates it from its header. These are the placeholders of
 * `pitchpole run --seed 1` of each release that wrote any, and those of each contract's scenarios since 0.9.0.
 * Never record them again: if a digest differs, a user's stored run no longer opens.
 */
import { describe, expect, it } from 'vitest';
import * as catalogue from '#controller/registry';
import type { HistoryHeader } from '#harness/core/model/types';
import type { Round } from '#harness/core/search/round';
import { defined } from '#harness/core/util/defined';
import { digestOf } from '#harness/histories/compact';
import { parseHistory } from '#harness/histories/history-file';
import { originOf, replay } from '#harness/run/replay';
import { combine } from '#targets/built-ins';
import { readRecord } from '../records.ts';
import { serviceNamed } from './services.ts';

export interface Placeholder {
  /** The built-in target, or the name in `services.ts`. */
  readonly owner: string;
  readonly hash: string;
  readonly header: HistoryHeader;
  /** A service's history is never omitted, so a replay has the rounds that it stored. A bare seed may draw others. */
  readonly rounds?: readonly Round[];
}

type Choice = (all: readonly Placeholder[]) => readonly Placeholder[];

function read(record: string): Placeholder[] {
  const stored = readRecord<(Omit<Placeholder, 'header'> & { header: string })[]>(`placeholders/${record}.json.gz`);
  return stored.map((one) => ({ ...one, header: parseHistory(`${one.header}\n`, record).history.header }));
}

const titleOf = ({ owner, header }: Placeholder): string => `${owner}: ${header.flaw}, seed ${header.seed}`;

export function regeneratesDefaultRuns(choose: Choice): void {
  describe.each(['1f1cbc9', 'df2d2cfd', '7f2163ce', 'bd3bd5ce'])('the default run of %s', (commit) => {
    for (const placeholder of choose(read(commit))) {
      it(titleOf(placeholder), async () => {
        const origin = originOf(placeholder.header, catalogue);
        const { run } = await replay({ ...origin, registries: catalogue, messages: false });
        expect(digestOf(run)).toBe(placeholder.hash);
      });
    }
  });
}

export function regeneratesContracts(choose: Choice): void {
  describe.each(['7f2163ce', 'bd3bd5ce', '5dab48c2', '902ee51c'])('the contracts of %s', (commit) => {
    for (const placeholder of choose(read(`${commit}-contracts`))) {
      it(titleOf(placeholder), async () => {
        const { owner, header, hash, rounds } = placeholder;
        const target = await serviceNamed(owner, header.variant);
        const registries = { ...combine([target]), targets: { [target.name]: target } };
        const world = defined({ createWorld: target.createWorld });
        const origin = originOf(header, registries);
        const overrides = { ...origin.overrides, ...defined({ rounds }) };
        const { run } = await replay({ ...origin, overrides, ...world, registries, messages: false });
        expect(digestOf(run)).toBe(hash);
        expect(run.anomalies).toEqual([]);
      });
    }
  });
}
