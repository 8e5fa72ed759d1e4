/** Config files whose runs take milliseconds. */

/** One pattern that passes, and one whose flaw cannot be reproduced. */
export const tinyConfig = (more = ''): string => `
const node = () => ({ start() {}, onMessage() {}, onRequest: (_, reply) => reply({}), inspect: () => ({}) });
const register = (connection) => ({
  invoke: ({ action }, done) =>
    connection.request(connection.node, {}, 3e8, () => done(action === 'cas' ? { type: 'fail', error: 'no' } : { type: 'ok', output: null })),
  close() {},
});
const writesNothing = { workloadOptions: { readShare: 1 }, workload: 'register' };
const scenario = { ...writesNothing, concurrency: 2, rate: 50, duration: '200ms', settle: 0, observeEvery: 0, faults: [], checkers: [] };
const card = { section: 'Mine', symptoms: 'None.' };
const flaw = { name: 'harmless', about: 'nothing is missing', switches: {}, expect: ['lost-write'], scenario };
const patterns = [
  { id: 'mine/good', title: 'Good', card, worlds: ['sim'], flaws: [], controls: [{ name: 'load', about: 'the load', scenario }] },
  { id: 'mine/bad', title: 'Bad', card, worlds: ['sim'], flaws: [flaw] },
];
const mine = {
  name: 'mine', kind: 'mechanism', worlds: ['sim'], roles: () => ({ n1: 'only' }), defaultNodes: 1,
  reference: {}, node, clients: { register }, patterns,
};
export default { targets: [mine], builtIn: false, workers: 0, seeds: 4, seed: 1, ${more} };
`;

/** Two targets of eleven patterns, and `broken`, whose only pattern fails. The buggy variant forgets every write. */
export const forgetfulConfig = `
const node = (_, { forgets }) => {
  const values = new Map();
  return {
    start() {}, onMessage() {}, inspect: () => ({}),
    onRequest({ action, key, input }, reply) {
      if (action === 'write' && !forgets) values.set(key, input);
      reply(action === 'read' ? (values.get(key) ?? null) : null);
    },
  };
};
const register = (connection) => ({
  invoke: ({ action, key, input }, done) =>
    connection.request(connection.node, { action, key, input }, 3e8, ({ kind, body }) =>
      done(kind === 'answer' ? { type: 'ok', output: body } : { type: 'info', error: kind })),
  close() {},
});
const scenario = {
  workload: 'register', workloadOptions: { casShare: 0 }, concurrency: 2, rate: 200, duration: '200ms', settle: 0,
  observeEvery: 0, faults: [], checkers: [],
};
const flaw = { name: 'forgets', about: 'writes are dropped', switches: { forgets: true }, expect: ['stale-read'], scenario };
const target = (name, count, forgets) => ({
  name, kind: 'mechanism', worlds: ['sim'], roles: () => ({ n1: 'only' }), defaultNodes: 1, reference: { forgets }, node,
  clients: { register },
  patterns: Array.from({ length: count }, (_, i) => ({ id: name + '/p' + i, title: 'P', worlds: ['sim'], flaws: [flaw] })),
});
const targets = [target('a', 11, false), target('b', 11, false), target('broken', 1, true)];
export default { targets, builtIn: false, workers: 0, seeds: 1, seed: 1 };
`;
