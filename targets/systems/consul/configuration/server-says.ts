/** What Consul says about its configuration: in its output when it refuses it, and at `/v1/agent/self` once it runs. */
import type { ConfigSetting, EffectsQuestion, ServerMessage } from '#harness/core/model/configuration';
import type { SettingEffect } from '#harness/core/model/configuration-report';
import { withSession } from '../../parts/session-client.ts';
import { compareValues, normalGoValue } from '../../parts/settings.ts';
import { connect } from '../connection.ts';

export function explain(log: readonly string[], settings: readonly ConfigSetting[]): ServerMessage | undefined {
  const lines = log.map((line) => line.trim()).filter(Boolean);
  if (lines.some((line) => line.includes('Consul agent running'))) return whyNoLeader(lines, settings);
  const at = lines.findLastIndex((line) => line.startsWith('==>'));
  if (at === -1) return undefined;
  const error = lines.findLast((line) => line.includes('[ERROR]'))?.replace(/^.*\[ERROR\] +/, '');
  const message = error ?? lines.slice(at).join(' ').replace(/^==> /, '');
  const line = /\bAt (\d+):\d+/.exec(message)?.[1];
  if (line !== undefined) return { message, line: Number(line) };
  const words = message.replace(/\/\S*/g, '').match(/[a-z]\w*(\.\w+)*/g) ?? [];
  // A name such as `server` is also an ordinary word, so prefer the longest.
  const named = settings.filter(({ name }) => words.some((word) => name === word || name.startsWith(`${word}.`)));
  return { message, setting: named.toSorted((a, b) => b.name.length - a.name.length)[0]?.name };
}

function whyNoLeader(lines: readonly string[], settings: readonly ConfigSetting[]): ServerMessage | undefined {
  const line = lines.find((one) => one.includes('no known peers')) ?? lines.findLast((one) => one.includes('[ERROR]'));
  if (line === undefined) return undefined;
  const namesPeers = settings.some(({ name }) => name === 'retry_join' || name === 'start_join');
  const remark = namesPeers ? '' : ' (the file has no `retry_join`, so the servers do not look for each other)';
  return { message: line.replace(/^.*?\[[A-Z]+\] +/, '') + remark, setting: 'bootstrap_expect' };
}

/** The fields of `DebugConfig` whose names do not follow from those of the settings. */
const fields: Readonly<Record<string, string>> = {
  server: 'ServerMode',
  ui: 'EnableUI',
  'acl.enabled': 'ACLsEnabled',
  leave_on_terminate: 'LeaveOnTerm',
  skip_leave_on_interrupt: 'SkipLeaveOnInt',
  retry_interval: 'RetryJoinIntervalLAN',
  'performance.raft_multiplier': 'ConsulRaftElectionTimeout',
};

const plain = (name: string): string => name.replace(/[._]/g, '').toLowerCase();

export async function effectsOf({ cluster, node, settings }: EffectsQuestion) {
  const self = await withSession(connect)(cluster.address(node), ({ describe }) => describe());
  const running = new Map(Object.entries(self.DebugConfig).map(([field, value]) => [plain(field), value]));
  return settings.map(({ name, value }): SettingEffect | undefined => {
    const actual = running.get(plain(fields[name] ?? name.replace(/^(performance|limits)\./, '')));
    if (actual === undefined || typeof actual === 'object' || actual === 'hidden') return undefined;
    // The multiplier scales an election timeout of one second.
    return compareValues(name === 'performance.raft_multiplier' ? `${value}s` : value, String(actual), normalGoValue);
  });
}
