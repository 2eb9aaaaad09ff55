package dev.verdigris.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.discovery.dns.DnsConfig;
import dev.verdigris.discovery.frontend.DiscoveryConfig;
import dev.verdigris.discovery.xds.XdsConfig;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DnsAndXdsConfigTest {
  private static final String NODE =
      """
      db.path = "/state.db"
      api.bind_addr = "127.0.0.1:0"
      gossip.bind_addr = "127.0.0.1:0"
      gossip.plaintext = true
      [discovery]
      """;

  @Test
  void dnsListensOnLoopbackByDefaultAndXdsIsOff() {
    var address = new InetSocketAddress("127.0.0.1", 8600);

    assertThat(dns(""))
        .isEqualTo(
            new DnsConfig(List.of(address), "consul", 0, false, true, 8192, List.of(), List.of()));
    assertThat(xds("").address()).isNull();
    assertThat(dns("dns_addr = []").addresses()).isEmpty();
  }

  @Test
  void dnsOutsideLoopbackWarnsAndSendsSmallerDatagrams() {
    String keys = "dns_addr = ['127.0.0.1:53', '192.0.2.1:53']";

    assertThat(dns(keys).udpBytesMax()).isEqualTo(1232);
    assertThat(parse(keys).warnings()).anyMatch(text -> text.contains("DNS has no authentication"));
  }

  @Test
  void zonesAreReadWithNormalizedNames() {
    DnsConfig config =
        dns(
            """
            [[discovery.dns_zones]]
            name = "Corp.Internal."
            query = "SELECT 1"
            [[discovery.dns_zones]]
            name = "other"
            query = "SELECT 2"
            ttl_secs = 5
            only_routable = false
            only_known_hosts = true
            """);

    assertThat(config.zones())
        .containsExactly(
            new DnsConfig.SqlZone("corp.internal", "SELECT 1", 0),
            new DnsConfig.SqlZone("other", "SELECT 2", 5, false, true));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          dns_domain = 'a..b' | must be a domain name
          dns_addr = '127.0.0.1:70000' | followed by a port
          dns_udp_max_bytes = 100 | from 512 to 8192
          dns_zones = [{name = 'internal'}] | query is missing
          sql_services = [{name = 'machines'}] | query is missing
          sql_services = [{name = 'a b', query = 'x'}] | 1 to 63 letters
          sql_services = [{name = 'a', query = 'x'}, {name = 'a', query = 'y'}] | are named a
          dns_zones = [{name = 'CONSUL', query = 'SELECT 1'}] | has the same name
          xds_addr = '192.0.2.1:8502' | would list all services for any client
          xds_tls.cert_file = '/c.pem' | key_file is missing
          xds_tls = {cert_file = '/c', key_file = '/k', crl_file = '/r'} | ca_file is missing
          """)
  void invalidSettingIsRejected(String keys, String message) {
    assertThatThrownBy(() -> parse(keys)).hasMessageContaining(message);
  }

  @Test
  void xdsOutsideLoopbackIsRejectedWithTlsThatDoesNotVerifyClients() {
    assertThatThrownBy(
            () -> parse("xds_addr = '192.0.2.1:1'\nxds_tls = {cert_file = '/c', key_file = '/k'}"))
        .hasMessageContaining("discovery.xds_tls.ca_file");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "xds_allow_anonymous = true",
        "xds_tls = {cert_file = '/c', key_file = '/k', ca_file = '/ca'}"
      })
  void xdsOutsideLoopbackIsAcceptedWithClientCertificatesOrOnRequest(String keys) {
    assertThat(xds("xds_addr = '192.0.2.1:8502'\n" + keys).address())
        .isEqualTo(new InetSocketAddress("192.0.2.1", 8502));
  }

  private static Config parse(String keys) {
    return Config.parse(NODE + keys, "c.toml", Map.of());
  }

  private static DnsConfig dns(String keys) {
    return parse(keys).get(DiscoveryConfig.class).frontEnd(DnsConfig.class);
  }

  private static XdsConfig xds(String keys) {
    return parse(keys).get(DiscoveryConfig.class).frontEnd(XdsConfig.class);
  }
}
