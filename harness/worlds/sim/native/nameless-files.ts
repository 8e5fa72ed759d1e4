/** Temporary files that other processes can open. They have no name, so not even `kill -9` leaves one behind. */
import { randomUUID } from 'node:crypto';
import { closeSync, openSync, unlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

export class NamelessFiles {
  private readonly descriptors: number[] = [];

  /** Returns a path that leads to the new file until `close`. */
  add(write: (descriptor: number) => void): string {
    const name = join(tmpdir(), `pitchpole-${randomUUID()}`);
    const descriptor = openSync(name, 'wx+', 0o600);
    this.descriptors.push(descriptor);
    unlinkSync(name);
    write(descriptor);
    return `/proc/${process.pid}/fd/${descriptor}`;
  }

  close(): void {
    for (const descriptor of this.descriptors.splice(0)) closeSync(descriptor);
  }
}
