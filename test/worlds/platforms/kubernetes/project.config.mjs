// The config file in the image: quick simulator tests of a register in memory, of which one fails.
import { existsSync, rmSync } from 'node:fs';
import { defineConfig, definePattern, defineTarget } from 'pitchpole';
import { askOnce, often, usual } from 'pitchpole/sim';

const index = process.env.JOB_COMPLETION_INDEX;

export default defineConfig({
  builtIn: false,
  grep: '/register',
  duration: '2s',
  rate: 30,
  // Without a worker, `hold` blocks the main thread, which then cannot handle SIGTERM.
  workers: index === '1' ? 1 : 0,
  targets: [register('steady', []), register('forgetful', [often('kill')]), register('held', [], hold)],
});

function register(name, faults, start = () => {}) {
  const scenario = { ...usual, workload: 'register', faults, checkers: [] };
  return defineTarget({
    name,
    kind: 'mechanism',
    worlds: ['sim'],
    roles: () => ({ n1: 'replica' }),
    defaultNodes: 1,
    reference: {},
    node() {
      const values = new Map();
      const onRequest = ({ action, key, input }, reply) => {
        const value = values.get(key) ?? null;
        if (action === 'read') return reply({ type: 'ok', output: value });
        const [expected, replacement] = action === 'cas' ? input : [value, input];
        if (value !== expected) return reply({ type: 'fail', error: 'precondition', kind: 'precondition' });
        values.set(key, replacement);
        reply({ type: 'ok', output: null });
      };
      return { start, onMessage() {}, onRequest, inspect: () => ({}) };
    },
    clients: { register: askOnce({ completion: (body) => body }) },
    patterns: [
      definePattern({
        id: `${name}/register`,
        title: name,
        worlds: ['sim'],
        flaws: [],
        controls: [{ name: 'reads', about: 'reads are current', scenario }],
      }),
    ],
  });
}

/** Blocks a pod forever in the middle of its shard, if the test has asked for that. The replacement finds no request. */
function hold() {
  const request = `/results/hold-${index}`;
  if (!existsSync(request)) return;
  rmSync(request);
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
}
