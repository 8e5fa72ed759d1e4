/**
 * Lists what a run has left on the host outside the engine: processes, mounts, network interfaces and packet filter
 * rules. Works only as root on the engine's host.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { execa } from 'execa';

export async function tracesOf(run: string): Promise<string[]> {
  return [...processes(run), ...mounts(run), ...interfaces(run), ...(await rules(run))];
}

/** The agent and its daemons have the run id in their environment. */
function processes(run: string): string[] {
  return readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .flatMap((pid) => {
      try {
        const environment = readFileSync(`/proc/${pid}/environ`, 'latin1').split('\0');
        if (!environment.includes(`PITCHPOLE_RUN=${run}`)) return [];
        return [`process ${pid}: ${readFileSync(`/proc/${pid}/cmdline`, 'latin1').split('\0')[0]}`];
      } catch {
        return []; // The process has exited.
      }
    });
}

const mounts = (run: string): string[] =>
  readFileSync('/proc/self/mountinfo', 'utf8')
    .split('\n')
    .filter((line) => line.includes(`pitchpole-${run}`))
    .map((line) => `mount ${line.split(' ')[4]}`);

const interfaces = (run: string): string[] =>
  readdirSync('/sys/class/net')
    .filter((name) => name === `pp-${run}`)
    .map((name) => `interface ${name}`);

/** Rules in the host's namespace. pitchpole adds none there, but the engine adds some for the run's network. */
async function rules(run: string): Promise<string[]> {
  const { stdout = '' } = await execa('iptables-save', [], { reject: false });
  return stdout
    .split('\n')
    .filter((line) => line.includes(`PP-${run}`) || line.includes(`pp-${run}`))
    .map((line) => `rule ${line}`);
}
