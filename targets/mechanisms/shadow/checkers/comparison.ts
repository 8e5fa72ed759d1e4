/** Every difference between the versions is reported, and nothing else is: whether there is one is known from the input. */
import { isAsPlanned } from '../../../../harness/core/model/as-planned.ts';
import type { History, Json } from '../../../../harness/core/model/types.ts';
import {
  type Anomaly,
  abstained,
  type Checker,
  invalid,
  unknown,
  valid,
} from '../../../../harness/core/model/verdict.ts';

const name = 'comparison';

/** Not asked of the versions: whatever they did would be right then. */
const fails = (input: Json): boolean => Number(input) % 11 === 0;
const differs = (input: Json): boolean => Number(input) % 7 === 0 || fails(input);

/** What the mirror notes of a write. Older histories do not say whether the shadow `failed`. */
type Compared = { readonly input: Json; readonly isReported: boolean; readonly failed?: boolean };

/** So many writes cannot all have come at a time when the shadow was ill. */
const manyWrites = 50;

export const comparison = (): Checker => ({
  name,
  check(history) {
    const compared = history.events
      .filter((event) => event.kind === 'note' && event.name === 'compared')
      .map(({ at, data }) => ({ at, ...(data as Compared) }));
    const misjudged = compared
      .filter(({ input, isReported }) => isReported !== differs(input))
      .map(({ at, input, isReported }) => ({
        name: isReported ? 'false-divergence' : 'missed-divergence',
        because: isReported
          ? `A difference was reported for the write ${JSON.stringify(input)}, which both versions answer alike.`
          : `No difference was reported for the write ${JSON.stringify(input)}, which the versions answer differently.`,
        operations: [],
        at,
      }));
    const misnamed = compared
      .filter(({ input, failed = fails(input) }) => failed !== fails(input))
      .map(({ at, input, failed }) => ({
        name: failed ? 'false-divergence' : 'missed-divergence',
        because: `The shadow is said to have ${failed ? 'failed at' : 'performed'} the write ${JSON.stringify(input)}, which the new version does not.`,
        operations: [],
        at,
      }));
    const anomalies = [...misjudged, ...misnamed];
    const reported = compared.filter(({ isReported }) => isReported).length;
    const text = `${compared.length} answers compared, ${reported} differences reported, ${anomalies.length} of all wrongly judged`;
    if (anomalies.length > 0) return invalid(name, anomalies.slice(0, 20), `${text}. ${anomalies[0]?.because}`);
    if (compared.length >= 20) return valid(name, text);
    const isPlanned = isAsPlanned(history.header.changed);
    const idle = isPlanned && compared.length === 0 ? nothingCompared(history) : undefined;
    if (idle !== undefined) return invalid(name, [idle], idle.because);
    const why = `not judged: ${text}, which are too few to tell`;
    return isPlanned ? unknown(name, why) : abstained(name, why);
  },
});

function nothingCompared({ operations, endedAt }: History): Anomaly | undefined {
  const writes = operations.filter(({ action, completion }) => action === 'write' && completion.type === 'ok');
  if (writes.length < manyWrites) return undefined;
  const because = `None of ${writes.length} writes was compared.`;
  return { name: 'missed-divergence', because, operations: writes.slice(0, 5).map(({ index }) => index), at: endedAt };
}
