/** Runs Maelstrom programs through the CLI: the example nodes, protocol violations, slow programs, and cleanup after SIGKILL. */
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, describe, expect, it } from 'vitest';
import { root, run, start } from '../testing/program.ts';

const folder = mkdtempSync(join(tmpdir(), 'pitchpole-process-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const python = `python3 ${root}examples/process/node.py`;
const javascript = `${process.execPath} ${root}examples/process/node.mjs`;
const words = (workload: string, bin: string, ...more: readonly string[]): string[] => [
  ...['run', '-w', 'process', '--workload', workload, '--bin', bin, '--duration', '2s'],
  ...more,
];

/** The command lines of running processes that contain the text. */
const alive = (text: string): string[] =>
  readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .flatMap((name) => {
      try {
        const line = readFileSync(`/proc/${name}/cmdline`, 'utf8').replaceAll('\0', ' ');
        return line.includes(text) && !line.includes('--bin') ? [line] : [];
      } catch {
        return [];
      }
    });

describe('an example node', () => {
  it.each([
    ['lin-kv', python, ['--nemesis', 'partition', '--nodes', '5']],
    ['broadcast', javascript, ['--nemesis', 'kill']],
    ['txn-list-append', javascript, ['--consistency', 'serializable']],
  ])('for %s passes', async (workload, bin, more) => {
    const { code } = await run(words(workload, `${bin} ${workload}`, '--fail-on', 'unknown', ...more), folder);
    expect(code).toBe(0);
  });

  it('runs with a Maelstrom command line, in which -w names the workload', async () => {
    const options = '--node-count 2 --concurrency 2n --time-limit 2 --rate 100 --consistency-models read-committed';
    const bin = `${python} txn-rw-register`;
    const { code, out } = await run(['run', '-w', 'txn-rw-register', '--bin', bin, ...options.split(' ')], folder);
    expect(out).toContain('program/txn-rw-register');
    expect(out).toMatch(/\d messages per operation between servers/);
    expect(code).toBe(0);
  });

  it.each([
    ['unique-ids', python, 'duplicate-id'],
    ['kafka', javascript, 'inconsistent-offsets'],
  ])(
    'for %s fails with its flaw, and its log and history are stored with the report',
    async (workload, bin, anomaly) => {
      const out = join(folder, workload);
      const ended = await run(words(workload, `${bin} ${workload} flawed`, '--out', out), folder);
      expect(ended.out).toContain(`npx pitchpole run -w process --bin '${bin} ${workload} flawed'`);
      expect(ended.code).toBe(1);
      const [id] = readdirSync(out);
      const files = readdirSync(join(out, id as string));
      expect(files).toEqual(expect.arrayContaining([`program-${workload}.jsonl`, `program-${workload}.n0.log`]));
      const checked = await run(['check', join(out, id as string, `program-${workload}.jsonl`), '--json'], folder);
      expect(checked.out).toContain(anomaly);
      expect(checked.code).toBe(1);
    },
  );
});

/** Writes a JavaScript program and returns its command. */
const program = (name: string, text: string): string => {
  writeFileSync(join(folder, name), text);
  return `${process.execPath} ${name}`;
};

describe('with --availability total', () => {
  /** A single node whose `handle` gets each request's body and a function to respond. */
  const node = (name: string, handle: string): string =>
    program(
      name,
      `import { createInterface } from 'node:readline';
      const store = new Map();
      createInterface({ input: process.stdin }).on('line', (line) => {
        const { src, dest, body } = JSON.parse(line);
        const respond = (fields) =>
          console.log(JSON.stringify({ src: dest, dest: src, body: { type: body.type + '_ok', in_reply_to: body.msg_id, ...fields } }));
        if (body.type === 'init') respond({});
        else (${handle})(body, respond);
      });`,
    );
  const total = ['--nodes', '1', '--availability', 'total'];

  it('a program that is far slower than --rate passes', async () => {
    const bin = node(
      'slow.mjs',
      `({ txn }, respond) => setTimeout(() => respond({
        txn: txn.map(([verb, key, value]) => [verb, key, verb === 'w' ? store.set(key, value).get(key) : store.get(key) ?? null]),
      }), 300)`,
    );
    const { code } = await run(
      words('txn-rw-register', bin, ...total, '--concurrency', '2', '--rate', '10000'),
      folder,
    );
    expect(code).toBe(0);
  });

  it('a program that drops a request just before the end fails', async () => {
    const bin = node(
      'dropping.mjs',
      `({ echo }, respond) => {
        if (!store.has('start')) store.set('start', Date.now());
        if (!store.has('dropped') && Date.now() - store.get('start') > 1000) store.set('dropped', true);
        else respond({ echo });
      }`,
    );
    const { code, out } = await run(words('echo', bin, ...total), folder);
    expect(out).toMatch(/Unavailable: .*timeout/s);
    expect(code).toBe(1);
  });
});

describe('a program that violates the protocol', () => {
  it('is reported with the invalid line', async () => {
    const bin = program('talker.mjs', "console.log('listening'); setTimeout(() => {}, 1e6);");
    const { code, err } = await run(words('echo', bin, '--nodes', '1'), folder);
    expect(err).toContain('n0 printed an invalid message: line 1 of its standard output is not JSON: `listening`');
    expect(code).toBe(64);
  });

  it('is reported with its last output if it fails to start', async () => {
    const bin = program('dead.mjs', "console.error('no such port'); process.exit(3);");
    const { code, err } = await run(words('echo', bin, '--nodes', '1'), folder);
    expect(err).toContain('n0 failed to start: on `init` it exited with code 3. Its last output: no such port');
    expect(code).toBe(64);
  });

  it('is reported with the invalid response', async () => {
    // A g-set node responds to `read` with `value`, but broadcast expects `messages`.
    const { code, err } = await run(words('broadcast', `${javascript} g-set`), folder);
    expect(err).toMatch(/n\d sent an invalid response to `read` \(.*\): \{"type":"read_ok","value":\[\]/);
    expect(code).toBe(64);
  });

  it('is inconclusive if it rejects every request', async () => {
    const { code } = await run(words('unique-ids', `${javascript} echo`, '--fail-on', 'unknown'), folder);
    expect(code).toBe(2);
  });
});

describe.skipIf(process.platform !== 'linux')('killing pitchpole with SIGKILL', () => {
  it('leaves no process and no folder behind', async () => {
    const mark = `left-${process.pid}`;
    // The node starts a child in another session, which a signal to its process group would miss.
    writeFileSync(
      join(folder, `${mark}.py`),
      [
        'import json, subprocess, sys, os',
        `subprocess.Popen(["sleep", "1000"], start_new_session=True, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL)`,
        'print(os.getcwd(), file=sys.stderr, flush=True)',
        'for line in sys.stdin:',
        '    m = json.loads(line)',
        '    body = {"type": m["body"]["type"] + "_ok", "echo": m["body"].get("echo"), "in_reply_to": m["body"]["msg_id"]}',
        '    print(json.dumps({"src": m["dest"], "dest": m["src"], "body": body}), flush=True)',
      ].join('\n'),
    );
    const out = join(folder, 'killed');
    const { child, ended } = start(words('echo', `python3 ${mark}.py`, '--duration', '60s', '--out', out), folder);
    while (alive(`${mark}.py`).length < 3) await pause(20);
    const logs = readdirSync(out).map((id) => join(out, id, 'program-echo.n0.log'));
    while (readFileSync(logs[0] as string, 'utf8') === '') await pause(20);
    const home = readFileSync(logs[0] as string, 'utf8').trim();
    expect(existsSync(home)).toBe(true);
    child.kill('SIGKILL');
    await ended;
    const limit = Date.now() + 10_000;
    while ((alive(`${mark}.py`).length > 0 || existsSync(home)) && Date.now() < limit) await pause(20);
    expect(alive(`${mark}.py`)).toEqual([]);
    expect(existsSync(home)).toBe(false);
    const strays = readdirSync('/proc').filter((name) => {
      try {
        return (
          readFileSync(`/proc/${name}/environ`, 'latin1').includes('PITCHPOLE_PROCESS_RUN=') &&
          readFileSync(`/proc/${name}/cmdline`, 'latin1').startsWith('sleep\x001000')
        );
      } catch {
        return false;
      }
    });
    expect(strays).toEqual([]);
  });
});
