/** A bug, and how it is put into our reference. */
export interface Bug {
  readonly name: string;
  /** Where somebody has reported it of a system of that kind. */
  readonly source?: string;
  /** What was wrong there, in one sentence. */
  readonly about: string;
  readonly edits: readonly Edit[];
}

/** In a file of the mechanism: the text that is there, once, and what takes its place. */
export interface Edit {
  readonly file: string;
  readonly from: string;
  readonly to: string;
}

export const oneEdit = (name: string, about: string, edit: Edit): Bug => ({ name, about, edits: [edit] });
