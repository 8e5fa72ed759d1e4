/** Times the phases of a run's start and stop, so that a user can tell pitchpole's share from the application's. */
import type { Nanos, NodeId } from '../../core/model/types.ts';

export interface Phases {
  /** Ends the current phase and begins the next. Phases of the same name add up. */
  end(name: string): void;
  /** Records how long one container took from its start until it was first ready. */
  ready(node: NodeId, took: Nanos): void;
  elapsed(): Nanos;
  /** For example `12.1 s: fault agent 1.1 s, services 10.6 s (api 6.5 s, db 4.0 s), setup 0.4 s`. */
  describe(): string;
}

/** Anything shorter is left out of the description. */
const noticeable: Nanos = 100e6;

export function createPhases(now: () => Nanos = () => performance.now() * 1e6): Phases {
  const phases = new Map<string, Nanos>();
  const nodes = new Map<NodeId, Nanos>();
  const began = now();
  let elapsed = 0;
  return {
    end(name) {
      const took = now() - began - elapsed;
      phases.set(name, (phases.get(name) ?? 0) + took);
      elapsed += took;
    },
    ready(node, took) {
      if (!nodes.has(node)) nodes.set(node, took);
    },
    elapsed: () => elapsed,
    describe() {
      const slowestFirst = list([...nodes].sort(([, a], [, b]) => b - a));
      const detail = (name: string): string => (name === 'services' && slowestFirst !== '' ? ` (${slowestFirst})` : '');
      return `${inSeconds(elapsed)}: ${list([...phases], detail)}`;
    },
  };
}

const list = (times: readonly [string, Nanos][], detail = (_name: string): string => ''): string =>
  times.flatMap(([name, took]) => (took < noticeable ? [] : `${name} ${inSeconds(took)}${detail(name)}`)).join(', ');

const inSeconds = (duration: Nanos): string => `${(duration / 1e9).toFixed(1)} s`;
