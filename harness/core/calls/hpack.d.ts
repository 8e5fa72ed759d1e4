/** The part of hpack.js that is used. It has no types of its own. */
declare module 'hpack.js' {
  interface Decompressor {
    write(block: Buffer): void;
    /** @throws Error if the block is malformed */
    execute(): void;
    /** One character per byte. */
    read(): { readonly name: string; readonly value: string } | null;
    updateTableSize(size: number): void;
  }
  const hpack: { readonly decompressor: { create(options: { table: { maxSize: number } }): Decompressor } };
  export default hpack;
}
