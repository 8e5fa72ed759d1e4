/** Writes the stored rounds of a history as a steps file. */
import { Document, isMap, isScalar, visit } from 'yaml';
import { playedRoundsOf } from '../../harness/core/measure/episodes.ts';
import type { History, Nanos } from '../../harness/core/model/types.ts';
import type { Round, RoundStep } from '../../harness/core/search/round.ts';
import { defined } from '../../harness/core/util/defined.ts';

/** Undefined if the history has no stored rounds. */
export function stepsText(history: History): string | undefined {
  const played = playedRoundsOf(history) ?? [];
  if (played.length === 0) return undefined;
  const { pattern, seed, changed } = history.header;
  const rounds = played.map(({ round, from }, index) =>
    fieldsOfRound(round, sitesBetween(history, from, played[index + 1]?.from ?? history.endedAt)),
  );
  const document = new Document(defined({ test: pattern, seed, nodes: changed?.nodes, set: changed?.set, rounds }));
  document.commentBefore = ' Play these steps on many seeds with `npx pitchpole run <this file>`.';
  visit(document, {
    Node(_, node) {
      if (isMap(node) && isScalar(node.get('move', true)) && node !== document.get('set')) node.flow = true;
    },
  });
  return document.toString({ lineWidth: 0 });
}

/** Another seed would choose other crash sites, so the file names those at which a node has crashed. */
const sitesBetween = ({ faults }: History, from: Nanos, to: Nanos): string[] => [
  ...new Set(faults.flatMap(({ trap, from: at }) => (from <= at && at <= to ? (trap?.site ?? []) : []))),
];

const fieldsOfRound = ({ kind, rate, hooksEveryMs, ending, stream, steps }: Round, sites: string[]): object =>
  defined({ kind, rate, hooksEveryMs, ending, stream, steps: steps.map((step) => fieldsOfStep(step, sites)) });

function fieldsOfStep({ trigger, delayMs, role, group, node, move, stream }: RoundStep, sites: string[]): object {
  const { on, ...ofTrigger } = trigger;
  const { do: name, ...ofMove } = move;
  return {
    ...(on !== 'time' && { trigger: on, ...ofTrigger }),
    ...(delayMs > 0 && { delayMs }),
    ...(node === undefined ? defined({ group, role }) : { node }),
    move: name,
    ...(name === 'crash-at-site' && sites.length > 0 && { sites }),
    ...ofMove,
    stream,
  };
}
