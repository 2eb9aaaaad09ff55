package dev.verdigris.migration;

import static dev.verdigris.admin.JsonFields.elements;
import static dev.verdigris.admin.JsonFields.number;
import static dev.verdigris.admin.JsonFields.text;

import dev.verdigris.client.Statement;
import dev.verdigris.consul.ConsulClient;
import dev.verdigris.consul.ConsulException;
import dev.verdigris.discovery.consulapi.kv.KvStore;
import dev.verdigris.discovery.tables.KvWrites;
import dev.verdigris.json.JsonTrees;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/// The KV store. Only hashes stay in memory, so Consul is read a second time for the values.
///
/// @param excluded the prefixes of the keys that are left out on Consul's side
/// @param inConsul once a plan is applied, what the node has received of each planned key
/// @param locked the keys that a session holds
record Keys(
    ConsulClient consul,
    Set<String> excluded,
    Map<String, String> inConsul,
    Map<String, String> unsupported,
    List<String> locked)
    implements Dataset {
  static final String KIND = "key";

  private static final int BATCH_KEYS = 1_000;
  private static final int BATCH_CHARS = 1 << 20;
  private static final String ALL = "kv/?recurse&consistent";
  private static final String SELECT = "SELECT key, lower(hex(value)), flags FROM discovery_kv";

  /// Matches an empty, `.` or `..` segment, which Consul removes from a key.
  private static final Pattern UNCLEAN_PATH = Pattern.compile("(^|/)(/|\\.\\.?(/|\\z))");

  /// @param hex the value
  record Entry(String key, String hex, long flags) {
    static Entry of(@Nullable Object json) {
      byte[] value = Base64.getDecoder().decode(text(json, "Value"));
      return new Entry(text(json, "Key"), HexFormat.of().formatHex(value), number(json, "Flags"));
    }

    static Entry ofRow(List<@Nullable Object> row) {
      return new Entry(
          String.valueOf(row.get(0)),
          String.valueOf(row.get(1)),
          row.get(2) instanceof Long flags ? flags : 0);
    }

    /// Returns why a node cannot store this entry, or null if it can.
    @Nullable String objection() {
      if (key.length() > KvStore.KEY_CHARS_MAX || key.indexOf('\0') >= 0) {
        return "a key may have 1,024 characters, and no NUL character";
      }
      return hex.length() / 2 > KvStore.VALUE_BYTES_MAX ? "its value is larger than 512 KiB" : null;
    }

    String hash() {
      return Dataset.hash(flags + " " + hex);
    }
  }

  /// Supplies the values of a plan.
  interface Source {
    void forEach(Consumer<Entry> sink) throws IOException;
  }

  static Keys read(ConsulClient consul, Set<String> excluded, Progress progress)
      throws IOException {
    var keys =
        new Keys(consul, excluded, new ConcurrentHashMap<>(), new TreeMap<>(), new ArrayList<>());
    consul.forEach(
        ALL,
        json -> {
          keys.add(json);
          progress.update("reading keys", keys.inConsul.size());
        });
    return keys;
  }

  private void add(@Nullable Object json) {
    Entry entry = Entry.of(json);
    if (isExcluded(entry.key)) {
      return;
    }
    String objection = entry.objection();
    if (objection != null) {
      unsupported.put(entry.key, objection);
    } else {
      inConsul.put(entry.key, entry.hash());
    }
    if (!text(json, "Session").isEmpty()) {
      locked.add(entry.key);
    }
  }

  boolean isExcluded(String key) {
    return excluded.stream().anyMatch(key::startsWith);
  }

  @Override
  public String kind() {
    return KIND;
  }

  @Override
  public Map<String, String> readNode(LocalNode node) {
    return NodeKeys.readAll(node).hashes();
  }

  @Override
  public void apply(LocalNode node, ImportPlan plan, Outcomes outcomes) throws IOException {
    apply(node, plan, outcomes, sink -> consul.forEach(ALL, json -> sink.accept(Entry.of(json))));
  }

  /// Deletes last, so that nothing is deleted if Consul fails.
  void apply(LocalNode node, ImportPlan plan, Outcomes outcomes, Source source) throws IOException {
    var batch = new HashMap<String, Entry>();
    var chars = new AtomicLong();
    if (!plan.writes().isEmpty()) {
      source.forEach(entry -> {
        if (plan.writes().containsKey(entry.key)) {
          batch.put(entry.key, entry);
          if (chars.addAndGet(entry.hex.length()) >= BATCH_CHARS || batch.size() >= BATCH_KEYS) {
            write(node, batch, plan, outcomes);
            batch.clear();
            chars.set(0);
          }
        }
      });
      write(node, batch, plan, outcomes);
    }
    for (List<String> keys :
        plan.deletes().keySet().stream().gather(Gatherers.windowFixed(BATCH_KEYS)).toList()) {
      Map<String, String> due =
          stillDue(
              node,
              keys.stream().collect(Collectors.toMap(key -> key, _ -> "")),
              plan.deletes(),
              outcomes);
      outcomes.commit(
          Statement.of(KvWrites.DELETE_ALL, JsonTrees.toText(due.keySet())), due, List.of());
    }
  }

  private void write(LocalNode node, Map<String, Entry> batch, ImportPlan plan, Outcomes outcomes) {
    Map<String, String> hashes =
        batch.values().stream().collect(Collectors.toMap(Entry::key, Entry::hash));
    inConsul.putAll(hashes);
    Map<String, String> due = stillDue(node, hashes, plan.writes(), outcomes);
    List<List<Object>> rows =
        batch.values().stream()
            .filter(each -> due.containsKey(each.key))
            .map(each -> List.<Object>of(each.key, each.hex, each.flags))
            .toList();
    outcomes.commit(
        Statement.of(KvWrites.PUT_ALL, JsonTrees.toText(rows)),
        due,
        due.keySet().stream().filter(key -> !"".equals(plan.writes().get(key))).toList());
  }

  /// Returns those of the wanted hashes whose keys are unchanged since the plan. Another import's write is no
  /// conflict, and stays because it may be the newer one.
  private Map<String, String> stillDue(
      LocalNode node, Map<String, String> wanted, Map<String, String> planned, Outcomes outcomes) {
    NodeKeys present = NodeKeys.read(node, wanted.keySet());
    var due = new HashMap<String, String>();
    wanted.forEach((key, hash) -> {
      String ours = present.hashOf(key);
      if (ours.equals(planned.get(key))) {
        due.put(key, hash);
      } else if (present.isImported(key)) {
        inConsul.put(key, ours);
      } else if (ours.equals(hash)) {
        outcomes.copied(key, hash);
      } else {
        outcomes.conflicted(key, "it was written in Verdigris during the import");
      }
    });
    return due;
  }

  /// Copies the node's value or deletion of a key to Consul, unless Consul's has changed meanwhile.
  void writeBack(LocalNode node, String key, Outcomes outcomes) throws IOException {
    if (UNCLEAN_PATH.matcher(key).find()) {
      outcomes.conflicted(key, "Consul would store it under another name; rename it");
      return;
    }
    try {
      copyToConsul(node, key, outcomes);
    } catch (ConsulException rejected) {
      // Consul reports an invalid name with status 500.
      String message = String.valueOf(rejected.getMessage());
      if (rejected.status() != HttpURLConnection.HTTP_ENTITY_TOO_LARGE
          && !message.contains("invalid key name")) {
        throw rejected;
      }
      outcomes.conflicted(key, message);
    }
  }

  private void copyToConsul(LocalNode node, String key, Outcomes outcomes) throws IOException {
    String path = "kv/" + ConsulClient.encode(key);
    InConsul theirs = readFromConsul(path);
    var ours = new ArrayList<Entry>();
    node.query(Statement.of(SELECT + " WHERE key = ?", key), row -> ours.add(Entry.ofRow(row)));
    boolean isDone = Objects.equals(theirs.hash, inConsul.get(key));
    if (isDone) {
      String conditional = path + "?cas=" + theirs.modifyIndex;
      Object result =
          ours.isEmpty()
              ? consul.send("DELETE", conditional, null)
              : consul.send(
                  "PUT",
                  conditional + "&flags=" + Long.toUnsignedString(ours.getFirst().flags),
                  HexFormat.of().parseHex(ours.getFirst().hex));
      isDone = Boolean.TRUE.equals(result);
    }
    String hash = ours.isEmpty() ? null : ours.getFirst().hash();
    // Another import may have written the same value.
    if (isDone || Objects.equals(hash, readFromConsul(path).hash)) {
      outcomes.copied(key, hash);
    } else {
      outcomes.conflicted(key, "it was written in Consul during the import");
    }
  }

  /// The state of one key in Consul. An absent key has no hash, and the index 0.
  private record InConsul(@Nullable String hash, long modifyIndex) {}

  private InConsul readFromConsul(String path) throws IOException {
    List<InConsul> found =
        elements(
            consul.find(path + "?consistent"),
            each -> new InConsul(Entry.of(each).hash(), number(each, "ModifyIndex")));
    return found.isEmpty() ? new InConsul(null, 0) : found.getFirst();
  }
}
