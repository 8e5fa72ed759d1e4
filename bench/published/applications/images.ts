/** Builds the images of the field trial from the package registries, on demand. The applications' code stays out of this repository. */
import { execFileSync, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ImageRecipe } from '#harness/core/model/target';
import { connectEngine } from '#harness/worlds/docker/engine/engine';
import { targetImage } from '#harness/worlds/docker/images/images';
import { mongodb } from '#test/applications/protocols/servers';
import { provideOfficialImages } from '#test/examples/images';

interface Packages {
  readonly pip?: readonly string[];
  /** Python packages that have no wheel. They are built on the host, so they must be pure Python. */
  readonly pipSources?: readonly string[];
  readonly npm?: readonly string[];
  readonly go?: string;
  /** Default: PostgreSQL. */
  readonly store?: 'mariadb' | 'mongodb';
}

const applications = {
  kinto: { pip: ['kinto==26.5.0', 'sqlalchemy', 'zope.sqlalchemy', 'psycopg2-binary'] },
  oscar: {
    pip: ['django-oscar-api==3.3.0', 'django-oscar==4.2.1', 'psycopg2-binary', 'waitress', 'packaging', 'tzdata'],
    pipSources: ['django-haystack==3.4.0'],
  },
  synapse: { pip: ['matrix-synapse==1.163.2', 'psycopg2-binary'] },
  wagtail: { pip: ['wagtail==8.1.1', 'psycopg[binary]', 'waitress', 'tzdata'] },
  jupyterhub: { pip: ['jupyterhub==6.1.1', 'pymysql'], npm: ['configurable-http-proxy@5.3.0'], store: 'mariadb' },
  parse: { npm: ['parse-server@9.12.0'], store: 'mongodb' },
  vendure: { npm: ['@vendure/core@3.8.2', 'pg@8.23.1'] },
  miniflux: { go: 'miniflux.app/v2@v2.3.5' },
  unleash: { npm: ['unleash-server@6.10.1'] },
  keystone: { pip: ['keystone==30.0.0', 'pymysql', 'waitress'], store: 'mariadb' },
  gnocchi: { pip: ['gnocchi[mysql,redis]==4.7.1', 'async-timeout', 'psycopg2-binary', 'waitress'] },
  // Not in the trial: the tests of `record` use its admin site.
  django: { pip: ['django==5.2.*', 'psycopg2-binary', 'waitress', 'tzdata'] },
} satisfies Record<string, Packages>;

export type Application = keyof typeof applications;
export const applicationNames = Object.keys(applications) as Application[];

export const imageOf = (recipe: ImageRecipe) => targetImage(recipe, { engine: connectEngine() });
export const build = (context: string, tag: string, input: string) =>
  execFileSync('docker', ['build', '--tag', tag, '--file', '-', context], { input, stdio: 'pipe' });

const pip = (context: string, words: readonly string[]) =>
  execFileSync('python3', ['-m', 'pip', 'install', '-q', '--target', join(context, 'site'), ...words]);

/** The start of a Dockerfile for Python with these packages, which are put into the build context. */
export async function pythonWith(context: string, packages: readonly string[]): Promise<string> {
  pip(context, ['--python-version', '3.11.2', '--only-binary', ':all:', ...packages]);
  return `FROM ${await imageOf({ name: 'python', packages: ['python3'] })}
COPY site /opt/site
ENV PYTHONPATH=/opt/site PATH=/opt/site/bin:$PATH
RUN sed -i '1s|^#!.*python.*|#!/usr/bin/python3|' /opt/site/bin/*`;
}

/** Installs the packages on the host, because a build may have no network, and returns the Dockerfile. */
async function install(context: string, packages: Packages): Promise<string> {
  const run = (program: string, ...words: string[]) =>
    execFileSync(program, words, { cwd: context, env: { ...process.env, CGO_ENABLED: '0' }, stdio: 'pipe' });
  const lines = packages.pip
    ? [await pythonWith(context, packages.pip), 'RUN python3 -m compileall -q /opt/site || true']
    : ['FROM node:lts-slim'];
  if (packages.pipSources) pip(context, ['--no-deps', '--upgrade', ...packages.pipSources]);
  if (packages.npm) {
    // Install scripts are where packages report their installation.
    run('npm', 'install', '--prefix', '.', '--ignore-scripts', '--no-audit', '--no-fund', ...packages.npm);
    lines.push('COPY node_modules /srv/node_modules', 'ENV PATH=/srv/node_modules/.bin:$PATH');
  }
  if (packages.go) {
    run('go', 'mod', 'init', 'application');
    run('go', 'get', '-tool', packages.go);
    run('go', 'build', '-o', 'bin/', 'tool');
    lines.push('COPY bin /usr/local/bin');
  }
  return lines.join('\n');
}

/** Makes sure that the engine has `pitchpole-test/<name>` with the pinned packages, and the image of its store. */
export async function provideApplication(name: Application): Promise<void> {
  const packages: Packages = applications[name];
  await provideOfficialImages('shop');
  if (packages.store === 'mariadb') await provideOfficialImages('payouts');
  if (packages.store === 'mongodb')
    execFileSync('docker', ['tag', await imageOf(mongodb.recipe), 'pitchpole-test/mongo']);

  const tag = `pitchpole-test/${name}`;
  const hash = createHash('sha256').update(JSON.stringify(packages)).digest('hex');
  const built = spawnSync('docker', ['inspect', '--format', '{{.Config.Labels.packages}}', tag], { encoding: 'utf8' });
  if (built.stdout.trim() === hash) return;
  const context = mkdtempSync(join(tmpdir(), 'pitchpole-application-'));
  try {
    build(context, tag, `${await install(context, packages)}\nLABEL packages=${hash}`);
  } finally {
    rmSync(context, { recursive: true });
  }
}
