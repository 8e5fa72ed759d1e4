import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { afterAll, afterEach, expect, test, vi } from 'vitest';
import { createSecrets } from '../../core/secrets/secrets.ts';
import { learnContainer } from '../common/container-secrets.ts';
import { completeMounts } from '../docker/storage/mounts.ts';
import { composeFile } from './compose-file.ts';

const folder = mkdtempSync(join(tmpdir(), 'pitchpole-variables-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));
afterEach(() => vi.unstubAllEnvs());

/** In the files, `%` stands for `$`. */
function recorded(files: Record<string, string>, environment: Record<string, string>) {
  for (const [name, text] of Object.entries({ '.env': '', ...files })) {
    writeFileSync(join(folder, name), text.replaceAll('%', '$'));
  }
  for (const entry of Object.entries({ ...environment, PITCHPOLE_COMPOSE: 'built-in' })) vi.stubEnv(...entry);
  return composeFile(join(folder, 'compose.yaml')).container('api', ['api'], {}).resolvedWith;
}

test('the variables that the files read from the environment are recorded, and no others', () => {
  const compose = `
x-app: &app
  image: shop:%{TAG:-%{OTHER_TAG}}
  environment: { BUG: '%{BUG:-none}', BARE: , LITERAL: fixed, UNSET: '%{PITCHPOLE_UNSET:-}', AT: '%HOME' }
include: [more.yaml]
services:
  # %{COMMENT}
  api: { <<: *app, command: 'echo %%ESCAPED %{FROM_FILE}', env_file: app.env }
  worker: { extends: { file: base.yaml, service: base }, environment: [LISTED] }`;
  const files = {
    'compose.yaml': compose,
    '.env': 'FROM_FILE=%{INDIRECT}',
    'app.env': 'A=%{IN_ENV_FILE}',
    'more.yaml': 'services: { db: { image: "db:%{INCLUDED}" } }',
    'base.yaml': 'services: { base: { image: base, user: "%{EXTENDED}" } }',
  };
  const used = ['OTHER_TAG', 'BUG', 'BARE', 'INDIRECT', 'IN_ENV_FILE', 'INCLUDED', 'EXTENDED', 'LISTED'];
  const set = (names: string[]) => Object.fromEntries(names.map((name) => [name, '1']));
  const variables = { ...set(used), TAG: '08f12e60aa22698ec6bb2cd6b43ccc6a806603dd' };
  expect(recorded(files, { ...variables, ...set(['LITERAL', 'COMMENT', 'ESCAPED']) })).toEqual({ variables });
});

test('a secret is recorded by name only, whether its name, its value or its use gives it away', () => {
  const compose = `
services:
  api:
    image: shop
    command: [serve, --requirepass, '%{FLAG}']
    secrets: [token]
    environment:
      - POSTGRES_PASSWORD=%{UNDER_KEY:-x}
      - URL=postgres://app:%{IN_URL}@%{DB_HOST}/shop
      - ALL=%PGPASSWORD %STRIPE_KEY %DATABASE_URL %JDBC %MYSQL %OPAQUE %COPY %KEYSPACE %TOKEN_TTL %PLAIN_URL
secrets: { token: { environment: CONTENT } }`;
  const secrets = {
    ...Object.fromEntries(['FLAG', 'UNDER_KEY', 'IN_URL', 'CONTENT', 'STRIPE_KEY'].map((name) => [name, 'x'])),
    PGPASSWORD: 'hunter2',
    COPY: 'app/hunter2',
    DATABASE_URL: 'postgres://app:p/w@db/shop',
    JDBC: 'jdbc:postgresql://db/shop?user=app&password=x',
    MYSQL: 'app:pw@tcp(db)/shop',
    OPAQUE: 'Zm9vYmFyYmF6cXV4MTIzNDU2',
  };
  const others = { DB_HOST: 'db', KEYSPACE: 'shop', TOKEN_TTL: '5s', PLAIN_URL: 'redis://redis:6379/0' };
  expect(recorded({ 'compose.yaml': compose }, { ...secrets, ...others })).toEqual({
    unrecorded: Object.keys(others).sort(),
    secrets: Object.keys(secrets).sort(),
  });
});

test('the project name is recorded if it comes from the folder and names an image', () => {
  const variables = { COMPOSE_PROJECT_NAME: basename(folder).toLowerCase() };
  expect(recorded({ 'compose.yaml': 'services: { api: { build: . } }' }, {})).toEqual({ variables });
  expect(recorded({ 'compose.yaml': 'name: shop\nservices: { api: { build: . } }' }, {})).toBeUndefined();
});

test('a secret is masked wherever it is mounted, and a config is not', () => {
  const compose = `
services:
  api:
    image: shop
    secrets: [{ source: a, target: /etc/login }, { source: b, target: /app/other }]
    configs: [c]
secrets: { a: { file: login.txt }, b: { environment: CONTENT } }
configs: { c: { content: plain-settings } }`;
  recorded({ 'compose.yaml': compose, 'login.txt': 'correct-horse\n' }, { CONTENT: 'battery-staple' });
  const secrets = createSecrets();
  const container = composeFile(join(folder, 'compose.yaml')).container('api', ['api'], {});
  learnContainer(secrets, completeMounts('api', container, []));
  expect(secrets.mask('correct-horse battery-staple plain-settings')).toBe('*** *** plain-settings');
});
