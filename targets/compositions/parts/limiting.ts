/** The rate limit (P15) as a part of a host: one node keeps the quota, and the others admit from their shares of it. */

import type { Environment } from '../../../harness/core/model/node.ts';
import type { Json, NodeId, VariantSettings } from '../../../harness/core/model/types.ts';
import { field } from '../../mechanisms/parts/fields.ts';
import { rateLimitNode } from '../../mechanisms/rate-limit/rate-limit.ts';
import { allAs, type Host } from './host.ts';

/** Goes on with a request of this user, or answers it with the limiter's refusal. */
export type Admit = (user: string, reply: (body: Json) => void, go: () => void) => void;

export function addLimit(host: Host, { nodes }: Environment, quota: NodeId, variant: VariantSettings): Admit {
  const limiter = host.add('limit', { ...allAs('limiter', nodes), [quota]: 'quota' }, (part) =>
    rateLimitNode(part, variant),
  );
  return (key, reply, go) =>
    limiter.onRequest({ key }, (answer) => (field(answer, 'outcome') === 'ok' ? go() : reply(answer)));
}
