/** What the start-up procedure needs from a world: a clock, and a view of each container or simulated program. */
import type { SystemContainer } from '#harness/core/model/stack/container';
import type { System } from '#harness/core/model/target';
import type { Nanos, NodeId, VariantSettings } from '#harness/core/model/types';
import type { WorkWatch } from '#harness/core/model/world';
import type { Tasks } from '../tasks.ts';

export interface StartUp {
  readonly target: { readonly name: string; readonly system?: Pick<System, 'ready' | 'assemble'> };
  readonly variant: VariantSettings;
  readonly clock: StartClock;
  readonly tasks: Pick<Tasks, 'hasFinished'>;
  readonly progress?: ((text: string) => void) | undefined;
  /** Called whenever a wait for a node succeeds, with the time since its start. */
  readonly onReady?: (node: NodeId, took: Nanos) => void;
  readonly workWatch?: WorkWatch | undefined;
  readonly signal?: AbortSignal | undefined;
}

export interface StartClock {
  readonly isSimulated: boolean;
  now(): Nanos;
  sleep(duration: Nanos): Promise<void>;
  /** Resolves to `undefined` if `work` has not settled within `limit`. */
  within<T>(limit: Nanos, work: Promise<T>): Promise<T | undefined>;
  /** The pause between two polls, which grows so that a slow start takes few of them. */
  pollInterval(waited: Nanos): Nanos;
}

export interface StartingNode {
  readonly id: NodeId;
  readonly setting: Pick<
    SystemContainer,
    'ports' | 'after' | 'conditions' | 'once' | 'mayFail' | 'dockerDefaults' | 'healthCheck'
  >;
  readonly isHelper: boolean;
  /** Whether clients send it no requests. `System.ready` and `System.inspect` then do not apply to it. */
  readonly isBehind: boolean;
  /** The path of its log file, if the run keeps logs. */
  readonly log: string | undefined;
  /** The port that shows whether it is up: the first of its settings, unless start-up finds that one unused. */
  mainPort: number | undefined;
  start(): Promise<void>;
  running(): boolean;
  /** Whether it runs, or its restart policy may yet bring it back. */
  alive(): boolean;
  /** The number of starts. */
  incarnation(): number;
  /** The code of the last exit that no fault caused. */
  exitCode(): Promise<number | undefined>;
  /** The log line that best explains the last exit, or an empty string. */
  lastOutput(): string;
  /** The number of lines that it has written. */
  lines(): number;
  /** The `host:port` at which clients reach one of its ports, or undefined if there is none at present. */
  addressOf(port: number): string | undefined;
  /** The status of its health check in Docker's words, such as `healthy`, or undefined if it has none. */
  health(): Promise<string | undefined>;
  accepts(port: number): Promise<boolean>;
  listeners(): Promise<readonly OpenPort[]>;
}

export interface OpenPort {
  readonly port: number;
  /** It is bound to loopback only. */
  readonly local: boolean;
}
