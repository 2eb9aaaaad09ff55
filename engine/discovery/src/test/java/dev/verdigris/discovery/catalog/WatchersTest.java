package dev.verdigris.discovery.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;

class WatchersTest {
  @Test
  void notifiesListenersInTheOrderInWhichTheyWereAdded() {
    var watchers = new Watchers(Assertions::fail);
    var notified = new ArrayList<Integer>();
    for (int i = 0; i < 20; i++) {
      int number = i;
      var _ = watchers.add(Topic.Listing.NODES, () -> notified.add(number));
    }

    watchers.notify(Topic.Listing.NODES);

    assertThat(notified).hasSize(20).isSorted();
  }
}
