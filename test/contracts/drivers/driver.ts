/** A driver for `server.mjs`, and a service that uses it. */
import { connect, type Socket } from 'node:net';
import { type Contract, type ContractCall, defineService, type LogOptions, log } from '#api/index';
import type { Target } from '#harness/core/model/target';
import type { Round } from '#harness/core/search/round';
import { type FullRunResult, type RunConfig, runOnce } from '#harness/run/run';
import { runConfigOf } from '#harness/run/run-config';
import { combine } from '#targets/built-ins';
import type { FailurePattern } from '#targets/catalogue/flaws';
import { type Test, testsOf } from '#targets/catalogue/tests';
import type { Move } from '#workloads/search/moves';

/** Connects again if its connection has broken. */
export class Driver {
  readonly #address: URL;
  #socket: Socket | undefined;

  constructor(address: string) {
    this.#address = new URL(`tcp://${address}`);
  }

  ask<Answer>(command: string, input: unknown = null): Promise<Answer> {
    if (this.#socket?.destroyed !== false) this.#socket = connect(Number(this.#address.port), this.#address.hostname);
    const socket = this.#socket.removeAllListeners('data').removeAllListeners('error').removeAllListeners('close');
    return new Promise((resolve, reject) => {
      let text = '';
      socket.on('error', (cause) => reject(new Error('network error', { cause })));
      socket.on('close', () => reject(new Error('connection closed')));
      socket.on('data', (bytes) => {
        text += bytes;
        if (text.endsWith('\n')) resolve(JSON.parse(text));
      });
      socket.write(`${JSON.stringify([command, input])}\n`);
    });
  }

  close(): void {
    this.#socket?.destroy();
  }
}

export type Call<Input = null> = ContractCall<Input, Driver>;

export const sessions = {
  async open({ node, address }: ContractCall): Promise<Driver> {
    const seed = new Driver(address(node));
    return new Driver(await seed.ask<string>('leader').finally(() => seed.close()));
  },
  close: ({ session }: Call): void => session.close(),
};

export const append = ({ session, input }: Call<string>): Promise<number> => session.ask('append', input);

export const appendWithRetry = (call: Call<string>): Promise<number> => append(call).catch(() => append(call));

export const logWith = (functions: Partial<LogOptions['client']>): Contract =>
  log({
    survives: 'kill',
    client: {
      ...sessions,
      append,
      poll: ({ session, input }: Call<number>) => session.ask('poll', input),
      ...functions,
    },
  });

export const serviceOf = (contract: Contract, { image = 'node:lts-slim', timeoutMs = 2000 } = {}): Target =>
  defineService({
    name: 'service',
    nodes: 1,
    container: () => ({
      image,
      command: ['node', '/app/server.mjs'],
      mounts: [{ from: new URL('.', import.meta.url), to: '/app' }],
      ports: [7000],
      dataFolder: '/data',
    }),
    http: { timeoutMs },
    implements: contract,
  });

export const loseAnswers: Move = { do: 'lose-answers', share: 0.2 };
export const kill: Move = { do: 'fault', kind: 'kill', choice: 0 };

/** Plays a round for each move, which lasts for a second. */
export const play = (target: Target, world: 'sim' | 'docker', ...moves: Move[]): Promise<FullRunResult> =>
  runOnce(configOf(target, world, moves));

export function configOf(target: Target, world: 'sim' | 'docker', moves: readonly Move[]): RunConfig {
  const step = { stream: 1, trigger: { on: 'time' }, role: 'all' } as const;
  const rounds = moves.map(
    (move): Round => ({
      kind: 'written steps',
      stream: 1,
      rate: 200,
      steps: [
        { ...step, delayMs: 200, move },
        { ...step, delayMs: 1000, move: { do: 'return' } },
      ],
      ending: 'read',
    }),
  );
  const pattern = target.patterns.find(({ id }) => id.endsWith('/generated')) as FailurePattern;
  const config = runConfigOf({ target, pattern, test: testsOf(pattern)[0] as Test }, world, { isTrial: true, rounds });
  return { ...config, seed: 1, registries: combine([target]) };
}
