import { expect, test } from 'vitest';
import type { Recorded } from './model.ts';
import { captured, recording } from './recording.fixture.ts';
import { isSuccess } from './success.ts';

const call = (response: string, calls: string[]) => captured('POST /rpc', { response, calls });
const replays = (recorded: string, answer: string, calls = ['INSERT tasks']) =>
  isSuccess(call(answer, calls).exchange, recording([call(recorded, calls)])[0] as Recorded);

test.each([
  '{"result":false}',
  '{"error":{"code":-32603}}',
  '{"ok":false}',
  '{"status":"fail"}',
  '{"state":"conflict"}',
  'Internal Error: no connection',
])('a write that gets %s with HTTP 200 has failed', (answer) => expect(replays('{"result":7}', answer)).toBe(false));

test.each(['{"result":8}', '{"status":"paid"}', '{"result":8,"error":null}', ''])(
  'a write that gets "%s" has succeeded',
  (answer) => expect(replays('{"result":7}', answer)).toBe(true),
);

test('false is data for a read, and for a write that got it in the recording', () => {
  expect(replays('{"result":true}', '{"result":false}', ['SELECT tasks'])).toBe(true);
  expect(replays('{"result":false}', '{"result":false}')).toBe(true);
});
