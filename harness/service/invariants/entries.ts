/** Accounts for every entry in a list of effects: it was there before the load, belongs to a request, or is unexplained. */
import { formatCount } from '../../core/measure/format.ts';
import { hasErrorKind } from '../../core/measure/outcomes.ts';
import { stepInputOf } from '../../core/model/flow-step.ts';
import type { Json, Operation } from '../../core/model/types.ts';
import { preview } from '../mistakes.ts';
import type { Account, Breach, ReadValue } from './invariant.ts';
import type { ActionRequest, HistorySoFar } from './past.ts';

export interface EffectList {
  readonly name: string;
  readonly action: string;
  /** A rejected request must have no effect, and an accepted one must have one. */
  readonly isExact: boolean;
  /** The entries are the application's IDs, not the requests' keys. */
  readonly hasOwnIds: boolean;
  /** Empty if the request's ID is in a response that never came. */
  entriesOf(request: ActionRequest): readonly string[];
}

/** The read that first listed an entry, and how often any one read listed it. */
interface Sighting {
  readonly entry: string;
  readonly read: ReadValue;
  count: number;
}

type Owner = ActionRequest & { readonly entries: readonly string[] };

const listOf = (value: Json | undefined): readonly string[] => ((value ?? []) as readonly Json[]).map(String);

/** How often each entry is listed, beyond what was there before the load. */
export function newEntries(value: Json, initial: Json): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  for (const entry of listOf(value)) counts.set(entry, (counts.get(entry) ?? 0) + 1);
  for (const entry of listOf(initial)) counts.set(entry, Math.max(0, (counts.get(entry) ?? 0) - 1));
  return counts;
}

export function accountFor(
  list: EffectList,
  reads: readonly ReadValue[],
  history: HistorySoFar,
  hadFault: boolean,
): Account {
  const { name, action, isExact } = list;
  const requests = ownersOf(list, action, history);
  const sightings = sightingsOf(reads);
  const isListed = ({ entries }: Owner): boolean => entries.some((entry) => sightings.has(entry));
  const owners = [...requests, ...sharersOf(list, history, isListed)];
  const owned = owners.flatMap(({ entries }) => entries);
  const keyPrefix = requests[0]?.key.replace(/\d+$/, '') ?? `${action}-`;
  // A flow that never got as far as this step does not explain an entry.
  const isOfEarlierStep = (operation: Operation): boolean =>
    operation.action !== action &&
    stepInputOf(operation) !== undefined &&
    operation.key?.startsWith(keyPrefix) === true;
  const known = new Set([...owned, ...history.operations.filter((one) => !isOfEarlierStep(one)).map(({ key }) => key)]);
  const unowned = [...sightings.values()].filter(({ entry }) => !known.has(entry));
  const shapes = new Set(owned.map(shapeOf));
  const oldShapes = new Set(listOf(reads[0]?.value).map(shapeOf));
  // A retry loop is periodic too. Its entries have fresh IDs, or keys that are random or made from a request's.
  const isForeign = ({ entry }: Sighting): boolean =>
    !shapes.has(shapeOf(entry)) &&
    (oldShapes.has(shapeOf(entry)) || (!list.hasOwnIds && /[a-z]/i.test(shapeOf(entry)) && !entry.includes(keyPrefix)));
  const periodic = periodicShapes(unowned.filter(isForeign), reads);
  const suspects = unowned.filter(({ entry }) => !periodic.has(shapeOf(entry)));
  const unanswered = owners
    .filter((owner) => owner.entries.length === 0 && owner.outcome === 'unknown' && !isDeclined(owner))
    .sort((a, b) => sentAt(a) - sentAt(b));
  const { matched, unexplained } = match(suspects, unanswered);

  const counts = {
    ofRequests: sightings.size - unowned.length,
    ofUnansweredRequests: matched.length,
    beforeLoad: listOf(reads[0]?.value).length,
    ofBackgroundWork: unowned.length - suspects.length,
    unexplained: unexplained.length,
  };
  const hasUniqueIds = new Set(owned).size === owned.length;
  const repeated = hasUniqueIds
    ? matched.filter(({ count, entry }) => count > 1 && (shapes.size === 0 || shapes.has(shapeOf(entry))))
    : [];
  const declined = isExact ? requests.find((request) => isDeclined(request) && isListed(request)) : undefined;
  const doubts = [
    unexplained[0] &&
      `\`${name}\` has entries that belong to no request, such as ${preview(unexplained[0].entry)} (${formatCount(unexplained.length)} in all). They may be duplicates, or effects of rejected requests. If something else writes them, leave them out in \`read\``,
    hadFault || matched.length < 3 || matched.length === unanswered.length
      ? undefined
      : `${formatCount(matched.length)} entries of \`${name}\` may be duplicates, or belong to the ${formatCount(unanswered.length)} requests that failed without any fault: list the effects by key, or call \`reject\` for a status that rules out an effect`,
    declined &&
      `${declined.key} is in \`${name}\`, although a later request of it was refused. Write the action as a \`flow\`, so that each step has its own outcome`,
    isExact ? undefined : whyCutOff(name, requests.filter(({ outcome }) => outcome === 'accepted').map(isListed)),
  ];
  return {
    counts,
    summary: `${summaryOf(counts)}${[...periodic]
      .map((shape) => ` Background work: \`${shape}\`.`)
      .slice(0, 3)
      .join('')}`,
    breaches: repeated.map((sighting) => duplicateOf(name, sighting, unanswered)),
    doubt: doubts.find((doubt) => doubt !== undefined),
  };
}

/** Whether the list stopped growing at some length, and from then on dropped an entry for each new one. */
export function isLatestPage(values: readonly Json[]): boolean {
  const lists = values.map(listOf);
  const length = lists.reduce((longest, list) => Math.max(longest, list.length), 0);
  const full = lists.slice(lists.findIndex((list) => list.length === length));
  return full.every((list) => list.length === length) && new Set(full.map((list) => list.toSorted().join())).size > 2;
}

const ownersOf = ({ entriesOf }: EffectList, action: string, history: HistorySoFar): readonly Owner[] =>
  history.requests(action).map((request) => ({ ...request, entries: entriesOf(request) }));

const sentAt = (request: ActionRequest | undefined): number =>
  request?.operations[0]?.calledAt ?? Number.POSITIVE_INFINITY;

/** The requests of other actions that write to the same list: it has all of their IDs, and none of those is this action's. */
function sharersOf(list: EffectList, history: HistorySoFar, isListed: (owner: Owner) => boolean): readonly Owner[] {
  const taken = new Set(ownersOf(list, list.action, history).flatMap(({ entries }) => entries));
  const others = new Set(
    history.operations.flatMap(({ action, key }) => (key && action !== list.action ? action : [])),
  );
  return [...others].flatMap((action) => {
    try {
      const owners = ownersOf(list, action, history);
      const accepted = owners.filter(({ outcome }) => outcome === 'accepted');
      const isShared = accepted.every((owner) => isListed(owner) && !owner.entries.some((entry) => taken.has(entry)));
      return accepted.length > 0 && isShared ? owners : [];
    } catch {
      // `id` does not apply to this action's responses.
      return [];
    }
  });
}

function sightingsOf(reads: readonly ReadValue[]): ReadonlyMap<string, Sighting> {
  const sightings = new Map<string, Sighting>();
  for (const read of reads) {
    for (const [entry, count] of newEntries(read.value, reads[0]?.value ?? null)) {
      if (count === 0) continue;
      const sighting = sightings.get(entry) ?? { entry, read, count: 1 };
      if (!mayRepeatRows(read)) sighting.count = Math.max(sighting.count, count);
      sightings.set(entry, sighting);
    }
  }
  return sightings;
}

/** An insert between the requests for two pages moves a row from one to the other. */
export const mayRepeatRows = ({ operation }: ReadValue): boolean =>
  operation?.completion.notes?.paged === true && operation.phase !== 'final';

/** A 4xx status followed an earlier write of the same `run`, so only the user knows whether the effect may have happened. */
const isDeclined = ({ outcome, operations }: ActionRequest): boolean =>
  outcome === 'unknown' &&
  operations.every(
    ({ completion }) =>
      completion.type === 'fail' || (completion.notes?.thrown === undefined && hasErrorKind(completion, 'bad-request')),
  );

/** `renewal-17` and `renewal-18` have the same shape, and so do two UUIDs. */
const shapeOf = (entry: string): string =>
  entry.replace(/[a-z\d]+/gi, (word) => (/\d|^[a-f]{4,}$/i.test(word) ? '#' : word));

/** The shapes of entries that kept appearing while no request was sent, as those of a scheduled job do. */
function periodicShapes(sightings: readonly Sighting[], reads: readonly ReadValue[]): ReadonlySet<string> {
  const timeOf = (read: ReadValue | undefined): number => read?.operation?.calledAt ?? 0;
  const from = timeOf(reads.find(({ operation }) => operation?.phase === 'final'));
  const third = (timeOf(reads.at(-1)) - from) / 3;
  const shapesWhen = (isWanted: (at: number) => boolean): ReadonlySet<string> =>
    new Set(sightings.filter(({ read }) => isWanted(timeOf(read) - from)).map(({ entry }) => shapeOf(entry)));
  const early = shapesWhen((at) => at <= third);
  return new Set([...shapesWhen((at) => at > 2 * third)].filter((shape) => early.has(shape)));
}

/** Each request without a known ID explains one entry that appeared after it was sent. */
function match(sightings: readonly Sighting[], unanswered: readonly ActionRequest[]) {
  const [matched, unexplained]: [Sighting[], Sighting[]] = [[], []];
  for (const sighting of sightings) {
    (sentAt(unanswered[matched.length]) <= (sighting.read.operation?.returnedAt ?? 0) ? matched : unexplained).push(
      sighting,
    );
  }
  return { matched, unexplained };
}

function duplicateOf(name: string, { entry, count, read }: Sighting, unanswered: readonly ActionRequest[]): Breach {
  const candidates = unanswered
    .flatMap(({ operations }) => operations)
    .filter(({ calledAt }) => calledAt <= (read.operation?.returnedAt ?? 0));
  return {
    name: 'duplicate-effect',
    because: `Duplicate effect: ${entry}, from a request with an unknown outcome, is in \`${name}\` ${formatCount(count)} times (limit: once)`,
    subject: entry,
    operations: candidates.slice(-10),
  };
}

/** @param listed whether any read listed each accepted request, in order */
function whyCutOff(name: string, listed: readonly boolean[]): string | undefined {
  const seen = listed.lastIndexOf(true) + 1;
  const chance = listed.filter(Boolean).length / (seen + 1);
  const unseen = listed.length - seen;
  if (unseen < Math.max(10, listed.length / 10) || (1 - chance) ** unseen > 1e-6) return undefined;
  return `\`${name}\` lists none of the last ${formatCount(unseen)} accepted requests: if the list has pages, read all of them. If the work is slow, increase \`within\``;
}

function summaryOf(counts: Readonly<Record<string, number>>): string {
  const labels: Readonly<Record<string, string>> = {
    ofRequests: 'of requests',
    ofUnansweredRequests: 'taken to be of unanswered requests',
    beforeLoad: 'from before the load',
    ofBackgroundWork: 'of background work',
    unexplained: 'unexplained',
  };
  const shown = Object.entries(counts).filter(([kind, count]) => count > 0 || kind === 'unexplained');
  return `Entries: ${shown.map(([kind, count]) => `${formatCount(count)} ${labels[kind]}`).join(', ')}.`;
}
