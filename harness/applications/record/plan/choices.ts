/** Lists what a recorded value may become, in the order in which that is tried. */
import { converted } from '#harness/core/secrets/escapes';
import { leavesOf } from '#harness/service/json';
import { withoutQuery } from '../capture/exchange.ts';
import * as hints from './hints.ts';
import type { Choice, Slot } from './model.ts';
import { isFromBrowser, lastOf, type Request } from './requests.ts';
import { cookiesSentBy } from './sessions.ts';
import { answerOf, type Candidate } from './sources.ts';

export type Value = Omit<Slot, 'choices'>;

/** What the recording says about a value. */
export interface Evidence {
  readonly request: Request;
  readonly earlier: readonly Request[];
  readonly nextWrite: Request | undefined;
  /** The earlier slot with the same value. */
  readonly origin: Slot | undefined;
  /** Where earlier answers have it. */
  readonly candidates: readonly Candidate[];
}

const constant: Choice = { kind: 'constant' };

export function choicesFor(value: Value, evidence: Evidence): Choice[] {
  const { candidates, origin, request } = evidence;
  const likely = candidates.filter((candidate) => isLikely(candidate, value, candidates));
  const taken = (some: readonly Candidate[]): Choice[] => some.map(({ source }) => ({ kind: 'taken', source }));
  if (value.part !== 'path' && hints.isPasswordName(value.field)) return [constant, ...taken(likely)];
  const newIds = likely.filter(({ source, isId, producer }) => source.hasSameName && isId && producer.isWrite);
  // The recorded object would answer as well as the new one, so no replay could show that a constant is wrong.
  const isMade = value.part === 'path' && newIds.some(({ source }) => !source.cut && source.path.length === 1);
  return [
    ...cookieChoices(value, request),
    ...(origin && !isChance(value, origin, newIds, evidence) ? [{ kind: 'same', slot: origin } as const] : []),
    ...taken(likely),
    ...(isMade ? [] : ownChoices(value, evidence)),
    ...taken(candidates.filter((candidate) => !likely.includes(candidate))),
  ];
}

/** Whether a value only happens to equal that of an earlier slot. */
function isChance(
  { recorded, part, field }: Value,
  origin: Slot,
  newIds: readonly Candidate[],
  { request, earlier }: Evidence,
): boolean {
  // The user `admin` has nothing to do with the route `/admin/`.
  if (part === 'path' && origin.part === 'body' && !isKnown(origin))
    return earlier.some((one) => one.index <= origin.step && segmentsOf(one).includes(recorded));
  if (!hints.isSmallNumber(recorded) || origin.choices[0]?.kind !== 'taken') return false;
  // Each board has a card with the number 1.
  const parentIn = (one: Request | undefined): string | undefined =>
    one?.exchange.path.split(`/${field}/${recorded}`)[0];
  if (part === 'path' && parentIn(request) === parentIn(earlier.find(({ index }) => index === origin.step)))
    return false;
  return newIds.some(({ source }) => source.part !== 'text' && source.step >= origin.step);
}

/** Constant, or fresh. */
function ownChoices(value: Value, { request, nextWrite, candidates }: Evidence): Choice[] {
  // A client may ask for a name before it takes it.
  const write = request.isWrite ? request : nextWrite;
  const written = request.isWrite ? value : value.isTyped && write && asSentBy(write, value);
  if (!write || !written) return [constant];
  const isNew = candidates.every(({ producer }) => producer.isWrite) && isProbablyNew(written, write);
  return isNew ? [...freshChoices(value), constant] : [constant, ...freshChoices(value)];
}

/** The same value as a field of a write, or as the end of the path that its form is sent to. */
function asSentBy(write: Request, value: Value): Value | undefined {
  if (write.form && segmentsOf(write).at(-1) === value.recorded) return { ...value, part: 'path', field: '' };
  const { kind, value: fields } = write.content;
  const [path] =
    [...leavesOf(kind === 'multipart' || kind === 'file' ? null : fields)].find(
      ([, leaf]) => leaf === value.recorded,
    ) ?? [];
  return path && { ...value, part: 'body', field: String(path.at(-1)) };
}

/** Its first choice is a value from elsewhere. */
export const isKnown = ({ choices: [first] }: Slot): boolean => first?.kind !== 'constant' && first?.kind !== 'fresh';

const segmentsOf = ({ exchange }: Request): string[] => withoutQuery(exchange.path).split('/').filter(Boolean);

function isLikely(
  { source, producer, isId }: Candidate,
  { recorded, part, field }: Value,
  all: readonly Candidate[],
): boolean {
  if (hints.looksGenerated(recorded) || (part !== 'path' && hints.isTokenName(field) && recorded.length >= 4))
    return true;
  if (hints.isVersionName(field)) return source.cut === undefined && (source.hasSameName || source.part === 'header');
  const isReference = part === 'path' || hints.isIdName(field);
  if (!hints.isSmallNumber(recorded)) return isReference && isId && producer.isWrite && source.cut === undefined;
  if (field === '#') return isId && producer.isWrite && source.part !== 'text';
  if (source.hasSameName) return isId || isReference;
  if (part === 'path' && isId && source.path.some((one) => typeof one === 'object' && typeof one.equals !== 'string'))
    return true;
  return (
    part === 'path' && isId && producer.isWrite && source.part !== 'text' && !all.some((one) => one.source.hasSameName)
  );
}

function isProbablyNew({ part, field, recorded, isTyped }: Value, request: Request): boolean {
  const { exchange, hops } = request;
  if (hints.suggestsLogin(exchange) && /pass|pwd|secret/i.test(exchange.body)) return false;
  // A page offers the names of existing things, so one that a person had to type is new.
  if (isFromBrowser(request) && part === 'body' && isTyped && /[_-]name\]?$|summary$/.test(field)) return true;
  if (part !== 'path') return !hints.isTokenName(field) && hints.suggestsFresh(field, recorded);
  // As in `PUT /buckets/team`, whose answer says `"id": "team"`.
  const isEchoed = answerOf(hops).pieces.some(({ value }) => value === recorded);
  const creates = exchange.method === 'PUT' || lastOf(hops).status === 201;
  const isLast = converted(decodeURIComponent, segmentsOf(request).at(-1) ?? '') === recorded;
  // As in `/wiki/ReleaseNotes`, to which no page has linked.
  const isStored = exchange.changes?.some(({ isNew, row }) => isNew && Object.values(row ?? {}).includes(recorded));
  if (request.form && isLast && isTyped && (isStored || /^[A-Z]/.test(recorded))) return true;
  return creates && isLast && (hints.looksGenerated(recorded) || (isEchoed && /s$/.test(field) && /\D/.test(recorded)));
}

const maxNameLength = 200;

function freshChoices({ recorded, field, part }: Value): Choice[] {
  const isFixed = /^(true|false|on|\d{4}-\d\d-\d\d.*)$|[{\n]/.test(recorded) || recorded.length > maxNameLength;
  if (isFixed || (part === 'header' && !/id|key/.test(field))) return [];
  const asKey: Choice = { kind: 'fresh', format: 'key' };
  // The sample of `freshLike` stands in the config file.
  if (hints.isTokenName(field)) return [asKey];
  return [
    ...(hints.isUuid(recorded) || /^[\d.+-]+$/.test(recorded) ? [] : [asKey]),
    { kind: 'fresh', format: 'recorded' },
  ];
}

/** A page's script may repeat a cookie in a header or a field. */
function cookieChoices({ recorded, field, part }: Value, { exchange, headers }: Request): Choice[] {
  if ('cookie' in headers || recorded.length < 8 || (part !== 'header' && !hints.isTokenName(field))) return [];
  return cookiesSentBy(exchange).flatMap((cookie) => {
    const [name = '', value = ''] = cookie.split(/=(.*)/s);
    return converted(decodeURIComponent, value) === recorded ? { kind: 'cookie', name } : [];
  });
}
