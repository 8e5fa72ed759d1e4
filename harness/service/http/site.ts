/** Maps the address under which an application knows itself into the run. No connection is ever made to that address. */

import { serviceOf } from '../../core/faults/topology.ts';
import { closedAddress } from '../../core/model/stack/closed-address.ts';
import type { Connection } from '../../core/model/target.ts';
import type { NodeId } from '../../core/model/types.ts';
import { mistake, preview } from '../mistakes.ts';

/** Where a request goes. The host of the URL is an address of the run. */
export interface Place {
  readonly to: string;
  readonly url: URL;
}

export interface Site {
  /** @throws TypeError if the path would lead out of the run */
  placeOf(path: string, to: string, port: number | undefined): Place;
  /** Undefined unless the link has the public address. */
  placeOfLink(link: URL): Place | undefined;
  /** Undefined for another service or port than that of the client's node. */
  publicUrlAt(place: Place): URL | undefined;
}

/** @throws HarnessError unless it is an origin */
export function parsePublicUrl(text: string): URL {
  const url = URL.parse(text);
  if (url !== null && /^https?:$/.test(url.protocol) && url.href === `${url.origin}/`) return url;
  throw mistake(
    `\`publicUrl\` is ${preview(text)}.`,
    "Give an address without a path, such as 'http://localhost:8080'.",
  );
}

export function siteOf(connection: Connection, node: NodeId, publicUrl: URL | undefined): Site {
  // An error then says that the node is down.
  const addressOf: Connection['address'] = (to, port) =>
    connection.stack?.isDown?.(to) ? closedAddress : connection.address(to, port);
  const at = (to: string, path: string, port?: number): Place => ({
    to,
    url: new URL(`http://${addressOf(to, port)}${path}`),
  });
  const placeOfLink: Site['placeOfLink'] = ({ host, pathname, search }) =>
    host === publicUrl?.host ? at(node, pathname + search) : undefined;
  return {
    placeOfLink,
    placeOf(path, to, port) {
      if (/^([/?#]|$)/.test(path)) return at(to, path, port);
      const link = /^https?:/i.test(path) ? URL.parse(path) : null;
      if (link === null) throw new TypeError(`the path ${preview(path)} does not start with a slash`);
      // Without a public address, an application makes its links from the `Host` header.
      const own = at(to, link.pathname + link.search, port);
      const place = link.origin === own.url.origin ? own : placeOfLink(link);
      if (place !== undefined) return place;
      throw new TypeError(`${link.origin} is outside the run: give a path, or name that address in \`http.publicUrl\``);
    },
    publicUrlAt: ({ to, url }) =>
      publicUrl && serviceOf(to) === serviceOf(node) && url.host === at(to, '').url.host ? publicUrl : undefined,
  };
}
