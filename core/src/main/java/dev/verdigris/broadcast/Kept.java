package dev.verdigris.broadcast;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Changeset;
import dev.verdigris.protocol.RumorId;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The changesets of the last seconds, for peers that ask for them.
final class Kept {
    /// How often one peer is sent one changeset because it asks: an answer may be lost.
    static final int ANSWERS_PER_PEER_MAX = 2;

    /// How many are kept at most, and their bytes, in a cluster of a few neighbours. Each of them
    /// gets its copy from the writer, and who misses more than the latest sees a gap and syncs.
    /// What is kept is most of what the collector has to copy, and the heap grows with that.
    static final int AMONG_FEW_MAX = 256;
    private static final long AMONG_FEW_BYTES_MAX = 512L << 10;

    private static final class Item {
        final Changeset.Full changeset;
        final Moment since;
        /// Who asked, as often as it was answered. Of most nobody asks, so they share one list.
        List<ActorId> answered = List.of();

        Item(Changeset.Full changeset, Moment since) {
            this.changeset = changeset;
            this.since = since;
        }
    }

    private final BroadcastLimits limits;
    /// The oldest first.
    private final LinkedHashMap<RumorId, Item> items = new LinkedHashMap<>();
    private long bytes;
    private boolean isAmongFew;

    Kept(BroadcastLimits limits) {
        this.limits = limits;
    }

    void amongFew(boolean isSo) {
        isAmongFew = isSo;
    }

    void keep(RumorId id, Changeset.Full changeset, Moment now) {
        if (items.putIfAbsent(id, new Item(changeset, now)) == null) {
            bytes += changeset.estimatedBytes();
        }
        forget(now);
    }

    /// Forgets what nobody asks for any more, and what is too much.
    void forget(Moment now) {
        while (!items.isEmpty() && isTooMuch(now.since(items.firstEntry().getValue().since))) {
            bytes -= items.pollFirstEntry().getValue().changeset.estimatedBytes();
        }
    }

    private boolean isTooMuch(Duration oldest) {
        return items.size() > limits.keptMax() || bytes > limits.keptBytesMax()
                || oldest.compareTo(limits.keptFor()) > 0
                || isAmongFew && (items.size() > AMONG_FEW_MAX || bytes > AMONG_FEW_BYTES_MAX);
    }

    /// A copy to answer with.
    ///
    /// @return null if it is not kept, or was asked for too often
    Changeset.@Nullable Full answer(RumorId id, ActorId asker) {
        Item item = items.get(id);
        if (item == null || item.answered.size() >= limits.answersMax()
                || Collections.frequency(item.answered, asker) >= ANSWERS_PER_PEER_MAX) {
            return null;
        }
        if (item.answered.isEmpty()) {
            item.answered = new ArrayList<>();
        }
        item.answered.add(asker);
        return item.changeset;
    }

    int count() {
        return items.size();
    }

    long bytes() {
        return bytes;
    }
}
