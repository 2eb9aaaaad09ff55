/// A JUnit extension that runs a cluster of embedded nodes inside the test's JVM. Start with
/// [dev.verdigris.junit.VerdigrisCluster].
///
/// The nodes are real: they use SQLite files and QUIC on loopback. Their packets pass through a
/// relay thread, which drops them to create partitions.
@NullMarked
package dev.verdigris.junit;

import org.jspecify.annotations.NullMarked;
