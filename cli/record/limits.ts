/** Refuses a recording that is too large to be one task. */
import { HarnessError } from '../../harness/core/util/errors.ts';
import { type Exchange, hasFailed, isStatic, isWrite } from './exchange.ts';

/** `races` tries pairs of steps, so its time grows with the square of their number. */
const maxWrites = 50;
/** Each response is searched for the values of later requests. */
const maxResponseMegabytes = 30;

/** @throws HarnessError */
export function refuseLargeRecording(exchanges: readonly Exchange[]): void {
  const refuse = (size: string, limit: string): never => {
    const message = `The recording has ${size} (limit: ${limit}).`;
    throw new HarnessError({ code: 'bad-input', message, hint: 'Record only one task or one test.' });
  };
  const bytes = exchanges.filter((one) => !isStatic(one)).reduce((sum, { response }) => sum + response.length, 0);
  if (bytes > maxResponseMegabytes * 1e6)
    refuse(`${Math.ceil(bytes / 1e6)} MB of responses besides static files`, `${maxResponseMegabytes} MB`);
  const writes = exchanges.filter((one) => isWrite(one) && !hasFailed(one)).length;
  if (writes > maxWrites) refuse(`${writes.toLocaleString('en')} requests that write`, String(maxWrites));
}
