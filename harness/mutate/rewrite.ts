/**
 * Two builds are made of the instrumenter's code: one in which a mutant can be switched on, and one that tells what a run comes by.
 *
 * The second also works out what each mutant of an expression without side effects would have given. Where that is the same all through a
 * run, the run would be the same with the mutant, and need not be made (state infection: Just, Ernst and Fraser 2014).
 */

/** What the builds call their `MutantSwitch`. */
export const switchVariable = 'pitchpoleMutants';

const asked = /stryMutAct_9fa48\(\s*"(\d+)"\s*\)/g;
const covered = /stryCov_9fa48\(([^)]*)\)/g;
/** The unchanged expression follows, and the closing bracket. */
const coveredExpression = /\(stryCov_9fa48\(([^)]*)\),/g;

const idsOf = (list: string): string[] => list.match(/\d+/g) ?? [];

export const withSwitch = (text: string): string =>
  text.replace(covered, '0').replace(asked, `(${switchVariable}.active === $1 && ${switchVariable}.hit())`);

/** @param comparable what stands in place of the expression, by the mutant's id */
export function withCoverage(text: string, comparable: ReadonlyMap<string, string>): string {
  return text
    .replace(asked, 'false')
    .replace(coveredExpression, (whole, list: string) => {
      const ids = idsOf(list);
      if (!ids.every((id) => comparable.has(id))) return whole;
      const choices = ids.map((id) => `pitchpoleId === "${id}" ? (${comparable.get(id)}) : `).join('');
      return ` ${switchVariable}.compare("${ids}", (pitchpoleId) => ${choices}undefined,`;
    })
    .replace(covered, (_, list: string) => `${switchVariable}.cover("${idsOf(list)}")`);
}

const comparableKinds = ['ConditionalExpression', 'EqualityOperator', 'LogicalOperator', 'ArithmeticOperator'];

/** A call, an assignment or a wait, or what only looks like one. */
const sideEffect = /[\w$\]).]!?\s*\(|>\(|\+\+|--|[^=!<>]=(?!=)|(<<|>>)=|\/[/*]|`|\b(await|yield|delete|new)\b/;

/** Whether the mutant of this code can be worked out beside it, without changing the run. */
export const isComparable = (kind: string, code: string): boolean =>
  comparableKinds.includes(kind) && !sideEffect.test(code);
