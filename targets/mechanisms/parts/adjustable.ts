/**
 * Settings that an operator can change while the node runs: what is recommended against a failure is mostly a prevention that is
 * switched on late. A node that reads them when it needs them follows at once.
 *
 * The command is `{ change: { sheds: true } }`; `{}` takes all changes back.
 */
import type { Node } from '../../../harness/core/model/node.ts';
import type { Json, JsonObject, VariantSettings } from '../../../harness/core/model/types.ts';
import { field } from './fields.ts';

export interface Adjustable<Settings> {
  readonly settings: Settings;
  readonly control: NonNullable<Node['control']>;
}

/** @param read the settings of a variant, as `readSettings` gives them */
export function adjustable<Settings extends JsonObject>(
  read: (variant: VariantSettings) => Settings,
  variant: VariantSettings,
): Adjustable<Settings> {
  const settings = { ...read(variant) };
  return {
    settings,
    control(body): Json {
      const change = field(body, 'change');
      Object.assign(settings, read({ ...variant, ...(change as VariantSettings | null) }));
      return settings;
    },
  };
}
