import { formatCount } from '#harness/core/measure/format';
import { milliseconds, seconds } from '#harness/core/model/define';
import type { StepControls } from '#harness/core/model/steps';
import type { Json, JsonObject, NodeId, Operation } from '#harness/core/model/types';
import { Refusal } from '#harness/core/util/errors';
import { maxOf } from '#harness/core/util/sorted';
import { hasStatus } from '../../parts/completions.ts';
import type { Call, Given, ScenarioDefinition } from '../../parts/definition.ts';
import { isOk } from '../../parts/history.ts';
import { tryOut } from '../../parts/try-out.ts';
import type { Promises } from '../options.ts';
import { entriesOf, isExpired, offsetsOf, retentionOf } from '../rules/records.ts';
import { oneSequence } from '../rules/sequence.ts';

export type Log = ReturnType<typeof logOf>;

interface LogScenario extends Omit<ScenarioDefinition<Promises>, 'plan'> {
  readonly nemeses?: readonly string[] | ((promises: Promises) => readonly string[]);
  steps(log: Log): Promise<string>;
}

export const scenario = ({ nemeses = [], steps, ...rest }: LogScenario): ScenarioDefinition<Promises> => ({
  ...rest,
  plan: ({ promises, has }) => ({
    duration: seconds(nemeses.length === 0 ? 3 : 10),
    nemeses: typeof nemeses === 'function' ? nemeses(promises) : nemeses,
    adapt: namingExpiry,
    shows: ['lossPerBitFlip'],
    async steps(controls) {
      const log = logOf(controls, { promises, has });
      await tryBoth(log);
      return steps(log);
    },
  }),
});

export const patience = seconds(20);
const producers = 6;

export const namingExpiry =
  (call: Call): Call =>
  async (invocation) => {
    const completion = await call(invocation);
    const isGone = invocation.action === 'poll' && completion.type === 'fail' && hasStatus(completion, 410);
    return isGone ? { type: 'ok', output: 'expired' } : completion;
  };

/** Reads page after page. After a page without records, it continues at the next of the offsets. */
export async function scan(
  offsets: readonly number[],
  read: (from: number) => Promise<Operation>,
): Promise<readonly Operation[]> {
  const pages: Operation[] = [];
  let reached = Number.NEGATIVE_INFINITY;
  for (const from of offsets) {
    if (from <= reached) continue;
    const page = await read(from);
    pages.push(page);
    reached = maxOf([from, ...entriesOf(page).map(({ offset }) => offset)]);
  }
  return pages;
}

/** Long enough that most damage hits a value, and of varying length so that records do not align. */
export const valueNumbered = (number: number): string => `r${number}-`.padEnd(32 + (number % 7), 'abcdefghij');

function logOf(controls: StepControls, { promises, has }: Pick<Given<Promises>, 'promises' | 'has'>) {
  const { clientNodes, send, soFar, now, sleep, within, inject, giveUp } = controls;
  let values = 0;
  let turn = 0;
  const nodeAt = (position: number): NodeId => clientNodes[position % clientNodes.length] as NodeId;
  /** Asks the nodes in turn, because all but a leader may refuse. */
  const ask = (action: string, input: Json, node = nodeAt(turn++)): Promise<Operation> => send({ action, input, node });
  const newValue = (): string => valueNumbered(++values);
  const append = (value: Json = newValue(), node?: NodeId): Promise<Operation> => ask('append', value, node);
  const poll = (from: number, node?: NodeId): Promise<Operation> => ask('poll', from, node);
  const offsets = (): number[] => offsetsOf(soFar());
  const keptFrom = (): number => retentionOf(soFar(), promises)(now());

  /** Repeats an operation until its result is good, and gives up if it never is. */
  async function insist(
    what: string,
    perform: () => Promise<Operation>,
    isGood: (operation: Operation) => boolean = isOk,
  ): Promise<Operation> {
    for (let attempt = 1, deadline = now() + Math.max(patience, 4 * (promises.electionTimeout ?? 0)); ; attempt++) {
      const operation = await perform();
      if (isGood(operation)) return operation;
      const { completion } = operation;
      if (now() > deadline)
        giveUp(`${what} kept failing (${completion.type === 'ok' ? 'no records' : completion.error})`);
      if (attempt >= clientNodes.length) await sleep(milliseconds(Math.min(500, 10 * attempt)));
    }
  }
  /** Has this many new records acknowledged, several at a time. */
  async function fill(count: number): Promise<void> {
    let left = count;
    const produce = async (): Promise<void> => {
      while (left > 0) {
        left--;
        await insist('`append`', append);
      }
    };
    await Promise.all(Array.from({ length: producers }, produce));
  }
  /** Leaves most records to be checked. */
  function trimOldest(): Promise<unknown> {
    const all = offsets();
    return controls.hook({ action: 'trim', input: all[all.length >> 2] ?? 0, node: controls.random.pick(clientNodes) });
  }
  return {
    ...controls,
    promises,
    has,
    newValue,
    append,
    poll,
    offsets,
    insist,
    fill,
    keptFrom,
    hooks: has('trim') ? [trimOldest] : [],
    /** Appends first: only a later record proves that an earlier one is lost rather than late. */
    async readBack(since = Number.NEGATIVE_INFINITY): Promise<string> {
      await fill(1);
      const isAnswered = (page: Operation): boolean =>
        entriesOf(page).length > 0 || isExpired(page) || Number(page.input) < keptFrom();
      const wanted = offsets().filter((offset) => offset >= since);
      const pages = await scan(wanted, async (from) => {
        const page = await poll(from);
        if (isAnswered(page)) return page;
        if (oneSequence(promises).check(soFar()).valid === 'invalid') giveUp(`offset ${from} could not be read`);
        return insist(`\`poll\` from the acknowledged offset ${from}`, () => poll(from), isAnswered);
      });
      return `${formatCount(pages.flatMap(entriesOf).length)} records were read back`;
    },
    /** Takes all nodes down, and starts them again. */
    async restart(nemesis: string, options: JsonObject = {}): Promise<void> {
      await (await inject(nemesis, { target: 'all', ...options })).heal();
    },
    /** The same while appends are in flight. */
    async interrupt(nemesis: string): Promise<void> {
      let isDown = false;
      const produce = () => within(patience, async () => isDown || append().then(() => isDown));
      const producing = Array.from({ length: producers }, produce);
      // The fault follows a poll that may have seen records before their acknowledgement.
      const tail = maxOf(offsets());
      await sleep(milliseconds(controls.random.int(1, 10)));
      await poll(tail);
      const fault = await inject(nemesis, { target: 'all' });
      isDown = true;
      await Promise.all([fault.heal(), ...producing]);
    },
  };
}

async function tryBoth(log: Log): Promise<void> {
  const { input, completion } = await tryOut(log, () => ({ action: 'append', input: log.newValue() }));
  const offset = Number(completion.output);
  await tryOut(log, () => ({ action: 'poll', input: offset }));
  const first = await log.within(patience, async () => entriesOf(await log.poll(offset))[0]);
  if (first?.offset === offset && first.value === input) return;
  throw new Refusal(
    `The operation \`append\` returned offset ${offset} for "${input}", but \`poll\` from there returned ${JSON.stringify(first) ?? 'nothing'}.`,
    'Check that `poll` includes the offset `input`, and returns each `value` as it was appended.',
  );
}
