package dev.verdigris.discovery.dns;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.verdigris.discovery.environment.ResultListener.InvalidResultException;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Type;

/// Converts the rows of a zone's query to records.
final class SqlZoneRecords {
  /// The size limit of a TXT value.
  static final int TEXT_BYTES_MAX = 4_096;

  private static final List<String> COLUMNS = List.of("name", "value", "type", "node");

  /// A record with its owner name.
  record Entry(Name name, Rdata data) {}

  /// Thrown for a row that defines no record. The message says why.
  static final class InvalidException extends Exception {
    private static final long serialVersionUID = 1;

    InvalidException(String message) {
      super(message, null, false, false);
    }
  }

  private final Name origin;
  private final int nameColumn;
  private final int valueColumn;
  private final int typeColumn;
  private final int nodeColumn;

  /// @param columns the column names of the query
  /// @throws InvalidResultException if they are wrong
  SqlZoneRecords(Name origin, List<String> columns) {
    List<String> names = checkColumns(columns);
    this.origin = origin;
    this.nameColumn = names.indexOf("name");
    this.valueColumn = names.indexOf("value");
    this.typeColumn = names.indexOf("type");
    this.nodeColumn = names.indexOf("node");
  }

  /// Returns the column names in lowercase.
  ///
  /// @throws InvalidResultException if they are wrong
  static List<String> checkColumns(List<String> columns) {
    List<String> names = columns.stream().map(name -> name.toLowerCase(Locale.ROOT)).toList();
    if (!names.contains("name") || !names.contains("value") || !COLUMNS.containsAll(names)) {
      throw new InvalidResultException(
          "the query returns the columns "
              + columns
              + ", but it must return name and value, and may return type and node; rename them"
              + " with AS");
    }
    return names;
  }

  /// @param row the values as text, in column order
  Entry convert(List<@Nullable String> row) throws InvalidException {
    String name = row.get(nameColumn);
    String value = row.get(valueColumn);
    if (name == null || value == null) {
      throw new InvalidException("name and value must be text, not NULL or a BLOB");
    }
    Name owner = name.isEmpty() || name.equals("@") ? origin : Names.tryChild(name, origin);
    if (owner == null) {
      throw new InvalidException(
          "name must be relative to the zone, with labels of 1 to 63 bytes and at most 253 in all");
    }
    Rdata data = data(typeColumn < 0 ? null : row.get(typeColumn), value);
    if (data.type() == Type.CNAME && owner.equals(origin)) {
      throw new InvalidException("the name of the zone itself cannot have a CNAME record");
    }
    return new Entry(owner, data.at(nodeColumn < 0 ? null : row.get(nodeColumn)));
  }

  private static Rdata data(@Nullable String type, String value) throws InvalidException {
    if (type == null) {
      return address(value);
    }
    return switch (type.toUpperCase(Locale.ROOT)) {
      case "A" -> address(value, Type.A);
      case "AAAA" -> address(value, Type.AAAA);
      case "TXT" -> text(value);
      case "CNAME" -> Rdata.alias(host(value));
      case "PTR" -> Rdata.pointer(host(value));
      case "SRV" -> parse(Type.SRV, value, "PRIORITY WEIGHT PORT HOST");
      case "MX" -> parse(Type.MX, value, "PREFERENCE HOST");
      default -> throw new InvalidException("type must be A, AAAA, CNAME, MX, PTR, SRV or TXT");
    };
  }

  private static Rdata address(String value) throws InvalidException {
    try {
      return Rdata.of(InetAddress.ofLiteral(value));
    } catch (IllegalArgumentException _) {
      throw new InvalidException(
          "value must be an IP address, unless type specifies another record");
    }
  }

  private static Rdata address(String value, int type) throws InvalidException {
    Rdata address = address(value);
    if (address.type() != type) {
      throw new InvalidException("value must be an IPv4 address for A, and IPv6 for AAAA");
    }
    return address;
  }

  private static Rdata text(String value) throws InvalidException {
    if (value.getBytes(UTF_8).length > TEXT_BYTES_MAX) {
      throw new InvalidException("a TXT value must have at most " + TEXT_BYTES_MAX + " bytes");
    }
    return Rdata.text(value);
  }

  private static Name host(String value) throws InvalidException {
    Name host = Names.tryAbsolute(value);
    if (host == null) {
      throw new InvalidException("value must be a host name");
    }
    return host;
  }

  private static Rdata parse(int type, String value, String format) throws InvalidException {
    try {
      return Rdata.of(Record.fromString(Name.root, type, DClass.IN, 0, value, Name.root));
    } catch (IOException | IllegalArgumentException _) {
      throw new InvalidException("value must be \"" + format + "\" for " + Type.string(type));
    }
  }
}
