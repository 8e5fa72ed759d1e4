import Loki from 'lokijs';
import { serve } from './serve.mjs';

const rows = new Loki('db').addCollection('rows', { indices: ['price'] });
const rowOf = (key) => rows.findOne({ key });
const keysOf = (price) => rows.find({ price }).map(({ key }) => key);

function writeMany(changes) {
  const updates = changes.filter(({ key }) => rowOf(key));
  const inserts = changes.filter(({ key }) => !rowOf(key));
  if (inserts.length > 0) rows.insert(inserts);
  if (updates.length > 0) rows.update(updates.map((row) => Object.assign(rowOf(row.key), row)));
}

serve(({ method, path: [, key], query, body }) => {
  if (method === 'GET' && key) return [200, rowOf(key)?.price ?? null];
  if (method === 'GET')
    return [200, keysOf(query.price ? Number(query.price) : { $between: [Number(query.from), Number(query.to)] })];
  if (method === 'DELETE') rowOf(key) && rows.remove(rowOf(key));
  else if (key) rowOf(key) ? rows.update(Object.assign(rowOf(key), body)) : rows.insert({ key, ...body });
  else writeMany(body);
  return [200];
});
