package dev.verdigris.bench.engine;

import dev.verdigris.bench.harness.Scale;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Creates databases for trials, either empty or copied from a template that is populated once.
final class DatabaseFactory implements AutoCloseable {
  private final Path directory;
  private final Scale scale;
  private final Map<String, Path> templates = new HashMap<>();
  private int created;

  DatabaseFactory(Path directory, Scale scale) {
    this.directory = directory;
    this.scale = scale;
  }

  Scale scale() {
    return scale;
  }

  /// Creates a plain database with an empty table.
  PlainDatabase plain(Table table) {
    PlainDatabase database = PlainDatabase.open(file());
    database.connection().exec(table.ddl());
    table.begin(database);
    return database;
  }

  /// Creates a replica with an empty table.
  ReplicaDatabase replica(Table table) {
    ReplicaDatabase database = ReplicaDatabase.open(file());
    database.applySchema(table.ddl());
    table.begin(database);
    return database;
  }

  /// Creates a plain database with [Rows#LOADED] rows.
  PlainDatabase plainLoaded(Table table) {
    return PlainDatabase.open(
        copy(
            "plain " + table,
            path -> {
              try (PlainDatabase database = PlainDatabase.open(path)) {
                database.connection().exec(table.ddl());
                table.begin(database);
                Rows.load(database, Table.NAME, scale.of(Rows.LOADED));
                database.checkpoint();
              }
            }));
  }

  /// Creates a replica with [Rows#LOADED] locally written rows.
  ReplicaDatabase replicaLoaded(Table table) {
    return ReplicaDatabase.open(
        copy(
            "replica " + table,
            path -> {
              try (ReplicaDatabase database = ReplicaDatabase.open(path)) {
                database.applySchema(table.ddl());
                table.begin(database);
                Rows.load(database, Table.NAME, scale.of(Rows.LOADED));
                database.checkpoint();
              }
            }));
  }

  /// Returns a copy of the template `name`. On first use, `createTemplate` creates the template at
  /// the given path and must not leave a WAL file.
  Path copy(String name, Consumer<Path> createTemplate) {
    Path template = templates.get(name);
    if (template == null) { // not computeIfAbsent: a template may be built from another
      template = file();
      createTemplate.accept(template);
      templates.put(name, template);
    }
    Path copy = file();
    copy(template, copy);
    return copy;
  }

  static void copy(Path from, Path to) {
    try {
      Files.copy(from, to);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Returns an unused path.
  Path file() {
    return directory.resolve("bench-" + created++ + ".db");
  }

  static long size(Path file) {
    try {
      return Files.size(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Deletes all databases except the templates. They must be closed.
  void clear() {
    delete(path -> templates.values().stream().noneMatch(path::equals));
  }

  @Override
  public void close() {
    delete(_ -> true);
  }

  private void delete(Predicate<Path> which) {
    try (Stream<Path> files = Files.list(directory)) {
      List<Path> toDelete = files.filter(which).sorted(Comparator.naturalOrder()).toList();
      for (Path path : toDelete) {
        Files.delete(path);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
