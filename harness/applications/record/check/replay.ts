/** Runs a flow once, with the client that every test uses, and collects what each step got and changed. */
import type { Client } from '#harness/core/model/target';
import type { Completion, Json } from '#harness/core/model/types';
import type { Change } from '../../changes/source.ts';
import type { Exchange } from '../capture/exchange.ts';
import type { Tap } from '../capture/tap.ts';
import type { Plan, PlannedRequest } from '../plan/model.ts';
import { type Run, stepsIn } from '../plan/plan.ts';
import { type Hops, targetOf } from '../plan/requests.ts';
import { stepNamesOf } from '../write/names.ts';

export interface Replay extends Run {
  /** By step, including those of a form's page. Late ones come last. */
  readonly changes: readonly (readonly Change[])[];
  /** The step that was not accepted. The later ones did not run. */
  readonly failure?: { readonly step: PlannedRequest; readonly error: string };
}

/** @param flow its name in `actions` */
export async function replay(client: Client, tap: Tap, flow: string, plan: Plan, key: string): Promise<Replay> {
  const names = stepNamesOf(plan);
  const answers = new Map<number, Hops>();
  const changes: Change[][] = [];
  const outputs: Record<string, Json> = {};
  await tap.wait(0);
  tap.take();
  for (const step of stepsIn(plan, 'flow')) {
    const name = names.get(step.index) ?? '';
    // A probe has a long timeout, and a mistake in its code fails it without ending the run.
    const invocation = { action: `${flow}.${name}`, key, input: { input: null, outputs, isProbe: true } };
    const completion = await new Promise<Completion>((resolve) => client.invoke(invocation, resolve));
    const exchanges = tap.take();
    const hops = ownHops(step, exchanges);
    if (hops !== undefined) answers.set(step.index, hops);
    changes.push(exchanges.flatMap((exchange) => exchange.changes ?? []));
    if (completion.type !== 'ok') return { key, answers, changes, failure: { step, error: completion.error } };
    outputs[name] = completion.output;
  }
  return { key, answers, changes };
}

/** Leaves out what came first: the page of a form, a new login, or the earlier tries of a poll. */
function ownHops({ exchange: { method } }: PlannedRequest, all: readonly Exchange[]): Hops | undefined {
  const isFollowed = (one: Exchange, before: Exchange | undefined): boolean =>
    one.method === 'GET' && before !== undefined && targetOf(before) === one.path;
  const start = all.findLastIndex((one, at) => one.method === method && !isFollowed(one, all[at - 1]));
  return start < 0 ? undefined : [all[start] as Exchange, ...all.slice(start + 1)];
}
