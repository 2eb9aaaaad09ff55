package dev.verdigris.sim.system;

import dev.verdigris.model.Position;
import dev.verdigris.sim.Endpoint;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// An acknowledged transaction, and the disks that responses have shown to have it.
///
/// A disk *has* a write if it has that write or what replaced it.
final class Write {
  /// Counts the writes of a run in the order of their commits.
  final int id;

  /// The process that has accepted it.
  final Endpoint origin;

  /// The process and epoch of its token. A process begins a new epoch after a pause or a jump of its clock.
  final TokenOrigin tokenOrigin;

  /// Null if the cluster has started from a backup with this write.
  @Nullable Position token;

  /// The writer's host, and those that have served a request with the token.
  final Set<Integer> holders = new TreeSet<>();

  /// How many further disks have it, according to `replicas` or the exit code of a shutdown. Neither says
  /// which ones, so every disk that is lost afterwards counts as one of them.
  int replicas;

  /// The disks that have lost data since the commit, apart from the writer's.
  int disksLostSince;

  /// Whether the writer's disk has been lost. Its host may be one of the [#replicas] afterwards.
  boolean hasLostOrigin;

  record TokenOrigin(Endpoint process, long epoch) {}

  Write(int id, Endpoint origin, @Nullable Position token) {
    this.id = id;
    this.origin = origin;
    this.token = token;
    tokenOrigin = new TokenOrigin(origin, token == null ? 0 : token.epoch());
    holders.add(origin.host());
  }

  /// Returns false if the disks that were lost may have taken the write along.
  boolean mustSurvive() {
    return !holders.isEmpty() || replicas > 0;
  }

  /// Returns whether this write's token also stands for `other`.
  boolean covers(Write other) {
    return other.tokenOrigin.equals(tokenOrigin) && other.id <= id;
  }

  @Override
  public String toString() {
    return "write " + id;
  }
}
