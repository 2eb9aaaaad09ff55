package dev.verdigris.metrics;

import io.micrometer.core.instrument.Tags;
import java.util.function.ToDoubleFunction;

/// A metric whose value is read at each scrape.
///
/// @param name as it is exported
/// @param labels all there will ever be: none has a value that users choose
/// @param help what it counts, in words that `docs/metrics.md` repeats
record Reading(Kind kind, String name, Tags labels, String help, ToDoubleFunction<Figures> value) {
    enum Kind {
        COUNTER,
        GAUGE
    }

    static Reading counter(String name, String help, ToDoubleFunction<Figures> value) {
        return new Reading(Kind.COUNTER, name, Tags.empty(), help, value);
    }

    static Reading gauge(String name, String help, ToDoubleFunction<Figures> value) {
        return new Reading(Kind.GAUGE, name, Tags.empty(), help, value);
    }

    /// @param labels names and values in turn
    Reading with(String... labels) {
        return new Reading(kind, name, Tags.of(labels), help, value);
    }
}
