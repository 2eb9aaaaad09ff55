package dev.verdigris.verify;

import static dev.verdigris.verify.RequestFailedException.expect;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.RangeSet;
import dev.verdigris.verify.VerifyResponse.RowHashes;
import dev.verdigris.verify.VerifyResponse.Sums;
import dev.verdigris.verify.VerifyResponse.TableList;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// One pass that compares the local replica with some peers.
///
/// Each table is walked in key ranges, and the nodes exchange one digest per range. If the digests
/// differ, they exchange the digests of the range's buckets, and then the row hashes in the buckets
/// that differ. [RowResolver] takes over from there. No transaction spans two requests, so writes
/// continue throughout.
public final class Verification {
  /// A peer is [behind][PeerStatus.State#BEHIND] once versions in flight have explained this many
  /// differing rows, plus one for every [#ROWS_PER_IN_FLIGHT_ROW] compared. This keeps a pass from
  /// transferring what sync is about to transfer.
  private static final int IN_FLIGHT_ROWS_MAX = 10_000;

  private static final int ROWS_PER_IN_FLIGHT_ROW = 100;

  /// The most peers that one request is sent to at once.
  private static final int CONCURRENT_PEERS_MAX = 16;

  private final ReplicaAccess replicas;
  private final VerifyOptions options;
  private final VerifyListener listener;
  private final SortedMap<ActorId, PeerStatus> statuses = new TreeMap<>();
  private final Map<ActorId, Long> inFlightRows = new TreeMap<>();
  private final SortedMap<TableRef, String> unreadable = new TreeMap<>();
  private long rows;

  /// Above every tombstone that one of the replicas may have collected. Null until the tables are listed, and
  /// if a replica cannot hash tombstones.
  private @Nullable InitialLengths collected;

  /// A peer's copy of a row.
  ///
  /// @param hash null if the peer has no such row
  private record Copy(PackedKey key, @Nullable Long hash) {}

  /// The copies in the current range that differ from the local one, and were judged to be right. A
  /// wrong local row differs from every peer, and would otherwise cost the settle time with each.
  private final Set<Copy> correctCopies = new HashSet<>();

  public Verification(
      ReplicaAccess replicas, List<ActorId> peers, VerifyOptions options, VerifyListener listener) {
    this.replicas = replicas;
    this.options = options;
    this.listener = listener;
    peers.forEach(peer -> statuses.put(peer, PeerStatus.COMPARED));
  }

  /// Returns the tables that the local node or any of the peers has, in order. Call it before [#compare].
  public List<TableRef> listTables() throws InterruptedException {
    var lists = new ArrayList<TableList>();
    var request = new VerifyRequest.ListTables();
    VerifyResponse local = replicas.ask(replicas.self(), request);
    askPeers(request)
        .forEach((peer, response) -> {
          try {
            lists.add(expect(TableList.class, local));
            lists.add(expect(TableList.class, response));
          } catch (RequestFailedException failure) {
            statuses.put(peer, failure.status());
          }
        });
    collected = collectedByAny(lists);
    return lists.stream().flatMap(list -> list.tables().stream()).distinct().sorted().toList();
  }

  private static @Nullable InitialLengths collectedByAny(List<TableList> lists) {
    InitialLengths greatest = InitialLengths.NONE;
    for (TableList list : lists) {
      InitialLengths lengths = list.lengths();
      if (lengths == null) {
        return null;
      }
      greatest = greatest.max(lengths);
    }
    return greatest;
  }

  private long tombstonesAbove(TableRef table) {
    return collected == null ? VerifyRequest.NO_TOMBSTONES : collected.of(table.name());
  }

  /// Compares one table with every peer that has not dropped out.
  public void compare(TableRef table) throws InterruptedException {
    PackedKey after = null;
    while (!activePeers().isEmpty() && !listener.isCancelled()) {
      VerifyResponse response =
          replicas.ask(
              replicas.self(),
              new VerifyRequest.Digest(
                  table,
                  new KeyRange(after, null),
                  options.rangeRows(),
                  1,
                  tombstonesAbove(table)));
      if (!(response instanceof Sums local)) {
        unreadable.put(table, PeerStatus.of(response).detail());
        return;
      }
      compareRange(table, new KeyRange(after, local.stoppedAt()), local);
      rows += local.rows();
      listener.onRangeCompared(table, local.rows());
      after = local.stoppedAt();
      if (after == null) {
        return;
      }
    }
  }

  /// Judges the given rows with every peer, without comparing digests first.
  public void recheck(TableRef table, List<PackedKey> keys) throws InterruptedException {
    for (ActorId peer : activePeers()) {
      try {
        new RowResolver(replicas, options, listener, table, peer).resolve(keys);
      } catch (RequestFailedException failure) {
        statuses.put(peer, failure.status());
      }
    }
  }

  /// Returns the status of each peer so far.
  public SortedMap<ActorId, PeerStatus> statuses() {
    return Collections.unmodifiableSortedMap(new TreeMap<>(statuses));
  }

  /// Returns the local tables that could not be read to their end, each with the error.
  public SortedMap<TableRef, String> unreadableTables() {
    return Collections.unmodifiableSortedMap(new TreeMap<>(unreadable));
  }

  private void compareRange(TableRef table, KeyRange range, Sums local)
      throws InterruptedException {
    correctCopies.clear();
    // A peer may have more clocks in the range, such as tombstones that this node has collected.
    var request =
        new VerifyRequest.Digest(table, range, 2 * options.rangeRows(), 1, tombstonesAbove(table));
    for (Map.Entry<ActorId, VerifyResponse> response : askPeers(request).entrySet()) {
      try {
        Sums remote = expect(Sums.class, response.getValue());
        if (remote.stoppedAt() != null || !remote.sums().equals(local.sums())) {
          narrow(table, range, response.getKey());
        }
      } catch (RequestFailedException failure) {
        statuses.put(response.getKey(), failure.status());
      }
    }
  }

  /// Finds the rows that differ in a range. It proceeds in parts if the range is too large for one
  /// scan on either node.
  private void narrow(TableRef table, KeyRange whole, ActorId peer)
      throws RequestFailedException, InterruptedException {
    KeyRange part = whole;
    while (true) {
      List<VerifyResponse> both =
          replicas.askAll(
              List.of(replicas.self(), peer),
              new VerifyRequest.Digest(
                  table,
                  part,
                  2 * options.rangeRows(),
                  VerifyRequest.BUCKETS_MAX,
                  tombstonesAbove(table)));
      Sums local = expect(Sums.class, both.getFirst());
      Sums remote = expect(Sums.class, both.getLast());
      PackedKey stop = local.stoppedAt() != null ? local.stoppedAt() : remote.stoppedAt();
      if (remote.sums().size() != local.sums().size()
          || stop != null && (stop.equals(part.after()) || stop.equals(part.until()))) {
        throw new RequestFailedException(PeerStatus.of(remote));
      }
      if (stop != null) {
        part = new KeyRange(part.after(), stop);
        continue;
      }
      resolve(table, peer, differingRows(table, part, peer, differingBuckets(local, remote)));
      if (Objects.equals(part.until(), whole.until())) {
        return;
      }
      part = new KeyRange(part.until(), whole.until());
    }
  }

  private static RangeSet differingBuckets(Sums local, Sums remote) {
    RangeSet buckets = RangeSet.EMPTY;
    for (int bucket = 0; bucket < local.sums().size(); bucket++) {
      if (!local.sums().get(bucket).equals(remote.sums().get(bucket))) {
        buckets = buckets.plus(bucket, bucket);
      }
    }
    return buckets;
  }

  private List<Copy> differingRows(TableRef table, KeyRange range, ActorId peer, RangeSet buckets)
      throws RequestFailedException, InterruptedException {
    if (buckets.isEmpty()) {
      return List.of();
    }
    // The higher limit leaves room for the rows that were inserted since the digests.
    List<VerifyResponse> both =
        replicas.askAll(
            List.of(replicas.self(), peer),
            new VerifyRequest.ListRows(
                table, range, 3 * options.rangeRows(), buckets, tombstonesAbove(table)));
    SortedMap<PackedKey, Long> local = expect(RowHashes.class, both.getFirst()).hashes();
    SortedMap<PackedKey, Long> remote = expect(RowHashes.class, both.getLast()).hashes();
    var keys = new TreeSet<>(local.keySet());
    keys.addAll(remote.keySet());
    keys.removeIf(key -> Objects.equals(local.get(key), remote.get(key)));
    return keys.stream()
        .map(key -> new Copy(key, remote.get(key)))
        .filter(copy -> !correctCopies.contains(copy))
        .toList();
  }

  private void resolve(TableRef table, ActorId peer, List<Copy> copies)
      throws RequestFailedException, InterruptedException {
    List<PackedKey> keys = copies.stream().map(Copy::key).toList();
    var resolver = new RowResolver(replicas, options, listener, table, peer);
    List<PackedKey> suspects = resolver.suspects(keys);
    var correct = new HashSet<>(resolver.resolve(suspects));
    copies.stream().filter(copy -> correct.contains(copy.key())).forEach(correctCopies::add);
    long inFlight = inFlightRows.merge(peer, (long) keys.size() - suspects.size(), Long::sum);
    if (inFlight > IN_FLIGHT_ROWS_MAX + rows / ROWS_PER_IN_FLIGHT_ROW) {
      throw new RequestFailedException(
          new PeerStatus(
              PeerStatus.State.BEHIND,
              inFlight + " rows differ because of versions that one node has not merged yet"));
    }
  }

  private Map<ActorId, VerifyResponse> askPeers(VerifyRequest request) throws InterruptedException {
    List<ActorId> peers = activePeers();
    var responses = new LinkedHashMap<ActorId, VerifyResponse>();
    for (int from = 0; from < peers.size(); from += CONCURRENT_PEERS_MAX) {
      List<ActorId> group =
          peers.subList(from, Math.min(peers.size(), from + CONCURRENT_PEERS_MAX));
      List<VerifyResponse> received = replicas.askAll(group, request);
      for (int i = 0; i < group.size(); i++) {
        responses.put(group.get(i), received.get(i));
      }
    }
    return responses;
  }

  private List<ActorId> activePeers() {
    return statuses.entrySet().stream()
        .filter(entry -> entry.getValue().state() == PeerStatus.State.COMPARED)
        .map(Map.Entry::getKey)
        .toList();
  }
}
