package dev.verdigris.config;

import dev.verdigris.agent.limits.LimitsSection;
import dev.verdigris.agent.verify.VerifySection;
import dev.verdigris.backup.component.BackupSection;
import dev.verdigris.bridge.BridgeSection;
import dev.verdigris.component.config.Section;
import dev.verdigris.console.ConsoleSection;
import dev.verdigris.consul.component.ConsulSection;
import dev.verdigris.discovery.DiscoverySection;
import dev.verdigris.http.component.ApiSection;
import dev.verdigris.metrics.component.TelemetrySection;
import dev.verdigris.pki.PkiSection;
import dev.verdigris.postgres.component.PostgresSection;
import dev.verdigris.templates.component.TemplatesSection;
import java.util.List;

/// The list of everything that a server consists of.
final class Components {
  /// The sections of the configuration, in the order in which they are printed. Each one that is a
  /// [dev.verdigris.component.ComponentType] also runs a component; the components of a phase
  /// start in this order and stop in reverse. The other sections configure the node or the process.
  static final List<Section<?>> ALL =
      List.of(
          new DbSection(),
          new ApiSection(),
          new PostgresSection(),
          new AccessSection(),
          new GossipSection(),
          new PkiSection(),
          new AdminSection(),
          new LogSection(),
          new TelemetrySection(),
          new PerfSection(),
          new LimitsSection(),
          new ReaperSection(),
          new VerifySection(),
          new BackupSection(),
          new TemplatesSection(),
          new ConsulSection(),
          new DiscoverySection(),
          new BridgeSection(),
          new ConsoleSection(),
          new PathsSection());

  private Components() {}
}
