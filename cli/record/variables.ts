/** Keeps credentials out of the config file, by giving each an environment variable. */
import { isOrdinary, isSecretName, isSwitch, masked, secretsInText } from '../../harness/core/secrets/classify.ts';
import { type Code, identifier, joined, type Part } from './code.ts';
import { unique } from './names.ts';

export const isPasswordName = (field: string): boolean =>
  /passw|passphrase|(?<![a-z])(pass|pwd?)(?![a-z])/i.test(field) && isSecretName(field);

interface Variable {
  readonly name: string;
  /** The name without its number. */
  readonly base: string;
  readonly value: string;
}

export class Variables {
  readonly #prefix: string;
  readonly #all: Variable[] = [];
  readonly #secrets = new Map<string, Code>();

  /** @param service starts the name of each variable */
  constructor(service: string) {
    this.#prefix = service;
  }

  /** The recorded values of those names that are variables. */
  among(names: readonly string[]): ReadonlyMap<string, string> {
    return new Map(this.#all.filter(({ name }) => names.includes(name)).map(({ name, value }) => [name, value]));
  }

  /** For a value that is not secret by itself, such as the name of an account. */
  plain(field: string, value: string): Code {
    const words = `${this.#prefix} ${field.replace(/^x-/, '').replace(/([a-z])([A-Z])/g, '$1 $2')}`;
    const base = (words.match(/[a-z\d]+/gi) ?? []).join('_').toUpperCase();
    const known = this.#all.find((one) => one.base === base && one.value === value);
    if (known !== undefined) return identifier(known.name);
    const name = unique(
      base,
      this.#all.map((one) => one.name),
      '_',
    );
    this.#all.push({ name, base, value });
    return identifier(name);
  }

  secret(field: string, value: string): Code {
    const variable = this.#secrets.get(value) ?? this.plain(isPasswordName(field) ? 'password' : field, value);
    this.#secrets.set(value, variable);
    return variable;
  }

  masked(text: string): string {
    const secrets = [...this.#secrets.keys()].filter((secret) => !isOrdinary(secret));
    return secrets.reduce((result, secret) => result.replaceAll(secret, masked), text);
  }

  /** Replaces the secrets inside a text: those that were sent before, and those that have a telling name or format. */
  withoutSecrets(text: string): Part {
    const inXml = [...text.matchAll(/<([\w:-]+)>([^<]+)/g)].filter(([, tag = '']) => isSecretName(tag, 'field'));
    const secrets = [
      ...[...this.#secrets.keys()].filter((known) => !isOrdinary(known) && text.includes(known)),
      ...secretsInText(text),
      ...inXml.map(([, , value = '']) => value),
    ];
    const [longest] = secrets.filter((one) => !isSwitch(one) && text.includes(one)).sort((a, b) => b.length - a.length);
    if (longest === undefined) return text;
    const variable = this.secret('secret', longest);
    // The label of a secret that has been cut out is followed by nothing, so it is not found again.
    const pieces = text.split(longest).map((piece) => this.withoutSecrets(piece));
    return joined(pieces.flatMap((piece) => [variable, piece]).slice(1));
  }
}
