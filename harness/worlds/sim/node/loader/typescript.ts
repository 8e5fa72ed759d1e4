/** Compiles one TypeScript file with esbuild, as tsx does. Types are not checked. */
import { createRequire } from 'node:module';
import { dirname } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { TransformFailure, TsconfigRaw } from 'esbuild';
import { SimulationRefusal } from '#harness/core/util/errors';
import { typeScriptProjectOf } from './packages.ts';

const requireHere = createRequire(import.meta.url);

export interface CompiledTypeScript {
  readonly code: string;
  readonly isModule: boolean;
  /** The source map, as JSON. */
  readonly map: string;
}

/** A file that is not declared as an ES module becomes CommonJS, unless it uses `import.meta` or top-level `await`. */
export function compileTypeScript(path: string, source: string, isModule: boolean): CompiledTypeScript {
  const { transformSync } = requireHere('esbuild') as typeof import('esbuild');
  const { compilerOptions } = typeScriptProjectOf(dirname(path));
  let result: { code: string; map: string };
  try {
    result = transformSync(source, {
      loader: path.endsWith('x') ? 'tsx' : 'ts',
      format: isModule ? 'esm' : 'cjs',
      target: 'node26',
      sourcefile: pathToFileURL(path).href,
      sourcemap: 'external',
      tsconfigRaw: { compilerOptions } as TsconfigRaw,
      logLevel: 'silent',
      logOverride: { 'empty-import-meta': 'error' },
    });
  } catch (error) {
    const [problem] = (error as Partial<TransformFailure>).errors ?? [];
    if (problem === undefined) throw error;
    if (!isModule) return compileTypeScript(path, source, true);
    throw new SyntaxError(`${problem.text} (${path}:${problem.location?.line})`);
  }
  if (compilerOptions.emitDecoratorMetadata && result.code.includes('__decorateClass(')) {
    throw new SimulationRefusal(
      `${path} needs \`emitDecoratorMetadata\`, which only the TypeScript compiler can provide.`,
      'Build the project with `tsc` or `nest build`, and use the compiled file, such as dist/main.js, as the entry.',
    );
  }
  return { code: result.code, map: result.map, isModule };
}
