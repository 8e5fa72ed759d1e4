import type { Duplex } from 'node:stream';
import type Docker from 'dockerode';

/**
 * Attaches to a container's standard input, and perhaps to its output. `container.attach` also sends its options as a body, which Podman
 * and some socket proxies pass on to the input.
 */
export function attachInput(
  { id, modem }: Docker.Container,
  { readsOutput }: { readsOutput: boolean },
): Promise<Duplex> {
  const request = {
    method: 'POST',
    path: `/containers/${id}/attach?`,
    options: { stream: true, stdin: true, stdout: readsOutput, stderr: readsOutput },
    file: Buffer.alloc(0),
    hijack: true,
    isStream: true,
    statusCodes: {},
  };
  return new Promise((resolve, reject) =>
    modem.dial(request, (error: unknown, stream: unknown) => (error ? reject(error) : resolve(stream as Duplex))),
  );
}
