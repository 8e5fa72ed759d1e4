/** How a contract is written. The tests, the reference page and the skeleton of `pitchpole new` all come from this one value. */

import type { z } from 'zod';
import type { CostView } from '#harness/core/costs/model';
import type { RecoveryControls, StepControls } from '#harness/core/model/steps';
import type { Connection, DocumentCard, Scenario, Workload } from '#harness/core/model/target';
import type { Completion, Fault, History, Invocation, Json, Nanos, NodeId, Operation } from '#harness/core/model/types';
import type { Checker } from '#harness/core/model/verdict';
import type { ContractService, ModuleNeeds } from '#harness/service/contracts/contract';
import type { Store, StoreWorkload } from '#harness/service/contracts/store';

export interface ContractDefinition<Promises> {
  /** As in the catalogue, such as `rate-limit`. */
  readonly mechanism: string;
  /** Each field's description completes "Give …". A promise has no default, because a guessed limit makes a false alarm. */
  readonly promises: z.ZodType<Promises> & { readonly shape: Readonly<Record<string, z.ZodType>> };
  readonly operations: Readonly<Record<string, FunctionRule>>;
  readonly hooks?: Readonly<Record<string, FunctionRule>>;
  /** Only if a user's module can implement it. `modules/types.ts` has the type of its exports. */
  readonly module?: ModuleRules<Promises>;
  /** The timeout of each request, unless the user sets one. */
  timeout(promises: Promises): Nanos;
  /** What the simulator adds to that timeout, for the service's times that were not promised. Default: nothing. */
  simulatedWait?(service: ContractService): Nanos;
  /**
   * Throws a `mistake` if the promises, the functions and the service do not fit together.
   *
   * @param functionName the name by which the user called the contract, which may be an alias
   */
  validate?(given: Given<Promises>, functionName?: string): void;
  /**
   * What defines the mechanism, and what was promised, as one checker for each rule. All of them check every history of every
   * scenario, so a rule takes what it needs from the history, and abstains if that has nothing for it.
   */
  model(given: Given<Promises>): readonly Checker[];
  /** The promises that the service may keep without making them. Those of a `limit` with `isReached` need no entry. */
  candidates?(given: Given<Promises>, history: History): readonly Candidate[];
  /** How the table of costs differs from the default, in which each operation is a client's read or write. */
  readonly costs?: Omit<CostView, 'accessOf'> & {
    /** The operations that only the test would send. */
    readonly probes?: readonly string[];
  };
  /** See `Steps.recover`. */
  recover(controls: RecoveryControls, given: Given<Promises>): Promise<void>;
  /** See `Steps.mayRefuse`. Default: `refusingNodes`. */
  mayRefuse?(history: History, promises: Promises): readonly NodeId[];
  /** Gives a service with one node the pattern `crash-states`. */
  store?(given: Given<Promises>): StorePlan;
  /** Every pattern of the mechanism. */
  readonly patterns: readonly PatternDefinition<Promises>[];
  readonly skeleton: Skeleton;
}

/** An optional promise to try on a history. A promise with several values has one for each. */
export interface Candidate {
  readonly promise: string;
  /** As a user writes it. */
  readonly value: Json;
  /** The rule that checks it, which must abstain unless the history put the promise to the test. Default: the one of its name. */
  readonly rule?: string;
  /** The history could break it, but is too short to show that it is kept. */
  readonly isPartlyTested?: boolean;
  /** Most libraries promise this value. Its breach is shown first, even if a weaker value was kept. */
  readonly isUsual?: boolean;
  /** See `Unpromised.rank`. Default: 0. */
  readonly rank?: number;
}

/** What is expected of an operation or a hook. */
export interface FunctionRule {
  /** Checks and converts the result, with null for undefined. Its description completes "must return …". Default: it is ignored. */
  readonly returns?: z.ZodType;
  /** Records the converted result. Default: as the output of a success. */
  completionOf?(result: Json): Completion;
  /** More fields for the function's argument. */
  extras?(input: Json, key: string): object;
  /** The service cancels it after this many milliseconds. */
  cancelAfterMs?(input: Json): number;
  /** What it does to the hold of `input.owner` on `key`. An owner keeps its session while it holds anything. */
  readonly holding?: 'takes' | 'needs' | 'ends';
  /** It changes nothing, so any error is a `fail`. */
  readonly isRead?: true;
  /** It stays open, and passes events to `emit`. `returns` describes the list of all of them. */
  readonly isStream?: true;
  /** A hook that may also be given as functions by name. The search calls each of those as `hook.name`. */
  readonly mayBeSeveral?: true;
  /** Hooks always are. */
  readonly isOptional?: true;
}

/** How the functions of a module differ from those of a client, which has HTTP statuses to go by. */
interface ModuleRules<Promises> {
  /** The stubs that the functions are given. */
  dependencies?(promises: Promises): ModuleNeeds['dependencies'];
  /** The operations that must return true or false. */
  readonly decisions?: readonly string[];
  /** The operations that succeed unless they throw, even if they return false, as `Map.delete` may. */
  readonly commands?: readonly string[];
}

/** What the user has said. */
export interface Given<Promises> {
  readonly promises: Promises;
  readonly service: ContractService;
  /** The timeout of each request. */
  readonly timeout: Nanos;
  /** The longest time that a hook takes. */
  readonly hookTimeout: Nanos;
  /** The hook `maintain`, or the hooks that the user has named under it. Default: none. */
  readonly maintenance?: readonly string[];
  /** Whether the user has written this operation or hook. */
  has(name: string): boolean;
}

/** The name and the description that a pattern has in the catalogue. */
export interface PatternCard {
  readonly id: string;
  readonly title: string;
  readonly card: DocumentCard;
}

export type PatternDefinition<Promises> = PatternCard &
  (
    | {
        /** The anomalies that are symptoms of this pattern. Any other fails under its own name. */
        readonly symptoms: readonly string[];
        /** It plays generated sequences, as the contract of a library does. */
        readonly hasSequences?: true;
        readonly scenarios: readonly ScenarioDefinition<Promises>[];
      }
    | { /** Why it cannot be seen from outside. */ readonly notCheckable: string }
  );

export interface ScenarioDefinition<Promises> {
  /** Names the situation. A cause cannot be seen from outside. */
  readonly name: string;
  readonly about: string;
  /** Without one of them, the scenario is skipped. */
  readonly needs?: readonly Need<Promises>[];
  plan(given: Given<Promises>): Plan;
}

export interface Need<Promises> {
  /** Completes "needs …", such as "the hook `snapshot`". */
  readonly text: string;
  /** Set if this promise meets it, whatever its value. */
  readonly promise?: string;
  /** It only keeps a wait short, so the simulator runs the scenario without it. */
  readonly isForRealTime?: true;
  isMet(given: Given<Promises>): boolean;
}

type Tuning =
  | 'workloadOptions'
  | 'concurrency'
  | 'rate'
  | 'settle'
  | 'leastSuccess'
  | 'settings'
  | 'observeEvery'
  | 'recoverWithin';

/** A scenario for one set of promises. */
export interface Plan extends Partial<Pick<Scenario, Tuning>> {
  /** Runs beside the steps. Default: none, so the steps send every operation. */
  readonly workload?: Workload;
  /** Turns an operation of the history into calls of the user's functions. Default: the one of its name. */
  adapt?(call: Call, connection: Connection): Call;
  /** Wraps each rule of the model. */
  adaptRule?(rule: Checker): Checker;
  /** How long the steps usually take. */
  readonly duration: Nanos;
  /** See `Steps.isOpenEnded`. */
  readonly isOpenEnded?: true;
  /** See `Steps.hasEpisodes`. */
  readonly hasEpisodes?: true;
  readonly nemeses?: readonly string[];
  /** The rules of the model that the scenario is about, by name. Their measurements are printed. Any other rule can still fail. */
  readonly shows?: readonly string[];
  /** The promised limits without whose measurement a search is inconclusive. */
  readonly mustMeasure?: readonly string[];
  /** Whether the scenario relies on an answer to this request under this fault. Without any, it is inconclusive. Default: it may wait. */
  needsAnswer?(request: Operation, fault: Fault): boolean;
  /** See `Steps.run`. Before their first fault, they must see each operation succeed (`try-out.ts`). */
  steps(controls: StepControls): Promise<string>;
}

export interface StorePlan extends StoreWorkload, Pick<Plan, 'adapt'> {
  readonly promises: Pick<Store, 'survives'> & { readonly repairsTornWrites?: boolean | undefined };
}

export type Call = (invocation: Invocation) => Promise<Completion>;

/** What `pitchpole new --implements` writes. */
export interface Skeleton {
  /** Default: 1. */
  readonly nodes?: number;
  /** Fields of `defineService`, as source text. */
  readonly fields: string;
}

/** `rate-limit` is `rateLimit`. */
export const functionNameOf = (mechanism: string): string =>
  mechanism.replace(/-(.)/g, (_, letter: string) => letter.toUpperCase());

export const needsHook = (name: string): Need<unknown> => ({
  text: `the hook \`${name}\``,
  isMet: ({ has }) => has(name),
});

export const needsOperation = (name: string): Need<unknown> => ({
  ...needsHook(name),
  text: `the operation \`${name}\``,
});

/** @param values those that will do, weakest first. Default: any but false. */
export const needsPromise = <Promises>(
  name: keyof Promises & string,
  ...values: readonly string[]
): Need<Promises> => ({
  text: `the promise \`${name}${values.length === 0 ? '' : `: '${values[0]}'`}\``,
  ...(values.length === 0 && { promise: name }),
  isMet: ({ promises: { [name]: value } }) =>
    values.length === 0 ? value !== undefined && value !== false : values.includes(String(value)),
});

export const severalNodes: Need<unknown> = {
  text: 'several `nodes`',
  isMet: ({ service }) => service.nodes.length > 1,
};
