/** Those events are put aside that cannot be handled, and no others. */
import { breaches } from '../../../../checkers/lib/breaches.ts';
import { numberField } from '../../parts/fields.ts';
import { reference } from '../settings.ts';

type Done = readonly (readonly [key: string, id: number, isDeadLetter: boolean])[];

export const deadLetters = breaches({
  ...{ name: 'dead-letters', anomaly: 'wrong-dead-letter', what: 'effects' },
  cases({ header, operations }) {
    const poisonEvery = numberField(header.variant, 'poisonEvery', reference.poisonEvery);
    return operations.flatMap(({ action, completion, index, node, calledAt }) =>
      (action === 'effects' && completion.type === 'ok' ? (completion.output as Done) : []).map(
        ([, id, isDeadLetter]) => {
          const wrong = isDeadLetter
            ? `put event ${id} aside, which can be handled`
            : `calls event ${id} handled, which cannot be`;
          const breach = isDeadLetter === (id % poisonEvery === 0) ? undefined : `${node} ${wrong}.`;
          return { at: calledAt, operations: [index], breach };
        },
      ),
    );
  },
});
