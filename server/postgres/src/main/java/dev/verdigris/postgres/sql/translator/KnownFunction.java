package dev.verdigris.postgres.sql.translator;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The signature of a function that clients call.
///
/// @param sql its name in SQLite; null if the name is the same
/// @param result the result type, or one of the symbols of [#TABLE]
/// @param arguments the argument types or symbols; the last one applies to all further arguments
/// @param usesCatalogs whether it returns information about the database or the session
record KnownFunction(
    @Nullable String sql, String result, List<String> arguments, boolean usesCatalogs) {
  /// Each line has the PostgreSQL name, the SQLite name (`.` if it is the same), the result type
  /// and the argument types. `=` is the common type of the arguments, `1` and `2` are the type of
  /// that argument, and `-` is unknown.
  private static final String TABLE =
      """
      lower                   .                   text       text
      upper                   .                   text       text
      length                  .                   int4       text
      char_length             length              int4       text
      character_length        length              int4       text
      octet_length            .                   int4       text
      trim                    .                   text       text
      btrim                   trim                text       text
      ltrim                   .                   text       text
      rtrim                   .                   text       text
      substr                  .                   text       text,int4
      replace                 .                   text       text
      concat                  .                   text       text
      concat_ws               .                   text       text
      repeat                  pg_repeat           text       text,int4
      reverse                 pg_reverse          text       text
      left                    pg_left             text       text,int4
      right                   pg_right            text       text,int4
      lpad                    pg_lpad             text       text,int4,text
      rpad                    pg_rpad             text       text,int4,text
      initcap                 pg_initcap          text       text
      split_part              pg_split_part       text       text,text,int4
      strpos                  instr               int4       text
      instr                   .                   int4       text
      starts_with             pg_starts_with      bool       text
      translate               pg_translate        text       text
      overlay                 pg_overlay          text       text,text,int4
      ascii                   unicode             int4       text
      unicode                 .                   int4       text
      chr                     char                text       int4
      char                    .                   text       int4
      md5                     pg_md5              text       text
      sha256                  pg_sha256           bytea      bytea
      to_hex                  pg_to_hex           text       int8
      quote_ident             pg_quote_ident      text       text
      parse_ident             pg_parse_ident      text[]     text
      quote_literal           pg_quote_literal    text       text
      quote_nullable          pg_quote_nullable   text       text
      encode                  pg_encode           text       bytea,text
      decode                  pg_decode           bytea      text
      gen_random_uuid         pg_random_uuid      uuid       -
      uuid_generate_v4        pg_random_uuid      uuid       -
      regexp_replace          pg_regexp_replace   text       text
      regexp_match            pg_regexp_match     text[]     text
      regexp_split_to_array   pg_regexp_split     text[]     text
      regexp_like             pg_matches          bool       text
      regexp_count            pg_regexp_count     int4       text
      regexp_substr           pg_regexp_substr    text       text
      string_to_array         pg_string_to_array  text[]     text
      array_to_string         pg_array_to_string  text       -,text
      cardinality             json_array_length   int4       -
      array_prepend           pg_array_prepend    2          -
      array_cat               pg_array_cat        1          -
      array_remove            pg_array_remove     1          -
      array_position          pg_array_position   int4       -
      now                     pg_now              timestamptz -
      transaction_timestamp   pg_now              timestamptz -
      statement_timestamp     pg_now              timestamptz -
      clock_timestamp         pg_clock            timestamptz -
      pg_sleep                .                   text       float8
      date_trunc              pg_date_trunc       2          text,-
      date_part               pg_extract          float8     text,-
      extract                 pg_extract          numeric    text,-
      age                     pg_age              interval   -
      make_date               pg_make_date        date       int4
      to_char                 pg_to_char          text       -,text
      to_date                 pg_to_date          date       text
      to_timestamp            pg_to_timestamp     timestamptz -,text
      to_number               pg_to_number        numeric    text
      abs                     .                   1          -
      round                   .                   float8     -,int4
      trunc                   .                   float8     -
      ceil                    .                   float8     -
      ceiling                 .                   float8     -
      floor                   .                   float8     -
      power                   .                   float8     -
      pow                     .                   float8     -
      sqrt                    .                   float8     -
      exp                     .                   float8     -
      ln                      .                   float8     -
      log                     .                   float8     -
      mod                     .                   =          =
      sign                    .                   int4       -
      random                  .                   int8       -
      greatest                pg_greatest         =          =
      least                   pg_least            =          =
      coalesce                .                   =          =
      ifnull                  .                   =          =
      nullif                  .                   =          =
      max                     .                   =          =
      min                     .                   =          =
      count                   .                   int8       -
      avg                     .                   float8     -
      total                   .                   float8     -
      group_concat            .                   text       text
      string_agg              .                   text       text
      bool_and                min                 bool       bool
      every                   min                 bool       bool
      bool_or                 max                 bool       bool
      json_agg                json_group_array    json       -
      jsonb_agg               json_group_array    jsonb      -
      json_object_agg         json_group_object   json       text,-
      jsonb_object_agg        json_group_object   jsonb      text,-
      json_build_object       json_object         json       -
      jsonb_build_object      json_object         jsonb      -
      json_build_array        json_array          json       -
      jsonb_build_array       json_array          jsonb      -
      to_json                 json_quote          json       -
      to_jsonb                json_quote          jsonb      -
      json_typeof             pg_json_typeof      text       json
      jsonb_typeof            pg_json_typeof      text       json
      json_array_length       .                   int4       json
      jsonb_array_length      json_array_length   int4       json
      jsonb_pretty            json_pretty         text       json
      json                    .                   json       json
      json_array              .                   json       -
      json_object             .                   json       -
      json_group_array        .                   json       -
      json_group_object       .                   json       -
      row_number              .                   int8       -
      rank                    .                   int8       -
      dense_rank              .                   int8       -
      ntile                   .                   int4       int4
      percent_rank            .                   float8     -
      cume_dist               .                   float8     -
      lag                     .                   1          -,int4
      lead                    .                   1          -,int4
      first_value             .                   1          -
      last_value              .                   1          -
      nth_value               .                   1          -,int4
      typeof                  .                   text       -
      hex                     .                   text       bytea
      unhex                   .                   bytea      text
      quote                   .                   text       -
      printf                  .                   text       text,-
      format                  .                   text       text,-
      date                    .                   text       -
      time                    .                   text       -
      datetime                .                   text       -
      strftime                .                   text       text,-
      julianday               .                   float8     -
      unixepoch               .                   int8       -
      randomblob              .                   bytea      int4
      zeroblob                .                   bytea      int4
      changes                 .                   int8       -
      total_changes           .                   int8       -
      last_insert_rowid       .                   int8       -
      sqlite_version          .                   text       -
      """;

  /// Database and session information functions, which keep their names, with their result types.
  private static final String CATALOG_FUNCTIONS =
      """
      version text            current_setting text      set_config text
      current_schema text     current_schemas text[]    current_database text
      current_catalog text    current_user text         current_role text
      session_user text       user text                 format_type text
      obj_description text    col_description text      shobj_description text
      to_regclass oid         to_regtype oid            to_regproc oid
      to_regnamespace oid     to_regrole oid            pg_typeof text
      txid_current int8       inet_server_addr text     inet_client_addr text
      inet_server_port int4   inet_client_port int4
      pg_backend_pid int4     pg_is_in_recovery bool    pg_size_pretty text
      pg_relation_size int8   pg_total_relation_size int8 pg_table_size int8
      pg_indexes_size int8    pg_database_size int8     pg_advisory_unlock_all text
      lastval int8            currval int8              setval int8
      pg_advisory_unlock bool pg_sequence_last_value int8   acldefault aclitem[]
      pg_advisory_lock text   pg_try_advisory_lock bool
      pg_advisory_xact_lock text pg_try_advisory_xact_lock bool
      """;

  private static final Map<String, KnownFunction> BY_NAME = read();

  private static Map<String, KnownFunction> read() {
    var functions = new HashMap<String, KnownFunction>();
    TABLE
        .lines()
        .forEach(line -> {
          String[] parts = line.split(" +");
          functions.put(
              parts[0],
              new KnownFunction(
                  parts[1].equals(".") ? null : parts[1],
                  parts[2],
                  List.of(parts[3].split(",")),
                  false));
        });
    String[] words = CATALOG_FUNCTIONS.strip().split("\\s+");
    for (int i = 0; i < words.length; i += 2) {
      functions.put(words[i], new KnownFunction(null, words[i + 1], List.of("-"), true));
    }
    return functions;
  }

  /// @param name the lowercase function name
  /// @return null for any other function, which is assumed to be built into SQLite or registered by
  ///     the caller
  static @Nullable KnownFunction of(String name) {
    KnownFunction known = BY_NAME.get(name);
    if (known != null) {
      return known;
    }
    boolean privilege = name.startsWith("has_") && name.endsWith("_privilege");
    if (privilege || name.startsWith("pg_") && name.endsWith("_is_visible")) {
      return new KnownFunction(null, "bool", List.of("-"), true);
    }
    return name.startsWith("pg_") ? new KnownFunction(null, "text", List.of("-"), true) : null;
  }

  /// Returns the type of the argument at the 0-based `index`.
  String argument(int index) {
    return arguments.get(Math.min(index, arguments.size() - 1));
  }
}
