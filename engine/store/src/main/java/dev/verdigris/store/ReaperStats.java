package dev.verdigris.store;

/// What has become of tombstones.
///
/// @param held how many there were at the last look; −1 if there was none yet
/// @param removed since the start
public record ReaperStats(long held, long removed) {}
