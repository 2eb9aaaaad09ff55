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
  private static final Key<Path> FILE = Key.of("db.path", PATH).required();
  private static final Key<List<Path>> SCHEMA_PATHS =
      Key.of("db.schema_paths", Types.listOf(PATH)).orElse(List.of()).reloadable();
  private static final Key<Boolean> SCHEMA_STRICT =
      Key.of("db.schema_strict", FLAG).orElse(false).reloadable();
  private static final Key<Ddl> DDL = Key.of("db.ddl", Types.choice(Ddl.class)).reloadable();
  private static final Key<Path> SUBSCRIPTIONS_PATH = Key.of("db.subscriptions_path", PATH);
  private static final Key<Long> CACHE_SIZE =
      Key.of("db.cache_size_kib", Types.number(Integer.MIN_VALUE, Integer.MAX_VALUE))
          .orElse(Db.CACHE_SIZE_KIB)
          .reloadable();
  private static final Key<Db.Synchronous> SYNCHRONOUS =
      Key.of("db.synchronous", Types.choice(Db.Synchronous.class))
          .orElse(Db.Synchronous.NORMAL)
          .reloadable();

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
