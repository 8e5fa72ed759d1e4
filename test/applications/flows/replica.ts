/** A node of a store in which only a leader serves. The arguments are the host names of the nodes that lead term 7. */
import { createServer } from 'node:http';
import { hostname } from 'node:os';
import { text } from 'node:stream/consumers';

const isLeader = process.argv.slice(2).includes(hostname());
const values = new Map<string | undefined, string>();

createServer(async (request, response) => {
  const { url, method } = request;
  if (url === '/status') return response.end(JSON.stringify({ isLeader, term: 7 }));
  if (!isLeader) return response.writeHead(421).end();
  if (method === 'PUT') values.set(url, await text(request));
  return response.end(values.get(url) ?? 'null');
}).listen(8080);
