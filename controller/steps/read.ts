/** Reads a steps file. Each refusal names its line. */

import { type Document, isNode, LineCounter, parseDocument } from 'yaml';
import { z } from 'zod';
import { truncate } from '../../harness/core/measure/format.ts';
import type { Changes } from '../../harness/core/model/types.ts';
import type { Round, RoundStep, StoredMove, Trigger } from '../../harness/core/search/round.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { nestingProblemOf, tooDeep } from '../../harness/core/util/input-limits.ts';
import { isTooDeep } from '../../harness/worlds/compose/yaml-depth.ts';
import { suggestion } from '../options/values.ts';
import { fileSchema, moves, stepSchema, triggers } from './schema.ts';

export interface StepsFile extends Pick<Changes, 'nodes' | 'set'> {
  /** The ID of a pattern, such as `kv/generated`. */
  readonly test: string;
  /** The first seed. */
  readonly seed?: number;
  readonly rounds: readonly Round[];
}

type Path = readonly PropertyKey[];

interface Source {
  readonly file: string;
  /** The line of the value, or of the nearest one around it. */
  lineOf(path: Path): number;
}

/** @throws HarnessError if the text is no steps file */
export function parseSteps(text: string, file: string): StepsFile {
  if (isTooDeep(text)) throw refusal(file, 1, `this file ${tooDeep}`, writeItOut);
  const lineCounter = new LineCounter();
  const document = parseDocument(text, { lineCounter, prettyErrors: false });
  const [error] = document.errors;
  if (error !== undefined) {
    const { line } = lineCounter.linePos(error.pos[0]);
    if (error.code === 'MULTIPLE_DOCS')
      throw refusal(file, line, 'a second document begins', 'Give it a file of its own.');
    throw refusal(
      file,
      line,
      `this is not valid YAML (${truncate(error.message, 2 * maxShownLength)})`,
      'Correct that line.',
    );
  }
  function lineOf(path: Path): number {
    const node = document.getIn(path, true);
    if (isNode(node) && node.range) return lineCounter.linePos(node.range[0]).line;
    return path.length === 0 ? 1 : lineOf(path.slice(0, -1));
  }
  const source: Source = { file, lineOf };
  const { test, rounds, ...options } = check(fileSchema, contentOf(document, file), [], source);
  return {
    test,
    ...defined(options),
    rounds: rounds.map(({ steps, stream, hooksEveryMs, ...round }, index) => ({
      ...round,
      ...defined({ hooksEveryMs }),
      stream: stream ?? index,
      steps: steps.map((step, position) => stepOf(step, ['rounds', index, 'steps', position], source)),
    })),
  };
}

const writeItOut = 'Write each step as a plain mapping.';

function contentOf(document: Document, file: string): unknown {
  let content: unknown;
  try {
    // The library's own limit would refuse a step that is repeated a hundred times.
    content = document.toJS({ maxAliasCount: -1 });
  } catch (error) {
    throw refusal(file, 1, `this is not valid YAML (${(error as Error).message})`, 'Correct its aliases.');
  }
  const problem = nestingProblemOf(content);
  if (problem !== undefined) throw refusal(file, 1, `this file ${problem}`, writeItOut);
  return content;
}

function stepOf(given: object, path: Path, source: Source): RoundStep {
  const { trigger, delayMs, role, group, node, move, stream } = check(stepSchema, given, path, source);
  check(stepSchema.extend({ ...triggers[trigger], ...moves[move] }).strict(), given, path, source);
  const line = source.lineOf(path);
  if (node !== undefined && (role ?? group) !== undefined)
    throw refusal(source.file, line, 'a step with `node` takes neither `role` nor `group`', 'Remove one of them.');
  return {
    stream: stream ?? Number(path.at(-1)),
    trigger: { on: trigger, ...z.object(triggers[trigger]).parse(given) } as Trigger,
    delayMs,
    role: role ?? (move === 'return' && node === undefined ? 'all' : 'any'),
    ...defined({ group, node }),
    move: { do: move, ...z.object(moves[move]).parse(given) } as StoredMove,
    source: { file: source.file, line },
  };
}

function check<Schema extends z.ZodType>(schema: Schema, value: unknown, at: Path, source: Source): z.output<Schema> {
  const result = schema.safeParse(value, { reportInput: true });
  if (result.success) return result.data;
  const { issues } = result.error;
  // A misspelled field is also a missing one.
  const issue = issues.find(({ code }) => code === 'unrecognized_keys') ?? (issues[0] as z.core.$ZodIssue);
  const path = [...at, ...issue.path, ...(issue.code === 'unrecognized_keys' ? issue.keys.slice(0, 1) : [])];
  const [problem, hint] = describe(
    issue,
    truncate(String(path.findLast((key) => typeof key === 'string') ?? ''), maxShownLength),
  );
  throw refusal(source.file, source.lineOf(path), problem, hint);
}

const maxShownLength = 100;
const manual = 'See docs/reference/steps-files.md in the package.';

function describe(issue: z.core.$ZodIssue, field: string): [problem: string, hint: string] {
  if (issue.code === 'unrecognized_keys') return [`\`${field}\` is no field here`, `Remove or correct it. ${manual}`];
  if (field === '') return ['this is no steps file', `Give it the fields \`test\` and \`rounds\`. ${manual}`];
  const choices = issue.code === 'invalid_value' ? issue.values.map(String) : [];
  const expected = choices.length > 0 ? `Give one of ${choices.join(', ')}.` : `${issue.message}.`;
  if (issue.input === undefined)
    return [`\`${field}\` is missing`, choices.length > 0 ? expected : `Add it. ${manual}`];
  const text = truncate(typeof issue.input === 'string' ? issue.input : JSON.stringify(issue.input), maxShownLength);
  return [`\`${field}\` does not take \`${text}\``, `${suggestion(text, choices, '')} ${expected}`.trim()];
}

const refusal = (file: string, line: number, problem: string, hint: string): HarnessError =>
  new HarnessError({ code: 'bad-usage', message: `${file}:${line}: ${problem}.`, hint });
