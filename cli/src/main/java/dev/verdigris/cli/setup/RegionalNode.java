package dev.verdigris.cli.setup;

import dev.verdigris.cli.support.CommandFailedException;
import dev.verdigris.cli.support.Target;
import dev.verdigris.config.Config;
import dev.verdigris.config.TomlText;
import dev.verdigris.discovery.frontend.DiscoveryConfig;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.pki.Applicant;
import dev.verdigris.pki.Endpoint;
import dev.verdigris.pki.Enrollment;
import dev.verdigris.pki.PkiConfig;
import dev.verdigris.pki.PkiException;
import dev.verdigris.pki.PkiFiles;
import java.net.URI;
import java.util.Optional;
import java.util.stream.Stream;

/// The node of a gateway host in its region, from which the gateway process takes its defaults.
record RegionalNode(Config config, PkiFiles pki, Applicant node, URI api) {
  static RegionalNode of(Target target) throws PkiException, TlsException {
    Config config = target.config();
    PkiFiles pki = config.get(PkiConfig.class).files();
    if (pki == null) {
      throw new CommandFailedException(
          "this host must first become a member of its region, with `init` or `join`");
    }
    Applicant node = Enrollment.applicantOf(pki, JoinCommand.gossipPort(Optional.of(config)));
    return new RegionalNode(config, pki, node, target.api().node());
  }

  /// Returns the gateway process's name and address, which has the next port.
  Applicant gateway() {
    return new Applicant(
        node.name(), new Endpoint(node.endpoint().host(), node.endpoint().port() + 1));
  }

  /// Returns the text of a new gateway file, which leaves discovery's ports to the regional node.
  String gatewayConfig(ConfigText gateway) {
    String text = ConfigText.set(gateway.render(), "discovery", "dns_addr", "[]");
    return ConfigText.set(text, "discovery", "consul_api_addr", "[]") + bridgeSection(gateway);
  }

  private String bridgeSection(ConfigText gateway) {
    return """

    [bridge]
    region = %s
    name = %s
    regional = { url = %s, token-file = %s, ca_file = %s }
    global = { url = %s, token-file = %s, ca_file = %s }
    """
        .formatted(
            Stream.of(
                    config.get(DiscoveryConfig.class).host().datacenter(),
                    gateway.node().name(),
                    api,
                    pki.directory().resolve("admin-token"),
                    pki.authority(),
                    gateway.apiUrl(),
                    gateway.layout().adminToken(),
                    gateway.layout().pki().authority())
                .map(TomlText::quote)
                .toArray());
  }
}
