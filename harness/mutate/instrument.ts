/**
 * All mutants of some files, written into them behind a switch. `@stryker-mutator/instrumenter` makes them; whoever wants mutants
 * installs it, so that nobody else has to carry a compiler.
 */

import type { Mutant, Place } from '../core/model/mutants.ts';
import { HarnessError } from '../core/util/errors.ts';
import { notBehaviour, onlyTold } from './not-behaviour.ts';
import { isComparable, withCoverage, withSwitch } from './rewrite.ts';

export interface SourceFile {
  /** The whole path. */
  readonly path: string;
  readonly text: string;
}

export interface MarkedMutant extends Mutant {
  /** Why it is no change at all, as a comment beside the code says. */
  readonly equal?: string;
}

export type BuildName = 'coverage' | 'mutants';

export interface Instrumented {
  /** The new text of each file, by its path, for each of the two builds. */
  readonly texts: Readonly<Record<BuildName, ReadonlyMap<string, string>>>;
  /** Without those that only change what a node tells. */
  readonly mutants: readonly MarkedMutant[];
}

/** Texts are names that the compiler watches, or are for people. */
const excluded = ['StringLiteral', 'Regex'];

/** @param named how a file is told */
export async function instrument(files: readonly SourceFile[], named: (path: string) => string): Promise<Instrumented> {
  for (const { path, text } of files) refuseLostRestore(text, named(path));
  const instrumenter = await loadInstrumenter();
  const { files: done, mutants } = await instrumenter.instrument(
    files.map(({ path, text }) => ({ name: path, content: text, mutate: true })),
    // With a header, each module would keep a switch of its own.
    { plugins: null, excludedMutations: excluded, ignorers: [notBehaviour], noHeader: true },
  );
  const lines = new Map(files.map(({ path, text }) => [path, text.split('\n')]));
  const comparable = new Map(
    mutants
      .filter(({ mutatorName, fileName, location }) =>
        isComparable(mutatorName, codeAt(lines.get(fileName) ?? [], location)),
      )
      .map(({ id, replacement = '' }) => [id, replacement]),
  );
  return {
    texts: {
      coverage: new Map(done.map(({ name, content }) => [name, withCoverage(content, comparable)])),
      mutants: new Map(done.map(({ name, content }) => [name, withSwitch(content)])),
    },
    mutants: mutants
      .filter(({ mutatorName, statusReason }) => !excluded.includes(mutatorName) && statusReason !== onlyTold)
      .map(({ id, fileName, location: { start, end }, mutatorName, replacement = '', statusReason }) => {
        const place: Place = {
          ...{ line: start.line + 1, column: start.column + 1 },
          ...{ endLine: end.line + 1, endColumn: end.column + 1 },
        };
        const change = changeOf(lines.get(fileName) ?? [], place, replacement);
        const mutant = { id, file: named(fileName), place, kind: mutatorName, ...change };
        if (statusReason === undefined) return mutant;
        return { ...mutant, equal: reasonOf(statusReason, mutant) };
      }),
  };
}

/** The instrumenter reads only comments that stand before code: behind this one the rest of the file would count as equal. */
function refuseLostRestore(text: string, file: string): void {
  const lost = /\/\/ *Stryker restore.*\r?\n\s*[})\]]/.exec(text);
  if (lost === null) return;
  throw new HarnessError({
    code: 'bad-input',
    message: `The \`Stryker restore\` at ${file}:${text.slice(0, lost.index).split('\n').length} ends a block, where it has no effect.`,
    hint: 'Move it before the next statement, or no mutant is tried in the rest of the file.',
  });
}

const codeAt = (lines: readonly string[], { start, end }: StrykersMutant['location']): string =>
  [...lines.slice(start.line, end.line), lines[end.line]?.slice(0, end.column)].join('\n').slice(start.column);

/** The lines as they are and as they would be. */
function changeOf(lines: readonly string[], place: Place, replacement: string): Pick<Mutant, 'before' | 'after'> {
  const before = lines.slice(place.line - 1, place.endLine);
  const head = (before[0] ?? '').slice(0, place.column - 1);
  const tail = (before.at(-1) ?? '').slice(place.endColumn - 1);
  return { before, after: `${head}${replacement}${tail}`.split('\n') };
}

/** What the instrumenter says of a comment that gives none. */
const noReason = 'Ignored using a comment';

function reasonOf(reason: string, { file, place }: Mutant): string {
  if (reason !== noReason && reason !== '') return reason;
  throw new HarnessError({
    code: 'bad-input',
    message: `A comment takes the mutants of ${file}:${place.line} out, and does not say why.`,
    hint: 'Write the reason after a colon: `// Stryker disable next-line EqualityOperator: both ends are the same here`.',
  });
}

/** As much of the package as is used: it need not be there. */
interface Instrumenter {
  instrument(
    files: readonly { readonly name: string; readonly content: string; readonly mutate: boolean }[],
    options: object,
  ): Promise<{
    readonly files: readonly { readonly name: string; readonly content: string }[];
    readonly mutants: readonly StrykersMutant[];
  }>;
}

/** Lines and columns count from 0. */
interface StrykersMutant {
  readonly id: string;
  readonly fileName: string;
  readonly mutatorName: string;
  readonly replacement?: string;
  readonly statusReason?: string;
  readonly location: Readonly<Record<'start' | 'end', { readonly line: number; readonly column: number }>>;
}

const packageName: string = '@stryker-mutator/instrumenter';

async function loadInstrumenter(): Promise<Instrumenter> {
  try {
    const { Instrumenter: Made } = (await import(packageName)) as {
      Instrumenter: new (logger: object) => Instrumenter;
    };
    return new Made(silent);
  } catch (cause) {
    if (!(cause instanceof Error && 'code' in cause && cause.code === 'ERR_MODULE_NOT_FOUND')) throw cause;
    throw new HarnessError({
      code: 'missing',
      message: `Mutants are made by \`${packageName}\`, which is not installed.`,
      hint: `Install it with \`npm install --save-dev ${packageName}@9\`.`,
      cause,
    });
  }
}

const nothing = (): void => {};
const no = (): boolean => false;
const silent = {
  ...{ trace: nothing, debug: nothing, info: nothing, warn: nothing, error: nothing, fatal: nothing },
  ...{ isTraceEnabled: no, isDebugEnabled: no, isInfoEnabled: no, isWarnEnabled: no, isErrorEnabled: no },
  isFatalEnabled: no,
};
