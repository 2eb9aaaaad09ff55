package dev.verdigris.discovery.catalog;

import dev.verdigris.collect.SmallCollections;
import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Service;
import dev.verdigris.discovery.model.Status;
import dev.verdigris.healthprotocol.HealthEntry.Change;
import dev.verdigris.healthprotocol.HealthEntry.CheckResult;
import dev.verdigris.healthprotocol.HealthEntry.Maintenance;
import dev.verdigris.healthprotocol.HealthEntry.Registration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The changes that one node has announced and that its rows do not show yet.
///
/// For a check or a maintenance, the time of the change decides whether the row has caught up. A
/// registration hides a row that contradicts it, for as long as that row exists: the results that
/// follow it are not about that row.
///
/// Most nodes have no such change, so the maps are [allocated on demand][SmallCollections].
final class AnnouncedChanges {
  private record Result(CheckResult result, boolean hasWholeOutput) {
    boolean isAheadOf(@Nullable Check row) {
      return row == null
          || result.changedAtMillis() > row.changedAtMillis()
          || (result.changedAtMillis() == row.changedAtMillis()
              && hasWholeOutput
              && !result.output().equals(row.output()));
    }
  }

  /// @param age the number of calls of [#age] since the owner last announced it
  private record Held(Registration registration, int age) {}

  /// By check ID, as are the maintenances.
  private Map<String, Result> results = Collections.emptyMap();

  private Map<String, Maintenance> maintenances = Collections.emptyMap();

  /// By instance ID.
  private Map<String, Held> registrations = Collections.emptyMap();

  /// Replaces the previous result of a check, whatever its time: the protocol has ordered them.
  void put(CheckResult result, boolean hasWholeOutput, @Nullable Check row) {
    var announced = new Result(result, hasWholeOutput);
    results = SmallCollections.writable(results, HashMap::new);
    results.compute(result.checkId(), (_, _) -> announced.isAheadOf(row) ? announced : null);
  }

  void put(Maintenance maintenance, @Nullable Check row) {
    maintenances = SmallCollections.writable(maintenances, HashMap::new);
    maintenances.put(Check.maintenanceId(maintenance.instance()), maintenance);
    if (row != null) {
      onRow(row);
    }
  }

  void put(Registration registration, @Nullable Service row) {
    registrations = SmallCollections.writable(registrations, HashMap::new);
    registrations.put(registration.instance(), new Held(registration, 0));
    if (row != null) {
      onRow(row);
    }
  }

  void onRow(Check row) {
    Result result = results.get(row.id());
    if (result != null && !result.isAheadOf(row)) {
      results.remove(row.id());
    }
    Maintenance maintenance = maintenances.get(row.id());
    if (maintenance != null && maintenance.changedAtMillis() <= row.changedAtMillis()) {
      maintenances.remove(row.id());
    }
  }

  /// An old announcement yields to a new row, because this node may have missed the one that
  /// replaced it, and that one may have expired.
  void onRow(Service row) {
    Held held = registrations.get(row.id());
    if (held != null && (!hides(row) || held.age >= 2)) {
      registrations.remove(row.id());
    }
  }

  /// Call this at the interval at which owners repeat the announcements that their rows lack.
  void age() {
    registrations.replaceAll((_, each) -> new Held(each.registration, each.age + 1));
  }

  boolean hides(Service row) {
    Held held = registrations.isEmpty() ? null : registrations.get(row.id());
    Registration announced = held == null ? null : held.registration;
    return announced != null
        && (!announced.isRegistered()
            || (announced.endpointHash() != 0 && announced.endpointHash() != row.endpointHash()));
  }

  boolean contains(String checkId) {
    return results.containsKey(checkId) || maintenances.containsKey(checkId);
  }

  boolean isEmpty() {
    return results.isEmpty() && maintenances.isEmpty() && registrations.isEmpty();
  }

  List<Change> all() {
    var all = new ArrayList<Change>();
    registrations.values().forEach(each -> all.add(each.registration));
    all.addAll(maintenances.values());
    results.values().forEach(each -> all.add(each.result));
    return all;
  }

  void remove(Change change) {
    switch (change) {
      case CheckResult result -> results.remove(result.checkId());
      case Maintenance each -> maintenances.remove(Check.maintenanceId(each.instance()));
      case Registration each -> registrations.remove(each.instance());
    }
  }

  /// Returns the rows of an instance's checks with the announced changes applied.
  List<Check> applyTo(List<Check> rows, String serviceId) {
    if (results.isEmpty() && maintenances.isEmpty()) {
      return rows;
    }
    String maintenanceId = Check.maintenanceId(serviceId);
    Maintenance maintenance = maintenances.get(maintenanceId);
    var checks = new ArrayList<Check>();
    for (Check row : rows) {
      Result announced = results.get(row.id());
      if (row.isMirrored()) {
        checks.add(row);
      } else if (announced != null) {
        CheckResult result = announced.result;
        checks.add(row.withState(status(result), result.output(), result.changedAtMillis()));
      } else if (maintenance == null || !row.id().equals(maintenanceId)) {
        checks.add(row);
      }
    }
    if (maintenance != null && maintenance.isOn()) {
      checks.add(
          new Check(
              maintenanceId,
              Check.maintenanceName(serviceId),
              serviceId,
              "maintenance",
              Status.CRITICAL,
              "",
              maintenance.reason(),
              maintenance.changedAtMillis()));
      checks.sort(Comparator.comparing(Check::id));
    }
    return checks.equals(rows) ? rows : List.copyOf(checks);
  }

  private static Status status(CheckResult result) {
    return switch (result.status()) {
      case PASSING -> Status.PASSING;
      case WARNING -> Status.WARNING;
      case CRITICAL -> Status.CRITICAL;
    };
  }
}
