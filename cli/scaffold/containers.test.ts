import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import type { Context } from '../../controller/context.ts';
import { fromCompose } from './containers.ts';

function sectionOf(services: string, port?: number) {
  const folder = mkdtempSync(join(tmpdir(), 'pitchpole-new-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'compose.yaml'), `services: { ${services} }`);
  let remarks = '';
  const stderr = { write: (text: string) => (remarks += text) };
  const { lines, ...section } = fromCompose(
    { folder, stderr } as unknown as Context,
    { files: ['compose.yaml'] },
    undefined,
    port,
  );
  return { ports: /ports: \{ (.*?) \}/.exec(lines.join('\n'))?.[1], ...section, remarks, nodes: lines[1] };
}

test.each([
  ['a database', 'db: { image: db, ports: ["5432:5432"] }, shop: { image: s, ports: [80] }', 'shop: [80]'],
  ['a debugger', 'api: { image: api, ports: [9229, 3000] }', 'api: [3000]'],
  ['an internal service', 'api: { image: a, expose: [80] }, edge: { image: e, ports: [81] }', 'edge: [81]'],
])('requests are not sent to the port of %s', (_, services, ports) => {
  expect(sectionOf(services)).toMatchObject({ ports, remarks: '' });
});

test.each([
  ['a numbered name', 'node1: { build: ., ports: [80] }, node2: { build: ., ports: [80] }', 'node1: [80], node2: [80]'],
  ['an image', 'leader: { image: s, ports: [80] }, replica: { image: s, ports: [80] }', 'leader: [80], replica: [80]'],
  ['a build', 'east: { build: ., expose: [80] }, west: { build: ., expose: [80] }', 'east: [80], west: [80]'],
])('services that share a port and %s all get requests', (_, services, ports) => {
  expect(sectionOf(services)).toMatchObject({ ports, remarks: '' });
});

test('another command in the same build gets no requests', () => {
  const services = 'api: { build: ., ports: [80] }, billing: { build: ., command: bill, ports: [80] }';
  expect(sectionOf(services).ports).toBe('api: [80]');
});

test('among different services with a port, the API is chosen and the choice is reported', () => {
  expect(sectionOf('adminer: { image: a, ports: [8080] }, orders-api: { image: o, ports: [8080] }')).toMatchObject({
    ports: "'orders-api': [8080]",
    remarks: expect.stringContaining('adminer, orders-api all have a port. Sending requests to orders-api.'),
  });
});

test('without any HTTP port, neither the worker nor the database gets requests', () => {
  const services = 'api: { image: app }, db: { image: db, ports: [5432] }, worker: { image: app }';
  expect(sectionOf(services)).toMatchObject({ ports: 'api: [8080]', remarks: expect.stringContaining('Assuming') });
  expect(sectionOf(services, 3000).ports).toBe('api: [3000]');
});

test.each([
  ['curl -f http://localhost:3000/health/ready || exit 1', '/health/ready'],
  ['curl -f http://localhost:9000/metrics', '/'],
])('with the health check `%s`, the example requests %s', (command, path) => {
  expect(sectionOf(`api: { image: api, ports: [3000], healthcheck: { test: "${command}" } }`).path).toBe(path);
});

test.each([
  [
    'traces: { image: jaegertracing/all-in-one, ports: [16686] }',
    'wallet: { image: w, ports: [3100] }',
    'wallet: [3100]',
  ],
  ['bus: { image: "nats:2", ports: [4222], expose: [8222] }', 'talk: { image: t, ports: [3000] }', 'talk: [3000]'],
  [
    'search-server: { image: opensearchproject/opensearch, ports: [9200] }',
    'ui: { image: u, expose: [81] }',
    'ui: [81]',
  ],
  ['store: { image: postgres }, a-runner: { image: r }', 'flows: { image: f, ports: [5678] }', 'flows: [5678]'],
  ['a: { image: a, ports: [81] }', 'b: { image: b, ports: [82], depends_on: [a] }', 'b: [82]'],
  ['etcd: { image: etcd, ports: [2379] }', 'edge: { image: e, ports: [9443, 9180, 9080] }', 'edge: [9080]'],
  ['s3: { image: minio/minio, ports: [9000] }', 'wiki: { image: w, environment: [PORT=81] }', 'wiki: [81]'],
  ['nginx: { image: nginx, ports: [443] }', 'site: { image: s, expose: [5000] }', 'site: [5000]'],
])('beside %s, requests go to %s in either order', (other, application, ports) => {
  expect(sectionOf(`${other}, ${application}`).ports).toBe(ports);
  expect(sectionOf(`${application}, ${other}`).ports).toBe(ports);
});

test('a service that is named like a task is no node, unless it always restarts', () => {
  const services = 'api: { image: a, ports: [80] }, db-init: { image: a }, setup-queue: { image: a, restart: always }';
  expect(sectionOf(services)).toMatchObject({
    nodes: expect.stringContaining("['api', 'setup-queue']"),
    remarks: expect.stringContaining('db-init looks like a one-off task'),
  });
});

test('a mount that a run would refuse is reported', () => {
  expect(sectionOf('api: { image: a, ports: [80], volumes: ["/dev/zero:/zero"] }').remarks).toContain('a device');
});

test.each(['mail', 'inbox', 'mailserver', 'smtp'])('an inbox named %s does not get the requests', (name) => {
  expect(sectionOf(`${name}: { image: n, ports: [8025] }, store: { image: n, ports: [3000] }`).ports).toBe(
    'store: [3000]',
  );
});

test('the published TCP ports are listed, and only an unlisted port is added to the config', () => {
  const { published, linesWith } = sectionOf(
    'app: { image: a, ports: ["81:80", "53:53/udp"] }, mail: { image: m, ports: ["70-79:25"] }',
  );
  expect(published).toEqual([
    { service: 'app', port: 80, hostPort: 81 },
    { service: 'mail', port: 25 },
  ]);
  expect(linesWith([{ service: 'mail', port: 25 }])[0]).toContain('{ app: [80] }');
  expect(linesWith([{ service: 'mail', port: 26 }])[0]).toContain('{ app: [80], mail: [25, 26] }');
});
