/** Generated services that would mislead a comparison by sums, by names or by shapes. Each kind has a buggy and a sound form. */
import { defineService, flow } from '#api/index';
import { createRandom } from '#harness/core/util/random';

const race = { test: 'races', ifBuggy: /^race\/main\.act$/ };
const halfDone = { test: 'all-or-nothing', ifBuggy: /^partial-effect\/main\.act\/api$/ };

/** `ifBuggy` matches the findings, or the reasons why the test is inconclusive. The sound form has neither. */
export const kinds = {
  transfer: race,
  counter: race,
  secret: race,
  gap: race,
  duration: race,
  provider: race,
  reconnect: halfDone,
  rollback: halfDone,
  exit: { test: 'races', ifBuggy: /api crashed/ },
  unseen: { test: 'races', ifBuggy: /changes `accounts`.* function/ },
};

export interface AccountDesign {
  readonly kind: keyof typeof kinds;
  readonly isBuggy: boolean;
  /** The name of both a balance and a sequence. */
  readonly column: string;
  readonly start: number;
}

export function accountDesignOf(seed: number): AccountDesign {
  const [random, names] = [createRandom(seed), Object.keys(kinds)];
  return {
    kind: names[Math.floor(seed / 2) % names.length] as AccountDesign['kind'],
    isBuggy: seed % 2 === 1,
    column: random.pick(['times_used', 'member_no', 'last_id', 'age', 'tokens_left', 'play_time_ms']),
    start: random.pick([0, 900_000, 1_500_000_000, 2_100_000_000_000]),
  };
}

const ok = () => ({});

export const accountsOf = (design: AccountDesign) =>
  defineService({
    name: 'accounts',
    programs: {
      db: { server: 'postgres', environment: { POSTGRES_HOST_AUTH_METHOD: 'trust' } },
      api: {
        entry: new URL('./programs/accounts.ts', import.meta.url),
        args: [JSON.stringify(design)],
        ports: [8080],
        after: ['db'],
        restart: 'always',
      },
    },
    nodes: ['api'],
    stubs: {
      'p.example': {
        effects: { 'POST /quote': 'none' },
        'POST /quote': ok,
        'PUT /files/:name': ok,
        'POST /rooms': ok,
        'DELETE /rooms/:id': ok,
      },
    },
    actions: {
      main: flow()
        .step('act', ({ key, post }) => post(`/${key}`))
        .read('all', ({ key, get }) => get(`/${key}`)),
    },
  });
