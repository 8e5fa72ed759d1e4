/** Packs folders for an image layer with the host's `tar`, which may be GNU's or, on macOS, libarchive's. */
import { execa } from 'execa';

/** Packs `names` in `folder`, owned by root, with links and modes preserved. */
export async function packAsRoot(archive: string, folder: string, names: readonly string[]): Promise<void> {
  const { stdout } = await execa('tar', ['--version'], { reject: false });
  // Without COPYFILE_DISABLE, macOS adds a `._name` file for each file that has extended attributes.
  const env = { COPYFILE_DISABLE: '1' };
  await execa('tar', ['-C', folder, ...ownerFlags(stdout ?? ''), '-cf', archive, ...names], { env });
}

/** Exported for its test. Other programs, such as BusyBox, have no such flags, and the files keep their owner. */
export function ownerFlags(version: string): readonly string[] {
  if (version.includes('GNU tar')) return ['--owner=0', '--group=0', '--numeric-owner'];
  return version.includes('bsdtar') ? ['--uid', '0', '--gid', '0', '--numeric-owner', '--no-xattrs'] : [];
}
