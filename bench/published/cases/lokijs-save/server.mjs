import { existsSync } from 'node:fs';
import { promisify } from 'node:util';
import Loki from 'lokijs';
import { data, serveRows } from './store.mjs';

const db = new Loki(`${data}/rows.json`, { env: 'NODEJS' });
if (existsSync(db.filename)) await promisify(db.loadDatabase).call(db, {});
const rows = db.getCollection('rows') ?? db.addCollection('rows');
const save = promisify(db.saveDatabase).bind(db);

serveRows({
  get: (key) => rows.findOne({ key })?.value,
  put(key, value) {
    rows.removeWhere({ key });
    rows.insert({ key, value });
    return save();
  },
  remove(key) {
    rows.removeWhere({ key });
    return save();
  },
});
