/**
 * Runs the example nodes of the process world repeatedly, in both languages and under every workload. The fixed variant must
 * pass and the buggy variant must fail, within 30 s per run. Exits with code 1 otherwise.
 *
 * Usage: `npx tsx bench/process.ts [runs] [concurrency] [workload,…]`
 *
 * Each repetition uses another seed, and the nodes are real processes, so no two runs are the same.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import Table from 'cli-table3';
import { formatDuration } from '../harness/core/measure/format.ts';
import { seconds } from '../harness/core/model/define.ts';
import { flawOf } from '../harness/core/model/target.ts';
import { createProcessWorld } from '../harness/process/world.ts';
import { runOnce } from '../harness/run/run.ts';
import { scenarioOf } from '../harness/run/run-config.ts';
import { nemeses } from '../targets/catalogue.ts';
import { ownProgram, programWorkloads, setupMessagesOf } from '../targets/programs/program.ts';
import { workloads } from '../workloads/index.ts';

const [runs = 20, concurrency = 1] = process.argv.slice(2, 4).map(Number);
const chosen = process.argv[4]?.split(',') ?? programWorkloads;
const examples = fileURLToPath(new URL('../examples/process/', import.meta.url));
const languages = {
  Python: ['python3', `${examples}node.py`],
  JavaScript: [process.execPath, `${examples}node.mjs`],
} as const;

interface Row {
  readonly workload: string;
  readonly language: keyof typeof languages;
  readonly variantName: 'fixed' | 'flawed';
  asExpected: number;
  tried: number;
  slowestMs: number;
  operations: number;
  readonly found: Set<string>;
}

const rows = chosen.flatMap((workload) =>
  (Object.keys(languages) as (keyof typeof languages)[]).flatMap((language) =>
    (['fixed', 'flawed'] as const).map(
      (variantName): Row => ({
        workload,
        language,
        variantName,
        asExpected: 0,
        tried: 0,
        slowestMs: 0,
        operations: 0,
        found: new Set(),
      }),
    ),
  ),
);
const folder = mkdtempSync(join(tmpdir(), 'pitchpole-bench-'));
const queue = Array.from({ length: runs }, (_, seed) => rows.map((row) => ({ row, seed }))).flat();
const pull = async (): Promise<void> => {
  for (let job = queue.shift(); job !== undefined; job = queue.shift()) await once(job.row, job.seed);
};
await Promise.all(Array.from({ length: concurrency }, pull));
rmSync(folder, { recursive: true, force: true });

const table = new Table({
  head: ['workload', 'language', 'variant', 'result', 'operations', 'slowest', 'anomalies'],
});
for (const row of rows) {
  const { workload, language, variantName, asExpected, tried, operations, slowestMs, found } = row;
  const verdict = `${asExpected} of ${tried} ${variantName === 'fixed' ? 'passed' : 'failed as expected'}`;
  const slowest = formatDuration(slowestMs * 1e6);
  table.push([workload, language, variantName, verdict, operations, slowest, [...found].join(', ')]);
}
console.log(table.toString());
if (rows.some(({ asExpected, tried, slowestMs }) => asExpected < tried || slowestMs > 30_000)) process.exitCode = 1;

async function once(row: Row, seed: number): Promise<void> {
  const { workload, language, variantName } = row;
  const [program, file] = languages[language];
  const { target, pattern, control } = ownProgram(`${language} example`, workload);
  const flaw = flawOf(control);
  const began = performance.now();
  const { valid, anomalies, operations, doubts, verdicts } = await runOnce({
    target,
    pattern,
    flaw,
    variant: variantName,
    seed,
    world: 'process',
    settings: {},
    registries: { workloads, nemeses },
    scenario: scenarioOf(flaw, 'process', { duration: seconds(3), nemesis: 'partition' }),
    createWorld: (options) =>
      createProcessWorld({
        ...options,
        command: [program, file, workload, ...(variantName === 'flawed' ? ['flawed'] : [])],
        logs: join(folder, `${workload}-${language}-${variantName}-${seed}`),
        setupMessages: (_node, nodes) => setupMessagesOf(workload, nodes),
      }),
  });
  row.tried++;
  row.operations += operations;
  row.slowestMs = Math.max(row.slowestMs, performance.now() - began);
  for (const anomaly of anomalies) row.found.add(anomaly);
  if (valid === (variantName === 'fixed' ? 'valid' : 'invalid')) row.asExpected++;
  else {
    const why = doubts[0] ?? verdicts.find((verdict) => verdict.valid === valid)?.summary;
    console.log(`${workload}, ${language}, ${variantName}, seed ${seed}: ${valid}: ${why}`);
  }
}
