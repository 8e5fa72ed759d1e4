/** The certificates with which a client may show itself. */
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import type { ConnectionOptions } from 'node:tls';
import type { Examiner, TextFile } from '../core/model/stack/examination.ts';
import type { NodeId } from '../core/model/types.ts';
import type { Access, Identity } from './found.ts';

const clientAuthentication = '1.3.6.1.5.5.7.3.2';

/** The pairs of a certificate and its key among the files. Those made for clients come first, and authorities last. */
export function identitiesAmong(files: readonly TextFile[], node?: NodeId): Identity[] {
  const keys = files.flatMap(({ path, text }) => unlessInvalid(() => ({ path, key: createPrivateKey(text) })));
  const pairs = certificatesAmong(files).flatMap(({ path, certificate }) => {
    const own = keys.find(({ key }) => certificate.checkPrivateKey(key));
    return own === undefined ? [] : { rank: rankOf(certificate), certificate: path, key: own.path };
  });
  return pairs
    .sort((a, b) => a.rank - b.rank)
    .map(({ certificate, key }) => ({ ...(node !== undefined && { node }), certificate, key }));
}

export const certificatesAmong = (files: readonly TextFile[]): { path: string; certificate: X509Certificate }[] =>
  files.flatMap(({ path, text }) => unlessInvalid(() => ({ path, certificate: new X509Certificate(text) })));

function rankOf({ ca, keyUsage, subjectAltName }: X509Certificate): number {
  if (ca) return 3;
  if (keyUsage !== undefined && !keyUsage.includes(clientAuthentication)) return 2;
  return subjectAltName === undefined ? 0 : 1;
}

/** Most files are neither. */
function unlessInvalid<Parsed>(parse: () => Parsed): Parsed[] {
  try {
    return [parse()];
  } catch {
    return [];
  }
}

/**
 * The server's own certificate is not checked. The connection leads to a container of this run, through a loopback port whose name no
 * certificate has.
 */
export async function tlsOptionsOf(
  { tls }: Pick<Access, 'tls'>,
  examiner: Examiner,
): Promise<ConnectionOptions | undefined> {
  if (tls === undefined) return undefined;
  if (tls.identity === undefined) return { rejectUnauthorized: false };
  const { node, certificate, key } = tls.identity;
  const read = async (path: string): Promise<string | undefined> =>
    node === undefined ? readFileSync(path, 'utf8') : (await examiner.readFiles(node, path))[0]?.text;
  return { rejectUnauthorized: false, cert: await read(certificate), key: await read(key) };
}
