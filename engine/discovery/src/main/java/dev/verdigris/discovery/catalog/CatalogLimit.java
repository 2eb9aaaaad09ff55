package dev.verdigris.discovery.catalog;

import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Service;
import dev.verdigris.memory.MemoryAccount;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Estimates the memory of a catalog, and records the services that were omitted because they did not
/// fit. Only the editing thread changes it.
///
/// A service is recorded as one bit of a hash of its name, so that the record is bounded too. A
/// collision omits a second service.
final class CatalogLimit {
  private static final int BITS = 1 << 20;

  /// The sizes of objects and index entries, without the characters of strings.
  private static final int SERVICE_BYTES = 340;

  private static final int CHECK_BYTES = 200;
  private static final int STRING_BYTES = 40;

  /// This much of a peer probe is not counted, because the instances of a service share one copy.
  private static final int SHARED_PROBE_CHARS = 96;

  final MemoryAccount memory;

  /// The services that may lack an instance. The set is replaced, and never modified.
  volatile BitSet incomplete = new BitSet();

  /// The services that were omitted since the last full load began, and so accept no instance.
  final BitSet omitted = new BitSet();

  CatalogLimit(MemoryAccount memory) {
    this.memory = memory;
  }

  static int bit(String service) {
    return service.toLowerCase(Locale.ROOT).hashCode() & (BITS - 1);
  }

  /// Returns whether the catalog is within its limit. The last tenth is reserved for changes to the
  /// services that are being served.
  boolean hasRoom(boolean isForNewService) {
    long available = memory.availableBytes();
    return isForNewService ? available > memory.bytes() / 9 : available >= 0;
  }

  /// Shows the omissions to readers, and returns whether that has changed anything.
  ///
  /// @param isAfterFullLoad whether the services that have not been omitted again are complete
  boolean publish(boolean isAfterFullLoad) {
    BitSet before = incomplete;
    if (omitted.isEmpty() && before.isEmpty()) {
      return false;
    }
    var after = (BitSet) omitted.clone();
    after.or(isAfterFullLoad ? omitted : before);
    incomplete = after;
    return !after.equals(before);
  }

  /// Tags and metadata count for each instance, even if instances share them.
  static long bytesOf(@Nullable Service service) {
    if (service == null) {
      return 0;
    }
    long sum = (long) SERVICE_BYTES + service.id().length() + service.address().length();
    for (var strings : List.of(service.tags(), service.meta().values())) {
      for (String each : strings) {
        sum += STRING_BYTES + each.length();
      }
    }
    return service.extras().equals(Service.Extras.NONE)
        ? sum
        : sum + 2L * service.extras().toString().length();
  }

  static long bytesOf(@Nullable Check check) {
    return check == null
        ? 0
        : CHECK_BYTES
            + check.id().length()
            + check.output().length()
            + check.notes().length()
            + check.definition().length()
            + Math.max(0, check.peerProbe().length() - SHARED_PROBE_CHARS);
  }
}
