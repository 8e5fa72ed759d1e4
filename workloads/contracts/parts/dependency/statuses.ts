/** The error statuses that a dependency answers in generated sequences. */
import type { JsonObject } from '#harness/core/model/types';
import type { Random } from '#harness/core/util/random';

/** Not 501 or 505, which many libraries take for permanent. */
export const serverErrors = [500, 502, 503, 504] as const;

/** Not 401, 408, 409 or 429, after which the same request may succeed. */
export const clientErrors = [400, 403, 404, 422];

export const isServerError = (status: unknown): boolean => serverErrors.some((one) => one === status);

export const isClientError = (status: unknown): boolean => clientErrors.some((one) => one === status);

/** Replaces an error by any of its class. `Retry-After` keeps its status, because it applies only to some. */
export function withAnyStatus(random: Random, answer: JsonObject): JsonObject {
  if (answer.retryAfter !== undefined) return answer;
  if (isServerError(answer.status)) return { ...answer, status: random.pick(serverErrors) };
  if (isClientError(answer.status)) return { ...answer, status: random.pick(clientErrors) };
  return answer;
}
