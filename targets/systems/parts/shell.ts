/** Fragments of the shell scripts that prepare images and start containers. */

/** A container `command` that stops at the first failing line. */
export const script = (...lines: readonly string[]): readonly string[] => ['bash', '-ec', lines.join('\n')];

export const writeFile = (path: string, text: string): string => `cat > ${path} <<'END'\n${text}\nEND`;

/** Formats one option per line, such as `name=value`. */
export const optionLines = (options: Readonly<Record<string, unknown>>, separator: string): string =>
  Object.entries(options)
    .map(([name, value]) => `${name}${separator}${value}`)
    .join('\n');

/**
 * Copies the image's `/template` on the first start. The copy is synced, so that a power failure loses only what the
 * system itself did not sync.
 */
export const fromTemplate = (folder: string): string =>
  `if [ ! -d ${folder} ]; then rm -rf /data/new; cp -a /template /data/new; find /data/new -exec sync {} +; mv /data/new ${folder}; sync /data; fi`;

/**
 * Waits until host names resolve. A name resolves only while its container runs, and some programs look it up only
 * once.
 */
export const untilResolved = (hosts: readonly string[]): string =>
  `for host in ${hosts.join(' ')}; do until getent hosts $host >/dev/null; do sleep 0.1; done; done`;
