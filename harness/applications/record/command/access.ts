/** How a user's command reaches the run's stack: through the published ports, `BASE_URL`, Docker and Compose. */
import type { DockerCall, Redirection } from '#harness/core/model/stack/docker-calls';
import type { Connection } from '#harness/core/model/target';
import { HarnessError } from '#harness/core/util/errors';
import type { Endpoint } from '../capture/exchange.ts';
import { type Ports, routeTo } from '../capture/ports.ts';
import type { RecordingProxy } from '../capture/proxy.ts';
import type { Route } from '../capture/sockets.ts';
import { installShims } from './docker-shims.ts';

export interface Access {
  readonly variables: Readonly<Record<string, string>>;
  /** Whether a connection to the application began with a TLS handshake. */
  usedTls(): boolean;
  /** Such as `docker compose down`. */
  readonly skipped: ReadonlySet<string>;
  /** Names the likely cause. @param sender such as "the suite" */
  nothingRecorded(sender: string, portHint: string): HarnessError;
  close(): Promise<void>;
}

const whyNoRequest =
  'Tests send none if they call the application in their own process, start it on the host, or run inside its container.';
const httpsHint =
  'Serve plain HTTP for the test, such as with a second file for `--compose`, and send the requests to BASE_URL.';

/** @param unrecorded called for each connection that does not speak HTTP/1 */
export async function openAccess(
  ports: Ports,
  proxy: RecordingProxy,
  connection: Connection,
  unrecorded?: (to: Endpoint) => void,
): Promise<Access> {
  const application = ports.application.service;
  const skipped = new Set<string>();
  let usedTls = false;
  const routeOf = (to: Endpoint): Route => ({
    ...routeTo(to, ports, connection),
    unrecorded(isTls) {
      if (isTls && to.service === application) usedTls = true;
      unrecorded?.(to);
    },
  });
  ports.serve((client, to) => proxy.accept(client, routeOf(to)));
  let origin = ports.url;
  if (origin === undefined) origin = await proxy.listen(routeOf(ports.application));
  const BASE_URL = withPathOf(process.env.BASE_URL, origin);

  const shims = await installShims(redirect);
  const docker = connection.stack?.redirectDocker?.({
    application,
    scratch: shims.folder,
    recordingPort: async (service, port) => Number(new URL(await proxy.listen(routeOf({ service, port }))).port),
  });
  async function redirect(call: DockerCall): Promise<Redirection> {
    if (docker === undefined) return { kind: 'run', words: call.words };
    // A Compose file may pass BASE_URL to a container, in which an address on the host means nothing.
    const original = call.variables.BASE_URL === BASE_URL && { BASE_URL: process.env.BASE_URL };
    const redirection = await docker.redirect({ ...call, variables: { ...call.variables, ...original } });
    if (redirection.kind === 'skip') skipped.add(redirection.command);
    return redirection;
  }

  return {
    variables: { BASE_URL, ...shims.variables },
    usedTls: () => usedTls,
    skipped,
    nothingRecorded(sender, portHint) {
      if (usedTls) return badInput(`The requests of ${sender} use HTTPS, which pitchpole cannot record.`, httpsHint);
      if (proxy.failure() !== undefined) {
        const message = `The application answered no request (${proxy.failure()}). Its port may be another one, or may expect HTTPS.`;
        return badInput(message, `${portHint} ${httpsHint}`);
      }
      return badInput(
        `No request of ${sender} has arrived at \`${application}\`. ${whyNoRequest}`,
        `Let them send plain HTTP to ${ports.url ?? 'the address in the variable BASE_URL'}, or start them with \`docker compose run\`.`,
      );
    },
    async close() {
      ports.serve(undefined);
      await shims.close();
      await docker?.close();
    },
  };
}

/** Keeps all that follows the host of the user's address, such as `/api/v1`. */
function withPathOf(given: string | undefined, origin: string): string {
  const [, path = ''] = /^https?:\/\/[^/?#]*(.*)/i.exec(given ?? '') ?? [];
  return origin + path;
}

const badInput = (message: string, hint: string): HarnessError =>
  new HarnessError({ code: 'bad-input', message, hint });
