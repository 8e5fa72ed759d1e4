/** Checks the guarantee that the run's mode gives for reads from replicas. For scenarios that vary the mode. */
import { linearizable } from '#checkers/consistency/linearizable';
import { sessions } from '#checkers/consistency/sessions';
import { staleness } from '#checkers/consistency/staleness';
import { abstained, type Checker } from '#harness/core/model/verdict';
import { type Settings, settingsOf } from '../settings.ts';

const inMode = (mode: Settings['mode'], checkerFor: (leaseMs: number) => Checker): Checker => {
  const { name } = checkerFor(0);
  return {
    name,
    check(history) {
      const settings = settingsOf(history.header.variant);
      if (settings.mode !== mode) return abstained(name, `it applies only in ${mode} mode`);
      return checkerFor(settings.leaseMs).check(history);
    },
  };
};

export const readGuarantees: readonly Checker[] = [
  inMode('sync', () => linearizable({ model: 'cas-register' })),
  inMode('semi-sync', (leaseMs) => staleness({ withinMs: leaseMs + 10 })),
  inMode('semi-sync', () => sessions()),
];
