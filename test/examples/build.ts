/** Builds the examples' images without a registry or Docker Compose: `npx tsx test/examples/build.ts [raft] [shop] [payouts]`. */
import { buildExample, examples } from './images.ts';

const names = process.argv.length > 2 ? process.argv.slice(2) : examples;
for (const name of names) {
  const example = examples.find((known) => known === name);
  if (example === undefined) throw new Error(`There is no example "${name}". Use one of ${examples.join(', ')}.`);
  await buildExample(example, console.log);
}
