/** The pattern `crash-states` of a contract that keeps data. `explorer.ts` has its run. */
import { seconds } from '../core/model/define.ts';
import type { Pattern } from '../core/model/target.ts';
import type { ExploreOptions, Explorer } from '../core/test/points.ts';
import type { TestDefinition } from '../core/test/test.ts';
import type { ContractService } from '../service/contracts/contract.ts';
import type { Store } from '../service/contracts/store.ts';
import { StoreExplorer, untestable } from './explorer.ts';
import { confirmedFindings, testName } from './findings.ts';

/** What the config alone rules out. Such a pattern is not part of a run, and is refused if it is named. */
export function whyInapplicable(
  { nodes, worlds, contracts }: ContractService,
  { survives }: Store,
): string | undefined {
  if (nodes.length > 1) return 'it has more than one node';
  if (!worlds.includes('docker')) return 'it has no container';
  if (contracts.some(({ clientProgram }) => clientProgram !== undefined)) return 'its client is a program';
  return survives === 'nothing' ? "it promises `survives: 'nothing'`" : undefined;
}

/** @param prefix tells it from that of another contract of the service */
export function crashStatesOf(service: ContractService, store: Store, prefix: string): Pattern {
  function explore(options: ExploreOptions): Explorer {
    const reason = whyInapplicable(service, store);
    if (reason !== undefined) throw untestable(reason);
    return new StoreExplorer(store, options);
  }
  const test: TestDefinition = {
    name: testName,
    about: 'Records the file operations of a short run, and starts the service on each disk that a crash can leave.',
    scenario: {
      workload: store.workload,
      checkers: [confirmedFindings],
      faults: [],
      concurrency: 1,
      rate: 1,
      duration: seconds(120),
      settle: 0,
      observeEvery: seconds(1),
      recoverWithin: 0,
      leastSuccess: 0,
    },
    explore: Object.assign(explore, { tracesStore: true }),
  };
  return {
    id: `${service.name}/${prefix}${testName}`,
    title: `${service.name} with a crash at each step of its writes`,
    worlds: ['docker'],
    controls: [test],
  };
}
