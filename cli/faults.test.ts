import { describe, expect, it } from 'vitest';
import { nemeses } from '../targets/catalogue.ts';
import { staticFaultFindings } from './faults.ts';

describe('the faults that doctor lists without an engine', () => {
  const namesIn = (world: string): string[] =>
    staticFaultFindings().flatMap((fault) => (fault.world === world ? [fault.name] : []));

  it('are the same in every world, without duplicates, and cover all nemeses', () => {
    const needed = new Set(Object.values(nemeses).flatMap(({ needs }) => needs));
    expect(namesIn('sim').toSorted()).toEqual([...new Set(namesIn('sim'))].toSorted());
    expect(namesIn('process').toSorted()).toEqual(namesIn('sim').toSorted());
    expect(namesIn('sim')).toEqual(expect.arrayContaining([...needed]));
  });

  it('have a description, and unsupported ones do not count against the machine', () => {
    for (const { ok, never, means } of staticFaultFindings()) {
      expect(means).toMatch(/\w+ \w+/);
      expect(never ?? false).toBe(!ok);
    }
  });

  it('include signals and the network for processes, but not clocks', () => {
    const process = new Map(
      staticFaultFindings()
        .filter(({ world }) => world === 'process')
        .map((fault) => [fault.name, fault]),
    );
    expect(process.get('pause')).toMatchObject({ ok: true, means: expect.stringContaining('SIGSTOP') });
    expect(process.get('cut')).toMatchObject({ ok: true, means: expect.stringContaining('simulated network') });
    expect(process.get('clock')).toMatchObject({ ok: false, means: expect.stringContaining('share one host') });
  });
});
