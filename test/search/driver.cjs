// Does what popular drivers do when they are imported, and on their first use.
const { randomBytes } = require('node:crypto');
const fs = require('node:fs');
const { setTimeout: sleep } = require('node:timers/promises');
const timers = require('node:timers');

const schedule = setImmediate;
const { now } = Date;
const { hrtime } = process;
let lookAtHost;

/** Resolves to a text that has everything that the driver has drawn or measured. */
exports.handshake = async () => {
  lookAtHost ??= Promise.all([
    fs.promises.access('/.absent').catch(({ code }) => code),
    new Promise((resolve) => fs.stat(__filename, (_, stats) => resolve(stats.isFile()))),
  ]);
  const host = await lookAtHost;
  await new Promise((resolve) => schedule(resolve));
  await new Promise((resolve) => timers.setTimeout(resolve, 2));
  await sleep(1);
  return [...host, randomBytes(4).toString('hex'), now(), hrtime(), hrtime.bigint(), process.hrtime.bigint()].join('-');
};
