/**
 * Measures a mark with a drain, and a rewind, against the size of a table and the number of changed rows. Each median is also given
 * as a ratio to the store's first line. Needs Docker.
 *
 *   npm run bench -- rewind [postgres mariadb mysql mongodb redis] [--repeats 15]
 */
import { parseArgs } from 'node:util';
import { observe } from '../harness/applications/changes/observer.ts';
import { type Store, storesIn } from '../harness/service/stores/find.ts';
import { models } from '../test/applications/rewinding/models.ts';
import { servers, startStack } from '../test/applications/rewinding/stack.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { repeats: { type: 'string', default: '15' } },
});
const cases = [
  { rows: 1000, changed: 1 },
  { rows: 10_000, changed: 1 },
  { rows: 10_000, changed: 100 },
  { rows: 10_000, changed: 1000 },
];

for (const name of positionals.length > 0 ? positionals : ['postgres', 'mariadb', 'mongodb', 'redis']) {
  if (!Object.hasOwn(servers, name))
    throw new Error(`There is no store \`${name}\`. Choose from: ${Object.keys(servers).join(', ')}.`);
  const stack = await startStack({ db: await servers[name as keyof typeof servers]() });
  const connection = stack.connect();
  const observer = await observe(connection, (row) => row, stack.sleep);
  const [store] = storesIn(connection.stack?.containers ?? new Map()) as [Store];
  const model = models[store.kind](store, connection.address('db', store.port));
  try {
    await model.create();
    const empty = await observer.mark();
    let first: readonly number[] | undefined;
    for (const { rows, changed } of cases) {
      await observer.rewind(empty, { counters: 'marked' });
      await model.add(keysOf('old', rows));
      const mark = await observer.mark();
      await observer.drain();
      const [marks, rewinds]: [number[], number[]] = [[], []];
      for (let count = 0; count < Number(values.repeats); count++) {
        await model.add(keysOf('new', changed));
        marks.push(await timed(() => observer.drain().then(observer.mark)));
        rewinds.push(await timed(() => observer.rewind(mark, { counters: 'marked' })));
        if ((await model.get('new0')) !== undefined) throw new Error(`${name} was not rewound`);
      }
      const medians = [marks, rewinds].map((times) => times.sort((a, b) => a - b)[times.length >> 1] ?? 0);
      first ??= medians;
      const [marking, rewinding] = medians.map(
        (ms, index) => `${ms.toFixed(1)} ms (${(ms / (first?.[index] ?? ms)).toFixed(1)}x)`,
      );
      console.log(`${name}, ${changed} of ${rows} rows: drain and mark ${marking}, rewind ${rewinding}`);
    }
  } finally {
    observer.close();
    await model.close();
    await stack.close();
  }
}

function keysOf(prefix: string, length: number): readonly string[] {
  return Array.from({ length }, (_, index) => `${prefix}${index}`);
}

async function timed(action: () => Promise<unknown>): Promise<number> {
  const began = performance.now();
  await action();
  return performance.now() - began;
}
