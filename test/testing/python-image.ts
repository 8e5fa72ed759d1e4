/** Provides the tutorials' base image. It is pulled if a registry is reachable, or else built from the host's Debian packages. */
import { connectEngine } from '../../harness/worlds/docker/engine/engine.ts';
import { targetImage } from '../../harness/worlds/docker/images/images.ts';
import { requireExternalImage } from '../../harness/worlds/docker/images/pull.ts';

export async function pythonImage(): Promise<void> {
  const making = { engine: connectEngine(), progress: undefined };
  const [repo, tag] = ['python', '3-slim'];
  try {
    await requireExternalImage(`${repo}:${tag}`, making);
  } catch {
    const made = await targetImage({ name: 'python', packages: ['python3'] }, making);
    await making.engine.getImage(made).tag({ repo, tag });
  }
}
