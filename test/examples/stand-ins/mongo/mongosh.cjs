#!/usr/bin/env node
// The part of MongoDB's shell that Compose files use. As there, each call waits for its answer.
const { execFileSync } = require('node:child_process');
const { readFileSync } = require('node:fs');
const { parseArgs } = require('node:util');
const { runInNewContext } = require('node:vm');

const text = { type: 'string' };
const options = {
  host: text,
  port: text,
  eval: text,
  username: { ...text, short: 'u' },
  password: { ...text, short: 'p' },
  authenticationDatabase: text,
  quiet: { type: 'boolean' },
  request: text,
};
const { values, positionals } = parseArgs({ options, allowPositionals: true });
const [place = 'test'] = positionals;

async function answer([database, command]) {
  const { MongoClient } = require('mongodb');
  const { host = 'localhost', port, username, password } = values;
  const address = place.includes('/') ? place.replace('mongodb://', '') : `${host}${port ? `:${port}` : ''}`;
  const auth = username && { auth: { username, password }, authSource: 'admin' };
  const client = new MongoClient(`mongodb://${address}`, {
    directConnection: true,
    serverSelectionTimeoutMS: 2000,
    ...auth,
  });
  const result = await client
    .db(database)
    .command(command)
    .finally(() => client.close());
  console.log(JSON.stringify(result));
}

function send(database, command) {
  const request = ['--request', JSON.stringify([database, command])];
  return JSON.parse(execFileSync(process.execPath, [...process.argv.slice(1), ...request], { stdio: 'pipe' }));
}

const commandOf = (given) => (typeof given === 'string' ? { [given]: 1 } : given);
const admin = (given) => send('admin', commandOf(given));
const databaseNamed = (name) => ({
  adminCommand: admin,
  runCommand: (given) => send(name, commandOf(given)),
  hello: () => admin('hello'),
  isMaster: () => admin('isMaster'),
  createUser: ({ user, ...rest }) => send(name, { createUser: user, ...rest }),
  getSiblingDB: databaseNamed,
});

if (values.request === undefined) {
  const shell = {
    db: databaseNamed(place.split('/').at(-1)),
    rs: {
      initiate: (config = {}) => admin({ replSetInitiate: config }),
      status: () => admin('replSetGetStatus'),
      conf: () => admin('replSetGetConfig').config,
    },
    sleep: (ms) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms),
    print: console.log,
    quit: process.exit,
    process,
  };
  console.log(runInNewContext(values.eval ?? readFileSync(0, 'utf8'), shell));
} else void answer(JSON.parse(values.request));
