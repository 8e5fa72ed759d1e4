/** The table of what each fault has cost, as every reporter shows it. */

import { percentileIn } from '../../harness/core/costs/histogram.ts';
import { labelOfCause } from '../../harness/core/costs/labels.ts';
import {
  addCosts,
  type Costs,
  type FaultCost,
  type Service,
  type Tally,
  type Worst,
} from '../../harness/core/costs/model.ts';
import { formatCount, formatDuration } from '../../harness/core/measure/format.ts';
import type { Nanos, WorldKind } from '../../harness/core/model/types.ts';
import { groupsOf } from '../../harness/core/util/groups.ts';
import type { Finding } from '../../targets/catalogue/results.ts';

export interface CostRow {
  readonly label: string;
  /** One for each of `costHeads` after the first. */
  readonly cells: readonly Cell[];
}

export interface Cell {
  readonly text: string;
  /** How much longer a longest outage may have been, such as `+0.2 s`. */
  readonly margin?: string;
  /** The run that had it, if it is more than nothing. */
  readonly worst?: Worst;
  readonly isLoss?: boolean;
}

export const costHeads = [
  'fault',
  'times',
  'lost writes',
  'stale reads',
  'no writes, longest',
  'median',
  'no reads, longest',
  'median',
  'write p99',
  'read p99',
] as const;

const notMeasured: Cell = { text: '–' };

/** The worst first. The last is the time without faults. */
export function costRows({ rows, leaderName }: Costs): CostRow[] {
  const severityOf = ({ cause, lostWrites, writes, reads, staleReads }: FaultCost): number[] => [
    Number(cause.kind !== 'none'),
    lostWrites.total,
    // A single fault says more than an overlap.
    Number(cause.kind !== 'overlap'),
    writes.longest?.value ?? -1,
    reads.longest?.value ?? -1,
    staleReads.total,
  ];
  return orderBy(rows, severityOf).map((row) => ({
    label: labelOfCause(row.cause, leaderName),
    cells: [
      { text: row.times === 0 ? '' : formatCount(row.times) },
      { ...countCell(row.lostWrites), isLoss: row.lostWrites.total > 0 },
      countCell(row.staleReads),
      ...outageCells(row.writes, row.times),
      ...outageCells(row.reads, row.times),
      latencyCell(row.writes),
      latencyCell(row.reads),
    ],
  }));
}

function orderBy(rows: readonly FaultCost[], keysOf: (row: FaultCost) => number[]): FaultCost[] {
  return rows.toSorted((a, b) => {
    const others = keysOf(a);
    return keysOf(b).reduce((order, key, position) => order || key - (others[position] ?? 0), 0);
  });
}

const countCell = ({ total, worst }: Tally): Cell => ({ text: formatCount(total), ...(worst && { worst }) });

function outageCells({ longest, outages }: Service, times: number): Cell[] {
  if (longest === undefined) return times === 0 ? [{ text: '' }, { text: '' }] : [notMeasured, notMeasured];
  const { value, margin } = longest;
  if (value === 0) return [{ text: `< ${timeText(roundedUp(margin ?? 0))}` }, { text: '' }];
  const median = percentileIn(outages, 0.5);
  const isOnlyTime = times === 1;
  return [
    {
      text: `${margin === undefined ? '≥ ' : ''}${timeText(value)}`,
      ...(margin !== undefined && margin > 0 && { margin: `+${timeText(roundedUp(margin))}` }),
      worst: longest,
    },
    median === undefined ? notMeasured : { text: timeText(isOnlyTime ? value : Math.min(value, median)) },
  ];
}

function latencyCell({ latencies }: Service): Cell {
  const p99 = percentileIn(latencies, 0.99);
  return p99 === undefined ? notMeasured : { text: formatDuration(Number(p99.toPrecision(2))) };
}

/** It is an upper limit. */
const roundedUp = (margin: Nanos): Nanos => Math.ceil(margin / 100e6) * 100e6;

const timeText = (time: Nanos): string => (time === 0 ? '0 s' : formatDuration(Number(time.toPrecision(3))));

/** Says how to read the times. */
export const costLegend = (world: WorldKind): string =>
  [
    `Times are ${world === 'sim' ? 'simulated' : 'real'}.`,
    'More writes may have been lost: one that was overwritten before a read goes unnoticed.',
    '+: an outage may have been this much longer, because no request was sent then.',
    '<: none was seen, and a shorter one could hide between two requests.',
    '≥: it outlasted its run. –: too few requests to tell. Medians and latencies are rounded by up to 5%.',
  ].join(' ');

export interface ServiceCosts {
  readonly target: string;
  readonly world: WorldKind;
  readonly costs: Costs;
}

/** The sum of all tests of each service. */
export const costsOfServices = (findings: readonly Finding[]): ServiceCosts[] =>
  groupsOf(findings, ({ target, world }) => `${target} ${world}`).flatMap((same) => {
    const costs = addCosts(same.flatMap(({ tests }) => tests.map((result) => result.costs)));
    return costs === undefined ? [] : { target: same[0].target, world: same[0].world, costs };
  });
