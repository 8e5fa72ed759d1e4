/** Runs the command on a project around the store of `../search/store.mjs`. */
import { copyFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import type { Flaw } from '../search/store.fixture.ts';
import { run } from '../testing/program.ts';

interface Project {
  readonly flaws?: readonly Flaw[];
  readonly container?: object;
  readonly knownFailures?: readonly object[];
  /** Each write leaves a connection open that has no listener for `error`. */
  readonly isCareless?: boolean;
}

const configOf = ({ flaws = [], container = {}, knownFailures = [], isCareless = false }: Project): string => `
import { connect } from 'node:net';
import { defineService, httpClient } from 'pitchpole';
const leaveOpen = (address) => connect(Number(address.split(':')[1]), address.split(':')[0]).unref();
const once = (nemesis) => [{ nemesis, first: '500ms', lasts: '100ms', gap: '1m' }];
const db = defineService({
  name: 'db',
  nodes: 1,
  container: () => ({
    image: 'node:lts-slim',
    command: ['node', '/app/store.mjs'],
    mounts: [{ from: new URL('./app', import.meta.url), to: '/app' }],
    environment: { FLAWS: ${JSON.stringify(JSON.stringify(flaws.map((flaw) => ({ node: 'n1', ...flaw }))))} },
    ports: [80],
    dataFolder: '/data',
    restart: { on: 'failure' },
    ...${JSON.stringify(container)},
  }),
  clients: {
    register: httpClient({
      write({ key, input, post, address, node }) {
        if (${isCareless}) leaveOpen(address(node));
        return post('/write/' + key, input);
      },
      read: ({ key, get }) => get('/read/' + key),
    }),
  },
  scenario: { rate: 20, duration: '2s', workloadOptions: { casShare: 0 } },
  faults: { kill: once('kill'), stop: once('stop') },
});
export default { builtIn: false, targets: [db], knownFailures: ${JSON.stringify(knownFailures)} };`;

export async function runOn(project: Project, words: string): Promise<{ code: number | null; text: string }> {
  const folder = mkdtempSync(join(tmpdir(), 'pitchpole-exits-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  mkdirSync(join(folder, 'app'));
  copyFileSync(new URL('../search/store.mjs', import.meta.url), join(folder, 'app/store.mjs'));
  writeFileSync(join(folder, 'pitchpole.config.mjs'), configOf(project));
  const { code, out, err } = await run(['run', ...words.split(' '), '--seed', '1', '-j', '1'], folder);
  return { code, text: out + err };
}
