/** Keeps credentials out of the config file, by giving each an environment variable. */
import { isOrdinary, isSwitch, masked, secretsInText } from '#harness/core/secrets/classify';
import { isPasswordName } from '../plan/hints.ts';
import { type Code, identifier, joined, type Part } from './code.ts';
import { unique } from './names.ts';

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
    return this.#without(secretsInText(text), text);
  }

  /** For a text such as `name="token" value="`, which only leads up to a secret. */
  withoutKnownSecrets(text: string): Part {
    return this.#without([], text);
  }

  #without(found: readonly string[], text: string): Part {
    const secrets = [...[...this.#secrets.keys()].filter((known) => !isOrdinary(known)), ...found];
    const [longest] = secrets
      .filter((one) => !isSwitch(one) && /\w/.test(one) && text.includes(one))
      .sort((a, b) => b.length - a.length);
    if (longest === undefined) return text;
    const variable = this.secret('secret', longest);
    return joined(
      text
        .split(longest)
        .flatMap((piece) => [variable, this.#without(found, piece)])
        .slice(1),
    );
  }
}
