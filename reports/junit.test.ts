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
    ['regressed', /failures="1"/],
    ['not-reproduced', /failures="1"/],
    ['crashed', /errors="1"/],
    ['unknown', /skipped="1"/],
  ] as const)('maps %s to a JUnit result', (status, expected) => {
    expect(junitText(fixtureSuite([fixtureFinding({ status })]))).toMatch(expected);
  });

  it.each([
    ['regressed', 'failure'],
    ['not-reproduced', 'failure'],
    ['crashed', 'error'],
    ['unknown', 'skipped'],
  ] as const)('puts the reason for %s in both the content (for GitLab) and the message', (status, name) => {
    const finding = fixtureFinding({ status });
    const xml = junitText(fixtureSuite([finding]));
    const [, message, content] = new RegExp(`<${name} message="([^"]+)"[^>]*>([^<]+)</${name}>`).exec(xml) ?? [];
    const [sentence, replay] = content?.split('\n') ?? [];
    expect(plain(sentence ?? '')).toBe(`${statusLabel(status)}: ${findingExplanation(finding, { findings: [] })}`);
    expect(message).toBe(content?.replaceAll('\n', '&#10;').replaceAll('"', '&quot;'));
    if (status === 'regressed') expect(replay).toContain('npx pitchpole replay');
  });

  it('drops characters that XML forbids', () => {
    const finding = fixtureFinding({ status: 'unknown' });
    const skipped = '\u001b[31mlast\u001b[0m output\u0000\ud800 ]]> \u{1f4a5}';
    expect(junitText(fixtureSuite([{ ...finding, outcome: 'SKIPPED', tests: [], skipped }]))).toContain(
      '>SKIPPED (not run): Last output\\u0000 ]]&gt; \u{1f4a5}.<',
    );
  });

  it('escapes text from the system under test', () => {
    const xml = junitText(fixtureSuite([fixtureFinding({ status: 'regressed', hostile: true })]));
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
