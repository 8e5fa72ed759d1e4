/** How the search puts the optional promises of a log to the test. */

import { hasErrorKind } from '#harness/core/measure/outcomes';
import type { History, Operation } from '#harness/core/model/types';
import { groupsOf } from '#harness/core/util/groups';
import type { FaultChoice } from '../../search/faults.ts';
import type { Generation } from '../../search/generation.ts';
import { type Aim, hitsAllNodes, untested } from '../../search/witnesses/aims.ts';
import type { Call } from '../../search/witnesses/calls.ts';
import { injected, isOk } from '../parts/history.ts';
import { appendsOf, entriesOf, retentionOf } from './rules/records.ts';
import { flipBits } from './scenarios/corruption.ts';
import type { Log } from './scenarios/scenario.ts';

const repeatAfterKill = 'repeat-after-kill';
const damageOfAll = 'damage-of-all';

export function promiseTestsOf(log: Log): Required<Pick<Generation, 'calls' | 'aims' | 'faults'>> {
  const { promises } = log;
  const repeatsAfterKill = promises.deduplicates === 'across-restarts' && promises.survives !== 'nothing';
  return {
    calls: [
      ...(promises.deduplicates === undefined ? [] : [repeatedAppend(log)]),
      ...(promises.reportsExpiry && log.has('trim') ? [pollOfRemoved(log)] : []),
    ],
    aims: [...(repeatsAfterKill ? [aimAfterKill] : []), ...(promises.detectsDamage ? [aimOfDamage] : [])],
    faults: [...(repeatsAfterKill ? [killAndRepeat(log)] : []), ...(promises.detectsDamage ? [damageAll(log)] : [])],
  };
}

/** The attempts to append each value that was sent again after its acknowledgement. */
const repeatsIn = (history: History): (readonly [Operation, ...Operation[]])[] =>
  groupsOf(appendsOf(history), ({ input }) => JSON.stringify(input)).filter(
    ([first, ...others]) => isOk(first) && others.length > 0,
  );

const repeatedAppend = ({ append, newValue }: Log): Call => ({
  name: 'deduplicates',
  async attempt(node) {
    const first = await append(newValue(), node);
    if (isOk(first)) await append(first.input, node);
  },
  isSeenIn: (history) => repeatsIn(history).length > 0,
  lackIn: () => untested('deduplicates', 'no acknowledged record was appended again'),
});

const aimAfterKill: Aim = {
  name: 'deduplicates across restarts',
  means: { do: 'fault', kind: repeatAfterKill },
  isSeenIn(history) {
    const kills = injected(history, 'kill');
    return repeatsIn(history).some(([first, ...others]) =>
      kills.some(({ from, until }) => first.calledAt < from && others.some(({ calledAt }) => calledAt >= until)),
    );
  },
  lackIn: () => untested('deduplicates', 'no record was appended again after a restart'),
};

/** A log may remember only its newest records, so nothing else may be appended meanwhile. */
const killAndRepeat = ({ insist, append, poll, restart, clientNodes }: Log): FaultChoice => ({
  kind: repeatAfterKill,
  async inject() {
    const { input, completion } = await insist('`append`', append);
    await restart('kill');
    await insist('`poll`', () => poll(Number(completion.output)));
    await Promise.all(clientNodes.map((node) => append(input, node)));
    return undefined;
  },
});

/** `lossPerBitFlip` and `keepsOffsets` are about the same damage. */
const aimOfDamage: Aim = {
  name: 'detectsDamage',
  means: { do: 'fault', kind: damageOfAll },
  endsRun: true,
  isSeenIn: (history) => injected(history, 'bit-flip').some((fault) => hitsAllNodes(fault, history)),
  lackIn: () => untested('detectsDamage', 'no files of all nodes were damaged'),
};

const damageAll = (log: Log): FaultChoice => ({
  kind: damageOfAll,
  endsRun: true,
  inject: () => flipBits(log).then(() => undefined),
});

/** A log may remove only whole segments, so a record can outlive its `trim`. */
const missesItsRecord = (poll: Operation): boolean =>
  entriesOf(poll)[0]?.offset !== poll.input && !hasErrorKind(poll.completion, 'timeout');

function pollOfRemoved(log: Log): Call {
  const { hooks, poll, offsets, promises, soFar } = log;
  return {
    name: 'reportsExpiry',
    async attempt(node) {
      await log.fill(50);
      await Promise.all(hooks.map((trim) => trim()));
      await poll(Number(offsets()[0]), node);
    },
    isSeenIn(history) {
      // The record may have been removed before this part of the history.
      const keptFrom = retentionOf(soFar(), promises);
      return history.operations.some(
        (one) => one.action === 'poll' && Number(one.input) < keptFrom(one.calledAt) && missesItsRecord(one),
      );
    },
    lackIn: () => untested('reportsExpiry', 'no poll met a removed record, so make the segments smaller for the test'),
  };
}
