package dev.verdigris.agent;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.bridge.BridgeRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A circuit breaker that several gateways share. The module `server/bridge` tests one gateway's.
@Tag("long")
class BridgeBreakerTest extends BridgeFixture {
  private static final String COUNT = "SELECT count(*) FROM all_apps";

  @Test
  void holdsSlowDeletionOnAllGatewaysAndAcrossRestartsUntilItIsReleased() throws Exception {
    var one = startRegion("eu", "eu", 100, BOTH);
    var two = regions.addGateway("eu", "", BOTH);
    awaitRows(two.global(), COUNT, "100");
    awaitFlowing(one, two);

    for (int i = 1; i <= 90; i++) {
      one.regional().execute("DELETE FROM apps WHERE app = 'a" + i + "'");
      if (i <= 25) {
        awaitRows(one.global(), COUNT, String.valueOf(100 - i));
      }
    }
    awaitProblem(one, "bridge_paused", "of 100 rows would be deleted");
    awaitProblem(two, "bridge_paused");
    one.regional()
        .execute(
            "UPDATE apps SET n = 5 WHERE app = 'a99'",
            "UPDATE apps SET healthy = 0 WHERE app = 'a100'");
    awaitRows(two.regional(), "SELECT app FROM everywhere WHERE n = 5 OR NOT healthy", "a100");
    awaitRows(two.regional(), "SELECT status FROM bridge_regions", "held");

    one.global().stop();
    two.global().stop();
    one.global().start();
    two.global().start();
    await().until(() -> two.global().ask(new BridgeRequest("held", "up")).size() == 66);
    assertThat(two.global().query(COUNT)).containsExactly("75");

    two.global().ask(new BridgeRequest("release", "up"));
    // The downward bridge follows without a release of its own.
    awaitRows(one.regional(), "SELECT count(*), sum(n) FROM everywhere", "10|5");
    awaitFlowing(one, two);
  }
}
