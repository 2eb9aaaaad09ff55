package dev.verdigris.discovery.model;

import dev.verdigris.healthprotocol.NodeLiveness;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A service instance together with its node and its health.
///
/// @param ip the value of [#address]; null if that is a host name
/// @param checks the instance's own checks, by ID, and then the one that [#isUnreachable] looks for
/// @param status the effective status: the worst of its own checks and those of its node
/// @param scope for which hosts that status holds
/// @param query the name of the query in `discovery.sql_services` that defines the instance; null if it
///     is registered, external or imported
public record Instance(
    NodeView host,
    Service service,
    @Nullable InetAddress ip,
    List<Check> checks,
    Status status,
    Scope scope,
    @Nullable String query,
    long createIndex,
    long modifyIndex) {
  /// For which hosts the status of an instance holds.
  public enum Scope {
    ALL_HOSTS,
    /// This node is isolated, and shows the status that it last knew, as a last resort.
    LAST_KNOWN,
    /// The instance is critical only because this node cannot connect to it.
    THIS_HOST
  }

  public Node node() {
    return host.node();
  }

  /// Returns whether the instance is a row of a query.
  public boolean isFromSql() {
    return query != null;
  }

  /// Returns the address of the instance or, if it has none, that of its node.
  public String address() {
    return service.address().isEmpty() ? node().address() : service.address();
  }

  /// Returns the checks of the node, followed by those of the instance.
  public List<Check> allChecks() {
    var all = new ArrayList<>(host.checks());
    all.addAll(checks);
    return all;
  }

  /// Returns [#allChecks] without those that this node derives from liveness and reachability.
  public List<Check> reportedChecks() {
    var reported = new ArrayList<Check>();
    addReported(host.checks(), reported);
    addReported(checks, reported);
    return reported;
  }

  private static void addReported(List<Check> source, List<Check> reported) {
    for (Check each : source) {
      if (!Check.isDerived(each.id())) {
        reported.add(each);
      }
    }
  }

  /// Returns whether the instance should get no new requests in any status. Only the row of a SQL
  /// service can be drained, because a registration's passing weight is at least 1.
  public boolean isDrained() {
    return service.weights().passing() == 0;
  }

  /// Returns the weight for the current status, which may be 0. A critical instance,
  /// which only a service that fails open returns, has its passing weight.
  public int weight() {
    return status == Status.WARNING ? service.weights().warning() : service.weights().passing();
  }

  /// Returns whether the instance may receive traffic although its node is down, and not merely as last known.
  public boolean isUnsupervised() {
    return status != Status.CRITICAL
        && scope != Scope.LAST_KNOWN
        && (host.liveness() == NodeLiveness.UNSUPERVISED
            || host.liveness() == NodeLiveness.UNREACHABLE);
  }

  /// Returns whether the instance is critical for lack of evidence, although its node is not.
  public boolean isUnreachable() {
    return !checks.isEmpty() && checks.getLast().id().startsWith(Check.REACHABILITY_PREFIX);
  }

  /// Returns the instance as this node may pass it on to other hosts, in an export or an alias check.
  public Instance shared() {
    return switch (scope) {
      case ALL_HOSTS -> this;
      case LAST_KNOWN ->
          with(Stream.concat(checks.stream(), Stream.of(Check.unconfirmed(service.id()))).toList());
      case THIS_HOST -> with(checks.subList(0, checks.size() - 1));
    };
  }

  /// Returns the instance as it would be without some of its own and its node's checks.
  public Instance without(Collection<String> checkIds) {
    Predicate<Check> counts = each -> !checkIds.contains(each.id());
    List<Check> ofNode = host.checks().stream().filter(counts).toList();
    Status nodeStatus = ofNode.stream().map(Check::status).reduce(Status.PASSING, Status::worst);
    var reduced =
        new NodeView(
            node(),
            host.ip(),
            host.liveness(),
            ofNode,
            nodeStatus,
            host.createIndex(),
            host.modifyIndex());
    List<Check> own = checks.stream().filter(counts).toList();
    Status worst = own.stream().map(Check::status).reduce(nodeStatus, Status::worst);
    return new Instance(reduced, service, ip, own, worst, scope, query, createIndex, modifyIndex);
  }

  private Instance with(List<Check> own) {
    Status worst = own.stream().map(Check::status).reduce(host.status(), Status::worst);
    return new Instance(
        host, service, ip, own, worst, Scope.ALL_HOSTS, query, createIndex, modifyIndex);
  }

  /// Returns whether the instance or its node is in maintenance.
  public boolean isInMaintenance() {
    return status == Status.CRITICAL && (hasMaintenance(host.checks()) || hasMaintenance(checks));
  }

  private static boolean hasMaintenance(List<Check> source) {
    for (Check each : source) {
      if (each.isMaintenance()) {
        return true;
      }
    }
    return false;
  }
}
