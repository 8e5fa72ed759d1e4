/** Completes the command and the variables of a container with those of its image, as the engine does. */
import type { SystemContainer } from '../../core/model/stack/container.ts';

interface Start {
  readonly entrypoint?: readonly string[] | undefined;
  readonly command?: readonly string[] | undefined;
}

/** Another entry point cancels the image's command, but an empty one does not. An empty command counts as none. */
export function commandIn({ entrypoint, command = [] }: Start, image: Start): string[] {
  const keepsCommand = command.length === 0 && (entrypoint ?? []).length === 0;
  const program = entrypoint ?? image.entrypoint ?? [];
  const isReset = program.length === 1 && program[0] === '';
  return [...(isReset ? [] : program), ...(keepsCommand ? (image.command ?? []) : command)];
}

export function environmentIn(
  { environment, unsetVariables = [] }: Pick<SystemContainer, 'environment' | 'unsetVariables'>,
  ofImage: Readonly<Record<string, string>> = {},
): Record<string, string> {
  const kept = Object.entries(ofImage).filter(([name]) => !unsetVariables.includes(name));
  return { ...Object.fromEntries(kept), ...environment };
}
