/** `pitchpole record` and then `pitchpole run`, with no line edited in between. */
import { execFileSync, spawnSync } from 'node:child_process';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import type { SuiteResult } from '#targets/catalogue/results';
import { lacksChromium, launchChromium } from '#test/testing/chromium';
import { root, run, type Started, start } from '#test/testing/program';
import { provideApplication } from './images.ts';

const password = 'example-password';
const timeout = 1_200_000;

beforeAll(async () => {
  await provideApplication('kinto');
  await provideApplication('django');
}, timeout);

/** A project with the application's files, but without a config file. */
function copyOf(name: string): string {
  const parent = mkdtempSync(join(tmpdir(), 'pitchpole-record-'));
  onTestFinished(() => rmSync(parent, { recursive: true }));
  const folder = join(parent, name);
  cpSync(join(root, 'bench/published/applications', name), folder, {
    recursive: true,
    filter: (path) => !path.endsWith('.ts'),
  });
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
  mkdirSync(join(folder, 'node_modules'));
  symlinkSync(root, join(folder, 'node_modules/pitchpole'));
  return folder;
}

/** The recorded file, which must have no secret and no type error. */
function checkedConfig(folder: string, file = 'pitchpole.config.ts'): string {
  const types = ['--typeRoots', join(root, 'node_modules/@types'), '--types', 'node'];
  const options = ['--noEmit', '--strict', '--skipLibCheck', '--module', 'nodenext', ...types];
  const compiler = join(root, 'node_modules/typescript/bin/tsc');
  const { stdout, status } = spawnSync(process.execPath, [compiler, ...options, file], {
    cwd: folder,
    encoding: 'utf8',
  });
  expect(status, stdout).toBe(0);
  const text = readFileSync(join(folder, file), 'utf8');
  expect(text).not.toContain(password);
  return text;
}

async function runIn(folder: string, variables: Record<string, string>) {
  const { code, out, err } = await run(['run', '--json'], folder, variables);
  expect(out, err).not.toBe('');
  const verdicts = (JSON.parse(out) as SuiteResult).findings.flatMap(({ tests }) => tests[0]?.shown?.verdicts ?? []);
  return { code, findings: verdicts.flatMap(({ anomalies }) => anomalies.map(({ id, name }) => id ?? name)) };
}

async function addressOf({ waitForOutput, child }: Started): Promise<string> {
  let err = '';
  child.stderr?.on('data', (text: string) => {
    err += text;
  });
  await waitForOutput('Then press Enter');
  return /Open (\S+)/.exec(err)?.[1] ?? '';
}

test('from a script of curl calls, Kinto loses a write', { timeout }, async () => {
  const folder = copyOf('kinto');
  const { code, err } = await run(['record', '--', 'sh', 'requests.sh'], folder);
  expect(code, err).toBe(0);
  checkedConfig(folder);
  const { findings } = await runIn(folder, { KINTO_USER: 'tester', KINTO_PASSWORD: password });
  expect(findings).toContain('race/main.setDone');
});

async function clickThroughAdmin(address: string, har: string): Promise<void> {
  const browser = await launchChromium();
  try {
    const context = await browser.newContext({ recordHar: { path: har } });
    const page = await context.newPage();
    await page.goto(`${address}/admin/`);
    await page.fill('[name=username]', 'admin');
    await page.fill('[name=password]', password);
    await page.click('[type=submit]');
    await page.click('.model-group .addlink');
    // Django refuses a group without a name.
    await page.click('[name=_save]');
    await page.waitForSelector('.errornote');
    await page.fill('[name=name]', 'Editors');
    await page.click('[name=_save]');
    await page.click('#result_list >> text=Editors');
    await page.fill('[name=name]', 'Reviewers');
    await page.click('[name=_save]');
    await page.click('#result_list >> text=Reviewers');
    await page.waitForSelector('[value=Reviewers]');
    await context.close();
  } finally {
    await browser.close();
  }
}

test.skipIf(lacksChromium('record'))(
  "clicks in Django's admin and their HAR file give one flow",
  { timeout },
  async () => {
    const folder = copyOf('admin');
    const recording = start(['record'], folder, {}, 'pipe');
    onTestFinished(() => void recording.child.kill());
    await clickThroughAdmin(await addressOf(recording), join(folder, 'clicks.har'));
    recording.child.stdin?.write('\n');
    const { code, out, err } = await recording.ended;
    expect(code, out + err).toBe(0);
    expect(err).toContain('Left out, because it was refused: POST /admin/auth/group/add/ → 200');

    expect(await run(['record', '--har', 'clicks.har', '--output', 'har.config.ts'], folder)).toMatchObject({
      code: 0,
    });
    expect(readFileSync(join(folder, 'har.config.ts'), 'utf8')).toBe(checkedConfig(folder));
    expect(await runIn(folder, { ADMIN_USERNAME: 'admin', ADMIN_PASSWORD: password })).toEqual({
      code: 1,
      // Both requests pass the form's check of the name, and the database refuses the second.
      findings: ['server-error/main.addGroup'],
    });
  },
);

describe('with GraphQL', () => {
  test('a refusal inside a 200 is left out, and the login gives its token and its ID', async () => {
    const folder = copyOf('notes');
    const { code, out, err } = await run(['record', '--', 'node', 'requests.mjs'], folder);
    expect(code, out + err).toBe(0);
    expect(checkedConfig(folder).match(/(?<=\.(step|read)\(')\w+/g)).toEqual(['createNote', 'pinNote', 'note']);
  });

  test('a unique value is repaired, but a failed command is an error', async () => {
    const folder = copyOf('notes');
    const { code, out } = await run(['record', '--', 'sh', '-c', 'node requests.mjs Holidays; exit 3'], folder);
    expect(out).toContain('ran twice and did what was recorded');
    expect(checkedConfig(folder)).not.toContain('Holidays');
    expect(code).toBe(1);
  });
});

test('the log that a failed start names is still there', async () => {
  const folder = copyOf('notes');
  writeFileSync(join(folder, 'server.mjs'), "console.log('no database'); process.exit(3);");
  const { code, err } = await run(['record', '--', 'node', 'requests.mjs'], folder);
  const log = /Its log is (\S+)/.exec(err)?.[1] ?? '';
  expect(log, err).toContain('pitchpole-logs-');
  onTestFinished(() => rmSync(dirname(log), { recursive: true }));
  expect(readFileSync(log, 'utf8')).toContain('no database');
  expect(code).not.toBe(0);
});

test('a failed start without output leaves no logs', async () => {
  const folder = copyOf('notes');
  writeFileSync(join(folder, 'server.mjs'), 'process.exit(3);');
  const temporary = mkdtempSync(join(dirname(folder), 'tmp-'));
  const { err } = await run(['record', '--', 'node', 'requests.mjs'], folder, { TMPDIR: temporary });
  expect(err).toContain('did not come up');
  expect(readdirSync(temporary).filter((name) => name.startsWith('pitchpole-logs-'))).toEqual([]);
});

describe('no file and no container is left', () => {
  function expectNothingLeft(folder: string, { child }: Started): void {
    expect(existsSync(join(folder, 'pitchpole.config.ts'))).toBe(false);
    const owners = execFileSync('docker', ['ps', '--all', '--format', '{{.Label "pitchpole.owner"}}']);
    expect(String(owners)).not.toContain(`:${child.pid}:`);
  }

  test('after an early Enter and Ctrl-C', async () => {
    const folder = copyOf('notes');
    const recording = start(['record'], folder, {}, 'pipe');
    const { child, ended, waitForOutput } = recording;
    child.stdin?.write('\n');
    await waitForOutput('No request has changed anything yet.');
    child.kill('SIGINT');
    expect((await ended).code).toBe(130);
    expectNothingLeft(folder, recording);
  });

  test.each([
    ['without a terminal', [], 'The input is not a terminal'],
    ['if the command does not exist', ['--', './missing'], '`./missing` was not found.'],
    ['if the command sends nothing', ['--', 'true'], 'No request of `true` has arrived at `web`.'],
  ])('%s', async (_, words, message) => {
    const folder = copyOf('notes');
    const recording = start(['record', ...words], folder);
    expect(await recording.ended).toMatchObject({ code: 64, err: expect.stringContaining(message) });
    expectNothingLeft(folder, recording);
  });
});
