import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { foldStacks, isProgramFrame } from '#harness/core/trace/fold-stacks';
import type { Inside } from '#harness/core/trace/inside';
import { hasGdb } from '../../native/gdb.ts';
import type { Bed } from '../../programs/testing/bed.ts';
import { openHost } from '../host.ts';
import { hostLayer } from '../image/host-layer.ts';
import { buildCases, lacksLinux, startCase } from '../testing/cases.ts';

const go = `package main

import (
	"os"
	"os/signal"
	"sync"
	"syscall"
	"time"
)

var mutex sync.Mutex

func put() { mutex.Lock() }

func main() {
	signal.Notify(make(chan os.Signal, 1), syscall.SIGQUIT)
	os.Stderr.Close()
	for i := 0; i < 4; i++ {
		go put()
	}
	time.Sleep(time.Hour)
}`;

const rust = `static MUTEX: std::sync::Mutex<()> = std::sync::Mutex::new(());
fn put() { std::mem::forget(MUTEX.lock()); }
fn main() {
    for _ in 0..4 { std::thread::spawn(put); }
    std::thread::park();
}`;

const java = `public class Server {
  static synchronized void put() { for (;;) java.util.concurrent.locks.LockSupport.park(); }
  public static void main(String[] words) {
    for (int i = 0; i < 4; i++) new Thread(Server::put).start();
  }
}`;

const lacks = (tool: string): boolean => spawnSync('sh', ['-c', `command -v ${tool}`]).status !== 0;
const insideOf = (bed: Bed): Inside => bed.host('n1').program.inside as Inside;

/** Builds a program in a folder that is mounted at `at`, and lets it run for a second. */
async function started(files: Record<string, string>, build: string, command = ['/own/server'], at = ['/own']) {
  const folder = mkdtempSync(join(tmpdir(), 'pitchpole-inside-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  execFileSync('sh', ['-c', build], { cwd: folder, env: { ...process.env, CGO_ENABLED: '0' } });
  const layer = await hostLayer(folder);
  const bed = await startCase([], { command, mounts: at.map((path) => ({ at: path, layer, isReadOnly: true })) });
  await bed.run(1000);
  return bed;
}

function firstStack(bed: Bed): unknown[] {
  const [group] = foldStacks(insideOf(bed).threads());
  const frame = group?.frames.find(isProgramFrame);
  return [group?.count, group?.title, frame?.name, frame?.place?.replace(/.*\//, '')];
}

describe.skipIf(lacksLinux('stacks'))('inside a Linux program', { timeout: 180_000 }, () => {
  beforeAll(() => Promise.all([openHost(), buildCases()]), 300_000);

  test('Go shows its goroutines, even if it is stripped, paused, catches SIGQUIT and has no stderr', async ({
    skip,
  }) => {
    if (lacks('go')) skip('go is not installed');
    const files = { 'main.go': go, 'go.mod': 'module example.com/server\n' };
    const bed = await started(files, 'go build -buildvcs=false -ldflags=-s -o server .');
    bed.pause('n1');
    await bed.run(7_200_000);
    expect(firstStack(bed)).toEqual([3, 'goroutine [sync.Mutex.Lock]', 'main.put', 'main.go:13']);
    expect(bed.exits).toEqual([]);
  });

  test('Rust shows its threads', { tags: ['release'] }, async ({ skip }) => {
    if (lacks('rustc') || !hasGdb()) skip('rustc or gdb is not installed');
    const bed = await started({ 'server.rs': rust }, 'rustc -g -C target-feature=+crt-static server.rs');
    expect(firstStack(bed)).toEqual([3, 'server [futex]', 'server::put', 'server.rs:2']);
  });

  test('a JVM shows its threads', { tags: ['release'] }, async ({ skip }) => {
    if (lacks('jlink')) skip('no JDK is installed');
    const libraries = `$(ldd jre/bin/java jre/lib/server/libjvm.so | grep -oE '[[:space:]]/(usr/)?lib[^ ]*' | sort -u)`;
    const build = `javac Server.java && jlink --add-modules java.base --output jre && cp -L ${libraries} .`;
    const command = ['/own/jre/bin/java', '-cp', '/own', 'Server'];
    const bed = await started({ 'Server.java': java }, build, command, ['/own', '/lib', '/lib64']);
    expect(firstStack(bed)).toEqual([3, 'thread "Thread-N" [BLOCKED]', 'Server.put', 'Server.java:2']);
  });

  test('each process has its own native stack', async ({ skip }) => {
    if (!hasGdb()) skip('gdb is not installed');
    const bed = await startCase(['store', 'forks']);
    await bed.run(10);
    const threads = insideOf(bed).threads();
    expect(threads.map(({ state }) => state)).toEqual(['accept', 'pause']);
    for (const { frames } of threads) expect(frames.map(({ name }) => name)).toContain('main');
  });

  test('listing the processes for a debugger does not change the run', async () => {
    const hashOf = async (look: (bed: Bed) => unknown): Promise<string> => {
      const bed = await startCase(['store', 'forks']);
      await bed.run(10);
      // The signal waits for the next event of the kernel.
      bed.host('n1').process?.running.signal('SIGTERM');
      look(bed);
      await bed.runUntil(() => bed.exits.length > 0);
      return bed.hash();
    };
    expect(await hashOf((bed) => expect(insideOf(bed).processes()).toHaveLength(2))).toBe(await hashOf(() => {}));
  });
});
