package dev.verdigris.agent;

import dev.verdigris.admin.AdminHandler.Replies;
import dev.verdigris.node.status.NodeProblem;
import dev.verdigris.node.status.ProblemCode;
import dev.verdigris.node.status.ProblemRegistry;
import dev.verdigris.node.storage.SchemaReconciler;
import dev.verdigris.schema.Permission;
import dev.verdigris.store.SchemaAdministration;
import dev.verdigris.store.SchemaResult;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;

/// The admin commands that describe the schema, and that reload the configuration and the schema
/// files.
record SchemaOperations(
    ConfigReloader config,
    SchemaReconciler schema,
    SchemaAdministration store,
    ProblemRegistry problems,
    Supplier<List<String>> warnings) {
  void reportState(Replies replies) throws IOException {
    replies.send(SchemaReport.of(schema, store.hiddenSchemaStats(), store.schemaView()));
  }

  void reportSql(Replies replies) throws IOException {
    replies.json(SchemaReport.sql(schema, store.schemaView()));
  }

  void reload(Permission permission, Replies replies) throws IOException {
    ConfigReloader.Outcome outcome = config.reload();
    for (String line : outcome.lines()) {
      replies.log(line);
    }
    for (NodeProblem problem : problems.list()) {
      if (problem.code() == ProblemCode.ADDRESS_UNAVAILABLE) {
        replies.log("not listening: " + problem.message());
      }
    }
    replies.log("reading the schema files");
    apply(permission, replies);
    for (String warning : warnings.get()) {
      replies.log("warning: " + warning);
    }
    if (!outcome.failures().isEmpty()) {
      throw new IllegalStateException(String.join("; ", outcome.failures()));
    }
  }

  private void apply(Permission permission, Replies replies) throws IOException {
    SchemaReconciler.Applied applied = schema.apply(permission);
    for (String path : applied.unreadable()) {
      replies.log("skipped unreadable schema file: " + path);
    }
    SchemaResult result = applied.result();
    if (result == null) {
      replies.log("there are no schema files, so the schema is unchanged");
      return;
    }
    for (String table : result.outcome().omittedTables()) {
      replies.log(
          "table "
              + table
              + " is not in any schema file and was kept; to drop it, run verdigris reload"
              + " --allow-destructive");
    }
    replies.log(
        result.changed().isEmpty()
            ? "the schema is unchanged"
            : "schema applied, changed: " + String.join(", ", result.changed()));
  }
}
