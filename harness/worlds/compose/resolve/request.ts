/** The input and output that both resolvers share. */

export interface Request {
  readonly files: readonly string[];
  /** The folder of the first file. Relative paths in all of the files start here. */
  readonly folder: string;
  readonly profiles: readonly string[];
  readonly envFiles: readonly string[];
  readonly environment: NodeJS.ProcessEnv;
}

export interface Resolution {
  /**
   * The output of `docker compose config --format json`, with three differences: `$` is not escaped as `$$`, an integer
   * beyond 2^53 is a decimal string, and there are no `x-` keys.
   */
  readonly project: Record<string, unknown>;
  /**
   * The values of the variables that secrets and configs name in `environment`, which Compose leaves out of the project.
   * A variable that is not set is absent.
   */
  readonly variables: Readonly<Record<string, string>>;
}

export type Mapping = Record<string, unknown>;

export const INSTALL_COMPOSE = 'Install Docker Compose 2.20 or later (https://docs.docker.com/compose/install/).';

export const isMapping = (value: unknown): value is Mapping =>
  typeof value === 'object' && value !== null && Object.getPrototypeOf(value) === Object.prototype;

/** The entries of a section such as `services`, which may be absent. */
export const entriesOf = (section: unknown): [string, Mapping][] => Object.entries(section ?? {});

export const mapValues = (mapping: Mapping, convert: (value: unknown, key: string) => unknown): Mapping =>
  Object.fromEntries(Object.entries(mapping).map(([key, value]) => [key, convert(value, key)]));

/** The variables that the project's secrets and configs take their content from. */
export const contentVariables = (project: Mapping): string[] =>
  [...entriesOf(project.secrets), ...entriesOf(project.configs)]
    .map(([, { environment }]) => environment)
    .filter((name) => typeof name === 'string');
