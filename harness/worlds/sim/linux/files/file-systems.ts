/** The file systems of a container, as `stat`, `statfs` and `/proc/mounts` describe them. */

export interface FileSystem {
  /** The minor number of its device. The major number is 0. */
  readonly device: number;
  readonly source: string;
  readonly type: string;
  readonly magic: number;
}

const ext4 = { type: 'ext4', magic: 0xef53 };

export const fileSystems = {
  root: { device: 1, source: '/dev/sda1', ...ext4, at: '/' },
  data: { device: 2, source: '/dev/sda2', ...ext4 },
  proc: { device: 3, source: 'proc', type: 'proc', magic: 0x9fa0, at: '/proc' },
  sys: { device: 4, source: 'sysfs', type: 'sysfs', magic: 0x6265_6572, at: '/sys' },
  dev: { device: 5, source: 'tmpfs', type: 'tmpfs', magic: 0x0102_1994, at: '/dev' },
} as const;
