import { describe, expect, it } from 'vitest';
import { createRandom } from '../harness/core/util/random.ts';
import { quiet } from '../harness/run/run.fixture.ts';
import { durationOption } from '../nemeses/options.ts';
import { notebook } from '../targets/catalogue/notebook.fixture.ts';
import { nothing, sleep, timeLimit } from './generators.ts';
import {
  checkers,
  defineFlaw,
  defineService,
  defineTarget,
  faultPlan,
  type History,
  httpClient,
  seconds,
} from './index.ts';

const flaw = { name: 'bug', about: 'a bug', switches: {}, expect: [] };

describe('durations as text', () => {
  it('work in every field of a scenario', () => {
    const { scenario, inDocker } = defineFlaw({
      ...flaw,
      scenario: {
        ...quiet,
        duration: '1m',
        settle: '1.5s',
        observeEvery: '250ms',
        liveness: { within: '3s' },
        workloadOptions: { staleWithinMs: '2s', label: '2s' },
        varied: { workloadOptions: { pollMs: ['1s', 5] } },
        faults: [
          {
            during: ['10%', '2s'],
            of: { mix: [[1, { nemesis: 'slow', lasts: ['1s', seconds(2)], gap: '1h', options: { meanMs: '0.1s' } }]] },
          },
        ],
      },
      inDocker: { duration: '2m' },
    });
    expect(scenario).toMatchObject({
      duration: 60e9,
      settle: 1.5e9,
      observeEvery: 250e6,
      liveness: { within: 3e9 },
      workloadOptions: { staleWithinMs: 2000, label: '2s' },
      varied: { workloadOptions: { pollMs: [1000, 5] } },
      faults: [
        {
          during: [{ share: [0.1, 0.1] }, 2e9],
          of: { mix: [[1, { lasts: [1e9, 2e9], gap: 3600e9, options: { meanMs: 100 } }]] },
        },
      ],
    });
    expect(inDocker).toEqual({ duration: 120e9 });
  });

  it('work in the builders of fault plans', () => {
    const { every, fault } = faultPlan;
    expect(every(['2s', '5s'], fault('kill', '1s'))).toEqual(
      every([seconds(2), seconds(5)], fault('kill', seconds(1))),
    );
  });

  it('work in a service and its health checks', () => {
    const container = {
      image: 'store',
      ports: [80],
      healthCheck: { command: '1s', every: '2s', within: seconds(3) },
    } as const;
    const { system, patterns } = defineService({
      name: 'store',
      container: () => container,
      helpers: () => ({ db: container }),
      clients: { register: httpClient({}) },
      faults: { crash: ['pause', { nemesis: 'kill', lasts: '1s' }] },
      scenario: { duration: '30s' },
    });
    const healthCheck = { command: '1s', every: 2e9, within: 3e9 };
    expect(system?.container('n1', ['n1'], {})).toMatchObject({ healthCheck });
    expect(system?.helpers?.(['n1'], {})).toMatchObject({ db: { healthCheck } });
    const faults = [{ nemesis: 'pause' }, { nemesis: 'kill', lasts: 1e9 }];
    expect(patterns[0]?.controls?.[0]?.scenario).toMatchObject({ duration: 30e9, faults });
  });

  it('work in the options of checkers and nemeses, and in generators', () => {
    const call = { index: 0, process: 0, node: 'n1', action: 'call', input: null, calledAt: 0, returnedAt: seconds(5) };
    const operations = [{ ...call, completion: { type: 'ok', output: null } }];
    const history = {
      header: { nodes: ['n1'] },
      operations,
      faults: [],
      events: [],
      observations: [],
      endedAt: seconds(9),
    };
    const verdictWithin = (withinMs: '1s' | '8s') =>
      checkers.deadline({ withinMs }).check(history as unknown as History).valid;
    expect([verdictWithin('1s'), verdictWithin('8s')]).toEqual(['invalid', 'valid']);
    expect(durationOption({ downMs: '2s' }, 'downMs', 1)).toBe(2e9);
    const context = { now: 0, random: createRandom(1), free: [0], threads: 1, nodes: ['n1'] };
    expect(timeLimit('1s', sleep('2s')).next(context)).toMatchObject({ kind: 'wait', until: 1e9 });
  });

  it('are refused by name if they are invalid', () => {
    const soon = 'soon' as '1s';
    expect(() => defineFlaw({ ...flaw, scenario: { ...quiet, settle: soon } })).toThrow('`settle`: "soon"');
    expect(() => checkers.deadline({ withinMs: soon })).toThrow('`withinMs`: "soon"');
    expect(() => durationOption({ downMs: soon }, 'downMs', 1)).toThrow('`downMs` is "soon"');
    expect(() => timeLimit(soon, nothing)).toThrow('"soon"');
  });
});

it('a target without text is returned as it is', () => {
  expect(defineTarget(notebook)).toBe(notebook);
});

it.each(['container', 'helpers'])('`%s` as an object is refused', (key) => {
  const service = { name: 'store', clients: {}, container: () => ({ image: 'store', ports: [80] }), [key]: {} };
  expect(() => defineService(service)).toThrow(`\`${key}\` must be a function.`);
});
