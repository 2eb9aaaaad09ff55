package dev.verdigris.pki;

import dev.verdigris.component.Component;
import dev.verdigris.component.ComponentContext;
import dev.verdigris.component.ComponentType;
import dev.verdigris.component.config.InvalidValueException;
import dev.verdigris.component.config.Key;
import dev.verdigris.component.config.Setting;
import dev.verdigris.component.config.Types;
import dev.verdigris.component.config.Values;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/// The `[pki]` configuration section, which `verdigris init` and `verdigris join` write.
public final class PkiSection implements ComponentType<PkiConfig> {
  private static final Key<Path> DIRECTORY =
      Key.of("pki.directory", Types.PATH)
          .describeDefault("required")
          .describe(
              "Directory of the keys, which the node locks. `[gossip.tls]` must use its"
                  + " `node.pem` and `revoked.pem`.");
  private static final Key<Endpoint> SIGNER =
      Key.of("pki.signer", PkiSection::endpoint)
          .reloadable()
          .describeDefault("required")
          .describe(
              "`HOST:PORT` of a signer or another member, tried after those that the cluster lists."
                  + " With `pki.bind_addr`, the address at which other nodes reach this one.");
  private static final Key<InetSocketAddress> BIND_ADDR =
      Key.of("pki.bind_addr", Types.ADDRESS)
          .describeDefault("the gossip address")
          .describe("TCP address for joins and renewals. Set it only on a signer.");
  private static final Key<Duration> LIFETIME =
      Key.of(
              "pki.certificate_lifetime_secs",
              Types.seconds(10, Enrollment.AUTHORITY_LIFETIME.toSeconds()))
          .orElse(PkiConfig.CERTIFICATE_LIFETIME)
          .reloadable()
          .describe(
              "On a signer, the lifetime of new certificates, at least 10 seconds. A host that"
                  + " joined with an unlimited token gets at most 7 days, unless that was a signer"
                  + " token. Nodes renew after a third of the lifetime.");

  private static final Key<Path> JOIN_TOKEN_FILE =
      Key.of("pki.join_token_file", Types.PATH)
          .reloadable()
          .describe(
              "A file with a join token, for an [unattended"
                  + " host](../operations/fleet.md#unattended-hosts). The node uses it if its"
                  + " certificate has expired, and stops if it is revoked.");

  private static Endpoint endpoint(Setting setting) throws InvalidValueException {
    try {
      return Endpoint.parse(Types.TEXT.read(setting));
    } catch (IllegalArgumentException _) {
      throw new InvalidValueException(
          setting, "an IP address or host name and a port, such as \"10.0.0.7:8787\"");
    }
  }

  @Override
  public Class<PkiConfig> type() {
    return PkiConfig.class;
  }

  @Override
  public List<Key<?>> keys() {
    return List.of(DIRECTORY, SIGNER, BIND_ADDR, LIFETIME, JOIN_TOKEN_FILE);
  }

  @Override
  public void check(Values values) {
    boolean hasOnlyOptions =
        Stream.of(DIRECTORY, SIGNER, BIND_ADDR).noneMatch(values::isSet)
            && (values.isSet(JOIN_TOKEN_FILE) || values.isSet(LIFETIME));
    if (hasOnlyOptions) { // as in a machine image, whose node runs before it has joined
      values.warn("[pki] has no effect until `verdigris init` or `verdigris join` has run");
    } else if (values.has("pki")) {
      values.require(DIRECTORY);
      values.require(SIGNER);
    }
  }

  @Override
  public PkiConfig read(Values values) {
    return new PkiConfig(
        values.find(DIRECTORY).map(PkiFiles::new).orElse(null),
        values.find(SIGNER).orElse(null),
        values.find(BIND_ADDR).orElse(null),
        values.get(LIFETIME),
        values.find(JOIN_TOKEN_FILE).orElse(null));
  }

  @Override
  public Component<PkiConfig> create(ComponentContext context, PkiConfig config) {
    return new PkiComponent(context, config);
  }
}
