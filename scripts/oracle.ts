/**
 * Records what fixed seeds do, so that a redesign can show that it changes no run and no verdict. Build first. Then `git diff` of
 * `oracle.json` shows what has changed, and the commit must explain that.
 *
 *   npx tsx scripts/oracle.ts [case ...]
 */
import { createHash } from 'node:crypto';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { brokenCases, type Case, correctCases, titleOf } from '../test/search/breaks/cases.ts';
import { createProject } from '../test/search/breaks/search.ts';
import { type Ended, root, run } from '../test/testing/program.ts';

interface Recorded {
  readonly exitCode: number | null;
  /** For each stored history: the hash of its operations and faults, and its number of operations. */
  readonly histories: readonly string[];
  readonly outcomes: readonly string[];
  readonly anomalies: readonly string[];
}

const file = join(import.meta.dirname, 'oracle.json');
const project = createProject();
const common = '-w sim -j 1 --seed 1 --histories all --reporter json --reporter html'.split(' ');

const inFolder =
  (folder: string, words: string) =>
  (flags: readonly string[]): Promise<Ended> =>
    run(['run', ...words.split(' '), ...flags], join(root, folder));

const ofServer =
  (one: Case, words: string) =>
  (flags: readonly string[]): Promise<Ended> =>
    project.run(one, ['run', 'db/generated', ...words.split(' '), ...flags]);

const broken = [
  'consensus: survives is broken (upgrade)',
  'log: trim never works',
  'keyValue: clear is broken (restart)',
];

const cases = new Map([
  ['catalogue', inFolder('.', 'lock log quorum rate-limit --seeds 1')],
  ['raft', inFolder('examples/raft', 'kv --seeds 1 --shrink-for 0')],
  ...correctCases.map((one, number) => [`${one.subject}-${number}`, ofServer(one, '--seeds 1')] as const),
  ...broken.map((title) => {
    const one = brokenCases().find((other) => titleOf(other).startsWith(title)) as Case;
    return [title, ofServer(one, '--search 1ms --shrink-for 0 --skip-coverage')] as const;
  }),
]);

const recorded: Record<string, Recorded> = JSON.parse(readFileSync(file, 'utf8'));
const named = process.argv.slice(2);
for (const [name, start] of cases) {
  if (named.length > 0 && !named.some((word) => name.includes(word))) continue;
  const folder = mkdtempSync(join(tmpdir(), 'pitchpole-oracle-'));
  const { code } = await start([...common, '--results', folder]);
  const next = { exitCode: code, ...recordOf(folder) };
  console.log(`${name}: ${JSON.stringify(next) === JSON.stringify(recorded[name]) ? 'same' : 'CHANGED'}`);
  recorded[name] = next;
  rmSync(folder, { recursive: true });
}
project.remove();
writeFileSync(file, `${JSON.stringify(recorded, null, 2)}\n`);

function recordOf(folder: string): Omit<Recorded, 'exitCode'> {
  const outcomes: string[] = [];
  const anomalies = new Set<string>();
  JSON.parse(readFileSync(join(folder, 'result.json'), 'utf8'), (key, value) => {
    if (key === 'findings') outcomes.push(...value.map(({ outcome }: { outcome: string }) => outcome));
    if (key === 'anomalies' && Array.isArray(value))
      for (const anomaly of value) anomalies.add(anomaly.name ?? anomaly);
    return value;
  });
  const histories = readdirSync(folder).filter((name) => name.endsWith('.jsonl'));
  return {
    histories: histories.map((name) => hashOf(readFileSync(join(folder, name), 'utf8'))).sort(),
    outcomes,
    anomalies: [...anomalies].sort(),
  };
}

/** Leaves out the header and all sentences, which a redesign may reword. */
function hashOf(history: string): string {
  const lines = history
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  const operations = lines.filter(({ t }) => t === 'invoke' || t === 'return');
  const faults = lines.filter(({ nemesis }) => nemesis).map(({ nemesis, nodes, from }) => [nemesis, nodes, from]);
  const hash = createHash('sha256').update(JSON.stringify([operations, faults]));
  return `${lines[0].pattern} ${hash.digest('hex').slice(0, 12)} ${operations.length}`;
}
