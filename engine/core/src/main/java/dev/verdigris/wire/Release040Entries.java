package dev.verdigris.wire;

import dev.verdigris.healthprotocol.HealthEntry;
import dev.verdigris.healthprotocol.HealthEntry.CheckResult;
import dev.verdigris.healthprotocol.HealthEntry.CheckStatus;
import dev.verdigris.healthprotocol.HealthEntry.DeregistrationRequest;
import dev.verdigris.healthprotocol.HealthEntry.Finding;
import dev.verdigris.healthprotocol.HealthEntry.Maintenance;
import dev.verdigris.healthprotocol.HealthEntry.Observation;
import dev.verdigris.healthprotocol.HealthEntry.Registration;
import dev.verdigris.healthprotocol.HealthEntry.Restart;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.MalformedMessageException;
import java.util.List;

/// Reads the forms of health entries that release 0.4.0 defined and release 0.5.0 still sends, and
/// leaves all else to [HealthEntryCodec].
///
/// Delete this class in the first release that does not share a cluster with 0.5.0. Until then,
/// [HealthEntry#sizeBytes] must allow for these longer forms, because a relay of 0.5.0 converts a whole
/// datagram to them.
final class Release040Entries {
  private static final int OBSERVATION = 4;

  /// The findings by their numbers.
  private static final List<Finding> FINDINGS =
      List.of(Finding.WITHDRAWN, Finding.OPEN, Finding.UNREACHABLE, Finding.LOST);

  /// What those numbers mean if a flag follows the observation.
  private static final List<Finding> FLAGGED_FINDINGS =
      List.of(Finding.FAILING, Finding.PASSING, Finding.EXPIRED, Finding.LOST);

  private static final String NODE_MAINTENANCE = "_node_maintenance";
  private static final String SERVICE_MAINTENANCE = "_service_maintenance:";

  // No registered check has a line feed in its ID.
  private static final String DEREGISTRATION = "_deregistration\n";
  private static final String RESTART = "_restart\n";
  private static final String REQUEST = "_request\n";

  private static final int UUID_CHARS = 36;

  private Release040Entries() {}

  /// Replaces [HealthEntryCodec#read].
  static HealthEntry read(int kind, WireReader in) throws MalformedMessageException {
    HealthEntry entry = kind == OBSERVATION ? readObservation(in) : HealthEntryCodec.read(kind, in);
    return entry instanceof CheckResult result ? unwrap(result) : entry;
  }

  private static Observation readObservation(WireReader in) throws MalformedMessageException {
    ActorId owner = SwimCodec.readActor(in);
    String instance = HealthEntryCodec.readText(in);
    Finding finding = HealthEntryCodec.readConstant(in, FINDINGS);
    long at = in.signed("time");
    boolean isFlagged = in.remaining() > 0 && in.u8("flag") != 0;
    return new Observation(
        owner, instance, isFlagged ? FLAGGED_FINDINGS.get(FINDINGS.indexOf(finding)) : finding, at);
  }

  /// Returns the entry that a result stands for, which is the result itself if its ID is not reserved.
  private static HealthEntry unwrap(CheckResult result) throws MalformedMessageException {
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
