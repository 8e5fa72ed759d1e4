import { expect, it } from 'vitest';
import { historyOf } from '../../checkers/lib/history.fixture.ts';
import { createRecorder } from '../core/history/history.ts';
import { seconds } from '../core/model/define.ts';
import type { Completion, Nanos } from '../core/model/types.ts';
import { createRandom } from '../core/util/random.ts';
import type { StoreWork } from '../service/contracts/store.ts';
import { type Checked, check } from './check.ts';
import { Observations } from './observations.ts';
import { fullTimeout, type StoreRun } from './session.ts';

const history = historyOf({ operations: [] });
const nothing = async (): Promise<void> => {};
const read: StoreWork = ({ succeed }) => succeed(() => ({ action: 'read', input: null }));
const refused: Completion = { type: 'fail', error: 'HTTP 503' };
const damaged: Completion = { type: 'fail', error: '`read` returned ""', output: '', notes: { unusable: true } };

/** Checks a store that may refuse a torn file, and gives this answer for some time. */
function checkAfterTear(answer: Completion, lasts: Nanos, { isAfterKill = false } = {}): Promise<Checked> {
  let now = 100;
  let hasBegun = !isAfterKill;
  async function kill(): Promise<void> {
    hasBegun = true;
  }
  const node = { start: nothing, kill, whyNotReady: nothing, exit: nothing };
  const store = {
    rules: [],
    look: read,
    add: nothing,
    readAll: read,
    mayRefuse: () => true,
    recoverWithin: seconds(60),
  };
  const controls = {
    recorder: createRecorder(history.header),
    cluster: { now: () => now++ },
    clientNodes: ['n1'],
    random: createRandom(1),
    perform: async () => (hasBegun && now < lasts ? answer : { type: 'ok', output: null }),
    async sleep(duration: Nanos) {
      now += Math.ceil(duration);
    },
  };
  const run = {
    node,
    store,
    controls,
    known: [],
    ignored: new Set(),
    observations: new Observations(),
    maxSize: 160,
    longestWait: 0,
  } as unknown as StoreRun;
  return check(run, { history, crashedAt: 0, outage: { nemesis: 'torn-write', what: 'a tear' } }, fullTimeout(run));
}

it('a damaged value is a failure, even if the store may refuse to work', async () => {
  expect(await checkAfterTear(damaged, seconds(600))).toMatchObject({
    failure: { anomaly: { name: 'unexpected-value' } },
  });
});

it('an error is a refusal', async () => {
  expect(await checkAfterTear(refused, seconds(600))).toMatchObject({ refusal: { anomaly: { name: 'no-recovery' } } });
});

it('a store that has acknowledged writes on a torn file may no longer refuse it', async () => {
  const checked = await checkAfterTear(refused, seconds(600), { isAfterKill: true });
  expect(checked).toMatchObject({ failure: { anomaly: { name: 'no-recovery' } } });
});

it.each([refused, damaged])('a slow recovery passes, with $error until just before `recoverWithin`', async (answer) => {
  expect(Object.keys(await checkAfterTear(answer, seconds(59)))).toEqual(['history']);
});
