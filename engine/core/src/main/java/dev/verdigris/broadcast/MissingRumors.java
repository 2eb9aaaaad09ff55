package dev.verdigris.broadcast;

import dev.verdigris.model.ActorId;
import dev.verdigris.protocol.Peer;
import dev.verdigris.protocol.RumorId;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Rumors that peers have advertised but this node has not received. Each gets a grace period,
/// because it is probably in transit. It is then requested from its advertisers in turn, nearest
/// first, until it arrives or the request limit is reached.
final class MissingRumors {
  /// The most advertisers recorded per rumor.
  private static final int ADVERTISERS_MAX = 4;

  private static final class Item {
    final RumorId id;
    final ActorId firstAdvertiser;
    final List<Peer> advertisers = new ArrayList<>();
    int requests;
    Moment due;

    Item(RumorId id, ActorId firstAdvertiser, Moment due) {
      this.id = id;
      this.firstAdvertiser = firstAdvertiser;
      this.due = due;
    }

    /// Returns the nearest of the advertisers that have been asked least often.
    Peer nextAdvertiser(RttTimeouts timeouts) {
      if (requests % advertisers.size() == 0) {
        advertisers.sort(Comparator.comparing(timeouts::roundTrip));
      }
      return advertisers.get(requests++ % advertisers.size());
    }
  }

  private final int requestsMax;
  private final BroadcastLimits limits;
  private final RttTimeouts timeouts;
  private final TreeMap<RumorId, Item> items = new TreeMap<>();
  private final TreeSet<Item> byDue =
      new TreeSet<>(Comparator.comparing((Item item) -> item.due).thenComparing(item -> item.id));

  /// The number of items that each peer advertised first. Zero counts are removed.
  private final TreeMap<ActorId, Integer> perPeer = new TreeMap<>();

  private long rejected;

  MissingRumors(int requestsMax, BroadcastLimits limits, RttTimeouts timeouts) {
    this.requestsMax = requestsMax;
    this.limits = limits;
    this.timeouts = timeouts;
  }

  /// Records that `advertiser` has a rumor that this node has not seen.
  ///
  /// @param sentBy the time by which a relay that has the rumor will have sent it
  void onAdvertised(RumorId id, Peer advertiser, Moment sentBy) {
    Item item = items.get(id);
    if (item == null) {
      if (items.size() >= limits.missingMax()
          || perPeer.getOrDefault(advertiser.actor(), 0) >= limits.missingPerPeerMax()) {
        rejected++;
        return;
      }
      item = new Item(id, advertiser.actor(), sentBy.plus(timeouts.requestDelay(advertiser)));
      items.put(id, item);
      byDue.add(item);
      perPeer.merge(advertiser.actor(), 1, Integer::sum);
    }
    if (item.advertisers.size() < ADVERTISERS_MAX
        && item.advertisers.stream().noneMatch(known -> known.actor().equals(advertiser.actor()))) {
      item.advertisers.add(advertiser);
    }
  }

  /// Discards the advertisers and requests of a rumor if a new advertiser is less than half as far
  /// away as each of them. Its response would arrive before the pending request times out.
  void dropDistantAdvertisers(RumorId id, Peer newAdvertiser) {
    Item item = items.get(id);
    if (item == null) {
      return;
    }
    Duration limit = timeouts.roundTrip(newAdvertiser).multipliedBy(2);
    if (item.advertisers.stream()
        .allMatch(known -> timeouts.roundTrip(known).compareTo(limit) > 0)) {
      remove(item);
    }
  }

  boolean isRequested(RumorId id) {
    Item item = items.get(id);
    return item != null && item.requests > 0;
  }

  /// Records that the rumor has arrived.
  ///
  /// @return whether it had to be requested
  boolean onReceived(RumorId id) {
    Item item = items.get(id);
    if (item != null) {
      remove(item);
    }
    return item != null && item.requests > 0;
  }

  private void remove(Item item) {
    items.remove(item.id);
    byDue.remove(item);
    perPeer.computeIfPresent(item.firstAdvertiser, (_, count) -> count == 1 ? null : count - 1);
  }

  /// Requests every rumor that is due.
  void requestDue(Moment now, BiConsumer<Peer, RumorId> out) {
    while (!byDue.isEmpty() && !byDue.first().due.isAfter(now)) {
      Item item = byDue.first();
      if (item.requests == requestsMax) {
        remove(item);
        continue;
      }
      Peer advertiser = item.nextAdvertiser(timeouts);
      out.accept(advertiser, item.id);
      byDue.remove(item);
      item.due = now.plus(timeouts.roundTrip(advertiser)).plus(timeouts.requestDelay(advertiser));
      byDue.add(item);
    }
  }

  @Nullable Moment nextDue() {
    return byDue.isEmpty() ? null : byDue.first().due;
  }

  int count() {
    return items.size();
  }

  long rejected() {
    return rejected;
  }
}
