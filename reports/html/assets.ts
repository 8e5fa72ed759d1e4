/**
 * The scripts and styles that are inlined into every page. `build.mjs` bundles them into `dist`. When pitchpole runs from source
 * they are bundled on demand, so that tests never use a stale build.
 */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
import { HarnessError } from '../../harness/core/util/errors.ts';

export interface Assets {
  readonly script: string;
  /** The script of the run list in `pitchpole serve`. */
  readonly runs: string;
  readonly style: string;
  /** What a page with a trace has instead of `script` and `style`. */
  readonly traced: Pick<Assets, 'script' | 'style'>;
  /** What the page of a search has instead. */
  readonly search: Pick<Assets, 'script' | 'style'>;
}

/** The file with the script that the abridged pages of a run share. */
export const appName = 'pitchpole-report.js';

const bundledName = 'assets.json';

let loaded: Assets | undefined;

export function assets(): Assets {
  loaded ??= import.meta.url.endsWith('.ts') ? bundle(new URL('./app/', import.meta.url)) : read();
  return loaded;
}

function read(): Assets {
  const file = new URL(bundledName, import.meta.url);
  try {
    return JSON.parse(readFileSync(file, 'utf8')) as Assets;
  } catch (cause) {
    throw new HarnessError({
      code: 'broken',
      message: `The report's script ${fileURLToPath(file)} is missing.`,
      hint: 'Run `npm run build` in the repository, or install the package again.',
      cause,
    });
  }
}

/** @param sources folder of the app's `main.ts` and `style.css`. */
function bundle(sources: URL): Assets {
  const { buildSync } = createRequire(import.meta.url)('esbuild') as typeof import('esbuild');
  const { outputFiles } = buildSync({
    entryPoints: ['main.ts', 'runs.ts', 'traced.ts', 'search.ts', 'style.css', 'trace.css', 'search.css'].map((name) =>
      fileURLToPath(new URL(name, sources)),
    ),
    outdir: '/',
    bundle: true,
    minify: true,
    write: false,
    format: 'iife',
    target: ['chrome109', 'firefox115', 'safari16.4'],
    charset: 'utf8',
    legalComments: 'none',
    logLevel: 'silent',
  });
  const text = (ending: string): string => outputFiles.find(({ path }) => path.endsWith(ending))?.text ?? '';
  // The remaining line breaks are in templates, and are insignificant between tags.
  const script = (name: string): string =>
    text(name)
      .replace(/\n +/g, '\n')
      .replace(/([>}])\n([<$])/g, '$1$2');
  const style = text('style.css');
  const traced = { script: script('traced.js'), style: style + text('trace.css') };
  const search = { script: script('search.js'), style: style + text('search.css') };
  return { script: script('main.js'), runs: script('runs.js'), style, traced, search };
}

/**
 * Bundles the app from its sources into a folder; called by the build.
 * @public
 */
export function writeAssets(sources: URL, folder: URL): Assets {
  const built = bundle(sources);
  mkdirSync(folder, { recursive: true });
  writeFileSync(new URL(bundledName, folder), JSON.stringify(built));
  return built;
}
