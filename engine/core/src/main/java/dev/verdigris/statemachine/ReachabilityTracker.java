package dev.verdigris.statemachine;

import dev.verdigris.model.NodeAddress;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Effect.EmitEvent;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.Peer;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Tracks unreachable nodes and decides when to report them, suppressing both brief outages and
/// frequent repetition.
///
/// A target is identified by its address, or by its configured name while that name does not
/// resolve.
final class ReachabilityTracker {
  /// How long a target must be unreachable before it is reported.
  static final Duration REPORT_DELAY = Duration.ofMinutes(1);

  /// How long this node must be isolated before that is reported. Its peers may start slightly
  /// later.
  static final Duration ISOLATION_REPORT_DELAY = Duration.ofSeconds(10);

  /// The interval at which a report is repeated.
  static final Duration REPEAT_INTERVAL = Duration.ofHours(6);

  /// The most failures tracked. At the limit, the one that has not recurred for the longest is evicted.
  static final int FAILURES_MAX = 1_024;

  /// The most connection attempts listed in an isolation report.
  static final int LISTED_ATTEMPTS_MAX = 10;

  private static final class Failure {
    private final @Nullable NodeAddress address;
    private final Moment since;
    private String reason;
    private Moment latest;
    private @Nullable Moment reportedAt;

    /// @param address null for a name that does not resolve
    Failure(@Nullable NodeAddress address, Moment since, String reason) {
      this.address = address;
      this.since = since;
      this.reason = reason;
      latest = since;
    }
  }

  private final LinkedHashMap<String, Failure> failures = new LinkedHashMap<>();
  private final Set<String> connected = new HashSet<>();
  private SortedSet<String> bootstrapTargets = new TreeSet<>();
  private List<String> unresolvedNames = List.of();

  /// Whether a target has connected since the last announcement, which it may then have missed.
  private boolean hasNewConnection;

  private @Nullable Moment isolatedSince;
  private @Nullable Moment isolationReportedAt;

  /// Records a failed connection attempt.
  ///
  /// @param isExpected whether a node should be running at an address; evaluated only when a report
  ///     is due
  void onConnectionFailed(
      NodeAddress address,
      String reason,
      Predicate<NodeAddress> isExpected,
      Moment now,
      Consumer<? super Effect> out) {
    connected.remove(address.toString());
    Failure failure = recordFailure(address.toString(), address, reason, now);
    if (isDue(failure, now) && isExpected.test(address)) {
      report(address.toString(), failure, now, out);
    }
  }

  /// Records an established connection, which does not imply that the node accepts this one as a
  /// member.
  void onConnected(NodeAddress address, Moment now, Consumer<? super Effect> out) {
    String target = address.toString();
    if (bootstrapTargets.contains(target)) {
      hasNewConnection |= connected.add(target);
    }
    Failure failure = failures.remove(target);
    if (failure != null && failure.reportedAt != null) {
      out.accept(new EmitEvent(new Event.ReachableAgain(target, now.since(failure.since))));
    }
  }

  /// Forgets the failures of live members that this node has stopped dialing. In a large cluster, no
  /// successful connection would end them.
  void forgetOutdated(Predicate<NodeAddress> isAlive, Moment now) {
    failures
        .values()
        .removeIf(failure ->
            failure.address != null
                && now.since(failure.latest).compareTo(REPORT_DELAY) >= 0
                && isAlive.test(failure.address));
  }

  /// Records the result of resolving the bootstrap peers.
  ///
  /// @param targets the addresses to which this node announces itself
  /// @param unresolved the names that did not resolve, each with the reason
  void onBootstrapResolved(
      List<NodeAddress> targets,
      SortedMap<String, String> unresolved,
      Moment now,
      Consumer<? super Effect> out) {
    unresolvedNames.stream()
        .filter(name -> !unresolved.containsKey(name))
        .forEach(failures::remove);
    unresolvedNames = List.copyOf(unresolved.keySet());
    bootstrapTargets =
        targets.stream().map(NodeAddress::toString).collect(Collectors.toCollection(TreeSet::new));
    connected.retainAll(bootstrapTargets);
    hasNewConnection = false;
    unresolved.forEach((name, reason) -> {
      Failure failure = recordFailure(name, null, reason, now);
      if (isDue(failure, now)) {
        report(name, failure, now, out);
      }
    });
  }

  /// Returns whether a bootstrap peer is not known to be running. An address that has accepted a
  /// connection need not be a member's own: it may be that of a load balancer.
  boolean isBootstrapPeerMissing(NodeAddress self, List<Peer> liveMembers) {
    var missing = new TreeSet<>(bootstrapTargets);
    missing.removeAll(connected);
    missing.remove(self.toString());
    liveMembers.forEach(member -> missing.remove(member.address().toString()));
    return !missing.isEmpty() || !unresolvedNames.isEmpty();
  }

  /// Reports isolation if a report is due. Call this on every bootstrap attempt.
  void checkIsolation(boolean isolated, Moment now, Consumer<? super Effect> out) {
    if (!isolated) {
      isolatedSince = null;
      isolationReportedAt = null;
      return;
    }
    if (isolatedSince == null) {
      isolatedSince = now;
      connected.clear(); // Nodes that were connected earlier may have left since.
      hasNewConnection = false;
    }
    Duration since = now.since(isolatedSince);
    boolean isReportDue =
        since.compareTo(ISOLATION_REPORT_DELAY) >= 0
            && !hasNewConnection
            && (isolationReportedAt == null
                || now.since(isolationReportedAt).compareTo(REPEAT_INTERVAL) >= 0);
    if (isReportDue && !(unresolvedNames.isEmpty() && bootstrapTargets.isEmpty())) {
      isolationReportedAt = now;
      out.accept(
          new EmitEvent(
              new Event.Isolated(
                  since,
                  Stream.concat(unresolvedNames.stream(), bootstrapTargets.stream())
                      .limit(LISTED_ATTEMPTS_MAX)
                      .map(this::attempt)
                      .toList())));
    }
  }

  private Event.ConnectionAttempt attempt(String target) {
    Failure failure = failures.get(target);
    return new Event.ConnectionAttempt(
        target, connected.contains(target), failure == null ? null : failure.reason);
  }

  /// Returns the expected targets that are currently unreachable, longest outage first.
  ///
  /// @param isExpected see [#onConnectionFailed]
  /// @param retired the addresses of removed members, which are omitted even if they are bootstrap peers
  List<UnreachableTarget> unreachableTargets(
      Predicate<NodeAddress> isExpected, Set<NodeAddress> retired, Moment now) {
    var view = new ArrayList<UnreachableTarget>();
    failures.forEach((target, failure) -> {
      if (failure.address == null
          || (!retired.contains(failure.address)
              && (bootstrapTargets.contains(target) || isExpected.test(failure.address)))) {
        view.add(new UnreachableTarget(target, failure.reason, now.since(failure.since)));
      }
    });
    view.sort(Comparator.comparing(UnreachableTarget::duration).reversed());
    return view;
  }

  private Failure recordFailure(
      String target, @Nullable NodeAddress address, String reason, Moment now) {
    Failure failure = failures.get(target);
    if (failure == null) {
      if (failures.size() >= FAILURES_MAX) {
        failures.pollFirstEntry();
      }
      failure = new Failure(address, now, reason);
    }
    failures.putLast(target, failure);
    failure.reason = reason;
    failure.latest = now;
    return failure;
  }

  /// Returns whether a failure should be reported now. While this node is isolated, the isolation
  /// report covers all failures.
  private boolean isDue(Failure failure, Moment now) {
    return isolatedSince == null
        && now.since(failure.since).compareTo(REPORT_DELAY) >= 0
        && (failure.reportedAt == null
            || now.since(failure.reportedAt).compareTo(REPEAT_INTERVAL) >= 0);
  }

  private static void report(
      String target, Failure failure, Moment now, Consumer<? super Effect> out) {
    failure.reportedAt = now;
    out.accept(
        new EmitEvent(new Event.Unreachable(target, now.since(failure.since), failure.reason)));
  }
}
