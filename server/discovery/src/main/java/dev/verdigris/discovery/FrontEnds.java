package dev.verdigris.discovery;

import dev.verdigris.discovery.consulapi.ConsulApiSection;
import dev.verdigris.discovery.dns.DnsSection;
import dev.verdigris.discovery.frontend.FrontEndType;
import dev.verdigris.discovery.historyservice.HistorySection;
import dev.verdigris.discovery.regions.RegionsSection;
import dev.verdigris.discovery.xds.XdsSection;
import java.util.List;

/// The list of front ends.
final class FrontEnds {
  /// Front ends start in this order and stop in reverse.
  static final List<FrontEndType<?>> ALL =
      List.of(
          new RegionsSection(),
          new HistorySection(),
          new ConsulApiSection(),
          new DnsSection(),
          new XdsSection());

  private FrontEnds() {}
}
