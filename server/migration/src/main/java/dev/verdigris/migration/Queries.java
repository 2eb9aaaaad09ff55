package dev.verdigris.migration;

import static dev.verdigris.admin.JsonFields.objects;
import static dev.verdigris.admin.JsonFields.text;

import dev.verdigris.consul.ConsulClient;
import dev.verdigris.consul.ConsulException;
import dev.verdigris.discovery.definition.InvalidDefinitionException;
import dev.verdigris.discovery.definition.QueryDefinition;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/// The prepared queries, by ID.
///
/// @param withToken the IDs of the queries that store a token
record Queries(
    Map<String, QueryDefinition> definitions,
    Map<String, String> unsupported,
    List<String> withToken)
    implements Dataset {
  static final String KIND = "query";

  static Queries read(ConsulClient api) throws IOException {
    var queries = new Queries(new TreeMap<>(), new TreeMap<>(), new ArrayList<>());
    for (Map<?, ?> json : objects(api.get("query"))) {
      String id = text(json, "ID");
      try {
        queries.definitions.put(id, QueryDefinition.parse(json));
      } catch (InvalidDefinitionException invalid) {
        queries.unsupported.put(id, String.valueOf(invalid.getMessage()));
      }
      if (!text(json, "Token").isEmpty()) {
        queries.withToken.add(id);
      }
    }
    return queries;
  }

  @Override
  public String kind() {
    return KIND;
  }

  @Override
  public Map<String, String> inConsul() {
    var hashes = new HashMap<String, String>();
    definitions.forEach((id, each) -> hashes.put(id, hash(each)));
    return hashes;
  }

  private static String hash(QueryDefinition query) {
    return Dataset.hash(query.toJson());
  }

  @Override
  public Map<String, String> readNode(LocalNode node) throws IOException {
    return read(node.api()).inConsul();
  }

  /// Deletes first, because a new query may have the name of a deleted one.
  @Override
  public void apply(LocalNode node, ImportPlan plan, Outcomes outcomes) throws IOException {
    for (String id : plan.deletes().keySet()) {
      try {
        node.api().send("DELETE", "query/" + ConsulClient.encode(id), null);
      } catch (ConsulException rejected) {
        if (read(node.api()).definitions.containsKey(id)) { // Otherwise another import was first.
          throw rejected;
        }
      }
      outcomes.copied(id, null);
    }
    for (String id : plan.writes().keySet()) {
      QueryDefinition query = Objects.requireNonNull(definitions.get(id));
      try {
        node.api()
            .send(
                "POST",
                "query?id=" + ConsulClient.encode(id),
                query.toJson().getBytes(StandardCharsets.UTF_8));
        outcomes.copied(id, hash(query));
      } catch (ConsulException rejected) {
        if (rejected.status() != HttpURLConnection.HTTP_BAD_REQUEST) {
          throw rejected;
        }
        outcomes.conflicted(id, String.valueOf(rejected.getMessage()));
      }
    }
  }
}
