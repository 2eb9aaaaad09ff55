package dev.verdigris.discovery.catalog;

import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Status;
import dev.verdigris.health.HealthEntry.CheckResult;
import dev.verdigris.health.HealthEntry.CheckStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The results that one node has announced and that its rows do not show yet. The time of a change
/// decides which of the two is later.
///
/// Maintenance adds and removes a whole check, so its announcement also works without a row: critical
/// means that maintenance is on, with the output as the reason, and passing that it is off. A
/// deregistration is announced in the same way, and never has a row.
final class AnnouncedResults {
  private record Announced(CheckResult result, boolean hasWholeOutput) {
    boolean isAheadOf(@Nullable Check row) {
      return row == null
          || result.changedAtMillis() > row.changedAtMillis()
          || (result.changedAtMillis() == row.changedAtMillis()
              && hasWholeOutput
              && !row.isMaintenance()
              && !result.output().equals(row.output()));
    }
  }

  private final Map<String, Announced> byCheck = new HashMap<>();

  /// Returns the instance whose maintenance or deregistration a result concerns: empty for the node,
  /// and null if it is the result of another check.
  static @Nullable String instanceOf(CheckResult result) {
    String id = result.checkId();
    for (String prefix : List.of(Check.SERVICE_MAINTENANCE_PREFIX, Check.DEREGISTRATION_PREFIX)) {
      if (id.startsWith(prefix)) {
        return id.substring(prefix.length());
      }
    }
    return id.equals(Check.NODE_MAINTENANCE_ID) ? "" : null;
  }

  boolean isDeregistered(String serviceId) {
    Announced announced =
        byCheck.isEmpty() ? null : byCheck.get(Check.DEREGISTRATION_PREFIX + serviceId);
    return announced != null && announced.result.status() == CheckStatus.CRITICAL;
  }

  /// Replaces the previous result of a check, whatever its time: the protocol has ordered them.
  void put(CheckResult result, boolean hasWholeOutput, @Nullable Check row) {
    var announced = new Announced(result, hasWholeOutput);
    byCheck.compute(result.checkId(), (_, _) -> announced.isAheadOf(row) ? announced : null);
  }

  void onRow(Check row) {
    byCheck.computeIfPresent(row.id(), (_, each) -> each.isAheadOf(row) ? each : null);
  }

  boolean contains(String checkId) {
    return byCheck.containsKey(checkId);
  }

  /// Removes and returns the results of the checks with matching IDs.
  List<CheckResult> removeIf(Predicate<String> isRemoved) {
    List<CheckResult> removed =
        byCheck.values().stream()
            .map(Announced::result)
            .filter(each -> isRemoved.test(each.checkId()))
            .toList();
    removed.forEach(each -> byCheck.remove(each.checkId()));
    return removed;
  }

  /// Returns the rows of an instance's checks with the announced results in place of theirs.
  List<Check> applyTo(List<Check> rows, String serviceId) {
    if (byCheck.isEmpty()) {
      return rows;
    }
    Announced maintenance = byCheck.get(Check.maintenanceId(serviceId));
    var checks = new ArrayList<Check>();
    for (Check row : rows) {
      Announced announced = byCheck.get(row.id());
      if (announced == null) {
        checks.add(row);
      } else if (announced != maintenance) {
        CheckResult result = announced.result;
        checks.add(row.withState(status(result), result.output(), result.changedAtMillis()));
      }
    }
    if (maintenance != null && maintenance.result.status() == CheckStatus.CRITICAL) {
      CheckResult result = maintenance.result;
      checks.add(
          new Check(
              result.checkId(),
              Check.maintenanceName(serviceId),
              serviceId,
              "maintenance",
              Status.CRITICAL,
              "",
              result.output(),
              result.changedAtMillis()));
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
