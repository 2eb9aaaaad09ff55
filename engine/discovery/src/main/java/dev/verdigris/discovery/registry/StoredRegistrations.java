package dev.verdigris.discovery.registry;

import dev.verdigris.discovery.definition.CheckDefinition;
import dev.verdigris.discovery.definition.DefinitionWriter;
import dev.verdigris.discovery.definition.Definitions;
import dev.verdigris.discovery.definition.InvalidDefinitionException;
import dev.verdigris.discovery.definition.Json;
import dev.verdigris.discovery.definition.Probe;
import dev.verdigris.discovery.definition.SharedChecks;
import dev.verdigris.discovery.environment.Environment;
import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Service;
import dev.verdigris.discovery.model.Status;
import dev.verdigris.discovery.tables.CheckRow;
import dev.verdigris.discovery.tables.Origin;
import dev.verdigris.discovery.tables.ServiceRow;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Converts between registrations and their two stored forms: the entries of the
/// [RegistrationFile], and the replicated rows from which a lost file is restored.
final class StoredRegistrations {
  private static final System.Logger LOG = Environment.logger(StoredRegistrations.class);

  private static final String LOST_DEFINITION =
      "The definition of this check was lost with the node's disk; register it again";

  private StoredRegistrations() {}

  static CheckDefinition maintenance(String serviceId, String reason) {
    return new CheckDefinition(
        Check.maintenanceId(serviceId),
        Check.maintenanceName(serviceId),
        serviceId,
        reason.isEmpty()
            ? "Maintenance mode is enabled; no reason was given"
            : CheckState.clean(reason),
        Status.CRITICAL,
        new Probe.Maintenance(),
        CheckDefinition.Thresholds.IMMEDIATE,
        Duration.ZERO);
  }

  static RegistrationFile.Entry entry(Service service) {
    return new RegistrationFile.Entry(
        RegistrationFile.Kind.SERVICE, service.id(), Json.write(DefinitionWriter.service(service)));
  }

  /// @param isPresent false for the entry that deletes the check
  static RegistrationFile.Entry entry(CheckDefinition check, Source source, boolean isPresent) {
    if (check.probe() instanceof Probe.Maintenance) {
      return new RegistrationFile.Entry(
          RegistrationFile.Kind.MAINTENANCE, check.serviceId(), isPresent ? check.notes() : null);
    }
    return new RegistrationFile.Entry(
        source == Source.RESTORED
            ? RegistrationFile.Kind.RESTORED_CHECK
            : RegistrationFile.Kind.CHECK,
        check.id(),
        isPresent ? Json.write(DefinitionWriter.check(check)) : null);
  }

  /// Returns everything that the file stores.
  static Change read(RegistrationFile file) throws InvalidDefinitionException {
    var change = new Change();
    for (String json : file.read(RegistrationFile.Kind.SERVICE).values()) {
      Service service = Definitions.service(Json.parse(json)).service();
      change.services.put(service.id(), new ServiceRow(service, Origin.API));
    }
    for (String json : file.read(RegistrationFile.Kind.CHECK).values()) {
      change.add(Definitions.check(Json.parse(json)), Source.API);
    }
    for (String json : file.read(RegistrationFile.Kind.RESTORED_CHECK).values()) {
      change.add(Definitions.check(Json.parse(json)), Source.RESTORED);
    }
    file.read(RegistrationFile.Kind.MAINTENANCE)
        .forEach((id, reason) -> change.add(maintenance(id, reason), Source.API));
    return change;
  }

  /// Returns the value of a check's `definition` column. Every reader of the cluster can see it.
  static String replicatedDefinition(CheckDefinition check) {
    return SharedChecks.isSafeToReplicate(check.probe())
        ? Json.write(DefinitionWriter.check(check))
        : "";
  }

  /// Returns the instance in a row, or null if registering it would have been rejected.
  static @Nullable Service restore(ServiceRow row) {
    try {
      String json = Json.write(DefinitionWriter.service(row.service()));
      return Definitions.service(Json.parse(json)).service();
    } catch (InvalidDefinitionException invalid) {
      LOG.log(Level.WARNING, "cannot restore a service reason={0}", invalid.getMessage());
      return null;
    }
  }

  /// Returns the check in a row. If its definition was not replicated, returns a check that stays
  /// critical, so that its instance gets no traffic unchecked. Returns null if the row is invalid.
  static @Nullable CheckDefinition restore(CheckRow row) {
    Check check = row.check();
    if (check.isMaintenance()) {
      return maintenance(check.serviceId(), check.notes());
    }
    try {
      if (!row.definition().isEmpty()) {
        CheckDefinition stored = Definitions.check(Json.parse(row.definition()));
        if (stored.id().equals(check.id())
            && stored.serviceId().equals(check.serviceId())
            && SharedChecks.isSafeToReplicate(stored.probe())) {
          return stored;
        }
      }
      return Definitions.check(
          Map.of(
              "ID", check.id(),
              "Name", check.name(),
              "ServiceID", check.serviceId(),
              "Notes", LOST_DEFINITION,
              "TTL", "1s"));
    } catch (InvalidDefinitionException invalid) {
      LOG.log(Level.WARNING, "cannot restore a check reason={0}", invalid.getMessage());
      return null;
    }
  }
}
