import type { Bug } from '../bug.ts';

export const bugs: readonly Bug[] = [
  {
    name: 'reservoir-favours-old',
    set: 'closed-gaps',
    about: 'late events are less likely to be sampled than early ones',
    edits: [{ file: 'samples.ts', from: 'random.int(0, seen - 1)', to: 'random.int(0, seen + size)' }],
  },
  {
    name: 'count-survives-change',
    set: 'closed-gaps',
    about: 'after a change of settings, a sample is weighted by events that it does not represent',
    edits: [{ file: 'sampling.ts', from: '      seen = 0;\n', to: '' }],
  },
  {
    name: 'small-samples-ignored',
    set: 'closed-gaps',
    about: 'an estimate leaves out quiet nodes',
    edits: [{ file: 'sampling.ts', from: 'sampled > 0', to: 'sampled > 30' }],
  },
  {
    name: 'count-never-resent',
    set: 'closed-gaps',
    about: 'one lost message makes an estimate fail',
    edits: [{ file: 'sampling.ts', from: 'again: 100e6', to: 'again: 1000e6' }],
  },
  {
    name: 'reservoir-favours-recent',
    set: 'practice',
    about: 'nearly every new event replaces an old one, so the estimate reflects only recent events',
    edits: [{ file: 'samples.ts', from: 'random.int(0, seen - 1)', to: 'random.int(0, size)' }],
  },
  {
    name: 'empty-sample-divides-by-zero',
    set: 'practice',
    about: 'while a restarted node has no events, the estimate is not a number',
    edits: [
      {
        file: 'sampling.ts',
        from: 'parts.filter(({ sampled }) => sampled > 0)',
        to: 'parts.filter(({ sampled }) => sampled >= 0)',
      },
    ],
  },
  {
    name: 'partial-estimate-reported-ok',
    set: 'practice',
    about: "an estimate that lacks an unreachable node's events is reported as complete",
    edits: [{ file: 'sampling.ts', from: 'answers.size === peers.length', to: 'answers.size > 0' }],
  },
  {
    name: 'share-of-full-reservoir',
    set: 'practice',
    about: 'the error rate is underestimated while a quiet or restarted node has not filled its reservoir',
    edits: [{ file: 'sampling.ts', from: 'part.errors / part.sampled', to: 'part.errors / settings.size' }],
  },
  {
    name: 'estimate-omits-own-sample',
    set: 'practice',
    about:
      "an estimate leaves out the events of the node that computes it, so it is biased if that node's error rate differs from the others'",
    edits: [{ file: 'sampling.ts', from: '[own(), ...answers.values()]', to: '[...answers.values()]' }],
  },
  {
    name: 'majority-counts-as-whole',
    set: 'practice',
    about:
      'an estimate from a majority of nodes is reported as complete, so errors on an unreachable node are left out',
    edits: [{ file: 'sampling.ts', from: 'answers.size === peers.length', to: 'answers.size + 1 > nodes.length / 2' }],
  },
  {
    name: 'errors-never-evicted',
    set: 'held-out',
    about: 'a full reservoir never replaces an error, so the estimated error rate climbs above the true one',
    edits: [
      {
        file: 'samples.ts',
        from: 'if (slot < size) kept[slot] = event;',
        to: 'if (slot < size && kept[slot]?.isError !== true) kept[slot] = event;',
      },
    ],
  },
  {
    name: 'last-part-stands-in',
    set: 'held-out',
    about:
      "an unreachable node's old counts stand in for it, so an estimate that misses its recent errors is reported as complete",
    edits: [
      {
        file: 'sampling.ts',
        from: '  const calls = createCalls<Part>(environment);',
        to: '  const calls = createCalls<Part>(environment);\n  const peerParts = new Map<NodeId, Part>();',
      },
      {
        file: 'sampling.ts',
        from: '          const isWhole = answers.size === peers.length;\n          reply(isWhole ? estimate([own(), ...answers.values()])',
        to: '          for (const [node, part] of answers) peerParts.set(node, part);\n          const isWhole = peerParts.size === peers.length;\n          reply(isWhole ? estimate([own(), ...peerParts.values()])',
      },
    ],
  },
];
