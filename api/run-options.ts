/** The former names of run options. They are translated here, and no other code has to know them. */
import type { Script, VariantSettings, WorldKind } from '../harness/core/model/types.ts';
import { defined } from '../harness/core/util/defined.ts';
import type { RunConfig } from '../harness/run/run.ts';
import type { VariantName } from '../harness/run/run-config.ts';

type Renamed = 'variant' | 'settings' | 'script' | 'sourceWorld';

interface FormerNames {
  /** @deprecated Use `variant`. */
  readonly twin?: VariantName;
  /** @deprecated Use `settings`. */
  readonly variant?: VariantSettings;
  /** @deprecated Use `script`. */
  readonly story?: Script;
  /** @deprecated Use `sourceWorld`. */
  readonly cameFrom?: WorldKind;
}

/** @deprecated Use `RunConfig`. */
export interface RunOptions extends Omit<RunConfig, Renamed>, FormerNames {
  /** @deprecated Use `settings`. */
  readonly variant: VariantSettings;
}

export function withCurrentNames(options: RunConfig | RunOptions): RunConfig {
  const given = options as Omit<FormerNames, 'variant'> & { readonly variant?: VariantName | VariantSettings };
  const { twin, variant, story, cameFrom, ...rest } = given;
  const selection = typeof variant === 'string' ? { variant } : defined({ variant: twin, settings: variant });
  return { ...selection, ...defined({ script: story, sourceWorld: cameFrom }), ...rest } as RunConfig;
}
