/**
 * How values are put into words, the same in the terminal, in JUnit and in the browser: times, seeds, operations,
 * commands to paste.
 *
 * Markup is not escaped here: each medium makes it harmless in its own way (the HTML report by never turning strings into
 * markup). Control characters are shown as what they are.
 */

import type { FindingStatus } from '../harness/core/model/finding.ts';
import type { Documentation } from '../harness/core/model/target.ts';
import type { Json, JsonObject, Nanos, Operation, WorldKind } from '../harness/core/model/types.ts';
import type { CycleStep, Validity } from '../harness/core/model/verdict.ts';
import { seedText } from '../harness/core/util/random.ts';
import { configFlags, shellWord } from '../harness/core/util/shell.ts';

export type VariantName = 'flawed' | 'fixed';

/** Which run is looked at: a variant's, or the smallest run of the flawed one. */
export type Shown = VariantName | 'shrunk';

/**
 * A finding's status as it is told: a control, whose flaw is nothing, did not reproduce a failure but held; and somebody's
 * own program, which has no variant, did not regress but broke what its workload promises. What lying clients did was noticed or not.
 */
export type ToldStatus = FindingStatus | 'skipped' | 'held' | 'broken' | 'noticed' | 'not-noticed';

export const statusWords: Readonly<Record<ToldStatus, string>> = {
  held: 'held',
  reproduced: 'reproduced',
  noticed: 'noticed',
  'not-noticed': 'NOT NOTICED',
  'not-reproduced': 'NOT REPRODUCED',
  regressed: 'REGRESSED',
  broken: 'BROKEN',
  unknown: 'unknown',
  crashed: 'CRASHED',
  skipped: 'skipped',
};

export const statusGlyphs: Readonly<Record<ToldStatus, string>> = {
  held: '✓',
  reproduced: '✓',
  noticed: '✓',
  'not-noticed': '○',
  'not-reproduced': '○',
  regressed: '✕',
  broken: '✕',
  unknown: '?',
  crashed: '!',
  skipped: '–',
};

/** Nothing for anybody to look into. */
export const isGood = (status: ToldStatus): boolean => ['held', 'reproduced', 'noticed', 'skipped'].includes(status);

/** What a status means to somebody who has never read the glossary. */
export const statusMeanings: Readonly<Record<ToldStatus, string>> = {
  held: 'Passed: no violation was found.',
  reproduced: 'As it should be: without the prevention the failure shows, with it the failure stays away.',
  noticed: 'As it should be: this test notices when the system answers so.',
  'not-noticed': 'A system with such a bug would pass this test: a check is missing, or the load never comes by it.',
  'not-reproduced': 'The flawed variant passed, or its alert was wrong, so this test cannot detect the flaw yet.',
  regressed: 'The variant that should be correct broke what it promises.',
  broken: 'What the workload promises did not hold.',
  unknown: 'Not enough evidence to convict or to acquit.',
  crashed: 'The run did not end as a run should.',
  skipped: 'Nothing was run here.',
};

export const validityGlyphs: Readonly<Record<Validity, string>> = { valid: '✓', unknown: '?', invalid: '✕' };

/** A span of time, with the digits a person can use: `350 µs`, `12.4 ms`, `1.20 s`, `2 min 5 s`. */
export function durationText(duration: Nanos): string {
  if (duration < 0) return `−${durationText(-duration)}`;
  if (duration < 1_000) return `${Math.round(duration)} ns`;
  if (duration < 999_500) return `${digits(duration / 1_000)} µs`;
  if (duration < 999_500_000) return `${digits(duration / 1_000_000)} ms`;
  if (duration < 119_500_000_000) return `${digits(duration / 1_000_000_000)} s`;
  const seconds = Math.round(duration / 1_000_000_000);
  return `${Math.floor(seconds / 60)} min ${seconds % 60} s`;
}

/**
 * Control characters, and those that turn the direction of reading, as escapes: what a system under test wrote can neither drive a
 * terminal nor look like something else. Colours are left out.
 */
export const visible = (text: string): string =>
  text
    .replace(/\p{Cc}\[[\d;]*m/gu, '')
    .replace(
      /(?![\t\n])[\p{Cc}\u202a-\u202e\u2066-\u2069]/gu,
      (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
    );

/**
 * Checkers speak of processes, and of milliseconds; the pictures beside their words have clients, and seconds. Moments (`at 1547 ms`)
 * become `1.547 s`, as on the axis, and long times are rounded.
 */
export const asInPictures = (text: string): string =>
  text
    .replace(
      /\b(at|from|around|until) (\d+(?:\.\d+)?) ms\b/g,
      (_, word: string, time: string) => `${word} ${momentText(Number(time) * 1e6)}`,
    )
    .replace(/\b(\d{4,}(?:\.\d+)?|\d+\.\d{3,}) ms\b/g, (_, time: string) => roundText(Number(time) * 1e6))
    .replace(/\bprocess (\d+)\b/g, 'client $1')
    .replace(/^Process (\d+)\b/, 'Client $1');

/** `5 s` and not `5.00 s`. */
const roundText = (duration: Nanos): string => durationText(duration).replace(/\.0+ |(\.\d*?)0+ /, '$1 ');

/** A moment of the run: always in seconds, so that moments can be compared quickly. */
export const momentText = (at: Nanos): string => `${(at / 1_000_000_000).toFixed(3)} s`;

const digits = (value: number): string => value.toFixed(value < 10 ? 2 : value < 100 ? 1 : 0);

/** Thousands apart by a narrow space: `83 112`. */
export const countText = (count: number): string => String(count).replace(/\B(?=(\d{3})+$)/g, ' ');

export const plural = (count: number, noun: string, many = `${noun}s`): string =>
  `${countText(count)} ${count === 1 ? noun : many}`;

export function jsonText(value: Json, limit = 60): string {
  const text = plainText(value);
  return text.length > limit ? `${text.slice(0, limit - 1)}…` : text;
}

/** As many digits as matter; whoever wants them all looks at the raw data. */
const numberText = (value: number): string =>
  String(Number.isInteger(value) ? value : Number(value.toPrecision(Math.abs(value) < 100 ? 3 : 4)));

/** A record reads better as `to=d1 kind=slow` than as JSON. */
function plainText(value: Json): string {
  if (typeof value === 'string' && /^[\w.:/@-]+$/.test(value)) return value;
  if (typeof value === 'number') return numberText(value);
  if (value === null || typeof value !== 'object' || Array.isArray(value)) return JSON.stringify(value);
  const entries = Object.entries(value);
  const told = (held: Json): string =>
    held !== null && typeof held === 'object' ? JSON.stringify(held) : plainText(held);
  return entries.length > 0 ? entries.map(([name, held]) => `${name}=${told(held)}`).join(' ') : JSON.stringify(value);
}

/** What was asked: `cas k1 [1,2]`. */
export function requestText(operation: Pick<Operation, 'action' | 'key' | 'input'>, limit = 40): string {
  const parts = [operation.action];
  if (operation.key !== undefined) parts.push(operation.key);
  if (operation.input !== null) parts.push(jsonText(operation.input, limit));
  return visible(parts.join(' '));
}

/** What came back: `→ 3`, `ok`, `failed: not leader`, `no answer: timeout`. */
export function answerText(operation: Pick<Operation, 'action' | 'input' | 'completion'>, limit = 40): string {
  const { completion } = operation;
  if (completion.type === 'fail') return `failed: ${cut(completion.error, limit)}`;
  if (completion.type === 'info') return `unknown: ${cut(completion.error, limit)}`;
  const told = withoutOutcome(completion.output);
  if (told !== undefined) return told === '' ? 'ok' : `ok ${cut(told, limit)}`;
  const plain = completion.output === null || completion.output === true;
  return plain && operation.input !== null ? 'ok' : visible(`→ ${jsonText(completion.output, limit)}`);
}

export const wordsOf = (text: string): ReadonlySet<string> => new Set(text.split(/[^\w-]+/));

/** Of an answer that is a long list of rows, those that `about` speaks of most; `undefined` where it speaks of none. */
export function rowsText({ completion }: Pick<Operation, 'completion'>, about: string): string | undefined {
  const rows: readonly Json[] = completion.type === 'ok' && Array.isArray(completion.output) ? completion.output : [];
  const words = wordsOf(about);
  const scores = rows.map((row) => (Array.isArray(row) ? row.filter((cell) => words.has(plainText(cell))).length : 0));
  const best = scores.reduce((most, score) => Math.max(most, score), 0);
  if (best === 0 || rows.length < 4) return undefined;
  const told = rows.map((row, place) => (scores[place] === best ? plainText(row) : '…'));
  return `→ ${cut(`[${told.filter((text, place) => text !== '…' || told[place - 1] !== '…').join()}]`, 60)}`;
}

/** Of an answer that says `outcome: 'ok'` itself, the rest. */
function withoutOutcome(output: Json): string | undefined {
  if (output === null || typeof output !== 'object' || Array.isArray(output)) return undefined;
  const { outcome, ...rest } = output as JsonObject;
  return outcome !== 'ok' ? undefined : Object.keys(rest).length === 0 ? '' : plainText(rest);
}

const cut = (text: string, limit: number): string =>
  visible(text.length > limit ? `${text.slice(0, limit - 1)}…` : text);

/** The way round: `T2 -rw-> T3 -wr-> T2`. */
export const cycleText = (steps: readonly CycleStep[]): string =>
  [...steps.map(({ from, type }) => `T${from} -${type}->`), `T${steps[0]?.from}`].join(' ');

/** The same for a terminal: the way round, and below it why each step is one. Nothing where there is no cycle. */
export const cycleLines = (steps: readonly CycleStep[]): string[] =>
  steps.length === 0
    ? []
    : [
        cycleText(steps),
        ...steps.map(({ from, to, type, because }) => `  T${from} -${type}-> T${to}: ${visible(because)}`),
      ];

/** The command that shows one run again; what a person pastes. */
export function replayCommand(run: {
  readonly pattern: string;
  readonly flaw?: string;
  readonly twin: VariantName;
  readonly seed: number;
  readonly world: WorldKind;
  /** Whatever else was changed for the run, quoted for a shell. */
  readonly flags?: readonly string[];
  readonly config?: string;
}): string {
  // No seed can repeat what a process does: the same is run once more.
  if (run.world === 'process') {
    const words = ['npx pitchpole run -w process', ...configFlags(run.config), ...(run.flags ?? [])];
    return [...words, '--seed', seedText(run.seed)].join(' ');
  }
  const words = ['npx pitchpole replay', shellWord(run.pattern), ...configFlags(run.config)];
  if (run.flaw !== undefined) words.push('--flaw', shellWord(run.flaw));
  words.push('--variant', run.twin, '--seed', seedText(run.seed));
  if (run.world !== 'sim') words.push('-w', run.world);
  if (run.flags !== undefined) words.push(...run.flags);
  return words.join(' ');
}

/** `isolate n1`: the nemesis, its options, and whom it hit. */
export function faultText(fault: {
  readonly nemesis: string;
  readonly what: string;
  readonly skipped?: string | undefined;
}): string {
  if (fault.skipped !== undefined) return `${fault.nemesis} (skipped: ${fault.skipped})`;
  if (fault.what === '') return fault.nemesis;
  const isNamed = fault.what.replaceAll('-', ' ').startsWith(fault.nemesis.replaceAll('-', ' '));
  return asInPictures(isNamed ? fault.what : `${fault.nemesis} ${fault.what}`);
}

/** Which switches differ: what the fixed variant has, and what the flawed one has in its place. */
export function variantDifferences(
  fixed: JsonObject,
  flawed: JsonObject,
): { name: string; fixed: string; flawed: string }[] {
  const names = [...new Set([...Object.keys(fixed), ...Object.keys(flawed)])];
  const show = (value: Json | undefined): string => (value === undefined ? '(absent)' : jsonText(value));
  return names
    .filter((name) => JSON.stringify(fixed[name]) !== JSON.stringify(flawed[name]))
    .map((name) => ({ name, fixed: show(fixed[name]), flawed: show(flawed[name]) }));
}

/** Begins with a capital letter, unless the first word is a name with digits (`n1`), and ends with a full stop. */
export function sentence(text: string): string {
  const trimmed = abridge(asInPictures(visible(text.trim())));
  if (trimmed === '') return '';
  const first = /^[a-z]+\b(?![\d_-])/.test(trimmed) ? trimmed.charAt(0).toUpperCase() + trimmed.slice(1) : trimmed;
  return /[.!?…]$/.test(first) ? first : `${first}.`;
}

/**
 * Long lists of values are cut to where they part from one another: that is what a person would look for. The
 * counterexample has them whole.
 */
function abridge(text: string): string {
  const long = /\[([^[\]]{40,})\]/g;
  const lists = [...text.matchAll(long)].map(([, inside = '']) => inside.split(','));
  const [first = [], ...others] = lists;
  const same = first.findIndex((item, place) => others.some((other) => other[place] !== item));
  const shared = others.length === 0 ? 0 : same < 0 ? first.length : same;
  return text.replace(long, (whole, inside: string) => {
    const items = inside.split(',');
    if (items.length < 9) return whole;
    const from = Math.max(0, shared - 2);
    const shown = items.slice(from, from + 6);
    const rest = from + shown.length < items.length ? ', …' : '';
    return `[${from > 0 ? '…, ' : ''}${shown.join(',')}${rest}] (${items.length} values)`;
  });
}

/** A fault of a library breaks what its documentation promises; all else is a property. */
export function documentationText({ isBroken, quote, source }: Documentation): string {
  if (isBroken) return `broken: “${quote ?? ''}” (${source})`;
  const said = quote === undefined ? `the documentation of ${source} promises nothing else` : `“${quote}” (${source})`;
  return `a property, and no fault: ${said}`;
}
