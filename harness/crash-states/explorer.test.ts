import { describe, expect, it } from 'vitest';
import { sampled } from '../../test/testing/sample.ts';
import { upTo } from '../core/disks/disks.fixture.ts';
import type { KnownViolation } from '../core/model/finding.ts';
import type { Completion } from '../core/model/types.ts';
import { createRandom } from '../core/util/random.ts';
import { answerWith, type Explored, explore, type Request } from './store.fixture.ts';

const refused: Completion = { type: 'fail', error: 'HTTP 404' };
const seeds = upTo(sampled(60));
const duplicates: KnownViolation[] = [{ anomaly: 'duplicate' }];

/** Lists the requests of a run with these answers. */
async function requestsOf(answer: (request: Request) => Completion, known?: KnownViolation[]): Promise<Request[]> {
  const requests: Request[] = [];
  await explore((request) => {
    requests.push(request);
    return answer(request);
  }, known);
  return requests;
}

/** Half of the seeds draw from the first requests, while pitchpole is only learning. */
function drawPosition(requests: readonly Request[], seed: number): number {
  const firstTry = requests.findIndex(({ writesAtCrash }) => writesAtCrash > 0);
  return createRandom(seed).pick(seed % 2 === 0 ? requests.slice(0, firstTry) : requests).position;
}

/** Whether the anomaly is a finding, or is named in a result that is no plain pass. */
const shows = ({ findings, sweep }: Explored, anomaly: string): boolean =>
  findings.some(({ name }) => name === anomaly) || (sweep.partial && sweep.notes.join().includes(anomaly));

it('a correct store is a plain pass', async () => {
  const { sweep, findings } = await explore(() => answerWith());
  expect({ ...sweep, findings }).toMatchObject({ partial: false, notes: [], findings: [] });
  expect(new Set(sweep.points.map(({ outcome }) => outcome))).toEqual(new Set(['PASS']));
});

describe('at a random moment', () => {
  it.each([
    ['loss', []],
    ['duplicate', duplicates],
  ])('one %s is shown, with the known failures %j', async (name, known) => {
    const requests = (await requestsOf(() => answerWith())).filter(({ action }) => action !== 'trim');
    for (const seed of seeds) {
      const planted = drawPosition(requests, seed);
      const result = await explore(({ position }) => (position === planted ? answerWith(name) : answerWith()), known);
      expect(shows(result, name), `seed ${seed}`).toBe(true);
    }
  });

  it('one failed hook is shown', async () => {
    const requests = await requestsOf(() => answerWith());
    for (const planted of requests.filter(({ action, isDiskFull }) => action === 'trim' && !isDiskFull)) {
      const result = await explore(({ position }) => (position === planted.position ? refused : answerWith()));
      expect(shows(result, '`trim` failed in 1 of'), `request ${planted.position}`).toBe(true);
    }
  });

  it.each([0, 1, 20])('a known failure from %i writes on hides no single wrong answer', async (from) => {
    const usual = ({ writesAtCrash }: Request): string[] => (writesAtCrash >= from ? ['duplicate'] : []);
    const all = await requestsOf((request) => answerWith(...usual(request)), duplicates);
    const requests = all.filter(({ action }) => action !== 'trim');
    for (const seed of seeds) {
      const planted = drawPosition(requests, seed);
      const result = await explore(
        (request) => answerWith(...usual(request), ...(request.position === planted ? ['loss'] : [])),
        duplicates,
      );
      expect(shows(result, 'loss'), `seed ${seed}`).toBe(true);
    }
  });

  it('a loss in one state is a finding, although a known failure comes first in its try and its point', async () => {
    for (const seed of seeds) {
      const random = createRandom(seed);
      const [knownFrom, lostAt] = [random.int(0, 5), random.int(2, 30)];
      const { findings } = await explore(({ action, writesAtCrash }) => {
        if (action === 'read' && writesAtCrash >= knownFrom) return answerWith('duplicate');
        return writesAtCrash === lostAt ? answerWith('loss') : answerWith();
      }, duplicates);
      expect(findings, `seed ${seed}`).toContainEqual(expect.objectContaining({ name: 'loss' }));
    }
  });
});

it.each(['stale-read', 'lost-write'])('a lost write has only that name if %s is known', async (anomaly) => {
  const { findings, sweep } = await explore(
    ({ writesAtCrash }) => (writesAtCrash > 5 ? answerWith('stale-read', 'lost-write') : answerWith()),
    [{ anomaly }],
  );
  expect(new Set(findings.map(({ name }) => name))).toEqual(new Set(['lost-write']));
  expect(sweep.doubts).toBeUndefined();
});

it('a hook that never succeeds has no passed point', async () => {
  const result = await explore(({ action }) => (action === 'trim' ? refused : answerWith()));
  expect(shows(result, 'The hook `trim` never succeeded (HTTP 404)')).toBe(true);
  expect(result.sweep.points.filter(({ action }) => action === 'trim')).toMatchObject([{ outcome: 'SKIPPED' }]);
});

it('a refused write lowers the size of the values, and the result says so', async () => {
  const { sweep, findings } = await explore(({ input }) => (Number(input) > 10_000 ? refused : answerWith()));
  expect(findings).toEqual([]);
  expect(sweep.notes).toContain('Only values of up to about 6,000 bytes were tried');
});

it.each([
  ['damage', answerWith('damage')],
  ['no-recovery', refused],
])('an acknowledged large value that is not read back is %s without a fault', async (name, wrong) => {
  const { findings } = await explore(({ action, largestValue }) =>
    action === 'read' && largestValue > 4096 ? wrong : answerWith(),
  );
  expect(findings).toMatchObject([{ id: 'no-fault', name }]);
});
