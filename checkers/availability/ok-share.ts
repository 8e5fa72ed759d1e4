/**
 * Which share of all requests must succeed (`--availability` of Maelstrom, src/maelstrom/checker.clj): for systems that
 * promise an answer whatever the network does.
 */
import type { Checker } from '../../harness/core/model/verdict.ts';
import { invalid, valid } from '../../harness/core/model/verdict.ts';

const name = 'ok-share';

/** @param least from 0 to 1, where 1 is total availability */
export const okShare = ({ least = 1 }: { readonly least?: number } = {}): Checker => ({
  name,
  check({ operations }) {
    const others = operations.filter(({ completion }) => completion.type !== 'ok');
    const share = operations.length === 0 ? 1 : 1 - others.length / operations.length;
    const text = `${operations.length - others.length} of ${operations.length} operations were ok`;
    const details = { okShare: share, least };
    if (share >= least) return valid(name, text, details);
    const [first] = others;
    const { index, action, node, completion } = first as (typeof others)[number];
    const error = completion.type === 'ok' ? '' : `: ${completion.error}`;
    const wanted = least === 1 ? 'all' : `${least * 100} %`;
    const because = `${text}, and ${wanted} must be. The first that was not: \`${action}\` at ${node} (operation ${index})${error}.`;
    const shown = others.slice(0, 5).map((operation) => operation.index);
    return invalid(name, [{ name: 'unavailable', because, operations: shown }], text, details);
  },
});
