/** The values that the steps so far have produced, and the code with which a later step gets one. */
import { access, Code, code, identifier, type Part } from './code.ts';
import { camelCase, unique } from './names.ts';
import { bestOrigin, type Origin, type Place } from './origins.ts';

/** A step that a value can come from. */
export interface Source {
  readonly name: string;
  readonly isLogin: boolean;
  /** The origins that later steps use, with the field in which the step returns each. That is empty for a part of the body. */
  readonly used: Map<Origin, string>;
}

export class Outputs {
  readonly #byValue = new Map<string, Origin[]>();
  readonly #sources = new Map<Origin, Source>();
  readonly #freshNames: ReadonlyMap<string, Part>;

  constructor(freshNames: ReadonlyMap<string, Part>) {
    this.#freshNames = freshNames;
  }

  add(source: Source, origins: readonly Origin[]): void {
    for (const origin of origins) {
      const same = this.#byValue.get(String(origin.value)) ?? [];
      this.#byValue.set(String(origin.value), same);
      same.push(origin);
      this.#sources.set(origin, source);
    }
  }

  has = (text: string): boolean => this.#byValue.has(text);

  find = (text: string, hint: string): Origin | undefined => bestOrigin(this.#byValue.get(text) ?? [], hint);

  /** @param type what the request needs, which may differ from what the response had */
  use(origin: Origin, type: 'string' | 'number'): Code {
    const { name, isLogin, used } = this.#sources.get(origin) as Source;
    const { place, value } = origin;
    const isInBody = place.kind === 'body' && !isLogin;
    const field = used.get(origin) ?? (isInBody ? '' : unique(fieldFor(place), [...used.values()]));
    used.set(origin, field);
    const output = isLogin ? new Code('user.data', ['user']) : new Code(`outputs.${name}`, ['outputs']);
    const reference = isInBody ? this.#inBody(output, place) : code`${output}${new Code(access(field))}`;
    const hasType = typeof value === type && !isLogin && !(isInBody && place.item !== undefined);
    return hasType ? reference : code`${new Code(type === 'string' ? 'String' : 'Number')}(${reference})`;
  }

  #inBody(output: Code, { path, item }: Extract<Place, { kind: 'body' }>): Code {
    const accesses = (keys: readonly string[]): string => keys.map(access).join('');
    if (item === undefined) return code`${output}${new Code(accesses(path))}`;
    const [list, field] = [new Code(accesses(path.slice(0, item.depth))), new Code(access(item.field))];
    const rest = new Code(accesses(path.slice(item.depth + 1)).replace(/^\.?/, '?.'));
    const name = this.#freshNames.get(item.name) ?? identifier('key');
    return code`${output}${list}.find((one) => one${field} === ${name})${rest}`;
  }
}

function fieldFor(place: Place): string {
  if (place.kind === 'header' || place.kind === 'tag') return camelCase(place.name.replace(/^x-/, '')) || 'value';
  if (place.kind === 'body') return camelCase(place.path.at(-1) ?? '') || 'value';
  // The body beside it may have an `id` of its own.
  return place.kind === 'location' ? 'locationId' : 'id';
}
