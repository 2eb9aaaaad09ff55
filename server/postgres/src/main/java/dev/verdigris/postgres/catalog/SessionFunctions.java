package dev.verdigris.postgres.catalog;

import dev.verdigris.sqlite.Connection;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/// Registers the functions that return information about the session and the server.
final class SessionFunctions {
  /// The owner of all objects. This role is predefined in PostgreSQL 14, so no user has its name.
  static final String OWNER = "pg_database_owner";

  static final int OWNER_OID = 6171;

  private static final DateTimeFormatter TIMESTAMP =
      DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss.SSSSSS").withZone(ZoneOffset.UTC);

  private final Functions functions;
  private final SessionInfo sessionInfo;

  private SessionFunctions(Functions functions, SessionInfo sessionInfo) {
    this.functions = functions;
    this.sessionInfo = sessionInfo;
  }

  /// Registers placeholders that return NULL for the functions that the catalogs' generated columns
  /// reference.
  static void declare(Connection connection) {
    var functions = new Functions(connection);
    functions.constant("current_database", 0, null);

    functions.constant("current_setting", 1, null);
    functions.constant("pg_get_userbyid", 1, null);
    functions.constant("pg_sequence_last_value", 1, null);
  }

  static void add(Functions functions, SessionInfo sessionInfo) {
    var session = new SessionFunctions(functions, sessionInfo);
    session.names();
    session.settings();
    session.server();
  }

  private void names() {
    for (String name : List.of("current_database", "current_catalog")) {
      functions.add(name, 0, _ -> sessionInfo.database());
    }
    for (String name :
        List.of("current_user", "session_user", "user", "current_role", "system_user")) {
      functions.add(name, 0, _ -> sessionInfo.user());
    }
    functions.add("pg_get_userbyid", 1, a -> a.longAt(0) == OWNER_OID ? OWNER : sessionInfo.user());
    functions.constant("current_schema", 0, "public");
    functions.add(
        "current_schemas",
        1,
        arguments -> {
          var schemas = new StringJoiner(",", "[", "]");
          if (arguments.longAt(0) != 0) {
            schemas.add("\"pg_catalog\"");
          }
          if (new SearchPath(sessionInfo).hasPublic()) {
            schemas.add("\"public\"");
          }
          return schemas.toString();
        });
  }

  private void settings() {
    functions.add(
        "current_setting",
        1,
        2,
        (arguments, result) -> {
          String name = arguments.textAt(0);
          if (name == null) {
            return;
          }
          String value = setting(name);
          if (value == null && (arguments.count() == 1 || arguments.longAt(1) == 0)) {
            result.setError("unrecognized configuration parameter \"" + name + '"');
          } else {
            result.setText(value);
          }
        });
    functions.add(
        "set_config",
        3,
        3,
        (arguments, result) -> {
          String name = arguments.textAt(0);
          String value = arguments.textAt(1);
          if (name != null) {
            sessionInfo.set(
                name.toLowerCase(Locale.ROOT),
                value == null ? "" : value,
                arguments.longAt(2) != 0);
            result.setText(setting(name));
          }
        });
  }

  private @Nullable String setting(String name) {
    String folded = name.toLowerCase(Locale.ROOT);
    String sessionValue = sessionInfo.setting(folded);
    return sessionValue == null ? Settings.defaultValue(folded) : sessionValue;
  }

  private void server() {
    functions.constant("version", 0, Settings.VERSION);
    functions.add("pg_backend_pid", 0, _ -> sessionInfo.processId());
    for (String name : List.of("pg_postmaster_start_time", "pg_conf_load_time")) {
      functions.add(name, 0, _ -> TIMESTAMP.format(sessionInfo.serverStart()) + "+00");
    }
    functions.add(
        "pg_database_size",
        1,
        _ ->
            functions.number(
                "SELECT page_count * page_size FROM pragma_page_count('main'),"
                    + " pragma_page_size('main')"));
    // changes whenever another connection commits
    functions.add(
        "txid_current", 0, _ -> functions.number("SELECT * FROM pragma_data_version('main')"));
    functions.constant("pg_is_in_recovery", 0, 0);
    functions.constant("pg_my_temp_schema", 0, 0);
    functions.constant("pg_is_other_temp_schema", 1, 0);
    functions.alwaysNull(
        List.of(
            "inet_server_addr",
            "inet_server_port",
            "inet_client_addr",
            "inet_client_port",
            "txid_current_if_assigned",
            "pg_current_xact_id_if_assigned"),
        0,
        0);
  }
}
