/** A small system for tests of the program world: an `api` that counts in a `db`, which speaks enough of Redis's protocol. */
import { onTestFinished } from 'vitest';
import { createRecorder } from '#harness/core/history/history';
import type { System, Target } from '#harness/core/model/target';
import type { HistoryHeader } from '#harness/core/model/types';
import type { WorldOptions } from '#harness/core/model/world';
import type { DeployedProgram, Deployment, ProgramSettings } from '../deployment.ts';
import type { KernelOptions } from '../kernel.ts';
import type { Machine, Program } from '../machine.ts';
import { createProgramWorld } from '../world.ts';
import { scripted } from './bed.ts';

export const ms = 1_000_000;

const increment = Buffer.from('*2\r\n$4\r\nINCR\r\n$1\r\nn\r\n');

export const deployed = (program: Program, settings: Partial<ProgramSettings> = {}): DeployedProgram => ({
  program,
  settings: { ports: [], ...settings },
});

/** Starts to listen after 300 ms. It keeps its count in `store`, outside the simulated disk. */
function database(store: { count: number }): Program {
  const serve = (machine: Machine): void => {
    machine.listen({ address: '0.0.0.0', port: 6379 }, (stream) => {
      let received = 0;
      return {
        data(bytes) {
          for (received += bytes.length; received >= increment.length; received -= increment.length) {
            stream.write(Buffer.from(`:${++store.count}\r\n`));
          }
        },
        ended: () => stream.close(),
        failed() {},
      };
    });
  };
  const wipe = (): void => {
    store.count = 0;
  };
  return { ...scripted((machine) => machine.after(300 * ms, () => serve(machine))), storage: { wipe } };
}

/** Increments the count every 100 ms and prints it. It exits with code 1 when it loses its connection. */
const api = scripted((machine) => {
  const die = (reason: string): void => {
    machine.print('stderr', `Error: ${reason}\n`);
    machine.exit(1);
  };
  const tick = (): void => {
    stream.write(increment);
    machine.after(100 * ms, tick);
  };
  const stream = machine.connect(
    { address: machine.resolve('db')[0] as string, port: 6379 },
    {
      connected() {
        machine.print('stdout', 'connected with hunter2-hunter2\n');
        machine.listen({ address: '0.0.0.0', port: 80 }, () => ({ data() {}, ended() {}, failed() {} }));
        machine.after(100 * ms, tick);
      },
      data: (bytes) => machine.print('stdout', Buffer.from(bytes).toString()),
      ended: () => die('connection closed'),
      failed: die,
    },
  );
});

export const toyRoles = { api: 'node', db: 'behind' };

const environment = { DB_PASSWORD: 'hunter2-hunter2' };

export const toyDeployment = (store = { count: 0 }, programs: Deployment['programs'] = {}): Deployment => ({
  programs: {
    api: deployed(api, { ports: [80], after: ['db'], restart: { on: 'failure' }, environment }),
    db: deployed(database(store), { ports: [6379] }),
    ...programs,
  },
  clients: scripted(() => {}),
});

interface Changes
  extends Partial<Pick<WorldOptions, 'logs' | 'roles' | 'fork'> & KernelOptions & Pick<Target, 'prepare'>> {
  readonly programs?: Readonly<Record<string, DeployedProgram>>;
  readonly system?: Partial<System>;
}

export async function startToy({ programs, system, prepare, ...options }: Changes = {}) {
  const store = { count: 0 };
  const recorder = createRecorder({ nodes: ['api', 'db'], workload: 'toy' } as unknown as HistoryHeader);
  const target = {
    name: 'toy',
    clientRole: 'node',
    system: { recordCalls: true, container: () => ({}), ...system },
    prepare,
  } as Target;
  const world = await createProgramWorld(
    { target, variant: {}, roles: toyRoles, seed: 1, recorder, messages: true, ...options },
    toyDeployment(store, programs),
  );
  onTestFinished(world.close);
  return {
    world,
    cluster: world.cluster,
    store,
    history: recorder.soFar,
    /** The events of a node, such as `killed`. */
    lifeOf: (id: string) => recorder.soFar().events.flatMap(({ node, kind }) => (node === id ? [kind] : [])),
    /** Runs the world until `script`, which starts in the clients' process, has finished. */
    async play(script: () => Promise<unknown>): Promise<void> {
      let result: Promise<unknown> | undefined;
      let isOver = false;
      const end = (): void => {
        isOver = true;
      };
      world.at(0, () => {
        result = script();
        result.then(end, end);
      });
      await world.run(() => isOver);
      await result;
    },
  };
}
