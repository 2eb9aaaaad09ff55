-- A backup that verdigris 0.6.0 has written. The script `record` beside it has generated this file.
PRAGMA foreign_keys=OFF;
BEGIN TRANSACTION;
CREATE TABLE __vg_state(key TEXT PRIMARY KEY NOT NULL, value) WITHOUT ROWID;
INSERT INTO __vg_state VALUES('format',26);
INSERT INTO __vg_state VALUES('former 1',1);
INSERT INTO __vg_state VALUES('nobodys',1);
INSERT INTO __vg_state VALUES('typed_placeholders',1);
CREATE TABLE __vg_site(ordinal INTEGER PRIMARY KEY, site_id BLOB NOT NULL UNIQUE);
INSERT INTO __vg_site VALUES(1,X'048289bf9051424f9b5ebd8db5d04f65');
CREATE TABLE __vg_table(id INTEGER PRIMARY KEY, name TEXT NOT NULL,
    key_columns INTEGER NOT NULL, originals INTEGER NOT NULL,
    present INTEGER NOT NULL, UNIQUE (name, key_columns));
INSERT INTO __vg_table VALUES(1,'__vg_schema',3,3,1);
INSERT INTO __vg_table VALUES(2,'migrations',1,0,1);
INSERT INTO __vg_table VALUES(3,'people__vg_hidden',1,2,0);
INSERT INTO __vg_table VALUES(4,'people',1,2,1);
CREATE TABLE __vg_column(tbl INTEGER NOT NULL, id INTEGER NOT NULL, name TEXT NOT NULL,
    present INTEGER NOT NULL, PRIMARY KEY (tbl, id)) WITHOUT ROWID;
INSERT INTO __vg_column VALUES(1,0,'position',1);
INSERT INTO __vg_column VALUES(1,1,'definition',1);
INSERT INTO __vg_column VALUES(1,2,'past',1);
INSERT INTO __vg_column VALUES(3,0,'name',0);
INSERT INTO __vg_column VALUES(3,1,'phone',0);
INSERT INTO __vg_column VALUES(4,0,'name',1);
INSERT INTO __vg_column VALUES(4,1,'phone',2);
CREATE TABLE __vg_attic(tbl INTEGER NOT NULL, key BLOB NOT NULL, col INTEGER NOT NULL,
    value, PRIMARY KEY (tbl, key, col)) WITHOUT ROWID;
CREATE TABLE __vg_log(site INTEGER NOT NULL, version INTEGER NOT NULL,
    first_seq INTEGER NOT NULL, last_seq INTEGER NOT NULL, ts INTEGER NOT NULL,
    entries BLOB NOT NULL, context BLOB, PRIMARY KEY (site, version, first_seq)) WITHOUT ROWID;
INSERT INTO __vg_log VALUES(1,1,0,6,7727040551386655872,X'400115030b0a6d6967726174696f6e730b055441424c45030e0f06434f4c554d4e0b066e756d626572020f0670656f706c650b055441424c45030a0b06434f4c554d4e0b0269641205046e616d6512060570686f6e65400203010901',X'00');
INSERT INTO __vg_log VALUES(1,2,0,1,7727040561178790336,X'400302010101020901',X'00');
INSERT INTO __vg_log VALUES(1,3,0,18,7727040576366921344,X'400115030b0a6e65775f70656f706c650b055441424c45030e0b06434f4c554d4e0b0269641605046e616d6516060570686f6e654004020101010209014103010101020901400115030b0670656f706c650b06434f4c554d4e0b0269640a130e434f4c554d4e2044524f505045440b0269640a0d06434f4c554d4e0b046e616d650a150e434f4c554d4e2044524f505045440b046e616d650a0e06434f4c554d4e0b0570686f6e650a160e434f4c554d4e2044524f505045440b0570686f6e650a07055441424c45030a0f0d5441424c452044524f505045440302180a6e65775f70656f706c650b0a5441424c45204e414d45030e19175441424c452041465445522044524f502070656f706c6503400203010902',X'00');
INSERT INTO __vg_log VALUES(1,4,0,0,7727040584293597008,X'400403010902',X'00');
CREATE TABLE __vg_book(site INTEGER PRIMARY KEY, head INTEGER NOT NULL);
INSERT INTO __vg_book VALUES(1,4);
CREATE TABLE __vg_gap(site INTEGER NOT NULL, first INTEGER NOT NULL,
    last INTEGER NOT NULL, PRIMARY KEY (site, first)) WITHOUT ROWID;
CREATE TABLE __vg_buffer(site INTEGER NOT NULL, version INTEGER NOT NULL,
    first_seq INTEGER NOT NULL, last_seq INTEGER NOT NULL,
    last_of_version INTEGER NOT NULL, ts INTEGER NOT NULL, changes BLOB NOT NULL,
    PRIMARY KEY (site, version, first_seq, last_seq)) WITHOUT ROWID;
CREATE TABLE __vg_parked(site INTEGER NOT NULL, version INTEGER NOT NULL,
    reason TEXT NOT NULL, PRIMARY KEY (site, version)) WITHOUT ROWID;
CREATE TABLE __vg_member(actor BLOB PRIMARY KEY NOT NULL, ip BLOB NOT NULL,
    port INTEGER NOT NULL, birth INTEGER NOT NULL, cluster INTEGER NOT NULL,
    incarnation INTEGER NOT NULL, liveness TEXT NOT NULL,
    rtt_min_nanos INTEGER) WITHOUT ROWID;
CREATE TABLE __vg_epoch(actor BLOB NOT NULL, id INTEGER NOT NULL,
  first INTEGER NOT NULL, last INTEGER NOT NULL, is_open INTEGER NOT NULL,
  PRIMARY KEY (actor, id)) WITHOUT ROWID
;
INSERT INTO __vg_epoch VALUES(X'048289bf9051424f9b5ebd8db5d04f65',1931760129224679778,1,4,0);
CREATE TABLE verdigris_discarded_writes(id INTEGER PRIMARY KEY, cause TEXT NOT NULL,
  table_name TEXT NOT NULL, "key" ANY, column_name TEXT,
  value ANY, actor TEXT NOT NULL, version INTEGER NOT NULL, written_at TEXT NOT NULL,
  winner_value ANY, winner_actor TEXT NOT NULL, winner_version INTEGER NOT NULL,
  winner_written_at TEXT NOT NULL, recorded_at TEXT NOT NULL, pk BLOB NOT NULL) STRICT;
CREATE TABLE __vg_schema(tbl TEXT NOT NULL, kind TEXT NOT NULL, name TEXT NOT NULL, position INTEGER, definition TEXT, past TEXT, PRIMARY KEY (tbl, kind, name)) WITHOUT ROWID;
INSERT INTO __vg_schema VALUES('migrations','COLUMN','number',1,'',NULL);
INSERT INTO __vg_schema VALUES('migrations','TABLE','',0,'CREATE TABLE migrations (number INTEGER PRIMARY KEY NOT NULL)',NULL);
INSERT INTO __vg_schema VALUES('new_people','COLUMN','id',1,'',NULL);
INSERT INTO __vg_schema VALUES('new_people','COLUMN','name',2,'name TEXT DEFAULT ''m2''',NULL);
INSERT INTO __vg_schema VALUES('new_people','COLUMN','phone',3,'phone INTEGER NOT NULL UNIQUE DEFAULT 0',NULL);
INSERT INTO __vg_schema VALUES('new_people','TABLE','',0,'CREATE TABLE new_people (id INTEGER PRIMARY KEY NOT NULL)',NULL);
INSERT INTO __vg_schema VALUES('new_people','TABLE AFTER DROP people','',NULL,'people',NULL);
INSERT INTO __vg_schema VALUES('new_people','TABLE NAME','',NULL,'people',NULL);
INSERT INTO __vg_schema VALUES('people','COLUMN','id',1,NULL,'');
INSERT INTO __vg_schema VALUES('people','COLUMN','name',2,NULL,'name TEXT DEFAULT ''m1''');
INSERT INTO __vg_schema VALUES('people','COLUMN','phone',3,NULL,'phone INTEGER NOT NULL UNIQUE DEFAULT 0');
INSERT INTO __vg_schema VALUES('people','COLUMN DROPPED','id',NULL,'',NULL);
INSERT INTO __vg_schema VALUES('people','COLUMN DROPPED','name',NULL,'',NULL);
INSERT INTO __vg_schema VALUES('people','COLUMN DROPPED','phone',NULL,'',NULL);
INSERT INTO __vg_schema VALUES('people','TABLE','',0,NULL,'CREATE TABLE people (id INTEGER PRIMARY KEY NOT NULL)');
INSERT INTO __vg_schema VALUES('people','TABLE DROPPED','',NULL,'',NULL);
CREATE TABLE IF NOT EXISTS "__vg_schema__vg_clock"("tbl", "kind", "name", "__vg_cl" INTEGER, "__vg_site" INTEGER NOT NULL, "__vg_ver" INTEGER NOT NULL, "__vg_cells" BLOB, PRIMARY KEY ("tbl", "kind", "name")) WITHOUT ROWID;
INSERT INTO __vg_schema__vg_clock VALUES('migrations','COLUMN','number',NULL,1,1,NULL);
INSERT INTO __vg_schema__vg_clock VALUES('migrations','TABLE','',NULL,1,1,NULL);
INSERT INTO __vg_schema__vg_clock VALUES('new_people','COLUMN','id',NULL,1,3,NULL);
INSERT INTO __vg_schema__vg_clock VALUES('new_people','COLUMN','name',NULL,1,3,NULL);
INSERT INTO __vg_schema__vg_clock VALUES('new_people','COLUMN','phone',NULL,1,3,NULL);
INSERT INTO __vg_schema__vg_clock VALUES('new_people','TABLE','',NULL,1,3,NULL);
INSERT INTO __vg_schema__vg_clock VALUES('new_people','TABLE AFTER DROP people','',NULL,1,3,NULL);
INSERT INTO __vg_schema__vg_clock VALUES('new_people','TABLE NAME','',NULL,1,3,NULL);
INSERT INTO __vg_schema__vg_clock VALUES('people','COLUMN','id',NULL,1,1,X'0702020103');
INSERT INTO __vg_schema__vg_clock VALUES('people','COLUMN','name',NULL,1,1,X'0702020103');
INSERT INTO __vg_schema__vg_clock VALUES('people','COLUMN','phone',NULL,1,1,X'0702020103');
INSERT INTO __vg_schema__vg_clock VALUES('people','COLUMN DROPPED','id',NULL,1,3,NULL);
INSERT INTO __vg_schema__vg_clock VALUES('people','COLUMN DROPPED','name',NULL,1,3,NULL);
INSERT INTO __vg_schema__vg_clock VALUES('people','COLUMN DROPPED','phone',NULL,1,3,NULL);
INSERT INTO __vg_schema__vg_clock VALUES('people','TABLE','',NULL,1,1,X'0702020103');
INSERT INTO __vg_schema__vg_clock VALUES('people','TABLE DROPPED','',NULL,1,3,NULL);
CREATE TABLE __vg_followed(tbl TEXT NOT NULL, kind TEXT NOT NULL, name TEXT NOT NULL, definition TEXT, overruled TEXT, refused TEXT, PRIMARY KEY (tbl, kind, name)) WITHOUT ROWID;
INSERT INTO __vg_followed VALUES('migrations','COLUMN','number','',NULL,NULL);
INSERT INTO __vg_followed VALUES('migrations','TABLE','','CREATE TABLE migrations (number INTEGER PRIMARY KEY NOT NULL)',NULL,NULL);
INSERT INTO __vg_followed VALUES('new_people','COLUMN','id','',NULL,NULL);
INSERT INTO __vg_followed VALUES('new_people','COLUMN','name','name TEXT DEFAULT ''m2''',NULL,NULL);
INSERT INTO __vg_followed VALUES('new_people','COLUMN','phone','phone INTEGER NOT NULL UNIQUE DEFAULT 0',NULL,NULL);
INSERT INTO __vg_followed VALUES('new_people','TABLE','','CREATE TABLE new_people (id INTEGER PRIMARY KEY NOT NULL)',NULL,NULL);
INSERT INTO __vg_followed VALUES('people','COLUMN','id',NULL,NULL,NULL);
INSERT INTO __vg_followed VALUES('people','COLUMN','name',NULL,NULL,NULL);
INSERT INTO __vg_followed VALUES('people','COLUMN','phone',NULL,NULL,NULL);
INSERT INTO __vg_followed VALUES('people','TABLE','',NULL,NULL,NULL);
CREATE TABLE migrations (number INTEGER PRIMARY KEY NOT NULL);
INSERT INTO migrations VALUES(1);
INSERT INTO migrations VALUES(2);
CREATE TABLE IF NOT EXISTS "migrations__vg_clock"("number", "__vg_cl" INTEGER, "__vg_site" INTEGER NOT NULL, "__vg_ver" INTEGER NOT NULL, "__vg_cells" BLOB, PRIMARY KEY ("number")) WITHOUT ROWID;
INSERT INTO migrations__vg_clock VALUES(1,1,1,1,NULL);
INSERT INTO migrations__vg_clock VALUES(2,1,1,3,NULL);
CREATE TABLE verdigris_conflicts(kind TEXT NOT NULL, table_name TEXT NOT NULL, "key" ANY, columns TEXT NOT NULL, value ANY, other_table TEXT NOT NULL, other_key ANY, since TEXT NOT NULL, pk BLOB NOT NULL, other_pk BLOB NOT NULL, PRIMARY KEY (kind, table_name, pk, columns)) STRICT, WITHOUT ROWID;
CREATE TABLE IF NOT EXISTS "__vg_clock_3"("id", "__vg_cl" INTEGER, "__vg_site" INTEGER NOT NULL, "__vg_ver" INTEGER NOT NULL, "__vg_cells" BLOB, PRIMARY KEY ("id")) WITHOUT ROWID;
INSERT INTO __vg_clock_3 VALUES(0,2,1,3,NULL);
INSERT INTO __vg_clock_3 VALUES(1,2,1,3,NULL);
CREATE TABLE IF NOT EXISTS "people" (id INTEGER PRIMARY KEY NOT NULL, name TEXT DEFAULT 'm2', phone INTEGER NOT NULL UNIQUE DEFAULT 0);
INSERT INTO people VALUES(0,'v-0',5550100);
INSERT INTO people VALUES(1,'v-1',5550101);
INSERT INTO people VALUES(2,'v-2',5550102);
CREATE TABLE IF NOT EXISTS "people__vg_clock"("id", "__vg_cl" INTEGER, "__vg_site" INTEGER NOT NULL, "__vg_ver" INTEGER NOT NULL, "__vg_cells" BLOB, PRIMARY KEY ("id")) WITHOUT ROWID;
INSERT INTO people__vg_clock VALUES(0,NULL,1,3,NULL);
INSERT INTO people__vg_clock VALUES(1,NULL,1,3,NULL);
INSERT INTO people__vg_clock VALUES(2,NULL,1,4,NULL);
CREATE TABLE __vg_identity(is_column INTEGER NOT NULL, tbl TEXT NOT NULL, identity TEXT NOT NULL, name TEXT NOT NULL, PRIMARY KEY (is_column, tbl, identity)) WITHOUT ROWID;
INSERT INTO __vg_identity VALUES(0,'','new_people','people');
INSERT INTO __vg_identity VALUES(0,'','people','people__vg_hidden');
CREATE UNIQUE INDEX __vg_discarded_cell
  ON verdigris_discarded_writes(table_name, pk, column_name, actor, version)
;
CREATE INDEX __vg_conflicts_other ON verdigris_conflicts(kind, other_table, other_pk);
CREATE VIEW crsql_db_versions(site_id, db_version) AS SELECT site_id, max(v.version) FROM (
    SELECT site, head AS version FROM __vg_book
    UNION ALL SELECT 0, max(version) FROM __vg_log WHERE site = 0
    UNION ALL SELECT site, first - 1 FROM __vg_gap
    UNION ALL SELECT DISTINCT site, version - 1 FROM __vg_buffer
) v JOIN __vg_site ON ordinal = v.site
WHERE v.version > 0
    AND NOT EXISTS (SELECT 1 FROM __vg_buffer b
        WHERE b.site = v.site AND b.version = v.version)
    AND v.version > ifnull((SELECT g.last FROM __vg_gap g
        WHERE g.site = v.site AND g.first <= v.version ORDER BY g.first DESC LIMIT 1), 0)
GROUP BY v.site;
CREATE VIEW __corro_bookkeeping_gaps(actor_id, start, "end") AS SELECT site_id, first, last FROM (
    SELECT site, first, last FROM __vg_gap
    UNION ALL SELECT DISTINCT site, version, version FROM __vg_buffer
) JOIN __vg_site ON ordinal = site;
CREATE VIEW crsql_tracked_peers(site_id, version, seq, tag, event) AS
    SELECT site_id, db_version, 0, 0, 0 FROM crsql_db_versions
    WHERE site_id NOT IN (SELECT site_id FROM __vg_site WHERE ordinal = 0);
CREATE VIEW __corro_seq_bookkeeping(site_id, db_version, start_seq, end_seq, last_seq, ts) AS
    SELECT site_id, version, first_seq, last_seq, last_of_version, CAST(ts AS TEXT)
    FROM __vg_buffer b JOIN __vg_site ON ordinal = site
    WHERE NOT EXISTS (SELECT 1 FROM __vg_parked p
        WHERE p.site = b.site AND p.version = b.version);
CREATE VIEW __corro_members(actor_id, address, foca_state, rtt_min, updated_at) AS
    SELECT actor, vg_address(ip, port), json_object('id', json_object(
            'id', vg_uuid(actor), 'addr', vg_address(ip, port), 'ts', birth,
            'cluster_id', cluster & 0xffff), 'incarnation', incarnation,
        'state', substr(liveness, 1, 1) || lower(substr(liveness, 2))),
        rtt_min_nanos / 1000000, NULL
    FROM (SELECT *, row_number() OVER (PARTITION BY ip, port
        ORDER BY liveness = 'DOWN', liveness = 'SUSPECT', birth DESC) AS place
        FROM __vg_member)
    WHERE place = 1;
CREATE TRIGGER "__vg_schema__vg_insert" AFTER INSERT ON "__vg_schema" WHEN "INSERT through the node (verdigris exec, or HTTP), not into its file"(1, NEW."tbl", NEW."kind", NEW."name") BEGIN INSERT INTO "__vg_schema__vg_clock" VALUES (+NEW."tbl", +NEW."kind", +NEW."name", NULL, 0, vg_version(), NULL) ON CONFLICT DO UPDATE SET __vg_cl = abs(ifnull(__vg_cl, 1)) + 1 + (abs(ifnull(__vg_cl, 1)) & 1), __vg_site = 0, __vg_ver = excluded.__vg_ver, __vg_cells = excluded.__vg_cells; END;
CREATE TRIGGER "__vg_schema__vg_update" AFTER UPDATE ON "__vg_schema" WHEN "UPDATE through the node (verdigris exec, or HTTP), not into its file"(1, OLD."tbl" IS NOT NEW."tbl" COLLATE BINARY OR typeof(OLD."tbl") <> typeof(NEW."tbl") OR OLD."kind" IS NOT NEW."kind" COLLATE BINARY OR typeof(OLD."kind") <> typeof(NEW."kind") OR OLD."name" IS NOT NEW."name" COLLATE BINARY OR typeof(OLD."name") <> typeof(NEW."name"), NEW."tbl", NEW."kind", NEW."name", ((CASE WHEN OLD."position" IS NOT NEW."position" COLLATE BINARY THEN 1 ELSE typeof(OLD."position") <> typeof(NEW."position") END) << 0) | ((CASE WHEN OLD."definition" IS NOT NEW."definition" COLLATE BINARY THEN 1 ELSE typeof(OLD."definition") <> typeof(NEW."definition") END) << 1) | ((CASE WHEN OLD."past" IS NOT NEW."past" COLLATE BINARY THEN 1 ELSE typeof(OLD."past") <> typeof(NEW."past") END) << 2)) BEGIN UPDATE "__vg_schema__vg_clock" SET __vg_cells = vg_bump(1, __vg_site, __vg_ver, __vg_cells) WHERE "tbl" = +NEW."tbl" AND "kind" = +NEW."kind" AND "name" = +NEW."name"; END;
CREATE TRIGGER "__vg_schema__vg_rekey" AFTER UPDATE OF "tbl", "kind", "name", rowid, oid, _rowid_ ON "__vg_schema" WHEN "UPDATE a key through the node (verdigris exec, or HTTP), not into its file"(1, OLD."tbl" IS NOT NEW."tbl" COLLATE BINARY OR typeof(OLD."tbl") <> typeof(NEW."tbl") OR OLD."kind" IS NOT NEW."kind" COLLATE BINARY OR typeof(OLD."kind") <> typeof(NEW."kind") OR OLD."name" IS NOT NEW."name" COLLATE BINARY OR typeof(OLD."name") <> typeof(NEW."name"), OLD."tbl", OLD."kind", OLD."name", NEW."tbl", NEW."kind", NEW."name", ((CASE WHEN OLD."position" IS NOT NEW."position" COLLATE BINARY THEN 1 ELSE typeof(OLD."position") <> typeof(NEW."position") END) << 0) | ((CASE WHEN OLD."definition" IS NOT NEW."definition" COLLATE BINARY THEN 1 ELSE typeof(OLD."definition") <> typeof(NEW."definition") END) << 1) | ((CASE WHEN OLD."past" IS NOT NEW."past" COLLATE BINARY THEN 1 ELSE typeof(OLD."past") <> typeof(NEW."past") END) << 2)) BEGIN UPDATE "__vg_schema__vg_clock" SET __vg_cl = CASE WHEN __vg_cl IS NULL THEN 2 ELSE abs(__vg_cl) + 1 END, __vg_site = 0, __vg_ver = vg_version(), __vg_cells = vg_take(__vg_site, __vg_ver, __vg_cells) WHERE "tbl" = +OLD."tbl" AND "kind" = +OLD."kind" AND "name" = +OLD."name"; INSERT INTO "__vg_schema__vg_clock" VALUES (+NEW."tbl", +NEW."kind", +NEW."name", 1, 0, vg_version(), vg_moved(1)) ON CONFLICT DO UPDATE SET __vg_cl = abs(ifnull(__vg_cl, 1)) + 1 + (abs(ifnull(__vg_cl, 1)) & 1), __vg_site = 0, __vg_ver = excluded.__vg_ver, __vg_cells = excluded.__vg_cells; END;
CREATE TRIGGER "__vg_schema__vg_delete" AFTER DELETE ON "__vg_schema" WHEN "DELETE through the node (verdigris exec, or HTTP), not into its file"(1, OLD."tbl", OLD."kind", OLD."name") BEGIN UPDATE "__vg_schema__vg_clock" SET __vg_cl = CASE WHEN __vg_cl IS NULL THEN 2 ELSE abs(__vg_cl) + 1 END, __vg_site = 0, __vg_ver = vg_version(), __vg_cells = NULL WHERE "tbl" = +OLD."tbl" AND "kind" = +OLD."kind" AND "name" = +OLD."name"; END;
CREATE TRIGGER "migrations__vg_insert" AFTER INSERT ON "migrations" WHEN "INSERT through the node (verdigris exec, or HTTP), not into its file"(2, NEW."number") BEGIN INSERT INTO "migrations__vg_clock" VALUES (+NEW."number", 1, 0, vg_version(), NULL) ON CONFLICT DO UPDATE SET __vg_cl = abs(ifnull(__vg_cl, 1)) + 1 + (abs(ifnull(__vg_cl, 1)) & 1), __vg_site = 0, __vg_ver = excluded.__vg_ver, __vg_cells = excluded.__vg_cells; END;
CREATE TRIGGER "migrations__vg_update" AFTER UPDATE ON "migrations" WHEN "UPDATE through the node (verdigris exec, or HTTP), not into its file"(2, OLD."number" IS NOT NEW."number" COLLATE BINARY OR typeof(OLD."number") <> typeof(NEW."number"), NEW."number") BEGIN UPDATE "migrations__vg_clock" SET __vg_cells = vg_bump(2, __vg_site, __vg_ver, __vg_cells) WHERE "number" = +NEW."number"; END;
CREATE TRIGGER "migrations__vg_rekey" AFTER UPDATE OF "number", rowid, oid, _rowid_ ON "migrations" WHEN "UPDATE a key through the node (verdigris exec, or HTTP), not into its file"(2, OLD."number" IS NOT NEW."number" COLLATE BINARY OR typeof(OLD."number") <> typeof(NEW."number"), OLD."number", NEW."number") BEGIN UPDATE "migrations__vg_clock" SET __vg_cl = CASE WHEN __vg_cl IS NULL THEN 2 ELSE abs(__vg_cl) + 1 END, __vg_site = 0, __vg_ver = vg_version(), __vg_cells = vg_take(__vg_site, __vg_ver, __vg_cells) WHERE "number" = +OLD."number"; INSERT INTO "migrations__vg_clock" VALUES (+NEW."number", 1, 0, vg_version(), vg_moved(2)) ON CONFLICT DO UPDATE SET __vg_cl = abs(ifnull(__vg_cl, 1)) + 1 + (abs(ifnull(__vg_cl, 1)) & 1), __vg_site = 0, __vg_ver = excluded.__vg_ver, __vg_cells = excluded.__vg_cells; END;
CREATE TRIGGER "migrations__vg_delete" AFTER DELETE ON "migrations" WHEN "DELETE through the node (verdigris exec, or HTTP), not into its file"(2, OLD."number") BEGIN UPDATE "migrations__vg_clock" SET __vg_cl = CASE WHEN __vg_cl IS NULL THEN 2 ELSE abs(__vg_cl) + 1 END, __vg_site = 0, __vg_ver = vg_version(), __vg_cells = NULL WHERE "number" = +OLD."number"; END;
CREATE TRIGGER "people__vg_insert" AFTER INSERT ON "people" WHEN "INSERT through the node (verdigris exec, or HTTP), not into its file"(4, NEW."id") BEGIN INSERT INTO "people__vg_clock" VALUES (+NEW."id", NULL, 0, vg_version(), NULL) ON CONFLICT DO UPDATE SET __vg_cl = abs(ifnull(__vg_cl, 1)) + 1 + (abs(ifnull(__vg_cl, 1)) & 1), __vg_site = 0, __vg_ver = excluded.__vg_ver, __vg_cells = excluded.__vg_cells; END;
CREATE TRIGGER "people__vg_update" AFTER UPDATE ON "people" WHEN "UPDATE through the node (verdigris exec, or HTTP), not into its file"(4, OLD."id" IS NOT NEW."id" COLLATE BINARY OR typeof(OLD."id") <> typeof(NEW."id"), NEW."id", ((CASE WHEN OLD."name" IS NOT NEW."name" COLLATE BINARY THEN 1 ELSE typeof(OLD."name") <> typeof(NEW."name") END) << 0) | ((CASE WHEN OLD."phone" IS NOT NEW."phone" COLLATE BINARY THEN 1 ELSE typeof(OLD."phone") <> typeof(NEW."phone") END) << 1)) BEGIN UPDATE "people__vg_clock" SET __vg_cells = vg_bump(4, __vg_site, __vg_ver, __vg_cells) WHERE "id" = +NEW."id"; DELETE FROM __vg_attic WHERE tbl = 4 AND key = vg_pack(+NEW."id") AND vg_wrote(col); END;
CREATE TRIGGER "people__vg_rekey" AFTER UPDATE OF "id", rowid, oid, _rowid_ ON "people" WHEN "UPDATE a key through the node (verdigris exec, or HTTP), not into its file"(4, OLD."id" IS NOT NEW."id" COLLATE BINARY OR typeof(OLD."id") <> typeof(NEW."id"), OLD."id", NEW."id", ((CASE WHEN OLD."name" IS NOT NEW."name" COLLATE BINARY THEN 1 ELSE typeof(OLD."name") <> typeof(NEW."name") END) << 0) | ((CASE WHEN OLD."phone" IS NOT NEW."phone" COLLATE BINARY THEN 1 ELSE typeof(OLD."phone") <> typeof(NEW."phone") END) << 1)) BEGIN UPDATE "people__vg_clock" SET __vg_cl = CASE WHEN __vg_cl IS NULL THEN 2 ELSE abs(__vg_cl) + 1 END, __vg_site = 0, __vg_ver = vg_version(), __vg_cells = vg_take(__vg_site, __vg_ver, __vg_cells) WHERE "id" = +OLD."id"; INSERT INTO "people__vg_clock" VALUES (+NEW."id", 1, 0, vg_version(), vg_moved(4)) ON CONFLICT DO UPDATE SET __vg_cl = abs(ifnull(__vg_cl, 1)) + 1 + (abs(ifnull(__vg_cl, 1)) & 1), __vg_site = 0, __vg_ver = excluded.__vg_ver, __vg_cells = excluded.__vg_cells; DELETE FROM __vg_attic WHERE tbl = 4 AND key = vg_pack(+NEW."id"); UPDATE __vg_attic SET key = vg_pack(+NEW."id") WHERE tbl = 4 AND key = vg_pack(+OLD."id"); DELETE FROM __vg_attic WHERE tbl = 4 AND key = vg_pack(+NEW."id") AND vg_wrote(col); END;
CREATE TRIGGER "people__vg_delete" AFTER DELETE ON "people" WHEN "DELETE through the node (verdigris exec, or HTTP), not into its file"(4, OLD."id") BEGIN UPDATE "people__vg_clock" SET __vg_cl = CASE WHEN __vg_cl IS NULL THEN 2 ELSE abs(__vg_cl) + 1 END, __vg_site = 0, __vg_ver = vg_version(), __vg_cells = NULL WHERE "id" = +OLD."id"; DELETE FROM __vg_attic WHERE tbl = 4 AND key = vg_pack(+OLD."id"); END;
CREATE VIEW crsql_site_id(site_id, ordinal) AS SELECT site_id, ordinal FROM __vg_site;
CREATE VIEW crsql_changes("table", pk, cid, val, col_version, db_version, site_id, cl, seq, ts) AS SELECT tbl, pk, cid, val, col_version, ver, s.site_id, cl, (SELECT vg_position(l.first_seq, l.entries, c.id, c.pk) FROM __vg_log l WHERE l.site = c.site AND l.version = c.ver AND vg_position(l.first_seq, l.entries, c.id, c.pk) IS NOT NULL LIMIT 1), (SELECT CAST(l.ts AS TEXT) FROM __vg_log l WHERE l.site = c.site AND l.version = c.ver LIMIT 1) FROM (SELECT NULL AS id, NULL AS tbl, NULL AS pk, NULL AS cid, NULL AS val, NULL AS col_version, NULL AS ver, NULL AS site, NULL AS cl WHERE 0 UNION ALL SELECT 1, '__vg_schema', vg_pack(c."tbl", c."kind", c."name"), n.column2, CASE n.column1 WHEN 0 THEN t."position" WHEN 1 THEN t."definition" WHEN 2 THEN t."past" END, vg_cell_col_version(n.column1, 3, 3, c.__vg_cl, c.__vg_site, c.__vg_ver, c.__vg_cells), vg_cell_version(n.column1, 3, 3, c.__vg_cl, c.__vg_site, c.__vg_ver, c.__vg_cells), vg_cell_site(n.column1, 3, 3, c.__vg_cl, c.__vg_site, c.__vg_ver, c.__vg_cells), abs(ifnull(c.__vg_cl, 1)) FROM "__vg_schema__vg_clock" c JOIN (VALUES (-1, '-1'), (0, 'position'), (1, 'definition'), (2, 'past')) n LEFT JOIN "__vg_schema" t ON t."tbl" = c."tbl" AND t."kind" = c."kind" AND t."name" = c."name" WHERE vg_cell_col_version(n.column1, 3, 3, c.__vg_cl, c.__vg_site, c.__vg_ver, c.__vg_cells) IS NOT NULL UNION ALL SELECT 2, 'migrations', vg_pack(c."number"), n.column2, NULL, vg_cell_col_version(n.column1, 0, 0, c.__vg_cl, c.__vg_site, c.__vg_ver, c.__vg_cells), vg_cell_version(n.column1, 0, 0, c.__vg_cl, c.__vg_site, c.__vg_ver, c.__vg_cells), vg_cell_site(n.column1, 0, 0, c.__vg_cl, c.__vg_site, c.__vg_ver, c.__vg_cells), abs(ifnull(c.__vg_cl, 1)) FROM "migrations__vg_clock" c JOIN (VALUES (-1, '-1')) n LEFT JOIN "migrations" t ON t."number" = c."number" WHERE vg_cell_col_version(n.column1, 0, 0, c.__vg_cl, c.__vg_site, c.__vg_ver, c.__vg_cells) IS NOT NULL UNION ALL SELECT 4, 'people', vg_pack(c."id"), n.column2, CASE n.column1 WHEN 0 THEN t."name" WHEN 1 THEN (SELECT value FROM __vg_attic WHERE tbl = 4 AND key = vg_pack(c."id") AND col = 1 UNION ALL SELECT t."phone" LIMIT 1) END, vg_cell_col_version(n.column1, 2, 2, c.__vg_cl, c.__vg_site, c.__vg_ver, c.__vg_cells), vg_cell_version(n.column1, 2, 2, c.__vg_cl, c.__vg_site, c.__vg_ver, c.__vg_cells), vg_cell_site(n.column1, 2, 2, c.__vg_cl, c.__vg_site, c.__vg_ver, c.__vg_cells), abs(ifnull(c.__vg_cl, 1)) FROM "people__vg_clock" c JOIN (VALUES (-1, '-1'), (0, 'name'), (1, 'phone')) n LEFT JOIN "people" t ON t."id" = c."id" WHERE vg_cell_col_version(n.column1, 2, 2, c.__vg_cl, c.__vg_site, c.__vg_ver, c.__vg_cells) IS NOT NULL) c LEFT JOIN __vg_site s ON s.ordinal = c.site;
COMMIT;
