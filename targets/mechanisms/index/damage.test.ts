import { expect, test } from 'vitest';
import type { Json } from '../../../harness/core/model/types.ts';
import { createRandom } from '../../../harness/core/util/random.ts';
import { field } from '../parts/fields.ts';
import { solitary } from '../parts/solitary.fixture.ts';
import { indexedTableNode } from './indexed-table.ts';

type Files = Map<string, Uint8Array>;

function opened(files: Files) {
  const { environment, sync } = solitary({ nodes: ['n1'], files, overwrites: true });
  const node = indexedTableNode(environment, { checkpointEvery: 25 });
  sync();
  const ask = (action: string, key: string, input: Json): Json => {
    let answer: Json = null;
    node.onRequest({ action, key, input }, (body) => {
      answer = body;
    });
    sync();
    return answer;
  };
  return { ask, all: () => ask('find', '', [0, 99_999]) };
}

const random = createRandom(3);

/** A table after many changes, as it lies on the disk, and what it holds. */
function written(): { readonly files: Files; readonly truth: Json } {
  const files: Files = new Map();
  const { ask, all } = opened(files);
  for (let number = 1; number < 60; number++) ask('write', `k${random.int(0, 30)}`, number % 7 === 0 ? null : number);
  ask('write', 'k0', 77);
  return { files, truth: all() };
}

function damaged(files: Files, hits: readonly (readonly [file: string, byte: number])[]): Files {
  const copy: Files = new Map([...files].map(([name, content]) => [name, content.slice()]));
  for (const [file, at] of hits) {
    const bytes = copy.get(file) as Uint8Array;
    bytes[at] = (bytes[at] as number) ^ (1 << random.int(0, 7));
  }
  return copy;
}

test('one flipped bit, wherever it is, costs nothing', () => {
  const { files, truth } = written();
  expect((field(truth, 'value') as readonly Json[]).length).toBeGreaterThan(20);
  for (const [file, bytes] of files)
    for (let at = random.int(0, 10); at < bytes.length; at += random.int(20, 60))
      expect(opened(damaged(files, [[file, at]])).all(), `byte ${at} of ${file}`).toEqual(truth);
});

test('what is damaged in all of its places is said', () => {
  const { files } = written();
  const both = ['pages', ...files.keys()].flatMap((file) =>
    Array.from({ length: Math.floor((files.get(file)?.length ?? 0) / 64) }, (_, part) => [file, 64 * part] as const),
  );
  expect(field(opened(damaged(files, both)).all(), 'error')).toContain('damaged');
});
