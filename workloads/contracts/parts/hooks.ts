/** Calls hooks, also with a crash in the middle, and finds their outcomes in a history. */

import { formatDuration } from '#harness/core/measure/format';
import { hasErrorKind } from '#harness/core/measure/outcomes';
import { milliseconds, seconds } from '#harness/core/model/define';
import {
  type HookOutcome,
  hookFault,
  hookOutcomeNote,
  type InjectedFault,
  type RecoveryControls,
  type StepControls,
} from '#harness/core/model/steps';
import type { Completion, History, Nanos, NodeId } from '#harness/core/model/types';
import { groupBy } from '#harness/core/util/groups';
import { countWhile } from '#harness/core/util/sorted';
import type { RandomHook } from '../../search/background.ts';
import type { Given } from './definition.ts';
import { type Injected, injected } from './history.ts';

export type HookCall = Injected & { readonly outcome: HookOutcome['type']; readonly wasDeclined: boolean };

/** The calls of one hook must not overlap at a node. */
export function callsOf(history: History, hook: string): HookCall[] {
  const notes = history.events.filter(
    ({ name, data }) => name === hookOutcomeNote && (data as HookOutcome).action === hook,
  );
  const notesByNode = groupBy(notes, ({ node }) => node);
  return injected(history, hookFault)
    .filter(({ options }) => options.action === hook)
    .map((call) => {
      const own = notesByNode.get(call.nodes[0] as NodeId) ?? [];
      const end = own[countWhile(own, ({ at }) => at <= call.from)];
      const ending = end?.data as HookOutcome | undefined;
      return { ...call, outcome: ending?.type ?? 'info', wasDeclined: ending?.declined === true };
    });
}

export const hasSucceeded = ({ outcome }: HookCall): boolean => outcome === 'ok';

/** The hook for calls at random times, if the user has written it. */
export const randomHook = (
  { hook, clientNodes, has }: StepControls & Pick<Given<unknown>, 'has'>,
  action: string,
): RandomHook[] => (has(action) ? [() => hook({ action, input: null, node: clientNodes[0] as NodeId })] : []);

/** Those of the hooks that the service has, by name. They are called at the target if it is one of `nodes`, or else at the first. */
export function hooksByName(
  { hook, has }: StepControls & Pick<Given<unknown>, 'has'>,
  actions: readonly string[],
  nodes: readonly NodeId[],
  target: string,
): Record<string, RandomHook> {
  const node = nodes.includes(target) ? target : (nodes[0] as NodeId);
  return Object.fromEntries(actions.filter(has).map((action) => [action, () => hook({ action, input: null, node })]));
}

/** Calls a hook until it succeeds. It may be refused while the service starts, or does the same work by itself. */
export async function completeHook(
  controls: StepControls,
  action: string,
  node = controls.clientNodes[0] as NodeId,
): Promise<void> {
  for (const deadline = controls.now() + seconds(15); ; await controls.sleep(milliseconds(500))) {
    const outcome = await controls.hook({ action, input: null, node });
    if (outcome.type === 'ok') return;
    // It may still be at work, and nothing tells when it ends.
    if (hasErrorKind(outcome, 'timeout'))
      controls.giveUp(`the hook \`${action}\` timed out (${outcome.error}): raise \`hookTimeout\``);
    if (controls.now() > deadline) controls.giveUp(`the hook \`${action}\` failed (${outcome.error})`);
  }
}

/** A hook that once succeeded, but not the last time, must succeed again. What a crash has left behind may block it for good. */
export async function recoverHook(controls: RecoveryControls, action: string, limit: Nanos): Promise<void> {
  const { soFar, hook, now, sleep } = controls;
  const calls = callsOf(soFar(), action);
  const success = calls.findLast(hasSucceeded);
  if (success === undefined || success === calls.at(-1)) return;
  const node = success.nodes[0] as NodeId;
  for (const startedAt = now(); ; await sleep(seconds(1))) {
    const outcome = await hook({ action, input: null, node });
    if (outcome.type === 'ok') return;
    const waited = now() - startedAt;
    if (waited < limit) continue;
    const down = `failed each call of the hook \`${action}\` for ${formatDuration(waited)} (${outcome.error})`;
    if (hasErrorKind(outcome, 'timeout')) controls.giveUp(`${node} ${down}: raise \`hookTimeout\``);
    controls.failRecovery({ nodes: [node], waited, down });
  }
}

const syncMs = 500;

/**
 * Crashes all nodes while a hook is called back to back, and starts them again. The work on so little data is soon done, so it is
 * stretched with `disk-slow` if the world has that. Returns a clause that says what the crash met.
 *
 * A first call measures how long the hook takes. `prepare` runs after it, to give the next one work.
 */
export async function crashDuringHook(
  controls: StepControls,
  nemesis: string,
  action: string,
  { node = controls.clientNodes[0] as NodeId, prepare = async (): Promise<void> => {} } = {},
): Promise<string> {
  const { cluster, inject, hook, now, sleep, random } = controls;

  const startedAt = now();
  await completeHook(controls, action, node);
  const length = now() - startedAt + milliseconds(syncMs);
  await prepare();
  const slow = cluster.can.has('disk-slow') ? await inject('disk-slow', { target: 'all', byMs: syncMs }) : undefined;
  let crash: InjectedFault | undefined;
  const repeat = async (): Promise<{ outcome: Completion; from: Nanos }> => {
    for (;;) {
      const from = now();
      const outcome = await hook({ action, input: null, node });
      if (crash !== undefined || (outcome.type !== 'ok' && now() >= crashAt)) return { outcome, from };
    }
  };
  const crashAt = now() + Math.ceil(length * (0.1 + 0.6 * random.unit()));
  const [{ outcome, from }] = await Promise.all([
    repeat(),
    sleep(crashAt - now()).then(async () => {
      crash = await inject(nemesis, { target: 'all' });
      await slow?.heal();
      await crash.heal();
    }),
  ]);
  return outcome.type === 'info' && from < crashAt
    ? `during a call of \`${action}\``
    : `while \`${action}\` was called back to back`;
}
