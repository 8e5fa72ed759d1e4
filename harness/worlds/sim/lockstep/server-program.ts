/** A server as a `Program`: a data folder that lasts for the run, and one process at a time. */
import { acquireDataFolder, type DataFolder } from './data-folder.ts';
import { insideServer } from './inside.ts';
import { type ServerCommand, ServerProcess } from './server-process.ts';
import type { ServerProgram } from './types.ts';

export interface ServerRecipe extends ServerCommand {
  /** The first content of the data folder. Default: nothing. */
  readonly template?: string;
  /** Config files to write into the data folder before each start, by name. */
  readonly files: Readonly<Record<string, string>>;
  readonly differences: readonly string[];
  /** Whether a server that listens also serves. Default: it does. */
  readonly isServing?: (folder: string) => boolean;
}

export function createServerProgram(recipe: ServerRecipe): ServerProgram {
  const { description, differences, template, files, isServing = () => true } = recipe;
  let folder: DataFolder | undefined;
  let server: ServerProcess | undefined;
  return {
    description,
    differences,
    isReady: () => folder !== undefined && server?.isListening === true && isServing(folder.path),
    storage: { wipe: () => folder?.reset() },
    inside: insideServer(() => folder?.path),
    start(machine) {
      machine.after(0, () => {
        try {
          folder ??= acquireDataFolder(template);
          for (const [name, content] of Object.entries(files)) folder.write(name, content);
          server = new ServerProcess(machine, recipe, folder.path);
        } catch (error) {
          machine.refuse(error as Error);
        }
        server?.step();
      });
      return {
        usesMicrotasks: false,
        enter: (event) => event(),
        signal: (name) => (server === undefined ? machine.exit(name) : server.signal(name)),
        dispose() {
          server?.kill();
          server = undefined;
        },
      };
    },
    close() {
      folder?.release();
      folder = undefined;
    },
  };
}
