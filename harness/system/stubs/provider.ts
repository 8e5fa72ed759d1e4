/** The state of one stub in one run: the requests that it has answered, and the responses to idempotency keys. */
import type { AnsweredRequest, ResolvedStub, StubLog, StubRequest, StubResponse } from '../../core/model/stub.ts';
import type { Nanos } from '../../core/model/types.ts';
import { HarnessError } from '../../core/util/errors.ts';

export interface Provider {
  readonly stub: ResolvedStub;
  readonly log: StubLog;
  /** @param fault the response of a fault, which replaces the route */
  answer(request: StubRequest, at: Nanos, fault?: StubResponse): Promise<StubResponse>;
}

export function createProvider(stub: ResolvedStub): Provider {
  const answered: AnsweredRequest[] = [];
  const firstResponses = new Map<string, Promise<StubResponse>>();

  const requests = <Body>(route?: string): AnsweredRequest<Body>[] => {
    if (route !== undefined && !stub.routes.includes(route)) {
      const message = `The stub for \`${stub.host}\` has no route \`${route}\`.`;
      throw new HarnessError({ code: 'bad-usage', message, hint: `Use one of ${stub.routes.join(', ')}.` });
    }
    return answered.filter((request) => (route ?? request.route) === request.route) as AnsweredRequest<Body>[];
  };
  const log: StubLog = {
    requests,
    effects: <Body>(route?: string) => requests<Body>(route).filter(({ tookEffect }) => tookEffect),
  };

  const answer: Provider['answer'] = async (request, at, fault) => {
    const record = (response: StubResponse, hasRun: boolean): StubResponse => {
      answered.push({
        ...request,
        at,
        status: response.status,
        answer: Buffer.from(response.body).toString(),
        tookEffect: hasRun && response.status < 400,
      });
      return response;
    };
    if (fault !== undefined) return record(fault, false);
    const key = stub.keyOf(request);
    const scope = `${request.method} ${request.path} ${key}`;
    const first = firstResponses.get(scope);
    if (first !== undefined) return record(await first, false);
    const response = stub.answer(request, log).then((result) => {
      // These ask the caller to try again with the same key.
      if (result.status >= 500 || result.status === 429) firstResponses.delete(scope);
      return record(result, true);
    });
    if (key !== undefined) firstResponses.set(scope, response);
    return response;
  };
  return { stub, log, answer };
}
