/** The service of the case in the variable CASE, whose server is in the folder SERVER. */
import { consensus, defineConfig, defineService, httpClient, keyValue, log, replication } from 'pitchpole';

const { subject, nodes, promises, functions, breaks = '', when = '', neverWorks } = JSON.parse(process.env.CASE ?? '');

const hookNames = [
  'transfer',
  'snapshot',
  'maintain',
  'leave',
  'addLearner',
  'join',
  'rebuild',
  'compact',
  'trim',
  'promote',
  'rejoin',
  'switchover',
];
const requiredOperations = { log: ['append', 'poll'], replication: ['read', 'write', 'isPrimary'] }[subject] ?? [
  'read',
  'write',
];
const storesTexts = subject === 'keyValue' && !functions.includes('find') && !functions.includes('writeMany');

const call =
  (name) =>
  ({ key, input, text, post }) =>
    post('/call', { name, key, input: (storesTexts ? text : undefined) ?? input ?? null });

async function watch({ input, node, address, signal, emit }) {
  const response = await fetch(`http://${address(node)}/watch?from=${input ?? ''}`, { signal });
  if (!response.ok) throw new Error(`HTTP ${response.status}`);
  let rest = '';
  for await (const bytes of response.body) {
    const lines = (rest + Buffer.from(bytes).toString()).split('\n');
    rest = lines.pop();
    for (const line of lines) emit(JSON.parse(line));
  }
}

const functionsOf = (names) => Object.fromEntries(names.map((name) => [name, name === 'watch' ? watch : call(name)]));
const client = functionsOf([...requiredOperations, ...functions.filter((name) => !hookNames.includes(name))]);
const ownHooks = functions.filter((name) => hookNames.includes(name));
const hooks = ownHooks.length === 0 ? {} : { hooks: functionsOf(ownHooks) };

// The last node is then a gateway.
const hasGateway = functions.includes('writeElsewhere');
const members = ['n1', 'n2', 'n3'];

const tested =
  subject === 'workload'
    ? { ...promises, ...hooks, clients: { register: httpClient(client) } }
    : {
        implements: { consensus, keyValue, log, replication }[subject]({
          ...promises,
          ...hooks,
          ...(hasGateway && { members }),
          client,
        }),
      };

const db = defineService({
  name: 'db',
  nodes,
  ...(hasGateway && { clientNodes: ['n4'] }),
  container: (_, all) => ({
    image: 'none',
    mounts: [{ from: process.env.SERVER, to: '/app' }],
    command: ['/app/server'],
    ports: [8080],
    dataFolder: '/data',
    environment: {
      NODES: (hasGateway ? members : all).join(','),
      BREAKS: breaks,
      WHEN: when,
      NEVER_WORKS: neverWorks ? '1' : '',
      MIRRORS: promises.toleratesDamagedMinority ? '1' : '',
      DETECTS_DAMAGE: promises.detectsDamage ? '1' : '',
      DEDUPLICATES: promises.deduplicates ? '1' : '',
      RETAINS: String(promises.retains ?? ''),
    },
  }),
  ...((when === 'upgrade' || breaks === '') && { upgrade: { environment: { RELEASE: '2' } } }),
  ...(nodes > 1 && !hasGateway && { inspect: '/status', leads: (state) => state.leads && { term: state.term } }),
  scenario: { recoverWithin: '20s' },
  ...tested,
});

export default defineConfig({ targets: [db], builtIn: false, offline: true });
