import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { functionsIn, type ProgramCode } from '#harness/core/search/reached-code';
import { openHost } from '../host.ts';
import { hostLayer } from '../image/host-layer.ts';
import { buildCases, lacksLinux, runCase } from '../testing/cases.ts';
import { CodeLedger } from './ledger.ts';

const c = `#include <netinet/in.h>
#include <signal.h>
#include <stdio.h>
#include <sys/wait.h>
#include <unistd.h>
void in_child(void) { puts("child"); }
void with_argument(void) { puts("argument"); }
void on_trap(int number) { printf("trap %d\\n", number); }
int main(int count, char **words) {
  if (count < 3) listen(socket(AF_INET, SOCK_STREAM, 0), 1);
  if (count > 1) with_argument();
  if (fork() == 0) return in_child(), 0;
  wait(NULL);
  signal(SIGTRAP, on_trap);
  __asm__("int3");
  fflush(stdout);
  // Code must stay read-only.
  *(volatile char *)in_child = 0;
}`;

const rust = `mod store {
    pub fn put() { println!("put"); }
    pub fn repair() { println!("repair"); }
}
fn main() {
    let _listener = std::net::TcpListener::bind("0.0.0.0:80").unwrap();
    if std::env::args().count() > 1 { store::repair() } else { store::put() }
}`;

const go = `package main

import (
	"os"
	"syscall"
)

type store struct{ count int }

func (s *store) put() { s.count += len(os.Args) }

func (s *store) repair() { s.count *= len(os.Args) }

var handlers = []func(*store){(*store).put, (*store).repair}

func main() {
	socket, _ := syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM, 0)
	syscall.Listen(socket, 1)
	s := &store{}
	s.put()
	if len(os.Args) > 1 {
		handlers[len(os.Args[1])](s)
	}
	println(s.count)
}`;

/** Builds the program `server`, and returns a function that runs it. */
async function built(files: Record<string, string>, command: string) {
  const folder = mkdtempSync(join(tmpdir(), 'pitchpole-coverage-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  execFileSync('sh', ['-c', command], { cwd: folder, env: { ...process.env, CGO_ENABLED: '0' } });
  const mounts = [{ at: '/own', layer: await hostLayer(folder), isReadOnly: true }];
  return (codeWatch?: CodeLedger, words = ['/own/server']) => runCase([], { command: words, mounts, codeWatch });
}

const ownFunctions = ([code]: ProgramCode[]) =>
  functionsIn(code?.packages ?? [])
    .filter(({ isOwn }) => isOwn)
    .sort((a, b) => a.line - b.line)
    .map(({ name, line, isReached }) => `${name}:${line} ${isReached ? 'reached' : 'missed'}`);

const lacks = (tool: string): boolean => spawnSync('sh', ['-c', `command -v ${tool}`]).status !== 0;

describe.skipIf(lacksLinux('reached code'))('reached code', { timeout: 180_000 }, () => {
  beforeAll(() => Promise.all([openHost(), buildCases()]), 300_000);

  test.each(['-static', '-static-pie'])('of C with %s: adds up processes and runs, and changes none', async (flag) => {
    const run = await built({ 'server.c': c }, `cc -g ${flag} -o server server.c`);
    const ledger = new CodeLedger();
    const [watched, plain] = [await run(ledger), await run()];
    expect(watched.printed()).toEqual(['child', 'trap 5']);
    expect(watched.exits).toEqual(plain.exits);
    expect(watched.hash()).toBe(plain.hash());
    const reached = ['in_child:6 reached', 'with_argument:7 missed', 'on_trap:8 reached', 'main:9 reached'];
    expect(ownFunctions(await ledger.listing())).toEqual(reached);

    const later = new CodeLedger(ledger.hits());
    await run(later, ['/own/server', 'argument']);
    expect(ownFunctions(await later.listing())).toEqual(reached.map((one) => one.replace('missed', 'reached')));
  });

  test('says why a server is not measured, and leaves out a program that does not listen', async () => {
    const run = await built({ 'server.c': c }, 'cc -static -o java server.c && cp java server && strip server');
    const ledger = new CodeLedger();
    await run(ledger, ['/own/java', 'no', 'listener']);
    expect(await ledger.listing()).toEqual([]);
    await run(ledger, ['/own/java']);
    await run(ledger);
    expect((await ledger.listing()).map(({ program, whyUnmeasured }) => `${program} ${whyUnmeasured}`)).toEqual([
      expect.stringMatching(/^\/own\/java is a virtual machine/),
      expect.stringMatching(/^\/own\/server has no symbols/),
    ]);
  });

  test('of Rust: has the crate without the standard library', async ({ skip }) => {
    if (lacks('rustc')) skip('rustc is not installed');
    const run = await built({ 'server.rs': rust }, 'rustc -g -C target-feature=+crt-static server.rs');
    const ledger = new CodeLedger();
    await run(ledger);
    const listing = await ledger.listing();
    expect(listing[0]?.packages.map(({ name }) => name)).toEqual(['server']);
    expect(ownFunctions(listing)).toEqual([
      'server::store::put:2 reached',
      'server::store::repair:3 missed',
      'server::main:5 reached',
    ]);
  });

  test('of stripped Go: counts a function that was reached only where it is inlined', async ({ skip }) => {
    if (lacks('go')) skip('go is not installed');
    const files = { 'main.go': go, 'go.mod': 'module example.com/server\n' };
    const run = await built(files, 'go build -buildvcs=false -ldflags=-s -o server .');
    const ledger = new CodeLedger();
    expect((await run(ledger)).hash()).toBe((await run()).hash());
    const listing = await ledger.listing();
    expect(listing[0]?.packages.map(({ name }) => name)).toEqual(['main']);
    expect(ownFunctions(listing)).toEqual(['(*store).put:10 reached', '(*store).repair:12 missed', 'main:16 reached']);
  });
});
