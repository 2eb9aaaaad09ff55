package dev.verdigris.healthprotocol;

import static dev.verdigris.model.InvariantViolationError.check;

import dev.verdigris.collect.SmallCollections;
import dev.verdigris.healthprotocol.HealthEntry.CheckResult;
import dev.verdigris.healthprotocol.HealthEntry.DeregistrationRequest;
import dev.verdigris.healthprotocol.HealthEntry.Maintenance;
import dev.verdigris.healthprotocol.HealthEntry.Observation;
import dev.verdigris.healthprotocol.HealthEntry.Presence;
import dev.verdigris.healthprotocol.HealthEntry.Registration;
import dev.verdigris.healthprotocol.HealthEntry.Restart;
import dev.verdigris.healthprotocol.HealthEntry.Unchecked;
import dev.verdigris.healthprotocol.HealthEntry.Unknown;
import dev.verdigris.healthprotocol.HealthPacket.Head;
import dev.verdigris.healthprotocol.HealthPacket.Numbered;
import dev.verdigris.model.ActorId;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The latest entry on each subject that one run of one node has announced, in sequence order.
final class HealthLog {
  /// After this time the rows stand in for an entry, unless its source has repeated it.
  static final Duration RETENTION = Duration.ofMinutes(10);

  /// Beyond this many entries, the oldest expires early.
  static final int ENTRIES_MAX = 65_536;

  /// The heap that an entry takes in addition to its encoded size.
  private static final int ENTRY_OVERHEAD_BYTES = 160;

  private static final SequencedMap<Object, Stored> NO_ENTRIES =
      Collections.unmodifiableSequencedMap(new LinkedHashMap<>());

  /// What an entry other than a check result is about.
  ///
  /// @param owner null for an instance of the log's source
  private record Subject(
      Class<? extends HealthEntry> kind, @Nullable ActorId owner, String instance) {}

  private record UnknownSubject(int kind, String subject) {}

  private record Stored(long sequence, HealthEntry entry, Moment at) {}

  final ActorId source;
  long run;

  /// All entries up to this number have been received.
  long sequence;

  /// The highest number that is known to exist.
  long highest;

  /// When the log was created or last belonged to an active member.
  Moment keptSince;

  /// Whether the log has ever belonged to an active member.
  boolean wasCurrent;

  /// Whether [HealthEffect.RunStarted] has been emitted for this log.
  boolean isStartReported;

  // The log of a quiet node has only its presence and host, so these two are allocated on demand.
  private SequencedMap<Object, Stored> entries = NO_ENTRIES;
  private Set<String> unchecked = Collections.emptySet();

  private @Nullable Stored presence;
  private @Nullable Stored host;
  private long bytes;
  private long lastStored;

  HealthLog(ActorId source, long run, Moment now) {
    this.source = source;
    this.run = run;
    keptSince = now;
  }

  Head head() {
    return new Head(source, run, sequence);
  }

  /// Returns whether the log is a state that its source really had. A prefix is not, because it
  /// lacks the entries that later ones have replaced.
  boolean isComplete() {
    return sequence >= highest;
  }

  @Nullable Presence presence() {
    return presence == null ? null : (Presence) presence.entry;
  }

  HealthEntry.@Nullable HostInfo hostInfo() {
    return host == null ? null : (HealthEntry.HostInfo) host.entry;
  }

  boolean hasCatalog() {
    HealthEntry.HostInfo info = hostInfo();
    return info == null || info.hasCatalog();
  }

  /// Returns whether the presence was received less than `age` ago.
  boolean isPresenceRecent(Duration age, Moment now) {
    return presence != null && presence.at.plus(age).isAfter(now);
  }

  /// Returns the instances that have not been checked since their owner started. The result is valid
  /// until the log changes.
  Set<String> unchecked() {
    return unchecked;
  }

  @Nullable Observation observation(ActorId owner, String instance) {
    Stored stored = entries.get(new Subject(Observation.class, owner, instance));
    return stored == null ? null : (Observation) stored.entry;
  }

  boolean hasRegistration(String instance) {
    return entries.containsKey(new Subject(Registration.class, null, instance));
  }

  boolean announcesRestart() {
    return entries.containsKey(new Subject(Restart.class, null, ""));
  }

  /// Returns the estimated heap that the entries take.
  long bytes() {
    return bytes;
  }

  /// Adds an entry whose number is above all that are stored.
  void put(long number, HealthEntry entry, Moment now) {
    check(number > lastStored, "a health log is applied in order");
    lastStored = number;
    var stored = new Stored(number, entry, now);
    if (entry instanceof Presence) {
      presence = stored;
      return;
    } else if (entry instanceof HealthEntry.HostInfo) {
      host = stored;
      return;
    }
    if (entries.isEmpty()) {
      entries = new LinkedHashMap<>();
    }
    bytes += bytesOf(stored) - bytesOf(entries.putLast(keyOf(entry), stored));
    if (entry instanceof Unchecked(var instance, var isUnchecked)) {
      unchecked = SmallCollections.writable(unchecked, LinkedHashSet::new);
      var _ = isUnchecked ? unchecked.add(instance) : unchecked.remove(instance);
    }
  }

  private static Object keyOf(HealthEntry entry) {
    return switch (entry) {
      case Presence _, HealthEntry.HostInfo _, HealthEntry.BrokenLink _ -> entry.getClass();
      case CheckResult result -> result.checkId();
      case Maintenance each -> new Subject(Maintenance.class, null, each.instance());
      case Registration each -> new Subject(Registration.class, null, each.instance());
      case Restart each -> new Subject(Restart.class, null, each.instance());
      case Unchecked each -> new Subject(Unchecked.class, null, each.instance());
      case Observation each -> new Subject(Observation.class, each.owner(), each.instance());
      case DeregistrationRequest each ->
          new Subject(DeregistrationRequest.class, each.owner(), each.instance());
      case Unknown each -> new UnknownSubject(each.kind(), each.subject());
    };
  }

  private static long bytesOf(@Nullable Stored stored) {
    return stored == null ? 0 : ENTRY_OVERHEAD_BYTES + stored.entry.sizeBytes();
  }

  /// Returns the entries with a number above `number`, in order.
  List<Numbered> after(long number) {
    var found = new ArrayList<Numbered>();
    for (Stored each : entries.sequencedValues().reversed()) {
      if (each.sequence <= number) {
        break;
      }
      found.add(new Numbered(each.sequence, each.entry));
    }
    for (Stored each : Arrays.asList(presence, host)) {
      if (each != null && each.sequence > number) {
        found.add(new Numbered(each.sequence, each.entry));
      }
    }
    found.sort(Comparator.comparingLong(Numbered::sequence));
    return found;
  }

  /// Returns whether there is an entry that can expire.
  boolean hasEntries() {
    return !entries.isEmpty();
  }

  /// Removes the entries that are too old or too many, and passes each to `removed`.
  void expire(Moment now, Consumer<HealthEntry> removed) {
    for (Iterator<Stored> oldest = entries.values().iterator(); oldest.hasNext(); ) {
      Stored each = oldest.next();
      if (entries.size() <= ENTRIES_MAX && each.at.plus(RETENTION).isAfter(now)) {
        return;
      }
      oldest.remove();
      bytes -= bytesOf(each);
      if (each.entry instanceof Unchecked gone) {
        unchecked.remove(gone.instance());
      }
      removed.accept(each.entry);
    }
    if (entries.isEmpty()) {
      entries = NO_ENTRIES;
      unchecked = Collections.emptySet();
    }
  }

  /// Removes the oldest entries that rows can stand in for or that this node cannot read, until the log
  /// takes at most `bytesMax`.
  void trim(long bytesMax) {
    for (Iterator<Stored> oldest = entries.values().iterator();
        bytes > bytesMax && oldest.hasNext(); ) {
      Stored each = oldest.next();
      if (each.entry instanceof HealthEntry.Change || each.entry instanceof Unknown) {
        oldest.remove();
        bytes -= bytesOf(each);
      }
    }
  }

  void checkInvariants() {
    check(
        lastStored <= sequence && sequence <= highest,
        "a health log has no entry beyond its head, and no head beyond its source's");
    long countedBytes = 0;
    int uncheckedCount = 0;
    for (Stored each : entries.values()) {
      countedBytes += bytesOf(each);
      if (each.entry instanceof Unchecked(var instance, var isUnchecked) && isUnchecked) {
        check(unchecked.contains(instance), "an unchecked instance is listed");
        uncheckedCount++;
      }
    }
    check(
        unchecked.size() == uncheckedCount, "an instance is unchecked only while its log says so");
    check(bytes == countedBytes, "a health log's size is that of its entries");
  }
}
