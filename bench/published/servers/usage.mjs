// Is loaded into pitchpole by `speed.ts`. Once the process has exited, nobody can tell its own CPU time from that of its children.
import { readFileSync } from 'node:fs';
import { isMainThread } from 'node:worker_threads';

if (isMainThread) process.on('exit', () => process.stdout.write(`\n${readFileSync('/proc/self/stat', 'utf8')}`));
