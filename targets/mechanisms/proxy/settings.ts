import { readSettings, type SettingsOf } from '../../../harness/core/model/settings.ts';
import type { JsonObject, VariantSettings } from '../../../harness/core/model/types.ts';

const choices = {
  algorithm: ['least-connections', 'round-robin', 'two-choices', 'consistent-hash'],
} as const;

/** The last five are preventions, and so are `rise` and `fall`. */
export const reference = {
  algorithm: 'least-connections',
  /** Of a backend, which serves one request at a time. */
  serviceMs: 10,
  timeoutMs: 300,
  /** So many requests a backend has at a time. */
  mostRequests: 20,

  checkEveryMs: 200,
  checkTimeoutMs: 80,
  /** So many checks in a row take a backend in, and out. */
  rise: 2,
  fall: 3,
  /** So many failed requests within `failTimeoutMs` take a backend out for as long, as in nginx; 0: only checks do. */
  maxFails: 0,
  failTimeoutMs: 30_000,

  /** What the proxy itself spends on a request, and on a new session with a client. */
  requestMs: 0.5,
  handshakeMs: 6,
  /** It works on so many at a time. */
  workers: 1,

  /** Requests for which no backend has room are refused at once. */
  sheds: true,
  /** Where most backends seem down, all are used. */
  hasFloor: true,
  /** A client that comes back goes on with its session. */
  resumesSessions: true,
  /** Backends are asked whether they are well. */
  checks: true,
  /** Where there are spare proxies, sessions are spread over them. */
  scalesOut: true,
} as const satisfies VariantSettings;

export type Settings = SettingsOf<typeof reference, typeof choices>;

export const settingsOf = (variant: JsonObject): Settings => readSettings(reference, variant, choices);
