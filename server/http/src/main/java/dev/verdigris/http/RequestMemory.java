package dev.verdigris.http;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// The memory of all requests under way and of answers that wait for their clients: one budget for
/// the node, since a heap that is used up ends its process.
///
/// A quarter is for requests with small bodies, which so never wait for large ones. Whoever needs
/// more than is left waits for a while and is refused then. It waits only while it holds nothing
/// that others may wait for.
///
/// Safe for any thread; a [Share] belongs to the thread of its request.
final class RequestMemory {
  /// What a parsed value or statement takes beside its own bytes: a record, its reference in a
  /// list, the header of an array.
  static final int BYTES_PER_VALUE = 48;

  /// What a byte of a text takes while it is read: the parser has it as characters in pieces, in
  /// a builder and as a string, and we have it as UTF-8.
  static final int BYTES_PER_BYTE_READ = 8;

  /// A body that counts as small.
  static final int SMALL_BODY_BYTES_MAX = 16 * 1024;

  /// What a byte of a small body takes at most: a value for every other one.
  private static final int BYTES_PER_SMALL_BYTE = BYTES_PER_BYTE_READ + BYTES_PER_VALUE / 2;

  /// An answer that counts as small, and so takes nothing here.
  private static final int SMALL_ANSWER_BYTES_MAX = 16 * 1024;

  /// What a byte of a longer answer takes: it is gathered in one array that grows, and put
  /// together with the rest in another.
  private static final int BYTES_PER_BYTE_ANSWERED = 4;

  /// What the semaphores count.
  private static final int UNIT_BYTES = 1024;

  private final long requestBytesMax;
  private final Duration waitMax;
  private final int smallUnits;
  private final int largeUnits;
  private final Semaphore small;
  private final Semaphore large;

  /// @param memoryBytes the budget for all requests together
  /// @param requestBytesMax the size limit of one request
  /// @param waitMax how long a request may wait for memory
  RequestMemory(long memoryBytes, long requestBytesMax, Duration waitMax) {
    this.requestBytesMax = requestBytesMax;
    this.waitMax = waitMax;
    this.smallUnits = units(memoryBytes / 4);
    this.largeUnits = units(memoryBytes) - smallUnits;
    this.small = new Semaphore(smallUnits, true);
    this.large = new Semaphore(largeUnits, true);
  }

  /// @param bodyBytes the length of the body, below 0 if it is not known
  Share share(long bodyBytes) {
    return new Share(bodyBytes);
  }

  /// What is taken, rounded up for each share.
  long taken() {
    long free = (long) small.availablePermits() + large.availablePermits();
    return (smallUnits + (long) largeUnits - free) * UNIT_BYTES;
  }

  private static int units(long bytes) {
    return (int) Math.min((bytes + UNIT_BYTES - 1) / UNIT_BYTES, Integer.MAX_VALUE / 2);
  }

  private static HttpStatusException busy() {
    return HttpStatusException.text(
        503, "the requests under way take all memory there is for them");
  }

  /// What one request has taken; given back as a whole.
  final class Share implements AutoCloseable {
    private final long bodyBytes;
    private boolean admitted;
    private int smallHeld;
    private int largeHeld;
    private long counted;
    private long kept;
    private long readSinceKept;
    private int answerHeld;

    private Share(long bodyBytes) {
      this.bodyBytes = bodyBytes;
    }

    /// Makes room for a small body, and does not wait.
    ///
    /// @return false if there is none, or the body may not be small
    boolean admitAtOnce() {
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

    /// Makes room for the body before it is read, unless that is done. May wait.
    ///
    /// @throws HttpStatusException with 413 if the body is too large, 503 if others keep the memory
    void admit() {
      if (admitted || admitAtOnce()) {
        return;
      }
      if (bodyBytes > requestBytesMax) {
        throw tooLarge(requestBytesMax);
      }
      admitted = true;
      if (bodyBytes <= SMALL_BODY_BYTES_MAX) {
        int units = units(SMALL_BODY_BYTES_MAX * (long) BYTES_PER_SMALL_BYTE);
        await(small, Math.min(units, smallUnits));
        smallHeld = Math.min(units, smallUnits);
      } else {
        int units = Math.min(units(bodyBytes * BYTES_PER_BYTE_READ), largeUnits);
        await(large, units);
        largeHeld = units;
      }
    }

    /// Counts bytes of the body that the parser gets.
    void read(int bytes) {
      count(bytes);
      readSinceKept += bytes;
      hold(kept + readSinceKept * BYTES_PER_BYTE_READ);
    }

    /// Counts a value, beside its own bytes.
    void value() {
      count(BYTES_PER_VALUE);
      keep(BYTES_PER_VALUE);
    }

    /// Counts what stays of the bytes that were read so far.
    ///
    /// @param bytes more than before; below 0 if it is less
    void keep(long bytes) {
      kept += bytes;
      readSinceKept = 0;
      hold(kept);
    }

    private void count(long bytes) {
      counted += bytes;
      if (counted > requestBytesMax) {
        throw tooLarge(requestBytesMax);
      }
    }

    /// Makes sure that so much is taken.
    private void hold(long bytes) {
      int missing = units(bytes) - smallHeld - largeHeld;
      if (missing <= 0) {
        return;
      }
      if (largeHeld + missing > largeUnits) {
        throw tooLarge((long) largeUnits * UNIT_BYTES);
      }
      if (largeHeld == 0) {
        await(large, missing);
      } else if (!large.tryAcquire(missing)) {
        throw busy();
      }
      largeHeld += missing;
    }

    /// Makes room for the answer, beside the request, and does not wait.
    ///
    /// @param bytes of all of it
    /// @return false if there is none
    boolean answerAtOnce(long bytes) {
      int missing = units(bytes * BYTES_PER_BYTE_ANSWERED) - answerHeld;
      if (bytes <= SMALL_ANSWER_BYTES_MAX || missing <= 0) {
        return true;
      }
      if (!large.tryAcquire(missing)) {
        return false;
      }
      answerHeld += missing;
      return true;
    }

    /// Whether the answer is such that it has taken room, which the client may take its time
    /// to give back.
    boolean hasLongAnswer() {
      return answerHeld > 0;
    }

    /// Gives back what only reading has needed.
    void bodyIsRead() {
      readSinceKept = 0;
      int surplus = Math.min(largeHeld, smallHeld + largeHeld - units(kept));
      if (surplus > 0) {
        large.release(surplus);
        largeHeld -= surplus;
      }
    }

    private HttpStatusException tooLarge(long bytes) {
      return HttpStatusException.text(
          413, "the request takes more than " + bytes + " bytes of memory");
    }

    private void await(Semaphore part, int units) {
      try {
        if (!part.tryAcquire(units)
            && !part.tryAcquire(units, waitMax.toNanos(), TimeUnit.NANOSECONDS)) {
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
      large.release(largeHeld + answerHeld);
      smallHeld = 0;
      largeHeld = 0;
      answerHeld = 0;
    }
  }
}
