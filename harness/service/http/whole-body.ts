/** Limits the size of a response of `fetch` that is read as a whole. One that is read as a stream may be endless. */
import { answerTooLarge, maxAnswerBytes } from '../../core/util/input-limits.ts';

export function withLimitedBody(response: Response): Response {
  const text = (): Promise<string> => readText(response);
  const json = async (): Promise<unknown> => JSON.parse(await text());
  return Object.defineProperties(response, {
    text: { value: text, configurable: true },
    json: { value: json, configurable: true },
  });
}

async function readText({ body, bodyUsed }: Response): Promise<string> {
  if (bodyUsed) throw new TypeError('Body is unusable: Body has already been read');
  const parts: Uint8Array[] = [];
  let size = 0;
  for await (const part of body ?? []) {
    size += part.length;
    if (size > maxAnswerBytes) throw answerTooLarge();
    parts.push(part);
  }
  return new TextDecoder().decode(Buffer.concat(parts));
}
