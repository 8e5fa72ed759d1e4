/** Functions of which earlier releases exported only the types. */
import type { FlawFinding, RunResult } from '../harness/core/codec/stored.ts';
import type { Flaw } from '../harness/core/model/pattern.ts';

export declare const isExpected: (flaw: Pick<Flaw, 'expect' | 'sabotage'>, anomaly: string) => boolean;
export declare const isUnjudged: (finding: FlawFinding) => boolean;
export declare const runName: (run: Pick<RunResult, 'seed' | 'bred'>) => string;
