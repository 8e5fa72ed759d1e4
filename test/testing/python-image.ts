/** The image that pages of the docs build upon: pulled where there is a registry, else made of this Debian's packages. */
import { connectEngine } from '../../harness/docker/engine/engine.ts';
import { targetImage } from '../../harness/docker/images/images.ts';
import { foreignImage } from '../../harness/docker/images/pull.ts';

export async function pythonImage(): Promise<void> {
  const making = { engine: connectEngine(), progress: undefined };
  const [repo, tag] = ['python', '3-slim'];
  try {
    await foreignImage(`${repo}:${tag}`, making);
  } catch {
    const made = await targetImage({ name: 'python', packages: ['python3'] }, making);
    await making.engine.getImage(made).tag({ repo, tag });
  }
}
