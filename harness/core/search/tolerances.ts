/** What a service may list under `tolerates`. A correct one need not survive these, so the search injects them only then. */
export const tolerances = ['full-disk', 'killed-process', 'late-dns', 'new-address'] as const;

export type Tolerance = (typeof tolerances)[number];
