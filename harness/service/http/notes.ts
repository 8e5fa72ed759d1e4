/** Notes what an operation's responses show and its result does not, such as a 404 that `get` turned into null. */
import type { CompletionNotes } from '../../core/model/types.ts';
import type { HttpHeaders, Reply } from './request.ts';

export interface Exchange {
  readonly url: URL;
  readonly status: number;
}

const maxRoutes = 10;

/** `/orders/17` and `/orders/order-18` are one route, but `/v1/orders` and `/v2/orders` are two. */
const routeOf = ({ url }: Exchange): string =>
  url.pathname.replace(/[^/]+/g, (segment) => (/\d/.test(segment) && !/^v\d$/.test(segment) ? ':id' : segment));

export const setsNewCookie = ({ cookie = '' }: HttpHeaders, { headers }: Reply): boolean =>
  Boolean(headers.get('set-cookie')) &&
  [...headers].some(([name, value]) => name === 'set-cookie' && !`; ${cookie}`.includes(`; ${value.split('=')[0]}=`));

export function notesOf(exchanges: readonly Exchange[]): CompletionNotes {
  const found = exchanges.filter(({ status }) => status !== 404);
  const routes = new Set(found.map(routeOf));
  const notFound = [...new Set(exchanges.map(routeOf))].filter((route) => !routes.has(route)).slice(0, maxRoutes);
  return {
    ...(notFound.length > 0 && { notFound }),
    ...(found.some(({ status }) => status === 202) && { deferred: true }),
    ...(routes.size < found.length && { paged: true }),
  };
}
