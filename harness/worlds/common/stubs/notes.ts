/** Notes the start and the end of each request to a stub. Unlike calls, these include health checks and requests that their caller gave up. */
import { truncate } from '#harness/core/measure/format';
import {
  longestContractText,
  longestStubText,
  type StubArrival,
  type StubOutcome,
} from '#harness/core/measure/stub-traffic';
import { type ResolvedStub, type StubRequest, stubNotes } from '#harness/core/model/stack/stub';
import { type Json, unknownNode } from '#harness/core/model/types';
import { defined } from '#harness/core/util/defined';
import type { Decision } from './faults.ts';
import type { StubServerOptions } from './server.ts';

export interface StubNotes {
  /** Returns a function that notes the end. Only its first call counts. */
  begin(stub: ResolvedStub, request: StubRequest, decision: Decision): (outcome: StubOutcome) => void;
  finish(): void;
}

const usualLimits = { requests: 20_000, totalLength: 16_000_000 };
/** A contract cannot pass without every request. This is enough for ten minutes at 1,600 requests a second. */
const contractLimits = { requests: 1_000_000, totalLength: 256_000_000 };

export function createStubNotes({ recorder, laterNemeses, now, mask }: StubServerOptions): StubNotes {
  const longestText = laterNemeses === undefined ? longestStubText : longestContractText;
  const limits = laterNemeses === undefined ? usualLimits : contractLimits;
  let isRecording =
    laterNemeses !== undefined || recorder.header.schedule.some(({ nemesis }) => nemesis === 'dependency');
  let [requests, length] = [0, 0];
  const keys = new Map<string, number>();
  const note = (name: string, data: Json): void => {
    if (isRecording) recorder.event({ at: now(), node: unknownNode, kind: 'note', name, data });
  };
  const finish = (): void => {
    isRecording = false;
  };
  return {
    finish,
    begin({ host, keyOf }, request, { failure, retryAfter }) {
      if (requests >= limits.requests || length >= limits.totalLength) {
        note(stubNotes.full, requests);
        finish();
      }
      // The requests of the start-up are left out.
      if (!isRecording || now() <= 0) return () => {};
      const { id, from, route, method } = request;
      const query = String(new URLSearchParams(request.query));
      const path = mask(`${request.path}${query && `?${query}`}`);
      const text = truncate(mask(request.text), longestText);
      const key = keyOf(request);
      if (key !== undefined && !keys.has(key)) keys.set(key, keys.size + 1);
      const arrival: StubArrival = {
        id,
        from,
        host,
        route,
        method,
        path,
        text,
        ...defined({ key: keys.get(key ?? '') }),
        headers: Object.keys(request.headers).join(' '),
        failure: failure ?? 'none',
        ...defined({ retryAfter }),
      };
      requests++;
      // A truncated string keeps the whole one alive.
      length += path.length + request.text.length;
      note(stubNotes.start, arrival);
      let isOpen = true;
      return (outcome) => {
        if (isOpen) note(stubNotes.end, { id, outcome });
        isOpen = false;
      };
    },
  };
}
