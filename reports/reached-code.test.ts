import { expect, it } from 'vitest';
import { programCodeOf } from '../harness/core/search/reached-code.ts';
import type { Finding } from '../targets/catalogue/results.ts';
import { codeLines, codeOf, lcovOf } from './reached-code.ts';

const shard = (...reached: string[]) => {
  const functions = [
    { name: 'Step', package: 'example.com/raft', isOwn: false, file: 'raft.go', line: 9 },
    { name: 'Tick', package: 'example.com/raft', isOwn: false, file: 'raft.go', line: 20 },
    { name: 'put<K, V>', package: 'main', isOwn: true, file: 'main.go', line: 3 },
    { name: '__proto__', package: 'main', isOwn: true, file: 'main.go', line: 7 },
  ].map((one) => ({ ...one, isReached: reached.includes(one.name) }));
  return { search: JSON.parse(JSON.stringify({ code: [programCodeOf('/app/server', functions)] })) };
};
const finding = { tests: [shard('Step'), shard('Tick', 'put<K, V>')] } as unknown as Finding;

it("adds up shards, and names the user's own packages first", () => {
  expect(codeOf(finding)[0]?.packages.map(({ name }) => name)).toEqual(['main', 'example.com/raft']);
  expect(codeLines(finding)).toEqual([
    '',
    'The search reached 3 of 4 functions of /app/server, and 1 of 2 in its own packages.',
    '    main: 1 never reached',
  ]);
});

it('writes a record of LCOV for each file', () => {
  const [first, second] = lcovOf(codeOf(finding)).split('end_of_record\n');
  expect(first?.trim().split('\n')).toEqual([
    'SF:main.go',
    'FN:3,put<K; V>',
    'FN:7,__proto__',
    'FNDA:1,put<K; V>',
    'FNDA:0,__proto__',
    'FNF:2',
    'FNH:1',
    'DA:3,1',
    'DA:7,0',
    'LF:2',
    'LH:1',
  ]);
  expect(second).toContain('SF:raft.go');
});
