/** Pieces of the scripts that prepare images and start containers. */

/** `command` of a container: it ends at the first line that fails. */
export const script = (...lines: readonly string[]): readonly string[] => ['bash', '-ec', lines.join('\n')];

export const writeFile = (path: string, text: string): string => `cat > ${path} <<'END'\n${text}\nEND`;

/** A line for each option, such as `name=value`. */
export const optionLines = (options: Readonly<Record<string, unknown>>, separator: string): string =>
  Object.entries(options)
    .map(([name, value]) => `${name}${separator}${value}`)
    .join('\n');

/** The first start copies the image's `/template`. It is synced: a power failure is to take only what the system did not sync. */
export const fromTemplate = (folder: string): string =>
  `if [ ! -d ${folder} ]; then rm -rf /data/new; cp -a /template /data/new; find /data/new -exec sync {} +; mv /data/new ${folder}; sync /data; fi`;

/** Names resolve only while their containers run, and some programs look them up only once. */
export const untilResolved = (hosts: readonly string[]): string =>
  `for host in ${hosts.join(' ')}; do until getent hosts $host >/dev/null; do sleep 0.1; done; done`;
