package dev.verdigris.postgres.sql.schema;

import dev.verdigris.postgres.sql.typesystem.SqlType;
import dev.verdigris.sql.ColumnDefinition;
import dev.verdigris.sql.Constraint;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.Name;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Defines how the enums and schemas that PostgreSQL clients create are stored.
///
/// Each is an empty table, so it is created, replicated and merged like any other.
/// An enum has one column for each label, whose default is the label's sort position.
public final class UserTypes {
  private static final String ENUM_TABLE = "vg_enum_";
  private static final String SCHEMA_TABLE = "vg_schema_";
  private static final String LABEL = "=";

  /// The prefix of an enum column's declared type, which gives it TEXT affinity.
  private static final String DECLARATION = "enum_text_";

  /// Column names are case-insensitive, but labels are not.
  private static final Pattern ESCAPED_IN_LABEL = Pattern.compile("[A-Z$]");

  /// Matches what would need quotes, or would look like a number type. Stored declarations depend on it.
  private static final Pattern ESCAPED_IN_TYPE =
      Pattern.compile("(?i)[\\p{ASCII}&&\\W]|i(?=nt)|s(?=erial)");

  private static final Pattern ESCAPE = Pattern.compile("\\$([0-7][0-9a-f])");

  private UserTypes() {}

  /// A value of an enum.
  public record Label(String text, BigDecimal position) {}

  public static boolean isEnumTable(String table) {
    return table.startsWith(ENUM_TABLE);
  }

  public static boolean isSchemaTable(String table) {
    return table.startsWith(SCHEMA_TABLE);
  }

  /// Returns the name of the enum that a table stores: `mood`, or `app.mood` outside `public`.
  public static String enumName(String table) {
    return table.substring(ENUM_TABLE.length());
  }

  /// Returns the name of the schema that a table stands for.
  public static String schemaName(String table) {
    return table.substring(SCHEMA_TABLE.length());
  }

  /// Returns the name of the table that stores an enum.
  public static String enumTable(String name) {
    return ENUM_TABLE + name;
  }

  public static String schemaTable(String name) {
    return SCHEMA_TABLE + name;
  }

  /// Returns the name of a table or enum without its schema.
  public static String unqualified(String name) {
    return name.substring(name.indexOf('.') + 1);
  }

  /// Returns the labels of an enum in sort order. Labels that were added at the same position on
  /// different nodes are ordered by their text.
  public static List<Label> labels(CreateTable enumTable) {
    var labels = new ArrayList<Label>();
    for (ColumnDefinition column : enumTable.columns()) {
      for (Constraint constraint : column.constraints()) {
        if (column.name().text().startsWith(LABEL)
            && constraint instanceof Constraint.Default position) {
          labels.add(
              new Label(
                  unescape(column.name().text().substring(LABEL.length())),
                  new BigDecimal(position.value().sql())));
        }
      }
    }
    labels.sort(Comparator.comparing(Label::position).thenComparing(Label::text));
    return labels;
  }

  /// Returns the definition of the column that stores a label.
  public static String column(Label label) {
    return Name.inQuotes(LABEL + escape(label.text(), ESCAPED_IN_LABEL)).sql()
        + " REAL DEFAULT "
        + label.position().toPlainString();
  }

  /// Returns the declared type of a column of this enum.
  public static String declaration(String enumName) {
    return DECLARATION + escape(enumName, ESCAPED_IN_TYPE);
  }

  /// Returns the enum that a declared type refers to, also if it is an array; otherwise null.
  public static @Nullable String ofDeclaration(String declaration) {
    return declaration.startsWith(DECLARATION)
        ? unescape(declaration.substring(DECLARATION.length()).replace("[]", ""))
        : null;
  }

  /// Returns the enum of this name, or null if there is none.
  static @Nullable SqlType find(String name, Schema schema) {
    CreateTable table = schema.definition(enumTable(name));
    return table == null
        ? null
        : SqlType.enumeration(
            enumName(table.name().text()), labels(table).stream().map(Label::text).toList());
  }

  private static String escape(String text, Pattern escaped) {
    return escaped
        .matcher(text)
        .replaceAll(found -> "\\$%02x".formatted((int) found.group().charAt(0)));
  }

  private static String unescape(String text) {
    return ESCAPE
        .matcher(text)
        .replaceAll(found ->
            Matcher.quoteReplacement(Character.toString(Integer.parseInt(found.group(1), 16))));
  }
}
