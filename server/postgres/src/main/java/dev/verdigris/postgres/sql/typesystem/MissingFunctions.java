package dev.verdigris.postgres.sql.typesystem;

import dev.verdigris.postgres.sql.typesystem.SqlType.Kind;
import dev.verdigris.sql.Name;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/// The functions of PostgreSQL and its common extensions that have no implementation here. Calling one
/// fails with `0A000`, whereas a misspelled name fails with `42883`.
public final class MissingFunctions {
  private static final Set<String> NAMES =
      Set.of(
          """
          abbrev acosd area array_dims array_fill array_lower array_ndims
          array_positions array_replace array_to_json array_to_tsvector array_upper
          asind atan2d atand bit_and bit_count bit_length bit_or bit_xor bound_box box
          broadcast cash_words cbrt center circle convert corr cosd cot cotd covar_pop
          covar_samp crypt current_query date_bin daterange diameter digest enum_first
          enum_last enum_range factorial family gcd gen_random_bytes gen_salt
          generate_subscripts get_bit get_byte getdatabaseencoding grouping height hmac
          host hostmask inet_merge inet_same_family int4range int8range is_normalized
          isempty json_populate_record json_populate_recordset json_strip_nulls
          json_to_tsvector jsonb_insert jsonb_populate_record jsonb_populate_recordset
          jsonb_set_lax jsonb_to_tsvector lcm line lower_inc lower_inf lseg
          make_interval make_time make_timestamp make_timestamptz masklen min_scale mode
          netmask network normalize npoints num_nonnulls num_nulls numnode numrange
          percentile_cont percentile_disc phraseto_tsquery plainto_tsquery point polygon
          radius range_agg range_merge regexp_instr regexp_split_to_table set_bit
          set_byte set_masklen setseed setweight sha224 sha384 sha512 similarity sind
          string_to_table strip tand timeofday to_ascii to_tsquery to_tsvector
          trim_array tsrange tstzrange unaccent upper_inc upper_inf websearch_to_tsquery
          width width_bucket xpath xpath_exists
          """
              .strip()
              .split("\\s+"));

  /// The functions that have only some of PostgreSQL's overloads here.
  private static final Set<String> PARTIAL =
      Set.of(
          "array_position",
          "array_to_json",
          "bit_length",
          "btrim",
          "gcd",
          "generate_subscripts",
          "make_interval",
          "overlay",
          "regexp_count",
          "regexp_replace",
          "regexp_substr",
          "string_to_table");

  private static final Pattern FAMILIES =
      Pattern.compile(
          "(?:pg|lo|ts|regr|txid|brin|gin|jsonb_path|uuid_generate|pgp)_\\w+|xml\\w*|\\w+_to_xml\\w*|\\w*multirange|(?:int|float)[248]|bool|text|localtime(?:stamp)?|jsonb_(?:contain|exists)\\w+");

  private MissingFunctions() {}

  /// Returns whether PostgreSQL has a function that SQLite has reported as unknown.
  public static boolean contains(String name) {
    String folded = Name.folded(name);
    return NAMES.contains(folded) || FAMILIES.matcher(folded).matches();
  }

  /// Returns whether a call that matches no overload may have one in PostgreSQL.
  public static boolean mayLackOverload(String name, List<SqlType> arguments) {
    return PARTIAL.contains(name)
        || arguments.stream()
            .anyMatch(type ->
                type.is(Kind.BYTEA)
                    || type.is(Kind.INET)
                    || type.is(Kind.CIDR)
                    || type.is(Kind.TIMETZ))
        || name.equals("substring") && arguments.size() == 3 && !arguments.get(1).isNumber();
  }

  /// Returns whether PostgreSQL gives a call of one of SQLite's functions another meaning.
  ///
  /// @param hasArrays whether the arguments are arrays, or constants that look like them
  public static boolean differsInSqlite(String name, int arguments, boolean hasArrays) {
    return name.equals("like") && arguments == 2 || name.matches("jsonb?_object") && hasArrays;
  }

  /// @param function its name, optionally with the types of the arguments
  public static String message(String function) {
    return "function "
        + function
        + " is not supported; compute the value with other functions or in the application";
  }
}
