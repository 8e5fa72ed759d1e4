import { describe, expect, it } from 'vitest';
import { abstained, invalid } from '../../harness/core/model/verdict.ts';
import type { RunResult } from '../../targets/catalogue/results.ts';
import { fixtureFinding, fixtureSuite, withTests } from '../fixtures.ts';
import type { Screen } from '../reporter.ts';
import { createTerminalReporter, paceText } from './terminal.ts';

function screens({ live = false, colors = 0 as Screen['colors'] } = {}) {
  const written = { results: '', progressScreen: '' };
  let clock = 0;
  const screen = (where: keyof typeof written): Screen => ({
    write(text) {
      written[where] += text;
    },
    live: where === 'progressScreen' && live,
    columns: 80,
    colors,
    now: () => clock,
  });
  return {
    written,
    options: { screen: screen('results'), progressScreen: screen('progressScreen') },
    pass(milliseconds: number) {
      clock += milliseconds;
    },
  };
}

const suiteStart = {
  version: '1.2.3',
  world: 'sim' as const,
  baseSeed: 0x5eed1a7e,
  seeds: 200,
  patterns: ['a/b', 'a/c'],
};

describe('the terminal', () => {
  it('prints the base seed first', () => {
    const { written, options } = screens();
    createTerminalReporter(options).start(suiteStart);
    expect(written.results).toBe('pitchpole 1.2.3 · sim · 2 patterns · 200 seeds each · base seed 0x5eed1a7e\n\n');
  });

  it('has a line for a finished pattern, with both variants and the seed', () => {
    const { written, options } = screens();
    const reporter = createTerminalReporter(options);
    reporter.start(suiteStart);
    reporter.finding(fixtureFinding());
    expect(written.results).toMatch(
      /✓ \S+ +PASS \(reproduced\) +buggy: failed on seed 0x5eed1a7e · fixed: 200 runs passed/,
    );
  });

  it('prints how many tries a failure took in containers', () => {
    const { written, options } = screens();
    const reporter = createTerminalReporter(options);
    reporter.start(suiteStart);
    reporter.finding({ ...fixtureFinding(), world: 'docker' });
    expect(written.results).toContain('took 3 tries');
  });

  it('escapes control characters from the system under test', () => {
    const { written, options } = screens();
    const finding = fixtureFinding({ ends: 'violation', hostile: true });
    const reporter = createTerminalReporter(options);
    reporter.start(suiteStart);
    reporter.finding(finding);
    reporter.end(fixtureSuite([finding]), []);
    expect(written.results).toContain('\\u001b]0;pwned\\u0007\\u202e');
    expect(written.results.replaceAll('\n', '')).not.toMatch(/[\p{Cc}\u202e]/u);
  });

  it('prints the lowest success rate if only the fixed variant ran', () => {
    const { written, options } = screens();
    const finding = fixtureFinding();
    const reporter = createTerminalReporter(options);
    reporter.start(suiteStart);
    const { tests } = withTests(finding, () => ({ buggy: { tried: 0 }, leastServed: 0.437 }));
    reporter.finding({ ...finding, tests });
    expect(written.results).toMatch(
      /✓ \S+ +PASS \(no violation\) +fixed: 200 runs passed · at least 43% of operations succeeded/,
    );
  });

  it('does not count inconclusive runs as passed', () => {
    const { written, options } = screens();
    const finding = fixtureFinding({ ends: 'inconclusive' });
    const reporter = createTerminalReporter(options);
    reporter.start(suiteStart);
    reporter.finding(withTests(finding, () => ({ inconclusive: 3 })));
    expect(written.results).toMatch(/fixed: 197 runs passed, 3 inconclusive/);
  });

  it('prints a failure briefly at once, and in full with a replay command at the end', () => {
    const { written, options } = screens();
    const reporter = createTerminalReporter(options);
    const finding = fixtureFinding({ ends: 'violation' });
    reporter.start(suiteStart);
    reporter.finding(finding);
    expect(written.results).toMatch(/✕ \S+ +FAIL \(regressed\)/);
    expect(written.results).not.toContain('replay');
    reporter.end(fixtureSuite([finding]), ['/runs/1/index.html']);
    expect(written.results).toContain(`replay  npx pitchpole replay ${finding.pattern.id}`);
    expect(written.results).toContain('--variant fixed');
  });

  it('describes each distinct violation of a run once, and counts its repeats', () => {
    const { written, options } = screens();
    const verdictOf = (checker: string, name: string, ...texts: string[]) =>
      invalid(
        checker,
        texts.map((because) => ({ name, because, operations: [] })),
        '',
      );
    const verdicts = [
      verdictOf('shipped', 'lost-effect', 'Lost order-1', 'Lost order-2', 'Lost order-3'),
      verdictOf('stock', 'invariant-violated', 'Stock is -1'),
      verdictOf('money', 'invariant-violated', 'Money is 99'),
    ];
    const finding = withTests(fixtureFinding({ ends: 'violation' }), ({ shown }) => ({
      shown: { ...(shown as RunResult), verdicts },
    }));
    createTerminalReporter(options).end(fixtureSuite([finding]), []);
    expect(written.results).toMatch(/Lost order-1\..*at least 2 more violations.*Stock is -1.*Money is 99/s);
    expect(written.results).not.toContain('order-2');
  });

  it('prints the rate and remaining time, excluding runs from before a resume', () => {
    const { written, options, pass } = screens({ live: true });
    const reporter = createTerminalReporter(options);
    reporter.start(suiteStart);
    pass(10_000);
    reporter.progress({ pattern: 'a/b', done: 900, planned: 1000, all: { done: 1500, planned: 3000, before: 500 } });
    expect(written.progressScreen).toContain('10 s elapsed · 0/2 patterns · 1,500/3,000 runs (100/s), 15 s left');
  });

  it('counts the remaining time down during a long run, and then leaves it out', () => {
    const { written, options, pass } = screens();
    const reporter = createTerminalReporter(options);
    reporter.start(suiteStart);
    for (const wait of [280_000, 15_000, 15_000]) {
      pass(wait);
      reporter.progress({ pattern: 'a/b', done: 0, planned: 1, all: { done: 14, planned: 15, before: 0 } });
    }
    const lines = written.progressScreen.trimEnd().split('\n');
    expect(lines.map((line) => /, (.*) left/.exec(line)?.[1])).toEqual(['20 s', '5 s', undefined]);
  });

  it('lists skipped checks only with --verbose', () => {
    const finding = fixtureFinding();
    const verdicts = [abstained('served', 'too short')];
    const { tests } = withTests(finding, ({ shown }) => ({ shown: { ...(shown as RunResult), verdicts } }));
    for (const verbose of [false, true]) {
      const { written, options } = screens();
      createTerminalReporter({ ...options, verbose }).finding({ ...finding, tests });
      expect(written.results.includes('too short')).toBe(verbose);
    }
  });

  it('with --verbose, lists code paths that were reached never or too rarely', () => {
    const { written, options } = screens();
    const marks = [
      { name: 'a log was cut', runs: 5, wanted: 1 },
      { name: 'a vote was refused', runs: 0, wanted: 1 },
      { name: 'a leader fell', runs: 1, wanted: 3 },
    ];
    const suite = { ...fixtureSuite(), coverage: [{ target: 'raft', marks }] };
    createTerminalReporter(options).end(suite, []);
    expect(written.results).not.toContain('code paths');
    createTerminalReporter({ ...options, verbose: true }).end(suite, []);
    expect(written.results).toContain(
      'raft: 1 of 3 code paths covered; “a vote was refused” never reached; “a leader fell” reached in 1 run (expected: 3)\n',
    );
  });

  it('prints the command that resumes an interrupted run', () => {
    const { written, options } = screens();
    const reporter = createTerminalReporter(options);
    const resume = 'npx pitchpole run --resume /runs/1';
    reporter.start({ version: '1', world: 'sim', baseSeed: 1, seeds: 1, patterns: [], resume });
    reporter.end({ ...fixtureSuite(), interrupted: true }, []);
    expect(written.results).toContain(`resume  ${resume}\n`);
  });

  it('prints the path of the report last', () => {
    const { written, options } = screens();
    createTerminalReporter(options).end(fixtureSuite(), ['/runs/1/a.html', '/runs/1/index.html']);
    expect(written.results.trimEnd().split('\n').at(-1)).toBe('report  /runs/1/index.html');
  });

  it('redraws progress on a TTY, separately from the results', () => {
    const { written, options, pass } = screens({ live: true });
    const reporter = createTerminalReporter(options);
    reporter.start(suiteStart);
    for (let done = 1; done <= 3; done++) {
      pass(200);
      reporter.progress({ pattern: 'a/b', done, planned: 4, doing: 'fixed variant' });
    }
    expect(written.progressScreen).toContain('3 of 4 runs');
    expect(written.progressScreen.split('\u001b[2A\u001b[J')).toHaveLength(3);
    expect(written.results).not.toContain('\u001b');
    for (const line of written.progressScreen.split('\n'))
      expect(line.replaceAll('\u001b[2A\u001b[J', '').length).toBeLessThan(80);
  });

  it('prints a throttled heartbeat without a TTY', () => {
    const { written, options, pass } = screens();
    const reporter = createTerminalReporter(options);
    reporter.start(suiteStart);
    for (let done = 0; done < 40; done++) {
      pass(1000);
      reporter.progress({ pattern: 'a/b', done, planned: 40 });
    }
    expect(written.progressScreen.trimEnd().split('\n')).toHaveLength(2);
    expect(written.progressScreen).not.toContain('\u001b');
  });

  it('prints a failure that is announced at once, and then what its pattern is doing', () => {
    const { written, options, pass } = screens();
    const reporter = createTerminalReporter(options);
    reporter.start(suiteStart);
    reporter.progress({ pattern: 'a/b', done: 1, planned: 3, failure: 'failed on seed 0x1: Stale read.' });
    expect(written.progressScreen).toBe(' … a/b failed on seed 0x1: Stale read.\n');
    pass(15_000);
    reporter.progress({ pattern: 'a/b', done: 1, planned: 3, doing: 'shrinking' });
    expect(written.progressScreen).toContain('running a/b (shrinking)');
  });

  it('uses colours only if the screen supports them', () => {
    for (const [colors, expected] of [
      [0, false],
      [1, true],
    ] as const) {
      const { written, options } = screens({ colors });
      createTerminalReporter(options).finding(fixtureFinding());
      expect(written.results.includes('\u001b[3')).toBe(expected);
    }
  });
});

it('estimates no remaining time from a few runs', () => {
  expect(paceText({ all: { done: 3, planned: 4, before: 0 } }, 60_000)).toBe(' · 3/4 runs (3.0/min)');
});
