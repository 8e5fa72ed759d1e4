/** Decides what stands for each recorded value in the flow: an earlier output, the fresh name, a variable, or the value itself. */
import { isSecretName, isSwitch } from '../../harness/core/secrets/classify.ts';
import { converted } from '../../harness/core/secrets/escapes.ts';
import { leavesOf } from '../../harness/service/json.ts';
import { Call, Code, code, identifier, joined, type Part, usesOf, type Value } from './code.ts';
import { Upload } from './content.ts';
import { graphqlOf, jsonIn, withoutQuery } from './exchange.ts';
import { freshName, mustBeUnique } from './fresh.ts';
import { nameOf, singular, unique } from './names.ts';
import { isIdName, isLongId, isRoleName, looksGenerated, originsIn } from './origins.ts';
import { Outputs, type Source } from './outputs.ts';
import type { Request } from './requests.ts';
import { isPasswordName, type Variables } from './variables.ts';

/** A decision that may have been wrong. */
export interface Guess {
  /** `id`: it stayed, although it looks like an ID. `text`: it stayed. `fresh`: the fresh name replaced it. */
  readonly kind: 'id' | 'text' | 'fresh' | 'upload';
  /** Empty for a part of the path. */
  readonly field: string;
  readonly value: string;
}

export interface Step extends Source {
  readonly request: Request;
  readonly path: Part;
  /** For a form that needs it: the path that it is sent to. */
  readonly action: Part | undefined;
  readonly body: Value;
  readonly headers: Readonly<Record<string, Part>>;
  /** The requests whose outputs it uses. */
  readonly needs: ReadonlySet<Request>;
  readonly guesses: readonly Guess[];
}

const accountField = /(user(name)?|e?mail(address)?|login|name|identifier)\]?$/i;
const decoded = (text: string): string => converted(decodeURIComponent, text);

/** Translates requests in their order. Each response becomes an origin of values for the later ones. */
export class Translator {
  /** By the recorded value. */
  readonly freshNames = new Map<string, Part>();
  readonly #outputs = new Outputs(this.freshNames);
  readonly #steps: Step[] = [];
  /** The texts that the client chose. A response that repeats one is not its origin. */
  readonly #sent = new Set<string>();
  /** The names that the client chose in paths. */
  readonly #pathNames = new Set<string>();
  readonly #variables: Variables;
  readonly #recording: readonly Request[];
  #current!: { request: Request; isLogin: boolean; needs: Set<Request>; guesses: Guess[] };

  /** @param recording all requests, including those that do not become steps */
  constructor(variables: Variables, recording: readonly Request[]) {
    this.#variables = variables;
    this.#recording = recording;
  }

  translate(request: Request, isLogin = false): Step {
    const { exchange, form, content } = request;
    this.#current = { request, isLogin, needs: new Set(), guesses: [] };
    this.#noteNameInPath();
    const path = this.#path(form?.page ?? exchange.path);
    const action = form?.action === undefined ? undefined : this.#path(form.action);
    const body = this.#value(form?.changed ?? content.value, '');
    const headers = Object.entries(request.headers).map(([name, value]) => [name, this.#header(name, value)]);
    const isValue = (text: string): boolean =>
      this.freshNames.has(text) || this.#pathNames.has(text) || this.#outputs.has(text);
    const name = unique(
      nameOf(request, isValue),
      this.#steps.map((step) => step.name),
    );
    const step = { ...this.#current, name, path, action, body, headers: Object.fromEntries(headers), used: new Map() };
    this.#steps.push(step);
    const origins = originsIn(request, [...this.freshNames.keys()]);
    this.#outputs.add(
      step,
      origins.filter(({ value }) => !this.#sent.has(String(value))),
    );
    return step;
  }

  /** `PUT /buckets/team` creates something under a name that the client chose. */
  #noteNameInPath(): void {
    const { method, path, status, response } = this.#current.request.exchange;
    const segments = withoutQuery(path).split('/').filter(Boolean).map(decoded);
    const name = segments.at(-1) ?? '';
    const isVariable = (segment: string): boolean => this.freshNames.has(segment) || this.#outputs.has(segment);
    const isCreated = status === 201 || (response.includes(JSON.stringify(name)) && !/^\d+$/.test(name));
    // The answer to `POST /orders` may repeat `orders` too, but as a type.
    const isOwnName = ([keys, value]: readonly [readonly unknown[], unknown]): boolean =>
      value === name && mustBeUnique(String(keys.at(-1)), name);
    const mayName = method === 'PUT' || (status === 201 && [...leavesOf(jsonIn(response))].some(isOwnName));
    if (!mayName || !isCreated || isVariable(name) || response.includes(`${JSON.stringify(name)}:`)) return;
    this.#pathNames.add(name);
    this.#sent.add(name);
    // Below something that is new in each run, any name is unique.
    if (!segments.some(isVariable)) this.#fresh(name, '');
  }

  #path(path: string): Part {
    const [route = '', query] = path.split(/\?(.*)/s);
    const segments = route.split('/').flatMap((segment, index, all): Part[] => {
      const [stem = '', extension = ''] = segment.split(/(?=\.json$)/);
      const known = this.#known(decoded(stem), all[index - 1] ?? '', true);
      if (known === undefined && looksGenerated(stem)) this.#guess('id', '', stem);
      return ['/', known ?? this.#variables.withoutSecrets(stem), extension];
    });
    const parameters = (query?.split('&') ?? []).flatMap((pair, index) => [
      index === 0 ? '?' : '&',
      this.#parameter(pair),
    ]);
    return joined([...segments.slice(1), ...parameters]);
  }

  #parameter(pair: string): Part {
    const [field = '', text = ''] = pair.split(/=(.*)/s);
    const value = decoded(text.replaceAll('+', ' '));
    const known = this.#known(value, field, this.#isId(field));
    if (known !== undefined) return joined([`${field}=`, known]);
    const filter = jsonIn(value) === undefined ? null : this.#value(jsonIn(value), field);
    if (usesOf(filter).length > 0) return joined([`${field}=`, code`encodeURIComponent(JSON.stringify(${filter}))`]);
    const isLongKey = /^(key|code)$/i.test(field) && value.length >= 16;
    if (isSwitch(value) || !(isLongKey || isSecretName(decoded(field), 'parameter')))
      return this.#variables.withoutSecrets(pair);
    return joined([`${field}=`, code`encodeURIComponent(${this.#variables.secret(field, value)})`]);
  }

  #value(value: unknown, field: string): Value {
    if (value instanceof Upload) {
      this.#guess('upload', field, value.name);
      return new Call('new File', ['example'], value.name);
    }
    if (Array.isArray(value)) return value.map((item) => this.#value(item, field));
    if (typeof value === 'object' && value !== null) {
      // In `password: { first, second }`, the outer name counts.
      const inner = (key: string): string => (isSecretName(field, 'field') && !accountField.test(key) ? field : key);
      // In `{ key: 'DB_PASSWORD', value }`, the name beside the value counts.
      const { key: label = Object(value).name } = value as { key?: unknown };
      const fieldOf = (key: string): string =>
        key === 'value' && typeof label === 'string' && isSecretName(label, 'variable') ? 'secret' : inner(key);
      return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, this.#value(item, fieldOf(key))]));
    }
    if (typeof value === 'number') return this.#number(value, field);
    if (typeof value !== 'string') return value as boolean | null;
    const graphql = field === 'query' && this.#current.request.content.kind === 'graphql';
    return graphql ? this.#graphql(graphqlOf(this.#current.request.exchange) ?? value) : this.#text(value, field);
  }

  #number(value: number, field: string): number | Code {
    const known = this.#known(String(value), field, this.#isId(field), 'number');
    if (known instanceof Code) return known;
    if (this.#isSecret(String(value), field)) return code`Number(${this.#variables.secret(field, String(value))})`;
    if (this.#isId(field)) this.#guess('id', field, String(value));
    return value;
  }

  #text(text: string, field: string): Part {
    const { request, isLogin } = this.#current;
    if (text === '' || field === 'operationName') return text;
    const isPassword = isPasswordName(field) || request.form?.passwordNames.includes(field) === true;
    if (isPassword) return this.#variables.secret('password', text);
    const known = this.#known(text, field, this.#isId(field));
    if (known !== undefined) return known;
    if (this.#isSecret(text, field)) return this.#variables.secret(field, text);
    if (isLogin && accountField.test(field)) return this.#variables.plain(field, text);
    if (request.isWrite && !isLogin && mustBeUnique(field, text) && !this.#wasOffered(text))
      return this.#fresh(text, field);
    const part = this.#inside(text);
    if (part !== text) return part;
    this.#guess(looksGenerated(text) && (this.#isId(field) || text.length >= 16) ? 'id' : 'text', field, text);
    if (!/^\d+$/.test(text)) this.#sent.add(text);
    return text;
  }

  #header(name: string, value: string): Part {
    if (/idempotency/.test(name)) return this.#fresh(value, name);
    if (name === 'accept' || name === 'content-type') return value;
    const [user = '', password] = /^Basic /i.test(value) ? converted(atob, value.slice(6)).split(/:(.*)/s) : [];
    if (password) {
      const account = this.freshNames.get(user) ?? this.#variables.plain('user', user);
      const pair = joined([account, ':', this.#variables.secret('password', password)]);
      return joined(['Basic ', code`${identifier('btoa')}(${pair})`]);
    }
    // As in `Bearer <token>` and in an ETag.
    const [, before = '', core = value, after = ''] = /^(\w+ |(?:W\/)?"|)(.*?)("?)$/s.exec(value) ?? [];
    const inner = this.#known(core, name, true);
    const known = inner === undefined ? this.#known(value, name, true) : joined([before, inner, after]);
    if (known !== undefined) return known;
    if (isSecretName(name, 'header') && !isSwitch(value))
      return joined([before, this.#variables.secret(name === 'authorization' ? 'token' : name, core), after]);
    if (name === 'if-match' && value !== '*') this.#guess('id', name, value);
    return this.#variables.withoutSecrets(value);
  }

  /** Treats the arguments that are written into a GraphQL text like the fields of a body. */
  #graphql(query: string): Part {
    const compact = /["#]/.test(query) ? query : query.replace(/\s+/g, ' ');
    // Each argument adds three pieces after the text before it: its name, the colon and its value.
    const pieces = compact.split(/(\w+)(\s*:\s*)("(?!"")(?:[^"\\]|\\.)*"|\d+(?![\w.]))/);
    const parts = pieces.flatMap((piece, index): Part[] => {
      if (index % 4 !== 3) return [piece];
      const field = pieces[index - 2] ?? '';
      const isQuoted = piece.startsWith('"');
      const value = isQuoted ? this.#text(converted(JSON.parse, piece), field) : this.#number(Number(piece), field);
      if (!(value instanceof Code)) return [piece];
      return isQuoted ? [code`JSON.stringify(${value})`] : [value];
    });
    return joined(parts);
  }

  /** Replaces the IDs in a URL, and the secrets and long IDs in any text. */
  #inside(text: string): Part {
    if (/^(https?:\/)?\/\S*$/.test(text) && !text.includes('@')) return this.#path(text);
    const masked = this.#variables.withoutSecrets(text);
    if (masked !== text) return masked;
    return joined(text.split(/([\w-]+)/).map((word) => (isLongId(word) && this.#known(word, '', false)) || word));
  }

  /** @param isId the value is meant to identify something, even if it is short */
  #known(text: string, hint: string, isId: boolean, type: 'string' | 'number' = 'string'): Part | undefined {
    const fresh = this.freshNames.get(text);
    if (fresh !== undefined && (isId || text.length >= 3 || mustBeUnique(hint, text))) return fresh;
    const isGenerated = looksGenerated(text);
    const origin = isId || (isGenerated && text.length >= 8) ? this.#outputs.find(text, hint) : undefined;
    // A word in a read, such as the slug of a category, is the same in every run.
    if (origin === undefined || (!isGenerated && !origin.request.isWrite)) return undefined;
    this.#current.needs.add(origin.request);
    return this.#outputs.use(origin, type);
  }

  /** Besides `productId`, also `product` after a write to `/products`, and `from` in a write. */
  #isId(field: string): boolean {
    const isResource = ({ request: { isWrite, exchange } }: Step): boolean =>
      isWrite && withoutQuery(exchange.path).split('/').map(singular).includes(singular(field));
    if (this.#current.request.isWrite && isRoleName(field)) return true;
    return isIdName(field) || (field !== '' && this.#steps.some(isResource));
  }

  #isSecret = (text: string, field: string): boolean =>
    /^(pin|otp|cv[cv])$/i.test(field) ||
    (isSecretName(field, this.#current.isLogin ? 'variable' : 'field') && !isSwitch(text));

  /** Whether the application had named the value before, as it does with the choices of a field. */
  #wasOffered(text: string): boolean {
    const earlier = this.#recording.slice(0, this.#recording.indexOf(this.#current.request));
    return earlier.some(({ exchange }) => exchange.response.includes(JSON.stringify(text)));
  }

  #fresh(text: string, field: string): Part {
    const part = this.freshNames.get(text) ?? freshName(text, this.freshNames.size);
    this.freshNames.set(text, part);
    this.#sent.add(text);
    this.#guess('fresh', field, text);
    return part;
  }

  #guess(kind: Guess['kind'], field: string, value: string): void {
    this.#current.guesses.push({ kind, field, value });
  }
}
