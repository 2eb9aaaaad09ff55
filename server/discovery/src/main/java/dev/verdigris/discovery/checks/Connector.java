package dev.verdigris.discovery.checks;

import dev.verdigris.discovery.definition.Probe;
import dev.verdigris.net.tls.CertificateValidator;
import dev.verdigris.net.tls.Revocations;
import dev.verdigris.net.tls.TrustStores;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.StandardConstants;
import org.jspecify.annotations.Nullable;

/// Opens a new connection for each probe, so that a probe also tests accepting one. Confined to the
/// event loop.
final class Connector {
  /// @param tls null for plaintext
  /// @param isHttp2 whether to offer HTTP/2 in the TLS handshake
  record Target(String host, int port, Probe.@Nullable Tls tls, boolean isHttp2) {}

  private record ContextKey(boolean skipVerify, boolean isHttp2) {}

  private final EventLoop loop;

  private final Map<ContextKey, SslContext> contexts = new HashMap<>();

  /// Null until a probe needs the CAs of the host.
  private @Nullable CompletableFuture<List<X509Certificate>> authorities;

  /// @param authorities the trusted CAs; empty for those of the host
  Connector(EventLoop loop, List<X509Certificate> authorities) {
    this.loop = loop;
    this.authorities =
        authorities.isEmpty() ? null : CompletableFuture.completedFuture(authorities);
  }

  /// Connects and completes the TLS handshake, or fails the attempt. The channel is closed when the
  /// attempt ends.
  void connect(Target target, Attempt attempt, Consumer<Channel> onConnected) {
    if (target.tls() != null && !target.tls().skipVerify() && !authorities().isDone()) {
      await(authorities(), attempt, _ -> connect(target, attempt, onConnected));
      return;
    }
    List<InetAddress> allowed = attempt.addresses();
    if (allowed != null) {
      connect(allowed, target, attempt, onConnected);
      return;
    }
    InetAddress literal = NetUtil.createInetAddressFromIpAddressString(target.host());
    if (literal != null) {
      connect(List.of(literal), target, attempt, onConnected);
      return;
    }
    await(
        NameResolver.resolve(target.host()),
        attempt,
        addresses -> connect(addresses, target, attempt, onConnected));
  }

  /// Continues on the event loop with a result from another thread, or fails the attempt.
  private <T> void await(CompletableFuture<T> result, Attempt attempt, Consumer<T> next) {
    var _ =
        result.whenComplete((value, failure) ->
            post(failure == null ? () -> next.accept(value) : () -> attempt.fail(failure)));
  }

  /// Runs a task on the event loop, unless that has stopped.
  void post(Runnable task) {
    try {
      loop.execute(task);
    } catch (RejectedExecutionException _) {
      // No result is needed any more.
    }
  }

  /// Tries the addresses in order, because `localhost` often has two and the service only one.
  private void connect(
      List<InetAddress> addresses, Target target, Attempt attempt, Consumer<Channel> onConnected) {
    if (attempt.isDone()) {
      return;
    }
    ChannelFuture connecting =
        new Bootstrap()
            .group(loop)
            .channel(NioSocketChannel.class)
            .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, 0) // the attempt has a timeout
            .handler(new ChannelInboundHandlerAdapter())
            .disableResolver()
            .connect(new InetSocketAddress(addresses.getFirst(), target.port()));
    Channel channel = connecting.channel();
    attempt.whenDone(() -> {
      if (channel.isRegistered()) {
        var _ = channel.close();
      }
    });
    var _ =
        connecting.addListener(done -> {
          if (done.isSuccess()) {
            attempt.markConnected();
            secure(channel, target, attempt, onConnected);
          } else if (addresses.size() > 1) {
            connect(addresses.subList(1, addresses.size()), target, attempt, onConnected);
          } else {
            attempt.fail(done.cause());
          }
        });
  }

  private void secure(
      Channel channel, Target target, Attempt attempt, Consumer<Channel> onConnected) {
    Probe.Tls tls = target.tls();
    if (tls == null) {
      proceed(channel, attempt, onConnected);
      return;
    }
    try {
      String name = tls.serverName().isEmpty() ? target.host() : tls.serverName();
      SslHandler handler =
          context(new ContextKey(tls.skipVerify(), target.isHttp2()))
              .newHandler(channel.alloc(), name, target.port());
      sendServerName(handler.engine(), name);
      handler.setHandshakeTimeoutMillis(0);
      var failures = new FailureHandler(attempt);
      channel.pipeline().addLast(handler, failures);
      var _ =
          handler
              .handshakeFuture()
              .addListener(done -> {
                if (done.isSuccess()) {
                  channel.pipeline().remove(failures);
                  proceed(channel, attempt, onConnected);
                } else {
                  attempt.fail(done.cause());
                }
              });
    } catch (SSLException | IllegalArgumentException failure) {
      attempt.fail(failure);
    }
  }

  /// By default, the JDK sends no name that lacks a dot or contains an underscore.
  private static void sendServerName(SSLEngine engine, String name) {
    if (NetUtil.createByteArrayFromIpAddressString(name) == null) {
      byte[] encoded = name.replaceFirst("\\.$", "").getBytes(StandardCharsets.UTF_8);
      SSLParameters parameters = engine.getSSLParameters();
      parameters.setServerNames(
          List.of(new SNIServerName(StandardConstants.SNI_HOST_NAME, encoded) {}));
      engine.setSSLParameters(parameters);
    }
  }

  private static void proceed(Channel channel, Attempt attempt, Consumer<Channel> onConnected) {
    try {
      onConnected.accept(channel);
    } catch (RuntimeException failure) {
      attempt.fail(failure);
    }
  }

  /// The host's CAs are hundreds of files, so reading them on the event loop would delay other probes.
  private CompletableFuture<List<X509Certificate>> authorities() {
    if (authorities == null) {
      authorities =
          CompletableFuture.supplyAsync(
              () -> TrustStores.ofHost(System.getenv()), Thread::startVirtualThread);
    }
    return authorities;
  }

  private SslContext context(ContextKey key) throws SSLException {
    SslContext context = contexts.get(key);
    if (context == null) {
      SslContextBuilder builder = SslContextBuilder.forClient().sslProvider(SslProvider.JDK);
      builder.endpointIdentificationAlgorithm(key.skipVerify() ? null : "HTTPS");
      if (key.skipVerify()) {
        builder.trustManager(InsecureTrustManagerFactory.INSTANCE);
      } else {
        builder.trustManager(
            CertificateValidator.trustManager(authorities().join(), Revocations.NONE));
      }
      if (key.isHttp2()) {
        builder.applicationProtocolConfig(
            new ApplicationProtocolConfig(
                ApplicationProtocolConfig.Protocol.ALPN,
                ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                ApplicationProtocolNames.HTTP_2));
      }
      context = builder.build();
      contexts.put(key, context);
    }
    return context;
  }
}
