/** Entry point of the child process that `memory-guard.ts` starts: runs one job and sends back its result or error. */
import { HarnessError } from '../../harness/core/util/errors.ts';
import { type Job, runJob } from './jobs.ts';
import type { Reply } from './memory-guard.ts';

process.once('message', async (job: Job) => {
  const reply = await runJob(job).then(
    (result): Reply => ({ result }),
    // Serialization keeps only the message and the stack of an error.
    (error: unknown): Reply =>
      error instanceof HarnessError
        ? { refusal: { code: error.code, message: error.message, hint: error.hint } }
        : { error },
  );
  process.send?.(reply, () => process.exit(0));
});
