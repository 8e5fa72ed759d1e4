/** Reads the requests of a HAR file. None of its hosts is contacted. */
import { statSync } from 'node:fs';
import { resolve } from 'node:path';
import { z } from 'zod';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { groupsOf } from '../../harness/core/util/groups.ts';
import { visible } from '../../reports/text.ts';
import { readBytes } from '../files.ts';
import { type Exchange, type Headers, isWrite, lineOf } from './exchange.ts';

const maxMegabytes = 200;

const pairs = z.array(z.object({ name: z.string(), value: z.string().optional() })).default([]);
const entry = z.object({
  request: z.object({
    method: z.string(),
    url: z.string(),
    headers: pairs,
    postData: z.object({ mimeType: z.string().optional(), text: z.string().optional(), params: pairs }).nullish(),
  }),
  response: z.object({
    status: z.number(),
    headers: pairs,
    content: z
      .object({ mimeType: z.string().optional(), text: z.string().optional(), encoding: z.string().optional() })
      .default({}),
  }),
});
type Entry = z.infer<typeof entry>;
const har = z.object({ log: z.object({ entries: z.array(entry) }) });

export interface Har {
  readonly exchanges: readonly Exchange[];
  /** What was left out or is missing, in sentences. */
  readonly warnings: readonly string[];
}

/** Takes the requests to the host that got the most writes. A host on this machine comes first. @throws HarnessError */
export function readHar(folder: string, file: string): Har {
  const all = entriesIn(folder, file).flatMap((one) => {
    const url = URL.parse(one.request.url);
    return url?.protocol.startsWith('http') ? { host: url.host, exchange: exchangeOf(one, url) } : [];
  });
  const hosts = groupsOf(all, ({ host }) => host).map((same) => {
    const [{ host }] = same;
    const exchanges = same.map(({ exchange }) => exchange);
    const writes = exchanges.filter(isWrite).length;
    return { host, exchanges, writes, isLocal: writes > 0 && /^(localhost|127\.[\d.]+|\[::1\])(:|$)/.test(host) };
  });
  const [own, ...others] = hosts.sort((a, b) => Number(b.isLocal) - Number(a.isLocal) || b.writes - a.writes);
  if (own === undefined) throw invalid(file, 'has no requests');
  const warnings = own.exchanges
    .filter(lacksBody)
    .map((one) => `The HAR file lacks the body of ${lineOf(one)}. Add it to the step, or record without --har.`);
  if (others.length > 0)
    warnings.push(`Left out the requests to ${visible(others.map(({ host }) => host).join(', '))}.`);
  return { exchanges: own.exchanges, warnings };
}

/** Chromium does not store a body that has a file in it. */
const lacksBody = ({ body, headers }: Exchange): boolean => body === '' && Number(headers['content-length']) > 0;

function exchangeOf({ request, response }: Entry, { pathname, search }: URL): Exchange {
  const { mimeType, text, params = [] } = request.postData ?? {};
  const { content } = response;
  // Some tools store a form only as its fields.
  const fields = text ? '' : String(new URLSearchParams(params.map(({ name, value = '' }) => [name, value])));
  return {
    method: request.method.toUpperCase(),
    path: pathname + search,
    headers: {
      ...headersOf(request.headers, mimeType),
      ...(fields !== '' && { 'content-type': 'application/x-www-form-urlencoded' }),
    },
    body: text || fields,
    // For a 304, the browser stores the content from its cache.
    status: response.status === 304 ? 200 : Math.max(0, response.status),
    responseHeaders: headersOf(response.headers, content.mimeType),
    response: Buffer.from(content.text ?? '', content.encoding === 'base64' ? 'base64' : 'utf8').toString(),
  };
}

function headersOf(all: z.infer<typeof pairs>, type: string | undefined): Headers {
  const groups = groupsOf(all, ({ name }) => name.toLowerCase());
  const joined = groups.map((same) => [same[0].name.toLowerCase(), same.map(({ value }) => value).join(', ')]);
  return { ...(type && { 'content-type': type }), ...Object.fromEntries(joined) };
}

const invalid = (file: string, problem: string, hint = 'Save it again from the network panel of your browser.') =>
  new HarnessError({ code: 'bad-input', message: `The HAR file \`${file}\` ${problem}.`, hint });

function entriesIn(folder: string, file: string): readonly Entry[] {
  const text = textOf(folder, file).trim();
  if (text === '') throw invalid(file, 'is empty');
  if (text.startsWith('PK')) throw invalid(file, 'is a zip archive', 'Record to a file whose name ends with .har.');
  let json: unknown;
  try {
    json = JSON.parse(text);
  } catch {
    throw invalid(file, text.startsWith('{') ? 'is truncated or damaged' : 'is not JSON');
  }
  const { data, error } = har.safeParse(json);
  if (data === undefined) throw invalid(file, `has no valid \`${error.issues[0]?.path.join('.') || 'log'}\``);
  return data.log.entries;
}

function textOf(folder: string, file: string): string {
  const size = statSync(resolve(folder, file), { throwIfNoEntry: false })?.size ?? 0;
  if (size > maxMegabytes * 1e6)
    throw invalid(file, `is larger than ${maxMegabytes} MB`, 'Record only the one task that you want to test.');
  const bytes = readBytes(folder, file, 'Give the path of a HAR file.');
  // Windows tools write UTF-16, with a byte order mark.
  return new TextDecoder(bytes[0] === 0xff ? 'utf-16le' : 'utf-8').decode(bytes);
}
