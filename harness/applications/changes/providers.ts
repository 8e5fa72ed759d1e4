/** The state that requests leave at a stub's provider. Its tables are the routes, such as `pay.example: POST /charges`. */
import { posix } from 'node:path';
import type { AnsweredRequest, Stubs } from '../../core/model/stack/stub.ts';
import { leavesOf } from '../../service/json.ts';
import type { Change } from './source.ts';
import { unpacked } from './unpack.ts';

export interface Provider {
  drain(): readonly Change[];
  /** Takes the state from a log that was rewound. Nothing is left to drain. */
  reread(): void;
  /** Whether nothing is declared about the route, and its answers are those of a lookup or a login. */
  mayOnlyRead(table: string): boolean;
}

export function observeProvider({ logOf, effectOf }: Stubs, host: string): Provider {
  /** The requests that took effect, by each value in them or their answers. */
  const byValue = new Map<string, AnsweredRequest[]>();
  const lasting = new Set<AnsweredRequest>();
  /** The paths below which the application has created something. */
  const collections = new Set<string>();
  let seen: readonly AnsweredRequest[] = [];
  /** What rewinds have taken from the log still shows how a route behaves. */
  const rewound = new Set<AnsweredRequest>();
  const tableOf = ({ route }: AnsweredRequest): string => `${host}: ${route}`;
  const changeOf = (request: AnsweredRequest, isNew: boolean): Change => ({
    table: tableOf(request),
    row: { ...request.params, ...request.query, ...request.body },
    isNew,
  });
  const having = (value: string): readonly AnsweredRequest[] => byValue.get(value) ?? [];
  const remove = (requests: readonly AnsweredRequest[]): Change[] =>
    requests.filter((one) => lasting.delete(one)).map((one) => changeOf(one, false));
  function add(request: AnsweredRequest): Change {
    const { id, method, path, params, query, body, answer = '' } = request;
    lasting.add(request);
    if (method !== 'DELETE') collections.add(method === 'PUT' ? posix.dirname(path) : path.replace(/\/$/, ''));
    for (const value of valuesOf([id, addressOf(request), params, query, body, unpacked(answer)]))
      if (byValue.get(value)?.push(request) === undefined) byValue.set(value, [request]);
    return changeOf(request, true);
  }
  /** The request that shares its rarest value with this one. A value that all have, such as a currency, names none. */
  function undone({ params, query, body }: AnsweredRequest, route: string): readonly AnsweredRequest[] {
    const total = logOf(host).effects(route).length;
    const [rarest = []] = valuesOf([params, query, body])
      .map((value) => having(value).filter((other) => other.route === route))
      .filter(({ length }) => length === 1 || (length > 0 && length < total))
      .sort((a, b) => a.length - b.length);
    return rarest.filter((other) => lasting.has(other)).slice(-1);
  }
  function apply(request: AnsweredRequest): readonly Change[] {
    const { method, route, path, body } = request;
    const effect = effectOf?.(host, route);
    if (typeof effect === 'object') return remove(undone(request, effect.undoes));
    if (effect !== undefined) return effect === 'none' ? [] : [add(request)];
    // An OAuth token that is never used changes nothing.
    if (/^(GET|HEAD|OPTIONS)$/.test(method) || body.grant_type === 'client_credentials') return [];
    if (method !== 'PUT' && method !== 'DELETE') return [add(request)];
    const replaced = remove(
      having(addressOf(request)).filter((other) => method === 'DELETE' || /PUT|DELETE/.test(other.method)),
    );
    // What the provider had before the run is known only by its deletion.
    if (method === 'PUT' || !collections.has(posix.dirname(path))) return [...replaced, add(request)];
    const created = having(Object.values(request.params).at(-1) ?? posix.basename(path)).filter((other) =>
      path.startsWith(other.path),
    );
    return [...replaced, ...remove(created)];
  }
  function drain(): readonly Change[] {
    const { length } = seen;
    seen = logOf(host).effects();
    return seen.slice(length).flatMap(apply);
  }
  return {
    drain,
    reread() {
      if (logOf(host).effects()[seen.length - 1] !== seen.at(-1)) {
        for (const request of seen) rewound.add(request);
        for (const state of [byValue, lasting, collections]) state.clear();
        seen = [];
      }
      drain();
    },
    mayOnlyRead(table) {
      const [first, ...others] = [...rewound, ...logOf(host).effects()].filter((request) => tableOf(request) === table);
      if (first?.method !== 'POST' || effectOf?.(host, first.route) !== undefined) return false;
      const isAlways = (part: 'text' | 'answer'): boolean => others.every((other) => other[part] === first[part]);
      // `{ cents: 450 }` tells the caller something new. `{ id: 7 }`, `{ status: 200 }` and an echo only acknowledge.
      return [...leavesOf(unpacked(first.answer ?? ''))].some(([path, value]) =>
        /token$/i.test(path.join())
          ? isAlways('text')
          : isAlways('answer') &&
            typeof value === 'number' &&
            !/(id|status|code)$/i.test(path.join()) &&
            !valuesOf(first.body).includes(String(value)),
      );
    },
  };
}

const valuesOf = (data: unknown): readonly string[] => [
  ...new Set([...leavesOf(data)].map(([, value]) => String(value))),
];

/** Without a signature and its time, which differ between two uploads to the same address. */
const addressOf = ({ path, query }: AnsweredRequest): string =>
  JSON.stringify([path, Object.entries(query).filter(([name]) => !/^(x-(amz|goog)-|sig|expires)/i.test(name))]);
