/**
 * `simulate.ts IMAGE FOLDER SEED SUITE TEST...` runs `driver.py` in the simulator, and adds a mark for each gap. It is
 * a process of its own, so that a hang in the kernel can be ended.
 */
import { writeSync } from 'node:fs';
import { errorMessage } from '../../harness/core/util/errors.ts';
import { openImage } from '../../harness/worlds/docker/images/export.ts';
import { hostLayer } from '../../harness/worlds/sim/linux/image/host-layer.ts';
import { imageLayer } from '../../harness/worlds/sim/linux/image/image-layer.ts';
import { linuxProgram } from '../../harness/worlds/sim/linux/program.ts';
import { createKernel } from '../../harness/worlds/sim/programs/kernel.ts';
import { limitsFor } from '../../harness/worlds/sim/programs/limits.ts';
import { dataFolder, driver, environment, mountPoint } from './files.ts';

const [image = '', folder = '', seed, ...words] = process.argv.slice(2);
const { details, exportTo } = await openImage(undefined, { image, ports: [] }, {});
const program = await linuxProgram({
  command: [...driver, ...words],
  environment,
  workingFolder: dataFolder,
  dataFolder,
  uid: 0,
  gid: 0,
  mounts: [
    { at: '/', layer: await imageLayer(details.Id, exportTo), isReadOnly: false },
    { at: mountPoint, layer: await hostLayer(folder), isReadOnly: true },
  ],
});

let hasExited = false;
const observer = {
  printed: (_stream: string, text: string) => print(text),
  lacked: (what: string) => print(`@@ gap ${what}`),
  substituted() {},
  readSpared() {},
  exited() {
    hasExited = true;
  },
};
const kernel = createKernel({ seed: Number(seed) }, 2);
// The first machine of a run has the stubs, so the program must not be it.
kernel.addHost({ id: 'clients', program, observer });
kernel.addHost({ id: 'n1', program, observer, limits: limitsFor(undefined) }).restart();
try {
  await kernel.loop.run(() => hasExited);
} catch (error) {
  print(error instanceof Error && !('hint' in error) ? `${error.stack}` : errorMessage(error));
} finally {
  await kernel.close();
}

/** The simulation does not give a stream the time to write. */
function print(text: string): void {
  for (let rest = Buffer.from(`${text}\n`); rest.length > 0;) {
    try {
      rest = rest.subarray(writeSync(1, rest));
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EAGAIN') throw error;
    }
  }
}
