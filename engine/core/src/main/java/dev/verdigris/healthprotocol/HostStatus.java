package dev.verdigris.healthprotocol;

import dev.verdigris.healthprotocol.OwnerStatus.Verdict;
import dev.verdigris.protocol.Identity;
import dev.verdigris.time.Moment;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The verdict on a host, with all that a restarted node needs to [continue][HealthProtocol#restore] from it.
/// A suspicion alone does not change it.
///
/// @param member null for this node, and if the membership has never reported the host
/// @param bootId that of its [HealthEntry.HostInfo]; null if it has announced none
/// @param silence null while its agent supervises, or is only suspected
/// @param reboot null unless instances from before a reboot are left out
public record HostStatus(
    @Nullable Identity member,
    @Nullable String bootId,
    Verdict verdict,
    boolean hasLeft,
    @Nullable Silence silence,
    @Nullable Reboot reboot) {

  /// The state of an instance in an [Outage].
  public enum Standing {
    BACKED,
    LEFT_OUT,
    DROPPED
  }

  /// An [Outage] in which the agent is down, or the host is lost.
  ///
  /// @param restart the deadlines of an announced restart, by the keys of [HealthEntry.Restart]
  /// @param exceptions the instances whose standing is not that of the host
  public record Silence(
      Moment since, Map<String, Moment> restart, Standing host, Map<String, Standing> exceptions) {
    public Silence {
      restart = Collections.unmodifiableMap(new TreeMap<>(restart));
      exceptions = Collections.unmodifiableMap(new TreeMap<>(exceptions));
    }

    Standing standingOf(String instance) {
      return exceptions.getOrDefault(instance, host);
    }
  }

  /// @param seenAt when this node learned of the new boot ID
  /// @param unconfirmed the instances whose ports have not been open since
  public record Reboot(Moment seenAt, Set<String> unconfirmed) {
    public Reboot {
      unconfirmed = Collections.unmodifiableSet(new TreeSet<>(unconfirmed));
    }
  }
}
