/** `pitchpole/test`: run patterns from Vitest, Jest, `node:test` or any other test runner. */

/** Options of `holds`. */
export interface HoldsOptions {
  /** The path of the config file. Default: `pitchpole.config.ts` in the working directory. */
  readonly config?: string;
  /** Flags of `pitchpole run`, in camel case: `{ world: 'docker', seeds: 5, nemesis: 'kill' }`. */
  readonly settings?: Readonly<Record<string, string | number | boolean>>;
  /** Stops the run, for example when the test times out. */
  readonly signal?: AbortSignal;
}

/**
 * Runs the named targets or patterns, and resolves if all of them pass.
 *
 * @throws an error with the failure, the path of the report and the replay command.
 * @example
 * test('the store survives kills', () => holds('store/kill'), 120_000);
 */
export async function holds(names: string | readonly string[], options: HoldsOptions = {}): Promise<void> {
  // Loaded on first use, so that a config file can import this module without loading the CLI.
  const { runInTest } = await import('../cli/in-test.ts');
  await runInTest([names].flat(), options);
}
