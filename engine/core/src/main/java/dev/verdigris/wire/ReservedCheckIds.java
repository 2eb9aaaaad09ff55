package dev.verdigris.wire;

import dev.verdigris.healthprotocol.HealthEntry;
import dev.verdigris.healthprotocol.HealthEntry.CheckResult;
import dev.verdigris.healthprotocol.HealthEntry.CheckStatus;
import dev.verdigris.healthprotocol.HealthEntry.DeregistrationRequest;
import dev.verdigris.healthprotocol.HealthEntry.Maintenance;
import dev.verdigris.healthprotocol.HealthEntry.Registration;
import dev.verdigris.healthprotocol.HealthEntry.Restart;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.MalformedMessageException;

/// Converts the entries that travel as check results with reserved IDs.
///
/// A node of release 0.3.0 drops entries of unknown kinds from the logs that it passes on, but keeps
/// any check result. It also understands maintenance and deregistration in this form.
final class ReservedCheckIds {
  private static final String NODE_MAINTENANCE = "_node_maintenance";
  private static final String SERVICE_MAINTENANCE = "_service_maintenance:";

  // No registered check has a line feed in its ID.
  private static final String DEREGISTRATION = "_deregistration\n";
  private static final String RESTART = "_restart\n";
  private static final String REQUEST = "_request\n";

  private static final int UUID_CHARS = 36;

  private ReservedCheckIds() {}

  static CheckResult wrap(Maintenance entry) {
    return new CheckResult(
        entry.instance().isEmpty() ? NODE_MAINTENANCE : SERVICE_MAINTENANCE + entry.instance(),
        entry.isOn() ? CheckStatus.CRITICAL : CheckStatus.PASSING,
        entry.changedAtMillis(),
        entry.reason());
  }

  static CheckResult wrap(Registration entry) {
    CheckStatus status = entry.isRegistered() ? CheckStatus.PASSING : CheckStatus.CRITICAL;
    return new CheckResult(DEREGISTRATION + entry.instance(), status, entry.endpointHash(), "");
  }

  static CheckResult wrap(Restart entry) {
    return new CheckResult(RESTART + entry.instance(), CheckStatus.PASSING, entry.keepMillis(), "");
  }

  static CheckResult wrap(DeregistrationRequest entry) {
    return new CheckResult(
        REQUEST + entry.owner().toUuidString() + entry.instance(),
        CheckStatus.PASSING,
        entry.requestedAtMillis(),
        Long.toHexString(entry.seenHash()));
  }

  /// Returns the entry that a result stands for, which is the result itself if its ID is not reserved.
  static HealthEntry unwrap(CheckResult result) throws MalformedMessageException {
    String id = result.checkId();
    boolean isCritical = result.status() == CheckStatus.CRITICAL;
    long number = result.changedAtMillis();
    if (id.equals(NODE_MAINTENANCE)) {
      return new Maintenance("", isCritical, number, result.output());
    } else if (id.startsWith(SERVICE_MAINTENANCE)) {
      return new Maintenance(
          id.substring(SERVICE_MAINTENANCE.length()), isCritical, number, result.output());
    } else if (id.startsWith(DEREGISTRATION)) {
      return new Registration(id.substring(DEREGISTRATION.length()), !isCritical, number);
    } else if (id.startsWith(RESTART)) {
      return new Restart(id.substring(RESTART.length()), number);
    } else if (!id.startsWith(REQUEST)) {
      return result;
    }
    int split = Math.min(REQUEST.length() + UUID_CHARS, id.length());
    try {
      return new DeregistrationRequest(
          ActorId.parse(id.substring(REQUEST.length(), split)),
          id.substring(split),
          Long.parseUnsignedLong(result.output(), 16),
          number);
    } catch (IllegalArgumentException _) {
      throw new MalformedMessageException("the deregistration request is invalid");
    }
  }
}
