/**
 * Formats times, operations and replay commands for all reporters.
 *
 * Control characters are escaped here. Markup is not: each reporter escapes it for its own format.
 */

import { formatDuration, truncate, visible } from '../harness/core/measure/format.ts';
import { drawnInputOf, isRecordedStep, stepNameOf } from '../harness/core/model/flow-step.ts';
import type { Json, JsonObject, Nanos, Operation, WorldKind } from '../harness/core/model/types.ts';
import type { CycleStep, Validity } from '../harness/core/model/verdict.ts';
import { seedText } from '../harness/core/util/random.ts';
import { configFlags, shellWord } from '../harness/core/util/shell.ts';
import type { Documentation, FailurePattern } from '../targets/catalogue/flaws.ts';
import { isPaired, type Test, type VariantName, variantOf } from '../targets/catalogue/tests.ts';

export { type VariantName, visible };

/** The run being displayed: one of the variants, or the shrunk run. */
export type Shown = VariantName | 'shrunk';

export const validityGlyphs: Readonly<Record<Validity, string>> = { valid: '✓', unknown: '?', invalid: '✕' };

/** Like `formatDuration`, but in minutes from 2 minutes on: `2 min 5 s`. */
export function durationText(duration: Nanos): string {
  const seconds = Math.round(duration / 1_000_000_000);
  return seconds < 120 ? formatDuration(duration) : `${Math.floor(seconds / 60)} min ${seconds % 60} s`;
}

/** A timestamp within a run. Always in seconds, so that timestamps are easy to compare. */
export const timestampText = (at: Nanos): string => `${(at / 1_000_000_000).toFixed(3)} s`;

export function jsonText(value: Json, limit = 60): string {
  const text = plainText(value);
  return truncate(text, limit);
}

/** Rounds to a few significant digits. The raw data has the exact value. */
const numberText = (value: number): string =>
  String(Number.isInteger(value) ? value : Number(value.toPrecision(Math.abs(value) < 100 ? 3 : 4)));

/** A record reads better as `to=d1 kind=slow` than as JSON. */
function plainText(value: Json): string {
  if (typeof value === 'string' && /^[\w.:/@-]+$/.test(value)) return value;
  if (typeof value === 'number') return numberText(value);
  if (value === null || typeof value !== 'object' || Array.isArray(value)) return JSON.stringify(value);
  const entries = Object.entries(value);
  const format = (field: Json): string =>
    field !== null && typeof field === 'object' ? JSON.stringify(field) : plainText(field);
  return entries.length > 0
    ? entries.map(([name, field]) => `${name}=${format(field)}`).join(' ')
    : JSON.stringify(value);
}

/** An operation's request: `cas k1 [1,2]`. */
export function requestText(operation: Pick<Operation, 'action' | 'key' | 'input'>, limit = 40): string {
  // Its key and its input are pitchpole's own, and are not sent.
  if (isRecordedStep(operation.action)) return visible(stepNameOf(operation.action));
  const parts = [operation.action];
  if (operation.key !== undefined) parts.push(operation.key);
  const input = drawnInputOf(operation);
  if (input !== null) parts.push(jsonText(input, limit));
  return visible(parts.join(' '));
}

/** An operation's result: `→ 3`, `ok`, `failed: not leader`, `unknown: timeout`. */
export function resultText(operation: Pick<Operation, 'action' | 'input' | 'completion'>, limit = 40): string {
  const { completion } = operation;
  if (completion.type === 'fail') return `failed: ${cut(completion.error, limit)}`;
  if (completion.type === 'info') return `unknown: ${cut(completion.error, limit)}`;
  if (isRecordedStep(operation.action)) return `→ HTTP ${Number(Object(completion.output).status)}`;
  const rest = withoutOutcome(completion.output);
  if (rest !== undefined) return rest === '' ? 'ok' : `ok ${cut(rest, limit)}`;
  const plain = completion.output === null || completion.output === true;
  return plain && operation.input !== null ? 'ok' : visible(`→ ${jsonText(completion.output, limit)}`);
}

/** The other fields of an output that has `outcome: 'ok'`. */
function withoutOutcome(output: Json): string | undefined {
  if (output === null || typeof output !== 'object' || Array.isArray(output)) return undefined;
  const { outcome, ...rest } = output as JsonObject;
  return outcome !== 'ok' ? undefined : Object.keys(rest).length === 0 ? '' : plainText(rest);
}

const cut = (text: string, limit: number): string => visible(truncate(text, limit));

/** A dependency cycle: `T2 -rw-> T3 -wr-> T2`. */
export const cycleText = (steps: readonly CycleStep[]): string =>
  [...steps.map(({ from, type }) => `T${from} -${type}->`), `T${steps[0]?.from}`].join(' ');

/** The cycle, followed by the reason for each edge. Empty if there is no cycle. */
export const cycleLines = (steps: readonly CycleStep[]): string[] =>
  steps.length === 0
    ? []
    : [
        cycleText(steps),
        ...steps.map(({ from, to, type, because }) => `  T${from} -${type}-> T${to}: ${visible(because)}`),
      ];

/** Which test of a pattern to replay. */
export interface Selection {
  readonly pattern: string;
  readonly flaw?: string;
  readonly scenario?: string;
  readonly variant?: VariantName;
}

/** Leaves out what `replay` does not need: the variant of a test that has none, and the name of a pattern's only test. */
export function selectionOf(pattern: FailurePattern, test: Test): Selection {
  const { id, flaws = [], controls = [], isGenerated = false } = pattern;
  if (isPaired(test)) return { pattern: id, flaw: test.name, variant: variantOf(test) };
  if (pattern.contract !== undefined) return { pattern: id, scenario: test.name };
  // The result of a default run lists only one of the fault matrix's controls.
  return flaws.length + controls.length === 1 && !isGenerated ? { pattern: id } : { pattern: id, flaw: test.name };
}

export const selectionFlags = ({ flaw, scenario, variant }: Selection): string[] => [
  ...(scenario === undefined ? [] : ['--scenario', shellWord(scenario)]),
  ...(flaw === undefined ? [] : ['--flaw', shellWord(flaw)]),
  ...(variant === undefined ? [] : ['--variant', variant]),
];

/** The command that repeats one run. */
export function replayCommand(
  run: Selection & {
    readonly seed: number;
    readonly world: WorldKind;
    /** Other options of the run, quoted for a shell. */
    readonly flags?: readonly string[];
    readonly config?: string;
  },
): string {
  const { world, flags = [] } = run;
  const [config, seed] = [configFlags(run.config), ['--seed', seedText(run.seed)]];
  // A process is not deterministic, so it can only be run again.
  if (world === 'process') return ['npx pitchpole run -w process', ...config, ...flags, ...seed].join(' ');
  const words = ['npx pitchpole replay', shellWord(run.pattern), ...config, ...selectionFlags(run), ...seed];
  return [...words, ...(world === 'sim' ? [] : ['-w', world]), ...flags].join(' ');
}

/** The nemesis with its options and targets: `isolate n1`. */
export function faultText(fault: {
  readonly nemesis: string;
  readonly what: string;
  readonly skipped?: string | undefined;
}): string {
  if (fault.skipped !== undefined) return `${fault.nemesis} (skipped: ${fault.skipped})`;
  if (fault.what === '') return fault.nemesis;
  const isNamed = fault.what.replaceAll('-', ' ').startsWith(fault.nemesis.replaceAll('-', ' '));
  // The description of a crash point is a whole sentence.
  return isNamed || fault.nemesis === 'call-point' ? fault.what : `${fault.nemesis} ${fault.what}`;
}

/** The switches that differ between the two variants. */
export function variantDifferences(
  fixed: JsonObject,
  buggy: JsonObject,
): { name: string; fixed: string; buggy: string }[] {
  const names = [...new Set([...Object.keys(fixed), ...Object.keys(buggy)])];
  const show = (value: Json | undefined): string => (value === undefined ? '(absent)' : jsonText(value));
  return names
    .filter((name) => JSON.stringify(fixed[name]) !== JSON.stringify(buggy[name]))
    .map((name) => ({ name, fixed: show(fixed[name]), buggy: show(buggy[name]) }));
}

/** Capitalizes the text, unless it starts with a name such as `n1`, and adds a full stop. */
export function sentence(text: string): string {
  const trimmed = abridge(visible(text.trim()));
  if (trimmed === '') return '';
  // The window of a crash point starts with a service: "api killed after `db: COMMIT`".
  const isWord = /^[a-z]+\b(?![\d_-]| (killed|held|lost) [^.`]*`[\w.-]+: )/.test(trimmed);
  const first = isWord ? trimmed.charAt(0).toUpperCase() + trimmed.slice(1) : trimmed;
  return /[.!?…]$/.test(first) ? first : `${first}.`;
}

/** Shortens long lists to the part around their first difference, and a single one to its ends. The history has them in full. */
function abridge(text: string): string {
  const long = /\[([^[\]]{40,})\]/g;
  // A list that is just short enough to stay whole still tells where a longer one differs.
  const lists = [...text.matchAll(/\[([^[\]]{16,})\]/g)].map(([, inside = '']) => inside.split(','));
  const [first = [], ...others] = lists;
  const same = first.findIndex((item, position) => others.some((other) => other[position] !== item));
  const shared = same < 0 ? first.length : same;
  return text.replace(long, (whole, inside: string) => {
    const items = inside.split(',');
    if (items.length < 9) return whole;
    if (others.length === 0) return `[${items.slice(0, 2)}, …, ${items.slice(-4)}] (${items.length} values)`;
    const from = Math.max(0, shared - 2);
    const shown = items.slice(from, from + 6);
    const rest = from + shown.length < items.length ? ', …' : '';
    return `[${from > 0 ? '…, ' : ''}${shown.join(',')}${rest}] (${items.length} values)`;
  });
}

/** Says whether a library's behaviour contradicts its documentation. Only then is it a bug. */
export function documentationText({ isBroken, quote, source }: Documentation): string {
  const verdict = isBroken ? 'contradicts the documentation' : 'does not contradict the documentation';
  return `${verdict}${quote === undefined ? '' : `. ${quote}`} (${source})`;
}
