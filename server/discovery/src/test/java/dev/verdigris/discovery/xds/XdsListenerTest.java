package dev.verdigris.discovery.xds;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.component.sockets.SocketBinder;
import dev.verdigris.discovery.catalog.MemoryCatalog;
import dev.verdigris.discovery.model.Node;
import dev.verdigris.net.tls.CertificateAuthority;
import dev.verdigris.net.tls.CertificateFiles;
import dev.verdigris.net.tls.CertificateFiles.Existing;
import dev.verdigris.net.tls.Credentials;
import dev.verdigris.net.tls.KeyFiles;
import dev.verdigris.node.lifecycle.ReloadFailedException;
import dev.verdigris.node.lifecycle.Scheduler;
import dev.verdigris.node.transport.CertificateExpiryMonitor;
import io.envoyproxy.envoy.config.cluster.v3.Cluster;
import io.grpc.ManagedChannel;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class XdsListenerTest {
  private static final Cluster CDS = Cluster.getDefaultInstance();
  private static final InetSocketAddress ANY_PORT =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

  private final CertificateAuthority authority = CertificateAuthority.create(Instant.now());
  private final MemoryCatalog catalog =
      new MemoryCatalog(
          Node.of("a", "10.0.0.1"), System::currentTimeMillis, Throwable::printStackTrace);
  private final Scheduler scheduler = new Scheduler();
  private final XdsStats stats = new XdsStats();
  private final List<ManagedChannel> channels = new ArrayList<>();
  private Path directory;
  private XdsListener listener;
  private InetSocketAddress address;

  @BeforeEach
  void start(@TempDir Path temporary) throws Exception {
    directory = temporary;
    authority
        .issueServer(List.of(ANY_PORT.getAddress()), List.of("localhost"), Instant.now())
        .save(directory.resolve("cert.pem"), directory.resolve("key.pem"), Existing.FAIL);
    CertificateFiles.writeCertificates(
        directory.resolve("ca.pem"), authority.credentials().chain(), Existing.FAIL);
    revoke(authority.issueClient(Instant.now()));
    catalog.markReady();
    listener =
        new XdsListener(
            ANY_PORT,
            catalog,
            config("cert.pem"),
            stats,
            scheduler,
            new CertificateExpiryMonitor());
    address = listener.address();
  }

  @AfterEach
  void stop() {
    channels.forEach(ManagedChannel::shutdownNow);
    listener.close();
    scheduler.close();
  }

  @Test
  void servesOnlyClientsWithACertificateOfTheCa() throws Exception {
    Credentials foreign = CertificateAuthority.create(Instant.now()).issueClient(Instant.now());

    assertThat(connect(null).awaitEnd().isOk()).isFalse();
    assertThat(connect(foreign).awaitEnd().isOk()).isFalse();
    assertThat(stats.responses).hasValue(0);
    assertThat(connect(authority.issueClient(Instant.now())).next(CDS)).isEmpty();
  }

  @Test
  void revocationDisconnectsAConnectedClient() throws Exception {
    Credentials revoked = authority.issueClient(Instant.now());
    AdsClient connected = connect(revoked);
    connected.next();

    revoke(revoked);
    listener.restartIfNeeded(); // A change counts once the files are stable.
    listener.restartIfNeeded();

    assertThat(connected.awaitEnd().isOk()).isFalse();
    assertThat(connect(revoked).awaitEnd().isOk()).isFalse();
    assertThat(connect(authority.issueClient(Instant.now())).next(CDS)).isEmpty();
  }

  @Test
  void reloadWithAMissingCertificateKeepsTheStreams() throws Exception {
    AdsClient connected = connect(authority.issueClient(Instant.now()));
    connected.next();

    assertThatThrownBy(() -> listener.reconfigure(config("missing.pem")))
        .isInstanceOf(ReloadFailedException.class)
        .hasMessageContaining("missing.pem");

    assertThat(connected.subscribe(CDS, "web").next(CDS)).hasSize(1);
  }

  @Test
  void restartAsANewActorUsesTheReloadedRulesFromTheStart() throws Exception {
    var plaintext = new XdsConfig(ANY_PORT, false, true, false, null);
    var frontEnd =
        new XdsFrontEnd(
            catalog,
            scheduler,
            new CertificateExpiryMonitor(),
            plaintext,
            () -> config("cert.pem"),
            SocketBinder.withoutStore());
    frontEnd.start();
    try {
      address = frontEnd.addresses().getFirst();

      assertThat(connect(authority.issueClient(Instant.now())).next(CDS)).isEmpty();
    } finally {
      frontEnd.stop();
    }
  }

  private void revoke(Credentials client) throws Exception {
    CertificateFiles.writeRevocations(
        directory.resolve("crl.pem"),
        authority.revoke(null, List.of(client.certificate()), Instant.now()));
  }

  private XdsConfig config(String certificate) {
    var tls =
        new XdsConfig.Tls(
            new KeyFiles(directory.resolve(certificate), directory.resolve("key.pem")),
            directory.resolve("ca.pem"),
            List.of(directory.resolve("crl.pem")));
    return new XdsConfig(ANY_PORT, false, true, false, tls);
  }

  private AdsClient connect(@Nullable Credentials client) throws SSLException {
    var tls = SslContextBuilder.forClient().trustManager(authority.credentials().chain());
    if (client != null) {
      tls.keyManager(client.key(), client.chain());
    }
    channels.add(
        NettyChannelBuilder.forAddress(address)
            .proxyDetector(_ -> null)
            .sslContext(GrpcSslContexts.configure(tls, SslProvider.JDK).build())
            .build());
    return new AdsClient(channels.getLast()).subscribe(CDS);
  }
}
