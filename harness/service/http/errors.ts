/** What a failed HTTP request proves. The status decides, never the words of the body. */
import type { ErrorKind } from '../../core/model/types.ts';
import type { Reply } from './request.ts';

export interface Failure {
  readonly message: string;
  /** True if the request certainly had no effect. */
  readonly rejected: boolean;
  readonly isRefusedConnection?: boolean;
  readonly kind?: ErrorKind;
  readonly status?: number;
}

/** Proxies and gateways send these when they give up on a backend that may still apply the request. */
const abandonedStatuses = [408, 460, 499, 504];

export class StatusError extends Error implements Failure {
  readonly status: number;
  readonly headers: Reply['headers'];
  readonly body: string;
  readonly rejected: boolean;
  readonly kind: ErrorKind;

  constructor({ status, headers }: Reply, body: string) {
    super(`HTTP ${status} ${body}`.trim());
    this.status = status;
    this.headers = headers;
    this.body = body;
    this.rejected = status >= 400 && status < 500 && !abandonedStatuses.includes(status);
    this.kind = this.rejected ? 'bad-request' : abandonedStatuses.includes(status) ? 'timeout' : 'other';
  }
}

/** The request that needed the login was not sent, or was refused. */
export class LoginError extends Error implements Failure {
  readonly rejected = true;
  readonly kind: ErrorKind;

  constructor(user: number, reason: string, isUnreachable: boolean) {
    super(`the login of user ${user} failed: ${reason}`);
    this.kind = isUnreachable ? 'unreachable' : 'other';
  }
}

/** The function of `poll` still threw when the time was up. */
export class PollError extends Error implements Failure {
  readonly rejected = true;
  readonly kind = 'precondition';
}

/** Describes an HTTP or network error. Returns undefined for any other error, which comes from the action's own code. */
export function classify(error: unknown, timeoutMs: number): Failure | undefined {
  if (error instanceof StatusError || error instanceof LoginError || error instanceof PollError) return error;
  if (!(error instanceof Error)) return undefined;
  if (error.name === 'TimeoutError') return { message: `no answer within ${timeoutMs} ms`, rejected: false };
  // `fetch` puts the network error in `cause`.
  const { code, message } = (error.cause ?? {}) as { readonly code?: string; readonly message?: string };
  if (code === undefined && message === undefined) return undefined;
  const isRefusedConnection = code === 'ECONNREFUSED';
  return { message: [code, message].filter(Boolean).join(': '), rejected: isRefusedConnection, isRefusedConnection };
}
