/** The services of `flows.mjs`, with all the promises that they keep. */
import {
  batch,
  type Contract,
  type ContractCall,
  defineService,
  fanOut,
  proxy,
  sampling,
  shadow,
  type Target,
} from '../../api/index.ts';

const route =
  <Result>(name: string) =>
  ({ key, post }: ContractCall) =>
    post<Result>(`/${name}/${key}`);

const contracts = {
  batch: () =>
    batch({
      dependency: 'v1',
      maxWait: '1s',
      minInterval: '1s',
      flushesAt: 5,
      maxInFlight: 1,
      ordered: true,
      acknowledges: 'buffered',
      redeliversWithin: '1s',
      client: { submit: route('submit'), flush: route('flush') },
    }),
  fanOut: () =>
    fanOut({
      workers: 'web',
      deadline: '1s',
      ordered: true,
      minConcurrency: 2,
      maxConcurrency: 2,
      failsFast: true,
      stopsDispatch: true,
      cancels: true,
      client: { query: route('query') },
    }),
  sampling: (_, share) =>
    sampling({
      share,
      visibleWithin: '100ms',
      followsParent: true,
      client: { emit: ({ input, post }) => post(`/emit/${input.id}/${input.parentSampled}`), sample: route('sample') },
    }),
  shadow: (_, share) =>
    shadow({
      production: 'v1',
      shadow: 'v2',
      share,
      addedDelay: '200ms',
      exactCopies: true,
      copiesOnce: true,
      client: { call: route('mirror') },
    }),
  proxy: (variant) =>
    proxy({
      backends: 'web',
      recovery: '1s',
      maxFails: 1,
      ejectFor: '1s',
      retriesElsewhere: true,
      maxAttempts: 2,
      deadline: '1s',
      weights: [1, 1, 1, 1],
      sticky: ['hash', 'modulo'].includes(variant),
      client: { call: route('forward') },
    }),
} satisfies Record<string, (variant: string, share: number) => Contract>;

export type Flow = keyof typeof contracts;

export const flowOf = (flow: Flow, variant: string, share = 0.5): Target =>
  defineService({
    name: 'flows',
    programs: {
      app: {
        entry: new URL('./flows.mjs', import.meta.url),
        ports: [80],
        environment: { VARIANT: variant, SHARE: `${share}` },
      },
    },
    stubs: { v1: { as: 'backend' }, v2: { as: 'backend' }, web: { as: 'backend', replicas: 4 } },
    implements: contracts[flow](variant, share),
  });
