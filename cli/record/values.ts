/** Decides what stands for each recorded value in the flow: a variable, the fresh name, an earlier output, or the value itself. */
import type { Json } from '../../harness/core/model/types.ts';
import { isSecretName } from '../../harness/core/secrets/classify.ts';
import { converted } from '../../harness/core/secrets/escapes.ts';
import { access, Code, joined, type Part, sourceOf, type Value } from './code.ts';
import { singular } from './names.ts';
import { bestOrigin, isIdName, looksMade, type Origin, originsIn } from './origins.ts';
import { type Request, Upload } from './requests.ts';

const uuid = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i;
const mustBeUnique = /(name|title|slug|email|login|handle|sku|upc|key|ref|reference|label)$|(^|_)id$|[a-z]Id$/i;

/** Stands for a step's name until the steps are chosen. */
export const placeholderOf = (index: number): string => `\0${index}\0`;

export class Values {
  /** By the name of the environment variable. */
  readonly variables = new Map<string, string>();
  /** The origins that the flow needs. */
  readonly used = new Set<Origin>();
  /** By request: the recorded values that stayed, although they look like IDs. */
  readonly suspects = new Map<Request, string[]>();
  readonly #prefix: string;
  readonly #requests: readonly Request[];
  readonly #fresh = new Map<string, Part>();
  readonly #origins: Origin[] = [];
  readonly #sent = new Set<string>();
  #current: Request | undefined;

  /** @param prefix of the variables' names */
  constructor(prefix: string, requests: readonly Request[]) {
    this.#prefix = prefix;
    this.#requests = requests;
  }

  /** The values that the fresh name replaces. */
  names = (): readonly string[] => [...this.#fresh.keys()];

  isValue = (text: string): boolean =>
    this.#fresh.has(text) || this.#origins.some(({ value }) => String(value) === text);

  /** Translates one request. Its response then becomes an origin for later ones. */
  translate(request: Request): {
    readonly path: Part;
    readonly body: Value;
    readonly headers: Readonly<Record<string, Part>>;
  } {
    this.#current = request;
    const { content } = request;
    const path = this.#path(request);
    const body = content.kind === 'none' ? null : this.#value(content.value as Json, '');
    const headers = Object.entries(request.headers).map(([name, value]) => [name, this.#header(name, value)]);
    this.#origins.push(...originsIn(request, this.names()).filter(({ value }) => !this.#sent.has(String(value))));
    return { path, body, headers: Object.fromEntries(headers) };
  }

  variable(field: string, value: string): Code {
    const base = `${this.#prefix}_${field}`.replace(/\W+/g, '_').toUpperCase();
    const [known] = [...this.variables].find(([, other]) => other === value) ?? [];
    const name = known ?? (this.variables.has(base) ? `${base}_${this.variables.size + 1}` : base);
    this.variables.set(name, value);
    return new Code(name);
  }

  #path({ path, exchange: { method, status, response } }: Request): Part {
    const [route = '', query] = path.split(/\?(.*)/s);
    const segments = route.split('/');
    const decoded = (text: string): string => converted(decodeURIComponent, text);
    const parts: Part[] = segments.map(
      (segment, index) => this.#known(decoded(segment), segments[index - 1] ?? '', true) ?? segment,
    );
    const last = segments.findLastIndex((segment) => segment !== '');
    const name = decoded(segments[last] ?? '');
    // Below a fresh name, any name is unique.
    const isNamedByClient = method === 'PUT' && (status === 201 || response.includes(`:${JSON.stringify(name)}`));
    if (isNamedByClient && !parts.some((part) => part instanceof Code)) parts[last] = this.#invent(name);
    if (isNamedByClient) this.#sent.add(name);
    for (const part of parts) this.#suspect(part);
    const parameters = (query?.split('&') ?? []).flatMap((pair, index): Part[] => {
      const [field = '', text] = pair.split(/=(.*)/s);
      const value = decoded(text?.replaceAll('+', ' ') ?? '');
      const found =
        this.#known(value, field, isIdName(field)) ??
        (value && isSecretName(field, 'parameter') ? this.variable(field, value) : undefined);
      return [index === 0 ? '?' : '&', ...(found === undefined ? [pair] : [`${field}=`, found])];
    });
    return joined([...parts.flatMap((part, index) => (index === 0 ? [part] : ['/', part])), ...parameters]);
  }

  #value(value: Json | Upload, field: string): Value {
    if (value instanceof Upload) return new Code(`new File(['example'], ${sourceOf(value.name)})`);
    if (Array.isArray(value)) return value.map((item) => this.#value(item, field));
    if (typeof value === 'object' && value !== null) {
      return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, this.#value(item, key)]));
    }
    if (value === '' || (typeof value !== 'string' && typeof value !== 'number')) return value;
    const text = String(value);
    const isId =
      isIdName(field) ||
      this.#origins.some(
        ({ request }) => request.isWrite && request.path.split('/').map(singular).includes(singular(field)),
      );
    const known = this.#known(text, field, isId, typeof value);
    if (known !== undefined || typeof value === 'number') return known ?? value;
    if (isSecretName(field, 'field') || /^pass(word|wd)?\d?$/i.test(field)) return this.variable(field, text);
    if (text.includes('/') || field === 'query') return this.#inside(text);
    const isOwn =
      this.#current?.isWrite === true &&
      (uuid.test(text) ||
        (mustBeUnique.test(field) && !/^\d+$|^operationName$/.test(field === 'operationName' ? field : text)));
    if (isOwn && !this.#wasOffered(text)) return this.#invent(text);
    if (isId) this.#suspect(text);
    return text;
  }

  #header(name: string, value: string): Part {
    if (name === 'idempotency-key') return this.#invent(value);
    const [user = '', password] = /^Basic /i.test(value) ? converted(atob, value.slice(6)).split(/:(.*)/s) : [];
    const fresh = this.#fresh.get(user);
    if (fresh !== undefined && password !== undefined) {
      return joined([
        'Basic ',
        new Code(`btoa(${sourceOf(joined([fresh, ':', this.variable('password', password)]))})`),
      ]);
    }
    const found =
      this.#known(value, name, true) ?? (name === 'accept' || name === 'content-type' ? value : this.#inside(value));
    if (found !== value) return found;
    if (isSecretName(name, 'header')) return this.variable(name, value);
    if (name === 'if-match') this.#suspect(value.replaceAll('"', ''));
    return value;
  }

  /** Replaces the values in a URL, a header or a GraphQL text. */
  #inside(text: string): Part {
    const pieces = text.split(/([/\s"(),]+)/);
    return joined(
      pieces.map(
        (piece, index) => this.#known(piece, pieces[index - 2] ?? '', /[/"]/.test(pieces[index - 1] ?? '')) ?? piece,
      ),
    );
  }

  /** @param isId even a short value is meant to identify something */
  #known(text: string, hint: string, isId: boolean, type = 'string'): Part | undefined {
    const fresh = this.#fresh.get(text);
    if (fresh !== undefined && (isId || text.length >= 3 || mustBeUnique.test(hint))) return fresh;
    const origin = text !== '' && (isId || text.length >= 8) ? bestOrigin(this.#origins, text, hint) : undefined;
    if (origin === undefined || (!isId && !looksMade(text)) || (!looksMade(text) && !origin.request.isWrite))
      return undefined;
    this.used.add(origin);
    const code = this.#codeOf(origin);
    return new Code(type === 'number' && typeof origin.value === 'string' ? `Number(${code})` : code);
  }

  #codeOf({ request, place }: Origin): string {
    const output = `outputs.${placeholderOf(this.#requests.indexOf(request))}`;
    if (place.kind === 'body') return output + place.path.map(access).join('');
    const segment = place.segment === undefined ? '' : `.split('/')[${place.segment}]`;
    if (place.kind === 'link')
      return `link(${output}, ${sourceOf(this.#fresh.get(place.text) ?? place.text)})${segment}`;
    return `${output}.${place.kind === 'header' ? place.name : 'path'}${segment}`;
  }

  /** Whether the application had named the value before, as it does with the choices of a field. */
  #wasOffered(text: string): boolean {
    const earlier = this.#requests.slice(0, this.#requests.indexOf(this.#current as Request));
    return earlier.some(({ exchange: { response } }) => response.includes(JSON.stringify(text)));
  }

  #invent(text: string): Part {
    const count = this.#fresh.size;
    const name = count === 0 ? new Code('key') : joined([new Code('key'), `-${count + 1}`]);
    const part = uuid.test(text)
      ? new Code(`uuid(key, ${count})`)
      : /^\S+@\S+$/.test(text)
        ? joined([name, '@example.com'])
        : name;
    if (!this.#fresh.has(text)) this.#fresh.set(text, part);
    this.#sent.add(text);
    return this.#fresh.get(text) as Part;
  }

  #suspect(part: Part): void {
    const request = this.#current as Request;
    if (typeof part === 'string' && looksMade(part))
      this.suspects.set(request, [...(this.suspects.get(request) ?? []), part]);
  }
}
