/** Entry point of the child process that `memory-guard.ts` starts: runs one job and sends back its result or error. */
import { HarnessError } from '../../harness/core/util/errors.ts';
import { type Job, runJob } from './jobs.ts';
import type { Progress, Reply } from './memory-guard.ts';

const parent = process.ppid;
let reported = -1;

function onProgress(share: number): void {
  const percent = Math.floor(100 * share);
  if (percent === reported) return;
  reported = percent;
  // The job never yields to the event loop, so it would not otherwise notice that its parent was killed.
  if (process.ppid !== parent) process.exit(1);
  process.send?.({ share } satisfies Progress, () => {});
}

process.once('message', async (job: Job) => {
  const reply = await runJob(job, undefined, onProgress).then(
    (result): Reply => ({ result }),
    // Serialization keeps only the message and the stack of an error.
    (error: unknown): Reply =>
      error instanceof HarnessError
        ? { refusal: { code: error.code, message: error.message, hint: error.hint } }
        : { error },
  );
  process.send?.(reply, () => process.exit(0));
});
