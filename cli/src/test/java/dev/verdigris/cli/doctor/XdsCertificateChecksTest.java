package dev.verdigris.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.config.Config;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;

class XdsCertificateChecksTest {
  @Test
  void missingCertificateOfTheXdsListenerIsReported() {
    String toml =
        """
        db.path = "/state.db"
        api.bind_addr = "127.0.0.1:0"
        gossip.bind_addr = "127.0.0.1:0"
        gossip.plaintext = true
        discovery.xds_addr = "127.0.0.1:0"
        discovery.xds_tls = {cert_file = "missing-cert.pem", key_file = "missing-key.pem"}
        """;

    assertThat(CertificateChecks.examine(Config.parse(toml, "c.toml", Map.of()), Instant.now()))
        .singleElement()
        .asString()
        .contains("discovery.xds_tls", "missing-cert.pem");
  }
}
