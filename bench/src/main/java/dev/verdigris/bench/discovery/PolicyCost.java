package dev.verdigris.bench.discovery;

import dev.verdigris.bench.harness.Agent;
import dev.verdigris.bench.harness.Cluster;
import dev.verdigris.bench.harness.ProductSandbox;
import dev.verdigris.bench.harness.Programs;
import dev.verdigris.bench.harness.Row;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Compares the HTTP lookups of a user with a policy to those of a user without one, at one node.
final class PolicyCost {
  private static final String NAME = "policy";

  /// The policy hides other services, so that no response is shared with other users.
  private static final String RULES =
      IntStream.range(0, 50)
              .mapToObj("service_prefix \"team-%d-\" { policy = \"read\" }\n"::formatted)
              .collect(Collectors.joining())
          + "service_prefix \"listed-\" { policy = \"read\" }\n"
          + "node_prefix \"\" { policy = \"read\" }\n";

  private PolicyCost() {}

  static List<Row> measure(DiscoverySettings settings, ProductSandbox sandbox)
      throws IOException, InterruptedException {
    Cluster cluster =
        Products.startVerdigris(
            sandbox, NAME, 1, 1, "consul_api_anonymous = \"write\"\n[access]\nrequired = true\n");
    try {
      Path rules = Files.writeString(sandbox.directory().resolve("rules.hcl"), RULES);
      String limited = addUser(sandbox, "limited", "--policy", rules.toString());
      String unlimited = addUser(sandbox, "unlimited", "--role", "read");
      var rows = new ArrayList<Row>();
      for (boolean isCached : List.of(true, false)) {
        int instances = isCached ? 3 : 100;
        var service = new Service("listed-" + instances, 0, instances);
        service.registerWith(cluster);
        String parameters = (isCached ? "" : "&near=_agent") + "&token=";
        Agent agent = cluster.agents().getFirst();
        var subject = new Lookups(agent, List.of(service), parameters + limited);
        var baseline = new Lookups(agent, List.of(service), parameters + unlimited);
        rows.addAll(
            Lookups.rows(
                Turns.afterWarmUp(settings, subject::http, baseline::http),
                (isCached ? "HTTP lookups of " : "Uncached lookups of ") + instances,
                Row.Target.ratioAtLeast(0.9)));
      }
      return rows;
    } finally {
      cluster.kill();
    }
  }

  /// Returns the new user's token.
  private static String addUser(ProductSandbox sandbox, String user, String option, String value)
      throws IOException, InterruptedException {
    String token = UUID.randomUUID().toString();
    Path file = Files.writeString(sandbox.directory().resolve(user + ".token"), token);
    String config = sandbox.directory().resolve(NAME + 0).resolve("config.toml").toString();
    sandbox.run(
        new ProcessBuilder(
            Programs.verdigris(
                "--config",
                config,
                "user",
                "add",
                user,
                option,
                value,
                "--token-file",
                file.toString())));
    return token;
  }
}
