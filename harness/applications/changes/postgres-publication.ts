/**
 * From version 18, the server refuses to update a published table that has `REPLICA IDENTITY FULL` and a generated column. So an event
 * trigger takes a table out of pitchpole's publications in the statement that adds one. In `pg_catalog`, its function outlasts
 * `DROP SCHEMA public`.
 */
const unpublishGenerated = `DO $outer$ BEGIN
  IF current_setting('server_version_num')::int < 180000 OR current_setting('is_superuser') <> 'on'
    OR EXISTS (SELECT FROM pg_event_trigger WHERE evtname = 'pitchpole') THEN RETURN; END IF;
  CREATE OR REPLACE FUNCTION pg_catalog.pitchpole_unpublish() RETURNS event_trigger LANGUAGE plpgsql SECURITY DEFINER AS $inner$
  DECLARE publication name; relation regclass; relations regclass[] := '{}';
  BEGIN
    FOR publication, relation IN SELECT pubname, prrelid FROM pg_publication_rel JOIN pg_publication p ON p.oid = prpubid
      WHERE pubname ~ '^pitchpole_[0-9a-f]+$' AND EXISTS (SELECT FROM pg_attribute WHERE attrelid = prrelid AND attgenerated <> '')
    LOOP
      EXECUTE format('ALTER PUBLICATION %I DROP TABLE ONLY %s', publication, relation);
      relations := relations || relation;
    END LOOP;
    FOREACH relation IN ARRAY relations LOOP
      EXECUTE format('ALTER TABLE %s REPLICA IDENTITY DEFAULT', relation);
    END LOOP;
  END $inner$;
  CREATE EVENT TRIGGER pitchpole ON ddl_command_end WHEN TAG IN ('ALTER TABLE') EXECUTE PROCEDURE pitchpole_unpublish();
  ALTER EVENT TRIGGER pitchpole ENABLE ALWAYS;
END $outer$`;

/** @param tables as SQL */
export function createPublication(name: string, tables: readonly string[] = []): string {
  const members = tables.length === 0 ? '' : `FOR TABLE ${tables.map((table) => `ONLY ${table}`).join(', ')}`;
  return `CREATE PUBLICATION ${name} ${members}; ${unpublishGenerated}`;
}
