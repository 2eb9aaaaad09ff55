/// Checks position tokens on three node processes, under packet loss and restarts. Start with
/// `ReadYourWritesBench`. It runs on the command's thread, with a virtual thread for each client.
@NullMarked
package dev.verdigris.bench.positions;

import org.jspecify.annotations.NullMarked;
