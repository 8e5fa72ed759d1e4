/** Opens a HAR file. Tools differ in what they leave out or set to null, so only a request's method and URL are required. */

import { readFileSync, realpathSync, statSync } from 'node:fs';
import { dirname, join, resolve, sep } from 'node:path';
import { legacyHookDecode } from '@exodus/bytes/encoding-lite.js';
import { type UnzipFileInfo, unzipSync } from 'fflate';
import { z } from 'zod';
import { HarnessError } from '#harness/core/util/errors';

const maxBytes = 200e6;

const text = z.union([z.string(), z.number().transform(String)]).catch('');
const count = z.coerce.number().catch(0);
const fields = <Shape extends z.ZodRawShape>(shape: Shape) =>
  z.preprocess((given) => ({ ...Object(given) }), z.object(shape));
const pairs = z.array(fields({ name: text, value: text, fileName: text, contentType: text })).catch([]);
const content = fields({ mimeType: text, text, encoding: text, _file: text, size: count, params: pairs });
const message = { headers: pairs, cookies: pairs, bodySize: count };
const entry = z.object({
  startedDateTime: text,
  request: z.object({ ...message, method: z.string(), url: z.string(), queryString: pairs, postData: content }),
  response: fields({ ...message, status: count, redirectURL: text, content }),
});
const har = z.object({ log: z.object({ entries: z.array(entry) }) });

export type Entry = z.infer<typeof entry>;
export type Pairs = z.infer<typeof pairs>;

export interface HarFile {
  /** In the order in which they were sent. */
  readonly entries: readonly Entry[];
  /** Empty if the file lacks the body. */
  bytesOf(body: z.infer<typeof content>): Buffer;
}

interface Source {
  readonly bytes: Buffer;
  /** A body in a file of its own. Undefined, or an error, if it cannot be read. */
  attachment(name: string): Buffer | undefined;
}

export const invalid = (
  file: string,
  problem: string,
  hint = 'Save it again from the network panel of your browser.',
) => new HarnessError({ code: 'bad-input', message: `The HAR file \`${file}\` ${problem}.`, hint });

/** @throws HarnessError */
export function openHar(folder: string, file: string): HarFile {
  const plain = onDisk(resolve(folder, file), file);
  const { bytes, attachment } = plain.bytes.toString('latin1', 0, 2) === 'PK' ? inZip(plain.bytes, file) : plain;
  return {
    entries: inOrder(entriesIn(bytes, file)),
    bytesOf(body) {
      if (body.text !== '' || body._file === '')
        return Buffer.from(body.text, body.encoding === 'base64' ? 'base64' : 'utf8');
      try {
        return attachment(body._file) ?? Buffer.of();
      } catch {
        return Buffer.of();
      }
    },
  };
}

function onDisk(path: string, file: string): Source {
  // A file from someone else must not make a flow send this machine's files.
  const attachment: Source['attachment'] = (name) => {
    const folder = realpathSync(dirname(path));
    const real = realpathSync(resolve(folder, name));
    const stats = statSync(real);
    return real.startsWith(join(folder, sep)) && stats.isFile() && stats.size <= maxBytes
      ? readFileSync(real)
      : undefined;
  };
  try {
    if (statSync(path).size <= maxBytes) return { bytes: readFileSync(path), attachment };
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    const reason = code === 'ENOENT' ? 'it does not exist' : code === 'EISDIR' ? 'it is a folder' : code;
    throw invalid(file, `cannot be read: ${reason}`, 'Give the path of a HAR file.');
  }
  throw invalid(file, `is larger than ${maxBytes / 1e6} MB`, 'Record only the tasks that you want to test.');
}

function inZip(zip: Buffer, file: string): Source {
  const unpack = (isWanted: (name: string) => boolean): Buffer | undefined => {
    let isFound = false;
    const filter = ({ name, originalSize }: UnzipFileInfo): boolean => {
      if (isFound || !isWanted(name)) return false;
      if (originalSize > maxBytes) throw new RangeError(`${name} is too large`);
      isFound = true;
      return true;
    };
    const [bytes] = Object.values(unzipSync(zip, { filter }));
    return bytes && Buffer.from(bytes);
  };
  try {
    const bytes = unpack((name) => name.endsWith('.har'));
    if (bytes !== undefined) return { bytes, attachment: (wanted) => unpack((name) => name === wanted) };
  } catch {
    throw invalid(file, 'is a damaged zip archive', 'Record it again.');
  }
  throw invalid(file, 'is a zip archive without a .har file', 'Record to a file whose name ends with .har.');
}

function entriesIn(bytes: Buffer, file: string): readonly Entry[] {
  const source = legacyHookDecode(bytes).trim();
  if (source === '') throw invalid(file, 'is empty');
  let json: unknown;
  try {
    json = JSON.parse(source);
  } catch {
    throw invalid(file, source.startsWith('{') ? 'is truncated or damaged' : 'is not JSON');
  }
  const { data, error } = har.safeParse(json);
  if (data === undefined) throw invalid(file, `has no valid \`${error.issues[0]?.path.join('.') || 'log'}\``);
  return data.log.entries;
}

/** An entry without a time stays beside its neighbour. */
function inOrder(entries: readonly Entry[]): readonly Entry[] {
  let time = 0;
  const timed = entries.map((one) => {
    time = Date.parse(one.startedDateTime) || time;
    return { one, time };
  });
  // This decides between entries of the same millisecond.
  const isNewestFirst =
    time !== timed[0]?.time && timed.every((next, index) => next.time <= (timed[index - 1] ?? next).time);
  return (isNewestFirst ? timed.reverse() : timed).sort((a, b) => a.time - b.time).map(({ one }) => one);
}
