package dev.verdigris.config;

import static dev.verdigris.component.config.Types.FLAG;
import static dev.verdigris.component.config.Types.PATH;

import dev.verdigris.component.config.Key;
import dev.verdigris.component.config.Section;
import dev.verdigris.component.config.Types;
import dev.verdigris.component.config.Values;
import dev.verdigris.config.Config.Db;
import dev.verdigris.schema.Ddl;
import java.nio.file.Path;
import java.util.List;

/// `[db]`: the database and its schema.
final class DbSection implements Section<Db> {
  private static final Key<Path> FILE =
      Key.of("db.path", PATH)
          .required()
          .describe("The SQLite database. Its directory is created if necessary.");
  private static final Key<List<Path>> SCHEMA_PATHS =
      Key.of("db.schema_paths", Types.listOf(PATH))
          .orElse(List.of())
          .reloadable()
          .describe(
              "[Schema files](../guides/schema.md), or directories of `*.sql` files (sorted by"
                  + " name, not recursive).");
  private static final Key<Boolean> SCHEMA_STRICT =
      Key.of("db.schema_strict", FLAG)
          .orElse(false)
          .reloadable()
          .describe(
              "Fail at startup if the schema is invalid or unreadable, instead of using the"
                  + " stored one.");
  private static final Key<Ddl> DDL =
      Key.of("db.ddl", Types.choice(Ddl.class))
          .reloadable()
          .describeDefault("`local` with schema paths, else `cluster`")
          .describe(
              "How [DDL](../guides/schema.md#use-ddl-statements) is handled: `cluster`, `local`"
                  + " or `refuse`.");
  private static final Key<Path> SUBSCRIPTIONS_PATH =
      Key.of("db.subscriptions_path", PATH)
          .describeDefault("`subscriptions/NAME` next to the database file `NAME`")
          .describe(
              "Directory for live query results. The node locks it, so each node needs its own.");
  private static final Key<Long> CACHE_SIZE =
      Key.of("db.cache_size_kib", Types.number(Integer.MIN_VALUE, Integer.MAX_VALUE))
          .orElse(Db.CACHE_SIZE_KIB)
          .reloadable()
          .describe(
              "Page cache limit for the whole node, as for `PRAGMA cache_size` (negative means"
                  + " KiB). It is not allocated up front, and other pages come from the operating"
                  + " system's cache. The writer gets half. A connection releases its share after"
                  + " 30 idle seconds. The default and Corrosion's `-1048576` are capped by the"
                  + " [memory limit](../operations/limits.md#memory-limit).");
  private static final Key<Db.Synchronous> SYNCHRONOUS =
      Key.of("db.synchronous", Types.choice(Db.Synchronous.class))
          .orElse(Db.Synchronous.NORMAL)
          .reloadable()
          .describe(
              "`normal` survives a process crash. `full` also survives a power failure, at one"
                  + " `fsync` per group commit. After the next start, `full` also lets the"
                  + " [subscriptions](live-queries.md#new-actors-and-power-failures) of all clients"
                  + " survive a power failure.");

  @Override
  public Class<Db> type() {
    return Db.class;
  }

  @Override
  public List<Key<?>> keys() {
    return List.of(
        FILE, SCHEMA_PATHS, SCHEMA_STRICT, DDL, SUBSCRIPTIONS_PATH, CACHE_SIZE, SYNCHRONOUS);
  }

  @Override
  public Db read(Values values) {
    return new Db(
        values.get(FILE),
        values.get(SCHEMA_PATHS),
        values.get(SCHEMA_STRICT),
        values.find(DDL).orElseGet(() -> Db.ddlFor(values.get(SCHEMA_PATHS))),
        values.get(CACHE_SIZE),
        values.get(SYNCHRONOUS),
        values.find(SUBSCRIPTIONS_PATH).orElse(null));
  }
}
