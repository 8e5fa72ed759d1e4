/**
 * Raft (Ongaro and Ousterhout 2014; Ongaro's thesis 2014) over an `Environment`: the node of the target `consensus`.
 *
 * This file only puts the parts together and hands each message to its own. A node that has just
 * started says nothing at all until what it found on its disk has been synced, because a killed process may have left
 * writes behind that no disk holds yet.
 */
import type { Environment, Node, NodeFactory } from '../../../harness/core/model/node.ts';
import { adjustable } from '../parts/adjustable.ts';
import { field } from '../parts/fields.ts';
import { onElectionDue, onVote, onVoteReply } from './election.ts';
import { onAppend } from './following.ts';
import { createLog } from './log.ts';
import { marks } from './marks.ts';
import { createMembers } from './members.ts';
import { onChange } from './membership.ts';
import type { Answer, Command, Message, Request } from './messages.ts';
import { onOneProcessor } from './processor.ts';
import { onRead } from './reads.ts';
import { failProposal, note, type Replica } from './replica.ts';
import { advanceCommit, appendOwn, onReply, pushEntries } from './replication.ts';
import { armElection } from './roles.ts';
import { firstMembers, type Settings, settingsOf } from './settings.ts';
import { configurationOf, onInstall, readSnapshot } from './snapshot.ts';
import { createStateMachine, emptyImage } from './state-machine.ts';
import { openStorage } from './storage.ts';
import { handOver, onTakeOver } from './transfer.ts';
import { createView, type View } from './view.ts';

/** Shown after each event until the disk is known: a new process has begun, and what the one before knew is gone. */
const starting = { role: 'starting' };

export const consensusNode: NodeFactory = (environment, variant): Node => {
  const { requestMs, mostWaiting, admission } = settingsOf(variant);
  const create = (surroundings: Environment): Node => createReplica(surroundings, variant);
  if (requestMs === 0) return create(environment);
  const limit = admission ? mostWaiting : Number.POSITIVE_INFINITY;
  return onOneProcessor(environment, { requestMs, mostWaiting: limit }, create);
};

const createReplica: NodeFactory = (environment, variant): Node => {
  const { settings, control: adjust } = adjustable(settingsOf, variant);
  let replica: Replica | undefined;
  let view: View | undefined;
  return {
    start() {
      const opened = open(environment, settings);
      opened.storage.whenDurable(() => {
        replica = opened;
        view = createView(opened);
        armElection(opened);
      });
    },
    onMessage(from, body) {
      if (replica !== undefined) receive(replica, from, body as Message);
    },
    onRequest(body, reply) {
      if (replica === undefined) reply({ ok: false, error: 'not-leader', leader: null });
      else serve(replica, body as Request, reply);
    },
    control(command) {
      if (field(command, 'handOver') === true) return replica === undefined ? {} : handOver(replica);
      adjust(command);
      return field(command, 'change') ?? {};
    },
    inspect: () => view?.whole() ?? starting,
    inspectChanged: () => (view === undefined ? starting : view.changed()),
  };
};

function open(environment: Environment, settings: Settings): Replica {
  const { disk, clock, self, nodes } = environment;
  const snapshot = readSnapshot(disk) ?? { index: 0, term: 0, data: emptyImage };
  const { storage, recovered } = openStorage({
    disk,
    snapshotIndex: snapshot.index,
    syncEntries: settings.syncBeforeAck,
    keepHardState: settings.persistVote,
    onDurable: () => advanceCommit(replica),
  });
  const log = createLog(recovered.base, recovered.baseTerm, recovered.entries);
  if (snapshot.index < log.base)
    throw new Error(`the log is damaged: it begins behind entry ${log.base}, the snapshot ends at ${snapshot.index}`);
  if (snapshot.index > log.base) {
    if (log.termAt(snapshot.index) === snapshot.term) {
      log.compact(snapshot.index);
    } else {
      // The machine died between taking over a leader's snapshot and starting the log anew behind it.
      log.reset(snapshot.index, snapshot.term);
      storage.roll(snapshot.index, snapshot.term, true);
    }
  }
  const first = firstMembers(nodes, settings.members);
  // The log holds this very array, and has cut it to what lies behind the snapshot.
  const members = createMembers(
    self,
    configurationOf(snapshot, nodes, settings),
    recovered.entries,
    settings.shortOfMajority,
  );
  const machine = createStateMachine(settings.sessionLimit);
  machine.restore(snapshot.data);
  const replica: Replica = {
    environment,
    settings,
    members,
    founders:
      first.length === nodes.length ? Math.floor(first.length / 2) + 1 - settings.shortOfMajority : first.length,
    log,
    storage,
    machine,
    role: 'follower',
    term: recovered.term,
    vote: recovered.vote,
    leader: null,
    votedIn: 0,
    acknowledged: -1,
    commit: snapshot.index,
    applied: snapshot.index,
    snapshot,
    snapshotAt: clock.monotonic(),
    saving: false,
    // Before it died it may have heard a leader that relies on it.
    heardAt: settings.leaseReads ? clock.monotonic() : Number.NEGATIVE_INFINITY,
    putOffAt: 0,
    electionTimerAt: Number.NEGATIVE_INFINITY,
    campaign: undefined,
    leadership: undefined,
    elections: 0,
    failedProposals: 0,
    onElectionDue: () => onElectionDue(replica),
  };
  if (recovered.torn !== undefined) environment.mark(marks.torn);
  if (recovered.torn !== undefined) note(replica, 'truncated', recovered.torn);
  return replica;
}

function receive(replica: Replica, from: string, message: Message): void {
  switch (message.type) {
    case 'append':
      onAppend(replica, from, message);
      break;
    case 'append-reply':
    case 'install-reply':
      onReply(replica, from, message);
      break;
    case 'pre-vote':
    case 'vote':
      onVote(replica, from, message);
      break;
    case 'pre-vote-reply':
    case 'vote-reply':
      onVoteReply(replica, from, message);
      break;
    case 'take-over':
      onTakeOver(replica, from, message);
      break;
    case 'install':
      onInstall(replica, from, message);
  }
}

function serve(replica: Replica, request: Request, reply: (answer: Answer) => void): void {
  if (request.op === 'read') onRead(replica, request.key, reply);
  else if ('node' in request) onChange(replica, request, reply);
  else propose(replica, request, reply);
}

function propose(replica: Replica, command: Command, reply: (answer: Answer) => void): void {
  const { leadership, log, term, settings, environment } = replica;
  if (leadership === undefined || leadership.successor !== undefined) {
    reply({ ok: false, error: 'not-leader', leader: leadership?.successor?.node ?? replica.leader });
    return;
  }
  // What was applied was committed, so its answer is good whoever leads now.
  const before = replica.machine.remembered(command);
  if (before !== undefined) {
    environment.mark(marks.repeated);
    reply(before);
    return;
  }
  if (leadership.proposals.size >= settings.maxPending) {
    failProposal(replica);
    reply({ ok: false, error: 'overloaded' });
    return;
  }
  const entry = { index: log.last + 1, term, command };
  leadership.proposals.set(entry.index, { term, at: environment.clock.monotonic(), reply });
  appendOwn(replica, entry);
  pushEntries(replica);
}
