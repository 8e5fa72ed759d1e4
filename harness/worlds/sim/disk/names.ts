/** A map from whole paths to files that also knows what is in each folder. */
export class Names<File> {
  private readonly files: Map<string, File>;
  /** Built at the first question about a folder, since most programs never ask. */
  private byFolder: Map<string, Set<string>> | undefined;

  constructor(original?: Names<File>) {
    this.files = new Map(original?.files);
  }

  get(name: string): File | undefined {
    return this.files.get(name);
  }

  keys(): MapIterator<string> {
    return this.files.keys();
  }

  values(): MapIterator<File> {
    return this.files.values();
  }

  set(name: string, file: File): void {
    this.files.set(name, file);
    if (this.byFolder !== undefined) index(this.byFolder, name);
  }

  delete(name: string): void {
    this.files.delete(name);
    const siblings = this.byFolder?.get(folderOf(name));
    siblings?.delete(name);
    if (siblings?.size === 0) this.byFolder?.delete(folderOf(name));
  }

  /** The names directly in a folder. */
  in(folder: string): string[] {
    if (this.byFolder === undefined) {
      this.byFolder = new Map();
      for (const name of this.files.keys()) index(this.byFolder, name);
    }
    return [...(this.byFolder.get(folder) ?? [])];
  }
}

const folderOf = (name: string): string => name.slice(0, Math.max(1, name.lastIndexOf('/')));

function index(byFolder: Map<string, Set<string>>, name: string): void {
  const folder = folderOf(name);
  byFolder.set(folder, (byFolder.get(folder) ?? new Set<string>()).add(name));
}
