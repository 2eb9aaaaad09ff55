package dev.verdigris.config;

import static dev.verdigris.component.config.Types.ADDRESS;
import static dev.verdigris.component.config.Types.FLAG;
import static dev.verdigris.component.config.Types.PATH;
import static dev.verdigris.component.config.Types.number;

import dev.verdigris.component.config.Key;
import dev.verdigris.component.config.KeyPairKeys;
import dev.verdigris.component.config.Section;
import dev.verdigris.component.config.Types;
import dev.verdigris.component.config.Values;
import dev.verdigris.config.Config.Gossip;
import dev.verdigris.net.tls.TlsFiles;
import dev.verdigris.node.settings.BootstrapPeer;
import dev.verdigris.node.settings.GossipSettings;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `[gossip]`: peer discovery, peer authentication and the transport between nodes.
final class GossipSection implements Section<Gossip> {
  private static final Key<InetSocketAddress> BIND_ADDR =
      Key.of("gossip.bind_addr", ADDRESS)
          .withAliases("gossip.addr")
          .required()
          .describe("UDP and TCP address for peers. `0.0.0.0` and `[::]` listen on all addresses.");
  private static final Key<InetSocketAddress> EXTERNAL_ADDR =
      Key.of("gossip.external_addr", ADDRESS)
          .describeDefault("the bound address, or the host's only one")
          .describe("Address advertised to peers. Required if that is ambiguous.");
  private static final Key<InetSocketAddress> CLIENT_ADDR =
      Key.of("gossip.client_addr", ADDRESS)
          .describeDefault("the bound IP, any port")
          .describe("Source address of outgoing connections.");
  private static final Key<List<String>> BOOTSTRAP =
      Key.of("gossip.bootstrap", Types.listOf(Types.TEXT))
          .orElse(List.of())
          .reloadable()
          .describe("Peers to join through; see below.");
  private static final Key<Boolean> PLAINTEXT =
      Key.of("gossip.plaintext", FLAG)
          .orElse(false)
          .reloadable()
          .describe(
              "Disable peer authentication. Traffic is still encrypted, with a certificate"
                  + " generated at startup, but **anyone who can reach the port can join**.");
  private static final Key<Long> MAX_MTU =
      Key.of("gossip.max_mtu", number(Gossip.MTU_MIN_BYTES, 65_527))
          .reloadable()
          .describeDefault("discovered, up to 8952")
          .describe("Largest UDP payload in bytes, at least 1200.");
  private static final Key<Duration> IDLE_TIMEOUT =
      Key.of("gossip.idle_timeout_secs", Types.seconds(1, 86_400))
          .orElse(Gossip.IDLE_TIMEOUT)
          .reloadable()
          .describe(
              "Timeout for a silent connection. An unused connection is closed after 30 s"
                  + " regardless.");
  private static final Key<Duration> CATCH_UP_TIMEOUT =
      Key.of("gossip.catch_up_timeout_secs", Types.seconds(0, 86_400))
          .orElse(GossipSettings.CATCH_UP_TIMEOUT)
          .reloadable()
          .describe(
              "How long a starting node waits for a peer from which it can [catch"
                  + " up](../operations/cluster.md#catching-up). After that, it continues with its"
                  + " own data.");
  private static final Key<Long> MEMBER_ID =
      Key.of("gossip.member_id", number(0, 65_535))
          .reloadable()
          .describe(
              "A group number from 0 to 65535. Nodes ignore peers whose value differs or is"
                  + " unset.");
  private static final Key<Gossip.Broadcast> BROADCAST =
      Key.of("gossip.broadcast", Types.choice(Gossip.Broadcast.class))
          .orElse(Gossip.Broadcast.PLUMTREE)
          .reloadable()
          .describe(
              "`plumtree` pushes changes along a latency-based tree, and `gossip` to random"
                  + " peers. A cluster can mix both.");
  private static final Key<Boolean> COMPRESSION =
      Key.of("gossip.compression", FLAG)
          .withAliases("gossip.compression.enabled")
          .orElse(false)
          .reloadable()
          .describe(
              "Compress messages of 1 KiB or more with zstd, for peers that also enable it."
                  + " Useful on slow or metered links.");

  private static final Key<Boolean> LISTEN_TCP =
      Key.of("gossip.listen_tcp", FLAG)
          .orElse(true)
          .describe(
              "Also listen on TCP, for peers that [cannot get through over"
                  + " UDP](network.md#if-udp-is-blocked). If the port is in use when"
                  + " the node starts, the node listens only on UDP. Set `false` to leave the port"
                  + " to a program that starts later.");

  private static final String TLS = "gossip.tls";
  private static final KeyPairKeys SERVER =
      KeyPairKeys.of(
          TLS,
          "Certificate or chain for the IP address that peers connect to, or for a DNS name"
              + " that resolves to it.");
  private static final Key<Path> CA_FILE =
      Key.of("gossip.tls.ca_file", PATH)
          .reloadable()
          .describeDefault("required unless `insecure`")
          .describe("CA that verifies peers.");
  private static final Key<List<Path>> CRL_FILE =
      Key.of("gossip.tls.crl_file", Types.listOf(PATH))
          .orElse(List.of())
          .reloadable()
          .describe("One or more revocation lists. Requires `ca_file`.");
  private static final Key<Boolean> INSECURE =
      Key.of("gossip.tls.insecure", FLAG)
          .orElse(false)
          .reloadable()
          .describe("Accept any certificate if there is no `ca_file`.");
  private static final String TLS_CLIENT = "gossip.tls.client";
  private static final KeyPairKeys CLIENT =
      KeyPairKeys.of(
          TLS_CLIENT,
          "Certificate for outgoing connections. Enables mutual TLS: connecting peers must"
              + " present one signed by `ca_file`. **Without it, anyone who can reach the port can"
              + " connect**, and the node warns.");

  @Override
  public Class<Gossip> type() {
    return Gossip.class;
  }

  @Override
  public List<Key<?>> keys() {
    return List.of(
        BIND_ADDR,
        EXTERNAL_ADDR,
        CLIENT_ADDR,
        BOOTSTRAP,
        PLAINTEXT,
        MAX_MTU,
        IDLE_TIMEOUT,
        CATCH_UP_TIMEOUT,
        MEMBER_ID,
        BROADCAST,
        COMPRESSION,
        LISTEN_TCP,
        SERVER.certFile(),
        SERVER.keyFile(),
        SERVER.password(),
        CA_FILE,
        CRL_FILE,
        INSECURE,
        CLIENT.certFile(),
        CLIENT.keyFile(),
        CLIENT.password());
  }

  @Override
  public void check(Values values) {
    for (String peer : values.find(BOOTSTRAP).orElse(List.of())) {
      try {
        BootstrapPeer.parse(peer);
      } catch (IllegalArgumentException invalid) {
        values.warn(
            "gossip.bootstrap ("
                + values.origin(BOOTSTRAP)
                + ") contains \""
                + peer
                + "\", which is ignored: "
                + invalid.getMessage());
      }
    }
    if (values.get(PLAINTEXT)) {
      if (values.has(TLS)) {
        values.warn(
            "gossip.tls has no effect because gossip.plaintext ("
                + values.origin(PLAINTEXT)
                + ") is true: peers are not authenticated");
      }
      return;
    }
    if (!values.has(TLS)) {
      values.reject(
          "gossip.tls is missing: run `verdigris init` or `verdigris join`, configure certificates"
              + " created with `verdigris tls`, or set gossip.plaintext = true for a cluster"
              + " without authentication or encryption");
      return;
    }
    SERVER.check(values);
    CLIENT.check(values);
    if (values.has(TLS_CLIENT)) {

      if (!values.isSet(CA_FILE)) {
        values.reject(
            "gossip.tls.client requires gossip.tls.ca_file to verify the client certificates of"
                + " peers");
      }
    } else if (!values.isSet(CA_FILE) && !values.get(INSECURE)) {
      values.reject(
          "gossip.tls.ca_file is missing: set it to verify the certificates of peers, or set"
              + " gossip.tls.insecure = true to accept any certificate");
    }
    if (!values.has(TLS_CLIENT)) {
      values.warn(
          "gossip.tls.client is missing, so this node does not verify connecting peers, and anyone"
              + " who can reach gossip.bind_addr can read and write all data; configure mutual TLS"
              + " (docs/operations/certificates.md)");
    }
    if (values.isSet(CA_FILE) && values.get(INSECURE)) {
      values.warn(
          "gossip.tls.insecure ("
              + values.origin(INSECURE)
              + ") has no effect because gossip.tls.ca_file is set: the certificates of peers are"
              + " verified");
    }
    if (values.isSet(CRL_FILE) && !values.isSet(CA_FILE)) {
      values.reject(
          "gossip.tls.crl_file requires gossip.tls.ca_file: without a CA, any certificate is"
              + " accepted, even a revoked one");
    }
  }

  @Override
  public Gossip read(Values values) {
    return new Gossip(
        values.get(BIND_ADDR),
        values.find(EXTERNAL_ADDR).orElse(null),
        values.find(CLIENT_ADDR).orElse(null),
        values.get(BOOTSTRAP),
        tls(values),
        values.get(PLAINTEXT),
        values.find(MAX_MTU).map(Long::intValue).orElse(null),
        values.get(IDLE_TIMEOUT),
        values.find(MEMBER_ID).map(Long::intValue).orElse(null),
        values.get(BROADCAST),
        values.get(COMPRESSION),
        values.get(CATCH_UP_TIMEOUT),
        values.get(LISTEN_TCP));
  }

  private static @Nullable TlsFiles tls(Values values) {
    if (values.get(PLAINTEXT)) {
      return null;
    }
    return new TlsFiles(
        SERVER.get(values),
        values.find(CA_FILE).orElse(null),
        values.get(CRL_FILE),
        values.get(INSECURE),
        CLIENT.find(values));
  }
}
