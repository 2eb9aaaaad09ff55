package dev.verdigris.discovery.dns;

import dev.verdigris.discovery.dns.SqlZoneRecords.Entry;
import dev.verdigris.discovery.hosts.Host;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.xbill.DNS.Name;
import org.xbill.DNS.Type;

/// The records of a SQL zone, by name. One thread changes the table, and the `dns` thread reads
/// what that thread has published.
final class SqlZoneTable {
  /// The rows at a name, and the number of rows at or below it.
  private static final class Rows {
    private final List<Rdata> own = new ArrayList<>(1);
    private int inSubtree;
  }

  private final Name origin;
  private final boolean keepsUnknownHosts;
  private final Map<Long, Entry> entriesByRow = new HashMap<>();
  private final Map<Name, Rows> rowsByName = new HashMap<>();
  private Set<Rdata> removed = new HashSet<>();
  private Set<Name> changed = new HashSet<>();

  /// The record sets of every name that exists, ordered by type. A name that only has names below
  /// it has none.
  private final Map<Name, List<HostedRecords>> published = new ConcurrentHashMap<>();

  // Confined to the `dns` thread. Records remember the version, so that they retain no old hosts.
  private Map<String, Host> lastHosts = Map.of();
  private long hostsVersion;

  /// @param keepsUnknownHosts whether to serve a record whose host this node does not know
  SqlZoneTable(Name origin, boolean keepsUnknownHosts) {
    this.keepsUnknownHosts = keepsUnknownHosts;
    this.origin = origin;
    published.put(origin, List.of());
  }

  int size() {
    return entriesByRow.size();
  }

  /// Adds the record of a row that has none.
  void put(long rowId, Entry entry) {
    entriesByRow.put(rowId, entry);
    count(entry.name(), 1).own.add(entry.data());
  }

  /// Removes the record of a row, if it has one.
  void remove(long rowId) {
    Entry entry = entriesByRow.remove(rowId);
    if (entry != null) {
      removed.add(entry.data());
      count(entry.name(), -1);
    }
  }

  /// Adjusts the counts of `name` and its ancestors in the zone, and returns the rows of `name`.
  private Rows count(Name name, int difference) {
    changed.add(name);
    for (int i = name.labels() - origin.labels() - 1; i > 0; i--) {
      var ancestor = new Name(name, i);
      Rows rows = rowsByName.computeIfAbsent(ancestor, _ -> new Rows());
      if (rows.inSubtree == 0 || rows.inSubtree + difference == 0) {
        changed.add(ancestor);
      }
      rows.inSubtree += difference;
    }
    Rows rows = rowsByName.computeIfAbsent(name, _ -> new Rows());
    rows.inSubtree += difference;
    return rows;
  }

  /// Makes the changes visible to [#lookup]. The records of each name change atomically.
  void publish() {
    for (Name name : changed) {
      Rows rows = rowsByName.get(name);
      if (rows != null && (rows.inSubtree > 0 || name.equals(origin))) {
        rows.own.removeIf(removed::contains);
        published.put(name, byType(rows.own));
      } else {
        rowsByName.remove(name);
        published.remove(name);
      }
    }
    // Clearing would keep the capacity that the largest batch needed.
    changed = new HashSet<>();
    removed = new HashSet<>();
  }

  private List<HostedRecords> byType(List<Rdata> records) {
    var groups = new TreeMap<Integer, List<Rdata>>();
    for (Rdata record : records) {
      groups.computeIfAbsent(record.type(), _ -> new ArrayList<>()).add(record);
    }
    return groups.values().stream()
        .map(each -> new HostedRecords(each, keepsUnknownHosts))
        .toList();
  }

  /// Looks up a name, or else the wildcard at its closest existing ancestor (RFC 4592). A name
  /// whose records are all left out still exists, so no wildcard replaces it.
  Answer lookup(Name name, int type, Map<String, Host> hosts) {
    List<HostedRecords> sets = published.get(name);
    if (sets == null) {
      int missingLabels = 1;
      while (!published.containsKey(new Name(name, missingLabels))) {
        missingLabels++;
      }
      sets = published.get(name.wild(missingLabels));
    }
    if (sets == null) {
      return Answer.NO_SUCH_NAME;
    }
    return select(sets, type, hosts);
  }

  @SuppressWarnings("ReferenceEquality") // each change of the hosts replaces the map
  private Answer select(List<HostedRecords> sets, int type, Map<String, Host> hosts) {
    if (hosts != lastHosts) {
      lastHosts = hosts;
      hostsVersion++;
    }
    // A CNAME record cannot share its name with other records, so those take precedence.
    if (sets.size() == 1 && sets.getFirst().type() == Type.CNAME) {
      RecordSet aliases = sets.getFirst().select(hosts, hostsVersion);
      return aliases.isEmpty() ? Answer.NO_DATA : new Answer.Alias(aliases);
    }
    for (HostedRecords set : sets) {
      if (set.type() != Type.CNAME && (set.type() == type || type == Type.ANY)) {
        RecordSet records = set.select(hosts, hostsVersion);
        if (!records.isEmpty()) {
          return Answer.of(records);
        }
      }
    }
    return Answer.NO_DATA;
  }
}
