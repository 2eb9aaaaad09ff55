package dev.verdigris.sync;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Need;
import dev.verdigris.protocol.Peer;
import dev.verdigris.protocol.SyncEnd;
import dev.verdigris.protocol.SyncId;
import dev.verdigris.protocol.SyncMessage;
import dev.verdigris.protocol.SyncState;
import dev.verdigris.protocol.TimerKey;
import dev.verdigris.stability.Stability;
import dev.verdigris.time.HybridClock;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Our end of the syncs that we open. Decides; never acts. Not thread-safe: the caller owns it.
///
/// Now and then, in *rounds*, it opens syncs with a few peers. Each compares what the peer holds
/// with what we hold and asks for the difference piece by piece, the next piece as an answer is
/// complete; a piece asked of one peer is not asked of another while that may still bring it. As
/// long as what they bring moves our books, rounds follow each other soon, and without any pause if
/// we are far behind; otherwise they back off, so that a store that fails does not pull the same
/// for ever.
///
/// Who lacks more than it holds takes a snapshot of the peer's database instead, if one is offered
/// and the driver finds it worth while, and asks nobody for anything meanwhile.
///
/// Nothing is believed that was not asked for: a changeset about any other version ends the
/// session.
public final class SyncClient {
  /// Pieces of work a session plans ahead; what is beyond waits for the next session.
  static final int PIECES_PLANNED_MAX = 4_096;

  /// How often we look whether a peer that owes us an answer still lives. One that is suspected
  /// and has been silent for as long is given up, since what was asked of it is asked of nobody
  /// else meanwhile.
  static final Duration GLANCE = Duration.ofSeconds(1);

  /// Snapshots that are asked for. Who got none of them whole asks for changes.
  static final int SNAPSHOTS_MAX = 3;

  /// What a part of a version weighs in a request, in versions.
  private static final int PART_WEIGHT = 16;

  private final SyncConfig config;
  private final ActorId self;
  private Timestamp born;
  private final DbVersion headAtStart;
  private ClusterId cluster;
  private final CachedSyncState held;
  private final Lag lag;
  private final Stability stability;
  private final HybridClock clock;
  private final RoundBackoff backoff;
  private final Candidates candidates;
  private final TreeMap<SyncId, ClientSession> sessions = new TreeMap<>();

  /// Sessions that are over and of which changesets still wait to be applied. Each keeps its
  /// claims and its place until they are: so what waits in our memory is bounded by the number of
  /// sessions.
  private final TreeMap<SyncId, ClientSession> settling = new TreeMap<>();

  private boolean alone = true;
  private boolean leaving;

  /// How often changes of others have moved our books.
  private long moves;

  private @Nullable Moment nextRoundAt;
  private @Nullable Moment lastRoundAt;

  /// The latest version of ours that we know we have lost.
  private DbVersion lostReported = DbVersion.ZERO;

  private int snapshotsTaken;
  private long numbers;
  private long rounds;
  private long changesetsReceived;
  private long malformed;

  /// @param self as of this start
  public SyncClient(
      SyncConfig config,
      Identity self,
      CachedSyncState held,
      Lag lag,
      Stability stability,
      HybridClock clock,
      RandomGenerator random) {
    this.config = config;
    this.self = self.actor();
    this.born = self.birth();
    this.cluster = self.cluster();
    this.headAtStart = held.get(self.actor()).head();
    this.held = held;
    this.lag = lag;
    this.stability = stability;
    this.clock = clock;
    backoff = new RoundBackoff(config.roundMin(), config.roundMax(), random);
    candidates = new Candidates(random);
  }

  /// From now on we belong to another cluster; sessions that are open go on.
  public void moveTo(ClusterId other) {
    cluster = other;
  }

  /// [TimerKey.SyncRound] fired.
  ///
  /// @param isBusy whether changesets wait here to be applied: what seems to be missing may be
  ///     late because we are, and more of it would make us later
  public void roundDue(List<Peer> peers, boolean isBusy, Moment now, Consumer<? super Effect> out) {
    nextRoundAt = null;
    if (isTooEarly(isBusy, now)) {
      backoff.reset();
      scheduleRound(now, out);
    } else {
      beginRound(peers, now, out);
    }
  }

  /// Under steady load something is always on its way: now and then a round begins all the same.
  private boolean isTooEarly(boolean isBusy, Moment now) {
    return lastRoundAt != null
        && now.since(lastRoundAt).compareTo(config.roundMax()) < 0
        && (isBusy || lag.isYoung(config.gapGrace(), now));
  }

  /// Something is missing that was not before, or has just been repaired: the next round comes
  /// soon.
  public void missingNoticed(Moment now, Consumer<? super Effect> out) {
    backoff.reset();
    scheduleRound(now, out);
  }

  /// Changes of others have moved our books. What we write ourselves is no progress of a sync.
  public void moved() {
    moves++;
  }

  /// Ends a step: begins a round if there is a reason not to wait for the timer.
  ///
  /// @param isAlone whether there are no peers
  /// @param peers asked for only if a round begins: the list of a large cluster takes long
  /// @param waits whether changesets of a session wait to be applied
  public void settle(
      boolean isAlone,
      Supplier<List<Peer>> peers,
      Predicate<SyncId> waits,
      Moment now,
      Consumer<? super Effect> out) {
    boolean found = alone && !isAlone;
    alone = isAlone;
    boolean hurry = found;
    for (var over = settling.entrySet().iterator(); over.hasNext(); ) {
      Map.Entry<SyncId, ClientSession> entry = over.next();
      if (!waits.test(entry.getKey())) {
        hurry |= settled(entry.getValue(), now, out);
        over.remove();
      }
    }
    if (hurry) {
      beginRound(peers.get(), now, out);
    }
  }

  /// @return whether there is more where that came from
  private boolean settled(ClientSession session, Moment now, Consumer<? super Effect> out) {
    SyncMessage.State state = session.state;
    if (state != null && Needs.between(held.state(), state.state(), self).isEmpty()) {
      caughtUp(session, state.clock(), now, out);
    }
    boolean helped = session.changesets > 0 && moves > session.movesBefore;
    // What it owed, or would have told us of, is asked of others now.
    if (helped || session.isBroken) {
      missingNoticed(now, out);
    }
    return helped && session.isFarBehind || session.isDeserted;
  }

  private void caughtUp(
      ClientSession session, Timestamp at, Moment now, Consumer<? super Effect> out) {
    stability.caughtUp(session.peer, at, session.told, now, out);
  }

  private void beginRound(List<Peer> peers, Moment now, Consumer<? super Effect> out) {
    if (leaving || peers.isEmpty()) {
      return;
    }
    if (takesSnapshot()) {
      scheduleRound(now, out);
      return;
    }
    rounds++;
    lastRoundAt = now;
    var busy = new TreeSet<ActorId>();
    sessions.values().forEach(session -> busy.add(session.peer));
    int free = config.clientSessionsMax() - sessions.size() - settling.size();
    for (Peer peer : candidates.pick(peers, busy, free, lag, now)) {
      open(peer, now, out);
    }
    scheduleRound(now, out);
  }

  private void scheduleRound(Moment now, Consumer<? super Effect> out) {
    Duration pause = backoff.next();
    Moment at = now.plus(pause);
    if (!leaving && (nextRoundAt == null || nextRoundAt.isAfter(at))) {
      nextRoundAt = at;
      out.accept(new Effect.StartTimer(new TimerKey.SyncRound(), pause));
    }
  }

  private void open(Peer peer, Moment now, Consumer<? super Effect> out) {
    var id = new SyncId(SyncId.Role.CLIENT, numbers++);
    candidates.tried(peer.actor(), now);
    Timestamp begun = clock.now();
    sessions.put(id, new ClientSession(peer.actor(), moves, begun, now));
    out.accept(new Effect.Announce(new Event.SyncStarted(id, peer.actor())));
    out.accept(
        new Effect.OpenSync(
            id, peer.address(), new SyncMessage.Start(self, cluster, begun, held.digest())));
    out.accept(new Effect.StartTimer(new TimerKey.SyncSilence(id), GLANCE));
  }

  /// With whom an open session is; null if it is not open.
  public @Nullable ActorId peerOf(SyncId id) {
    ClientSession session = sessions.get(id);
    return session == null ? null : session.peer;
  }

  /// Anything but changes, for which see [#brought].
  public void received(SyncId id, SyncMessage message, Moment now, Consumer<? super Effect> out) {
    ClientSession session = sessions.get(id);
    if (session == null) {
      return;
    }
    session.lastHeard = now;
    switch (message) {
      case SyncMessage.Holds(var horizon) when !session.hasState -> session.told = horizon;
      case SyncMessage.State state when !session.hasState -> plan(id, session, state, now, out);
      case SyncMessage.Equal(var theirs) when !session.hasState -> {
        caughtUp(session, theirs, now, out);
        close(id, SyncEnd.DONE, out);
      }
      case SyncMessage.Rejected _ when !session.hasState -> close(id, SyncEnd.REJECTED, out);
      case SyncMessage.RequestDone _ when session.requestsOutstanding > 0 -> {
        session.requestsOutstanding--;
        session.lastAnswered = now;
        askOn(id, session, out);
      }
      case SyncMessage.SnapshotDone _ when session.takesSnapshot -> {
        session.takesSnapshot = false;
        session.lastAnswered = now;
        askOn(id, session, out);
      }
      case SyncMessage.State _,
          SyncMessage.Holds _,
          SyncMessage.Equal _,
          SyncMessage.Rejected _,
          SyncMessage.RequestDone _,
          SyncMessage.Start _,
          SyncMessage.Request _,
          SyncMessage.Changes _,
          SyncMessage.WantSnapshot _,
          SyncMessage.SnapshotPart _,
          SyncMessage.SnapshotDone _ ->
          malformed(id, out);
    }
  }

  /// A session brought a changeset.
  ///
  /// @return whether it was asked for and may be applied; if not, the session is over
  public boolean brought(SyncId id, Changeset changeset, Moment now, Consumer<? super Effect> out) {
    ClientSession session = sessions.get(id);
    if (session == null) {
      return false;
    }
    if (session.requestsOutstanding == 0 || !session.asked.cover(changeset)) {
      malformed(id, out);
      return false;
    }
    session.lastHeard = now;
    if (changeset.actor().equals(self)) {
      boolean lost = isLost(changeset);
      if (lost) {
        historyLost(session.peer, changeset, out);
        close(id, SyncEnd.DONE, out);
      }
      return !lost;
    }
    lag.fetched(changeset);
    session.changesets++;
    changesetsReceived++;
    return true;
  }

  /// Changesets of the session that cost so much have left the intake: it may send as much more.
  public void grant(SyncId id, int bytes, Moment now, Consumer<? super Effect> out) {
    ClientSession session = sessions.get(id);
    if (session != null) {
      session.lastHeard = now;
      out.accept(new Effect.GrantSync(id, bytes));
    }
  }

  private void plan(
      SyncId id,
      ClientSession session,
      SyncMessage.State state,
      Moment now,
      Consumer<? super Effect> out) {
    SyncState theirs = state.state();
    session.hasState = true;
    if (takesSnapshot()) {
      close(id, SyncEnd.REJECTED, out);
      return;
    }
    ActorVersions ofOurs = theirs.books().getOrDefault(self, ActorVersions.EMPTY);
    askForLostHistory(id, session, ofOurs, out);
    List<Need> needs = Needs.between(held.state(), theirs, self);
    switch (stability.meet(
        session.peer, session.told, held.state(), theirs, !needs.isEmpty(), now, out)) {
      case TAKE -> {
        lag.told(theirs, now);
        session.state = state;
        List<Need> pieces = Needs.split(needs, config.versionsPerRequest(), PIECES_PLANNED_MAX);
        session.isFarBehind = pieces.size() > 1;
        session.wanted.addAll(pieces);
        if (snapshotsTaken < SNAPSHOTS_MAX && lacksMost(needs)) {
          session.snapshotBytes = state.snapshotBytes();
        }
      }
      case REFUSE -> {}
      case LEFT_BEHIND ->
          out.accept(
              new Effect.Announce(
                  new Event.LeftBehind(
                      session.peer,
                      held.get(self).held().minus(ofOurs.held()).count(),
                      session.told.fence())));
    }
    askOn(id, session, out);
  }

  private boolean lacksMost(List<Need> needs) {
    long lacking = 0;
    for (Need need : needs) {
      lacking +=
          switch (need) {
            case Need.Whole(_, var versions) -> versions.count();
            case Need.Part _ -> 1;
          };
    }
    for (Map.Entry<ActorId, ActorVersions> entry : held.state().books().entrySet()) {
      lacking -= entry.getKey().equals(self) ? 0 : entry.getValue().held().count();
    }
    return lacking >= 0;
  }

  private void takeSnapshot(SyncId id, ClientSession session, Consumer<? super Effect> out) {
    long bytes = session.snapshotBytes;
    session.snapshotBytes = 0;
    snapshotsTaken++;
    session.takesSnapshot = true;
    for (SyncId other : List.copyOf(sessions.keySet())) {
      if (!other.equals(id)) {
        close(other, SyncEnd.REJECTED, out);
      }
    }
    out.accept(new Effect.TakeSnapshot(id, bytes));
  }

  private boolean takesSnapshot() {
    return sessions.values().stream().anyMatch(session -> session.takesSnapshot);
  }

  /// If a peer says that it knows later versions of ours than we do, it is to show the last one:
  /// a node does not end its actor because of a peer's word. When we first meet, it is to show
  /// the first one since our start: we may have written as many as we have lost.
  private void askForLostHistory(
      SyncId id, ClientSession session, ActorVersions ofOurs, Consumer<? super Effect> out) {
    DbVersion last = ofOurs.head();
    DbVersion first = headAtStart.next();
    boolean isLater = last.isAfter(held.get(self).head());
    boolean isFirstMeeting = !candidates.completedAt().containsKey(session.peer);
    if (last.isAfter(lostReported) && (isLater || isFirstMeeting && ofOurs.holds(first))) {
      Need trace = Needs.trace(self, isLater ? last : first, ofOurs);
      session.asked.add(trace);
      request(id, session, List.of(trace), out); // each peer, whoever else is asked
    }
  }

  /// Our time goes on from `begun`: that a version of ours is older than our start says nothing
  /// if it was written after that.
  public void clockSetBack(Timestamp begun) {
    born = begun;
  }

  /// Whether a version of ours is not the one that we have. That it is cleared at the peer is as
  /// bad: the peer would not take another one of that number.
  private boolean isLost(Changeset ofOurs) {
    DbVersion ours = held.get(self).head();
    return switch (ofOurs) {
      case Changeset.Full full -> full.version().isAfter(ours) || born.isAfter(full.timestamp());
      case Changeset.Cleared(_, var versions) -> versions.last().isAfter(ours);
    };
  }

  private void historyLost(ActorId peer, Changeset ofOurs, Consumer<? super Effect> out) {
    lostReported =
        switch (ofOurs) {
          case Changeset.Full full -> full.version();
          case Changeset.Cleared(_, var versions) -> versions.last();
        };
    out.accept(
        new Effect.Announce(new Event.HistoryLost(peer, lostReported, held.get(self).head())));
  }

  private static void request(
      SyncId id, ClientSession session, List<Need> needs, Consumer<? super Effect> out) {
    session.requestsOutstanding++;
    out.accept(new Effect.SendSync(id, new SyncMessage.Request(needs)));
  }

  private void askOn(SyncId id, ClientSession session, Consumer<? super Effect> out) {
    if (session.snapshotBytes > 0) {
      if (session.requestsOutstanding == 0) {
        takeSnapshot(id, session, out);
      }
      return;
    }
    while (session.requestsOutstanding < config.requestsOutstandingMax()) {
      List<Need> needs = nextRequest(session);
      if (needs.isEmpty()) {
        break;
      }
      request(id, session, needs, out);
    }
    if (session.requestsOutstanding == 0) {
      close(id, SyncEnd.DONE, out);
    }
  }

  private List<Need> nextRequest(ClientSession session) {
    var request = new ArrayList<Need>();
    long weight = 0;
    while (weight < config.versionsPerRequest()
        && !session.wanted.isEmpty()
        && request.size() < SyncServer.NEEDS_PER_REQUEST_MAX / 2) {
      for (Need need : unclaimed(session.wanted.remove())) {
        session.asked.add(need);
        request.add(need);
        weight +=
            switch (need) {
              case Need.Whole(_, var versions) -> versions.count();
              case Need.Part _ -> PART_WEIGHT;
            };
      }
    }
    return request;
  }

  private List<Need> unclaimed(Need piece) {
    List<Need> rest = List.of(piece);
    for (var claiming : List.of(settling, sessions)) {
      for (ClientSession other : claiming.values()) {
        rest = rest.stream().flatMap(need -> other.asked.rest(need).stream()).toList();
      }
    }
    return rest;
  }

  /// [TimerKey.SyncSilence] of one of our sessions fired.
  ///
  /// @param waiting whether changesets of the session wait to be applied: then it is silent
  ///     because we let it send no more
  /// @param lives whether an actor is held for alive, and in the life it had at a given time
  public void silenceDue(
      SyncId id,
      boolean waiting,
      BiPredicate<ActorId, Timestamp> lives,
      Moment now,
      Consumer<? super Effect> out) {
    ClientSession session = sessions.get(id);
    if (session == null) {
      return;
    }
    if (session.takesSnapshot) {
      out.accept(new Effect.StartTimer(new TimerKey.SyncSilence(id), GLANCE));
      return;
    }
    boolean silent = !waiting && now.since(session.lastHeard).compareTo(GLANCE) >= 0;
    if (silent && !lives.test(session.peer, session.begun)) {
      session.isDeserted = true;
      close(id, SyncEnd.TIMED_OUT, out);
      return;
    }
    Duration left = config.silenceTimeout().minus(now.since(session.lastHeard));
    // Who says something now and then, and never all, would keep others from being asked.
    boolean late = now.since(session.lastAnswered).compareTo(config.serveTimeout()) >= 0;
    if (!late && (waiting || left.isPositive())) {
      out.accept(new Effect.StartTimer(new TimerKey.SyncSilence(id), GLANCE));
    } else {
      close(id, SyncEnd.TIMED_OUT, out);
    }
  }

  /// The stream is over, without our having closed it.
  public void closed(SyncId id, SyncEnd end, Consumer<? super Effect> out) {
    // Only we know when all is said; a server that ends before has broken off.
    forget(id, end == SyncEnd.DONE ? SyncEnd.BROKEN : end, out);
  }

  /// Ends what is open and begins nothing more.
  public void leave(Consumer<? super Effect> out) {
    leaving = true;
    List.copyOf(sessions.keySet()).forEach(id -> close(id, SyncEnd.DONE, out));
    out.accept(new Effect.StopTimer(new TimerKey.SyncRound()));
  }

  private void malformed(SyncId id, Consumer<? super Effect> out) {
    malformed++;
    close(id, SyncEnd.MALFORMED, out);
  }

  private void close(SyncId id, SyncEnd end, Consumer<? super Effect> out) {
    out.accept(new Effect.CloseSync(id, end));
    forget(id, end, out);
  }

  private void forget(SyncId id, SyncEnd end, Consumer<? super Effect> out) {
    ClientSession session = sessions.remove(id);
    if (session == null) {
      return;
    }
    session.isBroken = end == SyncEnd.BROKEN || end == SyncEnd.TIMED_OUT;
    settling.put(id, session);
    if (end == SyncEnd.DONE) {
      candidates.completed(session.peer, clock.now());
    }
    out.accept(new Effect.StopTimer(new TimerKey.SyncSilence(id)));
    out.accept(new Effect.Announce(new Event.SyncEnded(id, session.peer, end, session.changesets)));
  }

  /// When a sync with each peer was last completed; peers that are gone are not in it.
  public SortedMap<ActorId, Timestamp> completedAt() {
    return candidates.completedAt();
  }

  /// Our half of the counters; [SyncServer#addTo] adds the other.
  public SyncStats stats() {
    return new SyncStats(rounds, numbers, changesetsReceived, 0, 0, malformed, sessions.size(), 0);
  }
}
