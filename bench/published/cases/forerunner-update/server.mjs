import { rows } from './rows.mjs';
import { serve } from './serve.mjs';

const rowOf = (key) => rows.find({ _id: key })[0];

serve(({ method, path: [, key], query, body }) => {
  if (method === 'GET')
    return [200, key ? (rowOf(key)?.price ?? null) : rows.find({ price: Number(query.price) }).map(({ _id }) => _id)];
  if (method === 'DELETE') rows.remove({ _id: key });
  else rowOf(key) ? rows.updateById(key, body) : rows.insert({ _id: key, ...body });
  return [200];
});
