/** Says how a flow differs from its recording, and what to do about it. */
import { truncate } from '#harness/core/measure/format';
import { maskSecrets } from '#harness/core/secrets/classify';
import { Upload } from '../plan/content.ts';
import { isPasswordName, isSmallNumber, isTokenName, looksGenerated } from '../plan/hints.ts';
import type { Plan } from '../plan/model.ts';
import { decisionFor, sectionOf, slotsOf } from '../plan/plan.ts';
import { lastOf } from '../plan/requests.ts';
import { stepNamesOf } from '../write/names.ts';
import { isSecret } from '../write/values.ts';
import type { Difference } from './differences.ts';
import { visibleText } from './pages.ts';
import type { Replay } from './replay.ts';

export function explain(plan: Plan, difference: Difference, replay: Replay): string {
  const { step, aspect, path } = difference;
  // An application may repeat a credential in its error.
  const secrets = slotsOf(plan).filter((slot) => isSecret(slot) && slot.recorded.length >= 4);
  const safe = (text: string): string =>
    truncate(maskSecrets(secrets.reduce((rest, { recorded }) => rest.replaceAll(recorded, '***'), text)), 200);
  const isHidden = isTokenName(path) || isPasswordName(path);
  const shown = (value: unknown): string =>
    value === undefined ? 'nothing' : isHidden ? '***' : safe(JSON.stringify(value));
  const [recorded, replayed] = [shown(difference.recorded), shown(difference.replayed)];
  const hops = replay.answers.get(step.index);
  const sentences: Record<Difference['aspect'], () => string> = {
    request: () => `failed: ${safe(String(difference.replayed))}`,
    status: () =>
      `got HTTP ${replayed} instead of ${recorded}: ${(hops && safe(visibleText(lastOf(hops)))) || 'no text'}`,
    redirect: () => `led to ${replayed} instead of ${recorded}`,
    name: () => `does not show ${replayed}, although the recording showed ${recorded}`,
    answer: () => `answered ${replayed} instead of ${recorded}${path === '' ? '' : ` in \`${safe(path)}\``}`,
    rows: () => `stored ${replayed} instead of ${recorded} in \`${safe(path)}\``,
  };
  const name = stepNamesOf(plan).get(step.index) ?? safe(`${step.exchange.method} ${step.exchange.path}`);
  const subject = sectionOf(plan, step) === 'login' ? 'The login' : `The step \`${name}\``;
  return `${subject} ${sentences[aspect]().replace(/\.$/, '')}. ${adviceFor(plan, difference)}`;
}

function adviceFor(plan: Plan, { step, aspect, replayed }: Difference): string {
  if (aspect === 'status' && replayed === 429) return 'Raise the rate limit in the Compose file, and record again.';
  const unexplained = slotsOf(plan, [step]).filter(
    (slot) =>
      (looksGenerated(slot.recorded) || (slot.part === 'path' && isSmallNumber(slot.recorded))) &&
      !isPasswordName(slot.field) &&
      decisionFor(plan, slot).choice.kind === 'constant',
  );
  const fields = [...new Set(unexplained.map(({ part, field }) => (part === 'path' ? 'its path' : `\`${field}\``)))];
  if (aspect === 'answer' || aspect === 'rows')
    return 'Look in this step and the earlier ones for a recorded value or an upload that must be new in each run.';
  if (fields.length > 0)
    return `It sends the recorded value in ${fields.slice(0, 3).join(' and ')}. Compute that in the step, or create it in \`setup\`.`;
  return 'If it needs data that the stack lacks or that each run uses up, create that in `setup` or in an earlier step.';
}

/** About values that pass the check, but are not what the client meant. */
export function warningsAbout(plan: Plan): string[] {
  const names = stepNamesOf(plan);
  const uploads = plan.steps
    .filter(({ content }) =>
      [content.value, ...Object.values(content.value ?? {})].flat().some((one) => one instanceof Upload),
    )
    .map(
      ({ index }) =>
        `The step \`${names.get(index)}\` uploads the same file in each run. If its content must be new, build it from \`key\`.`,
    );
  const values = plan.steps.flatMap((step) =>
    slotsOf(plan, [step]).flatMap((slot) => {
      const { field, recorded, part } = slot;
      const { choice } = decisionFor(plan, slot);
      const start = `The step \`${names.get(step.index)}\` sends \`${field}\``;
      if (choice.kind === 'taken' && plan.undecided?.includes(slot))
        return `${start} as the ID from \`${names.get(choice.source.step)}\`. If it is always ${recorded}, write that: no replay could tell.`;
      if (choice.kind !== 'constant') return [];
      if (plan.undecided?.includes(slot))
        return `${start} as ${recorded}. If that is an ID, take it from \`outputs\`: no replay could tell.`;
      if (/^(\d{4}-\d\d-\d\dT|20\d{12}$)/.test(recorded))
        return `${start} as it was recorded. If that time must be recent, compute it.`;
      const isLargeNumber =
        part === 'body' && /^\d{16}\d*$/.test(recorded) && !step.exchange.body.includes(`"${recorded}"`);
      return isLargeNumber && step.content.kind === 'json'
        ? `${start} as text, because it is too large for a number.`
        : [];
    }),
  );
  return [...uploads, ...values];
}
