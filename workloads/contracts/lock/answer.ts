/** The answer of `acquire`. Any further field could mean "no", so an answer that has one is unusable. */
import { z } from 'zod';

const grant = z
  .strictObject({ token: z.number().optional(), id: z.string().min(1).optional() })
  .refine(({ token, id }) => (token ?? id) !== undefined);

export const answer = z
  .union([z.boolean(), grant])
  .describe(
    '`false` for a refusal, and for a grant `true`, `{ token }` with a number or `{ id }` with a string, without other fields',
  );
