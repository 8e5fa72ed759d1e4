/** A config file whose runs take milliseconds. */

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
