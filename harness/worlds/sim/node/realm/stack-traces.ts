/**
 * Stack traces that are the same on every Node.js version and in every checkout. Programs log them and send them to
 * databases, so they are part of a run. They list only the program's own frames, with relative paths.
 */
import { isAbsolute, relative, sep } from 'node:path';
import { dependencyOf } from '#harness/core/util/stack';
import { isProgramFile, sourceMapOf } from '../loader/compile.ts';
import { currentProcess, type NodeProcess, outsideProcess, type Patch } from '../process.ts';
import { replaceProperty } from '../replace.ts';

type Formatter = (error: Error, sites: NodeJS.CallSite[]) => unknown;

const shownFrames = 10;

/** More than are shown, so that the number of Node's own frames, which varies, rarely changes what remains. */
export const capturedFrames = 50;

/** The `Error.prepareStackTrace` that each process has set. A process without an entry uses that of the harness. */
const formatters = new WeakMap<NodeProcess, Formatter | undefined>();

export const useNeutralStacks = (owner: NodeProcess): void => void formatters.set(owner, undefined);

export const stackTracePatch: Patch = () => {
  let outer: unknown = Error.prepareStackTrace;
  return replaceProperty(Error, 'prepareStackTrace', {
    get() {
      const owner = currentProcess();
      return owner !== undefined && formatters.has(owner) ? (formatters.get(owner) ?? neutralStack) : outer;
    },
    set(formatter: Formatter | undefined) {
      const owner = currentProcess();
      if (owner !== undefined && formatters.has(owner)) formatters.set(owner, formatter);
      else outer = formatter;
    },
  });
};

/** See `NodeProcess.caller`. */
export function callerIn(root: string): string | undefined {
  const sites = outsideProcess(() => {
    const { prepareStackTrace, stackTraceLimit } = Error;
    Object.assign(Error, { prepareStackTrace: (_: Error, all: unknown) => all, stackTraceLimit: capturedFrames });
    const { stack } = new Error();
    Object.assign(Error, { prepareStackTrace, stackTraceLimit });
    return stack as unknown as NodeJS.CallSite[];
  }).filter((site) => isProgramFile(site.getFileName() ?? ''));
  const names = sites.map((site) => dependencyOf(site.getFileName() ?? '')?.name);
  const [inner] = names;
  if (inner === undefined) return sites[0] && placeOf(sites[0], root);
  // The outermost one is the package that the application knows.
  const outer = names.slice(0, names.includes(undefined) ? names.indexOf(undefined) : undefined).at(-1);
  return `the package \`${inner}\`${outer === inner ? '' : `, for \`${outer}\``}`;
}

function neutralStack(error: Error & { code?: unknown }, sites: NodeJS.CallSite[]): string {
  const root = currentProcess()?.tree.image.workingFolder ?? '';
  // Node's own errors show their code.
  const isNodeError = typeof error.code === 'string' && error.code.startsWith('ERR_') && error instanceof Error;
  const heading = isNodeError ? String(error) : Error.prototype.toString.call(error);
  const frames = sites.filter((site) => isProgramFile(site.getFileName() ?? '')).slice(0, shownFrames);
  return [heading, ...frames.map((site) => describeFrame(site, root))].join('\n    at ');
}

function placeOf(site: NodeJS.CallSite, root: string): string {
  const path = site.getFileName() ?? '';
  let [line, column] = [site.getLineNumber() ?? 1, site.getColumnNumber() ?? 1];
  const origin = sourceMapOf(site)?.findEntry(line - 1, column - 1);
  if (origin !== undefined && 'originalLine' in origin)
    [line, column] = [origin.originalLine + 1, origin.originalColumn + 1];
  return `${neutralPath(path, root)}:${line}:${column}`;
}

function describeFrame(site: NodeJS.CallSite, root: string): string {
  const place = placeOf(site, root);
  const name = site.getFunctionName();
  const prefix = site.isAsync() ? 'async ' : site.isConstructor() ? 'new ' : '';
  return name ? `${prefix}${name} (${place})` : `${prefix}${place}`;
}

function neutralPath(path: string, root: string): string {
  const fromRoot = relative(root, path);
  const isOutside = fromRoot.startsWith('..') || isAbsolute(fromRoot);
  const modules = path.lastIndexOf(`${sep}node_modules${sep}`);
  return isOutside && modules >= 0 ? path.slice(modules + 1) : fromRoot;
}
