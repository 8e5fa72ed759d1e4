/** How the files of a replica can be damaged. The public types name these, so this file imports nothing. */
export const damages = ['bit-flip', 'cut-short', 'wipe'] as const;

export type Damage = (typeof damages)[number];
