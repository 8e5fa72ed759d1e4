/** What every release must pass. The pieces and their seeds are the same on every day. */
import { readdirSync } from 'node:fs';
import {
  bench,
  flawsFile,
  needsEngine,
  needsEverything,
  type Piece,
  patternsPiece,
  piece,
  systemCommands,
  targetsIn,
  testPieces,
  vitest,
} from './pieces.ts';

const seed = 1;

export function releasePieces(): Piece[] {
  return [
    // What `npm test` only samples.
    ...['unit', 'isolated', 'contracts', 'e2e', 'containers'].map((stage) =>
      piece(`all/${stage}`, [['scripts/test.mjs', '--all', stage]], needsEverything),
    ),
    patternsPiece(seed),
    piece('regressions', [bench('regressions')], [...needsEngine, 'lockstep']),
    libraryFindings(),
    // The simulator proves every flaw. One of each mechanism shows that it also works on containers.
    piece('first-flaws', [vitest(flawsFile, '-t', 'the first flaw')], needsEngine),
    ...targetsIn('systems').map(systemPiece),
    ...testPieces('release'),
  ];
}

/** Each library finding, without pitchpole and with real timers. A script fails if the behaviour is gone. */
function libraryFindings(): Piece {
  const folder = 'targets/libraries/reproductions';
  const commands = readdirSync(folder).map((file) => [`${folder}/${file}`]);
  return piece('libraries', commands);
}

function systemPiece(name: string): Piece {
  // All patterns of Vitess take 20 minutes, so the soak job runs them.
  const patterns = name === 'vitess' ? 'vitess/reshard' : name;
  return piece(`systems/${name}`, systemCommands(name, patterns, seed), needsEngine);
}
