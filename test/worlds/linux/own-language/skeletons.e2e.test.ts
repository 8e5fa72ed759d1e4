/** Builds each program that `new --client` writes, and lets it talk to a server on loopback. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { expect, onTestFinished, test } from 'vitest';
import { languages } from '#cli/scaffold/client-programs';
import { ProgramChannel } from '#harness/core/client-program/channel';
import { seconds } from '#harness/core/model/define';
import { onPath } from '#harness/worlds/sim/native/on-path';
import { run } from '#test/testing/program';
import { createProject } from './project.ts';

/** Cargo links with the C compiler. */
const toolchains = { go: ['go'], rust: ['cargo', 'cc'], java: ['mvn'], python: ['python3'] };

const answers = {
  'PUT a 5': 'OK',
  'GET a': 'OK 5',
  'GET b': 'OK null',
  STATUS: 'OK leader',
  'PUT refused 5': 'NOT_LEADER',
  'PUT deposed 5': 'ERROR deposed',
  'GET http': 'HTTP/1.1 404 Not Found',
};

async function serve(): Promise<string> {
  const server = createServer((socket) => {
    createInterface(socket)
      .on('line', (line) => line in answers && socket.write(`${answers[line as keyof typeof answers]}\n`))
      .on('error', () => {});
  });
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

test.for(languages)(
  'the client in $name builds, and tells the outcomes apart',
  { timeout: 300_000 },
  async ({ name, command }, { skip }) => {
    const toolchain = toolchains[name as keyof typeof toolchains];
    if (process.platform !== 'linux' || toolchain.some((tool) => onPath(tool).length === 0)) {
      console.log(`skipped: the client in ${name} (needs Linux and ${toolchain.join(' and ')})`);
      skip();
    }
    const folder = await createProject(name);
    const [program = '', ...words] = command.map((word) => word.replaceAll('/app', join(folder, 'bin')));
    const child = spawn(program, words);
    onTestFinished(() => void child.kill('SIGKILL'));
    const channel = new ProgramChannel({
      addresses: { n1: await serve(), n2: 'localhost:0' },
      variant: {},
      write: (text) => child.stdin.write(text),
      after: (delay, action) => setTimeout(action, delay / 1e6).unref(),
      mask: String,
      fail() {},
    });
    createInterface(child.stdout).on('line', (line) => channel.receive(line));
    createInterface(child.stderr).on('line', (line) => channel.logged(line));
    child.on('close', (code) => channel.exited(code ?? 1));
    const ask = (action: string, key: string, node = 'n1', timeout = seconds(10)) =>
      channel.ask(node, { action, key, input: 5 }, timeout);

    expect(await ask('write', 'a')).toEqual({ type: 'ok', output: null });
    expect(await ask('read', 'a')).toEqual({ type: 'ok', output: 5 });
    expect(await ask('read', 'b')).toEqual({ type: 'ok', output: null });
    expect(await ask('status', '')).toEqual({ type: 'ok', output: { leads: true } });
    expect(await ask('write', 'refused')).toEqual({ type: 'fail', error: 'not the leader' });
    expect(await ask('write', 'deposed')).toMatchObject({ type: 'info' });
    expect(await ask('write', 'silent', 'n1', seconds(0.1))).toMatchObject({ type: 'info' });
    expect(await ask('write', 'a', 'n2')).toMatchObject({ type: 'fail', kind: 'unreachable' });
    expect(await ask('read', 'http')).toMatchObject({
      kind: 'bad-request',
      error: expect.stringContaining('change `ask`'),
    });
    child.stdin.end();
    expect(await once(child, 'close')).toEqual([0, null]);
  },
);

test.each([
  [['--client', 'cobol'], 'go, rust, java'],
  [['--client', 'go', '--implements', 'lock'], 'no template for `lock`'],
  [['--client', 'go'], '`client` already exists'],
])('`new` refuses %j, and writes nothing', async (flags, message) => {
  const folder = mkdtempSync(join(tmpdir(), 'pitchpole-client-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  mkdirSync(join(folder, 'client'));
  const { code, err } = await run(['new', 'kv', ...flags], folder);
  expect([code, err, readdirSync(folder, { recursive: true })]).toEqual([
    64,
    expect.stringContaining(message),
    ['client'],
  ]);
});
