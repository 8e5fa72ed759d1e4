/** Finds the protocol of a port, and the certificate and login with which it answers. */
import { setTimeout as pause } from 'node:timers/promises';
import type { NodeId } from '../../core/model/types.ts';
import {
  DatabaseRefused,
  type Description,
  type Endpoint,
  type Family,
  type Login,
  LoginRefused,
  type Protocol,
} from '../family.ts';
import type { Access, Identity } from '../found.ts';
import { identitiesAmong, tlsOptionsOf } from '../identities.ts';
import { speaksTls } from '../wire.ts';
import { databasesFrom, loginsFrom, type Mentions, mentionsIn } from './logins.ts';
import type { OpenStack } from './stack.ts';
import type { Surroundings } from './surroundings.ts';

/** What the user has given, because the stack does not have it. It is tried first. */
export interface Credentials {
  readonly logins: readonly Login[];
  readonly identities: readonly Identity[];
}

export interface Prober extends Credentials {
  readonly stack: OpenStack;
  readonly families: readonly Family[];
  /** Those of each container. */
  readonly surroundings: readonly Surroundings[];
}

export interface Place {
  readonly node: NodeId;
  readonly port: number;
}

export interface Recognized extends Place, Pick<Access, 'tls'> {
  readonly family: Family;
  readonly protocol: string;
}

export interface Entered extends Recognized, Access {
  readonly description: Description<unknown>;
}

const maxIdentities = 6;
const answerTimeoutMs = 8000;

export async function recognize(prober: Prober, place: Place): Promise<Recognized | undefined> {
  const { stack, families } = prober;
  const reached = await stack.reach(place.node, place.port);
  const isSecure = await speaksTls(reached);
  const all = families
    .flatMap((family) => Object.entries(family.protocols).map(([protocol, rules]) => ({ family, protocol, rules })))
    .filter(({ rules }) => !isSecure || !rules.upgradesToTls);
  const isUsual = ({ rules }: { rules: Protocol }): boolean => rules.usualPorts.includes(place.port);
  // A server logs each request that it does not understand.
  const turns = [all.filter(isUsual), all.filter((one) => !isUsual(one))];
  for await (const tls of isSecure ? secureWays(prober, place.node) : [undefined]) {
    const port = { ...reached, tls: await tlsOptionsOf({ tls }, stack.examiner) };
    for (const candidates of turns) {
      const answers = await Promise.all(candidates.map(({ rules }) => rules.answers(port)));
      const found = candidates[answers.indexOf(true)];
      if (found !== undefined) return { ...place, family: found.family, protocol: found.protocol, tls };
    }
  }
  return undefined;
}

/** @throws LoginRefused with the server's most telling answer, if no login of the stack is right. Any other error means that it is not ready. */
export async function enter(prober: Prober, recognized: Recognized): Promise<Entered> {
  const refusals = new Map<string, LoginRefused>();
  async function attempt(access: Access): Promise<Entered | LoginRefused> {
    const key = JSON.stringify(access);
    const outcome =
      refusals.get(key) ?? (await describeAt(prober.stack, { ...recognized, ...access }).catch(ifRefused));
    if (outcome instanceof LoginRefused) refusals.set(key, outcome);
    return outcome;
  }
  const hosts = [recognized.node, ...(prober.stack.containers[recognized.node]?.aliases ?? [])];
  for await (const { tls, mentions } of waysInto(prober, recognized)) {
    for (const { user, password } of [...prober.logins, ...loginsFrom(mentions, recognized.family.usualUsers)]) {
      for (const database of databasesFrom(mentions, hosts)) {
        const outcome = await attempt({ tls, login: { user, password, database } });
        if (!(outcome instanceof LoginRefused)) return outcome;
        if (!(outcome instanceof DatabaseRefused)) break;
      }
    }
  }
  throw refusals.values().find((one) => one instanceof DatabaseRefused) ?? refusals.values().next().value;
}

function ifRefused(error: unknown): LoginRefused {
  if (error instanceof LoginRefused) return error;
  throw error;
}

export async function describeAt(stack: OpenStack, port: Recognized & Access): Promise<Entered> {
  const asked = port.family.describe(await endpointOf(stack, port));
  return { ...port, description: await inTime(asked) };
}

export const endpointOf = async (
  stack: OpenStack,
  port: Place & Access & Pick<Endpoint, 'protocol'>,
): Promise<Endpoint> => ({
  ...(await stack.reach(port.node, port.port)),
  tls: await tlsOptionsOf(port, stack.examiner),
  protocol: port.protocol,
  login: port.login,
});

/** A request that hangs ends when its container is removed. */
export function inTime<Result>(request: Promise<Result>): Promise<Result> {
  const timeout = pause(answerTimeoutMs, undefined, { ref: false }).then(() => {
    throw new Error(`no answer within ${answerTimeoutMs / 1000} s`);
  });
  return Promise.race([request, timeout]);
}

/** Its own container is read first, and the files of the others only if nothing else has worked. */
async function* waysInto(
  prober: Prober,
  recognized: Recognized,
): AsyncGenerator<Pick<Access, 'tls'> & { mentions: Mentions[] }> {
  const { node, family, protocol } = recognized;
  const ordered = nearestFirst(prober, node);
  const withFiles = (all: readonly Surroundings[]): Promise<Mentions[]> =>
    Promise.all(all.map(async (one) => mentionsIn(one, await one.files())));
  const near = [...(await withFiles(ordered.slice(0, 1))), ...ordered.slice(1).map((one) => mentionsIn(one, []))];
  yield { tls: recognized.tls, mentions: near };
  const all = await withFiles(ordered);
  yield { tls: recognized.tls, mentions: all };
  if (recognized.tls === undefined && !family.protocols[protocol]?.upgradesToTls) return;
  for await (const tls of secureWays(prober, node)) yield { tls, mentions: all };
}

async function* secureWays(prober: Prober, node: NodeId): AsyncGenerator<Access['tls']> {
  for (const identity of prober.identities) yield { identity };
  yield {};
  const texts = new Set<string>();
  for (const surroundings of nearestFirst(prober, node)) {
    const files = await surroundings.files();
    for (const identity of identitiesAmong(files, surroundings.node)) {
      // Containers share their certificates.
      const text = files.find(({ path }) => path === identity.certificate)?.text ?? '';
      if (texts.has(text) || texts.size >= maxIdentities) continue;
      texts.add(text);
      yield { identity };
    }
  }
}

const nearestFirst = ({ surroundings }: Prober, node: NodeId): Surroundings[] =>
  surroundings.toSorted((a, b) => Number(b.node === node) - Number(a.node === node));
