/// The `sim` command, which runs the cluster simulator and prints its results. Start with
/// `SimCommand`.
@NullMarked
package dev.verdigris.cli.sim;

import org.jspecify.annotations.NullMarked;
