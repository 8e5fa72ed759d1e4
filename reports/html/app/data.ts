/** Unpacks the data that a page embeds. */
export async function dataOf(template: HTMLTemplateElement): Promise<string> {
  const packed = atob(template.content.textContent ?? '');
  const bytes = new Uint8Array(packed.length);
  for (let i = 0; i < packed.length; i++) bytes[i] = packed.charCodeAt(i);
  const unzipped = new Blob([bytes]).stream().pipeThrough(new DecompressionStream('gzip'));
  return await new Response(unzipped).text();
}
