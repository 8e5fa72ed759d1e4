/** Builds a mechanism with a bug in memory. The harness and the working tree stay as they are. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { buildRegistry, type Registry } from '../../controller/build-registry.ts';
import { bundle } from '../../targets/mutate/build.ts';
import { type Bug, editedFiles } from './bug.ts';

/**
 * @param folder receives the bundle
 * @throws if the bug no longer applies or does not compile
 */
export async function withBug(mechanism: string, bug: Bug, folder: string): Promise<Registry> {
  const texts = editedFiles(mechanism, bug);
  const entry = {
    text: "export * from './patterns.ts';",
    folder: fileURLToPath(new URL(`../../targets/mechanisms/${mechanism}`, import.meta.url)),
  };
  const { code, files } = await bundle({ entry, texts });
  const unused = [...texts.keys()].find((path) => !files.includes(path));
  if (unused !== undefined) throw new Error(`The bug no longer applies: nothing imports ${unused}.`);
  const file = join(folder, 'targets.mjs');
  writeFileSync(file, code);
  const exports = (await import(pathToFileURL(file).href)) as Registry['targets'];
  const target = Object.values(exports).find(({ name }) => name === mechanism);
  if (target === undefined) throw new Error(`${mechanism}/patterns.ts does not export the target.`);
  return buildRegistry({}, { [mechanism]: target });
}
