/**
 * Of what nodes died that nobody had killed: of a bug of their own, or of what a fault had taken from them.
 *
 * A process whose fsync failed, or that may not write any more, does the only honest thing when it dies. Little excuses
 * it: the fault hit this very node, it is one that an honest process may die of, it stands, and the last output
 * of the dead name what is lacking. Whoever stumbles over a type meanwhile has a bug; whoever says nothing leaves a doubt.
 */
import type { Capability } from '../faults/cluster.ts';
import type { Fault, History, Nanos, NodeEvent } from '../model/types.ts';

export interface Death {
  /** Of the kind `crashed`. */
  readonly event: NodeEvent;
  /** `fault`: it died of one, as an honest process may. `unclear`: of one, or of a bug. `bug`: no fault excuses it. */
  readonly of: 'fault' | 'unclear' | 'bug';
  /** The one that it died of, or may have. */
  readonly fault?: Fault;
}

interface Cause {
  /** How the last output of a process name it. */
  readonly named: RegExp;
  /** What is gone stays gone when the fault is healed. */
  readonly lasts?: true;
}

const damage: Cause = {
  named: /damage|corrupt|checksum|\bcrc\b|truncated|unexpected end|bad file format|short read|SyntaxError/i,
  lasts: true,
};

/** What an honest process may die of, by what a nemesis needs to do it. All else that a nemesis does excuses nothing. */
const causes: Partial<Readonly<Record<Capability, Cause>>> = {
  'disk-full': { named: /\bENOSPC\b|no space left/i },
  'disk-read-only': { named: /\bEROFS\b|read-only file ?system/i },
  'disk-error': { named: /\bEIO\b|input\/output error/i },
  'disk-rot': damage,
  memory: { named: /\bENOMEM\b|out of memory|cannot allocate memory/i },
  files: { named: /\bE[MN]FILE\b|too many open files/i },
};

/** Those among the needs of a nemesis that its hit nodes may die of: they stand in the fault's record. */
export const deadlyAmong = (needs: readonly string[]): readonly string[] => needs.filter((need) => causeOf(need));

/** Whether the dead can live again when the fault is healed. */
export const isLifted = (mayKill: readonly string[]): boolean =>
  mayKill.some((need) => causeOf(need)?.lasts === undefined);

const causeOf = (need: string): Cause | undefined =>
  Object.hasOwn(causes, need) ? causes[need as Capability] : undefined;

/** No lack of anything makes a program do this. */
const blunder = /^(Type|Reference|Range)Error\b|^panic: runtime error\b|segmentation fault/i;

/** How long after the heal a process may still die of what it was told before, and the news of it be under way. */
export const aftermath: Nanos = 1_000_000_000;

/** Every crash of the history, in its order. */
export function deathsOf({ events, faults }: Pick<History, 'events' | 'faults'>): readonly Death[] {
  return events
    .filter(({ kind }) => kind === 'crashed')
    .map((event) => {
      const { at, node, name: words = '' } = event;
      if (blunder.test(words)) return { event, of: 'bug' };
      let suspect: Fault | undefined;
      for (const fault of faults) {
        if (fault.skipped !== undefined || !fault.nodes.includes(node) || at < fault.from) continue;
        for (const { named, lasts } of (fault.mayKill ?? []).flatMap((need) => causeOf(need) ?? [])) {
          const stands = lasts === true || fault.until === undefined || at < fault.until;
          const told = stands || at - lastToldOf(fault.until as Nanos, event, events) <= aftermath;
          if (told && named.test(words)) return { event, of: 'fault', fault };
          if (stands) suspect ??= fault;
        }
      }
      return suspect === undefined ? { event, of: 'bug' } : { event, of: 'unclear', fault: suspect };
    });
}

/** When the dead could last hear of what was healed: who stood still at that time hears of it as it goes on. */
function lastToldOf(until: Nanos, { node }: NodeEvent, events: readonly NodeEvent[]): Nanos {
  const life = events.filter((event) => event.node === node && event.kind !== 'note');
  const next = life.findIndex(({ at }) => at > until);
  return life[next - 1]?.kind === 'paused' ? (life[next] as NodeEvent).at : until;
}
