package dev.verdigris.statemachine;

import dev.verdigris.model.NodeAddress;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Effect.Announce;
import dev.verdigris.protocol.Event;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Who cannot be reached, and when that is worth a word: not the first packets that get lost, and
/// not the same words each minute.
///
/// Whom we look for is known by its address, or by its name in the configuration as long as that
/// does not resolve.
final class ReachabilityTracker {
  /// So long nothing is said of one that cannot be reached.
  static final Duration PATIENCE = Duration.ofMinutes(1);

  /// So long nothing is said of being alone: others may start just after us.
  static final Duration PATIENCE_ALONE = Duration.ofSeconds(10);

  /// Then it is said again.
  static final Duration REMINDER = Duration.ofHours(6);

  /// At the limit the one that was noted first is forgotten.
  static final int NOTED_MAX = 1_024;

  /// How many of those that were tried are named.
  static final int NAMED_MAX = 10;

  private static final class Trouble {
    private final @Nullable NodeAddress address;
    private final Moment since;
    private String why;
    private @Nullable Moment toldAt;

    /// @param address null of a name that does not resolve
    Trouble(@Nullable NodeAddress address, Moment since, String why) {
      this.address = address;
      this.since = since;
      this.why = why;
    }
  }

  private final LinkedHashMap<String, Trouble> troubles = new LinkedHashMap<>();
  private final Set<String> answering = new HashSet<>();
  private SortedSet<String> tried = new TreeSet<>();
  private List<String> names = List.of();
  private @Nullable Moment aloneSince;
  private @Nullable Moment aloneToldAt;

  /// An attempt has failed.
  ///
  /// @param isMissed whether there should be a node; asked only before one is said to be missing
  void failed(
      NodeAddress address,
      String why,
      Predicate<NodeAddress> isMissed,
      Moment now,
      Consumer<? super Effect> out) {
    answering.remove(address.toString());
    Trouble trouble = note(address.toString(), address, why, now);
    if (isDue(trouble, now) && isMissed.test(address)) {
      tell(address.toString(), trouble, now, out);
    }
  }

  /// A connection has come up. Whether the node there speaks with us is another matter.
  void succeeded(NodeAddress address, Moment now, Consumer<? super Effect> out) {
    String whom = address.toString();
    if (tried.contains(whom)) {
      answering.add(whom);
    }
    Trouble trouble = troubles.remove(whom);
    if (trouble != null && trouble.toldAt != null) {
      out.accept(new Announce(new Event.ReachedAgain(whom, now.since(trouble.since))));
    }
  }

  /// The configured peers were looked up.
  ///
  /// @param asked whom we announce ourselves to
  /// @param unresolved names that gave no address, and why
  void lookedUp(
      List<NodeAddress> asked,
      SortedMap<String, String> unresolved,
      Moment now,
      Consumer<? super Effect> out) {
    names.stream().filter(name -> !unresolved.containsKey(name)).forEach(troubles::remove);
    names = List.copyOf(unresolved.keySet());
    tried =
        asked.stream().map(NodeAddress::toString).collect(Collectors.toCollection(TreeSet::new));
    answering.retainAll(tried);
    unresolved.forEach(
        (name, why) -> {
          Trouble trouble = note(name, null, why, now);
          if (isDue(trouble, now)) {
            tell(name, trouble, now, out);
          }
        });
  }

  /// Call whenever peers are looked for.
  void look(boolean alone, Moment now, Consumer<? super Effect> out) {
    if (!alone) {
      aloneSince = null;
      aloneToldAt = null;
      return;
    }
    if (aloneSince == null) {
      aloneSince = now;
      answering.clear(); // who did may have left since
    }
    Duration since = now.since(aloneSince);
    boolean isTimeToSay =
        since.compareTo(PATIENCE_ALONE) >= 0
            && (aloneToldAt == null || now.since(aloneToldAt).compareTo(REMINDER) >= 0);
    if (isTimeToSay && !(names.isEmpty() && tried.isEmpty())) {
      aloneToldAt = now;
      out.accept(
          new Announce(
              new Event.Alone(
                  since,
                  Stream.concat(names.stream(), tried.stream())
                      .limit(NAMED_MAX)
                      .map(this::attempt)
                      .toList())));
    }
  }

  private Event.Attempt attempt(String whom) {
    Trouble trouble = troubles.get(whom);
    return new Event.Attempt(whom, answering.contains(whom), trouble == null ? null : trouble.why);
  }

  /// Who should be there and cannot be reached now, those first that are away for longest.
  ///
  /// @param isMissed as of [#failed]
  List<Unreached> unreached(Predicate<NodeAddress> isMissed, Moment now) {
    var view = new ArrayList<Unreached>();
    troubles.forEach(
        (whom, trouble) -> {
          if (trouble.address == null || tried.contains(whom) || isMissed.test(trouble.address)) {
            view.add(new Unreached(whom, trouble.why, now.since(trouble.since)));
          }
        });
    return view;
  }

  private Trouble note(String whom, @Nullable NodeAddress address, String why, Moment now) {
    Trouble trouble = troubles.get(whom);
    if (trouble == null) {
      if (troubles.size() >= NOTED_MAX) {
        troubles.pollFirstEntry();
      }
      trouble = new Trouble(address, now, why);
      troubles.put(whom, trouble);
    }
    trouble.why = why;
    return trouble;
  }

  /// While we are alone, it is said of all together.
  private boolean isDue(Trouble trouble, Moment now) {
    return aloneSince == null
        && now.since(trouble.since).compareTo(PATIENCE) >= 0
        && (trouble.toldAt == null || now.since(trouble.toldAt).compareTo(REMINDER) >= 0);
  }

  private static void tell(String whom, Trouble trouble, Moment now, Consumer<? super Effect> out) {
    trouble.toldAt = now;
    out.accept(new Announce(new Event.Unreachable(whom, now.since(trouble.since), trouble.why)));
  }
}
