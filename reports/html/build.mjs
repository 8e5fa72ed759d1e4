/**
 * Bundles the report's app into `dist/reports/html`, after the library has been built: `node reports/html/build.mjs`.
 * Fails if the script exceeds its size limit, because every page includes it.
 */
import { writeAssets } from '../../dist/reports/html/assets.js';

const limit = 136 * 1024;
const { script, style } = writeAssets(
  new URL('./app/', import.meta.url),
  new URL('../../dist/reports/html/', import.meta.url),
);
if (script.length > limit) {
  process.stderr.write(`The report's script has ${script.length} bytes, more than the ${limit} allowed.\n`);
  process.exitCode = 1;
}
process.stdout.write(`report app: ${script.length} bytes of script, ${style.length} bytes of style\n`);
