package dev.verdigris.postgres.sql;

import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Recognizes the syntax errors that valid PostgreSQL causes, so that clients get `0A000` and advice.
final class MissingSyntax {
  /// The number of characters that are inspected on each side of an error.
  private static final int CONTEXT_CHARS = 200;

  /// Each line has a regular expression in which a space stands for any whitespace, the name of the
  /// construct, and an alternative.
  private static final String CONSTRUCTS =
      """
      WITHIN GROUP \\( ¦ WITHIN GROUP ¦ use ORDER BY with LIMIT and OFFSET, or a window function
      GROUPING SETS \\(|GROUP BY (DISTINCT|ALL|\\( \\))|(ROLLUP|CUBE) \\(.*\\) ¦ this form of GROUP BY ¦ combine one query per grouping with UNION ALL
      (EXCEPT|INTERSECT) ALL ¦ EXCEPT ALL or INTERSECT ALL ¦ number the duplicates with row_number() and omit ALL
      (UNION|EXCEPT|INTERSECT) DISTINCT ¦ DISTINCT after a set operator ¦ omit it, because it is the default
      BETWEEN A?SYMMETRIC .{0,40} ¦ BETWEEN SYMMETRIC ¦ use BETWEEN least(a, b) AND greatest(a, b)
      AS (NOT )?(MATERIALIZED )?\\( (INSERT|UPDATE|DELETE) ¦ a write in WITH ¦ run it as a separate statement of the same transaction
      \\) (SEARCH|CYCLE)\\b ¦ SEARCH or CYCLE in WITH ¦ keep the path in a column
      ^ MERGE\\b|\\) MERGE INTO ¦ MERGE ¦ use INSERT with ON CONFLICT
      ^ ALTER VIEW ¦ ALTER VIEW ¦ drop the view and create it again
      \\bVALUES \\(.*\\) (ORDER|LIMIT|OFFSET|FETCH)\\b ¦ sorting or limiting VALUES ¦ select from it as a subquery
      ^ (REFRESH|CLUSTER|REASSIGN|IMPORT|LOAD|SECURITY LABEL)\\b ¦ this statement ¦ remove it
      ^ (REINDEX|ANALY[SZ]E) .{0,40} ¦ this form of the statement ¦ specify at most the name of a table
      \\w (=>|:=) ¦ a named argument ¦ pass the arguments by position
      \\bVARIADIC .{0,40} ¦ VARIADIC ¦ list the arguments
      \\[[^\\]]*:[^\\]]*\\] ¦ an array slice ¦ select the elements from unnest(array) WITH ORDINALITY
      \\b(SET|,) \\w+ \\[ ¦ assigning to a subscript ¦ assign the whole value, for example with jsonb_set
      \\bTABLESAMPLE .{0,40} ¦ TABLESAMPLE ¦ use WHERE random() < fraction
      WITH TIES ¦ FETCH WITH TIES ¦ filter on rank()
      \\bOVERLAPS .{0,40} ¦ OVERLAPS ¦ compare the starts and ends
      ROWS FROM ¦ ROWS FROM ¦ join the functions on WITH ORDINALITY
      USING [<>] ¦ ORDER BY with USING ¦ use ASC or DESC
      USING \\([^()]*\\) AS\\b ¦ an alias for USING ¦ use the aliases of the tables
      CURRENT OF ¦ WHERE CURRENT OF ¦ use the row's primary key
      \\bSELECT\\b.*\\bINTO\\b ¦ SELECT INTO ¦ use CREATE TABLE AS
      \\. \\* ¦ * as part of a value ¦ use the table's name, or list the columns
      \\bU&"|\\bUESCAPE .{0,40} ¦ this Unicode escape ¦ write the characters directly
      '\\s*\\n\\s*' ¦ a string that continues on another line ¦ join the parts with ||
      IS (NOT )?(DOCUMENT|NORMALIZED|NFK?[CD]) .*|COLLATION FOR|\\bXML\\w+ \\(.* ¦ this expression ¦ compute the value in the application
      CURRENT_TIME(STAMP)? \\( ¦ a precision for the current time ¦ cast it, as in now()::timestamptz(0)
      \\bSIMILAR\\b.*\\bESCAPE\\b ¦ substring with SIMILAR ¦ use a regular expression
      PARTITION (BY|OF)\\b|(ATTACH|DETACH) PARTITION|\\bINHERITS?\\b ¦ partitioning or inheritance ¦ use one table
      [(,] LIKE\\b.* ¦ LIKE in CREATE TABLE ¦ list the columns
      \\bEXCLUDE (USING|\\().* ¦ an exclusion constraint ¦ use UNIQUE, or check the rule in the application
      ROW LEVEL SECURITY|(ENABLE|DISABLE|FORCE) (ROW|TRIGGER|RULE|ALWAYS|REPLICA)\\b ¦ this form of ALTER TABLE ¦ remove it
      EXECUTE (FUNCTION|PROCEDURE)|FOR EACH STATEMENT ¦ a trigger function ¦ write the trigger in SQLite's syntax
      (UNIQUE|PRIMARY KEY) (\\([^()]*\\) )?DEFERRABLE ¦ a deferrable key ¦ remove DEFERRABLE, and order the writes so that no value occurs twice
      NULLS (NOT )?DISTINCT ¦ NULLS DISTINCT or NULLS NOT DISTINCT ¦ omit it; to allow one NULL, create a unique index on coalesce(column, constant)
      ON COMMIT (DROP|DELETE|PRESERVE) ¦ ON COMMIT ¦ drop or empty the table with a separate statement
      WITH (NO )?DATA|WITH (LOCAL |CASCADED )?CHECK OPTION|VIEW \\S+ WITH \\( ¦ this option ¦ remove it
      (?<![\\w'])(#|@[@?]?|\\|\\|?/|<->|<=>|<<=|>>=|&[<>]|-\\|-|!!|~[<>]=?~|\\^@)\\s ¦ this operator ¦ use a function such as abs, sqrt or starts_with, or compute the value in the application
      """;

  private record Construct(Pattern pattern, String name, String advice) {}

  private static final List<Construct> ALL =
      CONSTRUCTS
          .lines()
          .map(line -> line.split(" ¦ ", -1))
          .map(fields ->
              new Construct(
                  Pattern.compile(
                      fields[0].replace(" ", "\\s*"), Pattern.CASE_INSENSITIVE | Pattern.DOTALL),
                  fields[1],
                  fields[2]))
          .toList();

  private MissingSyntax() {}

  /// Returns the message for a construct that contains a syntax error, or null if there is none.
  ///
  /// @param start the offset of the statement in `text`
  /// @param error the offset of the unexpected token
  static @Nullable String message(String text, int start, int error) {
    int from = Math.max(start, error - CONTEXT_CHARS);
    String context = text.substring(from, Math.min(text.length(), error + CONTEXT_CHARS));
    for (Construct construct : ALL) {
      if (construct
          .pattern
          .matcher(context)
          .results()
          .anyMatch(match -> match.start() <= error - from && error - from < match.end())) {
        return construct.name + " is not supported; " + construct.advice;
      }
    }
    return null;
  }
}
