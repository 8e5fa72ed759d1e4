/** A service that repeats its secrets wherever it can. Each of them starts with `canary`. */
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { expect, onTestFinished } from 'vitest';
import { type Ended, run } from '../../testing/program.ts';

const api = `
process.loadEnvFile(__dirname + '/app.env');
const { env } = process;
const file = require('fs').readFileSync('/run/secrets/signing', 'utf8');
const all = [env.DATABASE_URL, env.DB_PW, env.PEPPER, env.ALERT_WEBHOOK, env.PAYMENT_SECRET, file, process.argv[3]].join(' ');
console.log('starting with', all, JSON.stringify({ smtpPassword: 'canaryField' }), 'Bearer canaryUpstream');
console.log('x'.repeat(1e6));
if (env.MODE === 'exit') throw new Error('cannot use ' + all);
const orders = [];
require('http').createServer(async (request, response) => {
  if (request.method === 'GET') return response.end(JSON.stringify(orders));
  const { key, proof, password } = await require('stream/consumers').json(request);
  const session = 'canaryCookie-' + key;
  const quoted = [request.headers.authorization.slice(7), request.url, password, all].join(' ');
  console.log('opening', session, 'for', quoted);
  await fetch('http://store/sessions', { method: 'POST', body: [key, session, all].join(' ') }).catch(() => {});
  response.setHeader('set-cookie', 'sid=' + session);
  if (proof !== env.PEPPER || key === 'order-0') return response.writeHead(500).end('failed for ' + quoted);
  orders.push(session + ' ' + quoted);
  response.end(JSON.stringify({ accessToken: 'canaryResponse' }));
}).listen(80);`;

const store = "require('http').createServer((request, response) => request.pipe(response)).listen(80);";

const composeWith = (image: string): string => `
x-node: &node { image: "${image}", expose: [80], volumes: ["./app:/app:ro"] }
secrets: { signing: { file: signing.txt } }
services:
  store: { <<: *node, command: node /app/store.cjs }
  api:
    <<: *node
    command: node /app/api.cjs --api-key canaryFlag
    depends_on: [store]
    secrets: [signing]
    environment: [MODE, DB_PW, PEPPER, ALERT_WEBHOOK, "DATABASE_URL=postgres://a:canaryUrl@db", A_PASSWORD=order, B_PASSWORD=store]`;

const config = `
import { always, composeFile, defineService } from 'pitchpole';
const order = {
  input: () => process.env.PEPPER,
  run: ({ key, input, post }) => post('/?api_key=canaryQuery', { key, proof: input, password: 'canaryBody' }),
};
const service = defineService({
  name: 'app',
  ...composeFile('compose.yaml'),
  clientNodes: ['api'],
  http: { headers: { authorization: 'Bearer canaryHeader' } },
  actions: { order },
  invariants: [always('none', { read: ({ get }) => get('/'), check: (orders) => orders.length === 0 || 'found ' + orders[0] })],
  faults: ['none'],
  scenario: { duration: '1s', rate: 10 },
});
export default { builtIn: false, targets: [service], reporter: ['list', 'html', 'junit', 'github'] };`;

export interface Outputs extends Ended {
  /** The content of each file that has been written so far, decompressed, by its path. */
  readonly files: ReadonlyMap<string, string>;
}

/** Returns a function that runs a command on the service, and fails the test if any output has a secret. */
export function leakyService(image: string): (command: string, mode?: 'exit') => Promise<Outputs> {
  const folder = mkdtempSync(join(tmpdir(), 'pitchpole-leaky-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const out = join(folder, '.pitchpole');
  for (const name of [out, join(folder, 'app')]) mkdirSync(name);
  const sources = {
    'app/api.cjs': api,
    'app/store.cjs': store,
    'app/app.env': 'PAYMENT_SECRET=canaryEnvFile',
    'signing.txt': 'canaryFile',
    'compose.yaml': composeWith(image),
    'pitchpole.config.mjs': config,
  };
  for (const [name, text] of Object.entries(sources)) writeFileSync(join(folder, name), text);
  return async (command, mode) => {
    const ended = await run(command.split(' '), folder, {
      MODE: mode ?? '',
      DB_PW: 'canaryVariable',
      PEPPER: 'canaryInput',
      ALERT_WEBHOOK: 'canaryHook',
      GITHUB_STEP_SUMMARY: join(out, 'summary.md'),
      PITCHPOLE_OFFLINE: '1',
    });
    const paths = readdirSync(out, { recursive: true, encoding: 'utf8' }).map((name) => join(out, name));
    const files = new Map(paths.filter((path) => statSync(path).isFile()).map((path) => [path, contentOf(path)]));
    for (const [name, text] of [['the terminal', ended.out + ended.err] as const, ...files]) {
      expect(text.match(/canary\w.{0,60}/g), name).toBeNull();
    }
    return { ...ended, files };
  };
}

/** The outputs of a failed run have the text around the secrets, and its names are intact. */
export function expectMaskedFailure({ code, out, err, files }: Outputs, endings: readonly string[]): void {
  expect([code, out], err).toEqual([1, expect.stringContaining('found *** ***')]);
  const textOf = (ending: string): string =>
    [...files].flatMap(([path, text]) => (path.endsWith(ending) ? text : [])).join();
  for (const ending of endings) expect(textOf(ending), ending).toContain('postgres://a:');
  for (const ending of ['.log', '.trace.json.gz', '.html'])
    expect(textOf(ending), ending).toContain('opening *** for ***');
  expect(textOf('.log')).toContain('x… (1,000,000 characters in all)');
  expect(textOf('.jsonl')).toContain('"action":"order","key":"order-1","input":"***PEPPER***"');
  expect(textOf('.jsonl')).toMatch(/"to":"store".*order-1 \*{3}/);
}

/** A page holds its data as gzip in base64. */
export function contentOf(path: string): string {
  const bytes = readFileSync(path);
  const text = String(path.endsWith('.gz') ? gunzipSync(bytes) : bytes);
  return text.replace(/H4sI[\w+/=]+/g, (data) => String(gunzipSync(Buffer.from(data, 'base64'))));
}
