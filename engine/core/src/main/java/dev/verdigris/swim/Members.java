package dev.verdigris.swim;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.InvariantViolation;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Liveness;
import dev.verdigris.protocol.MemberUpdate;
import dev.verdigris.protocol.Peer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// All members we know but ourselves, and the rule which news of them wins.
final class Members {
  /// Births from here on, the last second of the format, could not be superseded.
  private static final Timestamp BIRTH_END = new Timestamp(0xffff_ffff_0000_0000L);

  private final ActorId self;
  private final int membersMax;

  /// Looked up for each piece of news; walked only where order says nothing, or sorted.
  private final HashMap<ActorId, Member> byActor = new HashMap<>();

  private final RandomAccessSet active = new RandomAccessSet();
  private final RandomAccessSet down = new RandomAccessSet();

  /// The members of `down`, the one that is down for longest first.
  private final LinkedHashSet<ActorId> downSince = new LinkedHashSet<>();

  /// The active members that never spoke to us, the one that we heard of first in front.
  private final IndirectlyKnownMembers hearsay = new IndirectlyKnownMembers();

  /// The active members next to us.
  private final TreeMap<ActorId, Member> near = new TreeMap<>();

  /// Of the active members, by actor, but for what `unlisted` says: kept up to date piece by
  /// piece, since in a large cluster something about one of them changes all the time.
  private final ArrayList<Peer> ordered = new ArrayList<>();

  /// The active members of which `ordered` does not say what they are now, each once.
  private final ArrayList<Member> unlisted = new ArrayList<>();

  /// What the peers were when somebody asked last; null if they have changed since.
  private @Nullable List<Peer> peers;

  /// Whether something about the members next to us has changed since [#neighbourhood].
  private boolean neighboursMoved;

  private int suspected;
  private long refused;

  Members(ActorId self, int membersMax) {
    this.self = self;
    this.membersMax = membersMax;
  }

  /// Whether `news` can be meant: what is not is ignored, as if it had not been said.
  static boolean isPlausible(MemberUpdate news) {
    return !news.member().actor().isNil()
        && news.incarnation() >= 0
        && news.incarnation() <= Self.INCARNATION_MAX
        && news.member().birth().compareTo(BIRTH_END) < 0;
  }

  /// @param direct whether the member itself says so
  /// @return null if it was no news, or if there is no room for another member
  @Nullable Change apply(MemberUpdate news, boolean direct) {
    InvariantViolation.check(!news.member().actor().equals(self), "we are no member of ours");
    Member member = byActor.get(news.member().actor());
    if (member == null) {
      return insert(news, direct);
    }
    if (member.isNews(news)) {
      MemberUpdate before = member.held();
      become(member, news);
      return new Change(member, before, null);
    }
    if (!member.isSameSuspicion(news)) {
      return null;
    }
    MemberUpdate before = member.held();
    List<ActorId> accusers = joined(before.accusers(), news.accusers());
    if (accusers.size() == before.accusers().size()) {
      return null;
    }
    become(
        member,
        new MemberUpdate(
            news.member(), news.incarnation(), Liveness.SUSPECT, accusers, news.neighbourhood()));
    return new Change(member, before, null);
  }

  private void become(Member member, MemberUpdate news) {
    take(member, news.liveness().isActive());
    MemberUpdate held = member.held();
    boolean falls =
        news.member().equals(held.member())
            && news.incarnation() < held.incarnation(); // down wins at any
    int neighbourhood =
        news.member().address().equals(held.member().address())
            ? lesser(held.neighbourhood(), news.neighbourhood())
            : news.neighbourhood();
    member.become(
        falls
            ? new MemberUpdate(news.member(), held.incarnation(), news.liveness(), news.accusers())
            : news);
    member.settle(neighbourhood);
    place(member);
  }

  /// Notes where an active member lives.
  ///
  /// @return null if that is no news
  @Nullable Member settle(ActorId actor, int neighbourhood) {
    Member member = byActor.get(actor);
    return member != null && member.isActive() && settle(member, neighbourhood) ? member : null;
  }

  private boolean settle(Member member, int neighbourhood) {
    boolean isNews = lesser(member.neighbourhood(), neighbourhood) != member.neighbourhood();
    if (isNews) {
      member.settle(neighbourhood);
      changed(member);
    }
    return isNews;
  }

  /// Those of `before`, and of `more` as many as may be told besides.
  private static List<ActorId> joined(List<ActorId> before, List<ActorId> more) {
    var joined = new LinkedHashSet<>(before);
    for (ActorId accuser : more) {
      if (joined.size() < MemberUpdate.ACCUSERS_MAX) {
        joined.add(accuser);
      }
    }
    return List.copyOf(joined);
  }

  /// It has spoken to us, so it is not invented.
  void heard(Member member) {
    if (!member.heard) {
      member.heard = true;
      hearsay.remove(member);
    }
  }

  /// Whether `news` changes what is held of the same actor: a later life always does; in one life
  /// down is final, otherwise the greater incarnation wins, and suspicion wins at the same one.
  static boolean isNews(MemberUpdate held, MemberUpdate news) {
    if (!news.member().equals(held.member())) {
      return news.member().supersedes(held.member());
    }
    if (held.liveness() == Liveness.DOWN) {
      return false;
    }
    return switch (news.liveness()) {
      case DOWN -> true;
      case ALIVE -> news.incarnation() > held.incarnation();
      case SUSPECT ->
          held.liveness() == Liveness.SUSPECT
              ? news.incarnation() > held.incarnation()
              : news.incarnation() >= held.incarnation();
    };
  }

  private @Nullable Change insert(MemberUpdate news, boolean direct) {
    ActorId displaced = null;
    if (byActor.size() >= membersMax) {
      displaced = news.liveness().isActive() ? dispensable(direct) : null;
      if (displaced == null) {
        refused++;
        return null;
      }
      Member leaving = Objects.requireNonNull(byActor.remove(displaced));
      take(leaving, false);
    }
    var member = new Member(news);
    byActor.put(member.actor(), member);
    place(member);
    return new Change(member, null, displaced);
  }

  /// Who makes room for an active member.
  private @Nullable ActorId dispensable(boolean direct) {
    if (!downSince.isEmpty()) {
      return downSince.getFirst();
    }
    Member invented = direct ? hearsay.first() : null;
    return invented == null ? null : invented.actor();
  }

  /// Drops a member that is down; anything else is left alone.
  void forget(ActorId actor) {
    Member member = byActor.get(actor);
    if (member != null && !member.isActive()) {
      take(member, false);
      byActor.remove(actor);
    }
  }

  private void place(Member member) {
    if (member.isActive()) {
      active.add(member);
      show(member);
      if (!member.heard) {
        hearsay.add(member);
      }
      suspected += member.liveness() == Liveness.SUSPECT ? 1 : 0;
    } else {
      down.add(member);
      downSince.add(member.actor());
    }
  }

  /// @param stays whether it stays active, and so among the peers
  private void take(Member member, boolean stays) {
    if (member.isActive()) {
      active.remove(member);
      if (!stays) {
        hide(member);
      }
      hearsay.remove(member);
      suspected -= member.liveness() == Liveness.SUSPECT ? 1 : 0;
    } else {
      down.remove(member);
      downSince.remove(member.actor());
    }
  }

  void measured(Member member, Duration roundTrip) {
    Integer ring = member.rtt().ring();
    boolean moved = member.rtt().add(roundTrip) || !Objects.equals(ring, member.rtt().ring());
    if (moved && member.isActive()) {
      show(member);
    }
  }

  /// Notes how far an active member is, and that something about it has changed.
  private void show(Member member) {
    Integer ring = member.rtt().ring();
    boolean isNear = ring != null && ring == 0;
    if (isNear != member.isNear) {
      keepNear(member, isNear);
    }
    changed(member);
  }

  private void keepNear(Member member, boolean isNear) {
    member.isNear = isNear;
    if (isNear) {
      near.put(member.actor(), member);
    } else {
      near.remove(member.actor());
    }
  }

  private void changed(Member member) {
    if (!member.isUnlisted) {
      member.isUnlisted = true;
      unlisted.add(member);
    }
    peers = null;
    neighboursMoved |= member.isNear;
  }

  private void hide(Member member) {
    list();
    ordered.remove(indexOf(member));
    peers = null;
    if (member.isNear) {
      keepNear(member, false);
    }
  }

  /// Lists the active members as they are now.
  private void list() {
    for (Member member : unlisted) {
      member.isUnlisted = false;
      var peer =
          new Peer(
              member.actor(),
              member.identity().address(),
              member.rtt().min(),
              member.rtt().ring(),
              member.neighbourhood(),
              member.liveness() == Liveness.SUSPECT);
      int at = indexOf(member);
      if (at >= 0) {
        ordered.set(at, peer);
      } else {
        ordered.add(-at - 1, peer);
      }
    }
    unlisted.clear();
  }

  /// As [java.util.Collections#binarySearch(List, Object)].
  private int indexOf(Member member) {
    int low = 0;
    int high = ordered.size() - 1;
    while (low <= high) {
      int middle = low + high >>> 1;
      int order = ordered.get(middle).actor().compareTo(member.actor());
      if (order == 0) {
        return middle;
      }
      if (order < 0) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return -low - 1;
  }

  @Nullable Member find(ActorId actor) {
    return byActor.get(actor);
  }

  int activeCount() {
    return active.size();
  }

  int suspectedCount() {
    return suspected;
  }

  int downCount() {
    return down.size();
  }

  /// Of those that are down, how many have not said goodbye.
  int missedCount() {
    return down.missed();
  }

  long refused() {
    return refused;
  }

  List<Member> drawActive(int count, @Nullable ActorId except, RandomGenerator random) {
    return active.draw(count, except, random);
  }

  List<Member> drawDown(int count, RandomGenerator random) {
    return down.draw(count, null, random);
  }

  /// The neighbourhood that we belong to: the least of the numbers that we, and all members next
  /// to us, have now and would have alone. So neighbours agree even if each knows only some of
  /// the others. Members next to us belong to it too, whether they have found out or not.
  ///
  /// @param present our number until now, which is returned if nobody is next to us
  /// @param settled hears of each member that belongs to it and was not known to
  int neighbourhood(int present, Consumer<Member> settled) {
    if (!neighboursMoved) {
      return present;
    }
    neighboursMoved = false;
    if (near.isEmpty()) {
      return present;
    }
    int least = lesser(present, numberOf(self));
    for (Member member : near.values()) {
      least = lesser(least, lesser(numberOf(member.actor()), member.neighbourhood()));
    }
    for (Member member : near.values()) {
      if (settle(member, least)) {
        settled.accept(member);
      }
    }
    neighboursMoved = false;
    return least;
  }

  /// Of two neighbourhoods, 0 being none.
  private static int lesser(int a, int b) {
    return a == 0 || b == 0 ? a + b : Math.min(a, b);
  }

  private static int numberOf(ActorId actor) {
    long mixed = (actor.high() ^ Long.rotateLeft(actor.low(), 32)) * 0x9e3779b97f4a7c15L;
    return 1 + (int) Long.remainderUnsigned(mixed, MemberUpdate.NEIGHBOURHOOD_MAX);
  }

  /// By actor.
  List<Member> all() {
    return byActor.values().stream().sorted(Comparator.comparing(Member::actor)).toList();
  }

  /// Of the active members, by actor. The same list as long as nothing about them changes.
  List<Peer> peers() {
    if (peers == null) {
      list();
      peers = Collections.unmodifiableList(new ArrayList<>(ordered));
    }
    return peers;
  }
}
