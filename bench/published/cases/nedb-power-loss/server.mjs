import { promisify } from 'node:util';
import Datastore from 'nedb';
import { serve } from './serve.mjs';

const db = new Datastore({ filename: '/data/bank.db' });
const call = (method, ...args) => promisify(db[method]).call(db, ...args);
await call('loadDatabase');

serve(async ({ path: [route], body }) => {
  if (route === 'transfers') {
    const change = { $inc: { [body.from]: -body.amount, [body.to]: body.amount } };
    return [200, await call('update', { _id: 'bank' }, change, { upsert: true })];
  }
  // Commands run in order, so the read also waits for the compaction.
  if (route === 'compact') db.persistence.compactDatafile();
  const { _id, ...balances } = (await call('findOne', { _id: 'bank' })) ?? {};
  return [200, balances];
});
