import { chmodSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import Docker from 'dockerode';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { requireExternalImage } from '../images/pull.ts';
import { type MockEngine, mockEngine } from '../testing/mock-engine.ts';
import { credentialsFor, registryOf } from './credentials.ts';

const base64 = (text: string): string => Buffer.from(text).toString('base64');
let mock: MockEngine;
let answer: [number, unknown];
beforeEach(async () => {
  answer = [200, { status: 'Downloaded' }];
  mock = await mockEngine({
    get '/images/create'() {
      return answer;
    },
    '/images/': [404, { message: 'No such image' }],
  });
  vi.stubEnv('DOCKER_CONFIG', mock.folder);
  vi.stubEnv('DOCKER_AUTH_CONFIG', '');
});
afterEach(() => {
  vi.unstubAllEnvs();
  mock.close();
});
const writeConfig = (config: object): void => writeFileSync(join(mock.folder, 'config.json'), JSON.stringify(config));

test.each([
  ['redis', 'https://index.docker.io/v1/'],
  ['bitnami/redis:7', 'https://index.docker.io/v1/'],
  ['docker.io/library/redis', 'https://index.docker.io/v1/'],
  ['ghcr.io/me/mine@sha256:00', 'ghcr.io'],
  ['localhost/mine', 'localhost'],
  ['registry:5000/mine', 'registry:5000'],
])('the image %s belongs to the registry %s', (reference, registry) => {
  expect(registryOf(reference)).toBe(registry);
});

describe('the credentials of a registry are found', () => {
  test('in the file that `docker login` writes, including under a legacy URL key', async () => {
    writeConfig({
      auths: {
        'ghcr.io': { auth: base64('me:pass:word') },
        'https://old.example/v1/': { auth: base64('old:one') },
        'token.example': { auth: base64('me:'), identitytoken: 'abc' },
        'empty.example': {},
      },
    });
    const found = ['ghcr.io/a', 'old.example/a', 'token.example/a', 'empty.example/a', 'redis'].map((image) =>
      credentialsFor(image),
    );
    expect(await Promise.all(found)).toEqual([
      { username: 'me', password: 'pass:word', serveraddress: 'ghcr.io' },
      { username: 'old', password: 'one', serveraddress: 'old.example' },
      { identitytoken: 'abc', serveraddress: 'token.example' },
      undefined,
      undefined,
    ]);
  });

  test('with a helper program, for one registry or for all', async () => {
    const helper = join(mock.folder, 'docker-credential-test');
    writeFileSync(
      helper,
      `#!/bin/sh
read -r server || true
case "$server" in
  ghcr.io) echo '{"ServerURL":"ghcr.io","Username":"me","Secret":"s"}';;
  token.example) echo '{"ServerURL":"token.example","Username":"<token>","Secret":"t"}';;
  broken.example) echo 'the keychain is locked'; exit 1;;
  *) echo 'credentials not found in native keychain'; exit 1;;
esac
`,
    );
    chmodSync(helper, 0o755);
    vi.stubEnv('PATH', `${mock.folder}:${process.env.PATH}`);
    writeConfig({ credsStore: 'test' });
    expect(await credentialsFor('ghcr.io/a')).toEqual({ username: 'me', password: 's', serveraddress: 'ghcr.io' });
    expect(await credentialsFor('token.example/a')).toEqual({ identitytoken: 't', serveraddress: 'token.example' });
    expect(await credentialsFor('redis')).toBeUndefined();
    await expect(credentialsFor('broken.example/a')).rejects.toThrow('the keychain is locked');
    writeConfig({ credHelpers: { 'ghcr.io': 'test' }, auths: { 'b.example': { auth: base64('b:c') } } });
    expect(await credentialsFor('ghcr.io/a')).toMatchObject({ username: 'me' });
    expect(await credentialsFor('b.example/a')).toMatchObject({ username: 'b' });
  });

  test('in DOCKER_AUTH_CONFIG, which CI systems set', async () => {
    writeConfig({ auths: { 'ghcr.io': { auth: base64('file:f') } } });
    vi.stubEnv('DOCKER_AUTH_CONFIG', JSON.stringify({ auths: { 'ghcr.io': { auth: base64('ci:c') } } }));
    expect(await credentialsFor('ghcr.io/a')).toMatchObject({ username: 'ci' });
  });
});

describe('a missing image', () => {
  const find = (image: string): Promise<string> =>
    requireExternalImage(image, { engine: new Docker({ socketPath: mock.socketPath }), offline: false });

  test('is pulled with the credentials of its registry', async () => {
    writeConfig({ auths: { 'ghcr.io': { auth: base64('me:secret') } } });
    expect(await find('ghcr.io/me/mine:1')).toBe('ghcr.io/me/mine:1');
    const header = mock.requests.find(({ path }) => path.startsWith('/images/create'))?.headers['x-registry-auth'];
    expect(JSON.parse(Buffer.from(String(header), 'base64url').toString())).toEqual({
      username: 'me',
      password: 'secret',
      serveraddress: 'ghcr.io',
    });
  });

  test('that cannot be pulled fails with the registry’s message and a hint', async () => {
    answer = [404, { message: "pull access denied for mine, repository does not exist or may require 'docker login'" }];
    await expect(find('mine')).rejects.toMatchObject({
      message: expect.stringContaining('(Docker returned 404: pull access denied for mine,'),
      hint: expect.stringContaining('docker build -t mine .'),
    });
    answer = [200, { error: 'toomanyrequests: You have reached your pull rate limit.' }];
    await expect(find('redis')).rejects.toMatchObject({
      message: expect.stringContaining('(toomanyrequests: You have reached your pull rate limit.)'),
      hint: 'Log in with `docker login`, which raises the limit, or wait.',
    });
  });

  test('is pulled without credentials if the helper is missing, and a failed pull mentions the helper', async () => {
    writeConfig({ credsStore: 'missing-here' });
    expect(await find('redis')).toBe('redis');
    answer = [500, { message: 'unauthorized: authentication required' }];
    await expect(find('redis')).rejects.toThrow(
      /unauthorized: authentication required; docker-credential-missing-here returned no/,
    );
  });
});
