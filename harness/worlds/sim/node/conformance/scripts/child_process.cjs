// In the simulator, every other program is missing.
const childProcess = require('node:child_process');
const { promisify } = require('node:util');
const { run } = require('./cases.cjs');

const name = 'no-such-program';
const factsOf = ({ code, status, syscall, stderr }) => [code ?? status, syscall, /not found/.test(stderr)];

function thrownBy(action) {
  try {
    return action();
  } catch (error) {
    return factsOf(error);
  }
}

run({
  spawn: () =>
    new Promise((resolve) => {
      const events = [];
      childProcess
        .spawn(name)
        .on('exit', () => events.push('exit'))
        .on('error', (error) => events.push(error.message))
        .on('close', (code) => resolve([...events, code]));
    }),
  exec: () => promisify(childProcess.exec)(`${name} -v`).catch(factsOf),
  execFile: () => new Promise((resolve) => childProcess.execFile(name, ['-v'], (error) => resolve(factsOf(error)))),
  execSync: () => thrownBy(() => childProcess.execSync(name, { stdio: 'pipe' })),
  execFileSync: () => thrownBy(() => childProcess.execFileSync(name)),
  spawnSync: () => [childProcess.spawnSync(name).error.code, childProcess.spawnSync(name, { shell: true }).status],
});
