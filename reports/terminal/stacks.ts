/** Stacks as text: a few lines below a failure, a screen for `inspect`, and all of them for its files. */
import { dirname, join } from 'node:path';
import { counted, truncate } from '../../harness/core/measure/format.ts';
import { showsFailure } from '../../harness/core/search/failures.ts';
import { isProgramFrame, waitsForLock } from '../../harness/core/trace/fold-stacks.ts';
import type { NodeStacks, StackFrame, StackGroup } from '../../harness/core/trace/stacks.ts';
import { groupsOf } from '../../harness/core/util/groups.ts';
import type { Finding } from '../../targets/catalogue/results.ts';
import { type ViolationEntry, violationsOf } from '../entries.ts';
import { storedReplay } from '../replay-command.ts';
import { timestampText, visible } from '../text.ts';

const inFailure = { lines: 6, locked: 4, frames: 2 };
const inInspect = { groups: 6, frames: 4 };
const maxNameLength = 80;

/**
 * The first stacks of each node, and the command that shows more. Empty unless Linux programs have failed in the simulator.
 *
 * @param page the path of the finding's report, beside which its histories are
 */
export function insideLines(finding: Finding, page: string | undefined): string[] {
  const entries = violationsOf(finding).filter(({ run, result }) => run.history?.header.linux && !result.sweep);
  const entry = entries.find((one) => stacksOf(one) !== undefined) ?? entries[0];
  if (entry === undefined || finding.world !== 'sim') return [];
  const { file, replayFile = page && file && join(dirname(page), file) } = entry.run;
  const command = replayFile && storedReplay(replayFile, finding, 'inspect');
  return [...summaryOf(stacksOf(entry) ?? []), ...(command ? [`inspect ${command}`] : [])].map(visible);
}

export function shortStacks({ groups, missing = '' }: NodeStacks): string[] {
  if (groups.length === 0) return [visible(`No stacks. ${missing}`)];
  const rest = groups.length - inInspect.groups;
  return [
    ...groups
      .slice(0, inInspect.groups)
      .flatMap((group) => [titleOf(group), ...mainFrames(group, inInspect.frames).map((one) => `    ${short(one)}`)]),
    ...(rest > 0 ? [`and ${counted(rest, 'more stack')}`] : []),
  ].map(visible);
}

export function wholeStacks({ node, at, groups, missing }: NodeStacks): string {
  const frameLine = ({ name, place }: StackFrame): string => `    ${name}${place === undefined ? '' : `  ${place}`}`;
  const blocks = groups.map((group) => [titleOf(group), ...group.frames.map(frameLine)].join('\n'));
  return visible(`${[`${node} at ${timestampText(at)}`, missing ?? [], blocks].flat().join('\n\n')}\n`);
}

/** Only the earliest outage of a run has them. */
const stacksOf = ({ run, anomaly: { name } }: ViolationEntry): readonly NodeStacks[] | undefined =>
  run.verdicts.flatMap(({ anomalies }) => anomalies).find((one) => one.stacks && showsFailure(one, { anomaly: name }))
    ?.stacks;

/** Nodes share the line of a stack that they all have. Those that wait for a lock come first, and then the first other one of each node. */
function summaryOf(stacks: readonly NodeStacks[]): string[] {
  const [first] = stacks;
  if (first === undefined) return [];
  const locked = stacks.flatMap(({ node, groups }) =>
    groups
      .filter(waitsForLock)
      .slice(0, inFailure.locked)
      .map((group) => ({ node, text: lineOf(group) })),
  );
  const others = stacks.flatMap(({ node, groups, missing = '' }) => {
    const other = groups.find((group) => !waitsForLock(group));
    if (groups.length === 0) return { node, text: missing };
    return other === undefined ? [] : { node, text: lineOf(other) };
  });
  const texts = [...locked, ...others];
  const lines = groupsOf(texts, ({ text }) => text).map(
    (same) => `  ${[...new Set(same.map(({ node }) => node))].sort().join(', ')}: ${same[0].text}`,
  );
  return [`Stacks at ${timestampText(first.at)}:`, ...lines.slice(0, inFailure.lines)];
}

const lineOf = (group: StackGroup): string =>
  [titleOf(group), mainFrames(group, inFailure.frames).map(short).join(', from ')].filter(Boolean).join(' in ');

const titleOf = ({ count, title }: StackGroup): string => `${count} × ${title}`;

function mainFrames({ frames }: StackGroup, count: number): readonly StackFrame[] {
  const own = frames.filter(isProgramFrame);
  // If the program has lines, the frames without one are those of a linked library.
  const withLines = own.filter(({ place = '' }) => /:\d+$/.test(place));
  return ([withLines, own].find(({ length }) => length > 0) ?? frames).slice(0, count);
}

/** Without the folders of its file, and of its package in Go. */
function short({ name, place }: StackFrame): string {
  const brief = truncate(name.replace(/[\w.%-]+\//g, ''), maxNameLength);
  return place === undefined ? brief : `${brief} (${place.replace(/.*\//, '')})`;
}
