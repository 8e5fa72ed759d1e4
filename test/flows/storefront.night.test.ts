/** Runs the first example of "Flows and users" on the application that it describes: Django, Celery, RabbitMQ and PostgreSQL. */
import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { connectEngine } from '../../harness/docker/engine/engine.ts';
import { targetImage } from '../../harness/docker/images/images.ts';
import { provideOfficialImages } from '../examples/images.ts';
import { examplesOf } from '../testing/page.ts';
import { root, run } from '../testing/program.ts';

const stack = join(root, '../shared/data/field-3/applications/storefront');
const [config = ''] = examplesOf('flows.md');

const imageWith = (name: string, packages: string[]) => targetImage({ name, packages }, { engine: connectEngine() });

/** The application's Dockerfile, on a base image with its Python packages. */
async function buildApplication(folder: string, tag: string): Promise<void> {
  const packages = ['django==5.2.*', 'celery==5.7.*', 'gunicorn', 'psycopg[binary]', 'requests', 'tzdata'];
  const platform = ['--python-version', '3.11.2', '--only-binary', ':all:'];
  execFileSync('python3', ['-m', 'pip', 'install', '-q', ...platform, '--target', join(folder, 'site'), ...packages]);
  const base = `FROM ${await imageWith('python', ['python3'])}
COPY site /opt/site
ENV PYTHONPATH=/opt/site PATH=/opt/site/bin:$PATH
RUN sed -i '1s|^#!.*python.*|#!/usr/bin/python3|' /opt/site/bin/*`;
  const input = readFileSync(join(folder, 'Dockerfile'), 'utf8').replace(/^FROM .*/m, () => base);
  execFileSync('docker', ['build', '--tag', tag, '--file', '-', folder], { input, stdio: 'pipe' });
}

/** No registry has the images that the Compose file names, so a second file replaces them. */
const replacements = async (application: string) => ({
  services: {
    ...Object.fromEntries(['web', 'worker', 'migrate'].map((name) => [name, { image: application }])),
    nginx: {
      image: await imageWith('nginx', ['nginx']),
      command: ['sh', '-c', 'mkdir -p /var/lib/nginx /var/log/nginx /run && exec nginx -g "daemon off;"'],
    },
    rabbitmq: {
      image: await imageWith('rabbitmq', ['rabbitmq-server']),
      command: ['/usr/lib/rabbitmq/bin/rabbitmq-server'],
      environment: {
        HOME: '/var/lib/rabbitmq',
        RABBITMQ_LOGS: '-',
        RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS: '+S 1:1 +sbwt none -rabbit loopback_users []',
      },
      // An engine that itself runs in a container may not be able to raise the limit.
      ulimits: { nofile: 4096 },
    },
  },
});

test.skipIf(!existsSync(stack))(
  'without faults, the storefront passes a test of at most 45 lines (needs ../shared)',
  { timeout: 1_800_000 },
  async () => {
    expect(config.trimEnd().split('\n').length).toBeLessThanOrEqual(45);
    const folder = mkdtempSync(join(tmpdir(), 'pitchpole-storefront-'));
    const application = basename(folder).toLowerCase();
    onTestFinished(() => {
      rmSync(folder, { recursive: true });
      spawnSync('docker', ['rmi', application]);
    });
    cpSync(stack, folder, { recursive: true });
    mkdirSync(join(folder, 'node_modules'));
    symlinkSync(root, join(folder, 'node_modules/pitchpole'));
    await provideOfficialImages('shop');
    await buildApplication(join(folder, 'app'), application);
    writeFileSync(join(folder, 'images.yaml'), JSON.stringify(await replacements(application)));
    const files = "['compose.yaml', 'images.yaml']";
    writeFileSync(join(folder, 'pitchpole.config.ts'), config.replace("'compose.yaml'", files));

    const { code, out, err } = await run(['run', 'store/none', '--fail-on', 'unknown'], folder, {
      BUG: '',
      PITCHPOLE_OFFLINE: '1',
    });
    expect(code, out + err).toBe(0);
  },
);
