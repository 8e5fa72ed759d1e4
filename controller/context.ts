/** Everything that a command needs from the process, passed as values so that tests can replace it. */
import type { Replayed } from '../harness/core/test/points.ts';
import type { Reporter, Screen } from '../reports/reporter.ts';

export type Variables = Readonly<Record<string, string | undefined>>;

export interface Context {
  readonly version: string;
  /** For results. */
  readonly stdout: Screen;
  /** For progress and errors. */
  readonly stderr: Screen;
  readonly variables: Variables;
  /** The working directory. */
  readonly folder: string;
  /** The words of the command line after `--`. They are among the arguments too. */
  readonly afterDashes?: readonly string[];
  /** Aborted by the first Ctrl-C. */
  readonly signal: AbortSignal;
  /** Is notified in addition to the reporters that the settings choose. */
  readonly reporter?: Reporter;
  /** The tests are run to replay an earlier result, which must stay as it is. */
  readonly isFollowUp?: boolean;
  /** The history of a test of points that this run repeats. */
  readonly replayed?: Replayed;
}

/** The implementation of a command. It returns the exit code, or throws a HarnessError. */
export type Work<A extends readonly unknown[]> = (context: Context, ...args: A) => Promise<number>;
