import { HarnessError } from '../../../core/util/errors.ts';
import { INSTALL_COMPOSE, type Request, type Resolution } from '../request.ts';

export function resolveBuiltIn({ files }: Request): Resolution {
  throw new HarnessError({
    code: 'bad-usage',
    message: `\`${files[0]}\` needs Docker Compose.`,
    hint: INSTALL_COMPOSE,
  });
}
