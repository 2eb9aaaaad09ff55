package dev.verdigris.schema;

import dev.verdigris.crr.tables.Identities;
import dev.verdigris.schema.SchemaException.Code;
import dev.verdigris.sql.Name;
import dev.verdigris.wire.WireFormat;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Derives the names of the cluster's tables, or of one table's columns, from their identities.
///
/// The first table or column with a name has that name as its identity. Later ones append a
/// [generation][Identities#ofGeneration], so nodes that run the same statements choose the same identities.
///
/// Concurrent DDL can make several live entries request one name. An entry that was created under
/// the name wins over a renamed one, and otherwise the first identity wins. The others are
/// *displaced* to `name_2`, `name_3` and so on. The result depends only on the entries.
final class Namespace {
  /// A table or column that the cluster schema has or once had.
  ///
  /// @param renamedTo the name from its latest rename, or null if there was none
  /// @param pastNames the names that renames are known to have given it
  /// @param isRetired whether it was dropped for good, so that its identity is never live again
  record Entry(
      String identity,
      @Nullable String renamedTo,
      List<String> pastNames,
      boolean isLive,
      boolean isRetired) {
    boolean hasHad(Name name) {
      return name.is(Identities.initialName(identity)) || pastNames.stream().anyMatch(name::is);
    }

    String requestedName() {
      return renamedTo == null ? Identities.initialName(identity) : renamedTo;
    }

    /// Returns whether the entry has never been renamed, and its name is its identity.
    boolean isPlain() {
      return renamedTo == null && requestedName().equals(identity);
    }
  }

  private static final Comparator<Entry> PRECEDENCE =
      Comparator.comparing((Entry entry) -> entry.renamedTo() != null)
          .thenComparingInt(entry -> entry.identity().length())
          .thenComparing(Entry::identity);

  private final Map<String, Entry> entries = new HashMap<>();

  /// The entries by folded identity, live ones first.
  private final Map<String, List<Entry>> byFoldedIdentity = new HashMap<>();

  private final Map<String, String> liveNames = new HashMap<>();
  private final Map<String, Entry> liveByName = new HashMap<>();
  private final Map<String, Entry> liveByFoldedName = new HashMap<>();
  private final SortedMap<String, String> displaced = new TreeMap<>();

  Namespace(Collection<Entry> all) {
    List<Entry> ordered =
        all.stream()
            .sorted(
                Comparator.comparing((Entry entry) -> !entry.isLive()).thenComparing(PRECEDENCE))
            .toList();
    var losers = new ArrayList<Entry>();
    for (Entry entry : ordered) {
      entries.put(entry.identity(), entry);
      byFoldedIdentity
          .computeIfAbsent(Name.folded(entry.identity()), _ -> new ArrayList<>())
          .add(entry);
      if (entry.isLive()) {
        // Plain entries whose names differ in case keep them; composition omits all but one.
        if (entry.isPlain() || !isTaken(entry.requestedName())) {
          assign(entry, entry.requestedName());
        } else {
          losers.add(entry);
        }
      }
    }
    for (Entry loser : losers) {
      int number = 2;
      while (isTaken(loser.requestedName() + "_" + number)) {
        number++;
      }
      assign(loser, loser.requestedName() + "_" + number);
      displaced.put(loser.identity(), nameOf(loser.identity()));
    }
  }

  private boolean isTaken(String name) {
    return liveByFoldedName.containsKey(Name.folded(name));
  }

  private void assign(Entry entry, String name) {
    liveNames.put(entry.identity(), name);
    liveByName.put(name, entry);
    liveByFoldedName.putIfAbsent(Name.folded(name), entry);
  }

  boolean isLive(String identity) {
    return liveNames.containsKey(identity);
  }

  /// Returns the identities of the live entries, by name.
  Map<String, String> liveIdentities() {
    var identities = new TreeMap<String, String>();
    liveNames.forEach((identity, name) -> identities.put(name, identity));
    return identities;
  }

  /// Returns the names of the displaced entries, by identity.
  SortedMap<String, String> displaced() {
    return Collections.unmodifiableSortedMap(displaced);
  }

  /// Returns the displaced entries that have another name in a later state although they were not
  /// renamed, with their names in this state.
  SortedMap<String, String> movedIn(Namespace later) {
    var moved = new TreeMap<>(displaced);
    moved
        .keySet()
        .removeIf(identity ->
            !later.isLive(identity)
                || later.nameOf(identity).equals(nameOf(identity))
                || !later.requestedName(identity).equals(requestedName(identity)));
    return moved;
  }

  /// Returns the entries that had a name until they were dropped or renamed, latest generation first.
  List<Entry> formerHolders(String name) {
    Name wanted = Name.of(name);
    return entries.values().stream()
        .filter(
            entry -> wanted.is(entry.requestedName()) ? entry.isRetired() : entry.hasHad(wanted))
        .sorted(
            Comparator.comparingInt((Entry entry) -> entry.identity().length())
                .thenComparing(Entry::identity)
                .reversed())
        .toList();
  }

  /// Returns a name that no other identity has. Unless the identity is live, it may be
  /// [hidden][Identities#hidden].
  String nameOf(String identity) {
    String name = liveNames.get(identity);
    if (name != null) {
      return name;
    }
    return requestedName(identity).equals(identity) && !liveByName.containsKey(identity)
        ? identity
        : Identities.hidden(identity);
  }

  /// Returns the name that an identity was last given, whether or not it has that name.
  String requestedName(String identity) {
    Entry entry = entries.get(identity);
    return entry == null ? Identities.initialName(identity) : entry.requestedName();
  }

  /// Returns the identity of the live entry with exactly this name, or else the identity that a new
  /// entry gets.
  ///
  /// @throws SchemaException if that would be too long
  String identityFor(String name) {
    Entry live = liveByName.get(name);
    return live != null ? live.identity() : unusedIdentity(name, 1);
  }

  /// Returns the first identity for a name, from a generation on, that no entry has.
  ///
  /// @throws SchemaException if that would be too long
  String unusedIdentity(String name, int firstGeneration) {
    int generation = firstGeneration;
    while (byFoldedIdentity.containsKey(Name.folded(Identities.ofGeneration(name, generation)))) {
      generation++;
    }
    String identity = Identities.ofGeneration(name, generation);
    if (identity.getBytes(StandardCharsets.UTF_8).length > WireFormat.NAME_BYTES_MAX) {
      throw new SchemaException(
          Code.NAME_TOO_LONG, "the name " + name + " is too long to be reused; use another name");
    }
    return identity;
  }

  /// Translates a name in a client's definition to an identity.
  Name toIdentity(Name name) {
    Entry live = liveByName.getOrDefault(name.text(), liveByFoldedName.get(name.folded()));
    if (live == null) {
      return respell(name, identityFor(name.text()));
    }
    if (live.isPlain()) {
      return name;
    }
    return isRenamed(live) ? Name.of(live.identity()) : respell(name, live.identity());
  }

  /// Returns the exact spelling of an identity in a stored definition.
  String resolve(Name identity) {
    Entry exact = entries.get(identity.text());
    List<Entry> similar = byFoldedIdentity.get(identity.folded());
    return similar == null || exact != null && (exact.isLive() || !similar.getFirst().isLive())
        ? identity.text()
        : similar.getFirst().identity();
  }

  /// Translates an identity in a stored definition to a name. If the identity is not live, that is
  /// the name that it last had, which may now belong to another entry.
  Name toName(Name identity) {
    String exact = resolve(identity);
    Entry entry = entries.get(exact);
    if (entry != null && entry.isPlain()) {
      return identity;
    }
    String name = liveNames.getOrDefault(exact, requestedName(exact));
    // SQLite quotes the names that it writes, and a differing definition would rebuild the table.
    return entry != null && isRenamed(entry) ? Name.inQuotes(name) : respell(identity, name);
  }

  /// Like [#toName], but an identity that is not live becomes a name that matches no column.
  Name toColumnName(Name identity) {
    String exact = resolve(identity);
    Name name = toName(identity);
    Entry entry = entries.get(exact);
    boolean isGone = entry == null ? isTaken(name.text()) : !entry.isLive();
    // SQLite would read an unknown name in double quotes as a string.
    return isGone
        ? new Name(Identities.hidden(exact), Name.Quotes.BACKTICK, identity.span())
        : name;
  }

  private boolean isRenamed(Entry entry) {
    return entry.renamedTo() != null || displaced.containsKey(entry.identity());
  }

  private static Name respell(Name name, String text) {
    return new Name(text, name.quotes(), name.span());
  }
}
