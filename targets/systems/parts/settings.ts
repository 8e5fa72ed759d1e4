/** Reads, adapts and compares the settings of a user's configuration, in any file format. */
import { sumBy } from 'es-toolkit';
import type { ConfigCopy, ParsedSetting } from '#harness/core/model/configuration';
import type { SettingEffect } from '#harness/core/model/configuration-report';
import type { System, SystemContainer } from '#harness/core/model/target';
import type { NodeId } from '#harness/core/model/types';

/** The reasons for the changes that most systems need. */
export const reasons = {
  address: 'the containers have their own addresses',
  data: "the data must be on the test's disk",
  path: 'the container does not have this path',
  log: "the test reads the log from the container's output",
  tls: 'the test connects without TLS, and does not have the certificates',
  identity: 'each node needs its own',
  size: 'the containers share one machine',
  outside: 'the test contacts no other system',
} as const;

/** Names of settings, each group with the reason for changing it. */
export type Rules = readonly (readonly [names: RegExp, because: string])[];

export const reasonFor = (rules: Rules, name: string): string | undefined =>
  rules.find(([names]) => names.test(name))?.[1];

/** The value of the last setting with this name. */
export const lastValue = (settings: readonly ParsedSetting[], name: string): string | undefined =>
  settings.findLast((setting) => setting.name === name)?.value;

/** Like `copy.set`, but does not add the setting if the file lacks it. */
export function changeIfSet(copy: ConfigCopy, name: string, value: string, because: string): void {
  if (copy.last(name) !== undefined) copy.set(name, value, because);
}

/** Describes every container at once, because the report lists the changes to the files before any container starts. */
export function withContainers(
  system: System,
  nodes: readonly NodeId[],
  containerOf: (node: NodeId) => SystemContainer,
): System {
  const containers = new Map(nodes.map((node) => [node, containerOf(node)]));
  return { ...system, container: (node) => containers.get(node) as SystemContainer };
}

/** Parses a size such as `512M`, in which the units are powers of 1024. NaN for any other text. */
export function bytesIn(size: string): number {
  const [, count, unit = ''] = /^(\d+(?:\.\d+)?)([kmgt]?)$/.exec(size.toLowerCase()) ?? [];
  return Number(count) * 1024 ** ['', 'k', 'm', 'g', 't'].indexOf(unit);
}

const unitMs: Readonly<Record<string, number>> = { ms: 1, s: 1000, m: 60_000, h: 3_600_000 };

/** Converts a duration of Go, such as `1m30s`, to milliseconds. Other values are only put in lower case. */
export function normalGoValue(value: string): string {
  if (!/^([\d.]+(ms|s|m|h))+$/.test(value)) return value.toLowerCase();
  const parts = [...value.matchAll(/([\d.]+)([a-z]+)/g)];
  return String(sumBy(parts, ([, count, unit = '']) => Number(count) * (unitMs[unit] ?? 0)));
}

/** @param normal maps the different spellings of a value to one */
export const compareValues = (wanted: string, actual: string, normal: (value: string) => string): SettingEffect =>
  normal(wanted) === normal(actual)
    ? { state: 'in-effect' }
    : { state: 'changed', detail: `it uses ${actual === '' ? '""' : actual}` };

/** Whether no machine can resolve the host, as with `10.0.0.300` or `10.0.0.0/8`. */
export function isMalformedHost(host: string): boolean {
  const parts = /^[\d.]+$/.test(host) ? host.split('.').map(Number) : [];
  return /[\s,;#/]/.test(host) || parts.length > 4 || (parts.length === 4 && parts.some((part) => part > 255));
}

/** Runs a validation while every word of the texts that could be a host name resolves to a loopback address of its own. */
export function withHostNames(texts: readonly string[], command: string): string {
  const names = new Set(texts.flatMap((text) => text.match(/[\w.-]+/g) ?? []).filter((word) => /[a-z]/i.test(word)));
  const hosts = [...names].map((name, index) => `127.1.${index >> 8}.${index % 256} ${name}`).join('\n');
  return `hosts=$(cat /etc/hosts)\necho '${hosts}' >> /etc/hosts\n${command}\necho "$hosts" > /etc/hosts`;
}
