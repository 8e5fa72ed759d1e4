/** Checks that exactly the poison events are dead-lettered. */
import { breaches } from '../../../../checkers/lib/breaches.ts';
import { numberField } from '../../parts/fields.ts';
import { reference } from '../settings.ts';

type Effects = readonly (readonly [key: string, id: number, isDeadLetter: boolean])[];

export const deadLetters = breaches({
  name: 'dead-letters',
  anomaly: 'wrong-dead-letter',
  what: 'effects',
  cases({ header, operations }) {
    const poisonEvery = numberField(header.variant, 'poisonEvery', reference.poisonEvery);
    return operations.flatMap(({ action, completion, index, node, calledAt }) =>
      (action === 'effects' && completion.type === 'ok' ? (completion.output as Effects) : []).map(
        ([, id, isDeadLetter]) => {
          const wrong = isDeadLetter
            ? `dead-lettered the valid event ${id}`
            : `reported the poison event ${id} as handled`;
          const breach = isDeadLetter === (id % poisonEvery === 0) ? undefined : `Wrong dead letter: ${node} ${wrong}.`;
          return { at: calledAt, operations: [index], breach };
        },
      ),
    );
  },
});
