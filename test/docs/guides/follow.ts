/** Follows a page from top to bottom, with one test for each command. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { constants } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { testEnvironment } from '#harness/worlds/compose/resolve/testing/fixtures';
import { type PageStep, stepsOf } from '../../testing/page.ts';
import { sameSeed } from '../../testing/program.ts';
import { type Check, checks } from './checks.ts';
import { type Prepare, replaceIn, useProject } from './project.ts';

/** Returns the outputs of the commands, which fill in as the tests run. `images` are removed at the end. */
export function follow(page: string, prepare: Prepare, images?: readonly string[]): readonly string[] {
  const project = useProject(prepare, images);
  const remaining = [...(checks[page] ?? [])];
  const outputs: string[] = [];
  const edits: Exclude<PageStep, { kind: 'command' }>[] = [];
  for (const step of stepsOf(page)) {
    if (step.kind !== 'command') {
      edits.push(step);
      continue;
    }
    const check = remaining.shift();
    if (check?.command !== step.text) throw new Error(`checks.ts lacks a command of ${page}: ${step.text}`);
    if (check.exempt !== undefined) continue;
    const due = edits.splice(0);
    const line = [step.text.replace(/<\w+>/, check.fill ?? '$&'), check.narrow].join(' ').trim();
    test(line, { timeout: 1_200_000 }, async () => {
      for (const { kind, path, text } of due) edit(project(), kind, path, text);
      outputs.push(await perform(line, check, join(project(), check.in ?? '')));
    });
  }
  return outputs;
}

function edit(folder: string, kind: PageStep['kind'], path: string, text: string): void {
  const [, from = '', to = ''] = /^-(.*)\n\+(.*)$/m.exec(text) ?? [];
  if (kind === 'create') writeFileSync(join(folder, path), text);
  else if (text.startsWith('---')) execFileSync('patch', ['-p1'], { cwd: folder, input: text });
  else replaceIn(join(folder, path), from, to);
}

async function perform(line: string, check: Check, folder: string): Promise<string> {
  if (check.before !== undefined) await shell(check.before, folder);
  const output = await shell(line, folder, check);
  if (check.shows !== undefined) expect(output).toMatch(check.shows);
  if (check.after !== undefined) await shell(check.after, folder);
  return output;
}

/** Checks the exit code, and returns stdout and stderr together. */
async function shell(line: string, cwd: string, { exit = 0, meanwhile }: Partial<Check> = {}): Promise<string> {
  // The variables of `npm run` would point the page's `npm` at this repository.
  const inherited = Object.entries(process.env).filter(([name]) => !/^(npm_|GITHUB_|FORCE_COLOR)/.test(name));
  const env = { ...Object.fromEntries(inherited), ...testEnvironment(), ...sameSeed, CI: '1', NO_COLOR: '1' };
  // A process group of its own, because a terminal sends Ctrl-C to the whole group.
  const child = spawn('bash', ['-c', line], { cwd, env, detached: true, stdio: ['ignore', 'pipe', 'pipe'] });
  const send = (signal: NodeJS.Signals): void => {
    if (child.pid !== undefined && child.stdout.readable) process.kill(-child.pid, signal);
  };
  onTestFinished(() => send('SIGKILL'));
  let output = '';
  const prompted = new Promise<string>((resolve) => {
    for (const stream of [child.stdout, child.stderr]) {
      stream.setEncoding('utf8').on('data', (text: string) => {
        output += text;
        const [prompt] = meanwhile?.at.exec(output) ?? [];
        if (prompt !== undefined) resolve(prompt);
      });
    }
  });
  const closed = once(child, 'close');
  await Promise.race([closed, prompted.then((prompt) => meanwhile?.act(prompt, () => send('SIGINT')))]);
  await closed;
  const code = child.signalCode === null ? child.exitCode : 128 + constants.signals[child.signalCode];
  expect([exit].flat(), `${line}\n${output}`).toContain(code);
  return output;
}
