package dev.verdigris.pki;

import dev.verdigris.admin.AdminHandler;
import dev.verdigris.admin.AdminRoute;
import dev.verdigris.component.Component;
import dev.verdigris.component.ComponentContext;
import dev.verdigris.component.Metric;
import dev.verdigris.net.tls.KeyFiles;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.net.tls.TlsFiles;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs the renewal and revocation threads of a node that has a `[pki]` section and, on the signer,
/// the listener.
final class PkiComponent implements Component<PkiConfig> {
  private static final System.Logger LOG = Component.logger(PkiComponent.class);

  private final ComponentContext context;
  private final PkiConfig initial;
  private final LongAdder rejections = new LongAdder();
  private volatile @Nullable Endpoint signerAddress;
  private volatile @Nullable ManagedNode managed;
  private volatile @Nullable Signer signer;
  private volatile @Nullable SignerServer server;

  PkiComponent(ComponentContext context, PkiConfig initial) {
    this.context = context;
    this.initial = initial;
    this.signerAddress = initial.signer();
  }

  @Override
  public StartPhase startPhase() {
    return StartPhase.RESTRICTIONS;
  }

  @Override
  public void start() throws IOException, TlsException {
    PkiFiles files = initial.files();
    if (files == null) {
      return;
    }
    requireUsedByGossip(files);
    try {
      RevocationStore revocations = RevocationStore.open(files);
      InetSocketAddress bind = initial.bindAddress();
      Signer own = bind == null ? null : new Signer(files, revocations, InstantSource.system());
      signer = own;
      reload(context.latestConfig(PkiConfig.class));
      var node = new ManagedNode(context.node(), files, revocations, own, this::signerAddress);
      if (own != null && bind != null) {
        server = new SignerServer(bind, own, rejections);
      }
      node.start();
      managed = node;
    } catch (PkiException failure) {
      throw new IOException(failure.getMessage(), failure);
    }
  }

  /// Otherwise renewals and revocations would appear to succeed, but have no effect.
  private void requireUsedByGossip(PkiFiles files) throws IOException {
    TlsFiles tls = context.node().settings().gossip().tls();
    KeyFiles client = tls == null ? null : tls.client();
    if (tls == null
        || client == null
        || !isSame(tls.server().certificate(), files.node())
        || !isSame(client.certificate(), files.node())
        || tls.revocations().stream().noneMatch(list -> isSame(list, files.revocations()))) {
      throw new IOException(
          "[pki] requires that gossip.tls and gossip.tls.client use "
              + files.node()
              + ", and that gossip.tls.crl_file lists "
              + files.revocations()
              + "; remove [pki] to use your own certificates");
    }
  }

  private static boolean isSame(Path one, Path other) {
    return one.toAbsolutePath().normalize().equals(other.toAbsolutePath().normalize());
  }

  private Endpoint signerAddress() {
    return Objects.requireNonNull(signerAddress);
  }

  @Override
  public void reload(PkiConfig config) {
    if (config.signer() != null) { // removing the section takes effect after a restart
      signerAddress = config.signer();
    }
    Signer own = signer;
    if (own != null) {
      own.setLifetime(config.certificateLifetime());
    }
  }

  @Override
  public void stop() {
    Optional.ofNullable(server).ifPresent(SignerServer::close);
    Optional.ofNullable(managed).ifPresent(ManagedNode::close);
  }

  @Override
  public List<InetSocketAddress> addresses() {
    return Stream.ofNullable(server).map(SignerServer::address).toList();
  }

  @Override
  public List<Metric> metrics() {
    return List.of(
        Metric.gauge(
            "verdigris_pki_certificate_remaining_seconds",
            "Time until this node's automatically renewed certificate expires; NaN without"
                + " `[pki]`.",
            () ->
                Optional.ofNullable(managed)
                    .map(
                        node ->
                            (node.certificate().getNotAfter().toInstant().toEpochMilli()
                                    - System.currentTimeMillis())
                                / 1e3)
                    .orElse(Double.NaN)),
        Metric.counter(
            "verdigris_pki_renewals_failed_total",
            "Automatic renewals of this node's certificate that failed.",
            () -> Optional.ofNullable(managed).map(ManagedNode::failedRenewals).orElse(0L)),
        Metric.counter(
            "verdigris_pki_requests_rejected_total",
            "Connections to this signer that got no certificate.",
            rejections::sum));
  }

  @Override
  public List<AdminRoute<?>> adminRoutes() {
    return List.of(new AdminRoute<PkiRequest>(PkiRequest::fromJson, this::handle));
  }

  private void handle(PkiRequest request, AdminHandler.Replies replies) throws Exception {
    ManagedNode node = managed;
    if (node == null) {
      throw new PkiException(
          "this node has no [pki] section, because it was not set up with `verdigris init` or"
              + " `verdigris join`");
    }
    switch (request) {
      case PkiRequest.CreateToken(long seconds, long uses) -> {
        JoinToken token =
            signer()
                .createToken(signerAddress(), new TokenLimits(Duration.ofSeconds(seconds), uses));
        LOG.log(Level.INFO, "created a join token id={0} uses={1,number,#}", token.id(), uses);
        replies.json(token.text());
      }
      case PkiRequest.ListTokens _ -> {
        for (Ledger.Token token : signer().ledger().tokens()) {
          replies.json(describe(token));
        }
      }
      case PkiRequest.RevokeToken(String id) -> {
        signer().revokeToken(id);
        LOG.log(Level.INFO, "revoked a join token id={0}", id);
        replies.log("revoked the join token " + id);
      }
      case PkiRequest.ListNodes _ -> {
        for (Ledger.Entry entry : signer().ledger().nodes()) {
          replies.json(describe(entry, node.revocations().isRevoked(entry.subject())));
        }
      }
      case PkiRequest.RevokeNode(String nameOrId) -> {
        List<String> ids = signer().revoke(nameOrId, node.subject());
        LOG.log(Level.INFO, "revoked a node ids={0}", ids);
        node.exchangeRevocations(true);
        replies.log(
            "revoked " + nameOrId + "; each node disconnects it when the revocation arrives");
      }
      case PkiRequest.Renew _ -> {
        node.renew();
        replies.log(
            "the new certificate is valid until " + node.certificate().getNotAfter().toInstant());
      }
    }
  }

  private Signer signer() throws PkiException {
    Signer own = signer;
    if (own == null) {
      throw new PkiException(
          "this node is not the signer; run the command on the node at " + signerAddress());
    }
    return own;
  }

  private static Map<String, Object> describe(Ledger.Token token) {
    var json = new LinkedHashMap<String, Object>();
    json.put("id", token.id());
    json.put("expires", token.expires().truncatedTo(ChronoUnit.SECONDS).toString());
    json.put("uses_left", token.usesLeft());
    return json;
  }

  private static Map<String, Object> describe(Ledger.Entry node, boolean isRevoked) {
    var json = new LinkedHashMap<String, Object>();
    json.put("name", node.subject().name());
    json.put("id", node.subject().id());
    json.put("addr", node.endpoint().toString());
    json.put("expires", node.expires().toString());
    json.put("revoked", isRevoked);
    return json;
  }
}
