/**
 * Replication (M2, P2): one primary takes writes and ships its log to replicas, which answer reads. When the primary is gone, a
 * majority chooses the next one for a new epoch, and what the old one did alone is taken back.
 *
 * After MySQL's and PostgreSQL's replication, with the epochs and the comparison of logs of Raft (Ongaro and Ousterhout, 2014).
 */
import type { NodeFactory } from '../../../harness/core/model/node.ts';
import type { NodeId } from '../../../harness/core/model/types.ts';
import { field } from '../parts/fields.ts';
import { awaitElection, onStand, onVote } from './election.ts';
import { join, onJoin, onWelcome } from './joining.ts';
import { openLog } from './log.ts';
import { type Member, rebuild } from './member.ts';
import type { Message, Request } from './messages.ts';
import { onShipped, readAtPrimary, resign, write } from './primary.ts';
import { onRebuild, onShip, readAtReplica } from './replica.ts';
import { settingsOf } from './settings.ts';
import { createTable } from './table.ts';

export const replicationNode: NodeFactory = (environment, variant) => {
  const { self, nodes, disk, clock, random } = environment;
  const settings = settingsOf(variant);
  let member: Member | undefined;

  return {
    start() {
      const log = openLog(disk, () => {
        member = {
          ...{ environment, settings, log, table: createTable(), life: random.int(0, 2 ** 40) },
          others: nodes.filter((node) => node !== self),
          startedAt: log.length,
          primary: null,
          visible: 0,
          // The process of before may have promised a vote until just now.
          heardAt: clock.monotonic(),
          freshAsOf: Number.NEGATIVE_INFINITY,
          campaign: undefined,
          reign: undefined,
          welcomes: new Map(),
        };
        join(member);
        awaitElection(member);
      });
    },
    onMessage(from, body) {
      // Nothing is said before what was found on the disk is certain to stay there.
      if (member !== undefined) receive(member, from, body as Message);
    },
    onRequest(body, reply) {
      const request = body as Request;
      if (member === undefined) reply({ ok: false, error: 'busy' });
      else if (request.action !== 'read') write(member, request, reply);
      else if (member.reign === undefined) readAtReplica(member, request, reply);
      else readAtPrimary(member, member.reign, request, reply);
    },
    /** What an operator does against a split brain, tables that differ, and replicas that lag. */
    control(command) {
      if (member === undefined) return command;
      if (field(command, 'follow') === true) resign(member);
      if (field(command, 'rebuild') === true) rebuild(member);
      if (field(command, 'lagAware') === true) member.settings = { ...member.settings, lagAware: true };
      return command;
    },
    inspect: () => (member === undefined ? { role: 'starting' } : describe(member)),
  };
};

function receive(member: Member, from: NodeId, message: Message): void {
  if (message.type === 'ship') onShip(member, from, message);
  else if (message.type === 'shipped') onShipped(member, from, message);
  else if (message.type === 'stand') onStand(member, from, message);
  else if (message.type === 'vote') onVote(member, from, message);
  else if (message.type === 'join') onJoin(member, from, message);
  else if (message.type === 'welcome') onWelcome(member, from, message);
  else onRebuild(member);
}

export type Shown = ReturnType<typeof describe>;

function describe({ log, table, visible, reign, primary }: Member) {
  const { epoch, belongs } = log.pledge;
  // Nodes are a few entries apart at any moment: told of every so many, checksums can be compared.
  const position = table.position - (table.position % 16);
  return {
    role: reign !== undefined ? 'primary' : belongs ? 'replica' : 'joining',
    ...{ epoch, primary, visible, length: log.length, durable: log.durable, starts: log.starts },
    table: { position, checksum: table.checksumAt(position) ?? 0 },
  };
}
