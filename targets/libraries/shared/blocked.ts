/** A key that is blocked stays so: once it was refused, no request of it is let in for the rest of the run. */
import { limitedError } from '../../../checkers/traffic/admission.ts';
import { onlyAsPlanned } from '../../../harness/core/model/as-planned.ts';
import { type Checker, invalid, unknown, valid } from '../../../harness/core/model/verdict.ts';

const name = 'blocked';

export const staysBlocked = (key: string): Checker =>
  onlyAsPlanned({
    name,
    check({ operations }) {
      const its = operations.filter((operation) => operation.key === key);
      const refused = its.find(({ completion }) => completion.type === 'fail' && completion.error === limitedError);
      if (refused?.returnedAt === undefined) return unknown(name, `${key} was never refused`);
      const since = refused.returnedAt;
      const admitted = its.find(({ completion, calledAt }) => completion.type === 'ok' && calledAt > since);
      if (admitted === undefined) return valid(name, `${key} was blocked from ${Math.round(since / 1e6)} ms on`);
      const because = `${key} was blocked at ${Math.round(since / 1e6)} ms, and let in again ${Math.round((admitted.calledAt - since) / 1e6)} ms later.`;
      const operationsShown = [refused.index, admitted.index];
      return invalid(
        name,
        [{ name: 'not-blocked', because, operations: operationsShown, at: admitted.calledAt }],
        because,
      );
    },
  });
