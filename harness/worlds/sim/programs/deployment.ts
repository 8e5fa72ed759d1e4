/** What `createProgramWorld` runs: a program in place of each container of a system. */

import type { RunningClientProgram } from '#harness/core/client-program/model';
import type { ContainerChangeName, SystemContainer } from '#harness/core/model/stack/container';
import type { Connection } from '#harness/core/model/target';
import type { NodeId } from '#harness/core/model/types';
import type { SecretSources } from '../../common/container-secrets.ts';
import type { Program } from './machine.ts';

/** The settings of a container that the simulator applies, and those that it searches for secrets to mask. */
export type ProgramSettings = SecretSources &
  Pick<
    SystemContainer,
    | 'ports'
    | 'hostname'
    | 'aliases'
    | 'after'
    | 'conditions'
    | 'healthCheck'
    | 'once'
    | 'restart'
    | 'stopSignal'
    | 'stopTimeout'
    | 'dataFolder'
    | 'memory'
    | 'dockerDefaults'
  >;

export interface DeployedProgram {
  readonly program: Program;
  readonly settings: ProgramSettings;
  /** The real folders from which it may load an env file with secrets. */
  readonly folders?: readonly string[];
  /**
   * Stands in for the container's health check. It runs in the clients' process, and `address` is the `ip:port` of the
   * first port. Default: the program listens on that port, or has none.
   */
  isHealthy?(address: string): boolean | Promise<boolean>;
  /** See `Redeployment.apply`. */
  redeploy?(changes: readonly ContainerChangeName[]): void;
  /** Takes the standard output in place of the log, and returns a function that writes to the standard input. Call it before the start. */
  takeConsole?(receive: (text: string) => void): (text: string) => void;
  /** See `Redeployment.ignoresChanges`. */
  ignoresChanges?(): boolean;
  /** The containers that `redeploy` can give it, whose secrets must be masked too. */
  readonly laterSettings?: readonly SecretSources[];
}

export interface Deployment {
  /** One for each node. Those that are not in the run's `roles` are helpers. */
  readonly programs: Readonly<Record<NodeId, DeployedProgram>>;
  /**
   * The process in which the harness, the clients and the target's hooks run. It gets no faults, and the run fails if it
   * exits. It must not exit for lack of work.
   */
  readonly clients: Program;
  /** Is told of the client program before anything starts. */
  onClientProgram?(program: RunningClientProgram): void;
  /** Adapts every connection, including that of `Target.prepare`. */
  adaptConnection?(connection: Connection): Connection;
}
