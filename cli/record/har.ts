/** Reads the requests of a HAR file. None of its hosts is contacted. */
import { readFileSync, statSync } from 'node:fs';
import { z } from 'zod';
import { errorMessage, HarnessError } from '../../harness/core/util/errors.ts';
import { groupsOf } from '../../harness/core/util/groups.ts';
import { type Exchange, type Headers, isWrite } from './exchange.ts';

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
const har = z.object({ log: z.object({ entries: z.array(entry) }) });

export interface Har {
  readonly exchanges: readonly Exchange[];
  /** The hosts whose requests were left out. */
  readonly others: readonly string[];
}

/** Takes the requests to the host that got the most writes, and prefers one on this machine. @throws HarnessError */
export function readHar(file: string): Har {
  const all = entriesIn(file).flatMap(({ request, response }) => {
    const url = URL.parse(request.url);
    if (url === null || !url.protocol.startsWith('http')) return [];
    const { mimeType, text, params = [] } = request.postData ?? {};
    const { content } = response;
    const fields = new URLSearchParams(params.map(({ name, value = '' }): [string, string] => [name, value]));
    const exchange: Exchange = {
      method: request.method.toUpperCase(),
      path: url.pathname + url.search,
      headers: {
        ...headersOf(request.headers, mimeType),
        ...(!text && params.length > 0 && { 'content-type': 'application/x-www-form-urlencoded' }),
      },
      body: text || String(fields),
      status: Math.max(0, response.status),
      responseHeaders: headersOf(response.headers, content.mimeType),
      response: Buffer.from(content.text ?? '', content.encoding === 'base64' ? 'base64' : 'utf8').toString(),
    };
    return { host: url.host, exchange };
  });
  const scoreOf = (same: typeof all): number =>
    same.filter(({ exchange }) => isWrite(exchange)).length *
    (/^(localhost|127\.|\[::1\])/.test(same[0]?.host ?? '') ? 1000 : 1);
  const [own = [], ...others] = groupsOf(all, ({ host }) => host).toSorted((a, b) => scoreOf(b) - scoreOf(a));
  return { exchanges: own.map(({ exchange }) => exchange), others: others.map(([{ host }]) => host) };
}

const headersOf = (all: z.infer<typeof pairs>, type: string | undefined): Headers => ({
  ...(type && { 'content-type': type }),
  ...Object.fromEntries(all.map(({ name, value = '' }) => [name.toLowerCase(), value])),
});

function entriesIn(file: string): readonly z.infer<typeof entry>[] {
  const refuse = (problem: string, hint = 'Save it again from the network panel of your browser.'): never => {
    throw new HarnessError({ code: 'bad-input', message: `The HAR file \`${file}\` ${problem}.`, hint });
  };
  const stats = statSync(file, { throwIfNoEntry: false });
  if (!stats?.isFile()) return refuse('does not exist', 'Correct the path.');
  if (stats.size > maxMegabytes * 1e6)
    refuse(`has more than ${maxMegabytes} MB`, 'Record only the one task that you want to test.');
  const bytes = readFileSync(file);
  const text = new TextDecoder(bytes[0] === 0xff ? 'utf-16le' : bytes[0] === 0xfe ? 'utf-16be' : 'utf-8').decode(bytes);
  if (text.trim() === '') refuse('is empty');
  let json: unknown;
  try {
    json = JSON.parse(text);
  } catch (error) {
    refuse(
      /end of JSON|Unterminated/.test(errorMessage(error)) || !text.trimEnd().endsWith('}')
        ? 'is truncated, or is not JSON'
        : 'is not JSON',
    );
  }
  const { data, error } = har.safeParse(json);
  return data?.log.entries ?? refuse(`has no valid \`${error?.issues[0]?.path.join('.') || 'log'}\``);
}
