/**
 * Compiles each source file once per thread, to a function that every process calls for its own instance of the module.
 * V8 keeps the bytecode and the type feedback with that function, which is why later processes start quickly.
 */
import { SourceMap, type SourceMapPayload } from 'node:module';
import { dirname } from 'node:path';
import { pathToFileURL } from 'node:url';
import { compileFunction } from 'node:vm';
import { outsideProcess } from '../process.ts';
import { isTypeScript, type ModuleFiles, packageOf } from './packages.ts';
import {
  dynamicImportName,
  moduleParameters,
  type TransformedModule,
  transformModule,
  transformScript,
} from './transform.ts';
import { compileTypeScript } from './typescript.ts';

export interface CompiledScript {
  readonly format: 'commonjs';
  readonly run: (this: unknown, ...parameters: unknown[]) => void;
}

export interface CompiledModule extends Omit<TransformedModule, 'code'> {
  readonly format: 'module';
  readonly instantiate: (...parameters: unknown[]) => () => Iterator<void> | AsyncIterator<void>;
}

export type CompiledFile = CompiledScript | CompiledModule;

const scriptParameters = ['exports', 'require', 'module', '__filename', '__dirname', dynamicImportName];

const programFiles = new Set<string>();
/** By the name that a debugger shows. */
const sourceMaps = new Map<string, SourceMap>();
/** By the path that the program sees, and then by the file on this machine. */
const compiled = new Map<string, Map<string, CompiledFile>>();

export const isProgramFile = (path: string): boolean => programFiles.has(path);

export const sourceMapOf = (site: NodeJS.CallSite): SourceMap | undefined =>
  sourceMaps.get(site.getScriptNameOrSourceURL() ?? '');

export function compileFile(files: ModuleFiles, path: string): CompiledFile {
  const source = files.sourceOf(path);
  const known = source === undefined ? undefined : compiled.get(path)?.get(source);
  if (known !== undefined) return known;
  const file = outsideProcess(() => compileSource(files, path, files.readText(path)));
  if (source !== undefined) compiled.set(path, (compiled.get(path) ?? new Map()).set(source, file));
  return file;
}

export function compileSource(files: ModuleFiles, path: string, text: string): CompiledFile {
  const source = text.replace(/^#!/, '//');
  const format = declaredFormat(files, path);
  const onHost = files.sourceOf(path) ?? path;
  const url = pathToFileURL(onHost).href;
  // The program sees the path in its container, but breakpoints are set in the file on this machine.
  const footer = onHost === path ? '' : `\n//# sourceURL=${url}`;
  programFiles.add(path);
  if (isTypeScript(path)) {
    const { code, map, isModule } = compileTypeScript(onHost, source, format === 'module');
    sourceMaps.set(onHost === path ? path : url, new SourceMap(JSON.parse(map) as SourceMapPayload));
    const mapped = `${code}//# sourceMappingURL=data:application/json;base64,${Buffer.from(map).toString('base64')}`;
    return (isModule ? compileModule : compileScript)(path, mapped, footer);
  }
  if (format === 'module') return compileModule(path, source, footer);
  try {
    return compileScript(path, source, footer);
  } catch (error) {
    // As in Node, a file of no declared format is an ES module if it is not valid CommonJS.
    if (format === 'commonjs' || !/\b(?:import|export|await)\b/.test(source)) throw error;
    return compileModule(path, source, footer);
  }
}

function declaredFormat(files: ModuleFiles, path: string): string | undefined {
  if (/\.m[jt]s$/.test(path)) return 'module';
  if (/\.c[jt]s$/.test(path)) return 'commonjs';
  return packageOf(files, dirname(path))?.type;
}

function compileScript(path: string, source: string, footer: string): CompiledScript {
  const run = compileFunction(parsing(path, source, transformScript) + footer, scriptParameters, { filename: path });
  return { format: 'commonjs', run: run as CompiledScript['run'] };
}

function compileModule(path: string, source: string, footer: string): CompiledModule {
  const { code, requests, starExports, hasTopLevelAwait } = parsing(path, source, transformModule);
  const instantiate = compileFunction(code + footer, moduleParameters, { filename: path });
  return {
    format: 'module',
    instantiate: instantiate as CompiledModule['instantiate'],
    requests,
    starExports,
    hasTopLevelAwait,
  };
}

/** Adds the file's name to the parser's errors. */
function parsing<T>(path: string, source: string, transform: (source: string) => T): T {
  try {
    return transform(source);
  } catch (error) {
    throw error instanceof SyntaxError ? new SyntaxError(`${error.message} in ${path}`) : error;
  }
}
