package dev.verdigris.discovery.dns;

import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.CNAMERecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.DNSOutput;
import org.xbill.DNS.Name;
import org.xbill.DNS.PTRRecord;
import org.xbill.DNS.Record;
import org.xbill.DNS.Type;

/// The type and encoded data of a resource record, without its owner name and TTL. Immutable.
final class Rdata {
  private static final int STRING_BYTES_MAX = 255;

  private final int type;
  private final byte[] bytes;
  private final @Nullable String node;
  private final @Nullable Name target;
  private final @Nullable Rdata glue;

  private Rdata(
      int type, byte[] bytes, @Nullable String node, @Nullable Name target, @Nullable Rdata glue) {
    this.type = type;
    this.bytes = bytes;
    this.node = node;
    this.target = target;
    this.glue = glue;
  }

  /// Returns the data of `record`. Names in it become lowercase and are not compressed.
  static Rdata of(Record record) {
    return new Rdata(record.getType(), record.rdataToWireCanonical(), null, null, null);
  }

  /// Returns the data of an A or AAAA record.
  static Rdata of(InetAddress address) {
    byte[] bytes = address.getAddress();
    return new Rdata(bytes.length == 4 ? Type.A : Type.AAAA, bytes, null, null, null);
  }

  /// Returns the data of a TXT record, split into strings of at most 255 bytes.
  static Rdata text(String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    var out = new DNSOutput();
    int start = 0;
    do {
      int end = Math.min(start + STRING_BYTES_MAX, bytes.length);
      out.writeCountedString(Arrays.copyOfRange(bytes, start, end));
      start = end;
    } while (start < bytes.length);
    return new Rdata(Type.TXT, out.toByteArray(), null, null, null);
  }

  /// Returns the data of a CNAME record.
  static Rdata alias(Name target) {
    return of(new CNAMERecord(Name.root, DClass.IN, 0, target)).pointingTo(target, null);
  }

  /// Returns the data of a PTR record.
  static Rdata pointer(Name target) {
    return of(new PTRRecord(Name.root, DClass.IN, 0, target));
  }

  /// Returns a copy that is ordered by the round-trip time to `node`.
  Rdata at(@Nullable String node) {
    return new Rdata(type, bytes, node, target, glue);
  }

  /// Returns a copy that knows the name with which its data ends, as in CNAME, NS and SRV records.
  ///
  /// @param glue the address of `target`, for the additional section
  Rdata pointingTo(Name target, @Nullable Rdata glue) {
    return new Rdata(type, bytes, node, target, glue);
  }

  int type() {
    return type;
  }

  /// The caller must not modify the array.
  byte[] bytes() {
    return bytes;
  }

  @Nullable String node() {
    return node;
  }

  @Nullable Name target() {
    return target;
  }

  @Nullable Rdata glue() {
    return glue;
  }
}
