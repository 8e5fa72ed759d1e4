/** Expands the one-line forms of commands, ports, volumes and hosts. */
import { isIP } from 'node:net';
import type { Mapping } from '../request.ts';
import { asMapping, asString, expected } from './fields.ts';
import { refuse } from './problems.ts';

const QUOTED = /(\\.)|'([^']*)'|"((?:[^"\\]|\\.)*)"/gs;
/** `$(...)` and backticks are kept as they are, in one word. Compose rejects `$(` after a literal backslash. */
const SUBSTITUTION = /(?<!\\["']*)\$\([^()"'\\]*\)|`[^`"'\\]*`/;
const PLAIN = /[^ \t\r\n\\'"`();&|<>]/;
const WORD = new RegExp(`(?:${QUOTED.source}|${SUBSTITUTION.source}|${PLAIN.source})+`, 'gs');

const expandEscapes = (text: string): string =>
  text.replace(/\\(.)/gs, (_, code: string) => ({ n: '\n', t: '\t' })[code] ?? code);

export function splitCommand(command: string): string[] {
  const rest = command.replace(WORD, '').replace(/[ \t\r\n]/g, '');
  // Compose silently drops the command from the first unquoted operator onwards.
  if (/^[;&|<>]/.test(rest)) refuse(`has an unquoted \`${rest[0]}\`, but no shell runs it (use \`sh -c "..."\`)`);
  if (rest !== '') refuse(`has an unmatched or unquoted \`${rest[0]}\``);
  const unquote = (_: string, escaped?: string, single?: string, double = '') =>
    single ?? expandEscapes(escaped ?? double);
  return (command.match(WORD) ?? []).map((word) => word.replace(QUOTED, unquote));
}

const PORT = /^(?:(?:(?:\[(.+)\]|(.*)):)?(?:(\d+)(?:-(\d+))?)?:)?(\d+)(?:-(\d+))?(?:\/(tcp|udp|sctp)?)?$/i;

/** `[[host_ip:]published:]target[/protocol]`, in which both ports may be ranges. */
export function expandPorts(text: string): Mapping[] {
  const invalid = () => expected('a port such as 8080:80', text);
  const [, bracketed, address = bracketed, from, to = from, first, last = first, protocol = 'tcp'] =
    PORT.exec(text) ?? invalid();
  const count = Number(last) - Number(first) + 1;
  const published = from === undefined ? count : Number(to) - Number(from) + 1;
  if (Number(first) < 1 || Math.max(Number(last), Number(to ?? 0)) > 65_535 || (address && !isIP(address))) invalid();
  if (count < 1 || published < 1 || (count > 1 && published !== count)) invalid();
  const ports = Array.from({ length: count }, (_, index) => ({
    host_ip: address || undefined,
    published: from && (published === count ? `${Number(from) + index}` : `${Number(from)}-${Number(to)}`),
    target: `${Number(first) + index}`,
    protocol: protocol.toLowerCase(),
  }));
  // Compose sorts them as text, so 100 comes before 99.
  return ports.sort((a, b) => (a.target < b.target ? -1 : 1));
}

/** `[source:]target[:options]`. Compose takes a single letter before a colon for a Windows drive. */
export function expandVolume(text: string): Mapping {
  if (text.length === 1 || text.length === 2) return { type: 'volume', target: text };
  if (/(^|:)\p{L}:(?![/\\].*:)|\$\{/u.test(text)) refuse(`is ambiguous: \`${text}\` (use the long syntax)`);
  const [, source, target, flags = ''] =
    /^(?:((?:\p{L}:)?[^:]+):)?([^:]+)(?::([^:]+))?$/u.exec(text) ?? expected('a volume such as data:/data', text);
  const last = (pattern: RegExp) => flags.split(',').findLast((flag) => pattern.test(flag));
  const isBind = /^([./~]|\\\\|\p{L}:)/u.test(source ?? '');
  const [selinux, propagation, nocopy] = [/^z$/i, /^r?(private|shared|slave)$/, /^nocopy$/].map(last);
  return {
    type: isBind ? 'bind' : 'volume',
    source,
    target,
    read_only: last(/^r[ow]$/) === 'ro',
    bind: isBind || selinux || propagation ? { selinux, propagation, create_host_path: true } : undefined,
    volume: !isBind || nocopy ? { nocopy: nocopy !== undefined } : undefined,
  };
}

/** `host=address` or `host:address`, or a mapping from hosts to addresses. */
export function expandHosts(value: unknown): string[] {
  const lines = Array.isArray(value)
    ? value.map(asString)
    : Object.entries(asMapping(value)).flatMap(([host, ips]) => [ips].flat().map((ip) => `${host}=${asString(ip)}`));
  return lines.flatMap((line) => {
    const [, host, ips = ''] =
      /^([^:=]+)[:=]([^=,]+(?:,[^=,]+)*)$/.exec(line) ?? expected('a list of host=address', line);
    return (Array.isArray(value) ? ips.split(',') : [ips]).map((ip) => `${host}=${ip.replace(/^\[(.+)\]$/, '$1')}`);
  });
}
