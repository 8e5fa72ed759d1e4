import { resolve } from 'node:path';
import { expect, test } from 'vitest';
import { defineService } from '../assembly/define-service.ts';
import type { Service } from './service.ts';

const define = (more: object) => defineService({ name: 'jobs', clients: {}, ...more } as Service);
const container = () => ({ image: 'jobs', ports: [80] });

test('programs alone describe a service that runs only in the simulator', () => {
  const { worlds, roles, system } = define({
    programs: {
      db: { server: 'postgres' },
      migrate: { entry: 'migrate.js', once: true, after: ['db'] },
      api: { entry: 'api.js', ports: [80], replicas: 2, after: ['migrate'], restart: 'on-failure' },
      worker: new URL('file:///srv/worker.js'),
    },
  });
  const nodes = Object.keys(roles(4));
  expect([worlds, roles(4)]).toEqual([['sim'], { db: 'behind', 'api-1': 'node', 'api-2': 'node', worker: 'behind' }]);
  expect(system?.container('api-2', nodes, {})).toMatchObject({ aliases: ['api'], restart: { on: 'failure' } });
  expect(system?.helpers?.(nodes, {})).toEqual({ migrate: expect.objectContaining({ once: true, after: ['db'] }) });
  expect(system?.programs?.({})).toMatchObject({
    api: { entry: resolve('api.js') },
    worker: { entry: '/srv/worker.js' },
  });
});

test('a service with containers of its own runs in both worlds', () => {
  expect(define({ container }).worlds).toEqual(['docker', 'sim']);
  expect(define({ container, programs: { n1: 'api.js' } }).worlds).toEqual(['docker', 'sim']);
});

test.each([
  ['does not say what to run', {}],
  ['The program `api` does not say what to run', { programs: { api: { ports: [80] } } }],
  ['has no option `env`', { programs: { api: { entry: 'a.js', env: {} } } }],
  ['has "mysql" as `server`', { programs: { db: { server: 'mysql' } } }],
  ['has both `server` and `entry`', { programs: { db: { server: 'redis', entry: 'a.js' } } }],
  ['`programs` has no `db`', { programs: { api: { entry: 'a.js', after: ['db'] } } }],
  ['`replicas`, which is only for a service without containers', { container, programs: { n1: { replicas: 2 } } }],
])('a mistake is reported: %s', (message, more) => {
  expect(() => define(more)).toThrow(message);
});
