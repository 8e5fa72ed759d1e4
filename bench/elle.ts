/**
 * Benchmarks elle-ts against recorded times of Elle, for strict serializability and excluding parsing.
 *
 * Usage: `npm run bench -- elle`
 *
 * Elle's times were measured once, with its latest version of 2026 on JVM 17 and comparable hardware. Timings are noisy, so
 * the best of several runs is reported. On a busy machine, user CPU time is the more reliable figure.
 */
import { hasData } from '../harness/histories/formats/testing/data-set.ts';
import { inFreshProcess, type Measured, type Task } from './elle/fresh-process.ts';
import { formatMs, printTable } from './shared/table.ts';

const limits = { coldMs: 10_000, peakMb: 4096 };

interface Row {
  readonly name: string;
  readonly task: Task;
  readonly verdict: string;
  /** What Elle reports. */
  readonly anomalies: readonly string[];
  /** Elle's best warm time and its cold time in ms, if measured. */
  readonly elle?: { readonly warm: number; readonly cold: number };
}

const peers: readonly Row[] = [
  {
    name: 'ssi-100k-wide',
    task: { file: 'elle/large/ssi-100k-wide.edn.gz', runs: 12 },
    verdict: 'valid',
    anomalies: [],
    elle: { warm: 3700, cold: 4000 },
  },
  {
    name: 'si-100k-wide',
    task: { file: 'elle/large/si-100k-wide.edn.gz', runs: 12 },
    verdict: 'invalid',
    anomalies: ['G2-item', 'G2-item-realtime'],
    elle: { warm: 6900, cold: 11_100 },
  },
  {
    name: 'huge-scc (Elle: a timeout)',
    task: { file: 'elle/huge-scc.edn', runs: 12 },
    verdict: 'invalid',
    anomalies: ['G-single-item-realtime'],
  },
];

const generated: readonly Row[] = [10_000, 200_000].flatMap((transactions) =>
  (['lists', 'registers'] as const).map((kind) => ({
    name: `serial ${kind}, generated`,
    task: { generated: kind, transactions, runs: 3 },
    verdict: 'valid',
    anomalies: [],
  })),
);

if (!hasData) console.log('../shared/data is missing, so only generated histories are measured.');
const rows: string[][] = [];
for (const row of [...(hasData ? peers : []), ...generated]) {
  const measured = await inFreshProcess(row.task);
  rows.push(cells(row, measured));
  report(row, measured);
}
printTable(
  ['history', 'micro-ops', 'Elle cold', 'Elle warm', 'cold ms', 'warm ms', 'cpu ms', 'faster', 'peak MB', 'verdict'],
  rows,
);

function cells({ name, elle }: Row, measured: Measured): string[] {
  const { verdict, anomalyTypes, microOperations, coldMs, warmMs, cpuMs, peakMb } = measured;
  return [
    name,
    String(microOperations),
    elle === undefined ? '-' : String(elle.cold),
    elle === undefined ? '-' : String(elle.warm),
    formatMs(coldMs),
    formatMs(warmMs),
    formatMs(cpuMs),
    elle === undefined ? '-' : `${(elle.warm / warmMs).toFixed(1)}x`,
    peakMb.toFixed(0),
    [verdict, ...anomalyTypes].join(' '),
  ];
}

function report({ name, verdict, anomalies, elle }: Row, measured: Measured): void {
  const missed = anomalies.filter((type) => !measured.anomalyTypes.includes(type));
  const complaints = [
    measured.verdict === verdict ? '' : `${name} is ${measured.verdict}, not ${verdict}`,
    missed.length === 0 ? '' : `${name}: ${missed.join(', ')} not found`,
    elle === undefined || measured.warmMs * 5 <= elle.warm ? '' : `${name}: less than 5 times as fast as Elle`,
    measured.coldMs <= limits.coldMs ? '' : `${name}: over ${limits.coldMs} ms`,
    measured.peakMb <= limits.peakMb ? '' : `${name}: over ${limits.peakMb} MB`,
  ].filter((complaint) => complaint !== '');
  for (const complaint of complaints) console.error(complaint);
  if (measured.verdict !== verdict || missed.length > 0) process.exitCode = 1;
}
