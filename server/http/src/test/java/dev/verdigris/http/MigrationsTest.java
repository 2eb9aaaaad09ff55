package dev.verdigris.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.schema.Ddl;
import dev.verdigris.store.Deadline;
import java.io.IOException;
import java.net.http.HttpResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class MigrationsTest {
  private static final String JOBS =
      "CREATE TABLE IF NOT EXISTS jobs (id TEXT NOT NULL, state TEXT NOT NULL DEFAULT '',"
          + " spec JSON, name TEXT AS (json_extract(spec, '$.name')), PRIMARY KEY (id));"
          + " CREATE INDEX IF NOT EXISTS jobs_state ON jobs (state);";

  private HttpNode node;

  @BeforeEach
  void start() throws IOException {
    node = HttpNode.start();
    node.store.setDdlMode(Deadline.NONE, Ddl.CLUSTER);
  }

  @AfterEach
  void stop() {
    node.close();
  }

  @ParameterizedTest
  @EnumSource(Ddl.class)
  void textOfTheSchemaFilesSucceedsWithoutChange(Ddl mode) {
    node.store.setDdlMode(Deadline.NONE, mode);

    HttpResponse<String> response = migrate(String.join("; ", HttpNode.SCHEMA));

    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    assertThat(response.body()).startsWith("{\"results\":[],").contains("\"version\":null");
  }

  @Test
  void createsReplicatedTableOnce() {
    assertThat(migrate(JOBS).body()).contains("\"version\":1");
    assertThat(migrate(JOBS).body()).contains("\"results\":[],", "\"version\":null");
    assertThat(
            node.post(TransactionHandler.PATH, "[\"INSERT INTO jobs (id) VALUES ('a')\"]").body())
        .contains("\"version\":2");
  }

  @Test
  void addsColumnsAndReplacesIndexes() {
    migrate(JOBS);
    String next =
        JOBS.replace("spec JSON,", "spec JSON, tries INTEGER NOT NULL DEFAULT 0,")
            .replace("jobs_state ON jobs (state)", "jobs_tries ON jobs (tries)");

    assertThat(migrate(next).body()).contains("\"version\":2");
    assertThat(objects()).contains("jobs_tries").doesNotContain("jobs_state");
    assertThat(migrate(next).body()).contains("\"results\":[],", "\"version\":null");
  }

  @ParameterizedTest
  @EnumSource(names = {"LOCAL", "REFUSE"})
  void changeIsRejectedUnlessDdlReplicates(Ddl mode) {
    node.store.setDdlMode(Deadline.NONE, mode);

    HttpResponse<String> response = migrate(JOBS);

    assertThat(response.statusCode()).isEqualTo(400);
    assertThat(response.body()).contains("db.ddl");
    assertThat(objects()).doesNotContain("jobs");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "CREATE TABLE jobs (id TEXT NOT NULL, PRIMARY KEY (id)) | column jobs.state",
        "CREATE TABLE jobs (state TEXT NOT NULL PRIMARY KEY) | the key",
        "CREATE TABLE keyless (a) | primary key",
        "CREATE TABLE TESTS (id TEXT NOT NULL PRIMARY KEY) | TESTS",
        "DELETE FROM jobs | CREATE TABLE",
      })
  void invalidMigrationChangesNothing(String definition, String reason) {
    migrate(JOBS);

    HttpResponse<String> response =
        migrate("CREATE TABLE Added (id TEXT NOT NULL PRIMARY KEY); " + definition);

    assertThat(response.statusCode()).as(response.body()).isGreaterThanOrEqualTo(400);
    assertThat(response.body()).containsIgnoringCase(reason);
    assertThat(objects()).doesNotContain("Added");
  }

  @Test
  void emptyListIsRejected() {
    assertThat(node.post(MigrationHandler.PATH, "[]").statusCode()).isEqualTo(400);
  }

  private HttpResponse<String> migrate(String definitions) {
    return node.post(MigrationHandler.PATH, "[\"" + definitions.replace('\n', ' ') + "\"]");
  }

  private String objects() {
    return node.post(QueryHandler.PATH, "\"SELECT name FROM sqlite_schema\"").body();
  }
}
