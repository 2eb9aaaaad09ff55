package dev.verdigris.http.message;

import dev.verdigris.memory.MemoryAccount;
import dev.verdigris.memory.MemoryPlan;
import dev.verdigris.memory.MemoryUse;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// The heap budget for all active requests and unsent responses. The node has a single budget,
/// because running out of heap terminates the process.
///
/// A quarter is reserved for requests with small bodies, so that they never wait for large ones. A
/// request that needs more than is available waits for a limited time and is then rejected. To
/// avoid deadlock, it waits only while it holds no memory that others may be waiting for.
///
/// Thread-safe. A [Reservation] is confined to the thread of its request.
public final class RequestMemory {
  /// The overhead of a parsed value or statement: a record, its reference in a list, and an array
  /// header.
  static final int BYTES_PER_VALUE = 48;

  /// The peak memory per byte of a string being read. The parser holds it as character segments, in
  /// a builder and as a `String`, and the server holds it as UTF-8.
  static final int BYTES_PER_BYTE_READ = 8;

  /// The largest body that counts as small.
  public static final int SMALL_BODY_BYTES_MAX = 16 * 1024;

  /// The worst-case memory per byte of a small body, in which every second byte is a value.
  private static final int BYTES_PER_SMALL_BYTE = BYTES_PER_BYTE_READ + BYTES_PER_VALUE / 2;

  /// The largest response that is not charged to the budget.
  private static final int SMALL_RESPONSE_BYTES_MAX = 16 * 1024;

  /// The memory per byte of a larger response, which is built in a growing array and then copied
  /// into the final body.
  private static final int BYTES_PER_RESPONSE_BYTE = 4;

  /// The number of bytes that one semaphore permit represents.
  private static final int UNIT_BYTES = 1024;

  private final long requestBytesMax;
  private final Duration waitMax;
  private final int smallUnits;
  private final int largeUnits;
  private final Semaphore small;
  private final Semaphore large;
  private final MemoryAccount account = MemoryPlan.PROCESS.open(MemoryUse.REQUESTS);

  /// @param memoryBytes the budget for all requests together
  /// @param requestBytesMax the size limit of one request
  /// @param waitMax how long a request may wait for memory
  public RequestMemory(long memoryBytes, long requestBytesMax, Duration waitMax) {
    this.requestBytesMax = requestBytesMax;
    this.waitMax = waitMax;
    this.smallUnits = units(memoryBytes / 4);
    this.largeUnits = units(memoryBytes) - smallUnits;
    this.small = new Semaphore(smallUnits, true);
    this.large = new Semaphore(largeUnits, true);
  }

  /// @param bodyBytes the length of the body; negative if it is unknown
  public Reservation newReservation(long bodyBytes) {
    return new Reservation(bodyBytes);
  }

  /// Returns the reserved bytes, with each reservation rounded up to whole units.
  long reservedBytes() {
    long free = (long) small.availablePermits() + large.availablePermits();
    return (smallUnits + (long) largeUnits - free) * UNIT_BYTES;
  }

  private static int units(long bytes) {
    return (int) Math.min((bytes + UNIT_BYTES - 1) / UNIT_BYTES, Integer.MAX_VALUE / 2);
  }

  private boolean tryAcquireLarge(int units) {
    return large.tryAcquire(units) && tryCharge(units);
  }

  /// Charges acquired units to the memory plan, or releases them if other work fills the heap.
  private boolean tryCharge(int units) {
    boolean fits = account.tryAdd((long) units * UNIT_BYTES);
    if (!fits) {
      large.release(units);
    }
    return fits;
  }

  private void releaseLarge(int units) {
    if (units > 0) {
      account.add((long) -units * UNIT_BYTES);
      large.release(units);
    }
  }

  private static HttpStatusException busy() {
    return HttpStatusException.text(
        503, "the memory budget for requests is exhausted; retry later");
  }

  /// The memory that one request has reserved. Closing it releases all of that memory.
  public final class Reservation implements AutoCloseable {
    private final long bodyBytes;
    private boolean admitted;
    private int smallHeld;
    private int largeHeld;
    private long counted;
    private long retainedBytes;
    private long transientBytes;
    private int responseHeld;

    private Reservation(long bodyBytes) {
      this.bodyBytes = bodyBytes;
    }

    /// Reserves memory for a small body without blocking.
    ///
    /// @return false if the memory is not available or the body is too large
    public boolean tryAdmit() {
      int units = units((long) SMALL_BODY_BYTES_MAX * BYTES_PER_SMALL_BYTE);
      if (bodyBytes >= 0) {
        units = units(bodyBytes * BYTES_PER_SMALL_BYTE);
      }
      if (bodyBytes > SMALL_BODY_BYTES_MAX || !small.tryAcquire(units)) {
        return false;
      }
      smallHeld = units;
      admitted = true;
      return true;
    }

    /// Reserves memory for the body before it is read, unless that has been done already. May
    /// block.
    ///
    /// @throws HttpStatusException with 413 if the body is too large, or with 503 if no memory
    ///     becomes available in time
    public void admit() {
      if (admitted || tryAdmit()) {
        return;
      }
      if (bodyBytes > requestBytesMax) {
        throw tooLarge(requestBytesMax, "");
      }
      admitted = true;
      if (bodyBytes <= SMALL_BODY_BYTES_MAX) {
        int units = units(SMALL_BODY_BYTES_MAX * (long) BYTES_PER_SMALL_BYTE);
        await(small, Math.min(units, smallUnits));
        smallHeld = Math.min(units, smallUnits);
      } else {
        int units = Math.min(units(bodyBytes * BYTES_PER_BYTE_READ), largeUnits);
        awaitLarge(units);
        largeHeld = units;
      }
    }

    /// Charges body bytes that are passed to the parser.
    void chargeRead(int bytes) {
      count(bytes);
      transientBytes += bytes;
      ensureReserved(retainedBytes + transientBytes * BYTES_PER_BYTE_READ);
    }

    /// Charges the overhead of one value.
    public void chargeValue() {
      count(BYTES_PER_VALUE);
      chargeRetained(BYTES_PER_VALUE);
    }

    /// Charges the memory that is retained from the bytes read so far.
    ///
    /// @param bytes the change in retained memory, which may be negative
    public void chargeRetained(long bytes) {
      retainedBytes += bytes;
      transientBytes = 0;
      ensureReserved(retainedBytes);
    }

    private void count(long bytes) {
      counted += bytes;
      if (counted > requestBytesMax) {
        throw tooLarge(requestBytesMax, "");
      }
    }

    /// Grows the reservation to at least `bytes`.
    private void ensureReserved(long bytes) {
      int missing = units(bytes) - smallHeld - largeHeld;
      if (missing <= 0) {
        return;
      }
      if (largeHeld + missing > largeUnits) {
        throw tooLarge((long) largeUnits * UNIT_BYTES, ", or raise " + MemoryPlan.SETTING);
      }
      if (largeHeld == 0) {
        awaitLarge(missing);
      } else if (!tryAcquireLarge(missing)) {
        throw busy();
      }
      largeHeld += missing;
    }

    /// Reserves additional memory for the response without blocking.
    ///
    /// @param bytes the total size of the response
    /// @return false if the memory is not available
    public boolean tryReserveResponse(long bytes) {
      int missing = units(bytes * BYTES_PER_RESPONSE_BYTE) - responseHeld;
      if (bytes <= SMALL_RESPONSE_BYTES_MAX || missing <= 0) {
        return true;
      }
      if (!tryAcquireLarge(missing)) {
        return false;
      }
      responseHeld += missing;
      return true;
    }

    /// Returns whether memory is reserved for the response. A slow client may delay its release.
    public boolean hasLargeResponse() {
      return responseHeld > 0;
    }

    /// Releases the memory that was needed only for parsing.
    public void releaseParserMemory() {
      transientBytes = 0;
      int surplus = Math.min(largeHeld, smallHeld + largeHeld - units(retainedBytes));
      if (surplus > 0) {
        releaseLarge(surplus);
        largeHeld -= surplus;
      }
    }

    private HttpStatusException tooLarge(long bytes, String advice) {
      return HttpStatusException.text(
          413,
          "the request needs more than "
              + bytes
              + " bytes of memory: send less data at once"
              + advice);
    }

    private void awaitLarge(int units) {
      await(large, units);
      if (!tryCharge(units)) {
        throw busy();
      }
    }

    private void await(Semaphore pool, int units) {
      try {
        if (!pool.tryAcquire(units)
            && !pool.tryAcquire(units, waitMax.toNanos(), TimeUnit.NANOSECONDS)) {
          throw busy();
        }
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
        throw busy();
      }
    }

    @Override
    public void close() {
      small.release(smallHeld);
      releaseLarge(largeHeld + responseHeld);
      smallHeld = 0;
      largeHeld = 0;
      responseHeld = 0;
    }
  }
}
