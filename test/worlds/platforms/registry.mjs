// `node registry.mjs PORT LAYER`: a read-only registry on loopback that serves one layer as `node:<any version>-bookworm-slim`.
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';

const [port, layerFile] = process.argv.slice(2);
const contents = new Map();

const layer = store('layer.v1.tar', readFileSync(layerFile));
const config = store(
  'config.v1+json',
  JSON.stringify({
    os: 'linux',
    architecture: process.arch === 'x64' ? 'amd64' : process.arch,
    config: { Env: ['PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin'], Cmd: ['node'] },
    rootfs: { type: 'layers', diff_ids: [layer.digest] },
    history: [{ comment: 'stand-in' }],
  }),
);
const manifest = store('manifest.v1+json', JSON.stringify({ schemaVersion: 2, config, layers: [layer] }));

createServer(({ url }, response) => {
  const [path] = url.split('?');
  const digest = /\/node\/manifests\/\d+-bookworm-slim$/.test(path) ? manifest.digest : path.split('/').at(-1);
  if (!contents.has(digest)) return response.writeHead(path === '/v2/' ? 200 : 404).end();
  const { mediaType, bytes } = contents.get(digest);
  response.writeHead(200, {
    'content-type': mediaType,
    'content-length': bytes.length,
    'docker-content-digest': digest,
  });
  response.end(bytes);
}).listen(Number(port), '127.0.0.1', () => console.log('listening'));

/** Returns the content's descriptor. */
function store(type, bytes) {
  const mediaType = `application/vnd.oci.image.${type}`;
  const digest = `sha256:${createHash('sha256').update(bytes).digest('hex')}`;
  contents.set(digest, { mediaType, bytes });
  return { mediaType, digest, size: bytes.length };
}
