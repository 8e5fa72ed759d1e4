/** Decides what happens in place of each call of Docker or Compose that a user's command makes. */
import type { DockerRedirect } from '../../../core/model/stack/docker-calls.ts';
import type { ContainerNode } from '../nodes/container-node.ts';
import { createAdditions } from './additions.ts';
import { redirectCompose } from './compose-calls.ts';
import { redirectDocker } from './docker-calls.ts';
import { engineFlags } from './grammar.ts';
import type { Stack } from './stack.ts';
import { leadingFlags } from './words.ts';

/** Undefined if the containers do not come from a Compose project. */
export function createRedirect(
  nodes: readonly ContainerNode[],
  parts: Omit<Stack, 'members' | 'projects'>,
): DockerRedirect | undefined {
  const [first, ...others] = nodes.flatMap((node) =>
    node.setting.origin ? { node, origin: node.setting.origin } : [],
  );
  if (first === undefined) return undefined;
  const stack: Stack = { ...parts, members: [first, ...others], projects: new Set([first.origin.project]) };
  const additions = createAdditions(stack);
  return {
    close: additions.remove,
    redirect(call) {
      if (call.name === 'docker-compose') return redirectCompose(stack, additions, call, call.words);
      const { operands } = leadingFlags(call.words, engineFlags);
      return operands[0] === 'compose'
        ? redirectCompose(stack, additions, call, operands.slice(1))
        : redirectDocker(stack, call, operands);
    },
  };
}
