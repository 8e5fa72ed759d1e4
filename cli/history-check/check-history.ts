/**
 * What `check` does with one file, from its bytes to the answer, whatever a stranger may have put into them.
 *
 * What a failed compare-and-set and a read of nil mean depends on where the log came from. In Jepsen's etcd
 * logs (as Porcupine reads them) the former saw another value; in Knossos' histories it did not happen, and the latter is
 * not known. The format decides, and `--model` overrules it.
 */

import { linearizable } from '../../checkers/consistency/linearizable.ts';
import { type History, type Json, type Operation, unknownNode } from '../../harness/core/model/types.ts';
import {
  abstentionsOf,
  type Checker,
  together,
  type Validity,
  type Verdict,
} from '../../harness/core/model/verdict.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { detectFormat, type Format, formats, readForeign } from '../../harness/histories/formats/detect.ts';
import { refuseDeepJson } from '../../harness/histories/formats/json-survey.ts';
import { readOwn } from '../../harness/histories/formats/own.ts';
import { type Source, sourceOf } from '../../harness/histories/formats/source.ts';
import { modelNoted } from '../../harness/histories/formats/write-edn.ts';
import { flawsOf, scenarioOf } from '../../harness/run/run-config.ts';
import { unserved } from '../../harness/run/vacuity.ts';
import type { Registry } from '../registry.ts';
import { modelsOf } from './guess-model.ts';
import { type Answer, answer, modelNames } from './levels.ts';
import { withKeys } from './untagged-keys.ts';

export interface Ask {
  /** One of `modelNames`; where absent, what the format, the header or the operations say. */
  readonly model?: string;
  /** One of `levelNames`; where absent, the strongest of the model. */
  readonly consistency?: string;
  readonly format?: Format;
  readonly initial?: Json;
  /** Every value of the file is `[key value]`. */
  readonly independent?: boolean;
  readonly certificate?: boolean;
}

export interface Judged {
  readonly file: string;
  readonly format: Format;
  /** What was checked against, where it was one model. */
  readonly model?: string;
  readonly verdict: Validity;
  readonly because: string;
  /** The strongest levels of consistency that nothing in the history rules out. */
  readonly holds?: readonly string[];
  readonly verdicts: readonly Verdict[];
  /** A last line of ours that was cut off and left out. */
  readonly torn?: string;
}

/**
 * @param registry is asked for only if the history is ours, whose patterns name their checkers.
 * @throws HarnessError (`bad-input`) that names file and line, for a file that is not wholly a history.
 */
export async function judge(
  bytes: Uint8Array,
  file: string,
  asked: Ask,
  registry: () => Promise<Registry>,
): Promise<Judged> {
  const { history, format, note, torn } = readAny(bytes, file, asked);
  const about = { file, format, ...defined({ torn }) };
  if (note !== undefined) return { ...about, verdict: 'unknown', because: `${note}.`, verdicts: [] };
  const origin = originOf(history, format);
  const ask = asItsToolMeans(asked, origin);
  if (origin === 'pitchpole' && ask.model === undefined && ask.consistency === undefined) {
    const verdicts = verdictsOn(history, await registry());
    const verdict = together(verdicts);
    const decisive = verdicts.find(({ valid, abstained }) => valid === verdict && !abstained);
    const because = [...(decisive === undefined ? [] : [decisive.summary]), ...abstentionsOf(verdicts)];
    return { ...about, verdict, because: because.join('; '), verdicts };
  }
  const named = ask.model ?? (origin === 'pitchpole' ? undefined : history.header.model);
  const keyed = origin === 'pitchpole' ? history : (withKeys(history) ?? history);
  if (named !== undefined) return { ...about, model: named, ...answer(keyed, { ...ask, model: named }) };
  const [model, other] = modelsOf(origin, keyed);
  if (model === undefined) {
    const actions = [...new Set(history.operations.map(({ action }) => action))].slice(0, 10).join(', ');
    throw new HarnessError({
      code: 'bad-input',
      message: `${file}: nothing says what ${actions} act on.`,
      hint: `Give --model one of ${modelNames.join(', ')}.`,
    });
  }
  const clear = asKnossos(keyed, origin);
  const first = withLeftOut(answer(clear, { ...ask, model }), keyed, clear, model);
  const isOpen = first.verdict === 'invalid' && other !== undefined && ask.consistency === undefined;
  if (!isOpen || answer(clear, { model: other }).verdict !== 'valid') return { ...about, model, ...first };
  return { ...about, ...undecided(first, model, other) };
}

/** Causal consistency counts sessions for the tools that write these files, by whichever name it is asked for. */
function asItsToolMeans(ask: Ask, origin: Format): Ask {
  const counts = origin === 'plume' || origin.startsWith('dbcop');
  return counts && ask.consistency === 'causal-cerone' ? { ...ask, consistency: 'causal' } : ask;
}

/** A value that was lost may hide behind a read of nil, so whoever reads the verdict has to know. */
function withLeftOut(said: Answer, given: History, judged: History, model: string): Answer {
  const count = judged.operations.filter((operation, at) => operation !== given.operations[at]).length;
  if (count === 0) return said;
  const reads = count === 1 ? 'A read of nil was' : `${count} reads of nil were`;
  const because = `${said.because}. ${reads} left out, as in Knossos; with --model ${model} ${count === 1 ? 'it counts' : 'they count'}.`;
  return { ...said, because: because.replace('..', '.') };
}

/** Nobody is convicted for a promise that was perhaps never made. */
const undecided = ({ because, verdicts }: Answer, model: string, other: string): Answer => ({
  verdict: 'unknown',
  because: `It is valid as ${other} and not as ${model}: say which with --model ${other} or --model ${model}. As ${model}: ${because}`,
  verdicts,
});

/** A history of any format, and what is to be said of it. */
export interface Read {
  readonly history: History;
  readonly format: Format;
  /** Why there is nothing to judge. */
  readonly note?: string;
  readonly torn?: string;
}

/** The format in which a history was recorded, before `convert` made it one of ours: it says what a failure and a nil mean. */
export function originOf({ header }: History, format: Format): Format {
  if (format !== 'pitchpole') return format;
  const origin = formats.find((one) => one === header.facts?.format);
  // Files that `convert` wrote before it said so have no workload and no model.
  return origin ?? (header.workload === 'unknown' && header.model === undefined ? 'edn' : format);
}

/** @throws HarnessError (`bad-input`) that names file and line. */
export function readAny(bytes: Uint8Array, file: string, ask: Pick<Ask, 'format' | 'independent'>): Read {
  const source = sourceOf(bytes, file);
  const format = ask.format ?? formatOf(source, file);
  if (format === 'pitchpole') {
    if (source.kind !== 'text') throw notOurs(file);
    refuseDeepJson(source.text, file);
    return { format, ...readOwn(source.text, file) };
  }
  const { independent = false } = ask;
  const { operations, note, timeless } = readForeign(source, format, file, { independent });
  const model = format === 'edn' && source.kind === 'text' ? modelNoted(source.text) : undefined;
  const facts = { format, ...(timeless === true ? { timeless } : {}) };
  return {
    format,
    history: historyOf(operations, file, { facts, ...defined({ model }) }),
    ...defined({ note }),
  };
}

const formatOf = (source: Source, file: string): Format =>
  source.kind === 'text' ? detectFormat(source.text, file) : source.kind;

const notOurs = (file: string): HarnessError =>
  new HarnessError({
    code: 'bad-input',
    message: `${file} is binary, and a history of pitchpole is JSON lines.`,
    hint: 'Leave out --format, and it is read as what it is.',
  });

/** A read of nil is a read of which nothing is known (Knossos, `model.clj`). */
function asKnossos(history: History, format: Format): History {
  if (format !== 'edn' && format !== 'json' && format !== 'jepsen-txt') return history;
  const saysNothing = ({ action, completion }: Operation): boolean =>
    action === 'read' && completion.type === 'ok' && completion.output === null;
  const operations = history.operations.map(
    (operation): Operation =>
      saysNothing(operation) ? { ...operation, completion: { type: 'info', error: 'a read of nil' } } : operation,
  );
  return { ...history, operations };
}

/**
 * By what its pattern checks, where the header names a pattern we know; else by its workload's checkers; else by its model. As in
 * a run, it is unknown where hardly anything succeeded.
 */
function verdictsOn(history: History, registry: Registry): readonly Verdict[] {
  const { header } = history;
  const target = registry.targets[header.target];
  const pattern = target?.patterns.find(({ id }) => id === header.pattern);
  const flaws = pattern === undefined ? [] : flawsOf(pattern);
  const flaw = flaws.find(({ name }) => name === header.flaw) ?? flaws[0];
  const scenario = flaw === undefined ? undefined : scenarioOf(flaw, header.world);
  const { workloadOptions = scenario?.workloadOptions ?? {} } = header;
  const own = registry.workloads[header.workload]?.checkers(workloadOptions);
  const checkers: readonly Checker[] = own === undefined ? [linearizable()] : [...own, ...(scenario?.checkers ?? [])];
  const ownSockets = header.world !== 'process' && (target === undefined || target.system !== undefined);
  return [...unserved(history, ownSockets, scenario), ...checkers.map((checker) => checker.check(history))];
}

function historyOf(
  operations: readonly Operation[],
  file: string,
  known: Pick<History['header'], 'facts' | 'model'>,
): History {
  return {
    header: {
      pitchpole: 1,
      target: file,
      world: 'sim',
      seed: 0,
      variant: {},
      nodes: [...new Set(operations.map(({ node }) => node))].filter((node) => node !== unknownNode),
      concurrency: new Set(operations.map(({ process }) => process)).size,
      workload: 'unknown',
      schedule: [],
      ...known,
    },
    operations,
    faults: [],
    observations: [],
    events: [],
    messages: [],
    endedAt: operations.reduce((latest, { calledAt, returnedAt }) => Math.max(latest, returnedAt ?? calledAt), 0),
    complete: true,
  };
}
