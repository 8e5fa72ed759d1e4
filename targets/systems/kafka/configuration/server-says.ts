/** What Kafka says about its configuration: in its log when it refuses it, and through `DescribeConfigs` once it runs. */
import type { ConfigSetting, EffectsQuestion, ServerMessage } from '#harness/core/model/configuration';
import type { SettingEffect } from '#harness/core/model/configuration-report';
import { withSession } from '../../parts/session-client.ts';
import { compareValues } from '../../parts/settings.ts';
import { connect, protocol } from '../connection.ts';
import { idOf } from '../topic.ts';

export function explain(log: readonly string[], settings: readonly ConfigSetting[]): ServerMessage | undefined {
  const messages = log.flatMap((line) => /^(?:Caused by: )?[\w.]+(?:Exception|Error): (.*)/.exec(line)?.[1] ?? []);
  const message = messages.at(-1);
  if (message === undefined) return undefined;
  // Kafka copies `node.id` to `broker.id`, and reports an error under that name.
  const names = message.replace('broker.id', '$& node.id').match(/\w+(\.\w+)+/g) ?? [];
  return { message, setting: names.find((name) => settings.some((setting) => setting.name === name)) };
}

/** Of several settings for the same period, Kafka uses the one with the smallest unit. */
const finerUnits: Readonly<Record<string, readonly string[]>> = { hours: ['ms', 'minutes'], minutes: ['ms'] };

export async function effectsOf({ cluster, node, settings }: EffectsQuestion) {
  const { describeConfigsV4, ConfigTypes, ConfigResourceTypes } = protocol();
  const broker = { resourceType: ConfigResourceTypes.BROKER, resourceName: String(idOf(node)) };
  const { results } = await withSession(connect)(cluster.address(node), ({ request }) =>
    request(describeConfigsV4, [{ ...broker, configurationKeys: settings.map(({ name }) => name) }], false, false),
  );
  return settings.map(({ name, value }): SettingEffect | undefined => {
    const [, period, unit = ''] = /^(.*)\.(\w+)$/.exec(name) ?? [];
    const finer = settings.find((other) => finerUnits[unit]?.some((one) => other.name === `${period}.${one}`));
    if (finer !== undefined) return { state: 'ignored', detail: `${finer.name} takes precedence` };
    if (name.startsWith('\uFEFF')) return { state: 'ignored', detail: 'a byte order mark is a part of its name' };
    const config = results[0]?.configs.find((one) => one.name === name);
    if (config?.configType === ConfigTypes.UNKNOWN)
      return { state: 'ignored', detail: 'this version does not know it' };
    return typeof config?.value === 'string' ? compareValues(value, config.value, normal) : undefined;
  });
}

const normal = (value: string): string =>
  Number.isFinite(Number(value)) ? String(Number(value)) : value.toLowerCase().replace(/\s/g, '');
