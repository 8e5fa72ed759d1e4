/** The memory-intensive part of `check` and `convert`. Inputs and results are plain data, so a job can run in a child process. */
import type { Registry } from '../registry.ts';
import { type CheckOptions, checkHistory } from './check-history.ts';
import { type ConvertOptions, convertHistory } from './convert-history.ts';
import { type Input, withBytes } from './input.ts';

interface Common {
  readonly input: Input;
  readonly file: string;
  /** The project, which is opened only for pitchpole's own histories. */
  readonly folder: string;
  readonly config?: string | undefined;
}

export interface CheckJob extends Common {
  readonly kind: 'check';
  readonly options: CheckOptions;
}

export interface ConvertJob extends Common {
  readonly kind: 'convert';
  readonly options: ConvertOptions;
}

export type Job = CheckJob | ConvertJob;
export type ResultOf<J extends Job> = Awaited<
  ReturnType<J extends CheckJob ? typeof checkHistory : typeof convertHistory>
>;

export const openRegistry = async (folder: string, config?: string): Promise<Registry> =>
  (await (await import('../lookup.ts')).openProject(folder, config)).registry;

export function runJob<J extends Job>(
  given: J,
  registry = () => openRegistry(given.folder, given.config),
  onProgress?: (share: number) => void,
) {
  const job: Job = given;
  const result = withBytes<unknown>(job.input, job.file, (bytes) =>
    job.kind === 'check'
      ? checkHistory(bytes, job.file, { ...job.options, onProgress }, registry)
      : convertHistory(bytes, job.file, { ...job.options, onProgress }, registry),
  );
  return result as Promise<ResultOf<J>>;
}
