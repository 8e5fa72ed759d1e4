import { expect, test } from 'vitest';
import type { SystemContainer } from '../../core/model/stack/container.ts';
import type { Connection, RunningStack } from '../../core/model/target.ts';
import { outsideStores } from './outside.ts';

function found(name: string, value: string, isIsolated = false): readonly string[] {
  const runtimeOptions = { extra_hosts: ['legacy=192.0.2.9', 'gateway.example=host-gateway'] };
  const containers = new Map<string, SystemContainer>([
    ['api', { image: 'api', ports: [80], environment: { [name]: value }, runtimeOptions }],
    ['db', { image: 'postgres', ports: [5432], aliases: ['own.example'] }],
  ]);
  const stack: RunningStack = { containers, isIsolated, learnSecret() {} };
  return outsideStores({ node: 'api', stack } as Connection);
}

test.each([
  ['URL', 'postgresql+psycopg://ann:p@ss.word@db.example:5432/app', 'db.example'],
  ['URL', 'jdbc:mysql://192.0.2.1/app', '192.0.2.1'],
  ['URL', 'jdbc:mysql://db.example/app?password=a@b.c', 'db.example'],
  ['URL', 'mongodb://db:1,db.example:2/app', 'db.example'],
  ['DSN', 'user=ann host=db.example password=a.b', 'db.example'],
  ['DSN', 'ann:a.b@tcp(db.example:3306)/app', 'db.example'],
  ['PGHOST', 'legacy', 'legacy'],
  ['ELASTICSEARCH_URL', 'https://search.example:9200/', 'search.example'],
])('%s=%s names a store outside the run, unless the network has no way out', (name, value, host) => {
  expect(found(name, value)).toEqual([`${host} (\`${name}\` of api)`]);
  expect(found(name, value, true)).toEqual([]);
});

test.each([
  ['DATABASE_URL', 'postgres://ann:a.b@own.example/app'],
  ['DATABASE_URL', 'sqlite:///data/app.db'],
  ['REDIS_URL', 'redis://127.0.0.1'],
  ['DB_HOST', 'gateway.example'],
  ['DB_HOST', '/run/mysqld.sock'],
  ['DB_PASSWORD', 'a.b'],
  ['SITE_URL', 'https://shop.example'],
])('%s=%s names none', (name, value) => {
  expect(found(name, value)).toEqual([]);
});
