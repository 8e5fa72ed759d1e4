/** The memory-intensive part of `check` and `convert`. Inputs and results are plain data, so a job can run in a child process. */
import type { Project } from '../../controller/lookup.ts';
import { type CheckOptions, checkHistory, type RegistryOf } from './check-history.ts';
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

/** Opens the project once, when the first history needs it. */
export function registriesIn(folder: string, config?: string): RegistryOf {
  let project: Project | undefined;
  return async (header) => {
    project ??= await (await import('../../controller/lookup.ts')).openProject(folder, config);
    return (await import('./stored-test.ts')).registryWithTest(project, header, folder);
  };
}

export function runJob<J extends Job>(
  given: J,
  registry = registriesIn(given.folder, given.config),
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
