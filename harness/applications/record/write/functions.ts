/** Lays out the function of a step, a login or `setup`. */
import { Code, indented, sourceOf, usesOf } from './code.ts';
import type { Statement } from './sending.ts';

/** The columns of a line, without the indentation of a step. */
export const width = 118;

const contextNames = 'key data user outputs session at get put post patch remove send form cookie poll reject'.split(
  ' ',
);

/** @param taken the columns of the first line that other code needs */
export function functionOf(statements: readonly Statement[], columns: number, taken: number): Code {
  const uses = usesOf(statements.map(([, rest]) => rest));
  const names = contextNames.filter((name) => uses.includes(name));
  // `delete` cannot be the name of a variable.
  const head = `({ ${names.map((name) => (name === 'remove' ? 'delete: remove' : name)).join(', ')} }) =>`;
  const [only] = statements;
  if (only === undefined || statements.length > 1)
    return new Code(`async ${head} ${blockOf(statements, columns).source}`, uses);
  const start = sourceOf(only[1]).includes('cookie(') ? `async ${head}` : head;
  const line = `${start} ${sourceOf(only[1])}`;
  const fits = taken + line.length <= columns && !line.includes('\n');
  return new Code(fits ? line : `${start}\n${indented(sourceOf(only[1], columns - 2, 1))}`, uses);
}

export function blockOf(statements: readonly Statement[], columns: number): Code {
  const lines = statements.map(([start, rest]) => `${start}${sourceOf(rest, columns - 2, start.length + 1)};`);
  return new Code(`{\n${indented(lines.join('\n'))}\n}`, usesOf(statements.map(([, rest]) => rest)));
}

/** `.step('pay', …)` */
export function stepCall(
  method: 'step' | 'read',
  name: string,
  statements: readonly Statement[],
  isIdempotent: boolean,
): Code {
  if (isIdempotent) {
    const run = functionOf(statements, width - 2, 1);
    return new Code(
      `.step(\n${indented([sourceOf(name), run.source, '{ idempotent: true }'].join(',\n'))},\n)`,
      run.uses,
    );
  }
  const start = `.${method}(${sourceOf(name)}, `;
  const { source, uses } = functionOf(statements, width, start.length + 2);
  return new Code(`${start}${source}${source.includes('=>\n') ? ',\n' : ''})`, uses);
}
