/** Says which values of a recorded flow probably need a change. */
import { truncate } from '../../harness/core/measure/format.ts';
import { stepNameOf } from '../../harness/core/model/flow-step.ts';
import type { Operation } from '../../harness/core/model/types.ts';
import { refusalOf } from '../../harness/service/actions/answers.ts';
import type { Guess, Step } from './translate.ts';

export interface Failure {
  readonly operation: Operation;
  /** 1 or 2. */
  readonly round: number;
}

/** About values that pass the verification, but are not what the client meant. */
export const warningsAbout = (steps: readonly Step[]): string[] =>
  steps.flatMap(({ name, guesses, request }) =>
    guesses.flatMap((guess) => {
      const start = `The step \`${name}\` sends ${listOf([guess])}`;
      if (/^\d{4}-\d\d-\d\dT/.test(guess.value))
        return `${start} in every run. If that time must be recent, compute it.`;
      const isLargeNumber = /^\d{16,}$/.test(guess.value) && !request.exchange.body.includes(`"${guess.value}"`);
      return isLargeNumber && guess.field !== '' && request.content.kind === 'json'
        ? `${start} as text, because it is too large for a number.`
        : [];
    }),
  );

/** Returns two lines: what happened, and what to do. */
export function explain({ operation, round }: Failure, steps: readonly Step[]): string[] {
  const name = stepNameOf(operation.action);
  const { completion } = operation;
  // A read accepts a 404, but the recorded one had found something.
  const reason = completion.type === 'ok' ? 'HTTP 404' : refusalOf(operation);
  const guesses = steps.find((step) => step.name === name)?.guesses ?? [];
  const missing = completion.notes?.missing;
  const advice = missing === undefined ? adviceFor(guesses, reason, round) : `It ${missing}.`;
  return [`The step \`${name}\` failed: ${reason}`, advice];
}

function adviceFor(guesses: readonly Guess[], reason: string, round: number): string {
  if (reason.startsWith('no answer within'))
    return 'The application may only be slow. If it is, raise `http: { timeoutMs }`.';
  const isMentioned = ({ field, value }: Guess): boolean =>
    [field, value].some((word) => word.length >= 3 && reason.toLowerCase().includes(word.toLowerCase()));
  /** If the application names some of them, those. */
  function likeliest(...kinds: readonly Guess['kind'][]): readonly Guess[] {
    const all = kinds.flatMap((kind) => guesses.filter((guess) => guess.kind === kind));
    return all.some(isMentioned) ? all.filter(isMentioned) : all;
  }
  if (round === 2) {
    const values = listOf(likeliest('id', 'text'));
    return `It worked the first time, so ${values || 'a value of an earlier step'} probably must differ in each run. Put \`key\` in it, or take it from \`outputs\`.`;
  }
  const candidates = likeliest('id', 'upload', 'fresh');
  const [first] = candidates;
  if (/\b401\b/.test(reason) || (/\b403\b/.test(reason) && first?.kind !== 'id'))
    return 'It probably needs a login, or a token that is valid on a new stack. Add `users`.';
  const values = listOf(candidates.filter(({ kind }) => kind === first?.kind));
  switch (first?.kind) {
    case 'id':
      return `Probably ${values} exists only in the recorded run. Take it from \`outputs\`, or create it in \`setup\`.`;
    case 'upload':
      return `Probably ${values} needs real content. The flow sends a placeholder.`;
    case 'fresh':
      return `Probably ${values} must stay as it was recorded, or needs another format. The flow sends \`key\` in its place.`;
    default:
      return 'It probably needs data that a new stack lacks. Create that in `setup`.';
  }
}

function listOf(guesses: readonly Guess[]): string {
  const shown = guesses.map(
    ({ field, value }) => `${JSON.stringify(truncate(value, 60))} in ${field ? `\`${field}\`` : 'the path'}`,
  );
  return [...new Set(shown)].slice(0, 3).join(' or ');
}
