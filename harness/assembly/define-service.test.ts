import { expect, test } from 'vitest';
import { defineService } from './define-service.ts';

const service = (clientNodes?: readonly string[]) =>
  defineService({
    name: 'shop',
    nodes: ['api', 'db'],
    container: () => ({ image: 'shop', ports: [80] }),
    clients: {},
    ...(clientNodes === undefined ? {} : { clientNodes }),
  });

test('each replica of a service is a node', () => {
  const { roles, defaultNodes, patterns } = defineService({
    name: 'shop',
    nodes: ['api'],
    replicas: (name) => (name === 'api' ? ['api-1', 'api-2'] : [name]),
    container: () => ({ image: 'shop', ports: [80] }),
    clients: { register: () => ({}) as never },
  });
  expect(roles(defaultNodes)).toEqual({ 'api-1': 'node', 'api-2': 'node' });
  expect(patterns.map(({ id }) => id)).toContain('shop/partition');
});

test('clients use all nodes, or only the client nodes', () => {
  expect(service().clientRole).toBeUndefined();
  const { clientRole, roles } = service(['api']);
  expect(Object.entries(roles(2)).filter(([, role]) => role === clientRole)).toEqual([['api', 'node']]);
  expect(() => service(['web'])).toThrow('The service `shop` has no node `web`.');
  expect(() => service([])).toThrow('no node for clients');
});

test('a test can combine nemeses and fault plans', () => {
  const planned = { nemesis: 'pause', first: 1, lasts: 1 };
  const { patterns } = defineService({
    name: 'shop',
    container: () => ({ image: 'shop', ports: [80] }),
    clients: { register: () => ({}) as never },
    faults: { calm: [], storm: ['kill', planned] },
  });
  expect(patterns.map(({ id }) => id)).toEqual(['shop/calm', 'shop/storm']);
  expect(patterns.map(({ controls = [] }) => controls[0]?.scenario.faults)).toEqual([
    [],
    [expect.objectContaining({ nemesis: 'kill' }), planned],
  ]);
});

test("the scenario's checkers replace only those of the service that have the same name", () => {
  const [kept, replaced, replacement] = ['crashes', 'slo', 'slo'].map((name, id) => ({ name, id, check() {} }));
  const { patterns } = defineService({
    name: 'shop',
    container: () => ({ image: 'shop', ports: [80] }),
    clients: { register: () => ({}) as never },
    checkers: [kept, replaced] as never,
    scenario: { checkers: [replacement] as never },
  });
  expect(patterns[0]?.controls?.[0]?.scenario.checkers).toEqual([replacement, kept]);
});

test('with Compose, every service but a job is a node, and clients use the one with an HTTP port', () => {
  const stack = (ports: Record<string, number[]>) =>
    defineService({
      name: 'shop',
      describe: () =>
        Object.fromEntries(
          Object.entries(ports).map(([name, publishedPorts]) => [name, { isJob: name === 'migrate', publishedPorts }]),
        ),
      container: () => ({ image: 'shop', ports: [80] }),
      clients: {},
    });
  expect(stack({ api: [80], worker: [], migrate: [], db: [5432] }).roles(3)).toEqual({
    api: 'node',
    worker: 'behind',
    db: 'behind',
  });
  expect(() => stack({ api: [80], admin: [81] }).roles(2)).toThrow('api, admin all publish a port');
});
