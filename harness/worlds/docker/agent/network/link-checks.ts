/** Checks probe results against the active network faults and describes them in one line. */
import { sumBy } from 'es-toolkit';
import type { Disturbance } from '#harness/core/faults/cluster';
import { formatCount } from '#harness/core/measure/format';
import type { Evidence, NodeId } from '#harness/core/model/types';
import type { Link } from './probe.ts';

/**
 * Checks that cut links are closed and all others are open.
 * @param isLossy whether another fault drops some of the link's packets, in which case missing packets prove nothing
 */
export function verifyLinks(
  links: readonly Link[],
  dropped: (from: NodeId, to: NodeId) => boolean,
  isLossy: (from: NodeId, to: NodeId) => boolean = () => false,
): Evidence {
  const closed = links.filter(({ from, to }) => dropped(from, to));
  const open = links.filter(({ from, to }) => !dropped(from, to));
  const leaking = closed.filter(({ datagrams, connected }) => datagrams > 0 || connected);
  const dead = open.filter(
    ({ from, to, datagrams, connected }) =>
      !isLossy(from, to) && (datagrams === 0 || (!connected && !dropped(to, from) && !isLossy(to, from))),
  );
  const count = (chosen: readonly Link[]): string =>
    `${total(chosen, 'datagrams')} of ${total(chosen, 'sent')} datagrams and ${chosen.filter((link) => link.connected).length} TCP handshakes`;
  const parts: string[] = [];
  if (closed.length > 0) parts.push(`${count(closed)} crossed ${formatLinks(closed)}`);
  if (open.length > 0) parts.push(`${count(open)} crossed the ${open.length} open links`);
  if (leaking.length > 0) parts.push(`still open: ${formatLinks(leaking)}`);
  if (dead.length > 0) parts.push(`unexpectedly down: ${formatLinks(dead)}`);
  return { took: leaking.length === 0 && dead.length === 0, how: parts.join('; ') };
}

/**
 * Checks that the probe packets of every affected node show the disturbance.
 * @param bytes the size of each datagram, including headers
 */
export function verifyDisturbance(
  links: readonly Link[],
  affected: readonly NodeId[],
  disturbance: Disturbance,
  bytes: number,
): Evidence {
  const proofs = affected.map((node): Evidence => {
    const own = links.filter(({ from }) => from === node);
    const [sent, arrived] = [total(own, 'sent'), total(own, 'datagrams')];
    const atLeastOne = (what: string, number: number): Evidence => ({
      took: number > 0,
      how: `${node}: ${number} of ${sent} datagrams ${what}`,
    });
    switch (disturbance.kind) {
      case 'loss':
        return atLeastOne('were lost', sent - arrived);
      case 'duplication':
        return atLeastOne('were duplicated', total(own, 'twice'));
      case 'reordering':
        return atLeastOne('were reordered', total(own, 'late'));
      case 'bandwidth': {
        const seconds = Math.max(0, ...own.map(({ spanMs }) => spanMs)) / 1000;
        // The first datagram on each link is not delayed.
        const speed = seconds === 0 ? 0 : ((arrived - own.length) * bytes) / seconds;
        const how = `${node}: ${arrived} of ${sent} datagrams arrived, at ${formatCount(Math.round(speed))} bytes/s`;
        return { took: arrived < sent || speed < 2 * disturbance.bytesPerSecond, how };
      }
      default:
        return { took: false, how: `no check exists for ${disturbance.kind}` };
    }
  });
  return { took: proofs.every(({ took }) => took), how: proofs.map(({ how }) => how).join(', ') };
}

/** The effects that the remaining active faults may have on a link. */
export interface ExpectedEffects {
  readonly lost: boolean;
  readonly twice: boolean;
  readonly late: boolean;
}

/** Checks that packets show no effects except those of the remaining active faults. */
export function verifyHealed(
  links: readonly Link[],
  expected: (from: NodeId, to: NodeId) => ExpectedEffects,
): Evidence {
  const lost = links.filter(({ from, to, datagrams, sent }) => datagrams < sent && !expected(from, to).lost);
  const twice = links.filter(({ from, to, twice }) => twice > 0 && !expected(from, to).twice);
  const late = links.filter(({ from, to, late }) => late > 0 && !expected(from, to).late);
  const how = `${total(links, 'datagrams')} of ${total(links, 'sent')} datagrams arrived, ${total(links, 'twice')} duplicated, ${total(links, 'late')} reordered`;
  const unexpected = [
    ...(lost.length === 0 ? [] : [`unexpected loss: ${formatLinks(lost)}`]),
    ...(twice.length === 0 ? [] : [`unexpected duplication: ${formatLinks(twice)}`]),
    ...(late.length === 0 ? [] : [`unexpected reordering: ${formatLinks(late)}`]),
  ];
  return { took: unexpected.length === 0, how: [how, ...unexpected].join('; ') };
}

const total = (links: readonly Link[], field: 'datagrams' | 'sent' | 'twice' | 'late'): number =>
  sumBy(links, (link) => link[field]);

/** Checks that the packets on each slowed link take at least the minimum delay. */
export function verifyDelays(
  links: readonly Link[],
  slowest: (from: NodeId, to: NodeId) => { readonly atLeastMs: number } | undefined,
): Evidence {
  const arrived = links.filter((link): link is Link & { latencyMs: number } => link.latencyMs !== undefined);
  const unexpected = arrived.filter(({ from, to, latencyMs }) => latencyMs < (slowest(from, to)?.atLeastMs ?? 0));
  const senders = [...new Set(arrived.map(({ from }) => from))];
  const times = senders.map((sender) => {
    const own = arrived.filter(({ from }) => from === sender).map(({ latencyMs }) => latencyMs);
    return `${sender} ${Math.min(...own).toFixed(1)}`;
  });
  return {
    took: unexpected.length === 0 && arrived.length > 0,
    how: `fastest datagram to another node, in ms: ${times.join(', ')}${unexpected.length === 0 ? '' : `; too fast: ${formatLinks(unexpected)}`}`,
  };
}

function formatLinks(links: readonly Link[]): string {
  const names = links.map(({ from, to }) => `${from}→${to}`);
  return names.length <= 6 ? names.join(' ') : `${names.slice(0, 5).join(' ')} … (${names.length} links)`;
}
