import { statSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { connectEngine, engineSocket } from './engine/engine.ts';
import { baseImage } from './images/images.ts';
import { leftoversOf } from './testing/leftovers.ts';

const program = fileURLToPath(new URL('./testing/short-run.ts', import.meta.url));
const unprivilegedId = 65534;

const wallAgainstMonotonic = (): number => Date.now() - Number(process.hrtime.bigint() / 1_000_000n);

/** Only root can switch users. A non-root user covers this case by running the rest of the suite. */
test.skipIf(process.getuid?.() !== 0)(
  'a non-root user with access to the engine can inject and heal faults',
  { tags: 'release' },
  async () => {
    const engine = connectEngine();
    await baseImage({ engine });
    const before = wallAgainstMonotonic();
    const { gid } = statSync(await engineSocket(engine));
    const { stdout } = await execa(
      'setpriv',
      [
        `--reuid=${unprivilegedId}`,
        `--regid=${unprivilegedId}`,
        `--groups=${gid}`,
        '--bounding-set=-all',
        '--inh-caps=-all',
        process.execPath,
        '--import',
        'tsx',
        program,
      ],
      { env: { HOME: '/tmp', TSX_DISABLE_CACHE: '1' } },
    );
    type Report = {
      uid: number;
      run: string;
      evidence: Record<string, { injected: { took: boolean }; healed: { took: boolean } }>;
    };
    const { uid, run, evidence } = JSON.parse(stdout.split('\n').at(-1) ?? '') as Report;
    expect(uid).toBe(unprivilegedId);
    expect(Object.keys(evidence)).toEqual(['cut', 'pause', 'clock', 'kill', 'power']);
    for (const [name, { injected, healed }] of Object.entries(evidence)) {
      expect(injected, name).toMatchObject({ took: true });
      expect(healed, name).toMatchObject({ took: true });
    }
    expect(await leftoversOf(engine, run)).toEqual([]);
    // The clock fault affected one process, not the host.
    expect(Math.abs(wallAgainstMonotonic() - before)).toBeLessThan(5000);
  },
);
