/** Tells what a search has reached of the servers' code: in lines for the terminal, and as LCOV. */
import { formatCount } from '../harness/core/measure/format.ts';
import {
  addProgramCode,
  countsOf,
  type FileCode,
  type PackageCode,
  type ProgramCode,
} from '../harness/core/search/reached-code.ts';
import { groupBy } from '../harness/core/util/groups.ts';
import type { Finding } from '../targets/catalogue/results.ts';
import { visible } from './text.ts';

const packagesInTerminal = 3;

export const codeOf = ({ tests }: Finding): ProgramCode[] =>
  addProgramCode(tests.flatMap(({ search }) => search?.code ?? []));

export const missedIn = ({ files }: PackageCode): string[] => files.flatMap(({ missed }) => Object.keys(missed));

function shareText(packages: readonly PackageCode[]): string {
  const { reached, all } = countsOf(packages);
  return `${formatCount(reached)} of ${formatCount(all)}`;
}

export function codeSentence({ program, packages, whyUnmeasured, leftOut }: ProgramCode): string {
  if (whyUnmeasured !== undefined)
    return `The code that was reached is not known, because ${program} ${whyUnmeasured}.`;
  const own = packages.filter(({ isOwn }) => isOwn);
  const ofOwn = own.length === 0 || own.length === packages.length ? '' : `, and ${shareText(own)} in its own packages`;
  const rest =
    leftOut === undefined ? '' : ` Its largest dependencies, with ${formatCount(leftOut)} more, were not measured.`;
  return `The search reached ${shareText(packages)} functions of ${program}${ofOwn}.${rest}`;
}

/** The page and the LCOV file have all packages. */
export const codeLines = (finding: Finding): string[] =>
  codeOf(finding).flatMap((code) => {
    const first = code.packages.filter((one) => missedIn(one).length > 0).slice(0, packagesInTerminal);
    const lines = first.map((one) => `    ${one.name}: ${formatCount(missedIn(one).length)} never reached`);
    return ['', codeSentence(code), ...lines].map((line) => visible(line));
  });

/** The format of geninfo(1). Only a function's first line is known to have run. Empty if no function has a source file. */
export function lcovOf(programs: readonly ProgramCode[]): string {
  const files = programs.flatMap(({ packages }) => packages.flatMap((one) => one.files));
  const byPath = groupBy(files, ({ path }) => path);
  return [...byPath].map(([path, same]) => (path === '' ? '' : lcovRecord(path, same))).join('');
}

function lcovRecord(path: string, parts: readonly FileCode[]): string {
  const functions = parts.flatMap(({ reached, missed }) => [
    ...Object.entries(reached).map(([name, line]) => ({ name, line, hits: 1 })),
    ...Object.entries(missed).map(([name, line]) => ({ name, line, hits: 0 })),
  ]);
  functions.sort((a, b) => a.line - b.line || a.hits - b.hits);
  const hitsByLine = new Map(functions.map(({ line, hits }) => [line, hits]));
  // Most readers end a name at a comma.
  const plain = (name: string): string => name.replaceAll(',', ';');
  return [
    `SF:${path}`,
    ...functions.map(({ name, line }) => `FN:${line},${plain(name)}`),
    ...functions.map(({ name, hits }) => `FNDA:${hits},${plain(name)}`),
    `FNF:${functions.length}`,
    `FNH:${functions.filter(({ hits }) => hits > 0).length}`,
    ...[...hitsByLine].map(([line, hits]) => `DA:${line},${hits}`),
    `LF:${hitsByLine.size}`,
    `LH:${[...hitsByLine.values()].filter((hits) => hits > 0).length}`,
    'end_of_record',
  ]
    .map((line) => `${visible(line)}\n`)
    .join('');
}
