import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, expect, test } from 'vitest';
import { composeFile } from './compose-file.ts';

const folder = mkdtempSync(join(tmpdir(), 'pitchpole-compose-'));
const file = join(folder, 'compose.yaml');
afterAll(() => rmSync(folder, { recursive: true, force: true }));

function read(text: string) {
  writeFileSync(file, text);
  return composeFile(pathToFileURL(file));
}

test('services become nodes and helpers, with all that the file says of them', () => {
  writeFileSync(join(folder, '.env'), 'TAG=1.4\n');
  writeFileSync(join(folder, 'more.env'), 'FROM_FILE=yes\n');
  const { container, helpers } = read(`
name: shop
x-store: &store
  image: "store:\${TAG}"
  command: serve --greeting "good day" --price $$5
  env_file: more.env
  environment: [PEERS=store1, "LEVEL=\${LEVEL:-info}"]
  ports: ["127.0.0.1:8080:80/tcp"]
  expose: [9000]
  restart: always
  depends_on:
    db: { condition: service_healthy }
    schema: { condition: service_completed_successfully }
services:
  store1:
    <<: *store
    volumes: ["data1:/var/lib/store", "./store.yaml:/etc/store.yaml:ro", "shared:/shared"]
  store2:
    <<: *store
    volumes: ["data2:/var/lib/store", "shared:/shared"]
  db:
    build: .
    entrypoint: ["/start"]
    user: 1000
    mem_limit: 1g
    container_name: shop-db
    networks: { back: { aliases: [postgres] }, front: }
    healthcheck: { test: ["CMD-SHELL", "pg_isready"], interval: 30s }
  schema: { image: schema }
volumes: { data1: {}, data2: {}, shared: {} }
`);
  expect(container('store1', ['store1', 'store2'], {})).toEqual({
    image: 'store:1.4',
    command: ['serve', '--greeting', 'good day', '--price', '$5'],
    environment: { FROM_FILE: 'yes', PEERS: 'store1', LEVEL: 'info' },
    ports: [80, 9000],
    dataFolder: '/var/lib/store',
    mounts: [
      { from: join(folder, 'store.yaml'), to: '/etc/store.yaml', writable: false },
      { volume: 'shared', to: '/shared' },
    ],
    after: ['db', 'schema'],
  });
  const others = helpers(['store1', 'store2'], {});
  expect(Object.keys(others)).toEqual(['db', 'schema']);
  expect(others.db).toMatchObject({
    ...{ image: 'shop-db', entrypoint: ['/start'], user: '1000', memory: 2 ** 30 },
    aliases: ['shop-db', 'postgres'],
    healthCheck: { command: 'pg_isready' },
  });
  expect(others.schema).toMatchObject({ image: 'schema', once: true });
});

test.each([
  ['services: { a: { image: a, privileged: true } }', '`privileged` is not taken over'],
  ['services: { a: { command: go } }', 'gives the service `a` no image'],
  ['services: { a: { image: "$' + '{NOWHERE:?say which}" } }', 'needs the variable NOWHERE (say which)'],
  ['services: { a: { image: a }', 'cannot be read'],
  ['services: { b: { image: b } }', 'has no service `a`'],
])('%s is refused', (text, reason) => {
  expect(() => read(text).container('a', ['a'], {})).toThrow(reason);
});
