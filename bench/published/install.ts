/** Installs one release of a case as a project of its own, which is kept for the next run. */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { cpSync, existsSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { ImageRecipe } from '../../harness/core/model/target.ts';
import type { Case, Release } from './case.ts';

const kit = fileURLToPath(new URL('./kit', import.meta.url));
const javaModules = 'java.se,jdk.httpserver,jdk.management,jdk.unsupported';
/** The simulator reads each mounted file. */
const unusedOfConda = [
  'include',
  'man',
  'conda-meta',
  'share/doc',
  'share/man',
  'share/locale',
  'share/terminfo',
  'lib/terminfo',
];
const npmFlags = ['--ignore-scripts', '--no-audit', '--no-fund', '--legacy-peer-deps'];
const cargoManifest = `[package]
name = "server"
edition = "2021"
[[bin]]
name = "server"
path = "server.rs"
[profile.release]
opt-level = 1
`;

export interface Installed {
  /** The service, with its packages. */
  readonly app: string;
  /** The folder of `pitchpole.config.ts`. */
  readonly project: string;
}

/** The image of a case of the kind `deb`. Cases with the same packages share it. */
export const recipeOf = (one: Case, release: Release): ImageRecipe => ({
  name: 'published',
  packages: packagesOf(one, release),
});

export function install(one: Case, release: Release): Installed {
  const { name, folder, KIND, SERVER, CLIENT, FROM_SOURCE, JAVA, NEXT, BESIDE } = one;
  const packages = packagesOf(one, release);
  const digest = createHash('sha256')
    .update([...packages, ...CLIENT, ...BESIDE].join(' '))
    .digest('hex')
    .slice(0, 8);
  const root = resolve('.pitchpole/bench/published', `${name}-${release}-${digest}`);
  const app = join(root, 'app');
  const project = join(root, 'cases', name);
  mkdirSync(app, { recursive: true });
  for (const source of [kit, folder]) cpSync(source, app, { recursive: true });
  if (SERVER !== undefined) cpSync(join(kit, SERVER), app, { recursive: true });
  cpSync(kit, join(root, 'kit'), { recursive: true });
  cpSync(folder, project, { recursive: true });

  const run = (program: string, ...args: string[]): void => {
    execFileSync(program, args, { cwd: app, stdio: 'pipe', env: { ...process.env, CGO_ENABLED: '0' } });
  };
  function fromConda(names: readonly string[], prefix = join(app, 'env')): void {
    run('micromamba', 'create', '-y', '-p', prefix, '--override-channels', '-c', 'conda-forge', ...names);
    for (const unused of unusedOfConda) rmSync(join(prefix, unused), { recursive: true, force: true });
  }
  const marker = join(root, 'installed');
  if (!existsSync(marker)) {
    if (CLIENT.length > 0) run('npm', 'install', ...npmFlags, '--no-save', '--prefix', root, ...CLIENT);
    if (BESIDE.length > 0) fromConda(BESIDE, join(root, 'beside'));
    if (KIND === 'npm') {
      writeFileSync(join(app, 'package.json'), '{}\n');
      run('npm', 'install', ...npmFlags, ...packages);
    } else if (KIND === 'pip') {
      // pip builds a source package for another Python only without its dependencies.
      const platform = ['--python-version', '3.11', ...(FROM_SOURCE ? ['--no-deps'] : ['--only-binary', ':all:'])];
      run('python3', '-m', 'pip', 'install', '--target', 'site', ...platform, ...packages);
    } else if (KIND === 'maven') {
      writeFileSync(join(app, 'pom.xml'), mavenProject(packages));
      run('mvn', '-B', 'dependency:copy', '-DoutputDirectory=jars');
      if (JAVA !== undefined) fromConda([`openjdk=${JAVA}`]);
    } else if (KIND === 'cargo') {
      writeFileSync(join(app, 'Cargo.toml'), cargoManifest);
      run('cargo', 'add', ...packages);
    } else if (KIND === 'conda') {
      fromConda(packages);
    } else if (KIND === 'go') {
      if (!existsSync(join(app, 'go.mod'))) run('go', 'mod', 'init', 'service');
      run('go', 'get', ...packages);
    }
    writeFileSync(marker, '');
  }
  if (KIND === 'go') run('go', 'build', '-mod=mod', '-buildvcs=false', '-o', 'server', '.');
  if (NEXT.length > 0) {
    const { app: next } = install({ ...one, name: `${name}-next`, FIXED: NEXT, NEXT: [] }, 'fixed');
    cpSync(join(next, 'server'), join(root, 'next/server'));
  }
  if (KIND === 'cargo') {
    run('cargo', 'build', '--release', '--target-dir', '../target');
    cpSync(join(root, 'target/release/server'), join(app, 'server'));
  }
  if (KIND === 'maven' && JAVA === undefined) {
    const runtime = join(root, '../java-se');
    if (!existsSync(runtime)) {
      run('jlink', '--add-modules', javaModules, '--output', runtime);
      // An archive of the classes shortens each start.
      run(join(runtime, 'bin/java'), '-Xshare:dump');
    }
    run('javac', '-nowarn', '-cp', 'jars/*', ...readdirSync(app).filter((file) => file.endsWith('.java')));
  }
  return { app, project };
}

function packagesOf({ AFFECTED, FIXED, ALSO }: Case, release: Release): string[] {
  return [...(release === 'fixed' ? FIXED : AFFECTED), ...ALSO];
}

/** Lists the jars to copy, so that Maven starts only once. Each is given as `group:artifact:version`. */
function mavenProject(packages: readonly string[]): string {
  const items = packages.map((coordinates) => {
    const [group, artifact, version] = coordinates.split(':');
    return `<artifactItem><groupId>${group}</groupId><artifactId>${artifact}</artifactId><version>${version}</version></artifactItem>`;
  });
  return `<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>bench</groupId><artifactId>server</artifactId><version>0</version>
  <build><plugins><plugin>
    <artifactId>maven-dependency-plugin</artifactId>
    <configuration><artifactItems>${items.join('')}</artifactItems></configuration>
  </plugin></plugins></build>
</project>
`;
}
