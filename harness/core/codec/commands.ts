/** The fields of other commands' `--json` whose stored names differ from those of the working model. */
import type { VariantName } from '../test/test.ts';

/** For `shrink`. */
export const encodeVariant = <Summary extends { readonly variant: VariantName }>({ variant, ...rest }: Summary) => ({
  twin: variant,
  ...rest,
});

interface Failures {
  readonly failed: number;
}

const encodeFailures = <Counts extends Failures>({ failed, ...rest }: Counts) => ({ ...rest, convicted: failed });

/** For `crash <pattern>`. */
export const encodeDiskPoints = (
  variants: readonly (Failures & { readonly variant: VariantName; readonly groups: readonly Failures[] })[],
) => ({
  twins: variants.map((summary) => ({
    ...encodeFailures(encodeVariant(summary)),
    groups: summary.groups.map(encodeFailures),
  })),
});
