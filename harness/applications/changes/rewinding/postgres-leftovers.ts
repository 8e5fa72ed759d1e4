/** Finds what a PostgreSQL database has besides the rows of its own tables. None of it is rewound. */
import { contentVersion } from '../postgres.ts';
import { maxRows } from '../snapshots.ts';
import { firstUserOid } from './postgres-catalog.ts';
import type { Run } from './session.ts';

const othersQuery = `SELECT format('\`%s\`, which is a %s', relname, CASE relkind WHEN 'm' THEN 'materialized view' ELSE 'foreign table' END)
  FROM pg_class WHERE relkind IN ('m', 'f')
  UNION ALL SELECT 'large objects, which are in no table' WHERE EXISTS (SELECT FROM pg_largeobject_metadata)`;

const extensionTablesQuery = `SELECT extname, c.oid::regclass::text FROM pg_depend
    JOIN pg_class c ON classid = 'pg_class'::regclass AND objid = c.oid JOIN pg_extension e ON e.oid = refobjid
  WHERE deptype = 'e' AND relkind = 'r'`;

const relations = (kinds: string): string => `pg_class WHERE relpersistence <> 't' AND relkind IN (${kinds})`;

/** For each kind, the OID and a text of each object. A fixture that creates the same objects again gives the same texts. */
const definitions = {
  schemas: "SELECT oid, nspname FROM pg_namespace WHERE nspname !~ '^(pg_|public$)'",
  tables: `SELECT oid, oid::regclass FROM ${relations("'r', 'p'")}`,
  sequences: `SELECT oid, oid::regclass FROM ${relations("'S'")}`,
  indexes: `SELECT oid, oid::regclass FROM ${relations("'i'")} AND relnamespace <> 'pg_toast'::regnamespace`,
  views: `SELECT oid, (oid::regclass, pg_get_viewdef(oid)) FROM ${relations("'v'")}`,
  functions: "SELECT oid, (proname, prosrc) FROM pg_proc WHERE pronamespace <> 'pg_catalog'::regnamespace",
  triggers: 'SELECT oid, (tgname, tgenabled) FROM pg_trigger WHERE NOT tgisinternal',
  policies: 'SELECT oid, polname FROM pg_policy',
  enums: 'SELECT oid, enumlabel FROM pg_enum',
  roles: 'SELECT oid, rolname FROM pg_roles',
};
const definitionsQuery = Object.entries(definitions)
  .map(
    ([kind, query]) =>
      `SELECT '${kind}', sum(hashtext(content::text)) FROM (${query}) o (id, content) WHERE id >= ${firstUserOid}`,
  )
  .join(' UNION ALL ');

export class Leftovers {
  /** A clause for each kind of data that is not rewound. */
  readonly data = new Set<string>();
  /** Those of them that are known to have changes which nothing reports. */
  readonly unseen = new Set<string>();
  /** See `RowStore.definitions`. */
  definitions: ReadonlyMap<string, string> = new Map();
  private extensionTables: readonly { readonly quoted: string; readonly clause: string }[] = [];
  private readonly versions = new Map<string, unknown>();

  async readCatalog(run: Run): Promise<void> {
    for (const [clause] of await run(othersQuery)) this.data.add(String(clause));
    this.definitions = new Map((await run(definitionsQuery)).map(([kind, sum]) => [String(kind), String(sum)]));
    this.extensionTables = (await run(extensionTablesQuery)).map(([extension, quoted]) => ({
      quoted: String(quoted),
      clause: `the tables of the extension \`${extension}\``,
    }));
  }

  /** Their rows may describe other objects, so writing them back could break the extension. Most of them never change. */
  async checkExtensionTables(run: Run): Promise<void> {
    const tables = this.extensionTables.filter(({ clause }) => !this.data.has(clause));
    if (tables.length === 0) return;
    const reads = tables.map(
      ({ quoted }) =>
        `(SELECT ${contentVersion} FROM (SELECT ctid, xmin FROM ONLY ${quoted} LIMIT ${maxRows + 1}) t HAVING count(*) <= ${maxRows})`,
    );
    const versions = (await run(`SELECT ARRAY[${reads}]`))[0]?.[0] as readonly (string | null)[];
    for (const [index, { quoted, clause }] of tables.entries()) {
      const version = versions[index];
      const isTooLarge = version === null;
      const hasChanged = this.versions.has(quoted) && this.versions.get(quoted) !== version;
      if (isTooLarge || hasChanged) this.data.add(clause);
      if (hasChanged) this.unseen.add(clause);
      this.versions.set(quoted, version);
    }
  }
}
