/** What the configs of the servers share. `bench/servers.ts` builds the image, installs the drivers, and names both in variables. */
import { createHash, createHmac } from 'node:crypto';
import { createRequire } from 'node:module';
import { type Config, defineConfig, type SystemContainer, type Target } from 'pitchpole';

export const only = (target: Target): Config => defineConfig({ targets: [target], builtIn: false, world: 'docker' });

/** A node that runs the `start.sh` beside `config`. That folder is at `/etc/server`. */
export const started =
  (config: string, ...ports: number[]) =>
  (node: string): SystemContainer => ({
    image: process.env.IMAGE ?? '',
    mounts: [{ from: new URL('.', config), to: '/etc/server' }],
    entrypoint: ['bash', '-e', '/etc/server/start.sh'],
    environment: {
      NODE: node,
      HOME: '/data',
      PATH: '/opt/server/conda/bin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin',
    },
    ports,
    dataFolder: '/data',
    memory: 1500 * 2 ** 20,
  });

/** The same, but the others start when `n1` is ready. */
export const foundedByFirst =
  (config: string, ...ports: number[]) =>
  (node: string): SystemContainer => ({ ...started(config, ...ports)(node), after: node === 'n1' ? [] : ['n1'] });

export const driver = <Module>(name: string): Module => createRequire(`${process.env.DRIVERS}/`)(name);

/** Resolves to the JSON of the answer, whatever its status, or to an empty object. */
export async function ask<Answer>(url: string, method = 'GET', body?: object, headers = {}): Promise<Answer> {
  const sent = body === undefined ? {} : { body: JSON.stringify(body) };
  const response = await fetch(`http://${url}`, {
    method,
    headers: { 'content-type': 'application/json', ...headers },
    ...sent,
  });
  return (await response.json().catch(() => ({}))) as Answer;
}

export interface S3Key {
  readonly id: string;
  readonly secret: string;
}

const sha256 = (text: string): string => createHash('sha256').update(text).digest('hex');

/** Sends a request with AWS Signature Version 4. `query` must be in its canonical form. */
export function s3Request(
  key: S3Key,
  method: string,
  host: string,
  path: string,
  query = '',
  body = '',
): Promise<Response> {
  const time = new Date().toISOString().replace(/[-:]|\.\d+/g, '');
  const scope = [time.slice(0, 8), 'us-east-1', 's3', 'aws4_request'];
  const headers = { 'x-amz-content-sha256': sha256(body), 'x-amz-date': time };
  const signed = Object.entries({ host, ...headers });
  const names = signed.map(([name]) => name).join(';');
  const request = [method, path, query, ...signed.map((pair) => pair.join(':')), '', names, sha256(body)].join('\n');
  const text = ['AWS4-HMAC-SHA256', time, scope.join('/'), sha256(request)].join('\n');
  let signature = Buffer.from(`AWS4${key.secret}`);
  for (const part of [...scope, text]) signature = createHmac('sha256', signature).update(part).digest();
  const credential = `Credential=${key.id}/${scope.join('/')}`;
  const authorization = `AWS4-HMAC-SHA256 ${credential}, SignedHeaders=${names}, Signature=${signature.toString('hex')}`;
  return fetch(`http://${host}${path}?${query}`, {
    method,
    headers: { ...headers, authorization },
    ...(body && { body }),
  });
}

/** Throws unless the request has succeeded or has one of the `accepted` statuses. */
export async function textOf(request: Promise<Response>, ...accepted: number[]): Promise<string | undefined> {
  const response = await request;
  const text = await response.text();
  if (response.ok) return text;
  if (accepted.includes(response.status)) return undefined;
  throw new Error(`HTTP ${response.status}: ${text.slice(0, 200)}`);
}
