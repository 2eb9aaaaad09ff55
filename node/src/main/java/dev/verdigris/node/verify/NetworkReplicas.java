package dev.verdigris.node.verify;

import dev.verdigris.model.ActorId;
import dev.verdigris.node.transport.LargeRowLimits;
import dev.verdigris.protocol.Identity;
import dev.verdigris.verify.ReplicaAccess;
import dev.verdigris.verify.VerifyRequest;
import dev.verdigris.verify.VerifyResponse;
import dev.verdigris.wire.WireFormat;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/// The local replica and the peers, for one run. Confined to the thread of that run.
final class NetworkReplicas implements ReplicaAccess, AutoCloseable {
  /// The CPU time that is assumed for sending a request and receiving its response.
  private static final long REQUEST_NANOS = 200_000;

  /// An open session keeps its connection open, so the least recently used ones are closed at this limit.
  static final int OPEN_SESSIONS_MAX = 64;

  private final ActorId self;
  private final Function<VerifyRequest, VerifyResponse> local;
  private final Map<ActorId, Identity> peers;
  private final Function<Identity, ReplicaSession> newSession;

  /// Created on demand, because a background pass asks few members. [#askAll] adds concurrently.
  private final Map<ActorId, ReplicaSession> sessions = new ConcurrentHashMap<>();

  private final LinkedHashSet<ActorId> recentlyAsked = new LinkedHashSet<>();
  private final AtomicLong workNanos = new AtomicLong();

  /// @param peers the active members, in the order of [#peers]
  NetworkReplicas(
      ActorId self,
      Function<VerifyRequest, VerifyResponse> local,
      List<Identity> peers,
      Function<Identity, ReplicaSession> newSession) {
    this.self = self;
    this.local = local;
    this.peers = LinkedHashMap.newLinkedHashMap(peers.size());
    this.newSession = newSession;
    peers.forEach(peer -> this.peers.put(peer.actor(), peer));
  }

  @Override
  public ActorId self() {
    return self;
  }

  @Override
  public List<ActorId> peers() {
    return List.copyOf(peers.keySet());
  }

  @Override
  public VerifyResponse ask(ActorId node, VerifyRequest request) throws InterruptedException {
    markAsked(node);
    return send(node, request);
  }

  private void markAsked(ActorId node) {
    if (!node.equals(self)) {
      recentlyAsked.addLast(node);
    }
    if (recentlyAsked.size() > OPEN_SESSIONS_MAX) {
      session(recentlyAsked.removeFirst()).close();
    }
  }

  private VerifyResponse send(ActorId node, VerifyRequest request) throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    if (!node.equals(self)) {
      workNanos.addAndGet(REQUEST_NANOS);
      return session(node).ask(request);
    }
    long start = System.nanoTime();
    VerifyResponse response = local.apply(request);
    workNanos.addAndGet(System.nanoTime() - start);
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    return response;
  }

  @Override
  public List<VerifyResponse> askAll(List<ActorId> nodes, VerifyRequest request)
      throws InterruptedException {
    // A small heap has no room for the frames of several large rows.
    if (nodes.size() == 1
        || (request instanceof VerifyRequest.Fetch
            && LargeRowLimits.isLarge(WireFormat.VALUE_BYTES_MAX))) {
      var responses = new ArrayList<VerifyResponse>();
      for (ActorId node : nodes) {
        responses.add(ask(node, request));
      }
      return responses;
    }
    nodes.forEach(this::markAsked);
    List<Callable<VerifyResponse>> requests =
        nodes.stream().<Callable<VerifyResponse>>map(node -> () -> send(node, request)).toList();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      return threads.invokeAll(requests).stream().map(NetworkReplicas::result).toList();
    }
  }

  private static VerifyResponse result(Future<VerifyResponse> done) {
    return done.state() == Future.State.SUCCESS
        ? done.resultNow()
        : new VerifyResponse.Failed(VerifyResponse.Cause.ERROR, done.exceptionNow().toString());
  }

  @Override
  public void pause(Duration duration) throws InterruptedException {
    Thread.sleep(duration);
  }

  /// Returns the time that this node has worked since the last call.
  long takeWorkNanos() {
    return workNanos.getAndSet(0);
  }

  long bytesExchangedWith(ActorId peer) {
    return session(peer).bytes();
  }

  private ReplicaSession session(ActorId peer) {
    return sessions.computeIfAbsent(
        peer, _ -> newSession.apply(Objects.requireNonNull(peers.get(peer))));
  }

  @Override
  public void close() {
    sessions.values().forEach(ReplicaSession::close);
  }
}
