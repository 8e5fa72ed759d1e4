/** Linux writes files back in pages of this many bytes. */
export const pageSize = 4096;
