/** A user's config file as it was written for `bd3bd5ce`. Never edit it. */
import { defineConfig, defineService, log } from 'pitchpole';

const journal = defineService({
  name: 'journal',
  programs: { app: { entry: './journal.mjs', ports: [8080] } },
  implements: log({
    survives: 'kill',
    client: {
      append: ({ input, post }) => post(`/${encodeURIComponent(input)}`),
      poll: ({ input, get }) => get(`/${input}`),
    },
  }),
});

export default defineConfig({ targets: [journal] });
