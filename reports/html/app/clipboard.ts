/** Copies a text, and resolves to what the reader should be told. */
export async function copy(text: string): Promise<string> {
  try {
    await navigator.clipboard.writeText(text);
    return 'copied';
  } catch {
    return 'the browser blocked access to the clipboard';
  }
}
