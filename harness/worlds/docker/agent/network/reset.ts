/**
 * Resets a node's established TCP connections in the kernel, including idle ones. Listening sockets stay open.
 *
 * As verification, a test connection over the node's loopback interface must be reset too.
 */
import { execa } from 'execa';
import { perlProgram } from '../perl.ts';

/**
 * Returns the number of connections that were reset, and whether the test connection was.
 * @param addresses only reset the connections to these. Default: all.
 */
export async function breakConnections(
  namespace: readonly string[],
  addresses?: readonly string[],
): Promise<{ broken: number; proven: boolean }> {
  const [program = 'nsenter', ...args] = namespace;
  const { stdout } = await execa(program, [
    ...args,
    'perl',
    ...perlProgram('reset'),
    ...(addresses === undefined ? [] : ['only', ...addresses]),
  ]);
  const [broken = 0, proven = 0] = stdout.split(' ').map(Number);
  return { broken, proven: proven === 1 };
}
