/** Builds a library's server with all of its mistakes in it, each behind a switch. */
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';

export interface Library {
  /** Its folder here. */
  readonly name: string;
  /** The release to which the line numbers in `edits` belong. */
  readonly module: string;
  /** The folder with the server's source. */
  readonly server: string;
}

export const libraries: readonly Library[] = [
  { name: 'hashicorp', module: 'github.com/hashicorp/raft@v1.7.3', server: '../published/kit/raft' },
  { name: 'etcd', module: 'go.etcd.io/raft/v3@v3.6.0', server: 'etcd/server' },
];

const here = import.meta.dirname;

export function casesOf({ name }: Library): string[] {
  const [, ...rows] = readFileSync(join(here, name, 'cases.tsv'), 'utf8')
    .trim()
    .split('\n');
  return rows.map((row) => row.slice(0, row.indexOf('\t')));
}

/** Returns the folder of a project with the config and the built server. */
export function build({ name, module, server }: Library): string {
  const project = resolve('.pitchpole/bench/planted', name);
  const source = join(project, 'source');
  function run(program: string, ...args: string[]): string {
    return execFileSync(program, args, { cwd: source, encoding: 'utf8', env: { ...process.env, CGO_ENABLED: '0' } });
  }
  rmSync(source, { recursive: true, force: true });
  mkdirSync(source, { recursive: true });
  const download: { Dir: string } = JSON.parse(run('go', 'mod', 'download', '-json', module));
  run('cp', '-R', download.Dir, 'raft');
  run('chmod', '-R', 'u+w', 'raft');
  cpSync(join(here, 'planted.go'), join(source, 'raft/planted.go'));
  cpSync(join(here, server), source, { recursive: true });
  cpSync(join(here, name, 'go.mod'), join(source, 'go.mod'));
  insertEdits(join(here, name, 'edits'), source);
  run('go', 'build', '-mod=mod', '-trimpath', '-buildvcs=false', '-o', '../app/server', '.');
  cpSync(join(here, 'pitchpole.config.ts'), join(project, 'pitchpole.config.ts'));
  return project;
}

/** Inserts each block of the edits. A block starts with `@ FILE LINE`, and goes before that line of the unchanged file. */
function insertEdits(edits: string, source: string): void {
  const files = new Map<string, string[]>();
  for (const name of readdirSync(edits).sort()) {
    for (const block of readFileSync(join(edits, name), 'utf8').split(/^@ /m).slice(1)) {
      const [, file = '', line = '', text = ''] = /^(\S+) (\d+)\n(.*)$/s.exec(block) ?? [];
      const path = join(source, file);
      const lines = files.get(path) ?? (existsSync(path) ? readFileSync(path, 'utf8').split('\n') : ['']);
      const index = Number(line) - 1;
      files.set(path, lines.with(index, text + lines[index]));
    }
  }
  for (const [path, lines] of files) writeFileSync(path, lines.join('\n'));
}
