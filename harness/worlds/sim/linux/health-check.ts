/** Runs the health check of one start of a container, until it passes. */
import { constants } from 'node:os';
import { clamp } from 'es-toolkit';
import { milliseconds, seconds } from '#harness/core/model/define';
import type { Nanos } from '#harness/core/model/types';
import type { Cancel } from '../programs/machine.ts';
import type { System } from './system.ts';

export const checkProcess = 6;

/** A check may start a JVM, so the pause grows with the time since the start. */
const pause = { least: milliseconds(500), most: seconds(4) };
const timeout = seconds(30);

export class HealthCheck {
  hasPassed = false;
  private readonly system: System;
  private readonly start: (command: readonly string[]) => void;
  private readonly startedAt: Nanos;
  private cancelTimeout: Cancel | undefined;
  private endPoll: (() => void) | undefined;

  /** @param start starts the process `checkProcess` */
  constructor(system: System, start: (command: readonly string[]) => void) {
    this.system = system;
    this.start = start;
    this.startedAt = system.machine.clock.monotonic();
  }

  schedule(): void {
    const { machine, options, post } = this.system;
    const { healthCheck } = options;
    if (healthCheck === undefined) return;
    const waited = machine.clock.monotonic() - this.startedAt;
    machine.after(clamp(waited / 4, pause.least, pause.most), () => {
      this.endPoll = machine.workWatch?.poll('of the health checks');
      this.start(healthCheck);
      this.cancelTimeout = machine.after(timeout, () => post('signal', [checkProcess, constants.signals.SIGKILL]));
    });
  }

  exited(status: number): void {
    this.cancelTimeout?.();
    this.endPoll?.();
    this.hasPassed = status === 0;
    if (!this.hasPassed) this.schedule();
  }
}
