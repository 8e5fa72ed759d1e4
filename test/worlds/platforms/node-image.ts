/**
 * A stand-in for `node:<version>-bookworm-slim`. Like the original, it has Debian's required packages, apt, and Node.js with
 * its libraries. Its apt installs from a folder in the image, because the sandbox has no network.
 */
import { copyFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { sourceOf } from './debian.ts';
import { dropCopiedMounts } from './sandbox.ts';

/** Returns the path of the image's only layer. `installable` names the packages that its apt can install. */
export async function buildNodeLayer(folder: string, node: string, installable: readonly string[]): Promise<string> {
  const root = join(folder, 'node-image');
  const download = `
    mkdir -p "$1/srv/partial" && cd "$1/srv" &&
    APT_CONFIG=$MMDEBSTRAP_APT_CONFIG apt-get -qq -o Dir::Cache::archives="$1/srv" install --download-only ${installable.join(' ')} &&
    dpkg-scanpackages . > Packages`;
  await execa('flock', [
    ...['--shared', folder, 'unshare', '--mount', 'sh', '-c', `${dropCopiedMounts}; exec "$@"`, 'sh'],
    ...['mmdebstrap', '--variant=minbase', '--include=libatomic1'],
    // Otherwise, the package `usrmerge` brings all of Perl, which the original lacks.
    '--hook-dir=/usr/share/mmdebstrap/hooks/merged-usr',
    ...['doc', 'locale'].map((name) => `--dpkgopt=path-exclude=/usr/share/${name}/*`),
    '--dpkgopt=force-unsafe-io',
    `--customize-hook=${download}`,
    ...['bookworm', root, await sourceOf('bookworm')],
  ]);
  writeFileSync(join(root, 'etc/apt/sources.list'), 'deb [trusted=yes] file:/srv ./\n');
  writeFileSync(join(root, 'usr/sbin/policy-rc.d'), '#!/bin/sh\nexit 101\n', { mode: 0o755 });
  copyFileSync(node, join(root, 'usr/local/bin/node'));
  await execa('tar', ['-cf', `${root}.tar`, '-C', root, '--exclude=./dev/*', '.']);
  return `${root}.tar`;
}
