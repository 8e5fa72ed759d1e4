import { describe, expect, it } from 'vitest';
import { fixtureFinding, fixtureSuite } from './fixtures.ts';
import { junitText } from './junit.ts';
import { findingExplanation } from './model.ts';
import { statusLabel } from './status.ts';

const plain = (text: string): string =>
  text.replace(/&(lt|gt|amp);/g, (_, name) => ({ lt: '<', gt: '>', amp: '&' })[name as 'lt']);

describe('JUnit', () => {
  it('has a suite for the target and a case for the pattern', () => {
    const finding = fixtureFinding();
    const xml = junitText(fixtureSuite([finding]));
    expect(xml).toContain(`<testcase classname="${finding.target}" name="${finding.pattern.id}"`);
    expect(xml).toMatch(/tests="1" failures="0" errors="0" skipped="0"/);
  });

  it.each([
    ['violation', /failures="1"/],
    ['missed', /failures="1"/],
    ['error', /errors="1"/],
    ['inconclusive', /skipped="1"/],
  ] as const)('maps %s to a JUnit result', (ends, expected) => {
    expect(junitText(fixtureSuite([fixtureFinding({ ends })]))).toMatch(expected);
  });

  it.each([
    ['violation', 'regressed', 'failure'],
    ['missed', 'not-reproduced', 'failure'],
    ['error', 'crashed', 'error'],
    ['inconclusive', 'unknown', 'skipped'],
  ] as const)('puts the reason for %s in both the content (for GitLab) and the message', (ends, status, name) => {
    const finding = fixtureFinding({ ends });
    const xml = junitText(fixtureSuite([finding]));
    const [, message, content] = new RegExp(`<${name} message="([^"]+)"[^>]*>([^<]+)</${name}>`).exec(xml) ?? [];
    const [sentence, replay] = content?.split('\n') ?? [];
    expect(plain(sentence ?? '')).toBe(`${statusLabel(status)}: ${findingExplanation(finding, { findings: [] })}`);
    expect(message).toBe(content?.replaceAll('\n', '&#10;').replaceAll('"', '&quot;'));
    if (status === 'regressed') expect(replay).toContain('npx pitchpole replay');
  });

  it('drops characters that XML forbids', () => {
    const finding = fixtureFinding({ ends: 'inconclusive' });
    const skipped = '\u001b[31mlast\u001b[0m output\u0000\ud800 ]]> \u{1f4a5}';
    expect(junitText(fixtureSuite([{ ...finding, outcome: 'SKIPPED', tests: [], skipped }]))).toContain(
      '>SKIPPED (not run): Last output\\u0000 ]]&gt; \u{1f4a5}.<',
    );
  });

  it('escapes text from the system under test', () => {
    const xml = junitText(fixtureSuite([fixtureFinding({ ends: 'violation', hostile: true })]));
    expect(xml).not.toMatch(/<(img|script|svg|b )/);
  });
});

it.each([
  ['shard 2/2 is missing', { missing: ['shard 2/2 is missing'] }],
  ['was not tested', { findings: [{ ...fixtureFinding(), tests: [], skipped: 'no', untested: true as const }] }],
  ['interrupted', { interrupted: true }],
  ['inconclusive or partial', {}],
])('a red job without a failure has the error "%s"', (text, change) => {
  expect(junitText({ ...fixtureSuite([fixtureFinding()]), ...change }, 2)).toMatch(
    new RegExp(`errors="1".*<error message="[^"]*${text}`, 's'),
  );
});
