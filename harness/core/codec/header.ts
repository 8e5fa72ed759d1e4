/** The fields of a history's header whose stored names differ from those of the working model. */
import type { HistoryHeader, Script, WorldKind } from '../model/types.ts';
import type { VariantName } from '../test/test.ts';

/** Which test a history belongs to, and how the run was derived from it. */
export interface Lineage {
  readonly target: string;
  readonly pattern?: string | undefined;
  readonly test?: string | undefined;
  readonly variant?: VariantName | undefined;
  readonly script?: Script | undefined;
  readonly sourceWorld?: WorldKind | undefined;
}

export const lineageOf = ({ target, pattern, flaw, twin, story, cameFrom }: HistoryHeader): Lineage => ({
  target,
  pattern,
  test: flaw,
  variant: twin,
  script: story,
  sourceWorld: cameFrom,
});

/** In groups, because the order of a header's fields is part of a history's digest. */
export const encodeLineage = ({ pattern, test, variant, script, sourceWorld }: Lineage) => ({
  names: { pattern, flaw: test, twin: variant },
  script: { story: script },
  sourceWorld: { cameFrom: sourceWorld },
});
