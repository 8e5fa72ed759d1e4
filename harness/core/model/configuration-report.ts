/** The result of testing a user's configuration. It is part of `result.json` and `--json`. Passwords are masked. */
import type { NodeId } from './types.ts';

/** The rows of the table of guarantees, in order. */
export const guarantees = ['failover-loss', 'power-loss', 'stale-reads', 'duplicates', 'recovery'] as const;
export type Guarantee = (typeof guarantees)[number];

export interface ConfigurationReport {
  readonly target: string;
  /** The user's files, with their includes. */
  readonly files: readonly { readonly role: string; readonly file: string; readonly sha256: string }[];
  readonly topology: string;
  readonly adaptations: readonly Adaptation[];
  readonly start: StartResult;
  /** Empty unless the system serves. */
  readonly settings: readonly SettingResult[];
  /** Empty unless the system serves. */
  readonly guarantees: readonly GuaranteeResult[];
}

/** A place in the user's files. A setting from the command line has the file `--set` and no line. */
export interface Place {
  readonly file: string;
  readonly line?: number;
}

/** `redis.conf:12`. */
export const placeText = ({ file, line }: { readonly file: string; readonly line?: number | undefined }): string =>
  line === undefined ? file : `${file}:${line}`;

/** A difference between the user's file and the copy that was run. */
export interface Adaptation extends Place {
  /** Absent for an addition. */
  readonly from?: string;
  /** Absent for a removal. If the nodes' copies differ, it is that of the first node. */
  readonly to?: string;
  readonly because: string;
  /** The user asked for it with `--set`. */
  readonly isAsked?: true;
}

export interface StartResult extends Partial<Place> {
  readonly outcome: 'serves' | 'refused' | 'never-serves';
  /** The server's own message if there is one, and otherwise what was observed. */
  readonly message: string;
  readonly node?: NodeId;
  /** The node's log file, relative to the run's folder. */
  readonly log?: string;
  /** The name and version that the server reports, such as `Redis 7.0.15`. */
  readonly server?: string;
  /** The form of `--image` that selects another version, such as `redis@<version>`. */
  readonly otherImage?: string;
}

/** What a running server says about a setting. */
export interface SettingEffect {
  /** `changed`: the server uses another value. `ignored`: it does not know or use the setting. `unknown`: it cannot be asked. */
  readonly state: 'in-effect' | 'changed' | 'ignored' | 'unknown';
  /** The server's value or its warning. */
  readonly detail?: string;
}

export interface SettingResult extends Place {
  readonly role: string;
  readonly name: string;
  readonly value: string;
  readonly state: SettingEffect['state'] | 'overridden' | 'adapted';
  readonly detail?: string;
}

export interface GuaranteeResult {
  readonly guarantee: Guarantee;
  /** `measured` is a figure without a limit, such as the time to recover. */
  readonly outcome: 'held' | 'violated' | 'measured' | 'inconclusive' | 'not-applicable' | 'not-tested';
  /** The measured figure, or the reason why there is none. */
  readonly result: string;
  /** The fault under which it was measured. */
  readonly when?: string;
  /** What would change the result. */
  readonly advice?: string;
  /** The user's settings that the advice refers to. */
  readonly settings?: readonly (Place & { readonly name: string; readonly value: string })[];
  /** The ID of the pattern whose run measured it. */
  readonly pattern?: string;
}
