package dev.verdigris.net;

import dev.verdigris.net.Unreachable.Reason;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.quic.DefaultQuicStreamFrame;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicConnectionCloseEvent;
import io.netty.handler.codec.quic.QuicConnectionPathStats;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.handler.codec.quic.QuicStreamLimitChangedEvent;
import io.netty.handler.codec.quic.QuicStreamPriority;
import io.netty.handler.codec.quic.QuicStreamType;
import io.netty.util.AttributeKey;
import io.netty.util.concurrent.Future;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// One outbound connection, from its first packet until it closes.
///
/// It is established once the peer's greeting arrives. It then moves the contents of the peer's
/// outbox into QUIC as fast as QUIC accepts them. Periodically it samples the round-trip time and
/// the path MTU, and checks whether the peer still responds and whether the connection should be
/// replaced ([ConnectionRecyclePolicy]) or closed as unused. Confined to the peer's event loop.
@SuppressWarnings("FutureReturnValueIgnored") // a failure also closes the channel
final class OutboundConnection extends ChannelInboundHandlerAdapter
    implements ConnectionLimiter.Evictable {
  /// The remote address, against which the TLS engine checks the certificate.
  static final AttributeKey<InetSocketAddress> REMOTE =
      AttributeKey.valueOf(OutboundConnection.class, "remote");

  /// The limit of unidirectional messages that QUIC has not fully accepted. More add no throughput,
  /// since QUIC buffers a congestion window itself, but make each acknowledgement more expensive.
  private static final int MESSAGES_IN_FLIGHT_MAX = 16;

  /// The part of that limit that bulk data may use. The rest waits in the outbox, whose delay the protocols see.
  private static final int BULK_IN_FLIGHT_MAX = 4;

  private static final int BULK_BYTES_IN_FLIGHT_MAX = 64 << 10;

  /// QUIC gives other streams the lowest urgency.
  private static final QuicStreamPriority URGENT = new QuicStreamPriority(0, true);

  /// No packet is in flight after this many idle round trips and at least `QUIET_MIN_NANOS`.
  /// Otherwise the probe timeout (RFC 9002 section 6.2) would have caused a retransmission.
  private static final int QUIET_ROUND_TRIPS = 4;

  private static final long QUIET_MIN_NANOS = TimeUnit.MILLISECONDS.toNanos(40);

  private final TransportContext context;
  private final Peer peer;
  private final Channel socket;
  private final EventLoop loop;
  private final OutboundRoute route;
  private final long number;
  private final ByteBudget budget;
  private final DeadPathDetector path;
  private final MtuBlackHoleDetector mtu;
  private final ConnectionRecyclePolicy recyclePolicy;
  private final StreamPool<QuicStreamChannel> streamPool = new StreamPool<>();
  private @Nullable QuicChannel channel;
  private @Nullable ScheduledFuture<?> timer;
  private long sampleDueNanos;
  private long receivedPackets;

  /// Includes the time in the queues of a congested path.
  private long smoothedRttNanos;

  private boolean established;
  private boolean ended;
  private boolean pumping;
  private boolean closingWhenQuiet;
  private boolean isReplaced;
  private int messageBytesInFlight;
  private int messagesInFlight;
  private int bulkInFlight;
  private int bulkBytesInFlight;
  private int datagramBytesMax;
  private @Nullable Unreachable failure;

  OutboundConnection(TransportContext context, Peer peer, Channel socket) {
    this.context = context;
    this.peer = peer;
    this.socket = socket;
    this.loop = socket.eventLoop();
    this.route = Routes.of(socket).acquireOutbound(peer.address());
    this.number = context.nextConnectionNumber();
    this.budget = new ByteBudget(context.limits().unfinishedBytes());
    this.path = new DeadPathDetector(context.times());
    this.mtu = new MtuBlackHoleDetector(context.times());
    this.recyclePolicy =
        new ConnectionRecyclePolicy(
            context.limits().streamsPerConnection(),
            context.times().ackTimeout(),
            System.nanoTime());
    this.datagramBytesMax = context.config().datagramBytesMax();
  }

  ByteBudget budget() {
    return budget;
  }

  void dial() {
    route.onDial();
    timer =
        loop.schedule(
            this::onDialTimeout, context.times().connectTimeout().toNanos(), TimeUnit.NANOSECONDS);
    QuicChannel.newBootstrap(socket)
        .attr(REMOTE, peer.address())
        .handler(this)
        .streamHandler(new GreetingReader(this))
        .remoteAddress(peer.address())
        .connect()
        .addListener(attempt -> {
          if (!attempt.isSuccess()) {
            fail(explain(attempt.cause()));
          }
        });
  }

  /// A peer that has responded is not silent, and must not be treated so: the quick new dials would
  /// add to its load, and it would report a firewall.
  private void onDialTimeout() {
    fail(
        new Unreachable(
            route.isAwaitingResponse() ? Reason.NO_ANSWER : Reason.SLOW_HANDSHAKE,
            "the peer did not accept the connection within " + context.times().connectTimeout()));
  }

  /// Moves queued data into QUIC, as much as QUIC accepts.
  void pump() {
    var quic = channel;
    if (!established || ended || isReplaced || pumping || quic == null || !quic.isOpen()) {
      return; // a closing channel fails its pending writes, which call this method
    }
    pumping = true; // QUIC often accepts a message immediately and calls this method again
    try {
      var outbox = peer.outbox();
      for (var next = outbox.nextDatagram(); next != null; next = outbox.nextDatagram()) {
        sendDatagram(quic, next);
      }
      while (quic.peerAllowedStreams(QuicStreamType.BIDIRECTIONAL) > 0) {
        var request = outbox.nextOpen();
        if (request == null) {
          break;
        }
        open(quic, request);
      }
      while (messagesInFlight < MESSAGES_IN_FLIGHT_MAX
          && messageBytesInFlight - bulkBytesInFlight < context.limits().uniBytesInFlight()
          && quic.peerAllowedStreams(QuicStreamType.UNIDIRECTIONAL) > 0) {
        var message = outbox.nextMessage(false);
        if (message == null
            && bulkInFlight < BULK_IN_FLIGHT_MAX
            && bulkBytesInFlight < BULK_BYTES_IN_FLIGHT_MAX) {
          message = outbox.nextMessage(true);
        }
        if (message == null) {
          break;
        }
        send(quic, message);
      }
      outbox.recordBulkInFlight(bulkBytesInFlight, BulkPacer.of(quic).bytesPerSecond());
    } finally {
      pumping = false;
    }
    peer.closeWhenDrained();
  }

  /// Closes the connection now, and runs `then` once the peer has been notified.
  void close(Runnable then) {
    var quic = channel;
    if (quic == null) {
      then.run();
    } else {
      CloseCode.closeNow(quic, CloseCode.SHUTTING_DOWN, "shutting down")
          .addListener(_ -> then.run());
    }
  }

  /// Ends a dial that the peer no longer refers to.
  void abandon() {
    fail(new Unreachable(Reason.NO_ANSWER, "replaced by a new dial"));
  }

  /// Closes once everything handed to QUIC has been acknowledged.
  void closeWhenQuiet() {
    if (!closingWhenQuiet && messageBytesInFlight == 0) {
      closingWhenQuiet = true;
      awaitQuiet(-1, System.nanoTime());
    }
  }

  /// Marks this connection as replaced. It closes when its bidirectional streams have ended.
  void markReplaced() {
    isReplaced = true;
    context.connections().remove(this);
  }

  @Override
  public long lastUsedNanos() {
    return peer.lastUsedNanos();
  }

  @Override
  public void evict(Duration idleMin) {
    loop.execute(() -> closeIfUnusedFor(idleMin));
  }

  private void closeIfUnusedFor(Duration unused) {
    if (established
        && !recyclePolicy.hasOpenBiStreams()
        && messagesInFlight == 0
        && !route.isAwaitingResponse()
        && System.nanoTime() - peer.lastUsedNanos() >= unused.toNanos()) {
      peer.closeUnused(this);
    }
  }

  void onGreeting() {
    if (!established && !ended && channel != null) {
      verifyPeer(channel);
    }
  }

  /// Applies the current CAs and revocation lists. A connection that is not established yet is
  /// checked when the greeting arrives.
  void revalidate() {
    if (established && !ended && channel != null) {
      verifyPeer(channel);
    }
  }

  private void verifyPeer(QuicChannel quic) {
    PeerPolicy policy = context.trust().policy();
    var objection = policy.objectionToServer(quic, peer.address().getAddress());
    if (objection.isDone()) {
      onVerified(quic, policy, objection.join());
    } else {
      objection.thenAcceptAsync(found -> onVerified(quic, policy, found), quic.eventLoop());
    }
  }

  private void onVerified(QuicChannel quic, PeerPolicy policy, Optional<String> objection) {
    if (ended) {
      return;
    }
    if (policy != context.trust().policy()) {
      verifyPeer(quic);
    } else if (objection.isPresent()) {
      context.trust().recordRejected(peer.address());
      context
          .log()
          .warn(
              LoggingTrustManager.REJECTED + "to=" + peer.address() + " reason=" + objection.get());
      fail(new Unreachable(Reason.BAD_CERTIFICATE, objection.get()));
    } else if (!established) {
      established = true;
      BulkPacer.install(quic);
      context.trust().recordAccepted(peer.address());
      stopTimer();
      context.connections().add(this, loop);
      Datagrams.writeIntroduction(quic, context.advertised());
      peer.onEstablished(this, TlsContexts.acceptsCompression(quic));
      quic.flush();
      sampleDueNanos = System.nanoTime();
      sample();
    }
  }

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    channel = (QuicChannel) ctx.channel();
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    if (!(message instanceof ByteBuf datagram)) {
      ctx.fireChannelRead(message); // new streams are accepted at the end of the pipeline
      return;
    }
    try {
      if (established && !ended && datagram.isReadable()) {
        switch (datagram.readByte()) {
          case Datagrams.PAYLOAD -> {
            context.returnPaths().remove(peer.address());
            Datagrams.deliver(context, peer.address(), number, datagram);
          }
          case Datagrams.CLOSE_REQUEST -> closeIfUnusedFor(context.times().idleBeforeEviction());
          case Datagrams.DIAL_TIMED_OUT ->
              context
                  .dialTimeouts()
                  .addReport(peer.address(), context.times().connectTimeout(), System.nanoTime());
          default -> {} // a type of a later release
        }
      }
    } finally {
      datagram.release();
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    switch (event) {
      case QuicStreamLimitChangedEvent _ -> pump();
      case QuicConnectionCloseEvent close -> {
        if (!established && failure == null) {
          failure = new Unreachable(Reason.REFUSED, CloseCode.explain(close));
        }
      }
      default -> {}
    }
    ctx.fireUserEventTriggered(event);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    if (!established) {
      failure = failure == null ? explain(cause) : failure;
    } else {
      context.log().warn("outbound connection failed to=" + peer.address() + " reason=" + cause);
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    end();
  }

  private void fail(Unreachable cause) {
    failure = failure == null ? cause : failure;
    if (channel != null) {
      channel.close();
    }
    end();
  }

  private void end() {
    if (!ended) {
      ended = true;
      stopTimer();
      context.connections().remove(this);
      peer.onClosed(this, failure);
      route.release(); // afterwards, so that an immediate redial keeps the tunnel
    }
  }

  private void stopTimer() {
    if (timer != null) {
      timer.cancel(false);
      timer = null;
    }
  }

  private static Unreachable explain(Throwable cause) {
    for (Throwable each = cause; each != null; each = each.getCause()) {
      if (each instanceof SSLException) {
        return new Unreachable(Reason.BAD_CERTIFICATE, FailureReason.of(each));
      }
    }
    return new Unreachable(Reason.LOCAL, cause.toString());
  }

  private void sendDatagram(QuicChannel quic, byte[] payload) {
    if (payload.length > datagramBytesMax) {
      context.counters().datagramsDropped.increment();
      return;
    }
    expectResponse();
    Datagrams.sendPayload(quic, payload, context.counters());
  }

  private void sendKeepAlive(QuicChannel quic) {
    expectResponse();
    Datagrams.sendSignal(quic, Datagrams.KEEP_ALIVE);
  }

  private void expectResponse() {
    if (!ended) {
      route.expectResponse(Math.max(peer.minRttNanos(), smoothedRttNanos));
    }
  }

  private void send(QuicChannel quic, Outbox.Message message) {
    expectResponse();
    messagesInFlight++;
    messageBytesInFlight += message.bytes();
    boolean isBulk = message.isBulk();
    if (isBulk) {
      bulkInFlight++;
      bulkBytesInFlight += message.bytes();
    }
    long now = System.nanoTime();
    boolean isSmall = !isBulk && message.bytes() <= StreamPool.MESSAGE_BYTES_MAX;
    QuicStreamChannel pooled = isSmall ? streamPool.acquire(now, peer.minRttNanos()) : null;
    if (pooled != null) {
      write(pooled, message, false);
      return;
    }
    recyclePolicy.uniStreamOpened();
    quic.createStream(QuicStreamType.UNIDIRECTIONAL, OutboundStreamHandler.INSTANCE)
        .addListener(opened -> {
          if (!opened.isSuccess()) {
            onSent(message.bytes(), isBulk, opened);
            return;
          }
          var stream = (QuicStreamChannel) opened.getNow();
          if (!isBulk) {
            stream.updatePriority(URGENT);
          }
          write(stream, message, !(isSmall && streamPool.offer(stream, now)));
        });
  }

  private void write(QuicStreamChannel stream, Outbox.Message message, boolean isLast) {
    int length = message.bytes(); // The listener must not retain the frames.
    boolean isBulk = message.isBulk();
    ByteBuf bytes = stream.alloc().directBuffer(length);
    for (byte[] frame : message.frames()) {
      bytes.writeInt(frame.length).writeBytes(frame);
    }
    PacedWriter.Listener listener =
        (_, endsMessage, written) -> {
          if (!written.isSuccess()) {
            streamPool.remove(stream); // the peer may have rejected the stream
            stream.close();
          }
          if (endsMessage) {
            onSent(length, isBulk, written);
          }
        };
    if (isBulk) {
      new PacedWriter(stream).write(bytes, isLast, listener);
    } else {
      stream
          .writeAndFlush(new DefaultQuicStreamFrame(bytes, isLast))
          .addListener(written -> listener.onWritten(length, true, written));
    }
  }

  private void onSent(int bytes, boolean isBulk, Future<?> outcome) {
    if (isBulk) {
      bulkInFlight--;
      bulkBytesInFlight -= bytes;
    }
    messagesInFlight--;
    messageBytesInFlight -= bytes;
    peer.recordUse();
    if (outcome.isSuccess()) {
      context.counters().uniSent.increment();
      context.counters().uniSentBytes.add(bytes);
    } else {
      context.counters().countUniDropped(bytes);
    }
    pump();
  }

  private void open(QuicChannel quic, CompletableFuture<BiStream> request) {
    if (request.isDone()) {
      return; // the caller has stopped waiting
    }
    var stream = new QuicBiStream(context, peer.address(), budget);
    quic.createStream(QuicStreamType.BIDIRECTIONAL, stream)
        .addListener(opened -> {
          if (!opened.isSuccess()) {
            request.completeExceptionally(opened.cause());
            return;
          }
          var channelOfStream = (QuicStreamChannel) opened.getNow();
          context.counters().trackOpenStream(channelOfStream);
          recyclePolicy.biStreamOpened();
          channelOfStream
              .closeFuture()
              .addListener(_ -> {
                recyclePolicy.biStreamClosed(stream.hasReadFin());
                peer.recordUse();
              });
          if (request.complete(stream)) {
            context.counters().biOpened.increment();
          } else {
            stream.reset();
          }
        });
  }

  private void sample() {
    var quic = channel;
    if (ended || quic == null) {
      return;
    }
    // After a long pause of this process, the peer may have closed the connection as idle. This end
    // does not notice if it first reads packets that arrived during the pause.
    long lateNanos = System.nanoTime() - sampleDueNanos;
    if (!isReplaced && lateNanos > context.times().idleTimeout().toNanos() / 2) {
      peer.reconnect();
      return;
    }
    if (recyclePolicy.hasOpenBiStreams()) {
      peer.recordUse();
    }
    long allowed = quic.peerAllowedStreams(QuicStreamType.BIDIRECTIONAL);
    if (!isReplaced && recyclePolicy.shouldRecycle(allowed, System.nanoTime())) {
      peer.recycle(this);
    } else if (isReplaced && !recyclePolicy.hasOpenBiStreams()) {
      closeWhenQuiet();
    }
    if (recyclePolicy.hasOpenBiStreams()
        || path.needsCheck(System.nanoTime(), peer.lastUsedNanos())) {
      quic.collectPathStats(0)
          .addListener(collected -> {
            if (collected.isSuccess() && !ended) {
              inspectPath(quic, (QuicConnectionPathStats) collected.getNow());
            }
          });
    }
    closeIfUnusedFor(context.times().keepAliveLimit());
    long delayNanos = context.samples().delayNanos(System.nanoTime(), path.intervalNanos());
    sampleDueNanos = System.nanoTime() + delayNanos;
    timer = quic.eventLoop().schedule(this::sample, delayNanos, TimeUnit.NANOSECONDS);
  }

  private void inspectPath(QuicChannel quic, QuicConnectionPathStats stats) {
    peer.recordRtt(stats.rtt());
    smoothedRttNanos = stats.rtt();
    if (context.config().maxMtuBytes() == 0 && stats.pmtu() > 0) {
      datagramBytesMax = (int) stats.pmtu() - TransportConfig.DATAGRAM_OVERHEAD_BYTES;
    }
    long now = System.nanoTime();
    if (mtu.isMtuTooLarge(
        stats.sentBytes(), stats.streamRetransBytes(), stats.lost(), stats.pmtu(), now)) {
      context
          .log()
          .warn(
              "large packets are being lost; reconnecting to rediscover the path MTU to="
                  + peer.address()
                  + " mtu_bytes="
                  + stats.pmtu());
      peer.reconnect();
      return;
    }
    boolean isStalled = recyclePolicy.hasOpenBiStreams() && stats.recv() == receivedPackets;
    receivedPackets = stats.recv();
    switch (path.check(stats.sent(), stats.recv(), now, peer.lastUsedNanos())) {
      case FINE -> {
        if (isStalled) { // otherwise a stream that only reads would not notice that UDP is blocked
          sendKeepAlive(quic);
        }
      }
      case PROBE -> sendKeepAlive(quic);
      case DEAD -> {
        context.counters().connectionsSilent.increment();
        fail(
            new Unreachable(
                Reason.SILENT, "no acknowledgement for " + context.times().ackTimeout()));
      }
    }
  }

  private void awaitQuiet(long packetsSent, long sinceNanos) {
    var quic = channel;
    if (ended || quic == null) {
      return;
    }
    quic.collectPathStats(0)
        .addListener(collected -> {
          if (!collected.isSuccess()) {
            close(() -> {});
            return;
          }
          var stats = (QuicConnectionPathStats) collected.getNow();
          long now = System.nanoTime();
          long quietNanos = Math.max(QUIET_MIN_NANOS, QUIET_ROUND_TRIPS * stats.rtt());
          if (stats.sent() == packetsSent && now - sinceNanos >= quietNanos) {
            close(() -> {});
            return;
          }
          long since = stats.sent() == packetsSent ? sinceNanos : now;
          quic.eventLoop()
              .schedule(
                  () -> awaitQuiet(stats.sent(), since), quietNanos / 4, TimeUnit.NANOSECONDS);
        });
  }
}
