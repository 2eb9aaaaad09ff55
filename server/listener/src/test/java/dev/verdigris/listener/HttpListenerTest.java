package dev.verdigris.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.component.SslContexts;
import dev.verdigris.component.sockets.AddressSet;
import dev.verdigris.component.sockets.SocketBinder;
import dev.verdigris.io.ReservedPort;
import dev.verdigris.net.tls.CertificateAuthority;
import dev.verdigris.net.tls.CertificateFiles;
import dev.verdigris.net.tls.KeyFiles;
import dev.verdigris.node.lifecycle.Scheduler;
import dev.verdigris.node.lifecycle.ShutdownStack;
import dev.verdigris.node.transport.CertificateExpiryMonitor;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Serves an echo protocol. The byte `b` begins a request, and `e` ends one.
@Timeout(60)
class HttpListenerTest {
  private static final InetSocketAddress ANY_PORT =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
  private static final Duration NEVER = Duration.ofHours(1);

  private final CertificateAuthority authority = CertificateAuthority.create(Instant.now());
  private final ShutdownStack resources = new ShutdownStack();
  private final ListenerTls tls =
      resources.add(
          "tls",
          new ListenerTls(
              resources.add("scheduler", new Scheduler()),
              new CertificateExpiryMonitor(),
              "test.tls"));
  private final CompletableFuture<Boolean> mayClose = new CompletableFuture<>();
  @TempDir private Path directory;
  private @Nullable AddressSet addresses;

  private final class Echo implements Protocol {
    @Override
    public void serve(ClientChannel connection) {
      connection
          .pipeline()
          .addLast(
              new ChannelInboundHandlerAdapter() {
                @Override
                public void channelRead(ChannelHandlerContext ctx, Object bytes) {
                  switch (((ByteBuf) bytes).getByte(0)) {
                    case 'b' -> connection.beginRequest();
                    case 'e' -> connection.endRequest();
                    default -> {}
                  }
                  var _ = ctx.writeAndFlush(bytes);
                }
              });
    }

    @Override
    public String reject() {
      return "too many";
    }

    @Override
    public void drain() {
      mayClose.join();
    }
  }

  @AfterEach
  void close() {
    mayClose.complete(true);
    resources.close();
  }

  @Test
  void idleTimeoutSparesAConnectionWithAnActiveRequest() throws IOException {
    HttpListener listener = listen(2, Duration.ofMillis(800));
    Socket active = connect(listener);
    echo(active, 'b');

    assertThat(connect(listener).getInputStream().read()).isEqualTo(-1);
    echo(active, 'e');
    assertThat(active.getInputStream().read()).isEqualTo(-1);
  }

  @Test
  void shutdownClosesIdleConnectionsFirstAndActiveOnesAfterDraining() throws Exception {
    HttpListener listener = listen(2, NEVER);
    Socket active = connect(listener);
    Socket idle = connect(listener);
    echo(active, 'b');
    echo(idle, 'x');

    Thread closing = Thread.ofPlatform().start(listener::close);
    assertThat(idle.getInputStream().read()).isEqualTo(-1);
    echo(active, 'x');
    mayClose.complete(true);
    assertThat(active.getInputStream().read()).isEqualTo(-1);
    closing.join();
    assertThat(listener.openConnections()).isZero();
  }

  @Test
  void rejectionBeyondTheLimitIsEncrypted() throws Exception {
    tls.start(null, issue());
    HttpListener listener = listen(1, NEVER);
    echo(encrypt(connect(listener)), 'x');

    assertThat(readAll(encrypt(connect(listener))))
        .startsWith("HTTP/1.1 429")
        .endsWith("\r\n\r\ntoo many");
    assertThat(listener.openConnections()).isOne();
  }

  @Test
  void unusableReloadedFilesRejectClientsUntilTheyAppear() throws Exception {
    tls.start(null, files());
    HttpListener listener = listen(10, NEVER);
    Socket plain = connect(listener);
    plain.getOutputStream().write('G');
    assertThat(readAll(plain)).startsWith("HTTP/1.1 400").contains("requires TLS");

    tls.reconfigure(issue());
    echo(encrypt(connect(listener)), 'x');
  }

  @Test
  void failureToBindReleasesTheOtherAddresses() throws IOException {
    mayClose.complete(true);
    HttpListener listener = listen(1, NEVER);
    InetSocketAddress address = listener.addresses().getFirst();
    Socket client = connect(listener);
    echo(client, 'x');

    assertThatThrownBy(
            () -> listener.listen("test", List.of(address), null, (_, why) -> "no: " + why))
        .hasMessageStartingWith("no: ")
        .hasCauseInstanceOf(BindException.class);
    assertThat(client.getInputStream().read()).isEqualTo(-1);
    new ServerSocket(address.getPort(), 1, address.getAddress()).close();
  }

  @Test
  void removingAnAddressClosesItsConnections() throws IOException {
    HttpListener listener = listen(1, NEVER);
    InetSocketAddress address = listener.addresses().getFirst();
    Socket client = connect(listener);
    echo(client, 'b');

    Objects.requireNonNull(addresses).update(List.of());

    assertThat(client.getInputStream().read()).isEqualTo(-1);
    new ServerSocket(address.getPort(), 1, address.getAddress()).close();
  }

  private HttpListener listen(int connectionsMax, Duration idleTimeout) throws IOException {
    var limits = new HttpListener.Limits(connectionsMax, idleTimeout, Duration.ZERO);
    HttpListener listener =
        resources.add(
            "listener",
            new HttpListener("test", 1, limits, new Echo(), SocketBinder.withoutStore()));
    addresses =
        listener.listen(
            "test", List.of(ReservedPort.reserve().address()), tls, (_, reason) -> reason);
    return listener;
  }

  private KeyFiles files() {
    return new KeyFiles(directory.resolve("cert.pem"), directory.resolve("key.pem"));
  }

  private KeyFiles issue() throws Exception {
    CertificateFiles.writeCertificates(
        directory.resolve("ca.pem"),
        authority.credentials().chain(),
        CertificateFiles.Existing.FAIL);
    authority
        .issueServer(List.of(ANY_PORT.getAddress()), List.of(), Instant.now())
        .save(files().certificate(), files().key(), CertificateFiles.Existing.FAIL);
    return files();
  }

  private Socket connect(HttpListener listener) throws IOException {
    var socket =
        resources.add(
            "socket", new Socket(ANY_PORT.getAddress(), listener.addresses().getFirst().getPort()));
    socket.setSoTimeout(30_000);
    return socket;
  }

  private Socket encrypt(Socket plain) throws Exception {
    return SslContexts.create(null, SslContexts.trustOnly(directory.resolve("ca.pem")))
        .getSocketFactory()
        .createSocket(plain, "127.0.0.1", plain.getPort(), true);
  }

  private static void echo(Socket socket, char value) throws IOException {
    socket.getOutputStream().write(value);
    assertThat(socket.getInputStream().read()).isEqualTo(value);
  }

  private static String readAll(Socket socket) throws IOException {
    return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
  }
}
