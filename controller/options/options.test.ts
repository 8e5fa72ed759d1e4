import { describe, expect, it } from 'vitest';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { optionOf, overridesOf, resolveSettings, type SettingName, table, variableOf } from './options.ts';

const names = Object.keys(table) as SettingName[];

describe('the table of settings', () => {
  it('gives every setting a flag whose attribute is its key, so that flag and config file cannot differ', () => {
    for (const name of names) expect(optionOf(name).attributeName()).toBe(name);
  });

  it('gives every setting its own environment variable', () => {
    expect(variableOf('failOn')).toBe('PITCHPOLE_FAIL_ON');
    expect(new Set(names.map(variableOf)).size).toBe(names.length);
  });

  it('puts every setting in a group', () => {
    expect(names.filter((name) => table[name].group === undefined)).toEqual([]);
  });

  it('shows the default of every setting in its help', () => {
    for (const name of names) {
      const { fallback, fallbackText } = table[name] as { fallback: unknown; fallbackText?: string };
      if (fallback !== false) expect(optionOf(name).description).toContain(`default: ${fallbackText ?? fallback}`);
    }
  });
});

describe('settle', () => {
  it('takes the flag over the environment over the config file over the default, and records the origin', () => {
    const environment = { PITCHPOLE_SEEDS: '3', PITCHPOLE_WORLD: 'docker' };
    const config = { seeds: 4, world: 'sim', rate: 50 };
    const { settings, origins } = resolveSettings({ seeds: '2' }, environment, config);
    expect(settings).toMatchObject({ seeds: 2, world: 'docker', rate: 50, variant: 'both' });
    expect(origins).toMatchObject({ seeds: 'flag', world: 'environment', rate: 'config', variant: 'default' });
  });

  it('reads times, seeds and lists', () => {
    const { settings } = resolveSettings({ duration: '1.5s', seed: '0x5eed', reporter: ['line,json', 'html'] }, {}, {});
    expect(settings).toMatchObject({ duration: 1_500_000_000, seed: 0x5eed, reporter: ['line', 'json', 'html'] });
  });

  it("reads Maelstrom's flags, whose durations have no unit", () => {
    const spelled = { nodeCount: '25', timeLimit: '20', testCount: '3', latency: '100', concurrency: '2n' };
    const { settings, origins } = resolveSettings({ ...spelled, consistencyModels: 'PL-1,read-committed' }, {}, {});
    expect(settings).toMatchObject({ nodes: 25, duration: 20e9, seeds: 3, latency: 100e6, concurrency: '2n' });
    expect(settings.consistency).toBe('read-uncommitted,read-committed');
    expect(origins.nodes).toBe('flag');
    expect(overridesOf(settings)).toMatchObject({ nodes: 25, concurrency: 50 });
  });

  it("counts Maelstrom's node names", () => {
    const counts = ['n1', 'n1,n2,n3', 'n0,n1', 'n2,n1', '4'].map(
      (nodes) => resolveSettings({ nodes }, {}, {}).settings.nodes,
    );
    expect(counts).toEqual([1, 3, 2, 2, 4]);
    expect(resolveSettings({}, {}, { nodes: ['n1', 'n2'] }).settings.nodes).toBe(2);
  });

  it('reads offline from the flag, the environment and the config file', () => {
    const all = [
      resolveSettings({ offline: true }, {}, {}),
      resolveSettings({}, { PITCHPOLE_OFFLINE: '1' }, {}),
      resolveSettings({}, {}, { offline: true }),
      resolveSettings({}, {}, {}),
    ];
    expect(all.map(({ settings }) => settings.offline)).toEqual([true, true, true, false]);
  });

  it.each([
    [{ nodes: 'a,b' }, '--nodes does not take `a,b`.', 'n1,n2,n3'],
    [{ nodes: 'n1,n3' }, '--nodes does not take `n1,n3`.', 'consecutive'],
    [{ nodes: 'n1,n1' }, '--nodes does not take `n1,n1`.', 'consecutive'],
    [{ nodeCount: 'n1,n2' }, '--node-count does not take `n1,n2`.', 'whole number'],
    [{ concurrency: 'n' }, '--concurrency does not take `n`.', '2n'],
    [
      { consistencyModels: 'serialisable' },
      'Unknown isolation level `serialisable` for --consistency-models.',
      'serializable',
    ],
    [{ availability: '1.5' }, 'Invalid value `1.5` for --availability.', '`total`'],
    [{ expect: 'mean<3' }, 'Invalid value `mean<3` for --expect.', 'median'],
    [{ topology: 'ring' }, '--topology does not take `ring`.', 'tree4'],
    [{ seeds: 'many' }, '--seeds does not take `many`.', 'whole number'],
    [{ seeds: '0' }, '--seeds does not take `0`.', 'from 1'],
    [{ world: 'dokcer' }, '--world does not take `dokcer`.', 'Did you mean `docker`?'],
    [{ seed: '0x1ffffffff' }, '--seed does not take `0x1ffffffff`.', '4294967295'],
    [{ duration: '30' }, '--duration does not take `30`.', 'unit'],
    [{ rate: '-1' }, '--rate does not take `-1`.', 'above 0'],
    [{ grep: '(' }, '--grep does not take `(`.', 'regular expression'],
    [{ reporter: ['htlm'] }, '--reporter does not take `htlm`.', 'Did you mean `html`?'],
  ])('refuses %j with the value and the remedy', (flags, message, hint) => {
    const error = thrownBy(() => resolveSettings(flags, {}, {}));
    expect(error).toMatchObject({ code: 'bad-usage', message });
    expect(error.hint).toContain(hint);
  });

  it('names the environment variable or config key that has the invalid value', () => {
    expect(thrownBy(() => resolveSettings({}, { PITCHPOLE_SEEDS: 'x' }, {})).message).toContain('PITCHPOLE_SEEDS');
    expect(thrownBy(() => resolveSettings({}, {}, { seeds: 'x' })).message).toContain('`seeds` in the config file');
    expect(thrownBy(() => resolveSettings({}, {}, { seeds: { a: 1 } })).message).toContain('{"a":1}');
  });
});

function thrownBy(action: () => unknown): HarnessError {
  try {
    action();
  } catch (error) {
    if (error instanceof HarnessError) return error;
    throw error;
  }
  throw new Error('nothing was thrown');
}
