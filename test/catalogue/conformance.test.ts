/**
 * Requirements for every built-in target, nemesis and workload. The tests iterate over the registries, so a new entry is covered
 * as soon as it is registered.
 */

import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { checkers as publicCheckers } from '../../api/index.ts';
import { checkers } from '../../checkers/index.ts';
import { models } from '../../checkers/models/models.ts';
import { transactionWorkloads } from '../../checkers/transactions/transactions.ts';
import { nemesesOf } from '../../harness/core/faults/fault-plan.ts';
import { seconds } from '../../harness/core/model/define.ts';
import { createRandom } from '../../harness/core/util/random.ts';
import { parseHistory } from '../../harness/histories/store.ts';
import type { Target } from '../../targets/catalogue/flaws.ts';
import { testsOf } from '../../targets/catalogue/tests.ts';
import * as catalogue from '../../targets/catalogue.ts';
import { extensions } from '../../targets/extensions.ts';
import {
  maySupport,
  nemeses,
  neverSimulated,
  oneFault,
  runVariant,
  short,
  targets,
  type VariantRun,
  variantRuns,
  workloads,
} from '../testing/registries.ts';
import { sampled, sampleOf } from '../testing/sample.ts';
import { specification } from '../testing/shared.ts';

const patterns = Object.values(targets).flatMap((target) => target.patterns.map((pattern) => ({ target, pattern })));
const kebab = /^[a-z][a-z0-9]*(-[a-z0-9]+)*$/;

describe('names', () => {
  it.each([
    ['targets', targets],
    ['nemeses', nemeses],
    ['workloads', workloads],
  ])('each of the %s is registered under its own name, in kebab case', (_kind, registry) => {
    for (const [key, { name }] of Object.entries(registry)) {
      expect(name).toBe(key);
      expect(key).toMatch(kebab);
    }
  });

  it('no checker of a target replaces a general checker', () => {
    expect(catalogue.checkers).toMatchObject(checkers);
    expect(catalogue.checkers['retry/effects']).not.toBe(checkers.effects);
    expect(Object.keys(publicCheckers)).toEqual(Object.keys(catalogue.checkers));
  });

  it('targets/extensions.ts lists exactly the nemeses, workloads and checkers that the targets declare', () => {
    const summarize = (owners: readonly Pick<Target, 'name' | 'nemeses' | 'workloads' | 'checkers'>[]) =>
      Object.fromEntries(
        owners
          .filter((owner) => owner.nemeses ?? owner.workloads ?? owner.checkers)
          .map((owner) => [owner.name, [owner.nemeses, owner.workloads, owner.checkers]]),
      );
    // `buildRegistry` adds the workloads of the packages and of Vitess itself.
    const listed = Object.values<Target>(catalogue.targets).filter(
      ({ name, download }) => download === undefined && name !== 'vitess',
    );
    expect(summarize(extensions)).toEqual(summarize(listed));
  });

  it('each checker is registered under its own name', () => {
    for (const [key, make] of Object.entries(checkers)) {
      if (make.length > 0) continue;
      expect((make as () => { name: string })().name).toBe(key);
    }
  });

  it('no two patterns share an id, and each id begins with its target', () => {
    const ids = patterns.map(({ pattern }) => pattern.id);
    expect(new Set(ids).size).toBe(ids.length);
    for (const { target, pattern } of patterns) expect(pattern.id.split('/')[0]).toBe(target.name);
  });
});

describe.each(patterns.map(({ target, pattern }) => [pattern.id, target, pattern] as const))(
  '%s',
  (_id, target, pattern) => {
    it('has a flaw or a control, and each flaw changes a setting of the reference', () => {
      expect(testsOf(pattern).length).toBeGreaterThan(0);
      for (const { name, switches } of pattern.flaws ?? []) {
        expect(name).toMatch(kebab);
        const changed = Object.entries(switches).filter(([key, value]) => {
          expect(Object.keys(target.reference)).toContain(key);
          return target.reference[key] !== value;
        });
        expect([name, changed.length]).not.toEqual([name, 0]);
      }
    });

    it('names only workloads, nemeses and models that exist, in worlds that its target has', () => {
      for (const world of pattern.worlds) expect(target.worlds).toContain(world);
      for (const { scenario, inDocker } of pattern.flaws ?? []) {
        for (const { workload, faults } of [scenario, { ...scenario, ...inDocker }]) {
          expect([...Object.keys(workloads), ...(target.workloads ?? []).map(({ name }) => name)]).toContain(workload);
          expect(Object.keys(target.clients)).toContain(workload);
          for (const nemesis of faults.flatMap(nemesesOf)) expect(Object.keys(nemeses)).toContain(nemesis);
        }
      }
    });

    it('has a card of its own, with a source and complete sentences', () => {
      const { section, symptoms, causes, detection, prevention } = pattern.card ?? {};
      expect(section).not.toBe('');
      for (const text of [symptoms, causes, detection, prevention]) expect(text).toMatch(/^.{15,}\.$/);
      const copies = patterns.filter((other) => other.pattern.card?.symptoms === symptoms);
      expect(copies.map((other) => other.pattern.id)).toEqual([pattern.id]);
    });
  },
);

const root = new URL('../../', import.meta.url);
const hasSpecification = existsSync(specification);

describe.skipIf(!hasSpecification)('the specification (needs ../shared)', () => {
  const [runLength, lineLength] = [7, 5];
  /** Ignores case and punctuation. An identifier, or a number with its unit, is one word. */
  const wordsOf = (text: string): string[] => text.toLowerCase().match(/\w+(?:[.'’]\w+)*/g) ?? [];
  const runsOf = (words: readonly string[], length: number): string[] =>
    words.slice(length - 1).map((_, start) => words.slice(start, start + length).join(' '));

  /** Each whole line of five or more words, and each run of seven words of prose. Section titles may be cited. */
  function passages(): ReadonlySet<string> {
    const title = /^(#+ .*|\*\*[^*]+\*\*:?)$/;
    const parts = readFileSync(specification, 'utf8').split(/^```.*$/m);
    return new Set(
      parts.flatMap((part, index) => {
        const isProse = index % 2 === 0;
        return part.split('\n').flatMap((line) => {
          const words = wordsOf(line);
          if (words.length < lineLength || (isProse && title.test(line))) return [];
          return isProse && words.length >= runLength ? runsOf(words, runLength) : words.join(' ');
        });
      }),
    );
  }

  it('is not copied into any tracked file', { tags: 'release' }, () => {
    const forbidden = [...passages()];
    expect(forbidden.length).toBeGreaterThan(1000);
    const byOpening = new Map<string, string[]>();
    for (const passage of forbidden) {
      const opening = passage.split(' ', lineLength).join(' ');
      byOpening.set(opening, [...(byOpening.get(opening) ?? []), passage]);
    }
    const textFiles = execFileSync('git', ['grep', '-I', '-l', '-z', ''], { cwd: root, encoding: 'utf8' });
    const copies = textFiles
      .split('\0')
      .filter((file) => file !== '')
      .flatMap((file) => {
        const words = wordsOf(readFileSync(new URL(file, root), 'utf8'));
        const text = ` ${words.join(' ')} `;
        return runsOf(words, lineLength)
          .flatMap((opening) => byOpening.get(opening) ?? [])
          .filter((passage) => text.includes(` ${passage} `))
          .map((passage) => `${file}: ${passage}`);
      });
    expect([...new Set(copies)]).toEqual([]);
  });
});

describe('every nemesis', () => {
  const fixed = variantRuns.filter(({ variant, target }) => variant === 'fixed' && target.kind !== 'library');
  const hosts = [...new Map(fixed.map((variant) => [variant.target.name, variant] as const)).values()];

  /** A target's own nemesis may need the cluster and the load of the control that uses it. */
  const runWith = (nemesis: string, variant: VariantRun) => {
    const { target, flaw } = variant;
    const control = target.patterns
      .flatMap(({ controls = [] }) => controls.map(({ scenario }) => scenario))
      .find(({ faults }) => faults.flatMap(nemesesOf).includes(nemesis));
    if (control === undefined || !target.nemeses?.some(({ name }) => name === nemesis))
      return runVariant(variant, 7, short(flaw.scenario, [oneFault(nemesis)]), { messages: false });
    const faults = control.faults.filter((plan) => nemesesOf(plan).includes(nemesis));
    const settings = { ...target.reference, ...control.settings };
    return runVariant({ ...variant, settings }, 7, { ...control, faults }, { messages: false });
  };

  // The target makes little difference, so each nemesis is tried on three, in rotation.
  const turns = Object.entries(nemeses).map(([name, { about }], turn) => ({ name, about, turn }));
  it.each(turns)('$name: injects and heals, with evidence for both', async ({ name, about, turn }) => {
    expect(about).not.toBe('');
    let injected = 0;
    let targetsAffected = 0;
    const skipped: string[] = [];
    const isHopeless = (): boolean => skipped.some((reason) => neverSimulated.test(reason));
    for (let tried = 0; tried < hosts.length && targetsAffected < sampled(3) && !isHopeless(); tried++) {
      const variant = hosts[(turn + tried) % hosts.length] as VariantRun;
      if (!maySupport(variant.target, name)) continue;
      const before = injected;
      const { result } = await runWith(name, variant);
      skipped.push(...result.history.faults.flatMap((fault) => fault.skipped ?? []));
      for (const fault of result.history.faults.filter(({ skipped }) => skipped === undefined)) {
        injected++;
        expect(fault.nodes.length).toBeGreaterThan(0);
        expect(fault.what).not.toBe('');
        // Not every node writes to its disk, or takes commands.
        const all = [...fault.struck, ...fault.healed].filter(({ nothingToDo }) => nothingToDo !== true);
        expect(all.filter(({ took }) => !took)).toEqual([]);
        // A nemesis that loops provides its evidence with each heal.
        expect(fault.healed.length).toBeGreaterThan(0);
        expect(fault.until).toBeGreaterThanOrEqual(fault.from);
      }
      if (injected > before) targetsAffected++;
    }
    if (injected === 0) expect(skipped).toContainEqual(expect.stringMatching(neverSimulated));
  });
});

describe('every workload', () => {
  it.each(Object.entries(workloads))('%s: generates the same operations for the same seed', (_name, workload) => {
    const plan = () => ({
      duration: seconds(2),
      rate: 100,
      random: createRandom(3).split('plan'),
      nodes: ['n1', 'n2', 'n3'],
      roles: { n1: 'replica', n2: 'replica', n3: 'replica' },
      options: {},
    });
    const draw = (): string[] => {
      const invocations: string[] = [];
      const random = createRandom(3);
      let generator = workload.generator(plan());
      let now = 0;
      while (invocations.length < 150 && now < seconds(2)) {
        const step = generator.next({ now, random, free: [0, 1, 2, 3], threads: 4, nodes: plan().nodes });
        if (step.kind === 'done') break;
        if (step.kind === 'invoke' && step.at !== undefined && step.at > now) {
          // The interpreter also asks again at that time.
          now = step.at;
          continue;
        }
        if (step.kind === 'wait') now = step.until ?? seconds(2);
        else invocations.push(JSON.stringify(step.invocation));
        generator = step.next;
      }
      return invocations;
    };
    const invocations = draw();
    expect(invocations.length).toBeGreaterThan(20);
    expect(draw()).toEqual(invocations);
    if (workload.model !== undefined) {
      const ofTransactions = transactionWorkloads.some((name) => name === workload.model);
      const actions = ofTransactions ? ['txn'] : models[workload.model]?.actions;
      for (const line of invocations) expect(actions).toContain((JSON.parse(line) as { action: string }).action);
    }
  });
});

describe('every history', () => {
  it.each(
    sampleOf(
      variantRuns.filter((_, index) => index % 4 === 0),
      10,
    ).map((variant) => [`${variant.pattern.id} ${variant.flaw.name}`, variant] as const),
  )('%s: is unchanged after writing and reading its file', async (_name, variant: VariantRun) => {
    const { lines, result } = await runVariant(variant, 11);
    const { history, torn } = parseHistory(`${lines.join('\n')}\n`, 'history.jsonl');
    expect(torn).toBeUndefined();
    expect(history).toEqual(result.history);
  });
});
