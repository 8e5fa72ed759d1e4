/** The lead-up to a failure as lines of text, with each node's state and last lines of log. */

import { counted, formatDuration, truncate, visible } from '../measure/format.ts';
import type { History, Nanos, NodeId } from '../model/types.ts';
import type { Anomaly } from '../model/verdict.ts';
import type { LogLine } from '../trace/trace.ts';
import { lastingEffects } from './lasting.ts';
import { leadUpOf, type PlayedRound, type ToldRound } from './lead-up.ts';

/** Of a longer lead-up, only this many rounds are told at its start and at its end. */
const roundsAtEachEnd = 2;
const maxLogLines = 4;
const maxLineLength = 240;
const maxStateLength = 1000;

/** Returns a title and the lines below it. */
export function reproductionOf(
  history: History,
  played: readonly PlayedRound[],
  anomaly: Anomaly,
  logs: readonly LogLine[],
): string[] {
  const { at, rounds, remarks, aftermath } = leadUpOf(history, played, anomaly);
  return [
    ...(rounds.length > 0 ? linesOfRounds(rounds) : ['Before the first step:']),
    stepLine('✕', at, [`The violation shows (${anomaly.name}).`, ...aftermath].join(' ')),
    ...lastingEffects(history, at, (time) => isToldAt(rounds, time)),
    ...remarks,
    ...nodeLines(history, at, logs),
  ].map(visible);
}

function leftOutOf(rounds: readonly ToldRound[]): readonly ToldRound[] {
  const middle = rounds.slice(roundsAtEachEnd, -roundsAtEachEnd);
  return middle.length > 1 ? middle : [];
}

function isToldAt(rounds: readonly ToldRound[], time: Nanos): boolean {
  const round = rounds.findLast(({ from }) => from <= time);
  return round !== undefined && !leftOutOf(rounds).includes(round);
}

function linesOfRounds(rounds: readonly ToldRound[]): string[] {
  const middle = leftOutOf(rounds);
  if (middle.length === 0) return rounds.flatMap(linesOfRound);
  const steps = counted(middle.flatMap((round) => round.steps).length, 'step');
  return [
    ...rounds.slice(0, roundsAtEachEnd).flatMap(linesOfRound),
    `Rounds ${middle[0]?.number} to ${middle.at(-1)?.number} have ${steps}, which are in the report.`,
    ...rounds.slice(-roundsAtEachEnd).flatMap(linesOfRound),
  ];
}

const linesOfRound = ({ title, steps }: ToldRound): string[] => [
  `${title}:`,
  ...steps.map(({ number, at, text }) => stepLine(`${number}.`, at, text)),
];

const timeText = (at: Nanos): string => `${(at / 1e9).toFixed(3)} s`.padStart(9);

const stepLine = (mark: string, at: Nanos, text: string): string => `${mark.padStart(4)} ${timeText(at)}  ${text}`;

/** Lists each node's state and last lines of log at a time, below a title. */
export function nodeLines(history: History, time: Nanos, logs: readonly LogLine[]): string[] {
  const lines = history.header.nodes.flatMap((node) => {
    const state = stateText(history, node, time);
    const printed = logs.filter((line) => line.node === node && line.at <= time).slice(-maxLogLines);
    if (state === '' && printed.length === 0) return [];
    return [`  ${node}${state}`, ...printed.map(({ at, text }) => stepLine('', at, truncate(text, maxLineLength)))];
  });
  return lines.length === 0 ? [] : ['The nodes at that time:', ...lines];
}

/** A state that is older than this is shown with its age, because a handover can change the roles in less time than a sample takes. */
const current: Nanos = 10_000_000;
/** A node that is seen to lead this soon afterwards may already have been the leader. */
const recent: Nanos = 250_000_000;

/** Empty if the node has reported no state. */
function stateText({ observations }: History, node: NodeId, time: Nanos): string {
  const own = observations.filter((one) => one.node === node);
  const before = own.filter(({ at }) => at <= time);
  const last = before.at(-1);
  if (last === undefined || JSON.stringify(last.state) === '{}') return '';
  const next = own[before.length];
  const beforeTerm = before.findLast(({ leads }) => leads?.term !== last.leads?.term);
  const remarks: string[] = [];
  if (time - last.at > current) remarks.push(`as of ${formatDuration(time - last.at)} earlier`);
  if (last.leads && beforeTerm) remarks.push(`leader for at most ${formatDuration(time - beforeTerm.at)}`);
  if (!last.leads && next?.leads && next.at - time <= recent)
    remarks.push(`first seen as leader ${formatDuration(next.at - time)} later`);
  return `${remarks.length === 0 ? '' : ` (${remarks.join(', ')})`}: ${truncate(JSON.stringify(last.state), maxStateLength)}`;
}
