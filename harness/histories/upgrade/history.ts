/**
 * Turns a history of format 1 into one of format 2. Its lines are renamed before they are validated.
 *
 * Earlier releases also stored some facts of a history only as words. This reads those words once, as a file is opened, so that no other code has to.
 * The words here are those of the stored files, and never change.
 */

import { type HookOutcome, hookFault, hookOutcomeNote } from '../../core/model/steps.ts';
import type { Evidence, Fault, FaultShape, History, NodeEvent, Operation } from '../../core/model/types.ts';
import { unknownNode } from '../../core/model/types.ts';
import { coverageNote } from '../../core/search/coverage.ts';
import { type StepNote, stepNote } from '../../core/search/round.ts';
import { defined } from '../../core/util/defined.ts';
import { isRecord } from '../schema.ts';
import { upgradeCoverage } from './coverage.ts';
import { currentTestName } from './names.ts';

/** Returns any line of format 2 as it is. */
export function upgradeLine(line: unknown): unknown {
  if (!isRecord(line)) return line;
  if (line.t === 'strike') return { ...line, t: 'fault' };
  if (line.t !== 'header' || line.pitchpole !== 1) return line;
  const { flaw, twin, story, cameFrom, ...header } = line;
  // Format 1 calls every test that must pass `fixed`, and a history needs no label for that.
  const label = twin === 'flawed' ? 'buggy' : undefined;
  const test = typeof flaw === 'string' ? currentTestName(String(header.pattern), flaw) : flaw;
  return { ...header, pitchpole: 2, ...defined({ test, label, script: story, sourceWorld: cameFrom }) };
}

/** From this revision on, a completion has its status as a note. */
const firstRevisionWithNotes = 3;

/** It only adds what is missing, so it leaves a history of this release as it is. */
export function upgradeHistory(history: History): History {
  const { header, operations, faults, events } = history;
  const lacksNotes = header.release === undefined && (header.revision ?? 0) < firstRevisionWithNotes;
  const declinedCalls = faults.filter(({ nemesis, what }) => nemesis === hookFault && declinedHook.test(what));
  return {
    ...history,
    operations: lacksNotes && header.pattern !== undefined ? operations.map(withNotes) : operations,
    faults: faults.map(upgradeFault),
    events: events.map((event) => upgradeEvent(event, declinedCalls)),
  };
}

const declinedHook = /refused: `\w+` returned false$/;

function withNotes(operation: Operation): Operation {
  const { completion } = operation;
  if (completion.type === 'ok') return operation;
  const [, status] = /^HTTP (\d{3})/.exec(completion.error) ?? [];
  const isDeclined = /^`\w+` returned false$/.test(completion.error);
  if (status === undefined && !isDeclined) return operation;
  const notes = isDeclined ? ({ declined: true } as const) : { status: Number(status) };
  return { ...operation, completion: { ...completion, notes: { ...notes, ...completion.notes } } };
}

function upgradeFault(fault: Fault): Fault {
  const withStaging = (evidence: Evidence): Evidence =>
    evidence.how.startsWith('not staged: ') ? { ...evidence, isUnstaged: true } : evidence;
  return { ...fault, ...shapeOf(fault), ...defined({ lacked: lackOf(fault) }), healed: fault.healed.map(withStaging) };
}

function shapeOf({ nemesis, options, what, sides, link }: Fault): FaultShape {
  if ((sides ?? link) !== undefined) return {};
  if (nemesis === 'partition' && /^\{[^{}]+\}( \| \{[^{}]+\})+$/.test(what))
    return { sides: what.split(' | ').map((side) => side.slice(1, -1).split(' ')) };
  const [, from, arrow, to] = /^(\S+) ([↔→]) (\S+):/.exec(what) ?? [];
  if (options.between === undefined || from === undefined || to === undefined) return {};
  return { link: { from, to, isOneWay: arrow === '→' } };
}

function lackOf({ skipped = '', lacked }: Fault): Fault['lacked'] {
  if (skipped === 'no leader found') return 'leader';
  return skipped.startsWith('no node has the role') ? 'role' : lacked;
}

function upgradeEvent(event: NodeEvent, declinedCalls: readonly Fault[]): NodeEvent {
  const { name, node, at, data } = event;
  if (name === hookOutcomeNote) {
    const outcome = data as HookOutcome;
    const isCall = ({ nodes, options, from, until = at }: Fault): boolean =>
      nodes[0] === node && options.action === outcome?.action && from < at && at <= until;
    return declinedCalls.some(isCall) ? { ...event, data: { ...outcome, declined: true } } : event;
  }
  // A node may have notes of its own with these names.
  if (node !== unknownNode) return event;
  if (name === stepNote && typeof data === 'string') return { ...event, data: stepOf(data) };
  return name === coverageNote ? { ...event, data: upgradeCoverage(data) } : event;
}

function stepOf(text: string): StepNote {
  const [, called] = /`([^`]+)` is called at /.exec(text) ?? [];
  return { text, ...defined({ hook: text.includes('hand over') ? 'transfer' : called }) };
}
