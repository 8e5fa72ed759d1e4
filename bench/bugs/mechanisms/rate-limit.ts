import type { Bug } from '../bug.ts';

export const bugs: readonly Bug[] = [
  {
    name: 'fraction-rounded-up',
    set: 'closed-gaps',
    about: 'the quota node lends a token that has only begun to refill',
    edits: [{ file: 'rate-limit.ts', from: 'Math.floor(left)', to: 'Math.ceil(left)' }],
  },
  {
    name: 'refresh-does-nothing',
    set: 'closed-gaps',
    about: 'users stay limited after an operator has reset the quotas',
    edits: [{ file: 'rate-limit.ts', from: 'limits.clear()', to: 'limits.size' }],
  },
  {
    name: 'fails-open',
    set: 'practice',
    about: 'while the quota node is unreachable, every request is admitted',
    edits: [
      {
        file: 'rate-limit.ts',
        from: "return decide(user, reply, 'unavailable');",
        to: "return decide(user, reply, 'ok');",
      },
    ],
  },
  {
    name: 'returned-share-stays-usable',
    set: 'practice',
    about: 'a limiter still spends tokens that it has returned, so a user is admitted above the limit',
    edits: [
      { file: 'rate-limit.ts', from: 'filter((other) => other !== share)', to: 'filter((other) => other.count > 0)' },
    ],
  },
  {
    name: 'refused-tokens-charged',
    set: 'practice',
    about:
      'refused requests are charged too, so a user who exceeds the limit gets nothing, even for a while after slowing down',
    edits: [{ file: 'rate-limit.ts', from: 'limit.use(limits.now(), count);', to: 'limit.use(limits.now(), wanted);' }],
  },
  {
    name: 'duplicate-return-credited',
    set: 'practice',
    about: 'a duplicated message returns the same unused token twice, so a user is admitted above the limit',
    edits: [{ file: 'rate-limit.ts', from: `lent.set(\`\${from} \${id}\`, 0);`, to: '' }],
  },
  {
    name: 'refill-rounds-down',
    set: 'practice',
    about:
      'each refill drops its fraction of a token, so a user who sends requests often is limited far below the rate',
    edits: [
      {
        file: 'limits.ts',
        from: 'tokens + (now - counted) * rate)',
        to: 'tokens + Math.floor((now - counted) * rate))',
      },
    ],
  },
  {
    name: 'bucket-read-without-refill',
    set: 'held-out',
    about: 'a user who once emptied the bucket is refused on returning, however long the pause was',
    edits: [{ file: 'limits.ts', from: 'left: fill,', to: 'left: () => tokens,' }],
  },
  {
    name: 'local-fallback-on-timeout',
    set: 'held-out',
    about: 'a limiter cut off from the quota node admits from a local bucket while the others use the whole limit',
    edits: [
      {
        file: 'rate-limit.ts',
        from: '          // Fail closed: a limit that gives way under stress protects nothing.\n',
        to: "          // Without the quota node, stay within this limiter's part of the limit.\n          if (count === undefined && own.of(user).left(own.now()) >= 1) {\n            own.of(user).use(own.now(), 1);\n            return decide(user, reply, 'ok');\n          }\n",
      },
    ],
  },
];
