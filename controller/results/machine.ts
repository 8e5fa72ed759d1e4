/** Describes the machine and the command for the last section of the report. */
import { cpus, totalmem } from 'node:os';

export function describeMachine(version: string, args: readonly string[]): Readonly<Record<string, string>> {
  const processors = cpus();
  return {
    pitchpole: version,
    command: ['pitchpole', ...args].join(' '),
    node: process.versions.node,
    system: `${process.platform} ${process.arch}`,
    processors: `${processors.length} × ${processors[0]?.model.trim() ?? 'unknown'}`,
    memory: `${Math.round(totalmem() / 2 ** 30)} GiB`,
  };
}
