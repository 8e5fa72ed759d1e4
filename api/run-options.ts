/** The public forms of a run's options. They are translated here, and no other code has to know them. */
import type { Flaw } from '../harness/core/model/pattern.ts';
import type { Script, VariantSettings, WorldKind } from '../harness/core/model/types.ts';
import { testOf, type VariantName } from '../harness/core/test/test.ts';
import { defined } from '../harness/core/util/defined.ts';
import type * as harness from '../harness/run/run.ts';

/** The argument of `runOnce`. */
export interface RunConfig extends Omit<harness.RunConfig, 'test'> {
  /** The flaw that the scenario and the signal belong to. The variant `flawed` turns on its sabotage. */
  readonly flaw?: Flaw;
}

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

export function withCurrentNames(options: RunConfig | RunOptions): harness.RunConfig {
  const given = options as Omit<FormerNames, 'variant'> & { readonly variant?: VariantName | VariantSettings };
  const { twin, variant, story, cameFrom, ...rest } = given;
  const selection = typeof variant === 'string' ? { variant } : defined({ variant: twin, settings: variant });
  const { flaw, ...config } = {
    ...selection,
    ...defined({ script: story, sourceWorld: cameFrom }),
    ...rest,
  } as RunConfig;
  return { ...config, ...(flaw && { test: testOf(flaw, config.variant) }) };
}
