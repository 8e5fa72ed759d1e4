/** The network of a simulated process. Node's own modules run on simulated handles, and `fetch` runs on them. */
import dgram from 'node:dgram';
import http2 from 'node:http2';
import tls from 'node:tls';
import type { Factory, Patch } from '../process.ts';
import { copyModule } from '../replace.ts';
import { createNet } from './connect-defaults.ts';
import { createDns, createDnsPromises, dnsPatch } from './dns.ts';
import { blobStreamPatch } from './fetch.ts';
import { encryptionGuard, realNetworkGuard } from './guard.ts';
import { createHttp, createHttps, dateHeaderPatch, globalAgentPatch, messagePrototypePatch } from './http.ts';
import { connectPatch, idleTimeoutPatch, listenPatch } from './sockets.ts';
import { tlsPatch } from './tls.ts';
import { datagramPatch } from './udp-handle.ts';

export { networkGlobals } from './fetch.ts';

/** Each process gets a copy of a module, so that instrumenting it does not affect the others. */
export const networkModules: Readonly<Record<string, Factory>> = {
  dgram: () => ({ ...dgram }),
  dns: createDns,
  'dns/promises': createDnsPromises,
  http: createHttp,
  https: createHttps,
  net: createNet,
  tls: () => copyModule(tls),
  // It loads, but the guard refuses connections.
  http2: () => ({ ...http2 }),
};

export const networkPatches: readonly Patch[] = [
  connectPatch,
  listenPatch,
  tlsPatch,
  idleTimeoutPatch,
  datagramPatch,
  dnsPatch,
  dateHeaderPatch,
  globalAgentPatch,
  messagePrototypePatch,
  blobStreamPatch,
  realNetworkGuard,
  encryptionGuard,
];
