// Helpers for the scripts. Their output must not depend on timing, ports or the folder.

/** The parts of an error that are the same on each run. */
const shapeOf = (error) => ({
  name: error.name,
  // The wording of Node's own errors changes between versions, so only system errors are compared in full.
  message: error.syscall ? error.message.replace(/:\d+/g, ':PORT') : undefined,
  code: error.code,
  errno: error.errno,
  syscall: error.syscall,
  path: error.path,
  dest: error.dest,
});

/** Runs the cases one after the other, and prints what each returns or throws. */
async function run(cases) {
  for (const [name, action] of Object.entries(cases)) {
    console.log(`${name}: ${JSON.stringify(await attempt(action))}`);
  }
  console.log('done');
}

async function attempt(action) {
  try {
    return await action();
  } catch (error) {
    return shapeOf(error);
  }
}

/** Starts a server on a free loopback port, and closes it after `use`. */
async function serving(server, use) {
  await new Promise((resolve) => server.listen(0, '127.0.0.1', resolve));
  try {
    return await use(server.address().port, server);
  } finally {
    server.closeAllConnections?.();
    await new Promise((resolve) => server.close(resolve));
  }
}

/** Resolves at `close` with the events of a stream, in order. */
const eventsOf = (emitter, names) =>
  new Promise((resolve) => {
    const seen = [];
    for (const name of names) emitter.on(name, (value) => seen.push(value?.code ? `${name} ${value.code}` : name));
    emitter.on('close', (hadError) => resolve([...seen, hadError ? 'close with error' : 'close']));
  });

module.exports = { attempt, eventsOf, run, serving };
