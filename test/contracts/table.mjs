// A table in memory with an index. The operation that BUG names forgets to update the index.
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';

const rows = new Map();
const indexed = new Map();

/** Each changes one of the two maps. */
const changes = {
  write: (map, { key, input }) => map.set(key, input),
  writeMany: (map, { input }) => input.map(({ key, value }) => map.set(key, value)),
  deleteMany: (map, { input }) => input.map((key) => map.delete(key)),
  clear: (map) => map.clear(),
};

function answer(action, call) {
  if (action === 'read') return rows.get(call.key) ?? null;
  if (action === 'find') return [...indexed.keys()].filter((key) => indexed.get(key) === call.input);
  if (action === 'rollBack') {
    if (process.env.BUG === action) changes.writeMany(indexed, call);
    return true;
  }
  changes[action](rows, call);
  if (process.env.BUG !== action) changes[action](indexed, call);
  return true;
}

createServer(async (request, response) => {
  const body = answer(request.url.slice(1), await json(request));
  response.setHeader('content-type', 'application/json').end(JSON.stringify(body));
}).listen(80);
