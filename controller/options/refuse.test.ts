import { expect, test } from 'vitest';
import { defineService } from '../../api/index.ts';
import { resolveSettings } from './options.ts';
import { refuseInapplicable, testSubject, worldSubject } from './refuse.ts';

test('refuses a flag that the world would ignore, but not the config key', () => {
  const subjects = [worldSubject('sim')];
  expect(() => refuseInapplicable(subjects, resolveSettings({ keepCluster: true }, {}, {}))).toThrow('--keep-cluster');
  expect(() => refuseInapplicable(subjects, resolveSettings({}, {}, { keepCluster: true }))).not.toThrow();
});

test.each([
  [3, { variant: 'buggy' }, '--variant'],
  [['api', 'db'], { nodes: '7' }, '--nodes'],
])('a service with the nodes %j refuses %j', (nodes, flags, expected) => {
  const container = () => ({ image: 'shop', ports: [80] });
  const target = defineService({ name: 'shop', nodes, container, suite: 'npm test' });
  const resolved = resolveSettings(flags, {}, {});
  const subjects = target.patterns.map((pattern) => testSubject({ target, pattern }, 'docker', resolved.settings));
  expect(() => refuseInapplicable(subjects, resolved)).toThrow(expected);
});
