import { existsSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

export type SetName = 'published' | 'subtle' | 'weak-spots' | 'closed-gaps' | 'practice' | 'held-out';

/** A bug, and the edits that inject it into a reference mechanism. */
export interface Bug {
  readonly name: string;
  readonly set: SetName;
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

/**
 * The contents of the files that a bug changes, by absolute path. Nothing is written.
 *
 * @throws if the mechanism has changed so that an edit no longer applies
 */
export function editedFiles(mechanism: string, { edits }: Pick<Bug, 'edits'>): ReadonlyMap<string, string> {
  const texts = new Map<string, string>();
  for (const { file, from, to } of edits) {
    const path = fileURLToPath(new URL(`../../targets/mechanisms/${mechanism}/${file}`, import.meta.url));
    if (!existsSync(path)) throw new Error(`The bug no longer applies: ${mechanism} has no file ${file}.`);
    const parts = (texts.get(path) ?? readFileSync(path, 'utf8')).split(from);
    if (parts.length !== 2)
      throw new Error(`The bug no longer applies: ${file} must contain ${JSON.stringify(from)} exactly once.`);
    texts.set(path, parts.join(to));
  }
  return texts;
}
