package dev.verdigris.discovery.xds;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import dev.verdigris.component.Component;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.zip.CRC32C;

/// The stream of one client. Owned by the `xds` thread.
///
/// A response is due when the client subscribes to a new name or a resource changes, never because
/// of an acknowledgement or a rejection, so nonces need not be compared. While the client does not
/// read, only the names of the outdated resources are kept.
final class AdsStream extends ServerCall.Listener<byte[]> {
  private static final System.Logger LOG = Component.logger(AdsStream.class);
  private static final String WILDCARD = "*";

  /// Further rejections on a stream are only counted.
  private static final int LOGGED_NACKS_MAX = 3;

  private static final int LOGGED_CHARS_MAX = 1_000;

  /// What the client wants of one resource type.
  private static final class Subscription {
    private final Set<String> names = new HashSet<>();

    /// The names whose current resource has not been sent.
    private final Set<String> pending = new HashSet<>();

    private boolean wantsAll;
    private boolean isAllPending;

    /// An empty list of names means all resources only until the client has sent a name.
    private boolean hasSentNames;
  }

  private final ServerCall<byte[], byte[]> call;
  private final ResourceCache resources;
  private final XdsStats stats;
  private final Map<ResourceType, Subscription> subscriptions = new EnumMap<>(ResourceType.class);
  private Set<String> sentClusters = Set.of();
  private String nodeId = "";
  private long lastNonce;
  private int loggedNacks;
  private boolean isEnded;

  private AdsStream(ServerCall<byte[], byte[]> call, ResourceCache resources, XdsStats stats) {
    this.call = call;
    this.resources = resources;
    this.stats = stats;
  }

  static AdsStream open(ServerCall<byte[], byte[]> call, ResourceCache resources, XdsStats stats) {
    var stream = new AdsStream(call, resources, stats);
    resources.add(stream);
    call.sendHeaders(new Metadata());
    call.request(1);
    return stream;
  }

  @Override
  public void onMessage(byte[] message) {
    if (isEnded) {
      return;
    }
    try {
      handle(AdsRequest.parse(message));
    } catch (IOException _) {
      reject(Status.INVALID_ARGUMENT, "the message is not a DiscoveryRequest");
    }
    if (!isEnded) {
      sendPending();
      call.request(1);
    }
  }

  @Override
  public void onReady() {
    sendPending();
  }

  @Override
  public void onHalfClose() {
    if (!isEnded) {
      onCancel();
      call.close(Status.OK, new Metadata());
    }
  }

  @Override
  public void onComplete() {
    onCancel();
  }

  @Override
  public void onCancel() {
    if (!isEnded) {
      isEnded = true;
      subscriptions.forEach(
          (type, wanted) -> wanted.names.forEach(name -> resources.unsubscribe(this, type, name)));
      subscriptions.clear();
      resources.remove(this);
    }
  }

  boolean wantsAllClusters() {
    Subscription clusters = subscriptions.get(ResourceType.CLUSTER);
    return clusters != null && clusters.wantsAll;
  }

  void onAllClustersChanged() {
    Subscription clusters = subscriptions.get(ResourceType.CLUSTER);
    if (clusters != null && clusters.wantsAll) {
      clusters.isAllPending = true;
    }
  }

  void onEndpointsChanged(String name) {
    Subscription endpoints = subscriptions.get(ResourceType.ENDPOINTS);
    if (endpoints != null && endpoints.names.contains(name)) {
      endpoints.pending.add(name);
    }
  }

  /// Sends the responses that are due, as far as the client's flow control allows.
  void sendPending() {
    for (ResourceType type : ResourceType.values()) {
      Subscription wanted = subscriptions.get(type);
      if (wanted != null && (wanted.isAllPending || !wanted.pending.isEmpty())) {
        if (!call.isReady()) {
          return;
        }
        send(type, wanted);
      }
    }
  }

  private void handle(AdsRequest request) {
    if (nodeId.isEmpty()) {
      nodeId = loggable(request.nodeId());
    }
    if (request.error() != null) {
      countNack(request.typeUrl(), request.error());
    }
    ResourceType type = ResourceType.of(request.typeUrl());
    if (type == null) {
      // The client treats these resources as missing after its timeout.
      return;
    }
    if (request.names().stream().anyMatch(name -> name.length() > XdsLimits.NAME_CHARS_MAX)) {
      reject(
          Status.INVALID_ARGUMENT,
          "a resource name has more than " + XdsLimits.NAME_CHARS_MAX + " characters");
      return;
    }
    subscribe(type, new HashSet<>(request.names()));
  }

  private void subscribe(ResourceType type, Set<String> names) {
    Subscription wanted = subscriptions.computeIfAbsent(type, _ -> new Subscription());
    wanted.hasSentNames |= !names.isEmpty();
    boolean wantsAll =
        type != ResourceType.ENDPOINTS && (names.remove(WILDCARD) || !wanted.hasSentNames);
    wanted.isAllPending = wantsAll && (wanted.isAllPending || !wanted.wantsAll);
    wanted.wantsAll = wantsAll;
    for (String name : List.copyOf(wanted.names)) {
      if (!names.remove(name)) {
        wanted.names.remove(name);
        wanted.pending.remove(name);
        resources.unsubscribe(this, type, name);
      }
    }
    String limit = resources.exceededLimit(type, names);
    if (limit != null) {
      reject(Status.RESOURCE_EXHAUSTED, "this node has reached its limit of " + limit);
      return;
    }
    for (String name : names) {
      wanted.names.add(name);
      wanted.pending.add(name);
      resources.subscribe(this, type, name);
    }
  }

  /// A response has only the changed endpoints, but all clusters or listeners: the client deletes
  /// those that are missing.
  private void send(ResourceType type, Subscription wanted) {
    var names = new TreeSet<>(type == ResourceType.ENDPOINTS ? wanted.pending : wanted.names);
    if (type == ResourceType.CLUSTER) {
      Set<String> all = wanted.wantsAll ? resources.allClusters() : Set.of();
      if (all == null) {
        return;
      }
      names.addAll(all);
      // Envoy does not use a new cluster until its endpoints arrive, even if it already has them.
      names.stream().filter(name -> !sentClusters.contains(name)).forEach(this::onEndpointsChanged);
      sentClusters = names;
    }
    List<ByteString> encoded =
        names.stream().map(name -> encode(type, name)).filter(each -> !each.isEmpty()).toList();
    wanted.pending.clear();
    wanted.isAllPending = false;
    lastNonce++;
    stats.responses.incrementAndGet();
    call.sendMessage(
        XdsMessages.response(type, versionOf(encoded), Long.toString(lastNonce), encoded));
  }

  /// Every name has a listener and a cluster, so that a client can start before its service.
  private ByteString encode(ResourceType type, String name) {
    return switch (type) {
      case CLUSTER -> XdsMessages.cluster(name);
      case ENDPOINTS -> resources.endpoints(name);
      case LISTENER -> XdsMessages.listener(name);
    };
  }

  /// Derives the version from the content, so that it means the same on every node.
  private static String versionOf(List<ByteString> resources) {
    var checksum = new CRC32C();
    resources.forEach(resource -> checksum.update(resource.asReadOnlyByteBuffer()));
    return Long.toHexString(checksum.getValue());
  }

  private void countNack(String typeUrl, String error) {
    stats.nacks.incrementAndGet();
    if (loggedNacks < LOGGED_NACKS_MAX) {
      loggedNacks++;
      LOG.log(
          Level.WARNING,
          "an xDS client rejected a response client=\"{0}\" type=\"{1}\" reason=\"{2}\"",
          nodeId,
          loggable(typeUrl),
          loggable(error));
    }
  }

  private void reject(Status status, String reason) {
    stats.rejections.incrementAndGet();
    onCancel();
    call.close(status.withDescription(reason), new Metadata());
  }

  private static String loggable(String text) {
    return TextFormat.escapeBytes(
        ByteString.copyFromUtf8(text.substring(0, Math.min(text.length(), LOGGED_CHARS_MAX))));
  }
}
