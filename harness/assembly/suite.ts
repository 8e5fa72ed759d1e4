/** A service whose requests come from its own test suite. */
import type { TestedApplication } from '../applications/points/application.ts';
import { publishedBy, reservePorts } from '../applications/record/capture/ports.ts';
import { createSuite } from '../applications/record/command/suite.ts';
import { mistake, preview } from '../service/mistakes.ts';
import { layoutOf } from '../service/nodes.ts';
import { promiseKeys, type ServicePromises } from '../service/promises.ts';
import type { Service } from '../service/service.ts';

/** They describe other requests than the suite's, tests under load, or the simulator. */
const otherKeys = [
  'actions',
  'invariants',
  'users',
  'clients',
  'implements',
  'faults',
  'hooks',
  'checkers',
  'scenario',
  'programs',
  ...(Object.keys(promiseKeys) as (keyof ServicePromises)[]),
] as const;

export const keysBesideSuite = (service: Service): readonly string[] =>
  otherKeys.filter((key) => service[key] !== undefined);

/** What `defineService` made the target from, if it did. */
export const serviceIn = (target: object): Service | undefined =>
  'definition' in target ? (target.definition as Service) : undefined;

/** The same stack, with this suite in place of its own requests. */
export function withSuite(service: Service, suite: readonly string[]): Service {
  const { accept, setup } = service;
  const omitted: readonly string[] = [...otherKeys, 'accept', ...(setup === undefined ? ['http'] : [])];
  const kept = Object.fromEntries(Object.entries(service).filter(([key]) => !omitted.includes(key)));
  return { ...kept, name: service.name, suite, ...(accept?.crashes && { accept: { crashes: accept.crashes } }) };
}

/** @throws HarnessError if the service has an option that cannot apply to a suite */
export function applicationOfSuite(service: Service): TestedApplication {
  const [other] = [
    ...keysBesideSuite(service),
    ...(service.accept?.statuses === undefined ? [] : ['accept.statuses']),
    ...(service.recordCalls === false ? ['recordCalls: false'] : []),
    ...(service.http !== undefined && service.setup === undefined ? ['http'] : []),
  ];
  if (other !== undefined)
    throw mistake(`\`suite\` cannot be combined with \`${other}\`.`, 'Remove one of them, or define a second service.');
  const suite = createSuite({ words: wordsOf(service.suite), folder: process.cwd() }, () => {
    const { services, isClientNode } = layoutOf(service);
    const clientNodes = Object.keys(services).filter((name) => services[name]?.some(isClientNode));
    return reservePorts({ ...service, clientNodes }, publishedBy(service));
  });
  return { actions: new Map(), invariants: [], isChecked: false, suite };
}

function wordsOf(suite: unknown): readonly string[] {
  if (typeof suite === 'string' && suite.trim() !== '') return ['sh', '-c', suite];
  if (Array.isArray(suite) && suite[0] && suite.every((word) => typeof word === 'string')) return suite;
  throw mistake(
    `\`suite\` must be a command, not ${preview(suite)}.`,
    "Write `suite: 'npm test'` or `suite: ['npm', 'test']`.",
  );
}
