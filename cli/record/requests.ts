/** Turns a recording into the requests that a person would write down: without static files, redirects, failures and hidden fields. */
import { type Content, contentOf } from './content.ts';
import { type Exchange, type Headers, hasFailed, isRedirect, isStatic, isWrite, withoutQuery } from './exchange.ts';
import { type FilledForm, filledForm, isShownAgain, landingOf } from './forms.ts';

export interface Request {
  readonly exchange: Exchange;
  readonly isWrite: boolean;
  readonly content: Content;
  /** Those that a flow must send itself. */
  readonly headers: Headers;
  readonly form?: FilledForm & { readonly landing: ReturnType<typeof landingOf> };
}

export interface Selection {
  readonly requests: readonly Request[];
  /** The writes that the application refused. */
  readonly refused: readonly Exchange[];
}

export async function selectRequests(recording: readonly Exchange[]): Promise<Selection> {
  const all = recording.filter(
    (one) => !['HEAD', 'OPTIONS'].includes(one.method) && !isStatic(one) && !isLogout(one) && !isHeartbeat(one),
  );
  const requests: Request[] = [];
  const refused: Exchange[] = [];
  for (const [index, exchange] of all.entries()) {
    const content = await contentOf(exchange);
    const request = { exchange, isWrite: isWrite(exchange), content, headers: headersOf(exchange) };
    const fields = content.kind === 'urlencoded' || content.kind === 'multipart' ? content.value : undefined;
    const form = fields && filledForm(fields, exchange.path, all.slice(0, index));
    if (hasFailed(exchange) || (form && isShownAgain(fields, exchange))) {
      if (request.isWrite) refused.push(exchange);
    } else if (isOnTheWay(exchange)) continue;
    else if (form === undefined) requests.push(request);
    else
      requests.push({ ...request, headers: {}, form: { ...form, landing: landingOf(exchange, all.slice(index + 1)) } });
  }
  return { requests, refused };
}

const isLogout = ({ path }: Exchange): boolean => /\b(log|sign)[-_]?(out|off)\b/i.test(withoutQuery(path));

/** A write that a page sends by itself, on a timer or with `sendBeacon`. Only a browser sets `sec-fetch-dest`. */
const isHeartbeat = (exchange: Exchange): boolean =>
  isWrite(exchange) &&
  exchange.headers['sec-fetch-dest'] === 'empty' &&
  (exchange.headers['sec-fetch-mode'] === 'no-cors' ||
    /\/(ping|heartbeat|keep-?alive)(\/|$)/i.test(withoutQuery(exchange.path)));

/** A redirect that only sends the request elsewhere. After a write, 302 and 303 say that it was carried out. */
const isOnTheWay = (exchange: Exchange): boolean =>
  isRedirect(exchange) && !(isWrite(exchange) && [302, 303].includes(exchange.status));

/** A flow's cookie jar repeats the CSRF tokens of Django and Angular by itself. */
const incidentalHeaders = /^x-(forwarded-.*|(request|correlation|trace)-id|client-data|b3-.*|csrftoken|xsrf-token)$/;

function headersOf(exchange: Exchange): Headers {
  function isNeeded([name, value]: readonly [string, string]): boolean {
    if (name === 'accept') return /^application\/[\w.+-]*json$/.test(value);
    if (name === 'content-type') return value.includes('+json') && exchange.body !== '';
    if (/^if-(none-)?match$/.test(name)) return isWrite(exchange);
    return /^(x-|authorization$|prefer$)|(key|token)$/.test(name) && !incidentalHeaders.test(name);
  }
  return Object.fromEntries(Object.entries(exchange.headers).filter(isNeeded));
}
