package dev.verdigris.cli.consul;

import static dev.verdigris.admin.JsonFields.entries;
import static dev.verdigris.admin.JsonFields.number;
import static dev.verdigris.admin.JsonFields.objects;
import static dev.verdigris.admin.JsonFields.text;

import dev.verdigris.client.Statement;
import dev.verdigris.consul.ConsulException;
import dev.verdigris.consul.ConsulHttp;
import dev.verdigris.discovery.consulapi.kv.KvStore;
import dev.verdigris.jsontree.JsonTree;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/// The KV store. Only hashes stay in memory, so Consul is read a second time for the values.
///
/// @param excluded the prefixes of the keys that are left out on Consul's side
/// @param locked the keys that a session holds
record Keys(
    ConsulHttp consul,
    Set<String> excluded,
    Map<String, String> inConsul,
    Map<String, String> unsupported,
    List<String> locked)
    implements Dataset {
  /// The limits of the node's Consul API.
  static final int KEYS_MAX = 100_000;

  private static final int VALUE_BYTES_MAX = 512 << 10;

  private static final int BATCH_KEYS = 1_000;
  private static final int BATCH_CHARS = 1 << 20;
  private static final String ALL = "kv/?recurse&consistent";
  private static final String SELECT = "SELECT key, lower(hex(value)), flags FROM discovery_kv";

  /// Matches an empty, `.` or `..` segment, which Consul removes from a key.
  private static final Pattern UNCLEAN_PATH = Pattern.compile("(^|/)(/|\\.\\.?(/|\\z))");

  /// @param hex the value
  private record Entry(String key, String hex, long flags) {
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

    String hash() {
      return Dataset.hash(flags + " " + hex);
    }
  }

  static Keys read(ConsulHttp consul, Set<String> excluded, Progress progress) throws IOException {
    var keys = new Keys(consul, excluded, new HashMap<>(), new TreeMap<>(), new ArrayList<>());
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
    if (entry.key.length() > KvStore.KEY_CHARS_MAX || entry.key.indexOf('\0') >= 0) {
      unsupported.put(entry.key, "a key may have 1,024 characters, and no NUL character");
    } else if (entry.hex.length() / 2 > VALUE_BYTES_MAX) {
      unsupported.put(entry.key, "its value is larger than 512 KiB");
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
    return "key";
  }

  @Override
  public Map<String, String> readNode(LocalNode node) {
    return hashes(node, Statement.of(SELECT));
  }

  private static Map<String, String> hashes(LocalNode node, Statement query) {
    var hashes = new HashMap<String, String>();
    node.query(
        query,
        row -> {
          Entry entry = Entry.ofRow(row);
          hashes.put(entry.key, entry.hash());
        });
    return hashes;
  }

  /// Deletes last, so that nothing is deleted if Consul fails.
  @Override
  public void apply(LocalNode node, ImportPlan plan, Outcomes outcomes) throws IOException {
    var batch = new ArrayList<Entry>();
    var chars = new AtomicLong();
    if (!plan.writes().isEmpty()) {
      consul.forEach(
          ALL,
          json -> {
            if (plan.writes().containsKey(text(json, "Key"))) {
              batch.add(Entry.of(json));
              if (chars.addAndGet(batch.getLast().hex.length()) >= BATCH_CHARS
                  || batch.size() >= BATCH_KEYS) {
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
      Set<String> unchanged = unchanged(node, keys, plan.deletes(), outcomes);
      node.execute(
          "DELETE FROM discovery_kv WHERE key IN (SELECT value FROM json_each(?))",
          JsonTree.toText(unchanged));
      unchanged.forEach(key -> outcomes.copied(key, null));
    }
  }

  private static void write(LocalNode node, List<Entry> batch, ImportPlan plan, Outcomes outcomes) {
    Set<String> unchanged =
        unchanged(node, batch.stream().map(Entry::key).toList(), plan.writes(), outcomes);
    List<Entry> entries = batch.stream().filter(each -> unchanged.contains(each.key)).toList();
    node.execute(
        """
        INSERT INTO discovery_kv (key, value, flags)
        SELECT j.value ->> 0, unhex(j.value ->> 1), j.value ->> 2 FROM json_each(?) j WHERE true
        ON CONFLICT DO UPDATE SET value = excluded.value, flags = excluded.flags
        """,
        JsonTree.toText(
            entries.stream()
                .map(each -> List.<Object>of(each.key, each.hex, each.flags))
                .toList()));
    entries.forEach(each -> outcomes.copied(each.key, each.hash()));
  }

  /// Returns the keys that no client has written since the plan was made, and reports the others.
  private static Set<String> unchanged(
      LocalNode node, List<String> keys, Map<String, String> planned, Outcomes outcomes) {
    Map<String, String> present =
        hashes(
            node,
            Statement.of(
                SELECT + " WHERE key IN (SELECT value FROM json_each(?))", JsonTree.toText(keys)));
    var unchanged = new HashSet<String>();
    for (String key : keys) {
      if (present.getOrDefault(key, "").equals(planned.get(key))) {
        unchanged.add(key);
      } else {
        outcomes.conflicted(key, "it was written in Verdigris during the import");
      }
    }
    return unchanged;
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
    String path = "kv/" + ConsulHttp.encode(key);
    List<Map<?, ?>> theirs = objects(consul.find(path + "?consistent"));
    var ours = new ArrayList<Entry>();
    node.query(Statement.of(SELECT + " WHERE key = ?", key), row -> ours.add(Entry.ofRow(row)));
    boolean isDone =
        Objects.equals(
            theirs.isEmpty() ? null : Entry.of(theirs.getFirst()).hash(), inConsul.get(key));
    if (isDone) {
      String conditional =
          path + "?cas=" + (theirs.isEmpty() ? 0 : number(theirs.getFirst(), "ModifyIndex"));
      Object result =
          ours.isEmpty()
              ? consul.send("DELETE", conditional, null)
              : consul.send(
                  "PUT",
                  conditional + "&flags=" + Long.toUnsignedString(ours.getFirst().flags),
                  HexFormat.of().parseHex(ours.getFirst().hex));
      isDone = Boolean.TRUE.equals(result);
    }
    if (isDone) {
      outcomes.copied(key, ours.isEmpty() ? null : ours.getFirst().hash());
    } else {
      outcomes.conflicted(key, "it was written in Consul during the import");
    }
  }
}
