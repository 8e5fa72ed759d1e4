/** The faults at a call, in any world that can withhold a request or a reply. */
import type { ActiveFault, CallPoint, Cluster } from '../../core/faults/cluster.ts';
import { allOf } from '../../core/faults/evidence.ts';
import { membersNamed } from '../../core/faults/topology.ts';
import type { Call, Evidence, NodeId } from '../../core/model/types.ts';
import { HarnessError } from '../../core/util/errors.ts';

export type ClusterParts = Pick<Cluster, 'roles' | 'helpers' | 'inject' | 'stubs'>;

const join = (parts: readonly Evidence[]): Evidence => allOf(parts, ', ');

/** @throws HarnessError if the point cannot be hit in this cluster */
export function endsOf({ from, to, fault, occurrence }: CallPoint, cluster: ClusterParts) {
  const refuse = (message: string, hint: string): never => {
    throw new HarnessError({ code: 'bad-usage', message, hint });
  };
  const membersOf = (name: string): readonly NodeId[] => {
    const members = membersNamed(name, cluster);
    const all = [...Object.keys(cluster.roles), ...(cluster.helpers ?? [])];
    return members.length > 0 ? members : refuse(`There is no service \`${name}\`.`, `Use one of ${all.join(', ')}.`);
  };
  const callers = membersOf(from);
  if (fault.startsWith('kill') && callers.some((node) => !Object.hasOwn(cluster.roles, node))) {
    refuse(`\`${from}\` is a helper, so it cannot be killed.`, 'Add it to `nodes`.');
  }
  if (!Number.isInteger(occurrence) || occurrence < 1) {
    refuse(`The occurrence of a call must be a whole number from 1, not ${occurrence}.`, 'Use 1 for the first call.');
  }
  if (cluster.stubs?.hosts.includes(to)) return { callers, callees: [to] };
  if (fault.startsWith('answer')) refuse(`\`${fault}\` needs a stub, and \`${to}\` is none.`, 'Use `lose-reply`.');
  return { callers, callees: membersOf(to) };
}

/** Completes the fault while the world withholds the call's request or reply. */
export async function injectAt(
  call: Call,
  { fault, holdsReply }: CallPoint,
  { inject }: ClusterParts,
  release: (isReset: boolean) => Promise<Evidence>,
): Promise<ActiveFault & { readonly call: Call }> {
  const name = `${call.from} → ${call.to}: ${call.label}`;
  const withheld = (how: string): Evidence => ({ took: true, how });
  const [request, reply] = [
    withheld(`the request of \`${name}\` was withheld`),
    withheld(`the reply to \`${name}\` was withheld`),
  ];
  if (fault === 'hold') {
    let healed: Promise<Evidence> | undefined;
    const heal = (): Promise<Evidence> => {
      healed ??= release(false);
      return healed;
    };
    return { call, evidence: holdsReply ? reply : request, heal };
  }
  const heal = async (): Promise<Evidence> => ({ took: true, how: 'nothing to undo' });
  if (fault === 'cut') return { call, evidence: join([request, await release(true)]), heal };
  if (fault === 'lose-reply') return { call, evidence: join([reply, await release(true)]), heal };
  if (fault.startsWith('answer')) {
    await release(false);
    return { call, evidence: { took: true, how: `\`${name}\` was answered with ${fault.slice(-3)}` }, heal };
  }
  if (fault === 'kill-after' && call.isOneWay) {
    const released = await release(false);
    const killed = await inject({ kind: 'kill', nodes: [call.from] });
    const sent = { ...released, ...(released.took && { how: `\`${name}\` was let through` }) };
    return { ...killed, call, evidence: join([sent, killed.evidence]) };
  }
  const killed = await inject({ kind: 'kill', nodes: [call.from] });
  // The dead caller's kernel would still deliver the request. A reply can no longer do anything.
  const isBefore = fault === 'kill-before';
  const released = await release(isBefore);
  return {
    ...killed,
    call,
    evidence: join(isBefore ? [request, killed.evidence, released] : [reply, killed.evidence]),
  };
}
