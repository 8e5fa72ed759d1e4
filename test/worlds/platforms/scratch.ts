/** A temporary folder for a second engine. A separate process removes it, so that happens even if the tests are killed. */
import { chmodSync, mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';

export interface Scratch {
  readonly folder: string;
  /** Also removes this top-level cgroup, which the caller is about to create. */
  addCgroup(name: string): void;
  /** Waits until no process holds a lock on the folder. */
  remove(): Promise<void>;
}

export function createScratch(): Scratch {
  const folder = mkdtempSync(join(tmpdir(), 'pitchpole-platform-'));
  chmodSync(folder, 0o755);
  const remover = execa('bash', ['-c', removal, folder], { detached: true, stdio: ['pipe', 'ignore', 'ignore'] });
  return {
    folder,
    addCgroup: (name) => remover.stdin.write(`${name}\n`),
    async remove() {
      remover.stdin.end();
      await remover;
    },
  };
}

const removal = `
cgroups=$(cat)
flock "$0" true
find "$0" -name 'pitchpole-*.img' -exec losetup --noheadings --output NAME --associated {} ';' | xargs -r losetup --detach
for name in $cgroups; do find /sys/fs/cgroup/{,*/}"$name" -type d -delete; done
rm -rf "$0"
`;
