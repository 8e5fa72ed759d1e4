/**
 * Reads the Java sources of the images. This module must stay next to `index.ts`: the build bundles both into one file
 * in this folder, and paths are resolved against it.
 */
import { readFileSync } from 'node:fs';

/**
 * Returns the text of a `.java` file, starting on a new line, with its `${name}` placeholders filled in. Call it only
 * when an image recipe is needed, because every command imports all systems.
 *
 * @param path relative to this folder, such as `kafka/Worker.java`
 */
export function javaSource(path: string, values: Readonly<Record<string, string | number>> = {}): string {
  // The text is hashed into the image tag, so it must not depend on the line endings of the checkout.
  const text = readFileSync(new URL(path, import.meta.url), 'utf8').replaceAll('\r\n', '\n');
  return `\n${text.trimEnd()}`.replace(/\$\{(\w+)\}/g, (placeholder, name: string) => {
    if (values[name] === undefined) throw new Error(`No value was given for ${placeholder} in ${path}.`);
    return String(values[name]);
  });
}
