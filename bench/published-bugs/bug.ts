/** A bug, and the edits that inject it into a reference mechanism. */
export interface Bug {
  readonly name: string;
  /** The URL of the report of this bug in a real system. */
  readonly source?: string;
  /** What went wrong, in one sentence. */
  readonly about: string;
  readonly edits: readonly Edit[];
}

/** Replaces `from`, which must occur exactly once in the mechanism's `file`, with `to`. */
export interface Edit {
  readonly file: string;
  readonly from: string;
  readonly to: string;
}

/** Bugs by mechanism. */
export type BugSet = Readonly<Record<string, readonly Bug[]>>;

export const oneEdit = (name: string, about: string, edit: Edit): Bug => ({ name, about, edits: [edit] });
