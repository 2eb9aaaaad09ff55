/// Records when instances enter and leave this node's answers, and why.
///
/// Start with [HistoryRecorder], which runs on the health thread. It passes changes through a
/// [HistoryQueue] to the thread that owns the [HistoryFile].
@NullMarked
package dev.verdigris.discovery.history;

import org.jspecify.annotations.NullMarked;
