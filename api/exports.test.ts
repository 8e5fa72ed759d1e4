/** The public API changes only on purpose. After a deliberate change, update `exports.txt` with `npx vitest run api --update`. */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { describe, expect, it } from 'vitest';
import { entryPoints } from '../harness/core/util/entry-points.ts';

interface Export {
  readonly name: string;
  readonly isType: boolean;
  readonly isDocumented: boolean;
}

const docComment = String.raw`(/\*\*(?:(?!\*/)[^])*\*/\s*(?://.*\n)?)?`;
const declaration = new RegExp(
  String.raw`${docComment}^export (?:async )?(const|function|class|interface|type|\* as) (\w+)`,
  'gm',
);
const specifier = new RegExp(String.raw`${docComment}(type )?(\w+)(?: as (\w+))?`, 'g');

/** Reads the exports of a source file. A re-export inherits the doc comment of its declaration. */
function exportsOf(file: URL): Export[] {
  const text = readFileSync(file, 'utf8');
  const declared = [...text.matchAll(declaration)].map(([, doc = '', keyword, name = '']) => ({
    name,
    isType: keyword === 'interface' || keyword === 'type',
    isDocumented: doc !== '',
  }));
  const listed = [...text.matchAll(/^export (type )?\{([^}]*)\}(?: from '(\..+)')?/gm)].flatMap(
    ([, allTypes, list = '', from]) => {
      const sources = from === undefined ? [] : exportsOf(new URL(from, file));
      return [...list.matchAll(specifier)].map(([, doc = '', type, local = '', name = local]) => {
        const source = sources.find((candidate) => candidate.name === local);
        return {
          name,
          isType: (allTypes ?? type) !== undefined,
          isDocumented: doc !== '' || source?.isDocumented === true,
        };
      });
    },
  );
  // Of several overloads, the first has the doc comment.
  return [...declared, ...listed].filter(
    ({ name }, index, all) => all.findIndex((other) => other.name === name) === index,
  );
}

it('exports exactly the names in exports.txt', async () => {
  const lines = Object.entries(entryPoints).flatMap(([module, file]) =>
    exportsOf(file)
      .map(({ name, isType }) => `${module} ${isType ? 'type' : 'value'} ${name}\n`)
      .sort(),
  );
  await expect(lines.join('')).toMatchFileSnapshot('exports.txt');
});

it('package.json has every entry point', () => {
  const { exports } = JSON.parse(readFileSync(new URL('../package.json', import.meta.url), 'utf8')) as {
    exports: object;
  };
  expect(Object.keys(exports).map((path) => path.replace('.', 'pitchpole'))).toEqual(
    expect.arrayContaining(Object.keys(entryPoints)),
  );
});

describe.each(Object.entries(entryPoints))('%s', (_, file) => {
  it('has no wildcard exports', () => {
    expect(readFileSync(file, 'utf8')).not.toMatch(/^export (type )?\* from/m);
  });

  it('has a doc comment for every export', () => {
    expect(exportsOf(file).flatMap(({ name, isDocumented }) => (isDocumented ? [] : [name]))).toEqual([]);
  });

  it('exports the listed values at run time', async () => {
    const values = exportsOf(file).flatMap(({ name, isType }) => (isType ? [] : [name]));
    expect(Object.keys(await import(fileURLToPath(file))).sort()).toEqual(values.sort());
  });
});

it('no entry point imports the catalogue of targets', async () => {
  const { metafile } = await build({
    entryPoints: Object.values(entryPoints).map((file) => fileURLToPath(file)),
    absWorkingDir: fileURLToPath(new URL('..', import.meta.url)),
    external: ['../controller/in-test.ts'],
    packages: 'external',
    platform: 'node',
    format: 'esm',
    outdir: 'unused',
    bundle: true,
    metafile: true,
    write: false,
  });
  const files = Object.keys(metafile.inputs);
  expect(files).toContain('targets/extensions.ts');
  expect(files.filter((file) => /^(cli\/|targets\/(catalogue\.ts|index|libraries|\w+\/index\.ts))/.test(file))).toEqual(
    [],
  );
});
