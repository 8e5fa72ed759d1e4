// Counters in the store that STORE names. With RACE=1, `add` reads the value and then writes it.
const { STORE, RACE } = process.env;
const password = 'example-password';
// A lost update leaves another secret than a serial run does, so a finding has a row for it.
const secretOf = (n) => `canaryValue${n}`;

function sql(query, place) {
  const ready = query('CREATE TABLE counters (name varchar(40) PRIMARY KEY, n int, salt text)', []);
  const run = (text, ...values) => ready.then(() => query(place(text), values));
  return {
    create: (name) => run('INSERT INTO counters VALUES (?, 1, NULL)', name),
    get: async (name) => (await run('SELECT n FROM counters WHERE name = ?', name))[0]?.n,
    set: (name, n) => run('UPDATE counters SET n = ?, salt = ? WHERE name = ?', n, secretOf(n), name),
    increment: (name) => run('UPDATE counters SET n = n + 2 WHERE name = ?', name),
  };
}

const stores = {
  postgres() {
    const pool = new (require('pg').Pool)({ host: 'db', user: 'postgres', password });
    const numbered = (text) => text.split('?').reduce((all, part, index) => `${all}$${index}${part}`);
    return sql(async (text, values) => (await pool.query(text, values)).rows, numbered);
  },
  mariadb() {
    const pool = require('mysql2/promise').createPool({ host: 'db', user: 'root', password, database: 'app' });
    return sql(async (text, values) => (await pool.query(text, values))[0], String);
  },
  mongodb() {
    const counters = new (require('mongodb').MongoClient)('mongodb://db/app').db().collection('counters');
    return {
      create: (name) => counters.insertOne({ name, n: 1 }),
      get: async (name) => (await counters.findOne({ name }))?.n,
      set: (name, n) => counters.updateOne({ name }, { $set: { n, salt: secretOf(n) } }),
      increment: (name) => counters.updateOne({ name }, { $inc: { n: 2 } }),
    };
  },
  redis() {
    const redis = new (require('ioredis').Redis)({ host: 'db' });
    return {
      create: (name) => redis.set(name, 1),
      get: async (name) => Number(await redis.get(name)) || undefined,
      set: (name, n) => redis.mset(name, n, `${name}.salt`, secretOf(n)),
      increment: (name) => redis.incrby(name, 2),
    };
  },
};
const store = stores[STORE]();

async function route(name, step) {
  if (step === 'create') return void (await store.create(name));
  const n = await store.get(name);
  if (n === undefined) return null;
  if (step === 'add') return void (await (RACE === '1' ? store.set(name, n + 2) : store.increment(name)));
  return { n };
}

require('node:http')
  .createServer(({ url }, response) => {
    route(...url.split('/').slice(1)).then(
      (body) => response.writeHead(body === null ? 404 : 200).end(JSON.stringify(body)),
      () => response.writeHead(500).end(),
    );
  })
  .listen(8080);
