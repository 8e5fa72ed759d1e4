/** Records and repairs a task against a server of this process, without containers. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Connection } from '../../core/model/target.ts';
import { createRandom } from '../../core/util/random.ts';
import type { Endpoint } from './capture/exchange.ts';
import { openTap } from './capture/tap.ts';
import type { Drain } from './capture/turns.ts';
import { explain } from './check/explain.ts';
import { selectRequests } from './plan/requests.ts';
import { tasksIn } from './plan/split.ts';
import { type Repaired, repairAll } from './repair/repair.ts';
import { createRunner } from './repair/runner.ts';
import { configText, programOf } from './write/config.ts';

interface Servers {
  /** `host:port` by service. The application is `app`. */
  readonly addresses: Readonly<Record<string, string>>;
  readonly drain?: Drain | undefined;
}

export interface Outcome {
  readonly flows: readonly Repaired[];
  readonly config: string;
  readonly errors: readonly string[];
  /** Runs each flow twice, with keys that the repair has not used. */
  runAgain(): Promise<void>;
  close(): void;
}

/** @param task gets the URL of each service */
export async function recordInProcess(
  { addresses, drain }: Servers,
  task: (urlOf: (service: string) => string) => Promise<unknown>,
): Promise<Outcome> {
  const connection: Connection = {
    process: 0,
    node: 'app',
    nodes: Object.keys(addresses),
    random: createRandom(1),
    now: () => performance.now() * 1e6,
    after: (delay, action) => void setTimeout(action, delay / 1e6).unref(),
    request() {},
    address: (service) => addresses[service] ?? '',
  };
  const endpoints = connection.nodes.flatMap((service): Endpoint[] =>
    service === 'app' ? [] : [{ service, port: 80 }],
  );
  const tap = await openTap(connection, { endpoints, drain, sleep: () => sleep(0) });
  await task((service) => `http://${tap.connection.address(service)}`);
  const site = { name: 'app', publicUrl: undefined, uploads: 'uploads' };
  const tasks = tasksIn((await selectRequests(tap.take())).requests);
  const flows: Repaired[] = [];
  for await (const flow of repairAll(tasks, { site, tap, isImported: false, progress() {} })) flows.push(flow);
  return {
    flows,
    config: configText(
      site,
      [],
      programOf(
        site,
        flows.map(({ name, trial }) => ({ name, plan: trial.plan })),
      ),
    ),
    errors: flows.flatMap(({ trial: { plan, errors, replay } }) =>
      errors.slice(0, 1).map((error) => explain(plan, error, replay)),
    ),
    async runAgain() {
      const run = createRunner(site, tap);
      for (const { trial } of [...flows, ...flows]) await run('again', trial.plan);
    },
    close: tap.close,
  };
}
