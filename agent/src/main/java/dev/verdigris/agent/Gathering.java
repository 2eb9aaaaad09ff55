package dev.verdigris.agent;

import dev.verdigris.time.Moment;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Decides when commits wait for each other before peers are told. To be woken for each, and to
/// tell of each alone, costs all nodes more than the write; but while processors have time for it,
/// nobody shall wait. Owned by the loop.
///
/// Commits gather while they come fast and the loop's thread mostly comes late, or while they come
/// as a flood and it does now and then.
final class Gathering {
    /// From one look for commits to the next while they come fast.
    static final Duration SHORT = Duration.ofMillis(5);

    /// The same in a flood.
    static final Duration LONG = Duration.ofMillis(10);

    /// A thread that comes so late when it is woken has much to do, or its processor has.
    static final Duration LATE = Duration.ofNanos(500_000);

    /// For how long that is believed, and commits are counted.
    static final Duration PERIOD = Duration.ofMillis(100);

    /// So many within a period are a flood.
    static final int FLOOD_COMMITS = 100;

    /// A bit for each of the last times that the thread was woken: whether it came late.
    private int lates;
    private Moment lateUntil;
    private Moment fastUntil;
    private Moment floodUntil;
    private Moment countsUntil;
    private int counted;
    private Moment gathersUntil;

    Gathering(Moment now) {
        lateUntil = now;
        fastUntil = now;
        floodUntil = now;
        countsUntil = now;
        gathersUntil = now;
    }

    /// The thread is there that was called.
    void woken(Moment called, Moment now) {
        lates <<= 1;
        if (now.since(called).compareTo(LATE) >= 0) {
            lates |= 1;
            lateUntil = now.plus(PERIOD);
        }
    }

    /// So many commits were taken together.
    void taken(int commits, Moment now) {
        if (!countsUntil.isAfter(now)) {
            countsUntil = now.plus(PERIOD);
            counted = 0;
        }
        counted += commits;
        if (counted >= FLOOD_COMMITS) {
            floodUntil = countsUntil.plus(PERIOD);
        }
        gathersUntil = now.plus(pause(now));
        fastUntil = now.plus(LONG);
    }

    private Duration pause(Moment now) {
        if (!lateUntil.isAfter(now)) {
            return Duration.ZERO;
        } else if (floodUntil.isAfter(now)) {
            return LONG;
        }
        boolean isMostlyLate = Integer.bitCount(lates) > Integer.SIZE / 2;
        return isMostlyLate && fastUntil.isAfter(now) ? SHORT : Duration.ZERO;
    }

    /// When to look for commits; null if each is to wake the loop.
    @Nullable Moment nextLook(Moment now) {
        return gathersUntil.isAfter(now) ? gathersUntil : null;
    }
}
