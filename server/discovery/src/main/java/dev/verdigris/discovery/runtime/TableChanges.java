package dev.verdigris.discovery.runtime;

import dev.verdigris.discovery.environment.CatalogStore;
import dev.verdigris.discovery.environment.CatalogStore.Batch;
import dev.verdigris.discovery.tables.CatalogKey;
import dev.verdigris.discovery.tables.CatalogRows;
import dev.verdigris.discovery.tables.CatalogTables;
import dev.verdigris.jsontree.JsonTree;
import dev.verdigris.live.EventStream;
import dev.verdigris.live.LiveQueries;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Collects the keys of the catalog rows that local and remote transactions have touched.
final class TableChanges implements CatalogStore.Changes {
  private static final Map<String, CatalogKey.Kind> OWN_TABLES =
      Map.of(
          CatalogTables.NODES, CatalogKey.Kind.NODE,
          CatalogTables.SERVICES, CatalogKey.Kind.SERVICE,
          CatalogTables.DEREGISTRATIONS, CatalogKey.Kind.SERVICE,
          CatalogTables.CHECKS, CatalogKey.Kind.CHECK);

  /// Further keys wait for the next batch, as text, which is a third of the size.
  private static final int KEYS_PER_TABLE_MAX = 5_000;

  private record Source(EventStream events, CatalogKey.Kind kind, boolean isImported) {}

  private final List<Source> sources = new ArrayList<>();
  private final Runnable wake;

  /// @param wake called on any thread when [#take] has more to return
  TableChanges(LiveQueries live, boolean includesImported, Runnable wake) {
    this.wake = wake;
    try {
      OWN_TABLES.forEach(
          (table, kind) -> sources.add(new Source(live.updates(table).events(), kind, false)));
      if (includesImported) {
        for (String table :
            List.of(CatalogTables.IMPORTED_SERVICES, CatalogTables.IMPORTED_CHECKS)) {
          sources.add(new Source(live.updates(table).events(), CatalogKey.Kind.NODE, true));
        }
      }
    } catch (RuntimeException failure) {
      close();
      throw failure;
    }
  }

  @Override
  public @Nullable Batch take() {
    var batch = new Batch(new HashSet<>(), new HashSet<>());
    for (Source source : sources) {
      EventStream events = source.events();
      int end = batch.keys().size() + KEYS_PER_TABLE_MAX;
      for (byte[] lines = events.next(wake); lines != null; lines = events.next(wake)) {
        new String(lines, StandardCharsets.UTF_8).lines().forEach(line -> add(line, source, batch));
        if (batch.keys().size() >= end) {
          wake.run();
          break;
        }
      }
      if (events.isEnded()) {
        return null;
      }
    }
    return batch;
  }

  /// Reads a line such as `{"notify":["update",["node","id"]]}`.
  private static void add(String line, Source source, Batch batch) {
    if (JsonTree.parse(line.getBytes(StandardCharsets.UTF_8)) instanceof Map<?, ?> event
        && event.get("notify") instanceof List<?> notification
        && notification.getLast() instanceof List<?> key
        && key.getFirst() instanceof String node) {
      if (source.isImported()) {
        batch.importedNodes().add(node);
      } else {
        String id = key.size() > 1 ? String.valueOf(key.get(1)) : "";
        batch.keys().add(new CatalogKey(source.kind(), node, CatalogRows.deregisteredInstance(id)));
      }
    }
  }

  @Override
  public void close() {
    sources.forEach(source -> source.events().close());
  }
}
