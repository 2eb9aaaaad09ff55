package dev.verdigris.sim;

import dev.verdigris.discovery.definition.Definitions;
import dev.verdigris.discovery.definition.InvalidDefinitionException;
import dev.verdigris.discovery.definition.ServiceDefinition;
import dev.verdigris.discovery.model.Instance;
import dev.verdigris.discovery.model.Service;
import dev.verdigris.healthprotocol.ProbePlan;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The true state of an application at one address, and of its registration. Registering its ID at
/// another address creates another object.
final class DiscoveryInstance {
  /// The port of [Kind#HTTP_PRIVATE] checks, on which nothing listens for other hosts.
  static final int PRIVATE_PORT_OFFSET = 20_000;

  static final Duration CHECK_TIMEOUT = Duration.ofSeconds(2);
  static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(2);

  /// The service of the instances that alias checks follow.
  static final String ALIAS_TARGETS = "targets";

  enum Kind {
    NO_CHECK,
    HTTP,
    /// The URL has a loopback host, and the application listens on all addresses.
    HTTP_LOOPBACK,
    /// The URL has a port that only the owner can reach.
    HTTP_PRIVATE,
    /// The check has a header, so peers do not get its definition.
    HTTP_SECRET,
    /// With `probe_remotely`.
    HTTP_REMOTE,
    GRPC,
    TCP,
    TTL,
    SCRIPT,
    /// Follows another instance on the host, which has an HTTP check of the same application.
    ALIAS,
    /// A row of the application's table. Its maintenance is the status `critical` in that row.
    ROW,
    /// No application, but the host as the view `verdigris_hosts` shows it.
    HOST;

    /// Returns the kinds of registrations.
    static List<Kind> registered() {
      return List.of(values()).subList(0, ROW.ordinal());
    }

    /// Returns whether peers can keep the instance for long without its owner.
    boolean outlivesOwner() {
      return switch (this) {
        case NO_CHECK, HTTP, HTTP_LOOPBACK, HTTP_REMOTE, GRPC, TCP, ROW, HOST -> true;
        case HTTP_PRIVATE, HTTP_SECRET, TTL, SCRIPT, ALIAS -> false;
      };
    }

    boolean usesHostAddress() {
      return this == HTTP_LOOPBACK || this == HTTP_PRIVATE;
    }
  }

  enum State {
    HEALTHY,
    /// Answers 503.
    FAILING,
    /// Accepts connections, and never answers.
    HUNG,
    /// The port is closed.
    DEAD,
    /// Another application has the port, and answers 404.
    REPLACED
  }

  final DiscoveryHost host;
  final String service;
  final String id;
  final Kind kind;
  final String address;
  final int port;

  /// The interval of the check, or its TTL.
  final Duration period;

  State state = State.HEALTHY;

  /// Whether it has been [State#DEAD] since its host lost power.
  boolean hasEndedWithItsHost;

  /// Whether packets from other hosts to the port are dropped.
  boolean isFirewalled;

  /// If set, the checks of peers time out with this outcome, as when their packets are lost. Port
  /// tests and the owner's checks are unaffected.
  ProbePlan.@Nullable Outcome peerCheckTimeout;

  /// Whether a definition file has the instance, so that no request can change it.
  boolean isInFile;

  boolean isRegistered;
  boolean isInMaintenance;

  /// Whether a request is in progress, which may or may not have taken effect.
  boolean isPending;

  /// The node that accepted the last deregistration, if it is not the owner.
  @Nullable DiscoveryHost deregisteredAt;

  /// When the agent last accepted a passing report for the TTL check.
  long reportedNanos;

  DiscoveryInstance(
      DiscoveryHost host,
      String service,
      String id,
      Kind kind,
      String address,
      int port,
      Duration period) {
    this.host = host;
    this.service = service;
    this.id = id;
    this.kind = kind;
    this.address = address;
    this.port = port;
    this.period = period;
  }

  /// Returns the subject by which the oracle judges the view of a host.
  static DiscoveryInstance ofHost(DiscoveryHost host) {
    var subject = new DiscoveryInstance(host, "", "", Kind.HOST, host.address, 0, Duration.ZERO);
    subject.isRegistered = true;
    return subject;
  }

  /// Returns whether a host can know of the instance.
  boolean isVisibleAt(DiscoveryHost asker) {
    return asker.hasDiscovery && (kind != Kind.ROW || asker.hasSqlServices);
  }

  Service asRow() {
    return Service.of(id, service, address, port);
  }

  String endpoint() {
    return address + ":" + port;
  }

  String checkId() {
    return "service:" + id;
  }

  boolean isIn(List<Instance> answer) {
    for (Instance each : answer) {
      if (is(each)) {
        return true;
      }
    }
    return false;
  }

  boolean is(Instance listed) {
    return listed.service().port() == port
        && listed.service().id().equals(id)
        && listed.address().equals(address)
        && listed.node().name().equals(host.name);
  }

  /// Returns the instance as its owner registers it, followed by the target of its alias check.
  List<ServiceDefinition> definitions() {
    return kind == Kind.ALIAS
        ? List.of(
            parse(service, id, check(kind)), parse(ALIAS_TARGETS, id + "-target", check(Kind.HTTP)))
        : List.of(parse(service, id, check(kind)));
  }

  private ServiceDefinition parse(String name, String serviceId, String check) {
    String json =
        "{'Name':'%s','ID':'%s','Address':'%s','Port':%d,'Meta':{%s},'Checks':[%s]}"
            .formatted(
                name,
                serviceId,
                address.equals(host.address) ? "" : address,
                port,
                kind == Kind.HTTP_REMOTE ? "'probe_remotely':'true'" : "",
                check);
    try {
      return Definitions.parseFile(json.replace('\'', '"'), true).services().getFirst();
    } catch (InvalidDefinitionException invalid) {
      throw new AssertionError(json, invalid);
    }
  }

  private String check(Kind type) {
    String periodic =
        "{'Interval':'%ds','Timeout':'%ds',"
            .formatted(period.toSeconds(), CHECK_TIMEOUT.toSeconds());
    String http = periodic + "'HTTP':'http://%s:%d/" + id + "'%s}";
    return switch (type) {
      case NO_CHECK, ROW, HOST -> "";
      case HTTP, HTTP_REMOTE -> http.formatted(address, port, "");
      case HTTP_LOOPBACK -> http.formatted("127.0.0.1", port, "");
      case HTTP_PRIVATE -> http.formatted("127.0.0.1", port + PRIVATE_PORT_OFFSET, "");
      case HTTP_SECRET -> http.formatted(address, port, ",'Header':{'Authorization':['secret']}");
      case GRPC -> periodic + "'GRPC':'%s/%s'}".formatted(endpoint(), id);
      case TCP -> periodic + "'TCP':'%s'}".formatted(endpoint());
      case SCRIPT -> periodic + "'Args':['check','%s','%d','%s']}".formatted(address, port, id);
      case TTL -> "{'CheckID':'%s','TTL':'%ds'}".formatted(checkId(), period.toSeconds());
      case ALIAS -> "{'AliasService':'%s-target'}".formatted(id);
    };
  }

  @Override
  public String toString() {
    return "%s/%s@%s (%s, %d s)".formatted(host, id, endpoint(), kind, period.toSeconds());
  }
}
