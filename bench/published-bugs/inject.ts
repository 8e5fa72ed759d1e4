/** Builds a mechanism with a bug in memory. The harness and the working tree stay as they are. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { buildRegistry, type Registry } from '../../cli/build-registry.ts';
import { bundle } from '../../harness/mutate/build.ts';
import { type Bug, editedFiles } from './bug.ts';

const entry = {
  text: "export { targets } from './index.ts';",
  folder: fileURLToPath(new URL('../../targets', import.meta.url)),
};

/**
 * @param folder receives the bundle
 * @throws if the bug no longer applies or does not compile
 */
export async function withBug(mechanism: string, bug: Bug, folder: string): Promise<Registry> {
  const texts = editedFiles(mechanism, bug);
  const { code, files } = await bundle({ entry, texts });
  const unused = [...texts.keys()].find((path) => !files.includes(path));
  if (unused !== undefined) throw new Error(`The bug no longer applies: nothing imports ${unused}.`);
  const file = join(folder, 'targets.mjs');
  writeFileSync(file, code);
  const { targets } = (await import(pathToFileURL(file).href)) as Pick<Registry, 'targets'>;
  return buildRegistry({}, targets);
}
