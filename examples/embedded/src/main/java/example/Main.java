package example;

import dev.verdigris.node.LiveEvent;
import dev.verdigris.node.LiveQuery;
import dev.verdigris.node.VerdigrisNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/// Starts two nodes in one JVM, sets a flag on the first, and watches it arrive at the second.
final class Main {
  private Main() {}

  /// @param args the directory in which to create the nodes' data
  public static void main(String[] args) throws IOException, InterruptedException {
    Path data = Files.createTempDirectory(Path.of(args[0]), "data");
    try (VerdigrisNode first = VerdigrisNode.builder(data.resolve("first")).start();
        VerdigrisNode second =
            VerdigrisNode.builder(data.resolve("second"))
                .bootstrap(first.gossipAddress())
                .start()) {
      // Each instance creates the table at start-up. Equal definitions merge.
      first.execute(FeatureFlags.SCHEMA);
      second.execute(FeatureFlags.SCHEMA);

      try (LiveQuery enabled = new FeatureFlags(second).watchEnabled()) {
        if (enabled.take() instanceof LiveEvent.Snapshot snapshot) {
          System.out.println("enabled at the second node: " + snapshot.rows().values());
        }

        new FeatureFlags(first).set("dark-mode", true);

        LiveEvent event = enabled.poll(Duration.ofMinutes(1));
        if (!(event instanceof LiveEvent.Inserted inserted)) {
          throw new IllegalStateException("expected the new flag, but received " + event);
        }
        System.out.println("the first node enabled " + inserted.row().getString("name"));
      }
    }
  }
}
