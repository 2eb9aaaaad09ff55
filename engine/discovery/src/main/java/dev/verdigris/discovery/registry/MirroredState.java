package dev.verdigris.discovery.registry;

import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Service;
import dev.verdigris.discovery.tables.CatalogReader;
import dev.verdigris.discovery.tables.CatalogRows;
import dev.verdigris.discovery.tables.CheckRow;
import dev.verdigris.discovery.tables.ServiceRow;
import dev.verdigris.sqlite.SqliteException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What the mirror of Consul has under this node's name. A registration continues from it, so that
/// moving an instance from Consul, or back, changes no answer. Confined to the registry's thread.
final class MirroredState {
  private final String node;
  private final CatalogReader reader;
  private final BooleanSupplier mayHaveTables;

  /// @param mayHaveTables false if the mirror's tables are known to be absent, which saves a query
  MirroredState(String node, CatalogReader reader, BooleanSupplier mayHaveTables) {
    this.node = node;
    this.reader = reader;
    this.mayHaveTables = mayHaveTables;
  }

  /// Returns the mirrored instance with this ID, or null.
  @Nullable Service service(String id) {
    List<ServiceRow> found =
        read(rows -> Stream.ofNullable(rows.importedService(node, id)).toList());
    return found.isEmpty() ? null : found.getFirst().service();
  }

  /// Returns the mirrored checks that a change continues, by ID: those of the node, and those of each
  /// instance that has the same endpoint in Consul.
  Map<String, Check> checksContinuedBy(Change change) {
    var continued = new HashMap<String, Check>();
    if (change.services.isEmpty() && change.checks.isEmpty()) {
      return continued;
    }
    for (CheckRow row : read(rows -> rows.importedChecks(node))) {
      String instance = row.check().serviceId();
      ServiceRow next = change.services.get(instance);
      Service mirrored = next == null ? null : service(instance);
      if (instance.isEmpty()
          || (next != null
              && mirrored != null
              && mirrored.endpointHash() == next.service().endpointHash())) {
        continued.put(row.check().id(), row.check());
      }
    }
    return continued;
  }

  private <T> List<T> read(Function<CatalogRows, List<T>> query) {
    try {
      return mayHaveTables.getAsBoolean()
          ? reader.read(rows -> rows.hasImportedTables() ? query.apply(rows) : List.<T>of())
          : List.of();
    } catch (SqliteException _) {
      return List.of(); // A registration must not depend on the database.
    }
  }
}
