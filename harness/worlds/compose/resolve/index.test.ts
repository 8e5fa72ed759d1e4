import { basename, dirname, join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { resolveProject } from './index.ts';
import { fixture } from './testing/fixtures.ts';
import { INVALID } from './testing/invalid.ts';
import { serviceWith, writeProject } from './testing/scratch.ts';

const builtIn = (file: string) => resolveProject([file], { resolver: 'built-in', environment: {} });
const refusal = (message: unknown, hint: unknown = expect.any(String)) =>
  expect.objectContaining({ code: 'bad-usage', message, hint });

describe('the files', () => {
  test.each([
    [['compose.yaml', 'compose.override.yaml'], 2],
    [['docker-compose.yml', 'compose.override.yml', 'docker-compose.override.yml'], 2],
    [['stack.yaml', 'compose.override.yaml'], 1],
  ])('of %j, the first %i are used', (names, count) => {
    const { files } = builtIn(writeProject(Object.fromEntries(names.map((name) => [name, serviceWith()]))));
    expect(files.map((file) => basename(file))).toEqual(names.slice(0, count));
  });

  test('one that is nested too deeply is refused before any resolver reads it', () => {
    const file = writeProject({ 'compose.yaml': `x-a: ${'['.repeat(10_000)}${']'.repeat(10_000)}` });
    expect(() => resolveProject([file])).toThrow(refusal(expect.stringContaining('more than 200 levels of nesting')));
  });

  test('a folder is not a Compose file', () => {
    const folder = dirname(writeProject({ 'compose.yaml': serviceWith() }));
    expect(() => builtIn(folder)).toThrow(refusal(`There is no Compose file at \`${folder}\`.`));
  });
});

describe('running Docker Compose', () => {
  /** A project beside fake programs, each of which prints a version and runs `script` for any other command. */
  function withPrograms(versions: Record<string, string>, script = `echo '{"name": "'\${0##*/}'"}'`) {
    const programs = Object.entries(versions).map(([name, version]) => [
      name,
      `#!/bin/sh\ncase "$*" in *version) echo '${version}';; *) ${script};; esac`,
    ]);
    const file = writeProject({ 'compose.yaml': `name: built-in\n${serviceWith()}`, ...Object.fromEntries(programs) });
    const resolve = (variables = {}) => resolveProject([file], { environment: { PATH: dirname(file), ...variables } });
    return { file, resolve };
  }
  const CURRENT = 'Docker Compose version v2.29.1';

  test.each([
    [{ docker: CURRENT, 'docker-compose': CURRENT }, 'docker'],
    [{ docker: 'unknown command', 'docker-compose': 'Docker Compose version dev' }, 'docker-compose'],
    [{ 'docker-compose': 'docker-compose version 1.29.2, build unknown' }, 'built-in'],
    [{ docker: 'Docker Compose version v2.2.3' }, 'built-in'],
    [{}, 'built-in'],
  ])('with %j, the project is resolved by %s', (versions, name) => {
    const resolver = name === 'built-in' ? name : 'compose';
    expect(withPrograms(versions).resolve()).toMatchObject({ project: { name }, resolver });
  });

  test('PITCHPOLE_COMPOSE chooses the resolver', () => {
    const { file, resolve } = withPrograms({ docker: CURRENT, other: CURRENT });
    expect(resolve({ PITCHPOLE_COMPOSE: 'built-in' }).project.name).toBe('built-in');
    expect(resolve({ PITCHPOLE_COMPOSE: join(dirname(file), 'other') }).project.name).toBe('other');
    expect(() => resolve({ PITCHPOLE_COMPOSE: 'absent' })).toThrow(refusal(expect.stringContaining('`absent`')));
  });

  test.each([
    [`printf 'time="0" level=warning msg="old"\\nbad port:\\n 0\\n' >&2; exit 1`, 'bad port: 0'],
    ['exit 3', 'it ended with exit code 3'],
    ['echo name: a', 'its output is not a project in JSON'],
  ])('a failure is one sentence: %s', (script, reason) => {
    const { file, resolve } = withPrograms({ docker: CURRENT }, script);
    expect(resolve).toThrow(refusal(`Docker Compose cannot resolve \`${file}\`: ${reason}.`));
  });

  test('the output of an older version is converted', () => {
    const a = {
      ports: [{ target: 80 }],
      volumes: [{ bind: { create_host_path: true } }],
      secrets: [{ source: 'key', mode: 0o440 }],
      extra_hosts: { six: '::1' },
    };
    const { resolve } = withPrograms({ docker: CURRENT }, `echo '${JSON.stringify({ services: { a } })}'`);
    expect(resolve().project.services).toEqual({
      a: {
        ports: [{ target: 80, mode: 'ingress', protocol: 'tcp' }],
        volumes: [{ bind: {} }],
        secrets: [{ source: 'key', target: '/run/secrets/key', mode: '0440' }],
        extra_hosts: ['six=::1'],
      },
    });
  });
});

describe('the built-in reader', () => {
  test.each([
    ['yaml-scalars', 'project.services.node.environment.BEYOND_DOUBLES', '9007199254740993'],
    ['kernel-settings', 'project.services.mappings.ulimits.core.hard', '9223372036854775807'],
    ['interpolation', 'project.services.node.environment.DOLLARS', 'cost $5, $SET, $value, $$ and $'],
    ['dot-env', 'project.services.list.environment.URL', 'http://db:5432/from-the-process'],
    ['override', 'project.services.api.command', ['serve', '--reload']],
    ['project-name', 'project.name', 'from-dot-env'],
    ['secrets', 'variables', { TOKEN: 'first $line\nsecond line' }],
  ])('reads %s: %s', (name, path, value) => {
    const { files, options } = fixture(name);
    expect(resolveProject(files, { ...options, resolver: 'built-in' })).toHaveProperty(path, value);
  });

  test('passes unknown service keys through', () => {
    const { project } = builtIn(writeProject({ 'compose.yaml': serviceWith('blkio_config: { weight: 300 }') }));
    expect(project).toHaveProperty('services.a.blkio_config', { weight: 300 });
  });

  test('names everything that it does not support in one error', () => {
    const yaml = `include: ["oci://example.invalid/shop"]\nmodels: {}\n${serviceWith('ports: !reset []', 'command: a && b')}---\n`;
    const file = writeProject({ 'compose.yaml': yaml });
    for (const name of ['oci://', '`models`', '`!reset`', 'unquoted `&`', 'several YAML documents']) {
      expect(() => builtIn(file)).toThrow(
        refusal(expect.stringContaining(name), expect.stringContaining('Install Docker Compose')),
      );
    }
  });

  test.each([
    ['has lines that end with a bare CR', Buffer.from('# settings\rA=1\r')],
    ['is UTF-16', Buffer.from('\ufeffA=1\n', 'utf16le')],
    ['has no valid NAME=value in line 2', 'A=1\nB="unclosed\n'],
  ])('refuses a .env that %s', (reason, content) => {
    expect(() => builtIn(writeProject({ 'compose.yaml': serviceWith(), '.env': content }))).toThrow(`.env\` ${reason}`);
  });

  test.each(INVALID)('reports: %s', (reason, content) => {
    expect(() => builtIn(writeProject({ 'compose.yaml': content }))).toThrow(refusal(expect.stringContaining(reason)));
  });
});
