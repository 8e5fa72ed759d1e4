/** What a caller answers is true: `ok` was performed and stays so, and what is said to have failed was never sent. */
import { breaches, type Case } from '../../../../checkers/lib/breaches.ts';
import type { History, Operation } from '../../../../harness/core/model/types.ts';
import type { Checker } from '../../../../harness/core/model/verdict.ts';
import { field, numberField } from '../../parts/fields.ts';

export const answers = (): Checker =>
  breaches({
    ...{ name: 'answers', anomaly: 'untrue-answer', what: 'answers and counts of effects' },
    cases: (history) => [...history.operations.flatMap(answerOf), ...lasting(history)],
  });

function answerOf({ index, node, calledAt, completion }: Operation): readonly Case[] {
  if (completion.type === 'info' || completion.output === undefined) return [];
  const { type, output } = completion;
  const attempts = numberField(output, 'attempts', -1);
  const isTrue = type === 'ok' ? attempts > 0 && numberField(output, 'effects', 0) > 0 : attempts === 0;
  const but = type === 'ok' ? 'was not performed' : 'may have been performed';
  const breach = isTrue ? undefined : `${node} answered ${JSON.stringify(output)} of a call that ${but}.`;
  return [{ at: calledAt, operations: [index], breach }];
}

/** A look takes its time: the last one shows for certain only what was done before the one before it. */
function lasting({ observations, operations }: History): readonly Case[] {
  const [before, last] = observations.filter(({ state }) => field(state, 'performed') !== null).slice(-2);
  if (before === undefined || last === undefined) return [];
  const performed = numberField(last.state, 'performed', 0);
  const { length } = operations.filter(
    ({ completion, returnedAt = 0 }) => completion.type === 'ok' && returnedAt < before.at,
  );
  return [
    {
      at: last.at,
      breach:
        performed >= length
          ? undefined
          : `${length} calls were answered as done, and ${last.node} knows of ${performed}.`,
    },
  ];
}
