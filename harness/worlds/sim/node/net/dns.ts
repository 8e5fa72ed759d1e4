/**
 * Answers name lookups from the simulated network. The patches replace the native calls below the real `node:dns`, so
 * the validation of arguments and the errors are Node's own.
 */
import dns from 'node:dns';
import { isIP } from 'node:net';
import { promisify } from 'node:util';
import type { NodeProcess, Patch } from '../process.ts';
import { undoAll } from '../replace.ts';
import { binding, errorNumber } from './internals.ts';
import { redirect } from './redirect.ts';

interface Query {
  oncomplete(error: number | string | null, ...results: unknown[]): void;
}

const lookupTime = 100_000;
/** The address of Docker's name server, and the lifetime of its answers in seconds. */
const nameServer = '127.0.0.11';
const timeToLive = 600;

const addressesOf = ({ machine }: NodeProcess, name: string): string[] => [
  ...machine.resolve(name.toLowerCase().replace(/\.$/, '')),
];

/** Whether `/etc/hosts` would have it. */
const isLocalName = ({ machine }: NodeProcess, name: string): boolean =>
  name === 'localhost' || (name === machine.id && !machine.lookups.hidesOwnName());

function getaddrinfo(owner: NodeProcess, query: Query, name: string, family: number): number {
  const delay = isLocalName(owner, name) ? 0 : owner.machine.lookups.begin();
  owner.defer(lookupTime + (delay ?? 0), () => {
    if (delay === undefined) return query.oncomplete(errorNumber('EAI_AGAIN'), []);
    const addresses = family === 6 ? [] : addressesOf(owner, name);
    query.oncomplete(addresses.length === 0 ? errorNumber('EAI_NONAME') : 0, addresses);
  });
  return 0;
}

/** Nodes have only A records. */
function queryRecords(owner: NodeProcess, method: string, query: Query, name: string): number {
  const delay = owner.machine.lookups.begin();
  owner.defer(lookupTime + (delay ?? 0), () => {
    if (delay === undefined) return query.oncomplete('ESERVFAIL');
    const addresses = addressesOf(owner, name);
    if (addresses.length === 0) query.oncomplete('ENOTFOUND');
    else if (method !== 'queryA') query.oncomplete('ENODATA');
    else
      query.oncomplete(
        0,
        addresses,
        addresses.map(() => timeToLive),
      );
  });
  return 0;
}

/** `dns.promises` keeps private references to the native calls, so it is redirected to the callback API. */
async function lookup(name: string, options: number | dns.LookupOptions = {}): Promise<unknown> {
  const result = await promisify(dns.lookup)(name, options as dns.LookupOptions);
  return typeof result === 'string' ? { address: result, family: isIP(result) } : result;
}

export const dnsPatch: Patch = () => {
  const native = binding('cares_wrap');
  const resolver = native.ChannelWrap.prototype;
  const refuse = (what: string) => (owner: NodeProcess) => owner.refuse(what, 'Look up services by name instead.');
  const queries = Object.getOwnPropertyNames(resolver).filter((name) => /^query(?!Any)/.test(name));
  return undoAll([
    redirect(native, 'getaddrinfo', getaddrinfo),
    redirect(dns.promises, 'lookup', (_, name: string, options: dns.LookupOptions) => lookup(name, options)),
    ...queries.map((method) =>
      redirect(resolver, method, (owner, query: Query, name: string) => queryRecords(owner, method, query, name)),
    ),
    redirect(resolver, 'getServers', () => [[nameServer, 53]]),
    redirect(resolver, 'setServers', refuse('dns.setServers')),
    redirect(resolver, 'queryAny', refuse('dns.resolveAny')),
    redirect(resolver, 'getHostByAddr', refuse('dns.reverse')),
    redirect(native, 'getnameinfo', refuse('dns.lookupService')),
    redirect(dns.promises, 'lookupService', refuse('dns.lookupService')),
  ]);
};

export function createDnsPromises(): object {
  // With IPv4 only, the order of families has no effect. It is stored here because the real setting is shared.
  let order = 'verbatim';
  return {
    ...dns.promises,
    getDefaultResultOrder: () => order,
    setDefaultResultOrder(next: string) {
      order = next;
    },
  };
}

export function createDns(owner: NodeProcess): object {
  const promises = owner.builtin<typeof dns.promises>('dns/promises');
  const { getDefaultResultOrder, setDefaultResultOrder } = promises;
  return { ...dns, promises, getDefaultResultOrder, setDefaultResultOrder };
}
